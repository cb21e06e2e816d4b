//! Translates Keycloak's authentication flows. A flow that does more than ask for a password, a second factor and a
//! role of its client may keep users out, so its clients arrive suspended.

use serde_json::Value;

use super::{array_field, get_bool, get_field, get_str, is_set, roles};

const PASSWORD_STEPS: [&str; 3] =
    ["auth-username-password-form", "auth-password-form", "direct-grant-validate-password"];
/// The steps that identify a user, or resume their session.
const NEUTRAL_STEPS: [&str; 5] = [
    "auth-cookie",
    "identity-provider-redirector",
    "organization",
    "auth-username-form",
    "direct-grant-validate-username",
];
const FACTOR_STEPS: [&str; 4] =
    ["auth-otp-form", "direct-grant-validate-otp", "webauthn-authenticator", "auth-recovery-authn-code-form"];
/// The conditions that ask for a second factor only if the user has one, as Woad does.
const HAS_FACTOR_CONDITION: &str = "conditional-user-configured";
const PASSKEY_CONDITION: &str = "conditional-credential";
/// The maximum number of steps that are read. Subflows can refer to each other.
const MAX_STEPS: usize = 1000;

/// A purpose for which a flow is selected.
pub(super) struct FlowBinding {
    /// The realm's member that names the flow, and the alias of Keycloak's own.
    realm_member: &'static str,
    default_alias: &'static str,
    /// The member of a client's `authenticationFlowBindingOverrides`.
    client_member: &'static str,
}

pub(super) const BROWSER: FlowBinding =
    FlowBinding { realm_member: "browserFlow", default_alias: "browser", client_member: "browser" };
const DIRECT_GRANT: FlowBinding =
    FlowBinding { realm_member: "directGrantFlow", default_alias: "direct grant", client_member: "direct_grant" };

/// The effect of a flow, compared with a sign-in at Woad.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct FlowEffect {
    pub(super) requires_mfa: bool,
    /// The roles of the client without which the flow denies access.
    pub(super) required_roles: Vec<String>,
    /// The reasons why the flow may keep out users whom Woad would admit.
    pub(super) restrictions: Vec<String>,
    /// The further ways to sign in, which Woad does not offer.
    pub(super) other_methods: Vec<String>,
    has_password: bool,
    steps: usize,
}

fn find_flow<'a>(realm: &'a Value, member: &str, name: &str) -> Option<&'a Value> {
    array_field(realm, "authenticationFlows").iter().find(|flow| get_str(flow, member) == name)
}

fn iter_enabled_steps(flow: &Value) -> impl Iterator<Item = &Value> + Clone {
    array_field(flow, "authenticationExecutions").iter().filter(|step| get_str(step, "requirement") != "DISABLED")
}

/// Returns the client's role if a conditional subflow does nothing but deny access to the users who lack it.
fn find_required_role(realm: &Value, client_id: &str, subflow: &Value) -> Option<String> {
    let find_step = |name| iter_enabled_steps(subflow).find(|step| get_str(step, "authenticator") == name);
    find_step("deny-access-authenticator").filter(|_| iter_enabled_steps(subflow).count() == 2)?;
    let alias = get_str(find_step("conditional-user-role")?, "authenticatorConfig");
    let config = array_field(realm, "authenticatorConfig").iter().find(|config| get_str(config, "alias") == alias)?;
    let config = Some(get_field(config, "config")).filter(|config| is_set(config, "negate"))?;
    let role = get_str(config, "condUserRole").strip_prefix(client_id)?.strip_prefix('.')?;
    roles::list_client_roles(realm, client_id).find(|defined| *defined == role).map(str::to_owned)
}

impl FlowEffect {
    /// Evaluates the flow that a client uses for a purpose. With a null client, evaluates the realm's flow.
    pub(super) fn evaluate(realm: &Value, client: &Value, binding: &FlowBinding) -> Self {
        let own_id = get_str(get_field(client, "authenticationFlowBindingOverrides"), binding.client_member);
        let alias = Some(get_str(realm, binding.realm_member))
            .filter(|alias| !alias.is_empty())
            .unwrap_or(binding.default_alias);
        let flow = if own_id.is_empty() {
            find_flow(realm, "alias", alias)
        } else {
            find_flow(realm, "id", own_id).or_else(|| find_flow(realm, "alias", own_id))
        };
        let mut effect = Self::default();
        match flow {
            Some(flow) => {
                effect.add_steps(realm, get_str(client, "clientId"), flow, "");
                effect.restrictions.extend((!effect.has_password).then(|| "accepts no password".to_owned()));
            }
            // Keycloak creates its own flows if the file has none.
            None if own_id.is_empty() && alias == binding.default_alias => {}
            None => effect.restrictions.push("is not in the export".to_owned()),
        }
        effect
    }

    /// Adds the steps of a flow. `requirement` is that of the subflow, and empty for a top-level flow.
    fn add_steps(&mut self, realm: &Value, client_id: &str, flow: &Value, requirement: &str) {
        if let Some(role) = find_required_role(realm, client_id, flow).filter(|_| requirement == "CONDITIONAL") {
            return self.required_roles.push(role);
        }
        let steps = iter_enabled_steps(flow);
        let is_optional = requirement == "CONDITIONAL"
            && steps.clone().any(|step| get_str(step, "authenticator") == HAS_FACTOR_CONDITION);
        for step in steps {
            self.steps += 1;
            if self.steps > MAX_STEPS {
                self.restrictions = vec![format!("has more than {MAX_STEPS} steps")];
                return;
            }
            let name = get_str(step, "authenticator");
            let step_requirement = get_str(step, "requirement");
            match (get_str(step, "flowAlias"), name) {
                ("", HAS_FACTOR_CONDITION | PASSKEY_CONDITION) => {}
                ("", _) if NEUTRAL_STEPS.contains(&name) => {}
                ("", _) if PASSWORD_STEPS.contains(&name) => self.has_password = true,
                // `OPTIONAL` is how versions before 8 wrote the condition.
                ("", _) if FACTOR_STEPS.contains(&name) => {
                    self.requires_mfa |= !is_optional && step_requirement != "OPTIONAL";
                }
                ("", _) if requirement.is_empty() && step_requirement == "ALTERNATIVE" => {
                    self.other_methods.push(name.to_owned());
                }
                ("", _) => self.restrictions.push(format!("has the step {name}")),
                (alias, _) => match find_flow(realm, "alias", alias) {
                    Some(subflow) => self.add_steps(
                        realm,
                        client_id,
                        subflow,
                        if step_requirement == "CONDITIONAL" { "CONDITIONAL" } else { "REQUIRED" },
                    ),
                    None => self.restrictions.push(format!("has the subflow {alias}, which is not in the export")),
                },
            }
        }
    }
}

/// Evaluates the flows through which a client signs users in.
pub(super) fn evaluate_for_client(client: &Value, realm: &Value) -> Vec<FlowEffect> {
    let uses_browser = get_bool(client, "standardFlowEnabled") != Some(false)
        || is_set(client, "implicitFlowEnabled")
        || is_set(get_field(client, "attributes"), "oauth2.device.authorization.grant.enabled");
    let bindings = [(&BROWSER, uses_browser), (&DIRECT_GRANT, is_set(client, "directAccessGrantsEnabled"))];
    let used = bindings.into_iter().filter(|(_, is_used)| *is_used && !is_set(client, "bearerOnly"));
    used.map(|(binding, _)| FlowEffect::evaluate(realm, client, binding)).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Evaluates a browser flow. Each step is `REQUIREMENT name`, where the name `sub` stands for the subflow.
    fn evaluate(top: &[&str], sub: &[&str]) -> (bool, String) {
        let to_step = |step: &&str| match step.split_once(' ').unwrap() {
            (requirement, "sub") => json!({ "requirement": requirement, "flowAlias": "sub" }),
            (requirement, name) => json!({ "requirement": requirement, "authenticator": name }),
        };
        let flows = [("browser", top), ("sub", sub)].map(|(alias, steps)| {
            json!({ "alias": alias, "authenticationExecutions": steps.iter().map(to_step).collect::<Vec<_>>() })
        });
        let effect = FlowEffect::evaluate(&json!({ "authenticationFlows": flows }), &Value::Null, &BROWSER);
        (effect.requires_mfa, effect.restrictions.join(", "))
    }

    #[test]
    fn only_a_password_and_a_second_factor_are_translated() {
        let password = "REQUIRED auth-username-password-form";
        let otp = "REQUIRED auth-otp-form";
        let if_configured = "REQUIRED conditional-user-configured";
        let conditional = [password, "DISABLED auth-spnego", "CONDITIONAL sub"];
        for (top, sub, requires_mfa, restrictions) in [
            (&conditional[..], &[if_configured, otp][..], false, ""),
            (&conditional, &["DISABLED conditional-user-configured", otp], true, ""),
            (&[password, "REQUIRED sub"], &[if_configured, "ALTERNATIVE auth-otp-form"], true, ""),
            (&["ALTERNATIVE auth-spnego", "ALTERNATIVE sub"], &[password], false, ""),
            (&conditional, &["REQUIRED conditional-user-role"], false, "has the step conditional-user-role"),
            (&["ALTERNATIVE auth-x509-client-username-form"], &[], false, "accepts no password"),
            (&conditional, &["REQUIRED sub"], false, "has more than 1000 steps"),
        ] {
            assert_eq!(evaluate(top, sub), (requires_mfa, restrictions.to_owned()), "{top:?} {sub:?}");
        }
    }
}

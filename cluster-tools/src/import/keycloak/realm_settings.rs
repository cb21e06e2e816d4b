//! Reports the realm's conditions for signing in, each with the command that sets its counterpart. An import does not
//! change the realm's settings, because they also apply to the users that it already has.

use serde_json::Value;

use super::flows::{BROWSER, FlowEffect};
use super::{array_field, get_bool, get_field, get_str, get_strs, get_u64, is_set};
use crate::import::{ImportPlan, RowVerdict};

/// The members for the lifetime of sessions, with their defaults in seconds and the options that replace them.
const SESSION_MEMBERS: [(&str, u64, &str); 2] =
    [("ssoSessionIdleTimeout", 1800, "--session-idle"), ("ssoSessionMaxLifespan", 36_000, "--session-lifetime")];
/// The parts of a password policy that only say how passwords are hashed.
const HASH_POLICIES: [&str; 2] = ["hashAlgorithm", "hashIterations"];

pub(super) fn report(plan: &mut ImportPlan, realm: &Value, realm_id: &str) {
    let mut require_action =
        |member: &str, reason: String| plan.report_row(RowVerdict::Urgent, ("realm", member), reason);
    let suggest = |option: &str, value: &str| {
        let command = shlex::try_join(["woadctl", "realm", "update", realm_id, option, value]).unwrap_or_default();
        format!("is not imported: {command}")
    };
    let flow = FlowEffect::evaluate(realm, &Value::Null, &BROWSER);
    if flow.requires_mfa {
        let command = suggest("--mfa-required-for", "all-users");
        require_action(
            "browserFlow",
            format!("the imported clients that use it require a second factor, but the rule for all others {command}"),
        );
    }
    if let Some(restriction) = flow.restrictions.first() {
        require_action(
            "browserFlow",
            format!("{restriction}, but every imported user can sign in to Woad with their password"),
        );
    }
    for policy in
        array_field(get_field(realm, "clientPolicies"), "policies").iter().filter(|policy| is_set(policy, "enabled"))
    {
        require_action("clientPolicies", format!("the policy {} is not imported", get_str(policy, "name")));
    }
    for (member, default, option) in SESSION_MEMBERS {
        if let Some(seconds) = get_u64(realm, member).filter(|seconds| *seconds != default) {
            require_action(member, suggest(option, &format!("{seconds}s")));
        }
    }
    let groups: Vec<&str> =
        get_strs(realm, "defaultGroups").into_iter().map(|path| path.trim_start_matches('/')).collect();
    if !groups.is_empty() {
        require_action("defaultGroups", suggest("--default-groups", &groups.join(",")));
    }
    for policy in get_str(realm, "passwordPolicy").split(" and ").map(str::trim).filter(|policy| !policy.is_empty()) {
        match policy.trim_end_matches(')').split_once('(').unwrap_or((policy, "")) {
            ("length", length) => require_action("passwordPolicy", suggest("--password-min-length", length)),
            (name, _) if HASH_POLICIES.contains(&name) => {}
            _ => {
                require_action(
                    "passwordPolicy",
                    format!("{policy} is not imported; --password-pattern may replace it"),
                );
            }
        }
    }
    let is_default_action =
        |action: &&Value| is_set(action, "defaultAction") && get_bool(action, "enabled") != Some(false);
    for action in array_field(realm, "requiredActions").iter().filter(is_default_action) {
        require_action("requiredActions", format!("new users are not required to do {}", get_str(action, "alias")));
    }
    for method in flow.other_methods {
        plan.report_row(RowVerdict::Altered, ("realm", "browserFlow"), format!("without the sign-in method {method}"));
    }
}

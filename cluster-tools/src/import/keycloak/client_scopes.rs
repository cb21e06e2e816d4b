//! The client scopes that a client holds, and those that Keycloak adds to each of its requests.

use std::collections::BTreeSet;

use serde_json::Value;

use super::{array_field, get_bool, get_field, get_str, get_strs, roles};

/// Prefixes of the scopes that grant privileges in Woad. In Keycloak they were ordinary names.
const PRIVILEGED_PREFIXES: [&str; 5] = ["iam:", "scim", "registration", "voms:", "proxy:"];
/// The built-in scopes that only hold mappers, and that Keycloak does not list in tokens.
const UNLISTED_SCOPES: [&str; 6] = ["roles", "web-origins", "acr", "basic", "service_account", "role_list"];
/// The scopes that have an effect in Woad only if a token lists them.
const STANDARD_SCOPES: [&str; 5] = ["profile", "email", "address", "phone", "offline_access"];
/// The scopes of a client if neither it nor its realm lists any.
const BUILT_IN_DEFAULTS: [&str; 3] = ["profile", "email", "roles"];
const BUILT_IN_OPTIONS: [&str; 3] = ["address", "phone", "offline_access"];

/// A scope that is assigned to a client.
pub(super) struct AssignedScope<'a> {
    pub(super) name: &'a str,
    /// The realm's definition, or null if the export has none.
    pub(super) definition: &'a Value,
    pub(super) is_default: bool,
    /// The realm roles that are mapped to the scope.
    pub(super) required_roles: BTreeSet<&'a str>,
    /// Whether Keycloak applies the scope only to users who have one of its realm or client roles.
    pub(super) is_limited_to_roles: bool,
    /// Whether the holders of some client's role qualify too, which no expression can test.
    pub(super) has_client_roles: bool,
}

impl<'a> AssignedScope<'a> {
    /// Returns the scope that a token must list for this scope's mappers to apply, if there is one.
    pub(super) fn to_condition(&self) -> Option<&'a str> {
        (!self.is_implicit()).then_some(self.name)
    }

    /// Returns whether the scope applies to every token without being listed in it.
    fn is_implicit(&self) -> bool {
        let is_listed = get_bool(get_field(self.definition, "attributes"), "include.in.token.scope");
        let is_saml = get_str(self.definition, "protocol") == "saml";
        self.is_default
            && !STANDARD_SCOPES.contains(&self.name)
            && (is_saml || !is_listed.unwrap_or(!UNLISTED_SCOPES.contains(&self.name)))
    }

    /// Returns whether the scope grants nothing by itself, because it only puts the user's own roles in tokens.
    fn only_lists_roles(&self) -> bool {
        let kinds =
            ["oidc-usermodel-realm-role-mapper", "oidc-usermodel-client-role-mapper", "oidc-audience-resolve-mapper"];
        let mut mappers = array_field(self.definition, "protocolMappers").iter();
        self.name == "roles" && mappers.all(|mapper| kinds.contains(&get_str(mapper, "protocolMapper")))
    }
}

/// The scopes of one client.
#[derive(Default)]
pub(super) struct ClientScopes<'a> {
    /// The scopes that the client keeps.
    pub(super) held: Vec<AssignedScope<'a>>,
    /// The scopes that are dropped because they grant privileges in Woad.
    pub(super) privileged: Vec<&'a str>,
    /// The scopes that are dropped because Keycloak grants them only to the holders of certain roles.
    pub(super) role_restricted: Vec<&'a str>,
    /// Whether the client has the scope `roles`, but the realm does not. Keycloak creates its built-in scopes only for a
    /// file that defines none.
    pub(super) has_undefined_roles_scope: bool,
}

impl<'a> ClientScopes<'a> {
    pub(super) fn resolve(client: &'a Value, realm: &'a Value) -> Self {
        let find_lists = |owner: &'a Value, members: [&str; 2]| {
            members
                .iter()
                .any(|member| get_field(owner, member).is_array())
                .then(|| members.map(|member| get_strs(owner, member)))
        };
        let [defaults, options] = find_lists(client, ["defaultClientScopes", "optionalClientScopes"])
            .or_else(|| find_lists(realm, ["defaultDefaultClientScopes", "defaultOptionalClientScopes"]))
            .unwrap_or_else(|| [BUILT_IN_DEFAULTS.to_vec(), BUILT_IN_OPTIONS.to_vec()]);
        let mut scopes = Self::default();
        for name in defaults.iter().chain(options.iter().filter(|name| !defaults.contains(name))).copied() {
            let definition = array_field(realm, "clientScopes").iter().find(|scope| get_str(scope, "name") == name);
            let scope = AssignedScope {
                name,
                definition: definition.unwrap_or(&Value::Null),
                is_default: defaults.contains(&name),
                required_roles: roles::list_allowed_realm_roles(realm, None, &[name]),
                is_limited_to_roles: roles::is_scope_limited_to_roles(realm, name),
                has_client_roles: roles::has_client_roles(realm, name),
            };
            scopes.has_undefined_roles_scope |=
                name == "roles" && definition.is_none() && get_field(realm, "clientScopes").is_array();
            if PRIVILEGED_PREFIXES.iter().any(|prefix| name.starts_with(prefix)) {
                scopes.privileged.push(name);
            } else if scope.is_limited_to_roles && !scope.only_lists_roles() {
                scopes.role_restricted.push(name);
            } else {
                scopes.held.push(scope);
            }
        }
        scopes
    }

    pub(super) fn iter_defaults(&self) -> impl Iterator<Item = &'a str> {
        self.held.iter().filter(|scope| scope.is_default).map(|scope| scope.name)
    }

    /// Formats the client's field `scope`.
    pub(super) fn format_held(&self) -> String {
        ["openid"].into_iter().chain(self.held.iter().map(|scope| scope.name)).collect::<Vec<_>>().join(" ")
    }

    /// Formats the client's field `default_scope`. It is never empty, because a request without scopes would then get
    /// the optional ones too.
    pub(super) fn format_defaults(&self) -> String {
        let listed = self.held.iter().filter(|scope| scope.is_default && !scope.is_implicit());
        let names: Vec<&str> = listed.map(|scope| scope.name).collect();
        if names.is_empty() { "openid".to_owned() } else { names.join(" ") }
    }
}

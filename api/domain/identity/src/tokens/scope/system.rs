//! The system scopes of a fresh installation, as INDIGO IAM ships them.

/// A scope the installation knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SystemScope {
    /// The scope.
    pub value: &'static str,
    /// Only an administrator can put it on a client.
    pub restricted: bool,
    /// Given to a client that is registered without naming scopes.
    pub default: bool,
}

const fn scope(value: &'static str, restricted: bool, default: bool) -> SystemScope {
    SystemScope { value, restricted, default }
}

/// In the order in which discovery lists them.
pub const SYSTEM_SCOPES: [SystemScope; 23] = [
    scope("openid", false, true),
    scope("profile", false, true),
    scope("email", false, true),
    scope("address", false, true),
    scope("phone", false, true),
    scope("offline_access", false, false),
    scope("eduperson_scoped_affiliation", false, false),
    scope("eduperson_entitlement", false, false),
    scope("entitlements", false, false),
    scope("eduperson_assurance", false, false),
    scope("scim", true, false),
    scope("scim:read", true, false),
    scope("scim:write", true, false),
    scope("registration", true, false),
    scope("registration:read", true, false),
    scope("registration:write", true, false),
    scope("proxy:generate", true, false),
    scope("ssh-keys", true, false),
    scope("iam:admin.read", true, false),
    scope("iam:admin.write", true, false),
    // Not in INDIGO IAM, where any token of a user may change the user's account, whatever it was issued for.
    scope("iam:self.write", true, false),
    // Nor this one: to read which groups and roles certificates stand for.
    scope("voms:read", true, false),
    // For clients' administrators, who must not have `iam:admin.write`. Nodes of 0.2 give it to administrators alone.
    scope("iam:admin.clients", true, false),
];

/// What a scope lets a token do in the realm itself, and so which users may have it in their tokens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Power {
    /// Nothing: for every user.
    None,
    /// To change the user's own account: for every user.
    Own,
    /// To read in the realm. Which roles may have it, `Role::gives_scope` says.
    Reading,
    /// To change something in the realm. Which roles may have it, `Role::gives_scope` says.
    Whole,
}

impl Power {
    /// The power that this scope gives.
    #[must_use]
    pub fn of(scope: &str) -> Self {
        match scope {
            "iam:self.write" => Self::Own,
            "iam:admin.read" | "scim:read" | "registration:read" | "voms:read" => Self::Reading,
            "proxy:generate" => Self::Whole,
            _ if ["iam:admin.", "scim", "registration"].iter().any(|start| scope.starts_with(start)) => Self::Whole,
            _ => Self::None,
        }
    }
}

/// The part of a scope's power that is about oneself, as a scope. People who lack the role for the whole get this part.
pub(crate) fn own_part(scope: &str) -> Option<&'static str> {
    (scope == "scim:write").then_some("iam:self.write")
}

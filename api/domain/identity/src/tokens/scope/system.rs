//! The system scopes of a fresh installation, as INDIGO IAM ships them.

/// A scope that every installation knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SystemScope {
    /// The scope.
    pub value: &'static str,
    /// Whether only an administrator can give the scope to a client.
    pub restricted: bool,
    /// Whether a client that is registered without a list of scopes gets this scope.
    pub default: bool,
}

const fn default_scope(value: &'static str) -> SystemScope {
    SystemScope { value, restricted: false, default: true }
}

const fn optional_scope(value: &'static str) -> SystemScope {
    SystemScope { value, restricted: false, default: false }
}

const fn restricted_scope(value: &'static str) -> SystemScope {
    SystemScope { value, restricted: true, default: false }
}

/// The system scopes, in the order in which discovery lists them. INDIGO's API numbers them, so new ones go last.
pub const SYSTEM_SCOPES: [SystemScope; 25] = [
    default_scope("openid"),
    default_scope("profile"),
    default_scope("email"),
    default_scope("address"),
    default_scope("phone"),
    optional_scope("offline_access"),
    optional_scope("eduperson_scoped_affiliation"),
    optional_scope("eduperson_entitlement"),
    optional_scope("entitlements"),
    optional_scope("eduperson_assurance"),
    restricted_scope("scim"),
    restricted_scope("scim:read"),
    restricted_scope("scim:write"),
    restricted_scope("registration"),
    restricted_scope("registration:read"),
    restricted_scope("registration:write"),
    restricted_scope("proxy:generate"),
    restricted_scope("ssh-keys"),
    restricted_scope("iam:admin.read"),
    restricted_scope("iam:admin.write"),
    // Not in INDIGO IAM, where any token of a user may change the user's account, whatever it was issued for.
    restricted_scope("iam:self.write"),
    // Not in INDIGO IAM either. Allows reading the groups and roles that certificates map to.
    restricted_scope("voms:read"),
    // For client administrators, who must not have `iam:admin.write`. Nodes of 0.2 grant it only to administrators.
    restricted_scope("iam:admin.clients"),
    // Not in INDIGO IAM. Many applications request it for the claim of the same name.
    optional_scope("groups"),
    optional_scope("schac_home_organization"),
];

/// The privilege that a scope gives a token in the realm itself, which determines the users who may have the scope.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScopePrivilege {
    /// No privilege. Available to every user.
    None,
    /// Changes to the user's own account, or proxy certificates in their name. Available to every user.
    OwnAccount,
    /// Read access to the realm. `Role::grants_scope` determines the roles that may have it.
    RealmRead,
    /// Write access to the realm. `Role::grants_scope` determines the roles that may have it.
    RealmWrite,
}

impl ScopePrivilege {
    /// Returns the privilege that this scope gives.
    #[must_use]
    pub fn from_scope(scope: &str) -> Self {
        match scope {
            "iam:self.write" | "proxy:generate" => Self::OwnAccount,
            "iam:admin.read" | "scim:read" | "registration:read" | "voms:read" => Self::RealmRead,
            _ if ["iam:admin.", "scim", "registration"].iter().any(|start| scope.starts_with(start)) => {
                Self::RealmWrite
            }
            _ => Self::None,
        }
    }
}

/// Returns the scope for the part of this scope's privilege that concerns the user's own account. Users who lack the
/// role for the full scope get this one instead.
pub(crate) fn self_service_scope(scope: &str) -> Option<&'static str> {
    (scope == "scim:write").then_some("iam:self.write")
}

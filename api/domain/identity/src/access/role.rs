//! The permissions and scopes that each role grants.

use super::permission::{PROVISION_SCOPE, Permission};
use crate::ids::UserId;
use crate::tokens::scope::ScopeList;
use crate::tokens::scope::system::ScopePrivilege;
use crate::users::admin_role::Role;

/// The scope that lets a token manage clients, and nothing else.
pub(super) const CLIENT_ADMIN_SCOPE: &str = "iam:admin.clients";
/// The scope that lets a user's token use the admin API, with the permissions of the user's roles. It allows nothing in
/// a client's own token.
pub const CLI_SCOPE: &str = "iam:admin.cli";
/// Readers have the permissions that these scopes grant, and may have the scopes in their tokens.
const READER_SCOPES: [&str; 4] = ["scim:read", "iam:admin.read", "registration:read", "voms:read"];
/// User administrators have the permissions that these scopes grant, and may have the scopes in their tokens.
const USER_ADMIN_SCOPES: [&str; 5] =
    ["scim:read", "scim:write", "registration:read", "registration:write", "voms:read"];

impl Role {
    /// Whether a holder of this role may have a privileged scope in a token. A scope is granted only if the role
    /// includes everything that the scope allows.
    pub(crate) fn grants_scope(self, scope: &str) -> bool {
        match self {
            Self::Administrator => true,
            Self::Manager(_) => false,
            _ if scope == CLI_SCOPE => true,
            Self::Reader | Self::Auditor => READER_SCOPES.contains(&scope),
            Self::UserAdministrator => USER_ADMIN_SCOPES.contains(&scope),
            Self::ClientAdministrator => scope == CLIENT_ADMIN_SCOPE,
        }
    }

    /// Whether the role grants `holder` this permission. A group manager's permissions depend on the group: see
    /// [`group::is_manager`](crate::users::group::is_manager()).
    pub(super) fn grants_permission(self, permission: Permission, holder: UserId) -> bool {
        let has_scope = || permission.scopes().iter().any(|scope| self.grants_scope(scope));
        match self {
            _ if matches!(permission, Permission::Operate | Permission::ProvisionFromSource) => false,
            Self::Administrator => true,
            Self::Reader => permission != Permission::ReadAudit && has_scope(),
            Self::UserAdministrator => match permission {
                // User administrators need to look up the users they support.
                Permission::SearchUsers | Permission::ReadAccount(_) | Permission::ReadUserGroups(_) => true,
                // They cannot postpone the expiry of their own account or remove their own second factor.
                Permission::SetExpiry(user) | Permission::ResetFactors(user) => user != holder,
                _ => has_scope(),
            },
            Self::Auditor | Self::ClientAdministrator => has_scope(),
            Self::Manager(_) => false,
        }
    }

    /// Whether this role includes all permissions of the other one.
    pub(super) fn covers(self, other: Self) -> bool {
        self == other
            || match self {
                Self::Administrator => true,
                Self::Auditor => other == Self::Reader,
                Self::UserAdministrator => matches!(other, Self::Manager(_)),
                Self::Reader | Self::ClientAdministrator | Self::Manager(_) => false,
            }
    }

    /// Returns the roles whose permissions a token with these scopes has in full. Only these apply to the token's
    /// bearer, whereas [`from_client_scopes`](Self::from_client_scopes) gives an upper bound on what a client could do.
    pub(super) fn from_token_scopes(scopes: &ScopeList) -> Vec<Self> {
        let roles = [
            ("iam:admin.write", Self::Administrator),
            // Provisioning services can update every user, including administrators.
            (PROVISION_SCOPE, Self::Administrator),
            ("iam:admin.read", Self::Auditor),
            (CLIENT_ADMIN_SCOPE, Self::ClientAdministrator),
        ];
        roles.into_iter().filter(|(scope, _)| scopes.has(scope)).map(|(_, role)| role).collect()
    }

    /// Returns the roles to which a client with these scopes is equivalent, as an upper bound.
    pub(super) fn from_client_scopes(scopes: &ScopeList) -> impl Iterator<Item = Self> {
        scopes.iter().filter_map(|scope| Self::from_client_scope(scope.as_str()))
    }

    /// Returns the role to which a client is equivalent when it holds this scope for itself. No user's permissions
    /// limit such tokens.
    fn from_client_scope(scope: &str) -> Option<Self> {
        match (ScopePrivilege::from_scope(scope), scope) {
            (ScopePrivilege::None, _) => None,
            (_, CLIENT_ADMIN_SCOPE) => Some(Self::ClientAdministrator),
            (ScopePrivilege::RealmRead, _) => Some(Self::Auditor),
            // This includes a scope that controls the accounts of the client's users, since one of them may be an
            // administrator.
            _ => Some(Self::Administrator),
        }
    }
}

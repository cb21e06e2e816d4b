//! The permissions and scopes that each role grants.

use super::right::{PROVISION, Right};
use crate::ids::UserId;
use crate::role::Role;
use crate::scope::ScopeList;
use crate::scope::system::Power;

/// The scope that lets a token manage clients, and nothing else.
pub(super) const CLIENTS: &str = "iam:admin.clients";
/// Readers have the permissions that these scopes grant, and may have the scopes in their tokens.
const READING: [&str; 4] = ["scim:read", "iam:admin.read", "registration:read", "voms:read"];
/// User administrators have the permissions that these scopes grant, and may have the scopes in their tokens.
const PEOPLE: [&str; 5] = ["scim:read", "scim:write", "registration:read", "registration:write", "voms:read"];

impl Role {
    /// Whether a holder of this role may have a privileged scope in a token. A scope is granted only if the role
    /// includes everything that the scope allows.
    pub(crate) fn gives_scope(self, scope: &str) -> bool {
        match self {
            Self::Administrator => true,
            Self::Reader | Self::Auditor => READING.contains(&scope),
            Self::PeopleAdministrator => PEOPLE.contains(&scope),
            Self::ClientAdministrator => scope == CLIENTS,
            Self::Manager(_) => false,
        }
    }

    /// Whether the role grants `holder` this permission. A group manager's permissions depend on the group: see
    /// [`group::manages`](crate::group::manages).
    pub(super) fn gives(self, right: Right, holder: UserId) -> bool {
        let by_scope = || right.scopes().iter().any(|scope| self.gives_scope(scope));
        match self {
            _ if matches!(right, Right::Operate | Right::Supply) => false,
            Self::Administrator => true,
            Self::Reader => right != Right::ReadHistory && by_scope(),
            Self::PeopleAdministrator => match right {
                // User administrators need to look up the users they support.
                Right::FindPeople | Right::ReadAccount(_) | Right::ReadGroupsOf(_) => true,
                // They cannot postpone the expiry of their own account or remove their own second factor.
                Right::SetEnd(person) | Right::ResetFactors(person) => person != holder,
                _ => by_scope(),
            },
            Self::Auditor | Self::ClientAdministrator => by_scope(),
            Self::Manager(_) => false,
        }
    }

    /// Whether this role includes all permissions of the other one.
    pub(super) fn covers(self, other: Self) -> bool {
        self == other
            || match self {
                Self::Administrator => true,
                Self::Auditor => other == Self::Reader,
                Self::PeopleAdministrator => matches!(other, Self::Manager(_)),
                Self::Reader | Self::ClientAdministrator | Self::Manager(_) => false,
            }
    }

    /// Returns the roles whose permissions a token with these scopes has in full. Only these apply to the token's
    /// bearer, whereas [`of_client_with_all`](Self::of_client_with_all) gives an upper bound on what a client could do.
    pub(super) fn of_token_with(scopes: &ScopeList) -> Vec<Self> {
        let roles = [
            ("iam:admin.write", Self::Administrator),
            // Provisioning services can update every user, including administrators.
            (PROVISION, Self::Administrator),
            ("iam:admin.read", Self::Auditor),
            (CLIENTS, Self::ClientAdministrator),
        ];
        roles.into_iter().filter(|(scope, _)| scopes.has(scope)).map(|(_, role)| role).collect()
    }

    /// Returns the roles to which a client with these scopes is equivalent, as an upper bound.
    pub(super) fn of_client_with_all(scopes: &ScopeList) -> impl Iterator<Item = Self> {
        scopes.iter().filter_map(|scope| Self::of_client_with(scope.as_str()))
    }

    /// Returns the role to which a client is equivalent when it holds this scope for itself. No user's permissions
    /// limit such tokens.
    fn of_client_with(scope: &str) -> Option<Self> {
        match (Power::of(scope), scope) {
            (Power::None, _) => None,
            (_, CLIENTS) => Some(Self::ClientAdministrator),
            (Power::Reading, _) => Some(Self::Auditor),
            // This includes a scope that controls the accounts of the client's users, since one of them may be an
            // administrator.
            _ => Some(Self::Administrator),
        }
    }
}

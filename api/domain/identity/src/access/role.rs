//! What each role gives.

use super::right::{PROVISION, Right};
use crate::ids::UserId;
use crate::role::Role;
use crate::scope::ScopeList;
use crate::scope::system::Power;

/// The scope that lets a token manage clients, and nothing else.
pub(super) const CLIENTS: &str = "iam:admin.clients";
/// Readers have the rights that these scopes give, and may have them in their tokens.
const READING: [&str; 4] = ["scim:read", "iam:admin.read", "registration:read", "voms:read"];
/// The same for people's administrators.
const PEOPLE: [&str; 5] = ["scim:read", "scim:write", "registration:read", "registration:write", "voms:read"];

impl Role {
    /// Whether whoever has the role may have this scope in a token, if it is one that gives power over the realm. A scope is
    /// given only where the role gives all that it opens.
    pub(crate) fn gives_scope(self, scope: &str) -> bool {
        match self {
            Self::Administrator => true,
            Self::Reader | Self::Auditor => READING.contains(&scope),
            Self::PeopleAdministrator => PEOPLE.contains(&scope),
            Self::ClientAdministrator => scope == CLIENTS,
            Self::Manager(_) => false,
        }
    }

    /// Whether `holder` has this right by the role. What managers may do depends on the group: see
    /// [`group::manages`](crate::group::manages).
    pub(super) fn gives(self, right: Right, holder: UserId) -> bool {
        let by_scope = || right.scopes().iter().any(|scope| self.gives_scope(scope));
        match self {
            _ if matches!(right, Right::Operate | Right::Supply) => false,
            Self::Administrator => true,
            Self::Reader => right != Right::ReadHistory && by_scope(),
            Self::PeopleAdministrator => match right {
                // They look for those whom they help.
                Right::FindPeople | Right::ReadAccount(_) | Right::ReadGroupsOf(_) => true,
                // Nobody puts off the end of their own account, or does away with their own second factor.
                Right::SetEnd(person) | Right::ResetFactors(person) => person != holder,
                _ => by_scope(),
            },
            Self::Auditor | Self::ClientAdministrator => by_scope(),
            Self::Manager(_) => false,
        }
    }

    /// Whether whoever has this role has at least the rights of the other one.
    pub(super) fn covers(self, other: Self) -> bool {
        self == other
            || match self {
                Self::Administrator => true,
                Self::Auditor => other == Self::Reader,
                Self::PeopleAdministrator => matches!(other, Self::Manager(_)),
                Self::Reader | Self::ClientAdministrator | Self::Manager(_) => false,
            }
    }

    /// The roles whose rights a token with these scopes has in full. Only these count for whoever shows it, while
    /// [`of_client_with_all`](Self::of_client_with_all) says what others have to fear of a client.
    pub(super) fn of_token_with(scopes: &ScopeList) -> Vec<Self> {
        let roles = [
            ("iam:admin.write", Self::Administrator),
            // Provisioning services change everybody, also administrators.
            (PROVISION, Self::Administrator),
            ("iam:admin.read", Self::Auditor),
            (CLIENTS, Self::ClientAdministrator),
        ];
        roles.into_iter().filter(|(scope, _)| scopes.has(scope)).map(|(_, role)| role).collect()
    }

    /// The roles that a client is as good as with these scopes, at the most.
    pub(super) fn of_client_with_all(scopes: &ScopeList) -> impl Iterator<Item = Self> {
        scopes.iter().filter_map(|scope| Self::of_client_with(scope.as_str()))
    }

    /// The role that a client is as good as with this scope for itself: nobody's own rights limit its tokens.
    fn of_client_with(scope: &str) -> Option<Self> {
        match (Power::of(scope), scope) {
            (Power::None, _) => None,
            (_, CLIENTS) => Some(Self::ClientAdministrator),
            (Power::Reading, _) => Some(Self::Auditor),
            // Also one with power over the accounts of those who use it: an administrator may be among them.
            _ => Some(Self::Administrator),
        }
    }
}

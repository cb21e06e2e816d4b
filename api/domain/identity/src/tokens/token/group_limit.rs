//! Limits a token to some of its user's groups, because the proxy certificate that it was issued for has only those.

use super::verify::AccessClaims;
use super::wlcg_claims::TokenGroup;
use crate::access::AccessSubject;
use crate::ids::UserId;

/// The claim that lists these groups. Token exchange and introspection reveal no others.
pub(super) const PROXY_GROUPS: &str = "proxy_groups";

/// The only groups of its user that a token may include, by full name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupLimit(Vec<String>);

impl GroupLimit {
    /// Creates a limit that allows only these groups.
    pub(crate) const fn new(full_names: Vec<String>) -> Self {
        Self(full_names)
    }

    /// Returns the limit of an issued token, or `None` if it may include all groups.
    pub(super) fn from_claims(claims: &AccessClaims) -> Option<Self> {
        claims.other_claims.contains_key(PROXY_GROUPS).then(|| Self(claims.string_array(PROXY_GROUPS)))
    }

    pub(super) fn contains(&self, group: &TokenGroup) -> bool {
        self.0.contains(&group.full_name)
    }

    pub(super) fn names(&self) -> &[String] {
        &self.0
    }
}

/// Returns a token's user as the subject of an access check.
pub(super) fn to_access_subject(user: UserId, limit: Option<&GroupLimit>) -> AccessSubject<'_> {
    limit.map_or(AccessSubject::User(user), |limit| AccessSubject::LimitedUser(user, limit.names()))
}

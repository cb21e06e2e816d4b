//! Tokens that speak of a part of their person's groups: the proxy certificate that they were given for has no more.

use super::claims::AccessClaims;
use super::groups::TokenGroup;

/// The claim that lists these groups. Whoever is given such a token in exchange, or asks what it is worth, learns of no others.
pub(super) const PROXY_GROUPS: &str = "proxy_groups";

/// The only groups of its person that a token may speak of, by full name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupLimit(Vec<String>);

impl GroupLimit {
    /// No group but these.
    pub(crate) const fn new(full_names: Vec<String>) -> Self {
        Self(full_names)
    }

    /// The limit of a token that was issued earlier; `None`: it speaks of all groups.
    pub(super) fn of(claims: &AccessClaims) -> Option<Self> {
        claims.rest.contains_key(PROXY_GROUPS).then(|| Self(claims.names(PROXY_GROUPS)))
    }

    pub(super) fn has(&self, group: &TokenGroup) -> bool {
        self.0.contains(&group.full_name)
    }

    pub(super) fn names(&self) -> &[String] {
        &self.0
    }
}

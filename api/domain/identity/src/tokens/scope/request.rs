//! Checks requested scopes against the scopes that a client holds.

use std::collections::BTreeSet;

use super::list::{InvalidScopeError, Scope, ScopeList};
use super::matcher::{HeldScopes, canonicalise};
use super::system::ScopePrivilege;

/// The reason a requested scope is rejected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ScopeRequestError {
    /// The scope is malformed.
    #[error(transparent)]
    Malformed(#[from] InvalidScopeError),
    /// The client does not hold the scope.
    #[error("Scope '{0}' not allowed")]
    NotAllowed(Scope),
    /// The scope requests the capability set of a group that the user is not in.
    #[error("Scope '{0}' is only for members of that group")]
    NotMember(Scope),
}

/// A requested scope, in its canonical form if it has one, and whether the client holds it.
pub type CheckedScope = (Scope, Result<(), ScopeRequestError>);

/// Returns the requested scopes in request order, each with whether the client holds it.
///
/// A missing or empty request stands for all scopes that the client holds, except those with a [`ScopePrivilege`] in
/// the realm, which must be requested explicitly. Malformed held scopes, which an import may leave behind, are omitted.
/// `path_scopes` lists the realm's custom path scopes.
#[must_use]
pub fn check_requested(
    client_scopes: &ScopeList,
    requested: Option<&ScopeList>,
    path_scopes: &[String],
) -> Vec<CheckedScope> {
    let Some(requested) = requested.filter(|list| !list.is_empty()) else {
        let unprivileged = client_scopes
            .iter()
            .filter(|held| ScopePrivilege::from_scope(held.as_str()) == ScopePrivilege::None)
            .flat_map(|held| canonicalise(held, path_scopes));
        return unprivileged.collect::<ScopeList>().iter().map(|scope| (scope.clone(), Ok(()))).collect();
    };
    let held_scopes = HeldScopes::new(client_scopes, path_scopes);
    let mut seen_scopes = BTreeSet::new();
    let checked = requested.iter().map(|candidate| match canonicalise(candidate, path_scopes) {
        Err(error) => (candidate.clone(), Err(error.into())),
        Ok(candidate) if held_scopes.allows(&candidate) => (candidate, Ok(())),
        Ok(candidate) => (candidate.clone(), Err(ScopeRequestError::NotAllowed(candidate))),
    });
    checked.filter(|(scope, _)| seen_scopes.insert(scope.clone())).collect()
}

/// The prefix of a scope that requests one group by name.
const NAMED_GROUP_PREFIX: &str = "wlcg.groups:";

/// The scopes of a token, of which a token exchanged for it may have a subset.
pub(crate) struct GrantedScopes<'a> {
    scopes: &'a ScopeList,
    held: HeldScopes<'a>,
}

impl<'a> GrantedScopes<'a> {
    pub(crate) fn new(scopes: &'a ScopeList, path_scopes: &'a [String]) -> Self {
        Self { scopes, held: HeldScopes::new(scopes, path_scopes) }
    }

    /// Returns whether the token covers a canonical scope. A scope for a named group must itself be present;
    /// `wlcg.groups` is not enough, because the group may be optional, and the token's recipient would then reveal more
    /// about the user than the token does.
    pub(crate) fn allows(&self, scope: &Scope) -> bool {
        if scope.as_str().starts_with(NAMED_GROUP_PREFIX) {
            self.scopes.has(scope.as_str())
        } else {
            self.held.allows(scope)
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn list(text: &str) -> ScopeList {
        ScopeList::parse(text).unwrap()
    }

    /// Returns all requested scopes, or the first error.
    fn grant(client_scopes: &ScopeList, requested: Option<&ScopeList>) -> Result<ScopeList, ScopeRequestError> {
        check_requested(client_scopes, requested, &[]).into_iter().map(|(scope, held)| held.map(|()| scope)).collect()
    }

    fn granted(client_scopes: &str, candidate: &str) -> Result<String, ScopeRequestError> {
        grant(&list(client_scopes), Some(&list(candidate))).map(|list| list.to_string())
    }

    #[test]
    fn request_order_is_preserved() {
        let client_scopes = "wlcg.groups storage.read:/ openid";
        let candidate = "storage.read:/%62 wlcg.groups:/x openid storage.read:/a storage.read:/b";
        assert_eq!(granted(client_scopes, candidate).unwrap(), "storage.read:/b wlcg.groups:/x openid storage.read:/a");
    }

    #[test]
    fn one_disallowed_scope_rejects_the_request() {
        assert_eq!(
            granted("openid", "openid email"),
            Err(ScopeRequestError::NotAllowed(Scope::parse("email").unwrap()))
        );
        assert_eq!(granted("storage.read:/", "storage.read:/a/../b"), Err(InvalidScopeError::Path.into()));
    }

    #[test]
    fn privileged_scopes_must_be_requested_explicitly() {
        let client_scopes =
            list("openid scim scim:read iam:admin.read registration:write proxy:generate storage.read:/");
        assert_eq!(grant(&client_scopes, None).unwrap().to_string(), "openid storage.read:/");
        assert_eq!(grant(&client_scopes, Some(&ScopeList::default())).unwrap().to_string(), "openid storage.read:/");
        assert_eq!(grant(&client_scopes, Some(&list("scim:read"))).unwrap().to_string(), "scim:read");
    }

    proptest! {
        #[test]
        fn granted_scopes_are_covered_by_held_scopes(
            held in "((openid|scim|storage\\.read:/(a|b|ab)?|wlcg\\.groups(:/a)?) ?){0,4}",
            candidate in "((openid|scim:read|storage\\.read:/(a|b|ab|a/b|a/)?|wlcg\\.groups(:/a|:/b)?) ){0,4}",
        ) {
            let (held, candidate) = (ScopeList::parse(&held).unwrap(), ScopeList::parse(&candidate).unwrap());
            if let Ok(granted) = grant(&held, Some(&candidate)) {
                for scope in &granted {
                    prop_assert!(HeldScopes::new(&held, &[]).allows(scope));
                }
            }
        }
    }
}

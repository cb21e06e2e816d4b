//! Checks requested scopes against the scopes that a client holds.

use std::collections::BTreeSet;

use super::list::{Scope, ScopeFault, ScopeList};
use super::matcher::{Held, canonical};
use super::system::Power;

/// The reason a requested scope is rejected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ScopeRefused {
    /// The scope is malformed.
    #[error(transparent)]
    Fault(#[from] ScopeFault),
    /// The client does not hold the scope.
    #[error("Scope '{0}' not allowed")]
    NotAllowed(Scope),
    /// The scope requests the capability set of a group that the user is not in.
    #[error("Scope '{0}' is only for members of that group")]
    NotMember(Scope),
}

/// A requested scope, in its canonical form if it has one, and whether the client holds it.
pub type Offered = (Scope, Result<(), ScopeRefused>);

/// Returns the requested scopes in request order, each with whether the client holds it.
///
/// A missing or empty request stands for all scopes that the client holds, except those with a [`Power`] in the realm,
/// which must be requested explicitly. Malformed held scopes, which an import may leave behind, are omitted. `own`
/// lists the realm's custom path scopes.
#[must_use]
pub fn offer(held: &ScopeList, requested: Option<&ScopeList>, own: &[String]) -> Vec<Offered> {
    let Some(requested) = requested.filter(|list| !list.is_empty()) else {
        let plain =
            held.iter().filter(|held| Power::of(held.as_str()) == Power::None).flat_map(|held| canonical(held, own));
        return plain.collect::<ScopeList>().iter().map(|scope| (scope.clone(), Ok(()))).collect();
    };
    let held = Held::new(held, own);
    let mut seen = BTreeSet::new();
    let offers = requested.iter().map(|asked| match canonical(asked, own) {
        Err(fault) => (asked.clone(), Err(fault.into())),
        Ok(asked) if held.allow(&asked) => (asked, Ok(())),
        Ok(asked) => (asked.clone(), Err(ScopeRefused::NotAllowed(asked))),
    });
    offers.filter(|(scope, _)| seen.insert(scope.clone())).collect()
}

/// The prefix of a scope that requests one group by name.
const NAMED_GROUP: &str = "wlcg.groups:";

/// The scopes of a token, of which a token exchanged for it may have a subset.
pub(crate) struct Granted<'a> {
    scopes: &'a ScopeList,
    held: Held<'a>,
}

impl<'a> Granted<'a> {
    pub(crate) fn new(scopes: &'a ScopeList, own: &'a [String]) -> Self {
        Self { scopes, held: Held::new(scopes, own) }
    }

    /// Returns whether the token covers a canonical scope. A scope for a named group must itself be present;
    /// `wlcg.groups` is not enough, because the group may be optional, and the token's recipient would then reveal more
    /// about the user than the token does.
    pub(crate) fn allow(&self, scope: &Scope) -> bool {
        if scope.as_str().starts_with(NAMED_GROUP) { self.scopes.has(scope.as_str()) } else { self.held.allow(scope) }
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
    fn grant(held: &ScopeList, requested: Option<&ScopeList>) -> Result<ScopeList, ScopeRefused> {
        offer(held, requested, &[]).into_iter().map(|(scope, held)| held.map(|()| scope)).collect()
    }

    fn granted(held: &str, asked: &str) -> Result<String, ScopeRefused> {
        grant(&list(held), Some(&list(asked))).map(|list| list.to_string())
    }

    #[test]
    fn order_of_the_request_stays() {
        let held = "wlcg.groups storage.read:/ openid";
        let asked = "storage.read:/b/ wlcg.groups:/x openid storage.read:/a storage.read:/b";
        assert_eq!(granted(held, asked).unwrap(), "storage.read:/b wlcg.groups:/x openid storage.read:/a");
    }

    #[test]
    fn one_scope_too_many_refuses_them_all() {
        assert_eq!(granted("openid", "openid email"), Err(ScopeRefused::NotAllowed(Scope::parse("email").unwrap())));
        assert_eq!(granted("storage.read:/", "storage.read:/a/../b"), Err(ScopeFault::Path.into()));
    }

    #[test]
    fn power_over_the_realm_is_given_only_by_name() {
        let held = list("openid scim scim:read iam:admin.read registration:write proxy:generate storage.read:/");
        assert_eq!(grant(&held, None).unwrap().to_string(), "openid storage.read:/");
        assert_eq!(grant(&held, Some(&ScopeList::default())).unwrap().to_string(), "openid storage.read:/");
        assert_eq!(grant(&held, Some(&list("scim:read"))).unwrap().to_string(), "scim:read");
    }

    proptest! {
        #[test]
        fn what_is_granted_is_allowed_by_something_held(
            held in "((openid|scim|storage\\.read:/(a|b|ab)?|wlcg\\.groups(:/a)?) ?){0,4}",
            asked in "((openid|scim:read|storage\\.read:/(a|b|ab|a/b|a/)?|wlcg\\.groups(:/a|:/b)?) ){0,4}",
        ) {
            let (held, asked) = (ScopeList::parse(&held).unwrap(), ScopeList::parse(&asked).unwrap());
            if let Ok(granted) = grant(&held, Some(&asked)) {
                for scope in &granted {
                    prop_assert!(Held::new(&held, &[]).allow(scope));
                }
            }
        }
    }
}

//! The scopes available to dynamically registered clients.

use raft_store_core::AbortError;

use crate::clients::client::patch::parse_scope_list;
use crate::clients::client::{Client, InvalidClientError, locked_fields};
use crate::realms::realm::Realm;
use crate::tokens::realm_scope::KnownScope;
use crate::tokens::scope::system::{SYSTEM_SCOPES, ScopePrivilege};
use crate::tokens::scope::{HeldScopes, Scope, ScopeList, canonicalise};

/// The scope for groups in the WLCG profile. Like `profile`, it only describes the user.
const WLCG_GROUPS_SCOPE: &str = "wlcg.groups";
/// The reason for rejecting a client that can have none of the scopes that it requested.
pub(super) const NONE_OFFERED: &str = "only an administrator can give these scopes to a client";

/// The scopes that a client requested, split into granted and rejected ones.
pub(super) struct ScopeSelection {
    pub(super) granted: ScopeList,
    /// The scopes that only an administrator or operator can give to the client.
    pub(super) rejected: ScopeList,
}

/// Whether a realm may offer a scope to self-registering clients. It may not if the scope gives privileges over the
/// realm or a user's account, or if INDIGO IAM restricts it to administrators.
pub(crate) fn is_offerable(scope: &Scope) -> bool {
    let restricted = SYSTEM_SCOPES.iter().any(|system| system.restricted && system.value == scope.as_str());
    !restricted
        && ScopePrivilege::from_scope(scope.as_str()) == ScopePrivilege::None
        && canonicalise(scope, &[]).is_ok()
}

/// Returns all scopes that a self-registering client may have.
fn list_offered(realm: &Realm, known_scopes: &[KnownScope]) -> Result<ScopeList, AbortError> {
    let open = known_scopes.iter().filter(|scope| !scope.restricted).map(|scope| scope.value.as_str());
    let offered = open.chain([WLCG_GROUPS_SCOPE, realm.registration_scopes.as_str()]).collect::<Vec<_>>().join(" ");
    let offered = ScopeList::parse(&offered).map_err(|_| AbortError::corrupt("registration scopes"))?;
    Ok(offered.into_iter().filter(|scope| is_offerable(scope)).cloned().collect())
}

/// Whether a client could have registered with all of these scopes.
pub(super) fn are_offered(realm: &Realm, known_scopes: &[KnownScope], scopes: &ScopeList) -> Result<bool, AbortError> {
    let offered = list_offered(realm, known_scopes)?;
    let offered = HeldScopes::new(&offered, &realm.path_scopes);
    Ok(scopes.iter().all(|scope| offered.allows(scope)))
}

/// Decides which of the requested scopes a client gets. It may keep those that it holds, since an administrator may
/// have granted them. If it requests none, an existing client keeps its scopes and a new one gets all that are offered.
pub(super) fn select(
    realm: &Realm,
    known_scopes: &[KnownScope],
    client: &Client,
    requested: Option<&str>,
) -> Result<Result<ScopeSelection, InvalidClientError>, AbortError> {
    let current_scopes = client.scopes()?;
    let offered = if locked_fields::is_locked(client, locked_fields::SCOPE) {
        ScopeList::default()
    } else {
        list_offered(realm, known_scopes)?
    };
    let possible: ScopeList = offered.iter().chain(&current_scopes).cloned().collect();
    let requested = match requested.map(|requested| parse_scope_list(requested, &realm.path_scopes)).transpose() {
        Ok(requested) => requested.filter(|requested| !requested.is_empty()),
        Err(invalid) => return Ok(Err(invalid)),
    };
    let Some(requested) = requested else {
        return Ok(Ok(ScopeSelection {
            granted: if current_scopes.is_empty() { possible } else { current_scopes },
            rejected: ScopeList::default(),
        }));
    };
    let possible = HeldScopes::new(&possible, &realm.path_scopes);
    let (mut granted, rejected): (Vec<Scope>, Vec<Scope>) =
        requested.into_iter().cloned().partition(|scope| possible.allows(scope));
    // A client that still requests a scope which an administrator has narrowed keeps the narrower one.
    let rejected: ScopeList = rejected.into_iter().collect();
    let wider = HeldScopes::new(&rejected, &realm.path_scopes);
    granted.extend(current_scopes.iter().filter(|scope| wider.allows(scope)).cloned());
    if granted.is_empty() {
        return Ok(Err(InvalidClientError { field: "scope", reason: NONE_OFFERED }));
    }
    Ok(Ok(ScopeSelection { granted: granted.into_iter().collect(), rejected }))
}

//! The scopes available to dynamically registered clients.

use raft_store_core::Abort;

use crate::client::patch::scope_list;
use crate::client::{Client, InvalidClient, locks};
use crate::realm::Realm;
use crate::realm_scope::KnownScope;
use crate::scope::system::{Power, SYSTEM_SCOPES};
use crate::scope::{Held, Scope, ScopeList, canonical};

/// The scope for groups in the WLCG profile. Like `profile`, it only describes the user.
const GROUPS: &str = "wlcg.groups";

/// The scopes that a client requested, split into granted and rejected ones.
pub(super) struct Chosen {
    pub(super) given: ScopeList,
    /// The scopes that only an operator can give to the client.
    pub(super) refused: ScopeList,
}

/// Whether a realm may offer a scope to self-registering clients. It may not if the scope gives privileges over the
/// realm or a user's account, or if INDIGO IAM restricts it to administrators.
pub(crate) fn offerable(scope: &Scope) -> bool {
    let restricted = SYSTEM_SCOPES.iter().any(|system| system.restricted && system.value == scope.as_str());
    !restricted && Power::of(scope.as_str()) == Power::None && canonical(scope, &[]).is_ok()
}

/// Returns all scopes that a self-registering client may have.
fn offered(realm: &Realm, known: &[KnownScope]) -> Result<ScopeList, Abort> {
    let open = known.iter().filter(|scope| !scope.restricted).map(|scope| scope.value.as_str());
    let all = open.chain([GROUPS, realm.registration_scopes.as_str()]).collect::<Vec<_>>().join(" ");
    let all = ScopeList::parse(&all).map_err(|_| Abort::corrupt("registration scopes"))?;
    Ok(all.into_iter().filter(|scope| offerable(scope)).cloned().collect())
}

/// Whether a client could have registered with all of these scopes.
pub(super) fn are_offered(realm: &Realm, known: &[KnownScope], scopes: &ScopeList) -> Result<bool, Abort> {
    let offered = offered(realm, known)?;
    let offered = Held::new(&offered, &realm.path_scopes);
    Ok(scopes.iter().all(|scope| offered.allow(scope)))
}

/// Decides which of the requested scopes a client gets. It may keep those that it holds, since an operator may have
/// granted them. If it requests none, an existing client keeps its scopes and a new one gets all that are offered.
pub(super) fn choose(
    realm: &Realm,
    known: &[KnownScope],
    client: &Client,
    asked: Option<&str>,
) -> Result<Result<Chosen, InvalidClient>, Abort> {
    let held = client.scopes()?;
    let offered = if locks::is_locked(client, locks::SCOPE) { ScopeList::default() } else { offered(realm, known)? };
    let possible: ScopeList = offered.iter().chain(&held).cloned().collect();
    let asked = match asked.map(|asked| scope_list(asked, &realm.path_scopes)).transpose() {
        Ok(asked) => asked.filter(|asked| !asked.is_empty()),
        Err(invalid) => return Ok(Err(invalid)),
    };
    let Some(asked) = asked else {
        return Ok(Ok(Chosen { given: if held.is_empty() { possible } else { held }, refused: ScopeList::default() }));
    };
    let possible = Held::new(&possible, &realm.path_scopes);
    let (mut given, refused): (Vec<Scope>, Vec<Scope>) =
        asked.into_iter().cloned().partition(|scope| possible.allow(scope));
    // A client that still requests a scope which an administrator has narrowed keeps the narrower one.
    let refused: ScopeList = refused.into_iter().collect();
    let wider = Held::new(&refused, &realm.path_scopes);
    given.extend(held.iter().filter(|scope| wider.allow(scope)).cloned());
    if given.is_empty() {
        let why = "only an operator can give these scopes to a client";
        return Ok(Err(InvalidClient { field: "scope", why }));
    }
    Ok(Ok(Chosen { given: given.into_iter().collect(), refused }))
}

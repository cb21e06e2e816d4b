//! The keys of ours that a new identity manager needs, and nobody has to bring.

use raft_store_core::{Freshness, Read as _, StoreError, View};
use woad_identity::access::{self, Right};
use woad_identity::{RealmId, realm};
use woad_identity_sources::federation::own::new_client_key;
use woad_identity_sources::{Change, setting};
use woad_saml::KeyPairs;

use crate::write::Asker;

/// The change with a new key in it, if it needs one: for SAML, or as a federation's client, whose id is the realm's issuer. Only for
/// callers who may administer the realm, since it computes for a second.
///
/// # Errors
/// When the caller may not, or the store gives no answer.
pub async fn with_key(asker: &Asker<'_>, realm: &RealmId, mut change: Change) -> Result<Change, StoreError> {
    if !change.lacks_key() && !change.joins_federation() {
        return Ok(change);
    }
    let look = |view: &View<'_>| {
        access::may(view, realm, &asker.caller, Right::Administer)?;
        Ok((view.now().seconds(), realm::get(view, realm)?.map(|realm| realm.row.issuer.into())))
    };
    let (now, issuer) = asker.services.store.view(&asker.request, Freshness::Linearizable, look).await?.answer;
    // Without a key the settings are refused, and say so.
    let made = if change.joins_federation() {
        vec![(setting::PRIVATE_KEY, new_client_key()), (setting::CLIENT_ID, issuer)]
    } else {
        let name = realm.to_string();
        let key = tokio::task::spawn_blocking(move || KeyPairs::generate(&name, now).ok()).await.ok().flatten();
        vec![(setting::SAML_KEY, key)]
    };
    for (setting, value) in made {
        let given = change.values.entry(setting.name.to_owned()).or_default();
        *given = given.take().or(value);
    }
    Ok(change)
}

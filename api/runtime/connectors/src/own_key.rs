//! Generates the keys that a new identity source needs, so that administrators do not have to supply them.

use raft_store_core::{Freshness, Read as _, StoreError, View};
use woad_identity::access::{self, Right};
use woad_identity::{RealmId, realm};
use woad_identity_sources::federation::own::new_client_key;
use woad_identity_sources::{Change, setting};
use woad_saml::KeyPairs;

use crate::write::Asker;

/// Adds a newly generated key to the change if it needs one: for SAML, or for a federation client, whose client ID is
/// the realm's issuer. The caller must be allowed to administer the realm, because generating a key takes a second of
/// CPU time.
///
/// # Errors
/// When the caller lacks permission, or the store fails.
pub async fn with_key(asker: &Asker<'_>, realm: &RealmId, mut change: Change) -> Result<Change, StoreError> {
    if !change.lacks_key() && !change.joins_federation() {
        return Ok(change);
    }
    let look = |view: &View<'_>| {
        access::may(view, realm, &asker.caller, Right::Administer)?;
        Ok((view.now().seconds(), realm::get(view, realm)?.map(|realm| realm.row.issuer.into())))
    };
    let (now, issuer) = asker.services.store.view(&asker.request, Freshness::Linearizable, look).await?.answer;
    // If no key could be generated, validation rejects the settings and says why.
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

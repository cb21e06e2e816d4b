//! Generates the keys that a new identity source or a key rollover needs, so that administrators do not have to supply them.

use raft_store_core::{Freshness, Read as _, StoreError, View};
use woad_identity::RealmId;
use woad_identity::access::{self, Permission};
use woad_identity::protocols::federation_key::{self, FederationEntity};
use woad_identity::protocols::openid_federation::EntityKey;
use woad_identity::realms::realm;
use woad_identity_sources::federation::entity_configuration::generate_client_key;
use woad_identity_sources::{SourceChange, source_setting};
use woad_saml::SamlKeyPairs;
use zeroize::Zeroizing;

use crate::context::SourceRequestContext;

/// Adds a newly generated key to the change if it needs one: for SAML, or for a federation client, whose client ID is
/// the realm's issuer. The caller must be allowed to administer the realm, because generating a key takes a second of
/// CPU time.
///
/// # Errors
/// When the caller lacks permission, or the store fails.
pub async fn with_generated_key(
    source_context: &SourceRequestContext<'_>,
    realm: &RealmId,
    mut change: SourceChange,
) -> Result<SourceChange, StoreError> {
    if !change.needs_saml_key() && !change.is_joining_federation() {
        return Ok(change);
    }
    let read = |view: &View<'_>| {
        access::authorize(view, realm, &source_context.caller, Permission::Administer)?;
        Ok((view.now().seconds(), realm::get(view, realm)?.map(|realm| realm.row.issuer.into())))
    };
    let (now, issuer) =
        source_context.services.store.view(&source_context.request, Freshness::Linearizable, read).await?.value;
    // If no key could be generated, validation rejects the settings and says why.
    let generated = if change.is_joining_federation() {
        vec![(source_setting::PRIVATE_KEY, generate_client_key()), (source_setting::CLIENT_ID, issuer)]
    } else {
        let name = realm.to_string();
        let key = tokio::task::spawn_blocking(move || SamlKeyPairs::generate(&name, now).ok()).await.ok().flatten();
        vec![(source_setting::SAML_KEY, key)]
    };
    for (setting, value) in generated {
        let setting_value = change.values.entry(setting.name.to_owned()).or_default();
        *setting_value = setting_value.take().or(value);
    }
    Ok(change)
}

/// Generates the next key of a federation entity, after checking that the caller may add one. If that fails, the key is
/// empty, and [`federation_key::add_key`] rejects it.
///
/// # Errors
/// When the caller lacks permission, or the store fails.
pub async fn generate_federation_key(
    context: &SourceRequestContext<'_>,
    realm: &RealmId,
    entity: &FederationEntity,
) -> Result<Zeroizing<Vec<u8>>, StoreError> {
    let is_supplied = false;
    let read = |view: &View<'_>| {
        federation_key::authorize_new_key(view, realm, entity, is_supplied, &context.caller)
            .map(|()| view.now().seconds())
    };
    let now = context.services.store.view(&context.request, Freshness::Linearizable, read).await?.value;
    if *entity == FederationEntity::OpenIdFederation {
        return Ok(EntityKey::generate().unwrap_or_default());
    }
    let name = realm.to_string();
    let pem = tokio::task::spawn_blocking(move || SamlKeyPairs::generate(&name, now).ok()).await.ok().flatten();
    Ok(Zeroizing::new(pem.map_or_default(|pem| pem.as_bytes().to_vec())))
}

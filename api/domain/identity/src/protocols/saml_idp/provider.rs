//! A realm as a SAML identity provider: its URLs, its keys and its metadata.

use raft_store_core::{AbortError, Read, StoredRecord};
use woad_saml::LocalIdp;

use super::{LOGOUT_PATH, METADATA_PATH, SSO_PATH};
use crate::protocols::entity_info;
use crate::protocols::federation_key::{FederationEntity, KeyRing};
use crate::realms::realm::{Realm, Realms};
use crate::tokens::discovery::endpoint_url;

pub(super) fn endpoint_url_for(realm: &Realm, path: &str) -> String {
    endpoint_url(&realm.issuer, path)
}

/// Loads the realm's identity provider. Returns `None` if it has no key yet.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn load_provider(read: &dyn Read, realm: &StoredRecord<Realms>) -> Result<Option<LocalIdp>, AbortError> {
    let Some(ring) = KeyRing::load(read, &realm.key, &FederationEntity::SamlIdp)? else { return Ok(None) };
    let [entity_id, sign_in_url, logout_url] =
        [METADATA_PATH, SSO_PATH, LOGOUT_PATH].map(|path| endpoint_url_for(&realm.row, path));
    Ok(Some(LocalIdp { entity_id, sign_in_url, logout_url, keys: ring.to_saml_keys()? }))
}

/// Renders the metadata of the realm's identity provider.
///
/// # Errors
/// When storage fails.
pub fn render_metadata(read: &dyn Read, realm: &StoredRecord<Realms>, idp: &LocalIdp) -> Result<String, AbortError> {
    let info = entity_info::load(read, realm, &realm.row.saml_idp_categories)?;
    Ok(idp.render_metadata(&info, realm.row.affiliation_scope()))
}

/// Returns the certificate of the identity provider's signing key, in PEM.
#[must_use]
pub fn render_certificate(idp: &LocalIdp) -> String {
    idp.keys.certificates().take(1).map(woad_saml::certificate::to_pem).collect()
}

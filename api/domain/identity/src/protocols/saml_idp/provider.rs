//! A realm as a SAML identity provider: its URLs and its key. The key is not rotated with the token signing keys,
//! because its certificate is installed in applications by hand.

use raft_store_core::{AbortError, ClusterLevel, Read, SealedValue, StoredRecord, Table, TableId, Tx, TxDecision};
use woad_saml::{LocalIdp, SamlKeyPairs};

use super::{LOGOUT_PATH, METADATA_PATH, SSO_PATH};
use crate::ids::RealmId;
use crate::realms::realm::{Realm, Realms};
use crate::tables;
use crate::tokens::discovery::endpoint_url;

/// The stored record of a realm's SAML key and certificate.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(crate) struct SamlKey {
    /// The key and the certificate in PEM, sealed.
    #[prost(bytes = "vec", tag = "1")]
    pub(crate) sealed_pem: Vec<u8>,
}

/// SAML keys by realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SamlKeys;

impl Table for SamlKeys {
    type Key = RealmId;
    type Row = SamlKey;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::SAML_KEYS;
    const NAME: &'static str = "keys for SAML applications";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

pub(super) fn endpoint_url_for(realm: &Realm, path: &str) -> String {
    endpoint_url(&realm.issuer, path)
}

/// Loads the realm's identity provider. Returns `None` if it has no key yet.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn load_provider(read: &impl Read, realm: &StoredRecord<Realms>) -> Result<Option<LocalIdp>, AbortError> {
    let stored = if read.level() < SamlKeys::SINCE { None } else { read.get::<SamlKeys>(&realm.key)? };
    let Some(stored) = stored else { return Ok(None) };
    let pem = read.open::<SamlKeys>(&realm.key, &SealedValue(stored.row.sealed_pem))?;
    let keys = str::from_utf8(&pem).ok().and_then(|pem| SamlKeyPairs::parse(pem).ok());
    let [entity_id, sign_in_url, logout_url] =
        [METADATA_PATH, SSO_PATH, LOGOUT_PATH].map(|path| endpoint_url_for(&realm.row, path));
    Ok(Some(LocalIdp {
        entity_id,
        sign_in_url,
        logout_url,
        keys: keys.ok_or_else(|| AbortError::corrupt("key for SAML"))?,
    }))
}

/// Stores a key from [`SamlKeyPairs::generate`] unless the realm already has one. The cluster's upgrade must be
/// finalised.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn store_key_if_absent(tx: &mut Tx<'_>, realm: &RealmId, pem: &str) -> Result<TxDecision<()>, AbortError> {
    if tx.get::<SamlKeys>(realm)?.is_some() {
        return Ok(TxDecision::NoWrite(()));
    }
    let SealedValue(sealed) = tx.seal::<SamlKeys>(realm, pem.as_bytes())?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<SamlKeys>(realm.clone(), SamlKey { sealed_pem: sealed })?;
    Ok(TxDecision::Commit(()))
}

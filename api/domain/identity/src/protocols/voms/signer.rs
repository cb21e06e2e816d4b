//! Loads, stores and caches the signers of VOs.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::RwLock;
use raft_store_core::{AbortError, Read, Revision, SealedValue, StoredRecord, Tx};
use woad_attribute_certificates::{AttributeCertificateSigner, SigningKey};

use super::record::{SignerSlot, VoSigner, VoSigners, Vos};
use crate::RecordKey as _;
use crate::ids::{RealmId, VoName};

/// Returns the record of the signer in one of a VO's slots, or `None` if the slot is empty.
///
/// # Errors
/// When storage fails.
pub fn get_signer(
    read: &dyn Read,
    vo: &StoredRecord<Vos>,
    slot: SignerSlot,
) -> Result<Option<StoredRecord<VoSigners>>, AbortError> {
    read.get::<VoSigners>(&(vo.realm_id().clone(), vo.key.1.clone(), slot))
}

/// Unseals a signer's private key.
pub(super) fn unseal_key(read: &dyn Read, stored: &StoredRecord<VoSigners>) -> Result<SigningKey, AbortError> {
    let key = read.unseal::<VoSigners>(&stored.key, &SealedValue(stored.row.private_key.clone()))?;
    SigningKey::from_pkcs8(&key).map_err(|_| AbortError::corrupt("key of a VO"))
}

/// Loads a signer that has its certificate.
pub(super) fn load_signer(
    read: &dyn Read,
    stored: &StoredRecord<VoSigners>,
) -> Result<AttributeCertificateSigner, AbortError> {
    AttributeCertificateSigner::from_der(stored.row.certificates.clone(), unseal_key(read, stored)?)
        .map_err(|_| AbortError::corrupt("signer of a VO"))
}

/// Writes a signer with this key to a slot.
pub(super) fn put_signer(
    tx: &mut Tx<'_>,
    vo: &StoredRecord<Vos>,
    slot: SignerSlot,
    key: &SigningKey,
    row: VoSigner,
) -> Result<(), AbortError> {
    let record_key = (vo.realm_id().clone(), vo.key.1.clone(), slot);
    let key = key.to_pkcs8().map_err(|_| AbortError::corrupt("key of a VO"))?;
    let SealedValue(private_key) = tx.seal::<VoSigners>(&record_key, &key)?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<VoSigners>(record_key, VoSigner { private_key, ..row })?;
    Ok(())
}

/// A cache of VO signers between requests, because parsing an RSA key costs more than a signature. Every use reads the
/// record first, so a replaced signer is never served from the cache.
#[derive(Debug, Default)]
pub struct SignerCache(RwLock<BTreeMap<(RealmId, VoName), CachedSigner>>);

/// A signer, and the revision of the record from which it was loaded.
type CachedSigner = (Revision, Arc<AttributeCertificateSigner>);

impl SignerCache {
    /// Returns a VO's current signer, or `None` if it has none yet.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn current(
        &self,
        read: &dyn Read,
        vo: &StoredRecord<Vos>,
    ) -> Result<Option<Arc<AttributeCertificateSigner>>, AbortError> {
        let Some(stored) = get_signer(read, vo, SignerSlot::Current)? else { return Ok(None) };
        if let Some((revision, cached)) = self.0.read().get(&vo.key)
            && *revision == stored.revision
        {
            return Ok(Some(Arc::clone(cached)));
        }
        let signer = Arc::new(load_signer(read, &stored)?);
        if stored.revision.is_committed() {
            self.0.write().insert(vo.key.clone(), (stored.revision, Arc::clone(&signer)));
        }
        Ok(Some(signer))
    }
}

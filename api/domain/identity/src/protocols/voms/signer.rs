//! Loads, stores and caches the signers of VOs.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::RwLock;
use raft_store_core::{Abort, Read, Revision, Sealed, Stored, Tx};
use woad_attribute_certificates::{Signer, SigningKey};

use super::record::{Place, VoSigner, VoSigners, Vos};
use crate::ids::{RealmId, VoName};

/// Returns the record of the signer in one of a VO's slots, or `None` if the slot is empty.
///
/// # Errors
/// When storage fails.
pub fn signer(read: &impl Read, vo: &Stored<Vos>, place: Place) -> Result<Option<Stored<VoSigners>>, Abort> {
    read.get::<VoSigners>(&(vo.key.0.clone(), vo.key.1.clone(), place))
}

/// Unseals a signer's private key.
pub(super) fn key(read: &impl Read, stored: &Stored<VoSigners>) -> Result<SigningKey, Abort> {
    let key = read.open::<VoSigners>(&stored.key, &Sealed(stored.row.private_key.clone()))?;
    SigningKey::from_pkcs8(&key).map_err(|_| Abort::corrupt("key of a VO"))
}

/// Loads a signer that has its certificate.
pub(super) fn ready(read: &impl Read, stored: &Stored<VoSigners>) -> Result<Signer, Abort> {
    Signer::of(stored.row.certificates.clone(), key(read, stored)?).map_err(|_| Abort::corrupt("signer of a VO"))
}

/// Writes a signer with this key to a slot.
pub(super) fn put(
    tx: &mut Tx<'_>,
    vo: &Stored<Vos>,
    place: Place,
    key: &SigningKey,
    row: VoSigner,
) -> Result<(), Abort> {
    let at = (vo.key.0.clone(), vo.key.1.clone(), place);
    let key = key.to_pkcs8().map_err(|_| Abort::corrupt("key of a VO"))?;
    let Sealed(private_key) = tx.seal::<VoSigners>(&at, &key)?;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<VoSigners>(at, VoSigner { private_key, ..row })?;
    Ok(())
}

/// A cache of VO signers between requests, because parsing an RSA key costs more than a signature. Every use reads the
/// record first, so a replaced signer is never served from the cache.
#[derive(Debug, Default)]
pub struct SignerCache(RwLock<BTreeMap<(RealmId, VoName), Kept>>);

/// A signer, and the revision of the record from which it was loaded.
type Kept = (Revision, Arc<Signer>);

impl SignerCache {
    /// Returns a VO's current signer, or `None` if it has none yet.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn current(&self, read: &impl Read, vo: &Stored<Vos>) -> Result<Option<Arc<Signer>>, Abort> {
        let Some(stored) = signer(read, vo, Place::Current)? else { return Ok(None) };
        if let Some((revision, kept)) = self.0.read().get(&vo.key)
            && *revision == stored.revision
        {
            return Ok(Some(Arc::clone(kept)));
        }
        let signer = Arc::new(ready(read, &stored)?);
        if stored.revision.is_committed() {
            self.0.write().insert(vo.key.clone(), (stored.revision, Arc::clone(&signer)));
        }
        Ok(Some(signer))
    }
}

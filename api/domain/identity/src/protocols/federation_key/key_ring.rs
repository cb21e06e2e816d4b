//! Loads and stores the keys of an entity.

use raft_store_core::{AbortError, Read, Revision, SealedValue, Table, Tx};
use woad_saml::{SamlKeyPairs, certificate};
use woad_settings::source_setting::SAML_KEY;
use zeroize::Zeroizing;

use super::entity::FederationEntity;
use super::record::{FederationKeys, KeyRingRecord, SamlKeys, SamlSpKeys};
use crate::ids::{RealmId, SourceId};
use crate::users::identity_source::{self, IdentitySources};

pub(super) type PrivateKey = Zeroizing<Vec<u8>>;

/// The unsealed keys of one entity.
pub struct KeyRing {
    pub(crate) active: PrivateKey,
    pub(crate) standby: Option<PrivateKey>,
    pub(super) is_promoted: bool,
    pub(super) changed_ms: u64,
}

fn open<T: Table<Row = KeyRingRecord>>(read: &dyn Read, key: &T::Key) -> Result<Option<KeyRing>, AbortError> {
    let stored = if read.level() < T::SINCE { None } else { read.get::<T>(key)? };
    let Some(row) = stored.map(|stored| stored.row) else { return Ok(None) };
    let unseal = |sealed| read.unseal::<T>(key, &SealedValue(sealed));
    Ok(Some(KeyRing {
        active: unseal(row.sealed_active)?,
        standby: Some(row.sealed_standby).filter(|sealed| !sealed.is_empty()).map(unseal).transpose()?,
        is_promoted: row.is_promoted,
        changed_ms: row.changed_ms,
    }))
}

fn seal<T: Table<Row = KeyRingRecord>>(tx: &mut Tx<'_>, key: T::Key, ring: &KeyRing) -> Result<(), AbortError> {
    let SealedValue(sealed_active) = tx.seal::<T>(&key, &ring.active)?;
    let sealed_standby = match &ring.standby {
        Some(standby) => tx.seal::<T>(&key, standby)?.0,
        None => Vec::new(),
    };
    let row =
        KeyRingRecord { sealed_active, sealed_standby, is_promoted: ring.is_promoted, changed_ms: ring.changed_ms };
    // Cannot fail with `DuplicateKeyError`: the tables have no unique index.
    let _ = tx.put::<T>(key, row)?;
    Ok(())
}

/// Returns a source's `saml_key`, which may hold two key pairs.
fn open_setting(read: &dyn Read, realm: &RealmId, source: &SourceId) -> Result<Option<PrivateKey>, AbortError> {
    let Some(mut stored) = identity_source::get(read, realm, source)? else { return Ok(None) };
    let sealed = stored.row.secrets.remove(SAML_KEY.name);
    sealed.map(|sealed| read.unseal::<IdentitySources>(&stored.key, &SealedValue(sealed))).transpose()
}

pub(super) fn parse_certificates(pem: &[u8]) -> Vec<Vec<u8>> {
    certificate::parse_pem(str::from_utf8(pem).unwrap_or_default())
}

impl KeyRing {
    pub(super) const fn new(active: PrivateKey) -> Self {
        Self { active, standby: None, is_promoted: false, changed_ms: 0 }
    }

    /// Splits PEM text into its key pairs, each of which keeps only its own certificate.
    pub(super) fn from_pem(pem: &[u8]) -> Result<Self, woad_saml::KeyPairError> {
        let pairs = SamlKeyPairs::parse(str::from_utf8(pem).unwrap_or_default())?.to_pem_pairs()?;
        let mut pairs = pairs.iter().map(|pair| Zeroizing::new(pair.as_bytes().to_vec()));
        let active = pairs.next().unwrap_or_default();
        Ok(Self { standby: pairs.next(), ..Self::new(active) })
    }

    /// Loads an entity's keys. Returns `None` if it has none.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn load(read: &dyn Read, realm: &RealmId, entity: &FederationEntity) -> Result<Option<Self>, AbortError> {
        let source = match entity {
            FederationEntity::SamlIdp => return open::<SamlKeys>(read, realm),
            FederationEntity::OpenIdFederation => return open::<FederationKeys>(read, realm),
            FederationEntity::SamlSp(source) => source,
        };
        let Some(setting) = open_setting(read, realm, source)? else { return Ok(None) };
        match open::<SamlSpKeys>(read, &(realm.clone(), source.clone()))? {
            None => Self::from_pem(&setting).map(Some).map_err(|_| AbortError::corrupt("key for SAML")),
            ring => Ok(ring),
        }
    }

    /// Returns the revision of a SAML source's keys, or `None` if it still has its first keys.
    ///
    /// # Errors
    /// When storage fails.
    pub fn load_sp_revision(
        read: &dyn Read,
        realm: &RealmId,
        source: &SourceId,
    ) -> Result<Option<Revision>, AbortError> {
        if read.level() < SamlSpKeys::SINCE {
            return Ok(None);
        }
        Ok(read.get::<SamlSpKeys>(&(realm.clone(), source.clone()))?.map(|stored| stored.revision))
    }

    /// Returns when the active certificate of a SAML entity expires, in ms. This does not parse the private key.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn load_expiry(read: &dyn Read, realm: &RealmId, entity: &FederationEntity) -> Result<Option<u64>, AbortError> {
        let pem = match entity {
            FederationEntity::SamlSp(source) => match open::<SamlSpKeys>(read, &(realm.clone(), source.clone()))? {
                Some(ring) => Some(ring.active),
                None => open_setting(read, realm, source)?,
            },
            _ => Self::load(read, realm, entity)?.map(|ring| ring.active),
        };
        let certificates = pem.map_or_default(|pem| parse_certificates(&pem));
        Ok(certificates.first().and_then(|der| certificate::expiry(der)).map(|seconds| seconds * 1000))
    }

    /// Returns whether the first certificate in `pem` is that of the active key.
    #[must_use]
    pub fn is_active(&self, pem: &str) -> bool {
        parse_certificates(&self.active).first() == parse_certificates(pem.as_bytes()).first()
    }

    /// Replaces a SAML source's keys with those in its `saml_key`. They are stored as after a rollover, because a restore
    /// rolls the setting back, but must not bring back a key that was replaced.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn reset_to_setting(tx: &mut Tx<'_>, realm: &RealmId, source: &SourceId) -> Result<(), AbortError> {
        if tx.level() < SamlSpKeys::SINCE {
            return Ok(());
        }
        let Some(setting) = open_setting(tx, realm, source)? else { return Ok(()) };
        let ring = Self::from_pem(&setting).map_err(|_| AbortError::corrupt("key for SAML"))?;
        seal::<SamlSpKeys>(tx, (realm.clone(), source.clone()), &ring)
    }

    pub(super) fn store(&self, tx: &mut Tx<'_>, realm: &RealmId, entity: &FederationEntity) -> Result<(), AbortError> {
        match entity {
            FederationEntity::SamlIdp => seal::<SamlKeys>(tx, realm.clone(), self),
            FederationEntity::OpenIdFederation => seal::<FederationKeys>(tx, realm.clone(), self),
            FederationEntity::SamlSp(source) => seal::<SamlSpKeys>(tx, (realm.clone(), source.clone()), self),
        }
    }

    /// Parses the keys of a SAML entity.
    ///
    /// # Errors
    /// When a stored key is corrupt.
    pub fn to_saml_keys(&self) -> Result<SamlKeyPairs, AbortError> {
        let standby = self.standby.as_ref().map_or(&[][..], |standby| standby);
        let pem = Zeroizing::new([self.active.as_slice(), b"\n", standby].concat());
        let keys = str::from_utf8(&pem).ok().and_then(|pem| SamlKeyPairs::parse(pem).ok());
        Ok(keys.ok_or_else(|| AbortError::corrupt("key for SAML"))?.with_promotion(self.is_promoted))
    }
}

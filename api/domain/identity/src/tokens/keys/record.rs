//! The stored record of a signing key.

use raft_store_core::{
    AbortError, DuplicateKeyError, Index, IndexId, Read, RecordSet, SealedValue, SetAccessPath, SetId, Table, TableId,
    Tx, UniqueIndex,
};

use super::generate::GeneratedKey;
use crate::ids::{Kid, RealmId};
use crate::tables;

/// The algorithms that this issuer signs with.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum SigningAlg {
    /// ECDSA on P-256 with SHA-256.
    Es256,
    /// RSA PKCS#1 v1.5 with SHA-256.
    Rs256,
    /// Ed25519. Only used if an operator allows it, because some clients reject a whole key set if it has one key of an
    /// unknown type.
    EdDsa,
}

impl SigningAlg {
    /// All algorithms.
    pub const ALL: [Self; 3] = [Self::Es256, Self::Rs256, Self::EdDsa];
    /// The algorithms for which every realm has a key.
    pub const REQUIRED: [Self; 2] = [Self::Es256, Self::Rs256];

    /// Returns the JOSE name.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Es256 => "ES256",
            Self::Rs256 => "RS256",
            Self::EdDsa => "EdDSA",
        }
    }

    /// Parses a JOSE name, which is case-sensitive.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|alg| alg.name() == name)
    }

    pub(crate) const fn stored(self) -> i32 {
        match self {
            Self::Es256 => 1,
            Self::Rs256 => 2,
            Self::EdDsa => 3,
        }
    }

    pub(crate) fn from_stored(value: i32) -> Result<Self, AbortError> {
        Self::ALL.into_iter().find(|alg| alg.stored() == value).ok_or_else(|| AbortError::corrupt("signing algorithm"))
    }
}

/// The state of a key, which determines what it may be used for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyState {
    /// The key signs, is published and verifies. At most one key per algorithm is active.
    Active,
    /// The key is published and verifies. It will sign in future, or did in the past.
    Published,
    /// The key is no longer used for anything.
    Retired,
}

/// A state transition that is not allowed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a key cannot go from {from:?} to {to:?}")]
pub struct InvalidTransitionError {
    /// The current state.
    pub from: KeyState,
    /// The requested state.
    pub to: KeyState,
}

impl KeyState {
    const ALL: [Self; 3] = [Self::Active, Self::Published, Self::Retired];

    /// Returns the name shown in listings.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Active => "active",
            Self::Published => "published",
            Self::Retired => "retired",
        }
    }

    /// Validates the transition to another state. A retired key stays retired; an active key becomes published before
    /// it is retired, so that its last tokens still verify.
    ///
    /// # Errors
    /// When the transition is not allowed.
    pub fn transition_to(self, to: Self) -> Result<Self, InvalidTransitionError> {
        match (self, to) {
            (Self::Active, Self::Published) | (Self::Published, Self::Active | Self::Retired) => Ok(to),
            (from, to) => Err(InvalidTransitionError { from, to }),
        }
    }

    pub(crate) const fn stored(self) -> i32 {
        match self {
            Self::Active => 1,
            Self::Published => 2,
            Self::Retired => 3,
        }
    }

    fn from_stored(value: i32) -> Result<Self, AbortError> {
        Self::ALL.into_iter().find(|state| state.stored() == value).ok_or_else(|| AbortError::corrupt("key state"))
    }
}

/// The stored record of a signing key.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct SigningKey {
    /// A [`SigningAlg`].
    #[prost(int32, tag = "1")]
    pub alg: i32,
    /// A [`KeyState`].
    #[prost(int32, tag = "2")]
    pub state: i32,
    /// The public key as a JWK.
    #[prost(string, tag = "3")]
    pub public_jwk: String,
    /// The private key as PKCS#8, sealed.
    #[prost(bytes = "vec", tag = "4")]
    pub private_key: Vec<u8>,
    /// Creation time, in ms of cluster time.
    #[prost(uint64, tag = "5")]
    pub created_ms: u64,
    /// When the key began to sign, in ms of cluster time; zero if it has not yet, or has signed since its creation.
    #[prost(uint64, tag = "6")]
    pub activated_ms: u64,
    /// When another key replaced this one, in ms of cluster time; zero if none has.
    #[prost(uint64, tag = "7")]
    pub replaced_ms: u64,
}

impl std::fmt::Debug for SigningKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("SigningKey").field("alg", &self.alg).field("state", &self.state).finish_non_exhaustive()
    }
}

impl SigningKey {
    /// Returns the key's algorithm.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn alg(&self) -> Result<SigningAlg, AbortError> {
        SigningAlg::from_stored(self.alg)
    }

    /// Returns the key's state.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn state(&self) -> Result<KeyState, AbortError> {
        KeyState::from_stored(self.state)
    }
}

/// Signing keys by realm and key ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SigningKeys;

impl Table for SigningKeys {
    type Key = (RealmId, Kid);
    type Row = SigningKey;
    type Indexes = (ActiveKey,);
    type Sets = (RealmKeys,);
    const ID: TableId = tables::SIGNING_KEYS;
    const NAME: &'static str = "signing keys";
}

/// Index of the active key by realm and stored algorithm. It is unique, so there are never two.
#[derive(Clone, Copy, Debug)]
pub struct ActiveKey;

impl Index for ActiveKey {
    type Table = SigningKeys;
    type Key = (RealmId, u32);
    const ID: IndexId = tables::ACTIVE_KEY;
    const NAME: &'static str = "active key";
    const UNIQUE: bool = true;
    fn keys((realm, _): &(RealmId, Kid), row: &SigningKey) -> Vec<(RealmId, u32)> {
        if row.state == KeyState::Active.stored() { vec![(realm.clone(), row.alg.unsigned_abs())] } else { Vec::new() }
    }
}

impl UniqueIndex for ActiveKey {}

/// All keys of a realm.
#[derive(Clone, Copy, Debug)]
pub struct RealmKeys;

impl RecordSet for RealmKeys {
    type Table = SigningKeys;
    type Prefix = RealmId;
    const ID: SetId = tables::REALM_KEYS;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes((realm, _): &(RealmId, Kid), _: &SigningKey) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}

/// Stores a generated key.
pub(crate) fn store(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    key: &GeneratedKey,
    state: KeyState,
) -> Result<Result<(), DuplicateKeyError>, AbortError> {
    let record_key = (realm.clone(), key.kid.clone());
    let SealedValue(private_key) = tx.seal::<SigningKeys>(&record_key, &key.private_key)?;
    let row = SigningKey {
        alg: key.alg.stored(),
        state: state.stored(),
        public_jwk: key.public_jwk.clone(),
        private_key,
        created_ms: tx.now().0,
        activated_ms: 0,
        replaced_ms: 0,
    };
    tx.insert::<SigningKeys>(record_key, row)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn key_is_published_before_it_is_retired_and_stays_retired() {
        use KeyState::{Active, Published, Retired};
        for (from, to, allowed) in [
            (Active, Published, true),
            (Published, Active, true),
            (Published, Retired, true),
            (Active, Retired, false),
            (Retired, Active, false),
            (Retired, Published, false),
            (Active, Active, false),
        ] {
            assert_eq!(from.transition_to(to).is_ok(), allowed, "{from:?} {to:?}");
        }
    }

    #[test]
    fn unknown_stored_values_are_errors() {
        assert!(SigningAlg::from_stored(0).is_err());
        assert!(SigningAlg::from_stored(9).is_err());
        assert!(KeyState::from_stored(0).is_err());
    }
}

//! A cache of parsed keys, shared between requests.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::RwLock;
use raft_store_core::{AbortError, Read, Revision, SealedValue, StoredRecord, View};

use super::generate::KeyError;
use super::record::{ActiveKey, KeyState, SigningAlg, SigningKeys};
use super::rsa_variant;
use super::signer::Signer;
use super::verified_tokens::VerifiedTokenCache;
use super::verifier::Verifier;
use crate::ids::{Kid, RealmId};
use crate::query_cache::{CachedResult, QueryCache};

/// Maximum number of cached signers, and of cached verifiers: more keys than a cluster's realms have in use, but still
/// a bound on memory.
const MAX_CACHED_KEYS: usize = 1024;

/// The realm has no suitable key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeyUnavailableError {
    /// There is no active key for this algorithm.
    #[error("realm has no active {} key", .0.name())]
    NoActiveKey(SigningAlg),
    /// The client's secret must sign, but only its hash is stored, because it was generated before the client chose
    /// such an algorithm.
    #[error("the client needs a new secret before its ID tokens and userinfo responses can be signed")]
    SecretNotStored,
    /// There is no published key with this ID.
    #[error("key not published")]
    NotPublished,
}

/// The active signer of a realm, in the query cache. It is shared with the [`KeyCache`].
struct ActiveSigner(Arc<Signer>);

impl CachedResult for ActiveSigner {
    fn estimated_bytes(&self) -> usize {
        0
    }
}

type KeyMap<V> = RwLock<BTreeMap<(RealmId, Kid), (Revision, Arc<V>)>>;

/// A cache of parsed private and public keys. Every use first reads the key's record, so a retired or replaced key is
/// never served from the cache: an entry is valid only for the revision that it was parsed from.
#[derive(Default)]
pub struct KeyCache {
    signers: KeyMap<Signer>,
    verifiers: KeyMap<Verifier>,
    verified_tokens: Arc<VerifiedTokenCache>,
}

impl std::fmt::Debug for KeyCache {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("KeyCache")
    }
}

impl KeyCache {
    /// Creates an empty cache.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns the signer for the realm's active key of this algorithm.
    ///
    /// # Errors
    /// Inner error: [`KeyUnavailableError::NoActiveKey`]. Outer error: when storage fails, or this node is sealed.
    pub fn signer(
        &self,
        read: &dyn Read,
        realm: &RealmId,
        alg: SigningAlg,
    ) -> Result<Result<Arc<Signer>, KeyUnavailableError>, AbortError> {
        let Some(stored) = read.find::<ActiveKey>(&(realm.clone(), alg.stored().unsigned_abs()))? else {
            return Ok(Err(KeyUnavailableError::NoActiveKey(alg)));
        };
        get_or_parse(&self.signers, &stored, || {
            let private = read.unseal::<SigningKeys>(&stored.key, &SealedValue(stored.row.private_key.clone()))?;
            let signer = Signer::parse(alg, stored.key.1.clone(), &private);
            signer.map_err(|KeyError| AbortError::corrupt("private key"))
        })
        .map(Ok)
    }

    /// Works like [`Self::signer`], and does not decode the key's record again while it is unchanged.
    ///
    /// # Errors
    /// As [`Self::signer`].
    pub fn cached_signer(
        &self,
        view: &View<'_>,
        cache: &QueryCache,
        realm: &RealmId,
        alg: SigningAlg,
    ) -> Result<Result<Arc<Signer>, KeyUnavailableError>, AbortError> {
        let load = |view: &View<'_>| Ok(self.signer(view, realm, alg)?.map(ActiveSigner));
        Ok(cache.get_or_run(view, (realm, alg.name()), load)?.map(|active| Arc::clone(&active.0)))
    }

    /// Returns the verifier for a published key.
    ///
    /// # Errors
    /// Inner error: [`KeyUnavailableError::NotPublished`]. Outer error: when storage fails.
    pub fn verifier(
        &self,
        read: &dyn Read,
        realm: &RealmId,
        kid: &Kid,
    ) -> Result<Result<Arc<Verifier>, KeyUnavailableError>, AbortError> {
        let Some(stored) = super::get(read, realm, kid)? else { return Ok(Err(KeyUnavailableError::NotPublished)) };
        if stored.row.state()? == KeyState::Retired {
            return Ok(Err(KeyUnavailableError::NotPublished));
        }
        get_or_parse(&self.verifiers, &stored, || {
            let verifier =
                Verifier::parse(stored.row.alg()?, &stored.row.public_jwk, Arc::clone(&self.verified_tokens));
            verifier.map_err(|KeyError| AbortError::corrupt("public key"))
        })
        .map(Ok)
    }

    /// Returns the verifier for an ID token, whose key ID may denote an RSA key used with another algorithm.
    ///
    /// # Errors
    /// As [`Self::verifier`].
    pub(crate) fn id_token_verifier(
        &self,
        read: &dyn Read,
        realm: &RealmId,
        kid: &Kid,
    ) -> Result<Result<Arc<Verifier>, KeyUnavailableError>, AbortError> {
        let lookup = self.verifier(read, realm, kid)?;
        let (Err(KeyUnavailableError::NotPublished), Some((base, alg))) = (&lookup, rsa_variant::parse_kid(kid)) else {
            return Ok(lookup);
        };
        Ok(self
            .verifier(read, realm, &base)?
            .and_then(|base| base.with_alg(alg).map(Arc::new).ok_or(KeyUnavailableError::NotPublished)))
    }
}

fn get_or_parse<V>(
    cache: &KeyMap<V>,
    stored: &StoredRecord<SigningKeys>,
    parse: impl FnOnce() -> Result<V, AbortError>,
) -> Result<Arc<V>, AbortError> {
    if let Some((revision, value)) = cache.read().get(&stored.key)
        && *revision == stored.revision
    {
        return Ok(Arc::clone(value));
    }
    let value = Arc::new(parse()?);
    // A record from an uncommitted transaction has no revision yet and may never get one.
    if stored.revision.is_committed() {
        let mut cache = cache.write();
        if cache.len() >= MAX_CACHED_KEYS {
            cache.clear();
        }
        cache.insert(stored.key.clone(), (stored.revision, Arc::clone(&value)));
    }
    Ok(value)
}

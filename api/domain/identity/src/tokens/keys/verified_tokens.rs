//! A cache of tokens with a verified signature. A relying party introspects the same token for every request it serves,
//! and verifying an ECDSA signature is a large part of the cost.
//!
//! Only an immutable fact is cached: that these exact bytes were signed by this key for this issuer. Whether the key is
//! still published and the token still active is checked every time. Invalid tokens are not cached, so a caller without
//! valid tokens cannot evict any.

use aws_lc_rs::digest::{Context, SHA256, SHA256_OUTPUT_LEN};
use quick_cache::sync::Cache;

/// Maximum number of cached tokens per node, across all keys.
const MAX_CACHED_TOKENS: usize = 32 * 1024;

/// The SHA-256 hash of the public key, issuer and token, each prefixed with its length.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct TokenFingerprint([u8; SHA256_OUTPUT_LEN]);

impl TokenFingerprint {
    pub(super) fn new(public_jwk: &str, issuer: &str, token: &str) -> Self {
        let mut context = Context::new(&SHA256);
        for part in [public_jwk, issuer, token] {
            context.update(&(part.len() as u64).to_be_bytes());
            context.update(part.as_bytes());
        }
        let mut digest = [0; SHA256_OUTPUT_LEN];
        digest.copy_from_slice(context.finish().as_ref());
        Self(digest)
    }
}

/// The fingerprints of recently verified tokens.
pub(super) struct VerifiedTokenCache(Cache<TokenFingerprint, ()>);

impl Default for VerifiedTokenCache {
    fn default() -> Self {
        Self(Cache::new(MAX_CACHED_TOKENS))
    }
}

impl VerifiedTokenCache {
    pub(super) fn contains(&self, token: &TokenFingerprint) -> bool {
        self.0.get(token).is_some()
    }

    pub(super) fn insert(&self, token: TokenFingerprint) {
        self.0.insert(token, ());
    }
}

//! The text form of a refresh token, which has only URL-safe characters:
//!
//! ```text
//! wr1.<grant>.<secret ‖ tag>
//! ```
//!
//! - `grant`: the grant's 128-bit ID in base64url (22 characters), by which the family is found.
//! - `secret`: 256 bits, of which the store keeps the SHA-256 hash.
//! - `tag`: 128 bits of an HMAC-SHA-256 over the grant and the secret, under the realm's key. It distinguishes a token
//!   that was replaced long ago from one that was never issued, so an attacker who has seen a grant's ID in an access
//!   token cannot forge a "replaced" token to revoke the family.
//!
//! A token imported from INDIGO IAM is an unsigned JWT. Its grant ID and secret are keyed hashes of its whole text.

use std::fmt;

use aws_lc_rs::digest::{SHA256, digest};
use aws_lc_rs::hmac;
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, Read};
use subtle::ConstantTimeEq;
use zeroize::Zeroizing;

use crate::ids::RealmId;
use crate::realms::realm::secrets::load_client_secret_key;
use crate::tokens::token::GrantId;

const VERSION: &str = "wr1";
/// Domain separation label for this use of the realm's key.
const TAG_PURPOSE: &[u8] = b"woad refresh token v1";
/// Domain separation label for this use of a secret.
const SUCCESSOR_PURPOSE: &[u8] = b"woad refresh successor v1";
/// The domain separation label for the grant ID of an imported token.
const IMPORTED_GRANT_PURPOSE: &[u8] = b"woad former refresh grant v1";
/// The domain separation label for the secret of an imported token.
const IMPORTED_SECRET_PURPOSE: &[u8] = b"woad former refresh secret v1";
/// Length of the secret in bytes.
pub(super) const SECRET_LEN: usize = 32;
/// Length of the tag in bytes. Trying 2^128 tags is infeasible.
const TAG_LEN: usize = 16;
/// Length of a token in characters.
const TEXT_LEN: usize = VERSION.len() + 1 + 22 + 1 + 64;

/// A refresh token to return to its client. `Debug` hides its value.
#[derive(Clone, PartialEq, Eq)]
pub struct RefreshToken(Zeroizing<String>);

impl RefreshToken {
    /// Returns the token's text.
    #[must_use]
    pub fn reveal(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for RefreshToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RefreshToken")
    }
}

/// Returns whether `text` looks like a refresh token, either native or imported. An access token never does, because it
/// is signed.
#[must_use]
pub fn is_refresh_token(text: &str) -> bool {
    text.strip_prefix(VERSION).is_some_and(|rest| rest.starts_with('.')) || is_imported(text)
}

/// Returns whether `text` is an unsigned JWT, as imported tokens are.
fn is_imported(text: &str) -> bool {
    text.starts_with("eyJ") && text.ends_with('.')
}

/// Derives the grant ID and the stored hash of an imported token from the SHA-256 hash of its text.
pub(crate) fn derive_imported(
    read: &dyn Read,
    realm: &RealmId,
    digest: &[u8; 32],
) -> Result<(GrantId, Vec<u8>), AbortError> {
    let (id, secret) = TagKey::load(read, realm)?.derive_imported(digest);
    Ok((id, secret.hash()))
}

/// A token's secret.
#[derive(Clone)]
pub(super) struct TokenSecret(Zeroizing<[u8; SECRET_LEN]>);

impl TokenSecret {
    pub(super) fn from_random(random: &[u8; SECRET_LEN]) -> Self {
        Self(Zeroizing::new(*random))
    }

    /// Returns the hash under which the token is stored.
    pub(super) fn hash(&self) -> Vec<u8> {
        digest(&SHA256, self.0.as_slice()).as_ref().to_vec()
    }

    pub(super) fn matches_hash(&self, hash: &[u8]) -> bool {
        self.hash().ct_eq(hash).into()
    }

    /// Derives the secret that replaces this one. It cannot be computed from the seed without this secret.
    pub(super) fn derive_successor(&self, seed: &[u8]) -> Self {
        let mut context = hmac::Context::with_key(&hmac::Key::new(hmac::HMAC_SHA256, self.0.as_slice()));
        context.update(SUCCESSOR_PURPOSE);
        context.update(&[0]);
        context.update(seed);
        let mut next = Zeroizing::new([0; SECRET_LEN]);
        next.copy_from_slice(context.sign().as_ref());
        Self(next)
    }
}

/// The realm's key for creating and checking tags.
pub(super) struct TagKey(hmac::Key);

impl TagKey {
    pub(super) fn load(read: &dyn Read, realm: &RealmId) -> Result<Self, AbortError> {
        let root = hmac::Key::new(hmac::HMAC_SHA256, &load_client_secret_key(read, realm)?);
        let mut context = hmac::Context::with_key(&root);
        // Only the last part can contain a zero byte, so no two realms share a key.
        for part in [TAG_PURPOSE, realm.as_str().as_bytes()] {
            context.update(part);
            context.update(&[0]);
        }
        Ok(Self(hmac::Key::new(hmac::HMAC_SHA256, context.sign().as_ref())))
    }

    fn compute_tag(&self, grant: GrantId, secret: &TokenSecret) -> [u8; TAG_LEN] {
        let mut context = hmac::Context::with_key(&self.0);
        context.update(&grant.0);
        context.update(secret.0.as_slice());
        let mut tag = [0; TAG_LEN];
        tag.iter_mut().zip(context.sign().as_ref()).for_each(|(to, from)| *to = *from);
        tag
    }

    /// Builds the token for this grant and secret.
    pub(super) fn build_token(&self, grant: GrantId, secret: &TokenSecret) -> RefreshToken {
        let mut tail = Zeroizing::new(Vec::with_capacity(SECRET_LEN + TAG_LEN));
        tail.extend_from_slice(secret.0.as_slice());
        tail.extend_from_slice(&self.compute_tag(grant, secret));
        let grant = BASE64_URL_SAFE_NO_PAD.encode(grant.0);
        let tail = BASE64_URL_SAFE_NO_PAD.encode(tail.as_slice());
        RefreshToken(Zeroizing::new(format!("{VERSION}.{grant}.{tail}")))
    }

    /// Builds the token again, except that an imported token keeps the text that its client has.
    pub(super) fn rebuild_token(&self, presented: &str, grant: GrantId, secret: &TokenSecret) -> RefreshToken {
        if is_imported(presented) {
            RefreshToken(Zeroizing::new(presented.to_owned()))
        } else {
            self.build_token(grant, secret)
        }
    }

    /// Derives the grant ID and secret of an imported token. The hashed input is longer than a tag's input, so no tag
    /// equals one of these hashes.
    fn derive_imported(&self, digest: &[u8]) -> (GrantId, TokenSecret) {
        let derive = |purpose: &[u8], out: &mut [u8]| {
            let hash = hmac::sign(&self.0, &[purpose, digest].concat());
            out.iter_mut().zip(hash.as_ref()).for_each(|(to, from)| *to = *from);
        };
        let mut grant = GrantId([0; 16]);
        let mut secret = Zeroizing::new([0; SECRET_LEN]);
        derive(IMPORTED_GRANT_PURPOSE, &mut grant.0);
        derive(IMPORTED_SECRET_PURPOSE, secret.as_mut_slice());
        (grant, TokenSecret(secret))
    }

    /// Parses a token that this realm issued at some time, or may have imported. Returns `None` for any other text.
    pub(super) fn parse(&self, text: &str) -> Option<(GrantId, TokenSecret)> {
        if is_imported(text) {
            return Some(self.derive_imported(digest(&SHA256, text.as_bytes()).as_ref()));
        }
        if text.len() != TEXT_LEN {
            return None;
        }
        let mut parts = text.split('.');
        let (Some(VERSION), Some(grant), Some(tail), None) = (parts.next(), parts.next(), parts.next(), parts.next())
        else {
            return None;
        };
        let grant = GrantId(BASE64_URL_SAFE_NO_PAD.decode(grant).ok()?.try_into().ok()?);
        let tail = Zeroizing::new(BASE64_URL_SAFE_NO_PAD.decode(tail).ok()?);
        let (secret, tag) = tail.split_first_chunk::<SECRET_LEN>()?;
        let secret = TokenSecret::from_random(secret);
        bool::from(self.compute_tag(grant, &secret).ct_eq(tag)).then_some((grant, secret))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::ids::RealmId;
    use crate::testing::{TestRealm, new_realm, vo};

    fn key() -> TagKey {
        TestRealm::new().store.with_view(|view| TagKey::load(view, &vo())).unwrap()
    }

    #[test]
    fn text_form_is_stable() {
        let token = key().build_token(GrantId([1; 16]), &TokenSecret::from_random(&[2; 32]));
        assert_eq!(token.reveal().len(), TEXT_LEN);
        assert!(token.reveal().starts_with("wr1.AQEBAQEBAQEBAQEBAQEBAQ.AgICAgICAgICAgICAgICAgICAgICAgICAgICAgIC"));
        assert!(is_refresh_token(token.reveal()) && !is_refresh_token("wr10.x") && !is_refresh_token("eyJ"));
        assert_eq!(format!("{token:?}"), "RefreshToken");
    }

    #[test]
    fn token_is_rejected_by_another_realm() {
        let other = TestRealm::from_realm(&new_realm("other"));
        let id = RealmId::parse("other").unwrap();
        let other = other.store.with_view(|view| TagKey::load(view, &id)).unwrap();
        let token = key().build_token(GrantId([1; 16]), &TokenSecret::from_random(&[2; 32]));
        assert!(key().parse(token.reveal()).is_some());
        assert!(other.parse(token.reveal()).is_none());
    }

    #[test]
    fn a_successor_depends_on_token_and_seed() {
        let a = TokenSecret::from_random(&[1; 32]);
        let b = TokenSecret::from_random(&[2; 32]);
        assert_eq!(a.derive_successor(&[3; 32]).hash(), a.derive_successor(&[3; 32]).hash());
        assert_ne!(a.derive_successor(&[3; 32]).hash(), a.derive_successor(&[4; 32]).hash());
        assert_ne!(a.derive_successor(&[3; 32]).hash(), b.derive_successor(&[3; 32]).hash());
    }

    proptest! {
        #[test]
        fn modified_token_does_not_parse(offset: prop::sample::Index, with in "[A-Za-z0-9_.-]") {
            let key = key();
            let text = key.build_token(GrantId([1; 16]), &TokenSecret::from_random(&[2; 32])).reveal().to_owned();
            let offset = offset.index(text.len());
            let mut changed = text.clone();
            changed.replace_range(offset..=offset, &with);
            prop_assert_eq!(key.parse(&changed).is_some(), changed == text);
            prop_assert!(key.parse(&text[..offset]).is_none());
        }

        #[test]
        fn arbitrary_text_does_not_parse(text in ".{0,120}") {
            prop_assert!(key().parse(&text).is_none());
        }
    }
}

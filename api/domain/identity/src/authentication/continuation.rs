//! Signed state that travels with a browser and returns unchanged: a payload and its timestamp, protected by an HMAC
//! with the realm's key.
//!
//! Any holder can read a continuation, so a payload must never be secret. Creating one writes nothing, so an anonymous
//! caller can create any number of them.
//!
//! State that its holder must not read is encrypted instead, with a key that is derived in the same way.

use std::time::Duration;

use aws_lc_rs::aead::{AES_256_GCM_SIV, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use aws_lc_rs::hmac;
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, Read};

use crate::ids::RealmId;
use crate::realms::realm::secrets::load_client_secret_key;

/// Separates this use of the realm's key from any other.
const PURPOSE: &[u8] = b"woad continuation v1";
/// The length of an HMAC-SHA-256 tag in bytes.
const TAG_LEN: usize = 32;
/// The length of the timestamp in bytes.
const TIME_LEN: usize = 8;
/// Maximum length of a continuation that is accepted. A URI cannot hold more.
pub const MAX_CONTINUATION_LEN: usize = 8 * 1024;

/// The purpose of a continuation. A continuation signed for another purpose is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ContinuationKind {
    /// An authorization request while it passes through sign-in and consent.
    Authorization,
    /// The claims of an ID token, for the logout page. The token itself would be too long for the page's URL.
    Logout,
    /// A CSRF token: the proof that a form was shown to this browser.
    Csrf,
    /// A browser that a user has signed in with.
    Device,
    /// The user code of the device flow that a user entered, while they sign in.
    UserCode,
    /// The URL of a Woad page that the user returns to after signing in.
    ReturnPage,
    /// A form for anonymous visitors. Its timestamp shows how long the form took to fill in.
    PublicForm,
    /// The outcome of a user's action, for the page that follows it.
    ActionOutcome,
    /// A user's new email address, in the confirmation link that is sent to it.
    EmailChange,
    /// The challenge that a passkey signs.
    PasskeyChallenge,
    /// The emailed link that a user opens before adding their first second factor.
    FirstFactor,
    /// The state that a browser keeps while its user signs in at an upstream provider.
    UpstreamLogin,
    /// The identity that a user has proved at an upstream provider, until they register or link that account.
    UpstreamIdentity,
    /// The destination of a user who has signed out, once their SAML identity provider has signed them out too.
    PostLogoutRedirect,
    /// A SAML client's request, as the `state` of the authorization request that is derived from it.
    SamlRequest,
    /// The SAML clients to which a browser has yet to deliver a logout.
    SamlLogouts,
    /// The encrypted cookie of an application that uses forward authentication.
    ForwardAuth,
    /// The encrypted message of a hook that denied forward authentication, for the error page.
    DenialMessage,
}

impl ContinuationKind {
    const fn name(self) -> &'static [u8] {
        match self {
            Self::Authorization => b"authorization",
            Self::Logout => b"logout",
            Self::Csrf => b"csrf",
            Self::Device => b"device",
            Self::UserCode => b"user code",
            Self::ReturnPage => b"page",
            Self::PublicForm => b"form",
            Self::ActionOutcome => b"outcome",
            Self::EmailChange => b"address",
            Self::PasskeyChallenge => b"challenge",
            Self::FirstFactor => b"first factor",
            Self::UpstreamLogin => b"departure",
            Self::UpstreamIdentity => b"arrival",
            Self::PostLogoutRedirect => b"after logout",
            Self::SamlRequest => b"saml request",
            Self::SamlLogouts => b"saml logouts",
            Self::ForwardAuth => b"forward auth",
            Self::DenialMessage => b"denial message",
        }
    }
}

/// A continuation whose signature and age were verified.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VerifiedContinuation {
    /// The payload, as it was signed.
    pub payload: Vec<u8>,
    /// When the continuation was issued, cluster time in ms.
    pub issued_ms: u64,
}

fn derive_secret(read: &dyn Read, realm: &RealmId, kind: ContinuationKind) -> Result<hmac::Tag, AbortError> {
    let root = hmac::Key::new(hmac::HMAC_SHA256, &load_client_secret_key(read, realm)?);
    let mut context = hmac::Context::with_key(&root);
    // Only the last part can contain a zero byte, so no two combinations of realm and kind share a key.
    for part in [PURPOSE, realm.as_str().as_bytes(), kind.name()] {
        context.update(part);
        context.update(&[0]);
    }
    Ok(context.sign())
}

fn derive_key(read: &dyn Read, realm: &RealmId, kind: ContinuationKind) -> Result<hmac::Key, AbortError> {
    Ok(hmac::Key::new(hmac::HMAC_SHA256, derive_secret(read, realm, kind)?.as_ref()))
}

/// Uses AES-GCM-SIV (RFC 8452), because a transaction that is retried uses its nonce again.
fn derive_cipher(read: &dyn Read, realm: &RealmId, kind: ContinuationKind) -> Result<LessSafeKey, AbortError> {
    let key = UnboundKey::new(&AES_256_GCM_SIV, derive_secret(read, realm, kind)?.as_ref());
    key.map(LessSafeKey::new).map_err(|_| AbortError::corrupt("continuation key"))
}

/// Encrypts a payload and binds it to `context`. The result is URL-safe and has no timestamp. `nonce` must be fresh
/// random bytes, and `kind` must not also be used for signing.
pub(crate) fn encrypt(
    read: &dyn Read,
    realm: &RealmId,
    kind: ContinuationKind,
    context: &[u8],
    mut payload: Vec<u8>,
    nonce: [u8; NONCE_LEN],
) -> Result<String, AbortError> {
    derive_cipher(read, realm, kind)?
        .seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::from(context), &mut payload)
        .map_err(|_| AbortError::corrupt("continuation key"))?;
    payload.extend_from_slice(&nonce);
    Ok(BASE64_URL_SAFE_NO_PAD.encode(payload))
}

/// Returns the payload, or `None` unless [`encrypt`] produced the text for this realm, kind and context.
pub(crate) fn decrypt(
    read: &dyn Read,
    realm: &RealmId,
    kind: ContinuationKind,
    context: &[u8],
    text: &str,
) -> Result<Option<Vec<u8>>, AbortError> {
    let Ok(mut bytes) = BASE64_URL_SAFE_NO_PAD.decode(text) else { return Ok(None) };
    let Some((sealed, nonce)) = bytes.split_last_chunk_mut::<NONCE_LEN>() else { return Ok(None) };
    let cipher = derive_cipher(read, realm, kind)?;
    let opened = cipher.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::from(context), sealed);
    Ok(opened.ok().map(|payload| payload.to_vec()))
}

/// Signs a payload together with the view's time. The result is URL-safe.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn sign(read: &dyn Read, realm: &RealmId, kind: ContinuationKind, payload: &[u8]) -> Result<String, AbortError> {
    let mut out = payload.to_vec();
    out.extend_from_slice(&read.now().0.to_be_bytes());
    let tag = hmac::sign(&derive_key(read, realm, kind)?, &out);
    out.extend_from_slice(tag.as_ref());
    Ok(BASE64_URL_SAFE_NO_PAD.encode(out))
}

/// Verifies a continuation. Returns `None` if it is not a continuation of this kind and realm, or is older than
/// `max_age`.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn verify(
    read: &dyn Read,
    realm: &RealmId,
    kind: ContinuationKind,
    text: &str,
    max_age: Duration,
) -> Result<Option<VerifiedContinuation>, AbortError> {
    if text.len() > MAX_CONTINUATION_LEN {
        return Ok(None);
    }
    let Ok(bytes) = BASE64_URL_SAFE_NO_PAD.decode(text) else { return Ok(None) };
    let Some((signed_bytes, presented)) = bytes.split_last_chunk::<TAG_LEN>() else { return Ok(None) };
    if hmac::verify(&derive_key(read, realm, kind)?, signed_bytes, presented).is_err() {
        return Ok(None);
    }
    let Some((payload, issued)) = signed_bytes.split_last_chunk::<TIME_LEN>() else { return Ok(None) };
    let issued_ms = u64::from_be_bytes(*issued);
    // A lagging replica may see a time before the time of issue. The continuation has not expired in that case.
    let age = Duration::from_millis(read.now().0.saturating_sub(issued_ms));
    Ok((age <= max_age).then(|| VerifiedContinuation { payload: payload.to_vec(), issued_ms }))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::testing::{TestRealm, new_realm, vo};

    const HOUR: Duration = Duration::from_secs(3600);

    fn sign_payload(fixture: &TestRealm, kind: ContinuationKind, payload: &[u8]) -> String {
        fixture.store.with_view(|view| sign(view, &vo(), kind, payload)).unwrap()
    }

    fn verify_payload(fixture: &TestRealm, kind: ContinuationKind, text: &str) -> Option<Vec<u8>> {
        let verified = fixture.store.with_view(|view| verify(view, &vo(), kind, text, HOUR)).unwrap();
        verified.map(|verified| verified.payload)
    }

    #[test]
    fn payload_round_trips_until_it_expires() {
        let fixture = TestRealm::new();
        let text = sign_payload(&fixture, ContinuationKind::Authorization, b"request");
        assert_eq!(verify_payload(&fixture, ContinuationKind::Authorization, &text), Some(b"request".to_vec()));
        fixture.advance_seconds(3600);
        assert_eq!(verify_payload(&fixture, ContinuationKind::Authorization, &text), Some(b"request".to_vec()));
        fixture.advance_seconds(1);
        assert_eq!(verify_payload(&fixture, ContinuationKind::Authorization, &text), None);
    }

    #[test]
    fn continuation_of_another_kind_or_realm_is_rejected() {
        let fixture = TestRealm::new();
        let other = TestRealm::from_realm(&new_realm("other"));
        let text = sign_payload(&fixture, ContinuationKind::Csrf, b"x");
        for kind in [
            ContinuationKind::Authorization,
            ContinuationKind::Logout,
            ContinuationKind::Device,
            ContinuationKind::UserCode,
            ContinuationKind::ReturnPage,
            ContinuationKind::PublicForm,
            ContinuationKind::ActionOutcome,
            ContinuationKind::EmailChange,
            ContinuationKind::PasskeyChallenge,
            ContinuationKind::FirstFactor,
            ContinuationKind::UpstreamLogin,
            ContinuationKind::UpstreamIdentity,
            ContinuationKind::PostLogoutRedirect,
        ] {
            assert_eq!(verify_payload(&fixture, kind, &text), None, "{kind:?}");
        }
        // Both realms of these tests have the same root key.
        let id = RealmId::parse("other").unwrap();
        assert_eq!(other.store.with_view(|view| verify(view, &id, ContinuationKind::Csrf, &text, HOUR)).unwrap(), None);
    }

    proptest! {
        #[test]
        fn modified_continuation_is_rejected(offset: prop::sample::Index, with in "[A-Za-z0-9_-]") {
            let fixture = TestRealm::new();
            let text = sign_payload(&fixture, ContinuationKind::Csrf, b"payload");
            let offset = offset.index(text.len());
            let mut changed = text.clone();
            changed.replace_range(offset..=offset, &with);
            prop_assert_eq!(verify_payload(&fixture, ContinuationKind::Csrf, &changed).is_some(), changed == text);
        }

        #[test]
        fn arbitrary_text_is_rejected_without_panic(text in ".{0,200}") {
            prop_assert_eq!(verify_payload(&TestRealm::new(), ContinuationKind::Csrf, &text), None);
        }
    }
}

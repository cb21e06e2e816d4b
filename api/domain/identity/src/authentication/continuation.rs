//! Signed state that travels with a browser and returns unchanged: a payload and its timestamp, protected by an HMAC
//! with the realm's key.
//!
//! Any holder can read a continuation, so a payload must never be secret. Creating one writes nothing, so an anonymous
//! caller can create any number of them.

use std::time::Duration;

use aws_lc_rs::hmac;
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{Abort, Read};

use crate::ids::RealmId;
use crate::realm::secrets::client_secret_key;

/// Separates this use of the realm's key from any other.
const PURPOSE: &[u8] = b"woad continuation v1";
/// The length of an HMAC-SHA-256 tag in bytes.
const TAG_LEN: usize = 32;
/// The length of the timestamp in bytes.
const TIME_LEN: usize = 8;
/// Maximum length of a continuation that is accepted. A URI cannot hold more.
pub const MAX_CONTINUATION: usize = 8 * 1024;

/// The purpose of a continuation. A continuation signed for another purpose is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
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
    Page,
    /// A form for anonymous visitors. Its timestamp shows how long the form took to fill in.
    Form,
    /// The outcome of a user's action, for the page that follows it.
    Outcome,
    /// A user's new email address, in the confirmation link that is sent to it.
    Address,
    /// The challenge that a passkey signs.
    Challenge,
    /// The emailed link that a user opens before adding their first second factor.
    FirstFactor,
    /// The state that a browser keeps while its user signs in at an upstream provider.
    Departure,
    /// The identity that a user has proved at an upstream provider, until they register or link that account.
    Arrival,
    /// The destination of a user who has signed out, once their SAML identity provider has signed them out too.
    AfterLogout,
    /// A SAML client's request, as the `state` of the authorization request that is derived from it.
    SamlRequest,
    /// The SAML clients to which a browser has yet to deliver a logout.
    SamlLogouts,
}

impl Kind {
    const fn name(self) -> &'static [u8] {
        match self {
            Self::Authorization => b"authorization",
            Self::Logout => b"logout",
            Self::Csrf => b"csrf",
            Self::Device => b"device",
            Self::UserCode => b"user code",
            Self::Page => b"page",
            Self::Form => b"form",
            Self::Outcome => b"outcome",
            Self::Address => b"address",
            Self::Challenge => b"challenge",
            Self::FirstFactor => b"first factor",
            Self::Departure => b"departure",
            Self::Arrival => b"arrival",
            Self::AfterLogout => b"after logout",
            Self::SamlRequest => b"saml request",
            Self::SamlLogouts => b"saml logouts",
        }
    }
}

/// A continuation whose signature and age were verified.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Opened {
    /// The payload, as it was signed.
    pub payload: Vec<u8>,
    /// When the continuation was issued, cluster time in ms.
    pub issued_ms: u64,
}

fn key(read: &impl Read, realm: &RealmId, kind: Kind) -> Result<hmac::Key, Abort> {
    let root = hmac::Key::new(hmac::HMAC_SHA256, &client_secret_key(read, realm)?);
    let mut context = hmac::Context::with_key(&root);
    // Only the last part can contain a zero byte, so no two combinations of realm and kind share a key.
    for part in [PURPOSE, realm.as_str().as_bytes(), kind.name()] {
        context.update(part);
        context.update(&[0]);
    }
    Ok(hmac::Key::new(hmac::HMAC_SHA256, context.sign().as_ref()))
}

/// Signs a payload together with the view's time. The result is URL-safe.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn write(read: &impl Read, realm: &RealmId, kind: Kind, payload: &[u8]) -> Result<String, Abort> {
    let mut out = payload.to_vec();
    out.extend_from_slice(&read.now().0.to_be_bytes());
    let tag = hmac::sign(&key(read, realm, kind)?, &out);
    out.extend_from_slice(tag.as_ref());
    Ok(BASE64_URL_SAFE_NO_PAD.encode(out))
}

/// Verifies a continuation. Returns `None` if it is not a continuation of this kind and realm, or is older than
/// `max_age`.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn open(
    read: &impl Read,
    realm: &RealmId,
    kind: Kind,
    text: &str,
    max_age: Duration,
) -> Result<Option<Opened>, Abort> {
    if text.len() > MAX_CONTINUATION {
        return Ok(None);
    }
    let Ok(bytes) = BASE64_URL_SAFE_NO_PAD.decode(text) else { return Ok(None) };
    let Some((dated, presented)) = bytes.split_last_chunk::<TAG_LEN>() else { return Ok(None) };
    if hmac::verify(&key(read, realm, kind)?, dated, presented).is_err() {
        return Ok(None);
    }
    let Some((payload, issued)) = dated.split_last_chunk::<TIME_LEN>() else { return Ok(None) };
    let issued_ms = u64::from_be_bytes(*issued);
    // A lagging replica may see a time before the time of issue. The continuation has not expired in that case.
    let age = Duration::from_millis(read.now().0.saturating_sub(issued_ms));
    Ok((age <= max_age).then(|| Opened { payload: payload.to_vec(), issued_ms }))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::testing::{World, new_realm, vo};

    const HOUR: Duration = Duration::from_secs(3600);

    fn wrote(world: &World, kind: Kind, payload: &[u8]) -> String {
        world.store.look(|view| write(view, &vo(), kind, payload)).unwrap()
    }

    fn opened(world: &World, kind: Kind, text: &str) -> Option<Vec<u8>> {
        let opened = world.store.look(|view| open(view, &vo(), kind, text, HOUR)).unwrap();
        opened.map(|opened| opened.payload)
    }

    #[test]
    fn what_was_written_comes_back_until_it_is_too_old() {
        let world = World::new();
        let text = wrote(&world, Kind::Authorization, b"request");
        assert_eq!(opened(&world, Kind::Authorization, &text), Some(b"request".to_vec()));
        world.pass(3600);
        assert_eq!(opened(&world, Kind::Authorization, &text), Some(b"request".to_vec()));
        world.pass(1);
        assert_eq!(opened(&world, Kind::Authorization, &text), None);
    }

    #[test]
    fn no_kind_and_no_realm_stands_in_for_another() {
        let (world, other) = (World::new(), World::with(&new_realm("other")));
        let text = wrote(&world, Kind::Csrf, b"x");
        for kind in [
            Kind::Authorization,
            Kind::Logout,
            Kind::Device,
            Kind::UserCode,
            Kind::Page,
            Kind::Form,
            Kind::Outcome,
            Kind::Address,
            Kind::Challenge,
            Kind::FirstFactor,
            Kind::Departure,
            Kind::Arrival,
            Kind::AfterLogout,
        ] {
            assert_eq!(opened(&world, kind, &text), None, "{kind:?}");
        }
        // Both realms of these tests have the same root key.
        let id = RealmId::parse("other").unwrap();
        assert_eq!(other.store.look(|view| open(view, &id, Kind::Csrf, &text, HOUR)).unwrap(), None);
    }

    proptest! {
        #[test]
        fn a_changed_text_is_nothing(at: prop::sample::Index, with in "[A-Za-z0-9_-]") {
            let world = World::new();
            let text = wrote(&world, Kind::Csrf, b"payload");
            let at = at.index(text.len());
            let mut changed = text.clone();
            changed.replace_range(at..=at, &with);
            prop_assert_eq!(opened(&world, Kind::Csrf, &changed).is_some(), changed == text);
        }

        #[test]
        fn any_text_is_opened_or_nothing(text in ".{0,200}") {
            prop_assert_eq!(opened(&World::new(), Kind::Csrf, &text), None);
        }
    }
}

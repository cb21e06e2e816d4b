//! The cookie on an application's origin. It is encrypted, because the application receives it too.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use prost::Message;
use raft_store_core::{AbortError, Read};

use crate::authentication::continuation::{self, ContinuationKind};
use crate::ids::{ClientId, RealmId};
use crate::opaque_token::TokenHash;
use crate::tokens::grant::Grant;

/// The number of characters that distinguish the cookies of applications on one host.
const SUFFIX_LEN: usize = 8;

/// An origin and the client that is said to protect it. A cookie is valid for only one such pair.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProtectedOrigin {
    /// The client's ID.
    pub client: ClientId,
    /// The scheme, host and port, as in `https://app.example.org`.
    pub origin: String,
}

impl ProtectedOrigin {
    fn digest(&self) -> TokenHash {
        TokenHash::digest(format!("{}\0{}", self.client, self.origin).as_bytes())
    }

    /// Returns the end of the cookie's name.
    #[must_use]
    pub fn cookie_suffix(&self) -> String {
        let mut suffix = BASE64_URL_SAFE_NO_PAD.encode(self.digest().as_bytes());
        suffix.truncate(SUFFIX_LEN);
        suffix
    }
}

/// The content of a cookie.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(super) struct CookieContent {
    #[prost(message, required, tag = "1")]
    pub(super) grant: Grant,
    /// The session's `sid`.
    #[prost(string, tag = "2")]
    pub(super) sid: String,
    /// The session's key when the cookie was issued, which saves a search by `sid`.
    #[prost(bytes = "vec", tag = "3")]
    pub(super) session_hash: Vec<u8>,
    /// The time at which the client's hooks admitted the user, in ms of cluster time; zero if it had none.
    #[prost(uint64, tag = "4")]
    pub(super) hooks_passed_ms: u64,
}

impl CookieContent {
    pub(super) fn encrypt(
        &self,
        read: &dyn Read,
        realm: &RealmId,
        target: &ProtectedOrigin,
        nonce: [u8; 12],
    ) -> Result<String, AbortError> {
        let context = target.digest();
        continuation::encrypt(
            read,
            realm,
            ContinuationKind::ForwardAuth,
            context.as_bytes(),
            self.encode_to_vec(),
            nonce,
        )
    }

    pub(super) fn decrypt(
        read: &dyn Read,
        realm: &RealmId,
        target: &ProtectedOrigin,
        text: &str,
    ) -> Result<Option<Self>, AbortError> {
        let context = target.digest();
        let payload = continuation::decrypt(read, realm, ContinuationKind::ForwardAuth, context.as_bytes(), text)?;
        Ok(payload.and_then(|payload| Self::decode(payload.as_slice()).ok()))
    }
}

//! The destination that waits while a user signs in: an authorization request, a device's code, or one of our pages.

use raft_store_core::{AbortError, Read, StoredRecord};
use woad_identity::authentication::continuation::{self, ContinuationKind};
use woad_identity::authentication::session::LiveSession;
use woad_identity::clients::client;
use woad_identity::clients::client::registration::document;
use woad_identity::opaque_token::TokenHash;
use woad_identity::protocols::oauth::authorize::{self, AuthorizationRequest, AuthorizeContext, REQUEST_LIFETIME};
use woad_identity::realms::realm::Realms;
use woad_identity::{ClientId, RealmId};

use crate::device;

/// An authorization request that waits while the user signs in or is asked for consent.
pub(crate) struct PendingAuthorization {
    /// The encoded continuation.
    pub(crate) text: String,
    /// The request in the continuation.
    pub(crate) request: AuthorizationRequest,
    /// When the request was made, in milliseconds of cluster time.
    pub(crate) issued_ms: u64,
    /// The client's self-declared name.
    pub(crate) client_name: Option<String>,
    /// Whether the response can be sent to the client: it exists and is active, and the redirect URI is registered for
    /// it.
    pub(crate) redirects_to_client: bool,
}

impl PendingAuthorization {
    /// Verifies a continuation; `None` if it does not belong to this realm, or is older than [`REQUEST_LIFETIME`].
    pub(crate) fn open(read: &dyn Read, realm: &StoredRecord<Realms>, text: &str) -> Result<Option<Self>, AbortError> {
        Self::open_with(read, realm, text, |payload| Ok(AuthorizationRequest::from_bytes(payload)))
    }

    /// Opens a continuation and loads the whole of a pushed request, of which the continuation holds only a part;
    /// `None` in any browser but the one that opened the request.
    pub(crate) fn resume(
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        text: &str,
        browser_token: Option<&TokenHash>,
    ) -> Result<Option<Self>, AbortError> {
        Self::open_with(read, realm, text, |payload| authorize::resume(read, &realm.key, payload, browser_token))
    }

    fn open_with(
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        text: &str,
        request: impl FnOnce(&[u8]) -> Result<Option<AuthorizationRequest>, AbortError>,
    ) -> Result<Option<Self>, AbortError> {
        let verified_token =
            continuation::verify(read, &realm.key, ContinuationKind::Authorization, text, REQUEST_LIFETIME)?;
        let Some(verified_token) = verified_token else { return Ok(None) };
        let Some(request) = request(&verified_token.payload)? else { return Ok(None) };
        let client_name = match ClientId::parse(request.client_id()) {
            Ok(id) => client::load_name(read, &realm.key, &id)?,
            Err(_) => None,
        };
        // The authorization endpoint has checked the request of a client that is not stored yet against its document.
        let is_draft = client_name.is_none() && document::find_source(&realm.row, request.client_id()).is_ok();
        Ok(Some(Self {
            text: text.to_owned(),
            issued_ms: verified_token.issued_ms,
            client_name: client_name.filter(|name| !name.is_empty()),
            redirects_to_client: is_draft || authorize::resolve_redirect_uri(read, realm, &request)?.is_ok(),
            request,
        }))
    }

    /// Combines the request with the browser's current session. A sign-in after the request was made counts as a
    /// sign-in for this request.
    pub(crate) const fn with_session<'a>(&'a self, session: Option<&'a LiveSession>) -> AuthorizeContext<'a> {
        AuthorizeContext { request: &self.request, session, login_after_ms: Some(self.issued_ms) }
    }

    /// Returns the URL at which the request continues. The continuation needs no encoding: if it were not URL-safe, it
    /// would not have opened.
    pub(crate) fn authorize_url(&self) -> String {
        format!("/authorize?continue={}", self.text)
    }

    /// Returns the URL at which the user signs in for this request.
    pub(crate) fn login_url(&self) -> String {
        format!("/login?continue={}", self.text)
    }
}

/// The destination of a user after signing in or out.
pub(crate) enum ReturnTarget {
    /// An authorization request.
    Authorization(Box<PendingAuthorization>),
    /// The consent page for a device.
    Device {
        /// The encoded continuation.
        text: String,
        /// The user code as it was entered; may be empty.
        user_code: String,
    },
    /// Another of our pages.
    Page {
        /// The encoded continuation.
        text: String,
        /// The page's path and query.
        path_and_query: String,
    },
}

impl ReturnTarget {
    /// Verifies a continuation; `None` if it does not belong to this realm, or is older than [`REQUEST_LIFETIME`].
    pub(crate) fn open(read: &dyn Read, realm: &StoredRecord<Realms>, text: &str) -> Result<Option<Self>, AbortError> {
        if let Some(pending) = PendingAuthorization::open(read, realm, text)? {
            return Ok(Some(Self::Authorization(Box::new(pending))));
        }
        let read_as = |kind| -> Result<Option<String>, AbortError> {
            let verified = continuation::verify(read, &realm.key, kind, text, REQUEST_LIFETIME)?;
            Ok(verified.and_then(|verified| String::from_utf8(verified.payload).ok()))
        };
        if let Some(user_code) = read_as(ContinuationKind::UserCode)? {
            return Ok(Some(Self::Device { text: text.to_owned(), user_code }));
        }
        Ok(read_as(ContinuationKind::ReturnPage)?
            .map(|path_and_query| Self::Page { text: text.to_owned(), path_and_query }))
    }

    /// Creates a continuation that returns to one of our pages after the sign-in page.
    pub(crate) fn create_page_continuation(
        read: &dyn Read,
        realm: &RealmId,
        address: &str,
    ) -> Result<String, AbortError> {
        continuation::sign(read, realm, ContinuationKind::ReturnPage, address.as_bytes())
    }

    /// Returns the authorization request, if the target is one.
    pub(crate) fn request(&self) -> Option<&PendingAuthorization> {
        match self {
            Self::Authorization(pending) => Some(pending),
            Self::Device { .. } | Self::Page { .. } => None,
        }
    }

    /// Returns the client of the authorization request, if the target is one.
    pub(crate) fn client_id(&self) -> Option<ClientId> {
        ClientId::parse(self.request()?.request.client_id()).ok()
    }

    /// Returns the languages that the client requested. A page that leads on to a client has them in its URL.
    pub(crate) fn ui_locales(&self) -> Option<&str> {
        match self {
            Self::Authorization(pending) => pending.request.ui_locales(),
            Self::Page { path_and_query, .. } => {
                path_and_query.split(['?', '&']).find_map(|parameter| parameter.strip_prefix("ui_locales="))
            }
            Self::Device { .. } => None,
        }
    }

    /// Returns the encoded continuation, which is URL-safe.
    pub(crate) fn continuation(&self) -> &str {
        match self {
            Self::Authorization(pending) => &pending.text,
            Self::Device { text, .. } | Self::Page { text, .. } => text,
        }
    }

    /// Returns the URL at which the user continues.
    pub(crate) fn url(&self) -> String {
        match self {
            Self::Authorization(pending) => pending.authorize_url(),
            Self::Device { user_code, .. } => device::page_url(user_code),
            Self::Page { path_and_query, .. } => path_and_query.clone(),
        }
    }

    /// Returns the URL at which the user signs in first.
    pub(crate) fn login_url(&self) -> String {
        format!("/login?continue={}", self.continuation())
    }
}

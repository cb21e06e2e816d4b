//! The request that waits while a user signs in: an authorization request, or a device's code.

use raft_store_core::{Abort, Read, Stored};
use woad_identity::authorize::{self, Arrival, AuthorizationRequest, MAX_WAIT};
use woad_identity::continuation::{self, Kind};
use woad_identity::opaque::TokenHash;
use woad_identity::realm::Realms;
use woad_identity::session::LiveSession;
use woad_identity::{ClientId, RealmId, client};

use crate::device;

/// An authorization request that waits while the user signs in or is asked for consent.
pub(crate) struct Pending {
    /// The continuation, as it travels.
    pub(crate) text: String,
    /// The request in it.
    pub(crate) request: AuthorizationRequest,
    /// When the request was made, cluster time in ms.
    pub(crate) issued_ms: u64,
    /// What the client calls itself.
    pub(crate) client_name: Option<String>,
    /// Whether the answer can go to the client: it exists and is active, and the redirect URI is its own.
    pub(crate) leads_on: bool,
}

impl Pending {
    /// Opens a continuation; `None` if it is not one of this realm's, or is older than [`MAX_WAIT`].
    pub(crate) fn open(read: &impl Read, realm: &Stored<Realms>, text: &str) -> Result<Option<Self>, Abort> {
        Self::read(read, realm, text, |payload| Ok(AuthorizationRequest::from_bytes(payload)))
    }

    /// The same with all of a pushed request, of which the continuation has a part; `None` in another browser than its own.
    pub(crate) fn resume(
        read: &impl Read,
        realm: &Stored<Realms>,
        text: &str,
        opener: Option<&TokenHash>,
    ) -> Result<Option<Self>, Abort> {
        Self::read(read, realm, text, |payload| authorize::resume(read, &realm.key, payload, opener))
    }

    fn read(
        read: &impl Read,
        realm: &Stored<Realms>,
        text: &str,
        request: impl FnOnce(&[u8]) -> Result<Option<AuthorizationRequest>, Abort>,
    ) -> Result<Option<Self>, Abort> {
        let opened = continuation::open(read, &realm.key, Kind::Authorization, text, MAX_WAIT)?;
        let Some(opened) = opened else { return Ok(None) };
        let Some(request) = request(&opened.payload)? else { return Ok(None) };
        let client_name = match ClientId::parse(request.client_id()) {
            Ok(id) => client::name(read, &realm.key, &id)?,
            Err(_) => None,
        };
        Ok(Some(Self {
            text: text.to_owned(),
            issued_ms: opened.issued_ms,
            client_name: client_name.filter(|name| !name.is_empty()),
            leads_on: authorize::destination(read, realm, &request)?.is_ok(),
            request,
        }))
    }

    /// The request with the browser's present session. A sign-in after the request was made counts as one for this
    /// request.
    pub(crate) const fn with<'a>(&'a self, session: Option<&'a LiveSession>) -> Arrival<'a> {
        Arrival { request: &self.request, session, login_after_ms: Some(self.issued_ms) }
    }

    /// Where the request continues. The text needs no encoding: if it were not URL-safe, it would not have opened.
    pub(crate) fn authorize(&self) -> String {
        format!("/authorize?continue={}", self.text)
    }

    /// Where the user signs in for this request.
    pub(crate) fn login(&self) -> String {
        format!("/login?continue={}", self.text)
    }
}

/// Where somebody goes on after signing in or out.
pub(crate) enum Onwards {
    /// To the answer to an authorization request.
    Request(Box<Pending>),
    /// To the page that asks about a device.
    Device {
        /// The continuation, as it travels.
        text: String,
        /// The text that was typed for the device's code; may be empty.
        typed: String,
    },
    /// To another of our pages.
    Page {
        /// The continuation, as it travels.
        text: String,
        /// The page's path and query.
        address: String,
    },
}

impl Onwards {
    /// Opens a continuation; `None` if it is not one of this realm's, or is older than [`MAX_WAIT`].
    pub(crate) fn open(read: &impl Read, realm: &Stored<Realms>, text: &str) -> Result<Option<Self>, Abort> {
        if let Some(pending) = Pending::open(read, realm, text)? {
            return Ok(Some(Self::Request(Box::new(pending))));
        }
        let read_as = |kind| -> Result<Option<String>, Abort> {
            let opened = continuation::open(read, &realm.key, kind, text, MAX_WAIT)?;
            Ok(opened.and_then(|opened| String::from_utf8(opened.payload).ok()))
        };
        if let Some(typed) = read_as(Kind::UserCode)? {
            return Ok(Some(Self::Device { text: text.to_owned(), typed }));
        }
        Ok(read_as(Kind::Page)?.map(|address| Self::Page { text: text.to_owned(), address }))
    }

    /// A continuation that leads back to one of our pages, over the login page.
    pub(crate) fn to_page(read: &impl Read, realm: &RealmId, address: &str) -> Result<String, Abort> {
        continuation::write(read, realm, Kind::Page, address.as_bytes())
    }

    /// The authorization request, if it is one.
    pub(crate) fn request(&self) -> Option<&Pending> {
        match self {
            Self::Request(pending) => Some(pending),
            Self::Device { .. } | Self::Page { .. } => None,
        }
    }

    /// The languages that a client asks for.
    pub(crate) fn ui_locales(&self) -> Option<&str> {
        self.request().and_then(|pending| pending.request.ui_locales())
    }

    /// The continuation, as it travels. URL-safe.
    pub(crate) fn text(&self) -> &str {
        match self {
            Self::Request(pending) => &pending.text,
            Self::Device { text, .. } | Self::Page { text, .. } => text,
        }
    }

    /// Where the user goes on.
    pub(crate) fn there(&self) -> String {
        match self {
            Self::Request(pending) => pending.authorize(),
            Self::Device { typed, .. } => device::address(typed),
            Self::Page { address, .. } => address.clone(),
        }
    }

    /// Where the user signs in first.
    pub(crate) fn login(&self) -> String {
        format!("/login?continue={}", self.text())
    }
}

//! A page request, with the helpers that every page handler needs.

use http::HeaderValue;
use raft_store_core::{Abort, Freshness, Read, StoreError, Tx, TxDecision, View};
use woad_http::page::{ErrorPage, PageCall, PageFault};
use woad_http::{Services, Unavailable, cookie};
use woad_identity::csrf;
use woad_identity::opaque::{OpaqueToken, TokenHash};
use woad_identity::session::{self, LiveSession};

use crate::error::PageError;
use crate::shell::Shell;
use crate::text::Lang;
use crate::{language, locale};

/// A browser's request for a page, with the shared services and the response language.
pub struct Visit {
    /// The services shared by all handlers.
    pub services: Services,
    /// The request that the browser sent.
    pub call: PageCall,
    /// The language of the response.
    pub lang: Lang,
}

/// Binds a form to this browser, so that no other site can post it (CSRF).
pub struct Binding {
    /// The value for the form's hidden CSRF field.
    pub proof: String,
    /// The cookie to set with the page, if the browser has none yet.
    pub cookie: Option<HeaderValue>,
}

impl Visit {
    /// Wraps a request and selects the language that it asks for.
    pub fn new(services: Services, call: PageCall) -> Self {
        let lang = locale::choose(&call.parts.headers, call.query.get("ui_locales"));
        Self { services, call, lang }
    }

    /// Switches to the language that an authorization request asks for, if it is supported.
    pub fn speak(&mut self, ui_locales: Option<&str>) {
        if ui_locales.is_some() {
            self.lang = locale::choose(&self.call.parts.headers, ui_locales);
        }
    }

    /// Returns the error that shows an error page of this kind.
    pub fn fail(&self, fault: PageFault) -> PageError {
        self.error(fault).into()
    }

    /// Returns an error page of this kind, for the caller to complete.
    pub fn error(&self, fault: PageFault) -> ErrorPage {
        ErrorPage { address: Some(language::address(&self.call)), ..self.call.error(fault) }
    }

    /// Returns the error page for a store failure.
    pub fn store(&self, error: StoreError) -> PageError {
        tracing::info!(%error, "page request failed");
        self.error(PageFault::Unavailable).of_store(error).into()
    }

    /// Returns the error page for another temporarily unavailable resource: randomness, or a slot in the password pool.
    pub fn unavailable(&self, why: impl Into<Unavailable>) -> PageError {
        let page = self.error(PageFault::Unavailable);
        match why.into().retry_after() {
            Some(seconds) => page.with_retry_after(seconds).into(),
            None => page.into(),
        }
    }

    /// Reads from a view of the given freshness.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub async fn view<A: Send>(
        &self,
        fresh: Freshness,
        f: impl FnMut(&View<'_>) -> Result<A, Abort> + Send,
    ) -> Result<A, PageError> {
        let done = self.services.store.view(&self.call.context.request(), fresh, f).await;
        done.map(|done| done.answer).map_err(|error| self.store(error))
    }

    /// Runs a transaction.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub async fn transact<A: Send>(
        &self,
        f: impl FnMut(&mut Tx<'_>) -> Result<TxDecision<A>, Abort> + Send,
    ) -> Result<A, PageError> {
        let done = self.services.store.transact(&self.call.context.request(), f).await;
        done.map(|done| done.answer).map_err(|error| self.store(error))
    }

    /// Returns `N` cryptographically random bytes.
    ///
    /// # Errors
    /// When the random source fails.
    pub fn random<const N: usize>(&self) -> Result<[u8; N], PageError> {
        self.services.random().map_err(|error| self.unavailable(error))
    }

    /// Builds the layout shared by this realm's pages.
    ///
    /// # Errors
    /// When storage fails.
    pub fn shell(&self, read: &impl Read) -> Result<Shell, Abort> {
        Shell::of(read, &self.call, self.lang)
    }

    /// Returns the session that the browser presents, if it is valid in this view.
    ///
    /// # Errors
    /// When storage fails.
    pub fn session(&self, read: &impl Read) -> Result<Option<LiveSession>, Abort> {
        let Some(hash) = &self.call.session else { return Ok(None) };
        Ok(session::live(read, &self.call.realm.key, hash)?.ok())
    }

    /// Returns the session that a logout terminates. Users can sign out even while they are blocked, or their identity
    /// source is down.
    ///
    /// # Errors
    /// When storage fails.
    pub fn session_to_terminate(&self, read: &impl Read) -> Result<Option<LiveSession>, Abort> {
        let Some(hash) = &self.call.presented_session else { return Ok(None) };
        Ok(session::live_or_blocked(read, &self.call.realm.key, hash)?.ok())
    }

    /// Binds a form to this browser: to its session or, before sign-in, to a dedicated cookie.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub async fn bind(&self) -> Result<Binding, PageError> {
        let (browser, cookie) = if let Some(browser) = self.call.browser() {
            (browser, None)
        } else {
            let token = OpaqueToken::from_random(&self.random()?);
            (token.hash(), cookie::PRE_LOGIN.set(token.reveal(), None))
        };
        Ok(Binding { cookie, ..self.bind_to(&browser).await? })
    }

    /// Binds a form to a token that only this browser has.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub async fn bind_to(&self, token: &TokenHash) -> Result<Binding, PageError> {
        let proof = self.view(Freshness::Local, |view| csrf::token(view, &self.call.realm.key, token)).await?;
        Ok(Binding { proof, cookie: None })
    }
}

//! A page request, with the helpers that every page handler needs.

use http::HeaderValue;
use raft_store_core::{AbortError, Freshness, PermissionDenial, Read, StoreError, Tx, TxDecision, View};
use woad_http::page::{ErrorPage, PageCall, PageErrorKind};
use woad_http::{Services, UnavailableError, cookie};
use woad_identity::authentication::csrf;
use woad_identity::authentication::session::{self, LiveSession, user_view};
use woad_identity::opaque_token::{OpaqueToken, TokenHash};
use woad_identity::realms::realm;

use crate::error::PageError;
use crate::flash::FlashMessage;
use crate::i18n::Lang;
use crate::layout::PageLayout;
use crate::{language_switcher, locale};

/// A browser's request for a page, with the shared services and the response language.
pub struct PageRequest {
    /// The services shared by all handlers.
    pub services: Services,
    /// The request that the browser sent.
    pub call: PageCall,
    /// The language of the response.
    pub lang: Lang,
    /// A message for the top of the page.
    pub notice: Option<FlashMessage>,
}

/// Binds a form to this browser, so that no other site can post it (CSRF).
pub struct CsrfBinding {
    /// The value for the form's hidden CSRF field.
    pub token: String,
    /// The hash of the browser's token that the form is bound to.
    pub browser: TokenHash,
    /// The cookie to set with the page, if the browser has none yet.
    pub cookie: Option<HeaderValue>,
}

impl PageRequest {
    /// Wraps a request and selects the language that it asks for.
    pub fn new(services: Services, call: PageCall) -> Self {
        let lang = locale::negotiate(&call.parts.headers, call.query.get("ui_locales"));
        Self { services, call, lang, notice: None }
    }

    /// Switches to the language that an authorization request asks for, if it is supported.
    pub fn set_language(&mut self, ui_locales: Option<&str>) {
        if ui_locales.is_some() {
            self.lang = locale::negotiate(&self.call.parts.headers, ui_locales);
        }
    }

    /// Returns the error that shows an error page of this kind.
    pub fn fail(&self, kind: PageErrorKind) -> PageError {
        self.error_page(kind).into()
    }

    /// Returns an error page of this kind, for the caller to complete.
    pub fn error_page(&self, kind: PageErrorKind) -> ErrorPage {
        ErrorPage {
            retry_url: Some(language_switcher::reopen_url(&self.call)),
            has_mail_server: self.services.has_mail_server,
            ..self.call.error_page(kind)
        }
    }

    /// Returns the error page for a store failure.
    pub fn store_error(&self, error: StoreError) -> PageError {
        tracing::info!(%error, "page request failed");
        self.error_page(PageErrorKind::Unavailable).with_store_error(error).into()
    }

    /// Returns the error page for another temporarily unavailable resource: randomness, or a slot in the password pool.
    pub fn unavailable(&self, cause: impl Into<UnavailableError>) -> PageError {
        let page = self.error_page(PageErrorKind::Unavailable);
        match cause.into().retry_after() {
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
        freshness: Freshness,
        mut f: impl FnMut(&View<'_>) -> Result<A, AbortError> + Send,
    ) -> Result<A, PageError> {
        let read = |view: &View<'_>| {
            if freshness != Freshness::Local {
                self.require_realm(view)?;
            }
            f(view)
        };
        let result = self.services.store.view(&self.call.context.store_request(), freshness, read).await;
        result.map(|output| output.value).map_err(|error| self.store_error(error))
    }

    /// Runs a transaction.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub async fn transact<A: Send>(
        &self,
        mut f: impl FnMut(&mut Tx<'_>) -> Result<TxDecision<A>, AbortError> + Send,
    ) -> Result<A, PageError> {
        let run = |tx: &mut Tx<'_>| {
            self.require_realm(tx)?;
            f(tx)
        };
        let result = self.services.store.transact(&self.call.context.store_request(), run).await;
        result.map(|output| output.value).map_err(|error| self.store_error(error))
    }

    /// Denies the request if the realm is deleted. The request's host was resolved in this replica's state, which may
    /// lag behind.
    fn require_realm(&self, read: &dyn Read) -> Result<(), AbortError> {
        let stored = realm::get(read, &self.call.realm.key)?;
        stored.map(drop).ok_or_else(|| AbortError::denied(PermissionDenial::CredentialInvalid))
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
    pub fn layout(&self, read: &dyn Read) -> Result<PageLayout, AbortError> {
        Ok(PageLayout { outcome: self.notice.clone(), ..PageLayout::for_request(read, &self.call, self.lang)? })
    }

    /// Returns the session that the browser presents, if it is valid in this view. On a page that is shown as another
    /// user, returns the read-only stand-in for that user's session.
    ///
    /// # Errors
    /// When storage fails.
    pub fn session(&self, read: &dyn Read) -> Result<Option<LiveSession>, AbortError> {
        let Some(hash) = &self.call.session else { return Ok(None) };
        match session::validate(read, &self.call.realm.key, hash)?.ok() {
            Some(own) if self.call.is_user_view => Ok(user_view::resolve(read, &own)?.or(Some(own))),
            session => Ok(session),
        }
    }

    /// Returns the session that a logout terminates. Users can sign out even while they are blocked, or their identity
    /// source is down.
    ///
    /// # Errors
    /// When storage fails.
    pub fn session_to_terminate(&self, read: &dyn Read) -> Result<Option<LiveSession>, AbortError> {
        let Some(hash) = &self.call.presented_session else { return Ok(None) };
        Ok(session::validate_ignoring_blockers(read, &self.call.realm.key, hash)?.ok())
    }

    /// Binds a form to this browser: to its session or, before sign-in, to a dedicated cookie.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub async fn bind_csrf(&self) -> Result<CsrfBinding, PageError> {
        let (browser, cookie) = if let Some(browser) = self.call.csrf_binding() {
            (browser, None)
        } else {
            let token = OpaqueToken::from_random(&self.random()?);
            (token.hash(), cookie::PRE_LOGIN.set(token.reveal(), None))
        };
        Ok(CsrfBinding { cookie, ..self.bind_csrf_to(&browser).await? })
    }

    /// Binds a form to a token that only this browser has.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub async fn bind_csrf_to(&self, token: &TokenHash) -> Result<CsrfBinding, PageError> {
        let proof = self.view(Freshness::Local, |view| csrf::issue_token(view, &self.call.realm.key, token)).await?;
        Ok(CsrfBinding { token: proof, browser: *token, cookie: None })
    }
}

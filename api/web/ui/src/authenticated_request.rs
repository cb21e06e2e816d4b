//! A page request from a signed-in user.

use axum::response::Response;
use raft_store_core::{AbortError, Freshness, Read, Tx, TxDecision, View};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Form, PermissionCheck, Services, UnavailableError};
use woad_identity::access::{self, Permission, ReadAccess};
use woad_identity::authentication::session::{self, LiveSession};
use woad_identity::listing::RealmLists;
use woad_identity::{Caller, RealmId, UserId};

use crate::error::PageError;
use crate::flash::FlashMessage;
use crate::form_fields::{PRESERVED_FIELD, SUBMITTER_FIELD};
use crate::i18n::Lang;
use crate::layout::PageLayout;
use crate::menu::{Menu, MenuSection};
use crate::page_request::PageRequest;
use crate::{language_switcher, login_redirect, long_text, menu_counts, page, picker, preserved_form, urls};

/// The query parameter that carries an [`FlashMessage`].
const OUTCOME_PARAM: &str = "told";

/// A page request with the valid session of a signed-in user.
pub struct AuthenticatedRequest {
    /// The underlying page request.
    pub page: PageRequest,
    /// The user's session.
    pub session: LiveSession,
    /// The caller to pass to domain operations.
    pub caller: Caller,
}

impl AuthenticatedRequest {
    /// Authenticates a request that opens a page. A user without a session is sent to sign in and then returns to the
    /// page. Counts as session activity.
    ///
    /// # Errors
    /// The response to send instead of the page.
    pub async fn for_page(services: Services, call: PageCall) -> Result<Self, PageError> {
        if let Some(switched) = language_switcher::handle_switch(&call) {
            return Err(PageError::from_response(switched));
        }
        let page_request = PageRequest::new(services, call);
        if let Some(hash) = page_request.call.session {
            let realm = &page_request.call.realm;
            // The session's validity is checked below.
            let _ = page_request.transact(|tx| session::touch(tx, realm, &hash)).await?;
        }
        match login_redirect::require_session(&page_request).await? {
            Ok(session) => Ok(Self::new(page_request, session)),
            Err(redirect) => Err(PageError::from_response(redirect)),
        }
    }

    /// Authenticates the submission of a form that one of our pages showed. If the session has expired since then,
    /// nothing is changed, and the user's input is preserved until they have signed in again: see
    /// [`is_redisplay`](Self::is_redisplay).
    ///
    /// # Errors
    /// The response to send instead.
    pub async fn for_form(services: Services, call: PageCall) -> Result<Self, PageError> {
        let mut page_request = PageRequest::new(services, call);
        let session = page_request.view(Freshness::Linearizable, |view| page_request.session(view)).await?;
        let is_own_form = page_request.view(Freshness::Local, |view| page_request.call.has_valid_csrf(view)).await?;
        let is_same_origin = page_request.call.is_same_origin();
        match session {
            Some(session) if is_own_form || (is_same_origin && page_request.call.form.has(PRESERVED_FIELD)) => {
                let expanded = long_text::expand_placeholders(&page_request.call.form);
                page_request.call.form = expanded.ok_or_else(|| page_request.fail(PageErrorKind::BadRequest))?;
                Ok(Self::new(page_request, session).discard_foreign_input())
            }
            _ if is_same_origin => Err(PageError::from_response(preserved_form::render(&page_request).await?)),
            _ => Err(page_request.fail(PageErrorKind::CsrfFailure)),
        }
    }

    fn new(mut page_request: PageRequest, session: LiveSession) -> Self {
        page_request.call.form = picker::merge_fields(&page_request.call.form);
        page_request.call.query = picker::merge_fields(&page_request.call.query);
        Self { caller: page_request.call.caller(Some(&session)), page: page_request, session }
    }

    /// Discards preserved form input that a different user entered.
    fn discard_foreign_input(mut self) -> Self {
        let form = &self.page.call.form;
        if form.has(PRESERVED_FIELD) && form.get(SUBMITTER_FIELD).is_some_and(|by| by != self.user_id().to_string()) {
            self.page.call.form = Form::from_pairs_unchecked(vec![(PRESERVED_FIELD.to_owned(), "true".to_owned())]);
        }
        self
    }

    /// Returns whether the form was submitted only to be displayed again with its input. Nothing must be changed in
    /// that case.
    #[must_use]
    pub fn is_redisplay(&self) -> bool {
        self.form().has(PRESERVED_FIELD)
    }

    /// Returns the user's language.
    #[must_use]
    pub const fn lang(&self) -> Lang {
        self.page.lang
    }

    /// Returns the user's ID.
    #[must_use]
    pub const fn user_id(&self) -> UserId {
        self.session.user().key.1
    }

    /// Returns the realm's ID.
    #[must_use]
    pub const fn realm(&self) -> &RealmId {
        &self.page.call.realm.key
    }

    /// Returns the submitted form.
    #[must_use]
    pub const fn form(&self) -> &Form {
        &self.page.call.form
    }

    /// Returns a query parameter with surrounding whitespace trimmed, or an empty string if it is absent.
    #[must_use]
    pub fn query_param(&self, name: &str) -> &str {
        woad_identity::text::trim(self.page.call.query.get(name).unwrap_or_default())
    }

    /// Reads from a linearizable view.
    ///
    /// # Errors
    /// The error page for a denied permission or an unavailable store.
    pub async fn read<A: Send>(
        &self,
        f: impl FnMut(&View<'_>) -> Result<A, AbortError> + Send,
    ) -> Result<A, PageError> {
        self.page.view(Freshness::Linearizable, f).await
    }

    /// Reads with the in-memory user and group listings, if the user has this permission.
    ///
    /// # Errors
    /// As [`read`](Self::read).
    pub async fn read_listings<A: Send>(
        &self,
        permission: Permission,
        f: impl FnMut(ReadAccess<'_, View<'_>>, &RealmLists) -> Result<A, AbortError> + Send,
    ) -> Result<A, PageError> {
        let services = &self.page.services;
        let request = self.page.call.context.store_request();
        let check = PermissionCheck { realm: self.realm(), caller: &self.caller, permission };
        let result = services.listings.view_complete(&services.store, &request, check, f).await;
        let result = result.map_err(|error| self.page.store_error(error))?;
        result.ok_or_else(|| self.page.unavailable(UnavailableError::STARTING))
    }

    /// Runs a transaction. It fails without running if the form is [only being displayed again](Self::is_redisplay), so
    /// that nothing is changed whichever page received the form.
    ///
    /// # Errors
    /// As [`read`](Self::read).
    pub async fn transact<A: Send>(
        &self,
        f: impl FnMut(&mut Tx<'_>) -> Result<TxDecision<A>, AbortError> + Send,
    ) -> Result<A, PageError> {
        if self.is_redisplay() {
            return Err(self.page.fail(PageErrorKind::Stale));
        }
        self.page.transact(f).await
    }

    /// Checks that the user has this permission, and returns the read access that it grants.
    ///
    /// # Errors
    /// When the permission is denied, or storage fails.
    pub fn authorize_read<'a, R: Read + ?Sized>(
        &'a self,
        read: &'a R,
        permission: Permission,
    ) -> Result<ReadAccess<'a, R>, AbortError> {
        access::authorize_read(read, self.realm(), &self.caller, permission)
    }

    /// Returns whether the user has a permission, so that a page offers only permitted actions. The permission must not
    /// be one over a specific user.
    ///
    /// # Errors
    /// When the session is no longer valid, or storage fails.
    pub fn has_permission(&self, read: &dyn Read, permission: Permission) -> Result<bool, AbortError> {
        Ok(access::check_permissions(read, self.realm(), &self.caller, &[permission])? == [true])
    }

    /// Builds the page layout, with the navigation and the outcome of the previous action.
    ///
    /// # Errors
    /// When the session is no longer valid, or storage fails.
    pub fn layout(&self, read: &View<'_>, current: MenuSection) -> Result<PageLayout, AbortError> {
        let mut menu = Menu::for_session(read, self.realm(), self.lang(), &self.session, &self.caller, Some(current))?;
        menu_counts::add_counts(&mut menu, read, &self.page, &self.caller)?;
        let outcome = match self.page.call.query.get(OUTCOME_PARAM) {
            Some(text) => FlashMessage::decode(read, self.realm(), self.user_id(), text)?,
            None => None,
        };
        Ok(PageLayout { menu: Some(menu), outcome, ..self.page.layout(read)? })
    }

    /// Redirects to one of our pages, which then shows the outcome of the action.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub async fn redirect_with_outcome(&self, path: &str, outcome: FlashMessage) -> Result<Response, PageError> {
        let write = |view: &View<'_>| outcome.encode(view, self.realm(), self.user_id());
        let encoded = self.page.view(Freshness::Local, write).await?;
        let (path, query) = path.split_once('?').unwrap_or((path, ""));
        let mut parameters: Vec<(String, String)> =
            url::form_urlencoded::parse(query.as_bytes()).into_owned().collect();
        parameters.push((OUTCOME_PARAM.to_owned(), encoded));
        let parameters: Vec<(&str, &str)> =
            parameters.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
        Ok(page::see_other(&urls::build(path, &parameters)))
    }
}

//! A page request from a signed-in user.

use axum::response::Response;
use raft_store_core::{Abort, Freshness, Read, Tx, TxDecision, View};
use woad_http::page::{PageCall, PageFault};
use woad_http::{Form, Services, Unavailable};
use woad_identity::access::{self, Right, Seen};
use woad_identity::listing::OfRealm;
use woad_identity::session::{self, LiveSession};
use woad_identity::{Caller, RealmId, UserId};

use crate::error::PageError;
use crate::menu::{Menu, Place};
use crate::outcome::Outcome;
use crate::shell::Shell;
use crate::text::Lang;
use crate::visit::Visit;
use crate::{address, come_back, kept, language, page};

/// The query parameter that carries an [`Outcome`].
const TOLD: &str = "told";

/// A page request with the valid session of a signed-in user.
pub struct Visitor {
    /// The underlying page request.
    pub visit: Visit,
    /// The user's session.
    pub session: LiveSession,
    /// The caller to pass to domain operations.
    pub caller: Caller,
}

impl Visitor {
    /// Authenticates a request that opens a page. A user without a session is sent to sign in and then returns to the
    /// page. Counts as session activity.
    ///
    /// # Errors
    /// The response to send instead of the page.
    pub async fn opening(services: Services, call: PageCall) -> Result<Self, PageError> {
        if let Some(switched) = language::switched(&call) {
            return Err(PageError::instead(switched));
        }
        let visit = Visit::new(services, call);
        if let Some(hash) = visit.call.session {
            let realm = &visit.call.realm;
            // The session's validity is checked below.
            let _ = visit.transact(|tx| session::touch(tx, realm, &hash)).await?;
        }
        match come_back::signed_in(&visit).await? {
            Ok(session) => Ok(Self::new(visit, session)),
            Err(elsewhere) => Err(PageError::instead(elsewhere)),
        }
    }

    /// Authenticates the submission of a form that one of our pages showed. If the session has expired since then,
    /// nothing is changed, and the user's input is preserved until they have signed in again: see
    /// [`only_shows`](Self::only_shows).
    ///
    /// # Errors
    /// The response to send instead.
    pub async fn sending(services: Services, call: PageCall) -> Result<Self, PageError> {
        let visit = Visit::new(services, call);
        let session = visit.view(Freshness::Linearizable, |view| visit.session(view)).await?;
        let own = visit.view(Freshness::Local, |view| visit.call.is_own_form(view)).await?;
        let ours = visit.call.is_from_own_page();
        match session {
            Some(session) if own || (ours && visit.call.form.has(kept::KEPT)) => {
                Ok(Self::new(visit, session).without_others())
            }
            _ if ours => Err(PageError::instead(kept::show(&visit).await?)),
            _ => Err(visit.fail(PageFault::Forged)),
        }
    }

    fn new(visit: Visit, session: LiveSession) -> Self {
        Self { caller: visit.call.caller(Some(&session)), visit, session }
    }

    /// Discards preserved form input that a different user entered.
    fn without_others(mut self) -> Self {
        let form = &self.visit.call.form;
        if form.has(kept::KEPT) && form.get(kept::BY).is_some_and(|by| by != self.id().to_string()) {
            self.visit.call.form = Form::of(vec![(kept::KEPT.to_owned(), "true".to_owned())]);
        }
        self
    }

    /// Returns whether the form was submitted only to be displayed again with its input. Nothing must be changed in
    /// that case.
    #[must_use]
    pub fn only_shows(&self) -> bool {
        self.form().has(kept::KEPT)
    }

    /// Returns the user's language.
    #[must_use]
    pub const fn lang(&self) -> Lang {
        self.visit.lang
    }

    /// Returns the user's ID.
    #[must_use]
    pub const fn id(&self) -> UserId {
        self.session.user().key.1
    }

    /// Returns the realm's ID.
    #[must_use]
    pub const fn realm(&self) -> &RealmId {
        &self.visit.call.realm.key
    }

    /// Returns the submitted form.
    #[must_use]
    pub const fn form(&self) -> &Form {
        &self.visit.call.form
    }

    /// Returns a query parameter with surrounding whitespace trimmed, or an empty string if it is absent.
    #[must_use]
    pub fn asked(&self, name: &str) -> &str {
        woad_identity::text::trimmed(self.visit.call.query.get(name).unwrap_or_default())
    }

    /// Returns the path parameter at this index, or an empty string if there is none.
    #[must_use]
    pub fn path(&self, place: usize) -> &str {
        self.visit.call.path.get(place).map(String::as_str).unwrap_or_default()
    }

    /// Reads from a linearizable view.
    ///
    /// # Errors
    /// The error page for a denied permission or an unavailable store.
    pub async fn read<A: Send>(&self, f: impl FnMut(&View<'_>) -> Result<A, Abort> + Send) -> Result<A, PageError> {
        self.visit.view(Freshness::Linearizable, f).await
    }

    /// Reads with the in-memory user and group listings, if the user has this permission.
    ///
    /// # Errors
    /// As [`read`](Self::read).
    pub async fn lists<A: Send>(
        &self,
        right: Right,
        f: impl FnMut(Seen<'_, View<'_>>, &OfRealm) -> Result<A, Abort> + Send,
    ) -> Result<A, PageError> {
        let services = &self.visit.services;
        let (request, who) = (self.visit.call.context.request(), (self.realm(), &self.caller, right));
        let found = services.listings.whole(&services.store, &request, who, f).await;
        let found = found.map_err(|error| self.visit.store(error))?;
        found.ok_or_else(|| self.visit.unavailable(Unavailable::STARTING))
    }

    /// Runs a transaction. It fails without running if the form is [only being displayed again](Self::only_shows), so
    /// that nothing is changed whichever page received the form.
    ///
    /// # Errors
    /// As [`read`](Self::read).
    pub async fn transact<A: Send>(
        &self,
        f: impl FnMut(&mut Tx<'_>) -> Result<TxDecision<A>, Abort> + Send,
    ) -> Result<A, PageError> {
        if self.only_shows() {
            return Err(self.visit.fail(PageFault::Stale));
        }
        self.visit.transact(f).await
    }

    /// Checks that the user has this permission, and returns the read access that it grants.
    ///
    /// # Errors
    /// When the permission is denied, or storage fails.
    pub fn see<'a, R: Read>(&'a self, read: &'a R, right: Right) -> Result<Seen<'a, R>, Abort> {
        access::see(read, self.realm(), &self.caller, right)
    }

    /// Returns whether the user has a permission, so that a page offers only permitted actions. The permission must not
    /// be one over a specific user.
    ///
    /// # Errors
    /// When storage fails.
    pub fn has(&self, read: &impl Read, right: Right) -> Result<bool, Abort> {
        Ok(access::which(read, self.realm(), &self.caller, &[right])? == [true])
    }

    /// Builds the page layout, with the navigation and the outcome of the previous action.
    ///
    /// # Errors
    /// When the session is no longer valid, or storage fails.
    pub fn shell(&self, read: &impl Read, here: Place) -> Result<Shell, Abort> {
        let menu = Menu::of(read, (self.realm(), self.lang()), (&self.session, &self.caller), Some(here))?;
        let outcome = match self.visit.call.query.get(TOLD) {
            Some(text) => Outcome::open(read, self.realm(), self.id(), text)?,
            None => None,
        };
        Ok(Shell { menu: Some(menu), outcome, ..self.visit.shell(read)? })
    }

    /// Redirects to one of our pages, which then shows the outcome of the action.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub async fn tell(&self, path: &str, outcome: Outcome) -> Result<Response, PageError> {
        let write = |view: &View<'_>| outcome.write(view, self.realm(), self.id());
        let told = self.visit.view(Freshness::Local, write).await?;
        let (path, query) = path.split_once('?').unwrap_or((path, ""));
        let mut parameters: Vec<(String, String)> =
            url::form_urlencoded::parse(query.as_bytes()).into_owned().collect();
        parameters.push((TOLD.to_owned(), told));
        let parameters: Vec<(&str, &str)> =
            parameters.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
        Ok(page::see_other(&address::of(path, &parameters)))
    }
}

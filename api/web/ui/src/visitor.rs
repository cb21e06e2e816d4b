//! Somebody who is signed in, at one of our pages.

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

/// The parameter with an [`Outcome`].
const TOLD: &str = "told";

/// See the module's documentation.
pub struct Visitor {
    /// The request.
    pub visit: Visit,
    /// Their session.
    pub session: LiveSession,
    /// Who acts, for the domain.
    pub caller: Caller,
}

impl Visitor {
    /// Whoever opens a page. Others sign in first, and come back to it. Counts as a use of the session.
    ///
    /// # Errors
    /// What answers instead of the page.
    pub async fn opening(services: Services, call: PageCall) -> Result<Self, PageError> {
        if let Some(switched) = language::switched(&call) {
            return Err(PageError::instead(switched));
        }
        let visit = Visit::new(services, call);
        if let Some(hash) = visit.call.session {
            let realm = &visit.call.realm;
            // Whether the session is valid is seen below.
            let _ = visit.transact(|tx| session::touch(tx, realm, &hash)).await?;
        }
        match come_back::signed_in(&visit).await? {
            Ok(session) => Ok(Self::new(visit, session)),
            Err(elsewhere) => Err(PageError::instead(elsewhere)),
        }
    }

    /// Whoever sends a form that one of our pages showed them. If their session has ended since, nothing is done, and what they typed
    /// stays until they have signed in again: see [`only_shows`](Self::only_shows).
    ///
    /// # Errors
    /// What answers instead.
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

    /// Without what somebody else typed.
    fn without_others(mut self) -> Self {
        let form = &self.visit.call.form;
        if form.has(kept::KEPT) && form.get(kept::BY).is_some_and(|by| by != self.id().to_string()) {
            self.visit.call.form = Form::of(vec![(kept::KEPT.to_owned(), "true".to_owned())]);
        }
        self
    }

    /// Whether a form was sent only to be shown again as it was filled in: nothing is to be changed.
    #[must_use]
    pub fn only_shows(&self) -> bool {
        self.form().has(kept::KEPT)
    }

    /// Their language.
    #[must_use]
    pub const fn lang(&self) -> Lang {
        self.visit.lang
    }

    /// Who they are.
    #[must_use]
    pub const fn id(&self) -> UserId {
        self.session.user().key.1
    }

    /// Where they are.
    #[must_use]
    pub const fn realm(&self) -> &RealmId {
        &self.visit.call.realm.key
    }

    /// What they sent.
    #[must_use]
    pub const fn form(&self) -> &Form {
        &self.visit.call.form
    }

    /// A parameter of the address, without blanks around it; empty: it has none.
    #[must_use]
    pub fn asked(&self, name: &str) -> &str {
        woad_identity::text::trimmed(self.visit.call.query.get(name).unwrap_or_default())
    }

    /// A part of the path that the route leaves open.
    #[must_use]
    pub fn path(&self, place: usize) -> &str {
        self.visit.call.path.get(place).map(String::as_str).unwrap_or_default()
    }

    /// Reads what is true now.
    ///
    /// # Errors
    /// The page that says that they may not, or that the store gives no answer.
    pub async fn read<A: Send>(&self, f: impl FnMut(&View<'_>) -> Result<A, Abort> + Send) -> Result<A, PageError> {
        self.visit.view(Freshness::Linearizable, f).await
    }

    /// Reads with the lists of people and groups, if they have this right.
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

    /// Runs a transaction. None runs for a form that is [only shown again](Self::only_shows): whatever page it was sent to, nothing
    /// is changed.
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

    /// What they may see by this right.
    ///
    /// # Errors
    /// When they may not, or storage fails.
    pub fn see<'a, R: Read>(&'a self, read: &'a R, right: Right) -> Result<Seen<'a, R>, Abort> {
        access::see(read, self.realm(), &self.caller, right)
    }

    /// Whether they have a right, so that a page offers only what they may do. It must not be one over a person.
    ///
    /// # Errors
    /// When storage fails.
    pub fn has(&self, read: &impl Read, right: Right) -> Result<bool, Abort> {
        Ok(access::which(read, self.realm(), &self.caller, &[right])? == [true])
    }

    /// The page's frame, with the navigation and what became of the last step.
    ///
    /// # Errors
    /// When the session counts no more, or storage fails.
    pub fn shell(&self, read: &impl Read, here: Place) -> Result<Shell, Abort> {
        let menu = Menu::of(read, (self.realm(), self.lang()), (&self.session, &self.caller), Some(here))?;
        let outcome = match self.visit.call.query.get(TOLD) {
            Some(text) => Outcome::open(read, self.realm(), self.id(), text)?,
            None => None,
        };
        Ok(Shell { menu: Some(menu), outcome, ..self.visit.shell(read)? })
    }

    /// Sends them on to one of our pages, which tells them what became of their step.
    ///
    /// # Errors
    /// When the store gives no answer.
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

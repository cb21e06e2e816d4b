//! The pending sign-in in this browser that waits for a second factor to be presented or added.

use axum::response::Response;
use raft_store_core::{Abort, Denied, Freshness, Read, Stored};
use woad_http::cookie;
use woad_identity::factor::Factors;
use woad_identity::obstacle::Obstacle;
use woad_identity::opaque::TokenHash;
use woad_identity::pending::{self, LivePending};
use woad_identity::realm::{self, Realms};

use crate::error::PageError;
use crate::pending::Onwards;
use crate::visit::Visit;
use crate::{login, page};

/// A pending sign-in at a second-factor step, with the user's factors and return target.
pub(super) struct Waiting {
    pub(super) token: TokenHash,
    pub(super) pending: LivePending,
    pub(super) factors: Factors,
    /// Whether the user must first open a link sent by email.
    pub(super) for_mail: bool,
    pub(super) onwards: Option<Onwards>,
}

impl Waiting {
    /// Loads the sign-in that is waiting at this step. Otherwise, redirects the browser to the step that its sign-in is
    /// waiting at, or to a new sign-in.
    pub(super) async fn at(visit: &mut Visit, step: Obstacle) -> Result<Self, PageError> {
        let Some(token) = visit.call.cookie(cookie::SIGN_IN).and_then(TokenHash::of_presented) else {
            return Err(PageError::instead(over()));
        };
        let found = visit.view(Freshness::Linearizable, |view| {
            let realm = realm_of(visit, view)?;
            let Ok(pending) = pending::look(view, &realm.key, &token)? else { return Ok(None) };
            Ok(Some(Self {
                token,
                factors: pending.factors(view)?,
                for_mail: pending::waits_for_mail(view, &realm, &pending)?,
                // An expired return target does not invalidate the sign-in.
                onwards: Onwards::open(view, &realm, &pending.record.going)?,
                pending,
            }))
        });
        let waiting = found.await?.ok_or_else(|| PageError::instead(over()))?;
        match waiting.pending.missing {
            Some(missing) if missing == step => {}
            Some(other) => return Err(PageError::instead(page::see_other(login::page_of(other)))),
            None => return Err(PageError::instead(over())),
        }
        if let Some(onwards) = &waiting.onwards {
            visit.speak(onwards.ui_locales());
        }
        Ok(waiting)
    }

    /// Returns whether the submitted form's CSRF token belongs to this sign-in.
    pub(super) async fn is_own_form(&self, visit: &Visit) -> Result<bool, PageError> {
        visit.view(Freshness::Local, |view| visit.call.is_own_form_of(view, &self.token)).await
    }

    /// Returns whether this sign-in's forms may redirect to a client.
    pub(super) fn leads_on(&self) -> bool {
        self.onwards.as_ref().and_then(Onwards::request).is_some_and(|request| request.leads_on)
    }
}

/// Returns the redirect for a user whose sign-in has expired.
pub(super) fn over() -> Response {
    page::see_other("/login?done=over")
}

/// Reloads the realm from this state, since its settings may have changed after the request arrived.
pub(super) fn realm_of(visit: &Visit, read: &impl Read) -> Result<Stored<Realms>, Abort> {
    realm::get(read, &visit.call.realm.key)?.ok_or_else(|| Abort::denied(Denied::Ended))
}

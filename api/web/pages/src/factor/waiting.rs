//! The sign-in that waits in this browser for a factor, or for a new one.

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

/// See the module's documentation.
pub(super) struct Waiting {
    pub(super) token: TokenHash,
    pub(super) pending: LivePending,
    pub(super) factors: Factors,
    /// Whether a link in a mail has to be opened first.
    pub(super) for_mail: bool,
    pub(super) onwards: Option<Onwards>,
}

impl Waiting {
    /// The one that waits for this step. Otherwise the browser is sent to the step that it waits for, or to a new sign-in.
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
                // A request that has waited for too long is over, the sign-in is not.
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

    /// Whether the form that came is one that was shown to this sign-in.
    pub(super) async fn is_own_form(&self, visit: &Visit) -> Result<bool, PageError> {
        visit.view(Freshness::Local, |view| visit.call.is_own_form_of(view, &self.token)).await
    }

    /// Whether its forms lead on to an application.
    pub(super) fn leads_on(&self) -> bool {
        self.onwards.as_ref().and_then(Onwards::request).is_some_and(|request| request.leads_on)
    }
}

/// Where somebody goes whose sign-in is over.
pub(super) fn over() -> Response {
    page::see_other("/login?done=over")
}

/// The realm as it is in this state: its rules may have changed since the request came.
pub(super) fn realm_of(visit: &Visit, read: &impl Read) -> Result<Stored<Realms>, Abort> {
    realm::get(read, &visit.call.realm.key)?.ok_or_else(|| Abort::denied(Denied::Ended))
}

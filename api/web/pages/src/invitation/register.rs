//! Creating an account from an invitation.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, TxDecision};
use woad_enrolment::invitation::{self, Open, RegisterError, Registered};
use woad_enrolment::letter::Fresh;
use woad_enrolment::registration::AccountError;
use woad_http::page::PageFault;
use woad_identity::opaque::TokenHash;
use woad_identity::{RequestId, UserId, realm};

use super::draw;
use crate::error::PageError;
use crate::faults::Faults;
use crate::page;
use crate::register::{Answers, Asked, faults_of, seems_automatic};
use crate::visit::Visit;

pub(super) async fn register(visit: &Visit, token: &TokenHash, open: &Open) -> Result<Response, PageError> {
    let (lang, asked) = (visit.lang, Asked::of_invited(visit));
    let new = match Answers::of(visit, &asked) {
        Ok(Answers(new)) => new,
        Err(faults) => return draw(visit, open, (StatusCode::BAD_REQUEST, None), faults).await,
    };
    if visit.view(Freshness::Local, |view| seems_automatic(visit, view)).await? {
        let refusal = Some(lang.text("register-once-more"));
        return draw(visit, open, (StatusCode::BAD_REQUEST, refusal), Faults::none()).await;
    }
    let ids = (RequestId::from_random(visit.random()?), UserId::from_random(visit.random()?));
    let (fresh, caller) = (Fresh::new(visit.random()?, visit.random()?), visit.call.caller(None));
    let done = visit.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(invitation::register(tx, &realm, token, &new, ids, &fresh, &caller)?.map(Some))
    });
    match done.await?.ok_or_else(|| visit.fail(PageFault::Stale))? {
        Ok(Registered::Admitted) => Ok(page::see_other(&format!("/link/{}", fresh.token.reveal()))),
        Ok(Registered::Applied) => Ok(page::see_other("/register?done=sent")),
        Err(RegisterError::Gone(_)) => Err(visit.fail(PageFault::LinkGone)),
        // The visitor has proved that the email address is theirs, so they may learn whether it has an account.
        Err(RegisterError::Account(AccountError::EmailTaken)) => {
            let refusal = Some(lang.text("invitation-known"));
            draw(visit, open, (StatusCode::CONFLICT, refusal), Faults::none()).await
        }
        Err(error) => {
            let (refusal, faults) = faults_of(lang, &asked, &error);
            draw(visit, open, (StatusCode::BAD_REQUEST, refusal), faults).await
        }
    }
}

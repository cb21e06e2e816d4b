//! `POST /start-registration`. (`POST /register` is for OAuth client registration.)

use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::{Freshness, TxDecision};
use woad_enrolment::letter::Fresh;
use woad_enrolment::registration::{self, NewRegistration};
use woad_http::page::{PageCall, PageFault};
use woad_http::{Services, cookie};
use woad_identity::ids::{RequestId, UserId};
use woad_identity::realm;

use super::{Answers, Asked, draw, faults_of, pace};
use crate::error::PageError;
use crate::faults::Faults;
use crate::login::provider;
use crate::page;
use crate::visit::Visit;

/// Submits the registration request. The form keeps the entered values until that succeeds.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let (own, automatic, asked) = visit
        .view(Freshness::Local, |view| {
            Ok((visit.call.is_own_form(view)?, pace::seems_automatic(&visit, view)?, Asked::of_all(&visit, view)?))
        })
        .await?;
    if !own {
        let refusal = Some(visit.lang.text("register-expired"));
        return draw(&visit, (StatusCode::FORBIDDEN, refusal), Faults::none()).await;
    }
    let arrival = visit.view(Freshness::Local, |view| provider::arrival(&visit, view)).await?;
    let account_elsewhere = arrival.filter(|arrival| arrival.may_apply).map(|arrival| arrival.account());
    let new = match Answers::of(&visit, &asked) {
        Ok(Answers(new)) => NewRegistration { account_elsewhere, ..new },
        Err(faults) => return draw(&visit, (StatusCode::BAD_REQUEST, None), faults).await,
    };
    if automatic {
        let refusal = Some(visit.lang.text("register-once-more"));
        return draw(&visit, (StatusCode::BAD_REQUEST, refusal), Faults::none()).await;
    }
    let (id, person) = (RequestId::from_random(visit.random()?), UserId::from_random(visit.random()?));
    let fresh = Fresh::new(visit.random()?, visit.random()?);
    let caller = visit.call.caller(None);
    let applied = visit.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(registration::apply(tx, &realm, &new, id, person, &fresh, &caller)?.map(Some))
    });
    match applied.await?.ok_or_else(|| visit.fail(PageFault::Stale))? {
        Ok(_) => {
            let mut response = page::see_other("/register?done=sent");
            // The next user of this browser must not inherit the external identity.
            let cleared = new.account_elsewhere.as_ref().and_then(|_| cookie::ARRIVAL.clear());
            response.headers_mut().extend(cleared.map(|cookie| (SET_COOKIE, cookie)));
            Ok(response)
        }
        Err(error) => {
            let (refusal, faults) = faults_of(visit.lang, &asked, &error);
            draw(&visit, (StatusCode::BAD_REQUEST, refusal), faults).await
        }
    }
}

//! `POST /account/password`.
//!
//! The user must enter the current password again. A wrong password counts as a failed attempt, as on the sign-in page,
//! so that an open session cannot be used to bypass the delays.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::TxDecision;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::refusal::RefusalKind;
use woad_identity::{realm, signin};
use woad_ui::visitor::Visitor;
use zeroize::Zeroizing;

use super::show::{Said, draw};
use crate::error::PageError;
use crate::faults::Faults;
use crate::{login, logout, moment, new_password, page};

const CURRENT: &str = "current";

/// Changes the user's password. This terminates all their sessions, so they sign in again with the new one.
pub(crate) async fn change(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return draw(&visitor, Said::default()).await;
    }
    let (visit, person) = (&visitor.visit, visitor.session.user());
    let current = Zeroizing::new(visit.call.form.get(CURRENT).unwrap_or_default().to_owned());
    let mut faults = Faults::none();
    if current.is_empty() {
        faults.add(CURRENT, visit.lang.text("password-need-current"));
    }
    let new = match new_password::of_form(visit, &person.row, faults) {
        Ok(new) => new,
        Err(faults) => {
            return draw(&visitor, Said { status: StatusCode::BAD_REQUEST, faults, ..Said::default() }).await;
        }
    };
    let attempt = match login::begin(visit, &person.row.user_name).await? {
        Ok(attempt) => attempt,
        Err(throttled) => {
            login::note(visit, RefusalKind::SignInDelayed, Some(person.key.1));
            let refusal = Some(moment::try_later(visit.lang, throttled.retry_after));
            let said = Said { status: StatusCode::TOO_MANY_REQUESTS, refusal, ..Said::default() };
            let mut response = draw(&visitor, said).await?;
            page::retry_after(&mut response, throttled.retry_after);
            return Ok(response);
        }
    };
    let proof = login::prove(visit, &attempt, current.clone()).await?;
    if !proof.verified {
        login::note(visit, RefusalKind::SignIn, Some(person.key.1));
        let faults = Faults::one(CURRENT, visit.lang.text("account-wrong-password"));
        return draw(&visitor, Said { status: StatusCode::FORBIDDEN, faults, ..Said::default() }).await;
    }
    if !attempt.may_become(&current, &new) {
        let faults = Faults::one("password", visit.lang.text("password-temporary"));
        return draw(&visitor, Said { status: StatusCode::BAD_REQUEST, faults, ..Said::default() }).await;
    }
    let new = new_password::hash(visit, new).await?;
    let changed = visitor.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(false)) };
        Ok(signin::change_password(tx, &realm, &attempt, &proof, &new, &visitor.caller)?.map(|changed| changed.is_ok()))
    });
    if !changed.await? {
        return Err(visit.fail(PageFault::Stale));
    }
    Ok(logout::cleared(page::see_other(&login::with_new_password(&person.row.user_name))))
}

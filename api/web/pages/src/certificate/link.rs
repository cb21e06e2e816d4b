//! `/account/certificate`: links the browser's certificate to the signed-in user's account.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, Read as _};
use woad_http::Services;
use woad_http::page::{OwnFormCall, PageCall};
use woad_identity::access;
use woad_identity::session::LiveSession;
use woad_identity::user::{self, CertificateIdentity, LinkError};
use woad_ui::menu::{Menu, Place as Here};

use super::entrance::{Place, arrive};
use super::presented::{Refusal, presented};
use super::{Words, draw};
use crate::error::PageError;
use crate::visit::Visit;
use crate::{language, page};

/// Handles `GET /account/certificate`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let visit = Visit::new(services, call);
    match enter(&visit).await? {
        Ok((place, session)) => answer(&visit, &place, &session, presented(&visit)?).await,
        Err(elsewhere) => Ok(elsewhere),
    }
}

/// Handles `POST /account/certificate`.
pub(crate) async fn submit(services: Services, OwnFormCall(call): OwnFormCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let (place, session) = match enter(&visit).await? {
        Ok(entered) => entered,
        Err(elsewhere) => return Ok(elsewhere),
    };
    let certificate = match presented(&visit)? {
        Ok(certificate) => certificate,
        refused => return answer(&visit, &place, &session, refused).await,
    };
    let (realm, user, caller) = (&visit.call.realm.key, session.user().key.1, visit.call.caller(Some(&session)));
    let linked = visit.transact(|tx| user::link_own_certificate(tx, realm, user, &certificate, &caller)).await?;
    let key = match linked {
        Ok(_) => return Ok(page::see_other(&place.back("/account?done=certificate"))),
        // The page does not reveal which user has linked it.
        Err(LinkError::Taken(_)) => "certificate-taken",
        Err(LinkError::TooMany(_)) => "certificate-too-many",
        Err(_) => "certificate-refused",
    };
    let refusal = Refusal::new(visit.lang, key, "not_linked");
    answer(&visit, &place, &session, Err((StatusCode::CONFLICT, refusal))).await
}

/// Returns the session of a user who signed in recently. Other users are redirected to sign in.
async fn enter(visit: &Visit) -> Result<Result<(Place, LiveSession), Response>, PageError> {
    let place = match arrive(visit)? {
        Ok(place) => place,
        Err(elsewhere) => return Ok(Err(elsewhere)),
    };
    let session = visit.view(Freshness::Linearizable, |view| Ok((visit.session(view)?, view.now()))).await?;
    Ok(match session {
        (Some(session), now) if access::can_add_credential(&session, now, false) => Ok((place, session)),
        (Some(_), _) => Err(page::see_other(&place.back("/login?done=again"))),
        (None, _) => Err(page::see_other(&place.back("/login"))),
    })
}

async fn answer(
    visit: &Visit,
    place: &Place,
    session: &LiveSession,
    found: Result<CertificateIdentity, (StatusCode, Refusal)>,
) -> Result<Response, PageError> {
    let words = Words {
        title: "certificate-link-title",
        question: visit.lang.with("certificate-link-words", "user", session.user().row.user_name.as_str()),
        submit: "certificate-link-submit",
        other: (place.back("/account"), "certificate-link-other"),
    };
    let (realm, caller) = ((&visit.call.realm.key, visit.lang), visit.call.caller(Some(session)));
    let menu = visit.view(Freshness::Linearizable, |view| {
        let beside = place.from.is_none();
        beside.then(|| Menu::of(view, realm, (session, &caller), Some(Here::Account))).transpose()
    });
    let menu = menu.await?;
    draw(visit, place, menu, None, found.as_ref().map_err(Clone::clone), words).await
}

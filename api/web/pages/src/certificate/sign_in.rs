//! `/login/certificate`: signing in with a client certificate.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, TxDecision};
use woad_http::page::{OwnFormCall, PageCall, PageFault};
use woad_http::{REFUSED_SIGN_IN, Services, cookie};
use woad_identity::obstacle::Obstacle;
use woad_identity::presented::Presented;
use woad_identity::refusal::RefusalKind;
use woad_identity::session::Amr;
use woad_identity::signin::{CertificateRefused, Progress};
use woad_identity::user::CertificateIdentity;
use woad_identity::{realm, signin};

use super::entrance::{Place, arrive};
use super::presented::{Refusal, presented};
use super::{Words, draw};
use crate::error::PageError;
use crate::identity_source::confirm_user;
use crate::pending::Onwards;
use crate::visit::Visit;
use crate::{language, login};

type Found = Result<CertificateIdentity, (StatusCode, Refusal)>;

/// Returns the connection's certificate, unless the user's identity source no longer lists the user.
async fn confirmed_certificate(visit: &Visit) -> Result<Found, PageError> {
    let found = presented(visit)?;
    if let Ok(certificate) = &found
        && !confirm_user(visit, Presented::Certificate(certificate)).await?
    {
        let reason = CertificateRefused::Stopped(Obstacle::Unconfirmed);
        return Ok(Err((StatusCode::FORBIDDEN, Refusal::of_sign_in(visit.lang, reason, certificate))));
    }
    Ok(found)
}

/// Handles `GET /login/certificate`: shows which user the certificate would sign in.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let mut visit = Visit::new(services, call);
    let place = match arrive(&visit)? {
        Ok(place) => place,
        Err(elsewhere) => return Ok(elsewhere),
    };
    let onwards = onwards(&mut visit, |call| call.query.get("continue")).await?;
    let (found, user_name) = match confirmed_certificate(&visit).await? {
        Ok(certificate) => {
            let realm = &visit.call.realm.key;
            let owner = visit
                .view(Freshness::Linearizable, |view| signin::owner_of_certificate(view, realm, &certificate))
                .await?;
            match owner {
                Ok(user_name) => (Ok(certificate), user_name),
                Err(refused) => (
                    Err((StatusCode::FORBIDDEN, Refusal::of_sign_in(visit.lang, refused, &certificate))),
                    String::new(),
                ),
            }
        }
        Err(refused) => (Err(refused), String::new()),
    };
    answer(&visit, &place, onwards.as_ref(), found, &user_name).await
}

/// Handles `POST /login/certificate`: creates a session.
pub(crate) async fn submit(services: Services, OwnFormCall(call): OwnFormCall) -> Result<Response, PageError> {
    let mut visit = Visit::new(services, call);
    let place = match arrive(&visit)? {
        Ok(place) => place,
        Err(elsewhere) => return Ok(elsewhere),
    };
    let onwards = onwards(&mut visit, |call| call.form.get("continue")).await?;
    let certificate = match confirmed_certificate(&visit).await? {
        Ok(certificate) => certificate,
        refused => return answer(&visit, &place, onwards.as_ref(), refused, "").await,
    };
    let (token, new) = login::new_session(&visit, vec![Amr::Certificate], onwards.as_ref().map(Onwards::text))?;
    let (caller, device) = (visit.call.caller(None), visit.call.cookie(cookie::DEVICE));
    let done = visit
        .transact(|tx| {
            let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
            Ok(signin::with_certificate(tx, &realm, &certificate, &new, device, &caller)?.map(Some))
        })
        .await?;
    match done.ok_or_else(|| visit.fail(PageFault::Stale))? {
        Ok(progress) => {
            visit.services.metrics.certificate_sign_in(match progress {
                Progress::SignedIn(_) => "signed_in",
                Progress::Missing(_) => "incomplete",
            });
            Ok(login::go_on(&visit, &token, &progress, onwards.as_ref(), |path| place.back(path)))
        }
        Err(refused) => {
            let refusal = (StatusCode::FORBIDDEN, Refusal::of_sign_in(visit.lang, refused, &certificate));
            answer(&visit, &place, onwards.as_ref(), Err(refusal), "").await
        }
    }
}

/// Opens the return target that waits for the sign-in, if there is one.
async fn onwards(
    visit: &mut Visit,
    text: impl Fn(&PageCall) -> Option<&str> + Send + Sync,
) -> Result<Option<Onwards>, PageError> {
    let Some(text) = text(&visit.call) else { return Ok(None) };
    let found = visit.view(Freshness::Local, |view| Onwards::open(view, &visit.call.realm, text)).await?;
    let onwards = found.ok_or_else(|| visit.fail(PageFault::Stale))?;
    visit.speak(onwards.ui_locales());
    Ok(Some(onwards))
}

async fn answer(
    visit: &Visit,
    place: &Place,
    onwards: Option<&Onwards>,
    found: Found,
    user_name: &str,
) -> Result<Response, PageError> {
    if let Err((_, refusal)) = &found {
        tracing::info!(
            "@type" = REFUSED_SIGN_IN,
            category = "AUTHENTICATION",
            reason = refusal.reason,
            detail = refusal.detail,
            "certificate sign-in rejected"
        );
        visit.services.metrics.certificate_sign_in(refusal.reason);
        login::note(visit, RefusalKind::SignIn, None);
    }
    let login = place.back(&onwards.map_or_else(|| "/login".to_owned(), Onwards::login));
    let words = Words {
        title: "certificate-sign-in-title",
        question: visit.lang.with("certificate-sign-in-words", "user", user_name),
        submit: "login-submit",
        other: (login, "certificate-sign-in-other"),
    };
    let text = onwards.map(Onwards::text);
    draw(visit, place, None, text, found.as_ref().map_err(Clone::clone), words).await
}

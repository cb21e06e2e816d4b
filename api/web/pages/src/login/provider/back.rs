//! `/login/with/{id}/back` and `/openid_connect_login`: the callback with a provider's authorization response.

use std::fmt::Display;
use std::sync::Arc;

use axum::response::Response;
use http::header::SET_COOKIE;
use raft_store_core::{Freshness, TxDecision, View};
use woad_connectors::provider::{NotWelcome, Welcome, arrive};
use woad_connectors::{Asker, Remote};
use woad_http::metrics::SignInOutcome;
use woad_http::page::{PageCall, PageFault};
use woad_http::{REFUSED_SIGN_IN, Services, cookie};
use woad_identity::realm;
use woad_identity::refusal::RefusalKind;
use woad_identity::session::Amr;
use woad_identity::signin::Progress;
use woad_identity::text::one_line;
use woad_identity_sources::provider::{self, Answered, Departure, TokenFault, Vouched};
use woad_identity_sources::{Kind, NotAdmitted, Source};
use woad_ui::address;

use super::depart::hinted;
use super::failure::Failure;
use crate::error::PageError;
use crate::login::{go_on, new_session, note};
use crate::page;
use crate::pending::Onwards;
use crate::visit::Visit;

/// Redirects a posted response to `GET`. A cross-site post arrives without our cookies; the browser sends them when it
/// follows this redirect.
pub(crate) async fn posted(_: Services, call: PageCall) -> Response {
    let parameters = ["code", "state", "iss", "error"].map(|name| (name, call.form.get(name).unwrap_or_default()));
    page::see_other(&address::of(call.parts.uri.path(), &parameters))
}

/// Handles INDIGO IAM's callback path. With only `iss`, it starts a sign-in at that provider instead (OpenID Connect
/// Core §4).
pub(crate) async fn common(services: Services, call: PageCall) -> Result<Response, PageError> {
    if call.query.has("state") {
        return back(services, call).await;
    }
    let visit = Visit::new(services, call);
    let there = visit.view(Freshness::Local, |view| hinted(&visit, view, visit.call.query.get("iss"), "")).await?;
    Ok(there.unwrap_or_else(|| page::see_other("/login")))
}

pub(crate) fn refuse(visit: &Visit, source: &Source, going: &str, failure: Failure, reason: &dyn Display) -> Response {
    let manager = &source.id;
    tracing::info!("@type" = REFUSED_SIGN_IN, category = "AUTHENTICATION", %manager, %reason, "sign-in at an identity provider rejected");
    if failure == Failure::Down {
        visit.services.metrics.sign_in(SignInOutcome::Unavailable);
    } else {
        visit.services.metrics.sign_in(SignInOutcome::Refused);
        note(visit, RefusalKind::SignIn, None);
    }
    failure.page(source, going)
}

async fn enter(visit: &Visit, source: &Source, vouched: &Vouched, going: &str) -> Result<Response, PageError> {
    let onwards = visit.view(Freshness::Local, |view| Onwards::open(view, &visit.call.realm, going)).await?;
    let amr = [Amr::External].into_iter().chain(vouched.two_factors.then_some(Amr::UserVerified)).collect();
    let (token, new) = new_session(visit, amr, onwards.as_ref().map(Onwards::text))?;
    let (caller, device) = (visit.call.caller(None), visit.call.cookie(cookie::DEVICE));
    let done = visit.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(Ok(None))) };
        provider::enter(tx, &realm, (source, vouched), &new, device, &caller)
    });
    let progress = match done.await? {
        Ok(progress) => progress.ok_or_else(|| visit.fail(PageFault::Stale))?,
        Err(obstacle) => return Ok(refuse(visit, source, going, Failure::Stopped, &obstacle.name())),
    };
    visit.services.metrics.sign_in(match progress {
        Progress::SignedIn(_) => SignInOutcome::SignedIn,
        Progress::Missing(_) => SignInOutcome::Incomplete,
    });
    Ok(go_on(visit, &token, &progress, onwards.as_ref(), str::to_owned))
}

async fn answer(visit: &Visit, remote: &Remote, departure: &Departure) -> Result<Response, PageError> {
    let (source, query, realm) = (remote.source(), &visit.call.query, &visit.call.realm);
    let (path, state) = (visit.call.parts.uri.path(), query.get("state").unwrap_or_default());
    let answered = Answered { path, state, issuer: query.get("iss") };
    let going = match departure.check(source, answered) {
        Ok(going) => going,
        Err(wrong) => return Ok(refuse(visit, source, "", Failure::Invalid, &wrong)),
    };
    let Some(code) = query.get("code") else {
        return Ok(refuse(
            visit,
            source,
            going,
            Failure::Declined,
            &one_line(query.get("error").unwrap_or("no code"), 80),
        ));
    };
    let asker = Asker::of(&visit.services, &visit.call.context);
    conclude(visit, source, (departure, going), arrive(&asker, (remote, &realm.row), departure, (answered, code)).await)
        .await
}

/// Completes the return from a provider: creates a session, or redirects to registration or to the reason for the
/// failure.
pub(crate) async fn conclude(
    visit: &Visit,
    source: &Source,
    (departure, going): (&Departure, &str),
    welcome: Result<Welcome, NotWelcome>,
) -> Result<Response, PageError> {
    let realm = &visit.call.realm;
    let why = match welcome {
        Ok(Welcome::Known(vouched)) => return enter(visit, source, &vouched, going).await,
        Ok(Welcome::Stranger(arrival)) => {
            let kept = visit.view(Freshness::Local, |view| arrival.write(view, &realm.key)).await?;
            let mut response = page::see_other(if departure.links { "/account/logins/link" } else { "/login/welcome" });
            response.headers_mut().extend(cookie::ARRIVAL.set(&kept, None).map(|cookie| (SET_COOKIE, cookie)));
            return Ok(response);
        }
        Err(NotWelcome::Fault(fault)) if fault.is_ours() => return Err(visit.unavailable(fault)),
        Err(why) => why,
    };
    let failure = match why {
        NotWelcome::Fault(_) => Failure::Down,
        NotWelcome::NotListed => Failure::Stopped,
        NotWelcome::Rule => Failure::Rule,
        NotWelcome::Claims(NotAdmitted::Overage(_)) => Failure::Groups,
        NotWelcome::Claims(NotAdmitted::NoId(_)) if source.kind == Kind::Saml => Failure::NoIdentifier,
        NotWelcome::Ambiguous => Failure::Ambiguous,
        NotWelcome::Token(TokenFault::Issuer(_)) => Failure::Tenant,
        NotWelcome::Answer(_) | NotWelcome::Token(_) | NotWelcome::Claims(_) => Failure::Invalid,
    };
    Ok(refuse(visit, source, going, failure, &why))
}

/// Loads the upstream sign-in state from this browser's cookie, for a provider of one of these kinds.
pub(crate) async fn departed(visit: &Visit, kinds: fn(Kind) -> bool) -> Result<(Departure, Arc<Remote>), PageError> {
    let (realm, kept) = (&visit.call.realm.key, visit.call.cookie(cookie::DEPARTURE).unwrap_or_default());
    let look = |view: &View<'_>| {
        let Some((departure, source)) = Departure::open(view, realm, kept)?.filter(|(_, source)| kinds(source.kind))
        else {
            return Ok(None);
        };
        Ok(Remote::get(&visit.services, view, realm, &source.id)?.map(|remote| (departure, remote)))
    };
    visit.view(Freshness::Linearizable, look).await?.ok_or_else(|| visit.fail(PageFault::Stale))
}

/// Makes the response also clear the cookie with the upstream sign-in state.
pub(crate) fn without_departure(mut response: Response) -> Response {
    response.headers_mut().extend(cookie::DEPARTURE.clear().map(|cookie| (SET_COOKIE, cookie)));
    response
}

/// Handles the callback. A response is valid only in the browser that started the sign-in, and only once.
pub(crate) async fn back(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let (departure, remote) = departed(&visit, Kind::is_oauth).await?;
    Ok(without_departure(Box::pin(answer(&visit, &remote, &departure)).await?))
}

//! `POST /login`.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::Freshness;
use woad_http::metrics::SignInOutcome;
use woad_http::page::{PageCall, PageFault};
use woad_http::{REFUSED_SIGN_IN, Services};
use woad_identity::organisation;
use woad_identity::signin::{Progress, Throttled};
use woad_identity::text;
use zeroize::Zeroizing;

use super::attempt::{NotSignedIn, sign_in};
use super::{Said, draw, go_on};
use crate::error::PageError;
use crate::faults::Faults;
use crate::pending::Onwards;
use crate::visit::Visit;
use crate::{moment, page};

/// Handles the sign-in form. A rejected sign-in gets the same message whatever the reason, which is only logged.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut visit = Visit::new(services, call);
    let (own, onwards) = visit
        .view(Freshness::Local, |view| {
            let onwards =
                visit.call.form.get("continue").map(|text| Onwards::open(view, &visit.call.realm, text)).transpose()?;
            Ok((visit.call.is_own_form(view)?, onwards))
        })
        .await?;
    if matches!(onwards, Some(None)) {
        return Err(visit.fail(PageFault::Stale));
    }
    let onwards = onwards.flatten();
    if let Some(onwards) = &onwards {
        visit.speak(onwards.ui_locales());
    }
    let lang = visit.lang;
    let username = text::trimmed(visit.call.form.get("username").unwrap_or_default()).to_owned();
    let said = Said { username: username.clone(), ..Said::default() };
    if !own {
        // The page was open for too long, or another site sent the form: nothing is checked, and the entered username
        // is kept.
        let refusal = Some(lang.text("shell-expired"));
        return draw(&visit, onwards, Said { status: StatusCode::FORBIDDEN, refusal, ..said }).await;
    }
    if visit.call.form.has("find") {
        let found = visit
            .view(Freshness::Local, |view| organisation::by_domain(view, &visit.call.realm.key, &username))
            .await?;
        if found.is_some() && username.contains('@') {
            return draw(&visit, onwards, said).await;
        }
        let faults = Faults::one("username", lang.text("login-no-organisation"));
        return draw(&visit, onwards, Said { status: StatusCode::BAD_REQUEST, faults, ..said }).await;
    }
    let password = Zeroizing::new(visit.call.form.get("password").unwrap_or_default().to_owned());
    let mut faults = Faults::none();
    if username.is_empty() {
        faults.add("username", lang.text("login-need-username"));
    }
    if password.is_empty() {
        faults.add("password", lang.text("login-need-password"));
    }
    if !faults.is_empty() {
        return draw(&visit, onwards, Said { status: StatusCode::BAD_REQUEST, faults, ..said }).await;
    }

    match sign_in(&visit, &username, password, onwards.as_ref().map(Onwards::text)).await {
        Ok(Ok((token, progress))) => {
            visit.services.metrics.sign_in(match progress {
                Progress::SignedIn(_) => SignInOutcome::SignedIn,
                Progress::Missing(_) => SignInOutcome::Incomplete,
            });
            Ok(go_on(&visit, &token, &progress, onwards.as_ref(), str::to_owned))
        }
        Ok(Err(reason)) => refuse(&visit, onwards, reason, said).await,
        Err(page) => {
            visit.services.metrics.sign_in(SignInOutcome::Unavailable);
            Err(page)
        }
    }
}

/// Renders a rejected sign-in. The message is the same for every reason except throttling, which would be reported with
/// the right password too, and an unavailable identity source.
async fn refuse(
    visit: &Visit,
    onwards: Option<Onwards>,
    reason: NotSignedIn,
    said: Said,
) -> Result<Response, PageError> {
    let lang = visit.lang;
    tracing::info!("@type" = REFUSED_SIGN_IN, category = "AUTHENTICATION", %reason, "sign-in rejected");
    let (status, refusal, outcome) = match reason {
        NotSignedIn::Throttled(Throttled { retry_after }) => {
            (StatusCode::TOO_MANY_REQUESTS, moment::try_later(lang, retry_after), SignInOutcome::Throttled)
        }
        NotSignedIn::ManagerDown => {
            (StatusCode::SERVICE_UNAVAILABLE, lang.text("provider-directory-down"), SignInOutcome::Unavailable)
        }
        NotSignedIn::Refused(_) | NotSignedIn::RealmGone => {
            (StatusCode::FORBIDDEN, lang.text("login-refused"), SignInOutcome::Refused)
        }
    };
    visit.services.metrics.sign_in(outcome);
    let mut response = draw(visit, onwards, Said { status, refusal: Some(refusal), ..said }).await?;
    if let NotSignedIn::Throttled(Throttled { retry_after }) = reason {
        page::retry_after(&mut response, retry_after);
    }
    Ok(response)
}

//! `/login/passkey`: signing in with only a passkey. It has its own page, so that the password page needs no script.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::{Freshness, Read};
use woad_http::metrics::SignInOutcome;
use woad_http::page::{PageCall, PageFault};
use woad_http::{REFUSED_SIGN_IN, Services, cookie};
use woad_identity::factor::{self, RelyingParty};
use woad_identity::obstacle::Obstacle;
use woad_identity::opaque::OpaqueToken;
use woad_identity::presented::Presented;
use woad_identity::refusal::RefusalKind;
use woad_identity::signin::{self, PasskeyRefused, Progress};

use super::passkey_form::{self, Ceremony, Passkeys};
use super::waiting::realm_of;
use crate::error::PageError;
use crate::identity_source::confirm_user;
use crate::pending::Onwards;
use crate::shell::Shell;
use crate::visit::Visit;
use crate::{language, login, page};

#[derive(Template)]
#[template(path = "passkey.html")]
struct PasskeyTemplate {
    shell: Shell,
    refusal: Option<String>,
    csrf: String,
    options: String,
    continuation: Option<String>,
    /// The URL of the password sign-in page.
    login: String,
}

/// Returns whether users of this realm can have passkeys.
pub(crate) fn offered(visit: &Visit, read: &impl Read) -> bool {
    factor::are_available(read) && RelyingParty::of(&visit.call.realm.row).is_some()
}

/// Opens the return target from the query or the form.
async fn onwards(visit: &mut Visit) -> Result<Option<Onwards>, PageError> {
    let (is_offered, onwards) = visit
        .view(Freshness::Local, |view| {
            let text = visit.call.form.get("continue").or_else(|| visit.call.query.get("continue"));
            Ok((offered(visit, view), text.map(|text| Onwards::open(view, &visit.call.realm, text)).transpose()?))
        })
        .await?;
    match onwards {
        _ if !is_offered => Err(visit.fail(PageFault::NotFound)),
        Some(None) => Err(visit.fail(PageFault::Stale)),
        Some(Some(onwards)) => {
            visit.speak(onwards.ui_locales());
            Ok(Some(onwards))
        }
        None => Ok(None),
    }
}

async fn draw(
    visit: &Visit,
    onwards: Option<&Onwards>,
    (status, refusal): (StatusCode, Option<String>),
) -> Result<Response, PageError> {
    let (browser, cookie) = if let Some(browser) = visit.call.browser() {
        (browser, None)
    } else {
        let token = OpaqueToken::from_random(&visit.random()?);
        (token.hash(), cookie::PRE_LOGIN.set(token.reveal(), None))
    };
    let options = match Passkeys::of(visit, Ceremony { browser: &browser, known: &[], new_for: None }, onwards).await? {
        Passkeys::Here(options) => options,
        Passkeys::Elsewhere(login) => return Ok(page::see_other(&login)),
        Passkeys::None => return Err(visit.fail(PageFault::NotFound)),
    };
    let shell = visit.view(Freshness::Local, |view| visit.shell(view)).await?;
    let template = PasskeyTemplate {
        refusal,
        csrf: visit.bind_to(&browser).await?.proof,
        options,
        continuation: onwards.map(|onwards| onwards.text().to_owned()),
        login: onwards.map_or_else(|| "/login".to_owned(), Onwards::login),
        shell: Shell { failed: status.is_client_error(), ..shell },
    };
    let leads_on = onwards.and_then(Onwards::request).is_some_and(|request| request.leads_on);
    let mut response = page::show_with_script(status, &template, leads_on);
    if let Some(cookie) = cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}

/// Handles `GET /login/passkey`. On another of the realm's host names it redirects to the issuer's sign-in page, not to
/// this page there: behind a proxy that rewrites `Host`, that would loop forever.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let mut visit = Visit::new(services, call);
    let onwards = onwards(&mut visit).await?;
    draw(&visit, onwards.as_ref(), (StatusCode::OK, None)).await
}

/// Handles `POST /login/passkey`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut visit = Visit::new(services, call);
    let onwards = onwards(&mut visit).await?;
    let onwards = onwards.as_ref();
    let is_own = visit.view(Freshness::Local, |view| visit.call.is_own_form(view)).await?;
    let Some(browser) = visit.call.browser().filter(|_| is_own) else {
        return draw(&visit, onwards, (StatusCode::FORBIDDEN, Some(visit.lang.text("shell-expired")))).await;
    };
    let assertion = passkey_form::assertion(&visit.call.form);
    let (token, new) = login::new_session(&visit, Vec::new(), onwards.map(Onwards::text))?;
    let (caller, device) = (visit.call.caller(None), visit.call.cookie(cookie::DEVICE));
    let sign_in = visit.transact(|tx| {
        let realm = realm_of(&visit, tx)?;
        signin::with_passkey(tx, &realm, (&assertion, &browser), &new, device, &caller)
    });
    let is_listed = confirm_user(&visit, Presented::Passkey(&assertion)).await?;
    let outcome = if is_listed { sign_in.await? } else { Err(PasskeyRefused::Stopped(Obstacle::Unconfirmed)) };
    match outcome {
        Ok(progress) => {
            visit.services.metrics.sign_in(match progress {
                Progress::SignedIn(_) => SignInOutcome::SignedIn,
                Progress::Missing(_) => SignInOutcome::Incomplete,
            });
            Ok(login::go_on(&visit, &token, &progress, onwards, str::to_owned))
        }
        Err(reason) => {
            tracing::info!("@type" = REFUSED_SIGN_IN, category = "AUTHENTICATION", %reason, "sign-in rejected");
            visit.services.metrics.sign_in(SignInOutcome::Refused);
            login::note(&visit, RefusalKind::SignIn, None);
            let key = match reason {
                PasskeyRefused::Passkey(fault) => passkey_form::message(fault),
                PasskeyRefused::Stopped(_) => "factor-passkey-refused",
            };
            draw(&visit, onwards, (StatusCode::FORBIDDEN, Some(visit.lang.text(key)))).await
        }
    }
}

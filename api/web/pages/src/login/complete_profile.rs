//! `/login/profile`: a user fills in the profile fields that the realm now requires, and continues to their
//! destination.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, TxDecision};
use woad_http::page::{PageCall, PageFault};
use woad_http::{Services, cookie};
use woad_identity::opaque::{OpaqueToken, TokenHash};
use woad_identity::pending::{self, ProfileNotComplete};
use woad_identity::realm::{self, Need, ProfileField};

use super::choose_password::finish;
use crate::error::PageError;
use crate::faults::Faults;
use crate::html::around;
use crate::pending::Onwards;
use crate::profile_page::{self, ProfilePage};
use crate::visit::Visit;
use crate::{language, page, profile_inputs, shell};

/// The pending sign-in in this browser that waits for a complete profile.
struct Waiting {
    token: TokenHash,
    missing: Vec<ProfileField>,
    onwards: Option<Onwards>,
}

async fn waiting(visit: &mut Visit) -> Result<Option<Waiting>, PageError> {
    let presented = visit.call.cookie(cookie::SIGN_IN).and_then(TokenHash::of_presented);
    let Some(token) = presented else { return Ok(None) };
    let found = visit
        .view(Freshness::Linearizable, |view| {
            let Ok(pending) = pending::look(view, &visit.call.realm.key, &token)? else { return Ok(None) };
            let missing = pending::missing_fields(view, &pending)?;
            // An expired return target does not invalidate the sign-in.
            let onwards = Onwards::open(view, &visit.call.realm, &pending.record.going)?;
            Ok((!missing.is_empty()).then_some(Waiting { token, missing, onwards }))
        })
        .await?;
    if let Some(onwards) = found.as_ref().and_then(|waiting| waiting.onwards.as_ref()) {
        visit.speak(onwards.ui_locales());
    }
    Ok(found)
}

async fn draw(
    visit: &Visit,
    waiting: &Waiting,
    said: (StatusCode, Option<String>),
    faults: Faults,
) -> Result<Response, PageError> {
    let (lang, form) = (visit.lang, &visit.call.form);
    let input = |field: &ProfileField| {
        let value = form.get(field.name()).unwrap_or_default().to_owned();
        profile_inputs::input(lang, field, Need::Mandatory, value)
    };
    let request = waiting.onwards.as_ref().and_then(Onwards::request);
    let page = ProfilePage {
        title: "profile-missing-title",
        submit: "profile-go-on",
        words: around(lang, "profile-missing-words", "organisation", &shell::organisation(&visit.call.realm)),
        inputs: waiting.missing.iter().map(input).collect(),
    };
    let binding = (visit.bind_to(&waiting.token).await?, request.is_some_and(|request| request.leads_on));
    profile_page::draw(visit, page, binding, said, faults).await
}

/// Handles `GET /login/profile`. Without a pending sign-in, it redirects to a new one.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let mut visit = Visit::new(services, call);
    match waiting(&mut visit).await? {
        Some(waiting) => draw(&visit, &waiting, (StatusCode::OK, None), Faults::none()).await,
        None => Ok(page::see_other("/login")),
    }
}

/// Handles `POST /login/profile`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut visit = Visit::new(services, call);
    let Some(waiting) = waiting(&mut visit).await? else { return Err(visit.fail(PageFault::Stale)) };
    if !visit.view(Freshness::Local, |view| visit.call.is_own_form_of(view, &waiting.token)).await? {
        let refusal = Some(visit.lang.text("shell-expired"));
        return draw(&visit, &waiting, (StatusCode::FORBIDDEN, refusal), Faults::none()).await;
    }
    let (next, caller) = (OpaqueToken::from_random(&visit.random()?), visit.call.caller(None));
    let value = |field: &ProfileField| visit.call.form.get(field.name()).unwrap_or_default().to_owned();
    let done = visit.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else {
            return Ok(TxDecision::NoWrite(Err(pending::NoPending.into())));
        };
        pending::complete_profile(tx, &realm, &waiting.token, value, next.hash(), &caller)
    });
    match done.await? {
        Ok(()) => finish(&visit, &next, waiting.onwards.as_ref()).await,
        Err(ProfileNotComplete::NoPending(_)) => Err(visit.fail(PageFault::Stale)),
        Err(ProfileNotComplete::Fields(fields)) => {
            let mut faults = Faults::none();
            for (field, invalid) in fields {
                let key = if invalid.is_some() { "register-wrong" } else { "register-needed" };
                faults.add(field.name().to_owned(), visit.lang.text(key));
            }
            draw(&visit, &waiting, (StatusCode::BAD_REQUEST, None), faults).await
        }
    }
}

//! `/login/rules`: a user who has to sign the acceptable use policy does so, and continues to their destination.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, Timestamp};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, cookie};
use woad_identity::access_blocker::AccessBlocker;
use woad_identity::aup::{AcceptableUsePolicy, SignAupError};
use woad_identity::opaque::{OpaqueToken, TokenHash};
use woad_identity::pending::{self, LivePendingSignIn, SignAupStepError};

use super::choose_password::finish;
use crate::aup::{SignAupForm, load_current, parse_version, render};
use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;
use crate::{language, page};

const PATH: &str = "/login/rules";

/// The pending sign-in in this browser that waits for a signature.
struct PendingAupStep {
    token: TokenHash,
    pending: LivePendingSignIn,
    rules: AcceptableUsePolicy,
    onwards: Option<ReturnTarget>,
    now: Timestamp,
}

async fn load_pending_step(visit: &mut PageRequest) -> Result<Option<PendingAupStep>, PageError> {
    let presented = visit.call.cookie(cookie::SIGN_IN).and_then(TokenHash::from_presented);
    let Some(token) = presented else { return Ok(None) };
    let found = visit
        .view(Freshness::Linearizable, |view| {
            let Ok(pending) = pending::validate(view, &visit.call.realm.key, &token)? else { return Ok(None) };
            let aup =
                load_current(view, visit)?.filter(|_| pending.required_action == Some(AccessBlocker::RulesUnsigned));
            let Some(aup) = aup else { return Ok(None) };
            // An expired return target does not invalidate the sign-in.
            let return_target = ReturnTarget::open(view, &visit.call.realm, &pending.record.return_to)?;
            Ok(Some(PendingAupStep {
                token,
                pending,
                rules: aup,
                onwards: return_target,
                now: raft_store_core::Read::now(view),
            }))
        })
        .await?;
    if let Some(return_target) = found.as_ref().and_then(|step| step.onwards.as_ref()) {
        visit.set_language(return_target.ui_locales());
    }
    Ok(found)
}

async fn render_form(
    visit: &PageRequest,
    step: &PendingAupStep,
    status_and_error: (StatusCode, Option<String>),
) -> Result<Response, PageError> {
    let request = step.onwards.as_ref().and_then(ReturnTarget::request);
    let form = SignAupForm {
        // The form is bound to this sign-in, because another user may start one in the same browser.
        csrf: visit.bind_csrf_to(&step.token).await?.proof,
        ..SignAupForm::new(visit.lang, PATH, &step.pending.user.row, &step.rules, step.now)
    };
    render(visit, &step.rules, Ok(form), status_and_error, request.is_some_and(|request| request.redirects_to_client))
        .await
}

/// Handles `GET /login/rules`. Without a sign-in pending at this step, it redirects to a new one.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::handle_switch(&call) {
        return Ok(switched);
    }
    let mut visit = PageRequest::new(services, call);
    match load_pending_step(&mut visit).await? {
        Some(step) => render_form(&visit, &step, (StatusCode::OK, None)).await,
        None => Ok(page::see_other("/login")),
    }
}

/// Handles `POST /login/rules`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut visit = PageRequest::new(services, call);
    let Some(step) = load_pending_step(&mut visit).await? else { return Err(visit.fail(PageErrorKind::Stale)) };
    if !visit.view(Freshness::Local, |view| visit.call.has_valid_csrf_for(view, &step.token)).await? {
        let error = Some(visit.lang.text("shell-expired"));
        return render_form(&visit, &step, (StatusCode::FORBIDDEN, error)).await;
    }
    let version = parse_version(&visit)?;
    let (next_token, caller) = (OpaqueToken::from_random(&visit.random()?), visit.call.caller(None));
    let (realm, token) = (&visit.call.realm.key, &step.token);
    let signed = visit.transact(|tx| pending::sign_aup(tx, realm, token, version, next_token.hash(), &caller)).await?;
    match signed {
        Ok(()) => finish(&visit, &next_token, step.onwards.as_ref()).await,
        Err(SignAupStepError::SigningFailed(SignAupError::VersionChanged)) => {
            let error = Some(visit.lang.text("rules-changed"));
            render_form(&visit, &step, (StatusCode::CONFLICT, error)).await
        }
        Err(_) => Err(visit.fail(PageErrorKind::Stale)),
    }
}

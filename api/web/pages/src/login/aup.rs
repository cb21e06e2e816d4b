//! `/login/rules`: a user who has to sign the acceptable use policy does so, and continues to their destination.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, Timestamp};
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::authentication::required_action::{self, SignAupStepError};
use woad_identity::lifecycle::aup::{AcceptableUsePolicy, SignAupError};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::users::access_blocker::AccessBlocker;

use super::choose_password::finish;
use super::pending_step::PendingStep;
use crate::aup::{SignAupForm, load_current, parse_version, render};
use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;
use crate::{language_switcher, page};

const PATH: &str = "/login/rules";

/// A pending sign-in that waits for a signature, with the policy and the current time.
type PendingAupStep = PendingStep<(AcceptableUsePolicy, Timestamp)>;

async fn load_pending_step(page_request: &mut PageRequest) -> Result<Option<PendingAupStep>, PageError> {
    PendingStep::load(page_request, |view, page_request, pending| {
        let aup =
            load_current(view, page_request)?.filter(|_| pending.required_action == Some(AccessBlocker::AupUnsigned));
        Ok(aup.map(|aup| (aup, raft_store_core::Read::now(view))))
    })
    .await
}

async fn render_form(
    page_request: &PageRequest,
    step: &PendingAupStep,
    status: StatusCode,
    error: Option<String>,
) -> Result<Response, PageError> {
    let request = step.next.as_ref().and_then(ReturnTarget::request);
    let (aup, now) = &step.details;
    let form = SignAupForm {
        // The form is bound to this sign-in, because another user may start one in the same browser.
        csrf: page_request.bind_csrf_to(&step.token).await?.token,
        restart_url: Some(step.restart_url()),
        ..SignAupForm::new(page_request.lang, PATH, &step.pending.user.row, aup, *now)
    };
    render(page_request, aup, Ok(form), status, error, request.is_some_and(|request| request.redirects_to_client)).await
}

/// Handles `GET /login/rules`. Without a sign-in pending at this step, it redirects to a new one.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let mut page_request = PageRequest::new(services, call);
    match load_pending_step(&mut page_request).await? {
        Some(step) => render_form(&page_request, &step, StatusCode::OK, None).await,
        None => Ok(page::see_other("/login")),
    }
}

/// Handles `POST /login/rules`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut page_request = PageRequest::new(services, call);
    let Some(step) = load_pending_step(&mut page_request).await? else {
        return Err(page_request.fail(PageErrorKind::Stale));
    };
    if !page_request.view(Freshness::Local, |view| page_request.call.has_valid_csrf_for(view, &step.token)).await? {
        let error = Some(page_request.lang.text("common-expired"));
        return render_form(&page_request, &step, StatusCode::FORBIDDEN, error).await;
    }
    let version = parse_version(&page_request)?;
    let next_token = OpaqueToken::from_random(&page_request.random()?);
    let caller = page_request.call.caller(None);
    let realm = &page_request.call.realm.key;
    let token = &step.token;
    let signed = page_request
        .transact(|tx| required_action::sign_aup(tx, realm, token, version, next_token.hash(), &caller))
        .await?;
    match signed {
        Ok(()) => finish(&page_request, &next_token, step.next.as_ref()).await,
        Err(SignAupStepError::SigningFailed(SignAupError::VersionChanged)) => {
            let error = Some(page_request.lang.text("aup-changed"));
            render_form(&page_request, &step, StatusCode::CONFLICT, error).await
        }
        Err(_) => Err(page_request.fail(PageErrorKind::Stale)),
    }
}

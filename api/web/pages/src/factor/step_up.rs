//! Step-up authentication: a user with a session presents or adds a second factor. This starts a sign-in that inherits
//! what the session has already verified.

use axum::response::Response;
use raft_store_core::Freshness;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::authentication::required_action::{self, SignInPurpose, StepUpError};
use woad_identity::authentication::signin::SignInProgress;
use woad_identity::opaque_token::OpaqueToken;
use woad_ui::login_redirect::REAUTHENTICATION_URL;

use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;
use crate::{login, page};

/// Returns the URL at which the user presents a second factor before continuing to this continuation's target.
pub(crate) fn page_url(continuation: &str) -> String {
    format!("/login/step-up?continue={continuation}")
}

/// Handles `GET /login/step-up`.
pub(crate) async fn step_up(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let continuation = page_request.call.query.get("continue").unwrap_or_default();
    start_sign_in(&page_request, continuation, SignInPurpose::SecondFactor).await
}

/// Handles `GET /account/factors/add`.
pub(crate) async fn begin_enrolment(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let continuation = create_continuation(&page_request, "/account?done=factor").await?;
    start_sign_in(&page_request, &continuation, SignInPurpose::NewFactor).await
}

async fn create_continuation(page_request: &PageRequest, path: &str) -> Result<String, PageError> {
    page_request
        .view(Freshness::Local, |view| ReturnTarget::create_page_continuation(view, &page_request.call.realm.key, path))
        .await
}

async fn start_sign_in(
    page_request: &PageRequest,
    continuation: &str,
    purpose: SignInPurpose,
) -> Result<Response, PageError> {
    let realm = &page_request.call.realm;
    let return_target =
        page_request.view(Freshness::Local, |view| ReturnTarget::open(view, realm, continuation)).await?;
    let return_target = return_target.ok_or_else(|| page_request.fail(PageErrorKind::Stale))?;
    let token = OpaqueToken::from_random(&page_request.random()?);
    let result = match &page_request.call.session {
        Some(session) => {
            page_request
                .transact(|tx| required_action::step_up(tx, &realm.key, session, purpose, continuation, token.hash()))
                .await?
        }
        None => Err(StepUpError::ReauthenticationRequired),
    };
    match result {
        Ok(missing) => Ok(login::redirect_after_login(
            page_request,
            &token,
            &SignInProgress::ActionRequired(missing),
            None,
            str::to_owned,
        )),
        Err(StepUpError::AlreadyMultiFactor) => Ok(page::see_other(&return_target.url())),
        Err(StepUpError::UpgradeNotFinalised) => Err(page_request.fail(PageErrorKind::NotFound)),
        Err(StepUpError::ReauthenticationRequired) => {
            let return_to = match purpose {
                SignInPurpose::NewFactor => create_continuation(page_request, "/account/factors/add").await?,
                SignInPurpose::Session | SignInPurpose::SecondFactor => continuation.to_owned(),
            };
            Ok(page::see_other(&format!("{REAUTHENTICATION_URL}&continue={return_to}")))
        }
    }
}

//! `/login/password`: a user with a temporary password chooses a new one, and continues to their destination.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, Revision, TxDecision};
use woad_http::metrics::SignInOutcome;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, cookie};
use woad_identity::authentication::password::PasswordHash;
use woad_identity::authentication::required_action::{self, ChosenPassword};
use woad_identity::authentication::signin::SignInProgress;
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::realms::realm;

use super::pending_step::PendingStep;
use super::{new_session, redirect_after_login, url_after_password_change};
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::message_with_two_texts;
use crate::new_password::PasswordPrompt;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;
use crate::{language, layout, new_password, page};

/// A pending sign-in that waits for a new password, with the temporary password.
type PendingPasswordStep = PendingStep<(PasswordHash, Revision)>;

async fn load_pending_step(visit: &mut PageRequest) -> Result<Option<PendingPasswordStep>, PageError> {
    PendingStep::load(visit, |view, _, pending| required_action::load_temporary_password(view, pending)).await
}

async fn render(
    visit: &PageRequest,
    step: &PendingPasswordStep,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let user_name = &step.pending.user.row.user_name;
    let organisation = layout::organisation_name(&visit.call.realm);
    let request = step.next.as_ref().and_then(ReturnTarget::request);
    let prompt = PasswordPrompt {
        title: "login-choose-title",
        text: message_with_two_texts(
            visit.lang,
            "login-choose-text",
            ("user", user_name),
            ("organisation", &organisation),
        ),
        user_name,
        redirects_to_client: request.is_some_and(|request| request.redirects_to_client),
        sign_in: Some(&step.token),
    };
    new_password::render(visit, prompt, status, error, errors).await
}

/// Handles `GET /login/password`. Without a pending sign-in, it redirects to a new one.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::handle_switch(&call) {
        return Ok(switched);
    }
    let mut visit = PageRequest::new(services, call);
    match load_pending_step(&mut visit).await? {
        Some(step) => render(&visit, &step, StatusCode::OK, None, FormErrors::empty()).await,
        None => Ok(page::see_other("/login")),
    }
}

/// Handles `POST /login/password`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut visit = PageRequest::new(services, call);
    let Some(step) = load_pending_step(&mut visit).await? else { return Err(visit.fail(PageErrorKind::Stale)) };
    if !visit.view(Freshness::Local, |view| visit.call.has_valid_csrf_for(view, &step.token)).await? {
        let error = Some(visit.lang.text("shell-expired"));
        return render(&visit, &step, StatusCode::FORBIDDEN, error, FormErrors::empty()).await;
    }
    let reject = async |errors| render(&visit, &step, StatusCode::BAD_REQUEST, None, errors).await;
    let new = match new_password::validate_form(&visit, &step.pending.user.row, FormErrors::empty()) {
        Ok(new) => new,
        Err(errors) => return reject(errors).await,
    };
    let (temporary, replaced_revision) = step.details.clone();
    if let Some(errors) = new_password::check_differs_from_temporary(&visit, temporary, &new).await? {
        return reject(errors).await;
    }
    let chosen = ChosenPassword { hash: new_password::hash(&visit, new).await?, replaces_revision: replaced_revision };
    let next_token = OpaqueToken::from_random(&visit.random()?);
    let caller = visit.call.caller(None);
    let realm = &visit.call.realm.key;
    let token = &step.token;
    let set = visit
        .transact(|tx| required_action::choose_password(tx, realm, token, &chosen, next_token.hash(), &caller))
        .await?;
    set.map_err(|_| visit.fail(PageErrorKind::Stale))?;
    let finished = finish(&visit, &next_token, step.next.as_ref()).await;
    Ok(finished.unwrap_or_else(|_| sign_in_again(&step)))
}

/// Redirects to the sign-in page when the new password is set but there is no session. The user signs in with it and
/// continues from there.
fn sign_in_again(step: &PendingPasswordStep) -> Response {
    let login = url_after_password_change(&step.pending.user.row.user_name);
    page::see_other(&match &step.next {
        Some(return_target) => format!("{login}&continue={}", return_target.continuation()),
        None => login,
    })
}

/// Signs the user in, or redirects them to the next step.
pub(crate) async fn finish(
    visit: &PageRequest,
    pending: &OpaqueToken,
    return_target: Option<&ReturnTarget>,
) -> Result<Response, PageError> {
    let (token, new) = new_session(visit, Vec::new(), None)?;
    let caller = visit.call.caller(None);
    let device = visit.call.cookie(cookie::DEVICE);
    let result = visit.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(required_action::finish(tx, &realm, &pending.hash(), &new, device, &caller)?.map(Result::ok))
    });
    let progress = result.await?.ok_or_else(|| visit.fail(PageErrorKind::Stale))?;
    let token = match progress {
        SignInProgress::SignedIn(_) => {
            visit.services.metrics.record_sign_in(SignInOutcome::SignedIn);
            &token
        }
        SignInProgress::ActionRequired(_) => pending,
    };
    Ok(redirect_after_login(visit, token, &progress, return_target, str::to_owned))
}

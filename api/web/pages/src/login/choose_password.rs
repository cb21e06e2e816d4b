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
use super::show::redirect_after_password_change;
use super::{new_session, redirect_after_login};
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::message_with_two_texts;
use crate::new_password::PasswordPrompt;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;
use crate::{language_switcher, layout, new_password, page};

/// A pending sign-in that waits for a new password, with the temporary password.
type PendingPasswordStep = PendingStep<(PasswordHash, Revision)>;

async fn load_pending_step(page_request: &mut PageRequest) -> Result<Option<PendingPasswordStep>, PageError> {
    PendingStep::load(page_request, |view, _, pending| required_action::load_temporary_password(view, pending)).await
}

async fn render(
    page_request: &PageRequest,
    step: &PendingPasswordStep,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let user_name = &step.pending.user.row.user_name;
    let organisation = layout::organisation_name(&page_request.call.realm);
    let request = step.next.as_ref().and_then(ReturnTarget::request);
    let prompt = PasswordPrompt {
        title: "login-choose-title",
        text: message_with_two_texts(
            page_request.lang,
            "login-choose-text",
            ("user", user_name),
            ("organisation", &organisation),
        ),
        user_name,
        redirects_to_client: request.is_some_and(|request| request.redirects_to_client),
        sign_in: Some(&step.token),
    };
    new_password::render(page_request, prompt, status, error, errors).await
}

/// Handles `GET /login/password`. Without a pending sign-in, it redirects to a new one.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let mut page_request = PageRequest::new(services, call);
    match load_pending_step(&mut page_request).await? {
        Some(step) => render(&page_request, &step, StatusCode::OK, None, FormErrors::empty()).await,
        None => Ok(page::see_other("/login")),
    }
}

/// Handles `POST /login/password`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut page_request = PageRequest::new(services, call);
    let Some(step) = load_pending_step(&mut page_request).await? else {
        return Err(page_request.fail(PageErrorKind::Stale));
    };
    if !page_request.view(Freshness::Local, |view| page_request.call.has_valid_csrf_for(view, &step.token)).await? {
        let error = Some(page_request.lang.text("common-expired"));
        return render(&page_request, &step, StatusCode::FORBIDDEN, error, FormErrors::empty()).await;
    }
    let reject = async |errors| render(&page_request, &step, StatusCode::BAD_REQUEST, None, errors).await;
    let new = match new_password::validate_form(&page_request, &step.pending.user.row, FormErrors::empty()) {
        Ok(new) => new,
        Err(errors) => return reject(errors).await,
    };
    let (temporary, replaced_revision) = step.details.clone();
    if let Some(errors) = new_password::check_differs_from_temporary(&page_request, temporary, &new).await? {
        return reject(errors).await;
    }
    let chosen =
        ChosenPassword { hash: new_password::hash(&page_request, new).await?, replaces_revision: replaced_revision };
    let next_token = OpaqueToken::from_random(&page_request.random()?);
    let caller = page_request.call.caller(None);
    let realm = &page_request.call.realm.key;
    let token = &step.token;
    let set = page_request
        .transact(|tx| required_action::choose_password(tx, realm, token, &chosen, next_token.hash(), &caller))
        .await?;
    set.map_err(|_| page_request.fail(PageErrorKind::Stale))?;
    let finished = finish(&page_request, &next_token, step.next.as_ref()).await;
    Ok(finished
        .unwrap_or_else(|_| redirect_after_password_change(&step.pending.user.row.user_name, step.next.as_ref())))
}

/// Signs the user in, or redirects them to the next step.
pub(crate) async fn finish(
    page_request: &PageRequest,
    pending: &OpaqueToken,
    return_target: Option<&ReturnTarget>,
) -> Result<Response, PageError> {
    let (token, new) = new_session(page_request, Vec::new(), return_target)?;
    let caller = page_request.call.caller(None);
    let device = page_request.call.cookie(cookie::DEVICE);
    let result = page_request.transact(|tx| {
        let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(required_action::finish(tx, &realm, &pending.hash(), &new, device, &caller)?.map(Result::ok))
    });
    let progress = result.await?.ok_or_else(|| page_request.fail(PageErrorKind::Stale))?;
    let token = match progress {
        SignInProgress::SignedIn(_) => {
            page_request.services.metrics.record_sign_in(SignInOutcome::SignedIn);
            &token
        }
        SignInProgress::ActionRequired(_) => pending,
    };
    Ok(redirect_after_login(page_request, token, &progress, return_target, str::to_owned).await)
}

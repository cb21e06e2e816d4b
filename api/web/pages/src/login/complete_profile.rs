//! `/login/profile`: a user fills in the profile fields that the realm now requires, and continues to their
//! destination.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, TxDecision};
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::authentication::required_action::{self, CompleteProfileError};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::realms::realm::{self, FieldRequirement, ProfileField};

use super::choose_password::finish;
use super::pending_step::PendingStep;
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::message_with_text;
use crate::page_request::PageRequest;
use crate::profile_page::{self, ProfilePageContent};
use crate::return_target::ReturnTarget;
use crate::{language_switcher, layout, page, profile_inputs};

/// A pending sign-in that waits for a complete profile, with the missing fields.
type PendingProfileStep = PendingStep<Vec<ProfileField>>;

async fn load_pending_step(page_request: &mut PageRequest) -> Result<Option<PendingProfileStep>, PageError> {
    PendingStep::load(page_request, |view, _, pending| {
        Ok(Some(required_action::missing_fields(view, pending)?).filter(|missing| !missing.is_empty()))
    })
    .await
}

async fn render(
    page_request: &PageRequest,
    step: &PendingProfileStep,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let form = &page_request.call.form;
    let build_field_input = |field: &ProfileField| {
        let value = form.get(field.name()).unwrap_or_default().to_owned();
        profile_inputs::build_input(lang, field, FieldRequirement::Mandatory, value)
    };
    let request = step.next.as_ref().and_then(ReturnTarget::request);
    let page = ProfilePageContent {
        title: "profile-missing-title",
        submit: "profile-resume",
        text: message_with_text(
            lang,
            "profile-missing-text",
            "organisation",
            &layout::organisation_name(&page_request.call.realm),
        ),
        inputs: step.details.iter().map(build_field_input).collect(),
        restart_url: Some(step.restart_url()),
    };
    let binding = page_request.bind_csrf_to(&step.token).await?;
    let redirects_to_client = request.is_some_and(|request| request.redirects_to_client);
    profile_page::render(page_request, page, binding, redirects_to_client, status, error, errors).await
}

/// Handles `GET /login/profile`. Without a pending sign-in, it redirects to a new one.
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

/// Handles `POST /login/profile`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut page_request = PageRequest::new(services, call);
    let Some(step) = load_pending_step(&mut page_request).await? else {
        return Err(page_request.fail(PageErrorKind::Stale));
    };
    if !page_request.view(Freshness::Local, |view| page_request.call.has_valid_csrf_for(view, &step.token)).await? {
        let error = Some(page_request.lang.text("common-expired"));
        return render(&page_request, &step, StatusCode::FORBIDDEN, error, FormErrors::empty()).await;
    }
    let next_token = OpaqueToken::from_random(&page_request.random()?);
    let caller = page_request.call.caller(None);
    let field_value = |field: &ProfileField| page_request.call.form.get(field.name()).unwrap_or_default().to_owned();
    let result = page_request.transact(|tx| {
        let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else {
            return Ok(TxDecision::NoWrite(Err(required_action::InvalidPendingSignInError.into())));
        };
        required_action::complete_profile(tx, &realm, &step.token, field_value, next_token.hash(), &caller)
    });
    match result.await? {
        Ok(()) => finish(&page_request, &next_token, step.next.as_ref()).await,
        Err(CompleteProfileError::InvalidSignIn(_)) => Err(page_request.fail(PageErrorKind::Stale)),
        Err(CompleteProfileError::InvalidFields(fields)) => {
            let mut errors = FormErrors::empty();
            for (field, invalid) in fields {
                let key = if invalid.is_some() { "register-wrong" } else { "register-needed" };
                errors.push(field.name().to_owned(), page_request.lang.text(key));
            }
            render(&page_request, &step, StatusCode::BAD_REQUEST, None, errors).await
        }
    }
}

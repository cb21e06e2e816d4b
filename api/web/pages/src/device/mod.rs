//! `/device` (RFC 8628 §3.3): users enter the code that a device displays, and allow or deny it access.
//!
//! A user who is not signed in signs in first, and the code is carried along. The code and the link lead to the same
//! page. Opening that page grants nothing: that requires submitting a form, which states the code it is for.

mod approve;
mod show;
mod verify;

pub(crate) use approve::submit as approve;
pub(crate) use show::show;
pub(crate) use verify::submit as verify;
pub(crate) use woad_ui::language_switcher::device_page_url as page_url;

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, StoredRecord, Tx, TxDecision};
use woad_http::DeviceCodeStep;
use woad_http::page::PageErrorKind;
use woad_identity::access::ClientAccessDenial;
use woad_identity::authentication::continuation::{self, ContinuationKind};
use woad_identity::authentication::session::LiveSession;
use woad_identity::authentication::signin::ThrottledError;
use woad_identity::protocols::oauth::authorize::AuthorizeError;
use woad_identity::protocols::oauth::device::UserCodeError;
use woad_identity::realms::realm::{self, Realms};
use woad_identity::{Caller, TxResult};

use crate::access_denied::AccessDeniedPage;
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::layout::PageLayout;
use crate::page_request::PageRequest;
use crate::switch_user::SwitchUserForm;
use crate::{aup, factor, page, time_format};

/// The maximum number of characters kept from the entered code; anything longer is not a code.
const MAX_CODE_CHARS: usize = 64;

#[derive(Template)]
#[template(path = "device.html")]
struct DeviceCodeEntryPage {
    layout: PageLayout,
    error: Option<String>,
    errors: FormErrors,
    csrf: String,
    user_code: String,
    switch_user: SwitchUserForm,
}

/// Trims and truncates the entered code.
fn truncate_code(entered: &str) -> String {
    entered.trim().chars().take(MAX_CODE_CHARS).collect()
}

/// Runs a signed-in user's action in one transaction.
async fn transact_as_user<T: Send>(
    page_request: &PageRequest,
    mut action: impl FnMut(&mut Tx<'_>, &StoredRecord<Realms>, &LiveSession, &Caller) -> TxResult<T, UserCodeError> + Send,
) -> Result<Result<T, UserCodeError>, PageError> {
    let result = page_request.transact(|tx| {
        let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else {
            return Ok(TxDecision::NoWrite(Err(UserCodeError::ClientUnavailable)));
        };
        let Some(session) = page_request.session(tx)? else {
            return Ok(TxDecision::NoWrite(Err(UserCodeError::LoginRequired)));
        };
        let caller = page_request.call.caller(Some(&session));
        action(tx, &realm, &session, &caller)
    });
    result.await
}

/// Creates a continuation that carries a code through the sign-in page.
async fn create_continuation(page_request: &PageRequest, entered: &str) -> Result<String, PageError> {
    let realm = &page_request.call.realm.key;
    page_request
        .view(Freshness::Local, |view| continuation::sign(view, realm, ContinuationKind::UserCode, entered.as_bytes()))
        .await
}

async fn redirect_to_login(page_request: &PageRequest, entered: &str) -> Result<Response, PageError> {
    Ok(page::see_other(&format!("/login?continue={}", create_continuation(page_request, entered).await?)))
}

/// Builds the switch-user form, after which the other user returns with the same code.
async fn switch_user_form(
    page_request: &PageRequest,
    session: &LiveSession,
    entered: &str,
) -> Result<SwitchUserForm, PageError> {
    Ok(SwitchUserForm::new(page_request.lang, session, create_continuation(page_request, entered).await?))
}

/// Renders the page on which a code is entered.
async fn render_code_entry(
    page_request: &PageRequest,
    status: StatusCode,
    entered: &str,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let session = page_request.view(Freshness::Linearizable, |view| page_request.session(view)).await?;
    let Some(session) = session else { return redirect_to_login(page_request, entered).await };
    let layout = page_request.view(Freshness::Local, |view| page_request.layout(view)).await?;
    let template = DeviceCodeEntryPage {
        error,
        errors,
        csrf: page_request.bind_csrf().await?.token,
        user_code: entered.to_owned(),
        switch_user: switch_user_form(page_request, &session, entered).await?,
        layout: PageLayout { failed: status.is_client_error(), ..layout },
    };
    Ok(page::render(status, &template))
}

async fn render_access_denied(
    page_request: &PageRequest,
    entered: &str,
    denial: &ClientAccessDenial,
) -> Result<Response, PageError> {
    let continuation = create_continuation(page_request, entered).await?;
    let template = page_request.view(Freshness::Linearizable, |view| {
        let Some(session) = page_request.session(view)? else { return Ok(None) };
        AccessDeniedPage::build(page_request, view, denial, &session, &continuation, Some(entered)).map(Some)
    });
    let Some(template) = template.await? else { return redirect_to_login(page_request, entered).await };
    Ok(page::render(StatusCode::FORBIDDEN, &template))
}

/// Builds the response when the user cannot be asked about a code: a redirect to sign in first, or the error and a form
/// for another code.
async fn handle_user_code_error(
    page_request: &PageRequest,
    entered: &str,
    failure: UserCodeError,
) -> Result<Response, PageError> {
    tracing::info!(reason = %failure, "user code not accepted");
    let lang = page_request.lang;
    let (status, key) = match failure {
        UserCodeError::LoginRequired => return redirect_to_login(page_request, entered).await,
        UserCodeError::ScopesChanged => return Err(page_request.fail(PageErrorKind::Stale)),
        UserCodeError::Throttled(ThrottledError { retry_after }) => {
            page_request.services.metrics.record_device_code(DeviceCodeStep::Throttled);
            let error = Some(time_format::try_later_message(lang, retry_after));
            let status = StatusCode::TOO_MANY_REQUESTS;
            let mut response = render_code_entry(page_request, status, entered, error, FormErrors::empty()).await?;
            page::set_retry_after(&mut response, retry_after);
            return Ok(response);
        }
        UserCodeError::NotFound => {
            page_request.services.metrics.record_device_code(DeviceCodeStep::Unknown);
            let errors = FormErrors::single("user_code", lang.text("device-unknown"));
            return render_code_entry(page_request, StatusCode::BAD_REQUEST, entered, None, errors).await;
        }
        UserCodeError::Expired => (StatusCode::GONE, "device-expired"),
        UserCodeError::AlreadyDecided => (StatusCode::GONE, "device-answered"),
        UserCodeError::ClientUnavailable => (StatusCode::BAD_REQUEST, "device-no-client"),
        UserCodeError::Denied(AuthorizeError::AupUnsigned) => {
            let continuation = create_continuation(page_request, entered).await?;
            return Ok(page::see_other(&aup::page_url(Some(&continuation))));
        }
        UserCodeError::Denied(AuthorizeError::SecondFactorRequired(_)) => {
            return Ok(page::see_other(&factor::step_up_url(&create_continuation(page_request, entered).await?)));
        }
        UserCodeError::Denied(AuthorizeError::ClientAccessDenied(denial)) => {
            return render_access_denied(page_request, entered, &denial).await;
        }
        UserCodeError::Denied(_) => (StatusCode::FORBIDDEN, "device-rejected"),
    };
    render_code_entry(page_request, status, "", Some(lang.text(key)), FormErrors::empty()).await
}

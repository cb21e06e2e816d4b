//! Step-up authentication: a user with a session presents or adds a second factor. This starts a sign-in that inherits
//! what the session has already verified.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Freshness, Read};
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::authentication::required_action::{self, SignInPurpose, StepUpError};
use woad_identity::authentication::signin::SignInProgress;
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::users::access_blocker::AccessBlocker;
use woad_identity_sources::SourceConfig;
use woad_identity_sources::oidc_upstream::can_request_mfa;
use woad_ui::login_redirect::REAUTHENTICATION_URL;

use crate::error::PageError;
use crate::html::plain;
use crate::login::provider::start::{MFA, repeat_url};
use crate::message::{self, PageMessage};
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
    start_sign_in(&page_request, continuation, SignInPurpose::SecondFactor, "").await
}

/// Handles `GET /account/factors/add`.
pub(crate) async fn begin_enrolment(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let continuation = create_continuation(&page_request, "/account/security?done=factor").await?;
    start_sign_in(&page_request, &continuation, SignInPurpose::NewFactor, "").await
}

async fn create_continuation(page_request: &PageRequest, path: &str) -> Result<String, PageError> {
    page_request
        .view(Freshness::Local, |view| ReturnTarget::create_page_continuation(view, &page_request.call.realm.key, path))
        .await
}

/// Returns the session's provider, if it can provide a second factor and has not been asked for one. The second value
/// is the entity ID of the session's SAML IdP, or empty.
fn find_mfa_provider(
    page_request: &PageRequest,
    read: &dyn Read,
) -> Result<Option<(SourceConfig, String)>, AbortError> {
    let Some(session) = page_request.session(read)? else { return Ok(None) };
    let Some(upstream) = session.upstream().filter(|upstream| !upstream.mfa_requested) else { return Ok(None) };
    let idp_session = session.record().idp_session.as_ref().filter(|idp| idp.source == upstream.source);
    let entity_id = idp_session.map_or_default(|idp| idp.idp_entity_id.clone());
    let providers = SourceConfig::list_providers(read, &page_request.call.realm.key)?;
    let source = providers.into_iter().find(|source| source.id.as_str() == upstream.source && can_request_mfa(source));
    Ok(source.map(|source| (source, entity_id)))
}

/// Stores a pending sign-in for the session under `token`, and returns what the user still has to do.
async fn store_sign_in(
    page_request: &PageRequest,
    token: &OpaqueToken,
    continuation: &str,
    purpose: SignInPurpose,
) -> Result<Result<AccessBlocker, StepUpError>, PageError> {
    let Some(session) = &page_request.call.session else { return Ok(Err(StepUpError::ReauthenticationRequired)) };
    let realm = &page_request.call.realm.key;
    page_request.transact(|tx| required_action::step_up(tx, realm, session, purpose, continuation, token.hash())).await
}

/// Lets the user add a second factor here, after their provider has failed to supply one. Returns `None` if the session
/// does not allow that.
pub(crate) async fn fall_back_to_enrolment(
    page_request: &PageRequest,
    continuation: &str,
) -> Result<Option<Response>, PageError> {
    let token = OpaqueToken::from_random(&page_request.random()?);
    let result = store_sign_in(page_request, &token, continuation, SignInPurpose::SecondFactor).await?;
    let Ok(missing @ AccessBlocker::FactorMissing) = result else { return Ok(None) };
    let progress = SignInProgress::ActionRequired(missing);
    Ok(Some(login::redirect_after_login(page_request, &token, &progress, None, str::to_owned).await))
}

/// Starts the sign-in and redirects to its first step, whose URL gets `query` appended.
pub(super) async fn start_sign_in(
    page_request: &PageRequest,
    continuation: &str,
    purpose: SignInPurpose,
    query: &str,
) -> Result<Response, PageError> {
    let realm = &page_request.call.realm;
    let return_target =
        page_request.view(Freshness::Local, |view| ReturnTarget::open(view, realm, continuation)).await?;
    let return_target = return_target.ok_or_else(|| page_request.fail(PageErrorKind::Stale))?;
    let token = OpaqueToken::from_random(&page_request.random()?);
    let result = store_sign_in(page_request, &token, continuation, purpose).await?;
    let lacks_factor = matches!(result, Ok(AccessBlocker::FactorMissing) | Err(StepUpError::ReauthenticationRequired));
    if lacks_factor
        && purpose == SignInPurpose::SecondFactor
        && let Some((source, idp)) =
            page_request.view(Freshness::Local, |view| find_mfa_provider(page_request, view)).await?
    {
        // This is a page, because a form may have led here, and browsers do not let our forms redirect to other sites.
        let text = |key| page_request.lang.with(key, "provider", source.display_name());
        let message = PageMessage {
            title: page_request.lang.text("provider-mfa-title"),
            text: vec![plain(&text("provider-mfa"))],
            next: Some((repeat_url(&source, &idp, continuation, &[MFA]), text("provider-sign-in"))),
        };
        return message::render(page_request, StatusCode::OK, message).await;
    }
    match result {
        Ok(missing) => Ok(login::redirect_after_login(
            page_request,
            &token,
            &SignInProgress::ActionRequired(missing),
            None,
            |path| format!("{path}{query}"),
        )
        .await),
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

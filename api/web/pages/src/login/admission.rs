//! `/login/check`: the step of a sign-in that asks the realm's hooks or shows why a rule denies the user.

use axum::response::Response;
use http::header::{REFRESH, SET_COOKIE};
use http::{HeaderValue, StatusCode};
use raft_store_core::TxDecision;
use woad_connectors::hooks::{HookClient, HookRejection};
use woad_http::metrics::SignInOutcome;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, UnavailableError, cookie};
use woad_identity::authentication::hook::{ExternalStep, HookQuery};
use woad_identity::authentication::required_action::{self, AdmissionStep, PassHooksError};
use woad_identity::authentication::sign_in_rule::{RuleDecision, RuleOutcome};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::realms::realm;
use woad_identity::tokens::discovery::endpoint_url;

use super::choose_password::finish;
use super::pending_step::PendingStep;
use super::required_action_path;
use crate::error::PageError;
use crate::html::plain;
use crate::message::{self, PageMessage};
use crate::page;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;

pub(super) const PATH: &str = "/login/check";

type PendingAdmission = PendingStep<AdmissionStep>;

/// Shows a denial with the message of its rule or hook, or with a general one if that is empty.
async fn render_denial(page_request: &PageRequest, text: &str, login_url: String) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let message = PageMessage {
        title: lang.text("admission-denied-title"),
        text: vec![plain(&if text.is_empty() { lang.text("admission-denied") } else { text.to_owned() })],
        next: Some((login_url, lang.text("admission-restart"))),
    };
    message::render(page_request, StatusCode::FORBIDDEN, message).await
}

/// Shows why hooks do not let a user sign in or register. After a failure, the user can retry.
pub(crate) async fn render_hook_rejection(
    page_request: &PageRequest,
    rejection: HookRejection,
    restart_url: String,
) -> Result<Response, PageError> {
    match rejection {
        HookRejection::Denied(text) => render_denial(page_request, &text, restart_url).await,
        HookRejection::Store(error) => Err(page_request.store_error(error)),
        HookRejection::Failed | HookRejection::BrowserRequired => Err(page_request.unavailable(UnavailableError::HOOK)),
    }
}

async fn discard(page_request: &PageRequest, step: &PendingAdmission) -> Result<(), PageError> {
    page_request.services.metrics.record_sign_in(SignInOutcome::Rejected);
    page_request.transact(|tx| required_action::discard(tx, &page_request.call.realm.key, &step.token)).await
}

async fn deny_by_rule(
    page_request: &PageRequest,
    step: &PendingAdmission,
    decision: &RuleDecision,
) -> Result<Response, PageError> {
    let (call, client) = (&page_request.call, step.next.as_ref().and_then(ReturnTarget::client_id));
    page_request.services.record_rule_denial(&call.realm.key, decision, client, call.context.client_ip());
    discard(page_request, step).await?;
    let text = if decision.outcome == RuleOutcome::Denied { decision.message.as_str() } else { "" };
    render_denial(page_request, text, step.restart_url()).await
}

/// Sends the browser to a hook's external step. This is a page with a `Refresh` header, because browsers do not let our
/// forms redirect to other sites.
async fn leave_for_step(page_request: &PageRequest, url: String, pending: &OpaqueToken) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let refresh = HeaderValue::from_str(&format!("0; url={url}"));
    let message = PageMessage {
        title: lang.text("admission-step-title"),
        text: vec![plain(&lang.text("admission-step"))],
        next: Some((url, lang.text("common-return"))),
    };
    let mut response = message::render(page_request, StatusCode::OK, message).await?;
    response.headers_mut().extend(refresh.map(|refresh| (REFRESH, refresh)));
    response.headers_mut().extend(cookie::SIGN_IN.set(pending.reveal(), None).map(|cookie| (SET_COOKIE, cookie)));
    Ok(response)
}

async fn ask_hooks(
    page_request: &PageRequest,
    step: &PendingAdmission,
    query: &HookQuery,
) -> Result<Response, PageError> {
    let call = &page_request.call;
    let presented_state = call.query.get("state").unwrap_or_default();
    let returning_hook = step.pending.find_returning_hook(presented_state);
    let state = OpaqueToken::from_random(&page_request.random()?);
    let [return_url, used_return_url] = [state.reveal(), presented_state]
        .map(|state| endpoint_url(&call.realm.row.issuer, &format!("{PATH}?state={state}")));
    let find_step = |hook: &str| {
        Some(if returning_hook == Some(hook) {
            ExternalStep { state: presented_state, return_url: &used_return_url, has_returned: true }
        } else {
            ExternalStep { state: state.reveal(), return_url: &return_url, has_returned: false }
        })
    };
    let mut hooks = HookClient::new(&page_request.services, &call.context);
    let redirect = match hooks.ask_with_steps(query, find_step).await {
        Ok(redirect) => redirect,
        Err(rejection) => {
            if matches!(rejection, HookRejection::Denied(_)) {
                discard(page_request, step).await?;
            }
            return render_hook_rejection(page_request, rejection, step.restart_url()).await;
        }
    };
    let next = OpaqueToken::from_random(&page_request.random()?);
    let external_step = redirect.as_ref().map(|redirect| (redirect.hook.as_str(), state.hash()));
    let passed = page_request.transact(|tx| match realm::get(tx, &call.realm.key)? {
        Some(realm) => {
            required_action::pass_hooks(tx, &realm, &step.token, hooks.answers(), external_step, next.hash())
        }
        None => Ok(TxDecision::NoWrite(Err(required_action::InvalidPendingSignInError.into()))),
    });
    match (passed.await?, redirect) {
        (Ok(()), Some(redirect)) => leave_for_step(page_request, redirect.url, &next).await,
        (Ok(()), None) => finish(page_request, &next, step.next.as_ref()).await,
        (Err(PassHooksError::InvalidSignIn(_)), _) => Err(page_request.fail(PageErrorKind::Stale)),
        (Err(PassHooksError::Attributes(error)), _) => {
            render_hook_rejection(page_request, hooks.reject_attributes(query, &error), step.restart_url()).await
        }
    }
}

/// Handles `GET /login/check`. Without a pending sign-in, it redirects to a new one.
pub(crate) async fn check(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut page_request = PageRequest::new(services, call);
    let step = PendingStep::load(&mut page_request, |view, page_request, pending| {
        realm::get(view, &page_request.call.realm.key)?
            .map(|realm| pending.find_admission_step(view, &realm))
            .transpose()
    });
    let Some(step) = step.await? else { return Ok(page::see_other("/login")) };
    match (&step.details, step.pending.required_action) {
        (AdmissionStep::AskHooks(query), _) => ask_hooks(&page_request, &step, query).await,
        (AdmissionStep::Denied(decision), _) => deny_by_rule(&page_request, &step, decision).await,
        (AdmissionStep::Other, Some(action)) => Ok(page::see_other(required_action_path(action))),
        // The hook or the rule was removed in the meantime, so the user starts again without it.
        (AdmissionStep::Other, None) => Ok(page::see_other(&step.restart_url())),
    }
}

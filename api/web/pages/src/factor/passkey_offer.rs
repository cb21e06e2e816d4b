//! The offer to add a passkey after a user has chosen their first password.
//!
//! The offer is the destination of that one sign-in, and leads on to the user's own destination. The user already has a
//! session, so nothing needs to record that they declined.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::{AbortError, Freshness, Read};
use woad_http::page::PageCall;
use woad_http::{Services, cookie};
use woad_identity::authentication::factor::{self, RelyingParty};
use woad_identity::authentication::password_reset_link::LiveLink;
use woad_identity::authentication::required_action::SignInPurpose;

use super::passkey_form::is_relying_party_host;
use super::pending_sign_in::PendingFactorStep;
use super::step_up::start_sign_in;
use crate::error::PageError;
use crate::layout::PageLayout;
use crate::page;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;

#[derive(Template)]
#[template(path = "passkey_offer.html")]
struct PasskeyOfferPage {
    layout: PageLayout,
    error: Option<String>,
    csrf: String,
    options: String,
    skip_url: String,
}

/// Returns the offer as a destination that leads on to `target`, if the link's user should get it. A user who must have
/// a second factor adds one while signing in instead.
pub(crate) fn find_target(
    page_request: &PageRequest,
    read: &dyn Read,
    link: &LiveLink,
    target: Option<&ReturnTarget>,
) -> Result<Option<ReturnTarget>, AbortError> {
    let realm = &page_request.call.realm;
    let is_offered = factor::is_available(read)
        && RelyingParty::from_realm(&realm.row).is_some_and(|party| is_relying_party_host(page_request, &party))
        && link.sets_first_credential(read)?
        && !factor::is_required(read, &realm.row, &link.user)?;
    if !is_offered {
        return Ok(None);
    }
    let next = match target {
        Some(target) => target.continuation().to_owned(),
        None => ReturnTarget::create_page_continuation(read, &realm.key, "/")?,
    };
    let language = target.and_then(ReturnTarget::ui_locales).map_or("", |_| page_request.lang.tag());
    let url = woad_ui::urls::build("/login/passkey/offer", &[("continue", next.as_str()), ("ui_locales", language)]);
    ReturnTarget::open(read, realm, &ReturnTarget::create_page_continuation(read, &realm.key, &url)?)
}

/// Handles `GET /login/passkey/offer`.
pub(crate) async fn begin(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let continuation = page_request.call.query.get("continue").unwrap_or_default();
    let mut response = start_sign_in(&page_request, continuation, SignInPurpose::NewFactor, "?offer=passkey").await?;
    // From here on, the sign-in carries the destination.
    response.headers_mut().extend(cookie::RETURN_TARGET.clear().map(|cleared| (SET_COOKIE, cleared)));
    Ok(response)
}

/// Renders the offer in place of the page that offers every kind of factor.
pub(super) async fn render(
    page_request: &PageRequest,
    sign_in: &PendingFactorStep,
    options: &str,
    status: StatusCode,
    error: Option<String>,
) -> Result<Response, PageError> {
    let layout = page_request.view(Freshness::Local, |view| page_request.layout(view)).await?;
    let template = PasskeyOfferPage {
        error,
        csrf: page_request.bind_csrf_to(&sign_in.token).await?.token,
        options: options.to_owned(),
        skip_url: sign_in.next.as_ref().map_or_else(|| "/".to_owned(), ReturnTarget::url),
        layout: PageLayout { failed: status.is_client_error(), ..layout },
    };
    Ok(page::render_with_script(status, &template, sign_in.redirects_to_client()))
}

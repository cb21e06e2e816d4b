//! `/join/{token}`: an invitation link that several people can use.
//!
//! Opening it changes nothing. A signed-in user joins with their account. Other visitors enter their email address, and
//! continue with the invitation that is sent to it.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::{Freshness, TxDecision};
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::invitation::link::{self, InvitationRequest, JoinError, RequestInvitationError, ResolvedLink};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::InvitationId;
use woad_identity::authentication::session::LiveSession;
use woad_identity::events::outbox::OutboxError;
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm;
use woad_ui::input::{FormInput, InputKind};

use super::accept::{JOINED_URL, render_not_permitted};
use super::render_introduction;
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::{message_with_text, plain};
use crate::layout::PageLayout;
use crate::message::{self, PageMessage};
use crate::page_request::PageRequest;
use crate::path::TokenPath;
use crate::switch_user::SwitchUserForm;
use crate::{emailed_link, language_switcher, login_redirect, page};

const EMAIL: &str = "email";

#[derive(Template)]
#[template(path = "invitation_link.html")]
struct JoinPage {
    layout: PageLayout,
    name: String,
    text: Safe<String>,
    groups: Vec<String>,
    error: Option<String>,
    errors: FormErrors,
    csrf: String,
    action: String,
    /// For a signed-in user, the label of the join button and the form for switching accounts.
    member: Option<(Safe<String>, SwitchUserForm)>,
    email: FormInput,
    login_url: String,
}

async fn load_link(page_request: &PageRequest, path: &TokenPath) -> Result<(TokenHash, ResolvedLink), PageError> {
    let hash = emailed_link::token_hash(page_request, path)?;
    let realm = &page_request.call.realm.key;
    let found = page_request.view(Freshness::Linearizable, |view| link::find_by_token(view, realm, &hash)).await?;
    found.map(|found| (hash, found)).ok_or_else(|| page_request.fail(PageErrorKind::InvalidLink))
}

async fn render(
    page_request: &PageRequest,
    found: &ResolvedLink,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let binding = page_request.bind_csrf().await?;
    let action = page_request.call.parts.uri.path().to_owned();
    let continuation = login_redirect::create_continuation(page_request, &action).await?;
    let loaded =
        page_request.view(Freshness::Local, |view| Ok((page_request.layout(view)?, page_request.session(view)?)));
    let (layout, session) = loaded.await?;
    let email = FormInput {
        kind: InputKind::SingleLine("email"),
        hint: lang.text("invitation-link-email-hint"),
        ..FormInput::single_line(EMAIL, lang.text("register-email"), "email")
    };
    let template = JoinPage {
        name: found.link.row.name.clone(),
        text: render_introduction(lang, found.inviter.as_ref(), &layout.organisation),
        groups: found.groups.clone(),
        error,
        errors,
        csrf: binding.token.clone(),
        action,
        login_url: format!("/login?continue={continuation}"),
        member: session.map(|session| {
            let submit = message_with_text(lang, "invitation-accept", "user", &session.user().row.user_name);
            (submit, SwitchUserForm::new(lang, &session, continuation))
        }),
        email: email.with_submitted(&page_request.call.form),
        layout: PageLayout { failed: !status.is_success(), ..layout },
    };
    let mut response = page::render(status, &template);
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}

/// Handles `GET /join/{token}`.
pub(crate) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, TokenPath>,
) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let page_request = PageRequest::new(services, call);
    let (_, found) = load_link(&page_request, &path).await?;
    if page_request.call.query.get("done") == Some("sent") {
        let lang = page_request.lang;
        let sent = PageMessage {
            title: lang.text("invitation-link-sent-title"),
            text: vec![plain(&lang.text("invitation-link-sent"))],
            next: None,
        };
        return message::render(&page_request, StatusCode::OK, sent).await;
    }
    render(&page_request, &found, StatusCode::OK, None, FormErrors::empty()).await
}

async fn join(page_request: &PageRequest, token: &TokenHash, session: &LiveSession) -> Result<Response, PageError> {
    let caller = page_request.call.caller(Some(session));
    match page_request.transact(|tx| link::join(tx, &page_request.call.realm.key, token, &caller)).await? {
        Ok(()) => Ok(page::see_other(JOINED_URL)),
        Err(JoinError::NotPermitted) => render_not_permitted(page_request).await,
        Err(JoinError::LinkNotFound) => Err(page_request.fail(PageErrorKind::InvalidLink)),
    }
}

async fn request_invitation(
    page_request: &PageRequest,
    token: &TokenHash,
    found: &ResolvedLink,
) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let request = InvitationRequest {
        id: InvitationId::from_random(page_request.random()?),
        email: page_request.call.form.get(EMAIL).unwrap_or_default(),
        language: lang.tag(),
    };
    let randomness = LinkRandomness::new(page_request.random()?, page_request.random()?);
    let caller = page_request.call.caller(None);
    let result = page_request.transact(|tx| match realm::get(tx, &page_request.call.realm.key)? {
        Some(realm) => link::request_invitation(tx, &realm, token, &request, &randomness, &caller),
        None => Ok(TxDecision::NoWrite(Err(RequestInvitationError::LinkNotFound))),
    });
    let (status, key) = match result.await? {
        Ok(()) => return Ok(page::see_other(&format!("{}?done=sent", page_request.call.parts.uri.path()))),
        Err(RequestInvitationError::LinkNotFound) => return Err(page_request.fail(PageErrorKind::InvalidLink)),
        Err(RequestInvitationError::RateLimited) => (StatusCode::TOO_MANY_REQUESTS, "register-too-many"),
        Err(RequestInvitationError::Outbox(OutboxError::InvalidEmailAddress)) => {
            (StatusCode::BAD_REQUEST, "register-invalid-email")
        }
        Err(RequestInvitationError::Outbox(_)) => (StatusCode::SERVICE_UNAVAILABLE, "requests-email-unavailable"),
    };
    render(page_request, found, status, None, FormErrors::single(EMAIL, lang.text(key))).await
}

/// Handles `POST /join/{token}`.
pub(crate) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, TokenPath>,
) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let (hash, found) = load_link(&page_request, &path).await?;
    if !page_request.view(Freshness::Local, |view| page_request.call.has_valid_csrf(view)).await? {
        let error = Some(page_request.lang.text("register-expired"));
        return render(&page_request, &found, StatusCode::FORBIDDEN, error, FormErrors::empty()).await;
    }
    let session = page_request.view(Freshness::Linearizable, |view| page_request.session(view)).await?;
    match (session, page_request.call.form.has("accept")) {
        (Some(session), true) => join(&page_request, &hash, &session).await,
        (None, false) => request_invitation(&page_request, &hash, &found).await,
        // The visitor has since signed in or out in another window.
        _ => render(&page_request, &found, StatusCode::OK, None, FormErrors::empty()).await,
    }
}

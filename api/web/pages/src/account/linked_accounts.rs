//! `/account/logins/…`: users link and unlink their accounts at other providers.

use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::Read as _;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, cookie};
use woad_identity::access;
use woad_identity::users::user::{self, LinkedIdentity, UnlinkOwnIdentityError};
use woad_identity_sources::oidc_upstream::{self, UnlinkedIdentity};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::{ConfirmationItem, ConfirmationPrompt};
use woad_ui::flash::FlashMessage;
use woad_ui::menu::MenuSection;

use crate::error::PageError;
use crate::html::{message_with_text, message_with_two_texts, plain};
use crate::message::{self, PageMessage};
use crate::{login, login_redirect, page, saved_target};

const ISSUER: &str = "issuer";
const SUBJECT: &str = "subject";

const LINK_PATH: &str = "/account/logins/link";

/// Loads the external account that this browser has authenticated at a provider. A user who did not sign in here
/// recently must do so again first: a session left open must not be enough to gain permanent access.
async fn load_unlinked_identity(request: &AuthenticatedRequest) -> Result<UnlinkedIdentity, PageError> {
    let page_request = &request.page;
    let (identity, now) =
        request.read(|view| Ok((login::provider::read_unlinked_identity(page_request, view)?, view.now()))).await?;
    let identity = identity.ok_or_else(|| page_request.fail(PageErrorKind::Stale))?;
    if !access::can_add_credential(&request.session, now, access::FormStage::Showing) {
        let continuation = login_redirect::create_continuation(page_request, LINK_PATH).await?;
        return Err(PageError::from_response(page::see_other(&format!("/login?continue={continuation}&done=again"))));
    }
    login_redirect::ask_for_skipped_factor(page_request, &request.session).await?;
    Ok(identity)
}

async fn render_link_confirmation(
    request: &AuthenticatedRequest,
    identity: &UnlinkedIdentity,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let prompt = ConfirmationPrompt {
        title: lang.with("provider-link-title", "provider", identity.provider.as_str()),
        text: vec![message_with_two_texts(
            lang,
            "provider-link-text",
            ("name", identity.display_label()),
            ("user", &request.session.user().row.user_name),
        )],
        submit: lang.text("provider-link-submit"),
        action: LINK_PATH.to_owned(),
        confirmation_value: identity.to_linked_identity().subject,
        back_url: "/account/security".to_owned(),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(MenuSection::Security, prompt).await
}

/// Handles `GET /account/logins/link`.
pub(crate) async fn show_link_account(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render_link_confirmation(&request, &load_unlinked_identity(&request).await?).await
}

/// Handles `POST /account/logins/link`.
pub(crate) async fn link_account(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let identity = load_unlinked_identity(&request).await?;
    let lang = request.lang();
    if request.is_redisplay() || !request.has_confirmed(&identity.to_linked_identity().subject) {
        return render_link_confirmation(&request, &identity).await;
    }
    let linked =
        request.transact(|tx| oidc_upstream::link_to_caller(tx, request.realm(), &identity, &request.caller)).await?;
    let text = |key| lang.with(key, "provider", identity.provider.as_str());
    let mut response = match (linked, request.read(|view| saved_target::load(&request.page, view)).await?) {
        (Ok(()), Some(target)) => {
            let message = PageMessage {
                title: lang.text("provider-linked-title"),
                text: vec![plain(&text("provider-linked"))],
                next: Some((target.url(), lang.text("provider-linked-continue"))),
            };
            let mut response = message::render(&request.page, StatusCode::OK, message).await?;
            response
                .headers_mut()
                .extend(saved_target::clear_if_reached(&request.page, &target).map(|cookie| (SET_COOKIE, cookie)));
            response
        }
        (Ok(()), None) => {
            request.redirect_with_outcome("/account/security", FlashMessage::success(text("provider-linked"))).await?
        }
        (Err(_), _) => {
            request
                .redirect_with_outcome("/account/security", FlashMessage::failure(text("provider-not-linked")))
                .await?
        }
    };
    response.headers_mut().extend(cookie::UNLINKED_IDENTITY.clear().map(|cookie| (SET_COOKIE, cookie)));
    Ok(response)
}

/// Handles `POST /account/logins/remove`. Asks for confirmation first, because the account may be the user's usual way
/// to sign in.
pub(crate) async fn unlink_account(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let field_value = |name: &str| request.form().get(name).unwrap_or_default();
    let is_selected =
        |linked: &&LinkedIdentity| linked.issuer == field_value(ISSUER) && linked.subject == field_value(SUBJECT);
    let Some(identity) = request.session.user().row.linked.iter().find(is_selected) else {
        return Ok(page::see_other("/account/security"));
    };
    let lang = request.lang();
    let confirmation_value = identity.subject.as_str();
    if request.is_redisplay() || !request.has_confirmed(confirmation_value) {
        let prompt = ConfirmationPrompt {
            title: lang.text("account-login-remove-title"),
            item: Some(ConfirmationItem { label: identity.subject.clone(), details: Vec::new() }),
            text: vec![message_with_text(lang, "account-login-remove-text", "issuer", &identity.issuer)],
            submit: lang.text("account-identity-remove"),
            is_destructive: true,
            action: "/account/logins/remove".to_owned(),
            fields: [ISSUER, SUBJECT].map(|name| (name.to_owned(), field_value(name).to_owned())).into(),
            confirmation_value: confirmation_value.to_owned(),
            back_url: "/account/security".to_owned(),
            ..ConfirmationPrompt::default()
        };
        return request.render_confirmation(MenuSection::Security, prompt).await;
    }
    let realm = request.realm();
    let id = request.user_id();
    let caller = &request.caller;
    let result = request.transact(|tx| user::unlink_own_identity(tx, realm, id, identity, caller)).await?;
    let outcome = match result {
        Err(UnlinkOwnIdentityError::LastSignInMethod) => FlashMessage::failure(lang.text("account-login-last")),
        Ok(_) | Err(UnlinkOwnIdentityError::Unlink(_)) => FlashMessage::success(lang.text("account-login-removed")),
    };
    request.redirect_with_outcome("/account/security", outcome).await
}

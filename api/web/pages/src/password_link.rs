//! `/link/{token}`: a one-time link with which a user sets their password, and then signs in with it.
//!
//! Opening the link does not consume it, because programs such as email filters open links before users do.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::Freshness;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::RecordKey as _;
use woad_identity::authentication::password;
use woad_identity::authentication::password_reset_link::{self, LinkKind, LiveLink};
use woad_identity::opaque_token::TokenHash;

use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::message_with_two_texts;
use crate::new_password::PasswordPrompt;
use crate::page_request::PageRequest;
use crate::path::TokenPath;
use crate::return_target::ReturnTarget;
use crate::{emailed_link, factor, language_switcher, layout, login, new_password, saved_target};

async fn render(
    page_request: &PageRequest,
    link: &LiveLink,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let user_name = &link.user.row.user_name;
    let organisation = layout::organisation_name(&page_request.call.realm);
    let target = page_request.view(Freshness::Local, |view| saved_target::load(page_request, view)).await?;
    let prompt = PasswordPrompt {
        title: match link.kind {
            LinkKind::FirstAdministrator => "link-title-administrator",
            LinkKind::SetPassword | LinkKind::NewAccount | LinkKind::ForgottenPassword => "link-title-password",
        },
        text: message_with_two_texts(
            page_request.lang,
            "link-text",
            ("user", user_name),
            ("organisation", &organisation),
        ),
        user_name,
        redirects_to_client: target
            .as_ref()
            .and_then(ReturnTarget::request)
            .is_some_and(|request| request.redirects_to_client),
        sign_in: None,
    };
    new_password::render(page_request, prompt, status, error, errors).await
}

/// Loads the link in the path, if it is still valid.
async fn load_link(page_request: &PageRequest, path: &TokenPath) -> Result<(TokenHash, LiveLink), PageError> {
    let hash = emailed_link::token_hash(page_request, path)?;
    let lookup = page_request
        .view(Freshness::Linearizable, |view| password_reset_link::validate(view, &page_request.call.realm.key, &hash))
        .await?;
    lookup.map(|link| (hash, link)).map_err(|_| page_request.fail(PageErrorKind::InvalidLink))
}

/// Handles `GET /link/{token}`.
pub(crate) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, TokenPath>,
) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let mut page_request = PageRequest::new(services, call);
    saved_target::apply_language(&mut page_request).await?;
    let (_, link) = load_link(&page_request, &path).await?;
    render(&page_request, &link, StatusCode::OK, None, FormErrors::empty()).await
}

/// Handles `POST /link/{token}`. The link is consumed only when the password is set.
pub(crate) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, TokenPath>,
) -> Result<Response, PageError> {
    let mut page_request = PageRequest::new(services, call);
    saved_target::apply_language(&mut page_request).await?;
    let (hash, link) = load_link(&page_request, &path).await?;
    if !page_request.view(Freshness::Local, |view| page_request.call.has_valid_csrf(view)).await? {
        let error = Some(page_request.lang.text("common-expired"));
        return render(&page_request, &link, StatusCode::FORBIDDEN, error, FormErrors::empty()).await;
    }
    let new = match new_password::validate_form(&page_request, &link.user.row, FormErrors::empty()) {
        Ok(new) => new,
        Err(errors) => return render(&page_request, &link, StatusCode::BAD_REQUEST, None, errors).await,
    };
    let realm = &page_request.call.realm.key;
    let user = link.user.id();
    // Setting a temporary password in the meantime invalidates the link.
    let temporary =
        page_request.view(Freshness::Linearizable, |view| password::load_temporary_hash(view, realm, user)).await?;
    if let Some(temporary) = temporary
        && let Some(errors) = new_password::check_differs_from_temporary(&page_request, temporary, &new).await?
    {
        return render(&page_request, &link, StatusCode::BAD_REQUEST, None, errors).await;
    }
    let password_hash = new_password::hash(&page_request, new.clone()).await?;
    let caller = page_request.call.caller(None);
    let loaded = page_request.view(Freshness::Local, |view| {
        let target = saved_target::load(&page_request, view)?;
        Ok((factor::find_passkey_offer(&page_request, view, &link, target.as_ref())?, target))
    });
    let (offer, target) = loaded.await?;
    let redeemed =
        page_request.transact(|tx| password_reset_link::redeem(tx, realm, &hash, &password_hash, &caller)).await?;
    redeemed.map_err(|_| page_request.fail(PageErrorKind::InvalidLink))?;
    Ok(login::sign_in_with_new_password(&page_request, &link.user.row.user_name, new, offer.or(target).as_ref()).await)
}

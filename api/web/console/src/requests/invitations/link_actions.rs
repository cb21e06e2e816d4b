//! `POST /requests/invitation-links`: creates or revokes an invitation link.

use axum::response::Response;
use woad_enrolment::invitation::link::{self, CreateLinkError, NewLink};
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::InvitationId;
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::text::trim;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::expiry_date::parse_end_of_day;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::plain;
use woad_ui::menu::MenuSection;

use super::group_field::{GROUPS, parse_groups};
use super::links::{EXPIRY, MAX_USES, NAME, render};
use super::nonce;

const PATH: &str = "/requests/invitation-links";
/// The field with the ID of the link to revoke.
const REVOKE: &str = "revoke";

async fn create(request: &AuthenticatedRequest) -> Result<Response, PageError> {
    let lang = request.lang();
    let groups = match parse_groups(request).await? {
        Ok(groups) => groups,
        Err(errors) => return render(request, None, errors).await,
    };
    let field_value = |name: &str| trim(request.form().get(name).unwrap_or_default());
    // A malformed limit becomes zero, which is rejected as out of range.
    let new = NewLink {
        name: field_value(NAME).to_owned(),
        groups,
        max_uses: field_value(MAX_USES).parse().unwrap_or(0),
        expires_ms: Some(parse_end_of_day(field_value(EXPIRY)).unwrap_or(0)),
    };
    let id = nonce::derive_id(request, &new.name, &new.groups)?;
    let token = OpaqueToken::from_random(&request.page.random()?);
    let created = request.transact(|tx| link::create(tx, request.realm(), &new, id, &token.hash(), &request.caller));
    let (field, message) = match created.await? {
        Ok(()) => {
            let url = link::build_url(&request.page.call.realm.row, &token);
            return render(request, Some(url), FormErrors::empty()).await;
        }
        Err(CreateLinkError::AlreadyExists) => {
            return request.redirect_with_outcome(PATH, FlashMessage::failure(lang.text("invite-link-exists"))).await;
        }
        Err(CreateLinkError::InvalidName) => (NAME, lang.with("invite-link-invalid-name", "count", link::MAX_NAME)),
        Err(CreateLinkError::InvalidMaxUses) => {
            (MAX_USES, lang.with("invite-link-invalid-uses", "count", link::MAX_USES))
        }
        Err(CreateLinkError::InvalidExpiry) => {
            (EXPIRY, lang.with("invite-link-invalid-expiry", "count", link::MAX_DAYS))
        }
        Err(CreateLinkError::Groups(_)) => (GROUPS, lang.text("tree-unknown")),
        Err(CreateLinkError::UpgradeNotFinalised) => (NAME, lang.text("groups-too-early")),
    };
    render(request, None, FormErrors::single(field, message)).await
}

async fn revoke(request: &AuthenticatedRequest, id: InvitationId) -> Result<Response, PageError> {
    let lang = request.lang();
    let mut outcome = FlashMessage::failure(lang.text("invite-gone"));
    if request.is_redisplay() || !request.has_confirmed(REVOKE) {
        if let Some(found) = request.read(|view| link::find(view, request.realm(), id, &request.caller)).await? {
            let prompt = ConfirmationPrompt {
                title: lang.with("invite-link-revoke-title", "name", found.link.row.name.as_str()),
                text: vec![plain(&lang.text("invite-link-revoke-text"))],
                submit: lang.text("invite-revoke"),
                is_destructive: true,
                action: PATH.to_owned(),
                fields: vec![(REVOKE.to_owned(), id.to_string())],
                confirmation_value: REVOKE.to_owned(),
                back_url: PATH.to_owned(),
                ..ConfirmationPrompt::default()
            };
            return request.render_confirmation(MenuSection::Requests, prompt).await;
        }
    } else if request.transact(|tx| link::revoke(tx, request.realm(), id, &request.caller)).await?.is_ok() {
        outcome = FlashMessage::success(lang.text("invite-link-revoked"));
    }
    request.redirect_with_outcome(PATH, outcome).await
}

/// Handles `POST /requests/invitation-links`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    match request.form().get(REVOKE).map(InvitationId::parse) {
        Some(Ok(id)) => revoke(&request, id).await,
        Some(Err(_)) => Err(request.page.fail(PageErrorKind::BadRequest)),
        None if request.is_redisplay() => render(&request, None, FormErrors::empty()).await,
        None => create(&request).await,
    }
}

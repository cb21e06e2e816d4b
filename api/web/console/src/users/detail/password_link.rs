//! Password reset by an administrator: creates a link with which a user sets their password, and either emails it or
//! shows it once to the administrator, who passes it on.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{StoredRecord, TxDecision};
use woad_enrolment::email::{self, LinkRandomness};
use woad_enrolment::password_link;
use woad_identity::authentication::password_reset_link::{self, CreateLinkError, LinkKind, MAX_LIFETIME};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::realms::realm;
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::user::Users;
use woad_identity::{DomainError, RecordKey as _, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;
use woad_ui::time_format;

use super::action::UserAction;
use super::outcome::{UserActionOutcome, error_message};
use super::{href, run_in_transaction, user_label};

#[derive(Template)]
#[template(path = "user_password_link.html")]
struct PasswordLinkPage {
    layout: PageLayout,
    title: String,
    text: String,
    link: String,
    href: String,
}

/// Formats an expiry time.
fn format_expiry(lang: Lang, ms: u64) -> String {
    time_format::format_date_time(lang, ms).text
}

/// Creates a link and renders it. The inner error says why no link would work for this user.
pub(in crate::users) async fn show(
    request: &AuthenticatedRequest,
    id: UserId,
    name: &str,
) -> Result<Result<Response, CreateLinkError>, PageError> {
    let lang = request.lang();
    let token = OpaqueToken::from_random(&request.page.random()?);
    let created = request.transact(|tx| {
        let Some(realm) = realm::get(tx, request.realm())? else {
            return Ok(TxDecision::NoWrite(Err(CreateLinkError::UserNotFound)));
        };
        let kind = LinkKind::SetPassword;
        let created =
            password_reset_link::create(tx, &realm.key, id, kind, token.hash(), MAX_LIFETIME, &request.caller)?;
        let url = email::absolute_url(&realm.row, &format!("/link/{}", token.reveal()));
        Ok(created.map(|created| created.map(|created| (url, created.expires_at.0))))
    });
    let (link, expires_ms) = match created.await? {
        Ok(created) => created,
        Err(error) => return Ok(Err(error)),
    };
    let template = PasswordLinkPage {
        layout: request.read(|view| request.layout(view, MenuSection::Users)).await?,
        title: lang.with("user-link-title", "name", name),
        text: lang.with("user-link-text", "until", format_expiry(lang, expires_ms)),
        link,
        href: href(id),
    };
    Ok(Ok(page::render_console(StatusCode::OK, &template)))
}

/// Emails the user a link to set a new password, or shows the link.
pub(super) async fn email_or_show(
    request: &AuthenticatedRequest,
    user: &StoredRecord<Users>,
    action: UserAction,
) -> Result<UserActionOutcome, PageError> {
    let lang = request.lang();
    let id = user.id();
    let error = if action == UserAction::ShowLink {
        match show(request, id, &user_label(user)).await? {
            Ok(response) => return Ok(UserActionOutcome::Page(response)),
            Err(error) => DomainError::from(error),
        }
    } else {
        let fresh = LinkRandomness::new(request.page.random()?, request.page.random()?);
        let sent = run_in_transaction(request, |tx, realm| {
            Ok(password_link::send_link(tx, realm, id, &fresh, &request.caller).into_result()?)
        });
        match sent.await? {
            Ok(to) => {
                return Ok(UserActionOutcome::Message(FlashMessage::success(lang.with(
                    "user-done-emailed",
                    "address",
                    to,
                ))));
            }
            Err(error) => error,
        }
    };
    Ok(UserActionOutcome::Message(FlashMessage::failure(error_message(lang, &error))))
}

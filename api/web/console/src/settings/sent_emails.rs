//! `/settings/sent-emails`: the delivery of recent emails, to all recipients or to one user, and the test email.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_enrolment::email::EmailKind;
use woad_enrolment::email::delivery_check::{TestEmailError, send_test_email};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::events::outbox::{self, MessageState, RecentEmail};
use woad_identity::ids::MessageId;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;
use woad_ui::picker::PickerKind;
use woad_ui::time_format::{FormattedTime, format_date_time};

use super::email_kinds;
use crate::picker;

pub(super) const PATH: &str = "/settings/sent-emails";
const USER: &str = "user";
const PAGE_SIZE: usize = 50;

#[derive(Template)]
#[template(path = "settings_sent_emails.html")]
struct SentEmailsPage {
    layout: PageLayout,
    can_read_settings: bool,
    can_send_test: bool,
    has_mail_server: bool,
    inputs: [FormInput; 1],
    errors: FormErrors,
    rows: Vec<SentEmailRow>,
    empty_text: String,
    older_url: Option<String>,
}

/// An email and its delivery, in the reader's language.
pub(crate) struct SentEmailRow {
    pub(crate) kind: String,
    pub(crate) to: String,
    pub(crate) time: FormattedTime,
    pub(crate) tone: &'static str,
    pub(crate) status: String,
    /// The SMTP server's reply code, if it did not accept the email.
    pub(crate) reply: Option<String>,
}

impl SentEmailRow {
    pub(crate) fn new(lang: Lang, email: RecentEmail) -> Self {
        let (tone, status) = match email.state {
            MessageState::Sent => ("good", "sent-emails-sent"),
            MessageState::Waiting if email.attempts > 0 => ("warn", "sent-emails-delayed"),
            MessageState::Waiting | MessageState::InFlight => ("", "sent-emails-queued"),
            MessageState::InDoubt => ("warn", "sent-emails-in-doubt"),
            MessageState::Failed => ("bad", "sent-emails-failed"),
            MessageState::Dropped => ("", "sent-emails-dropped"),
            MessageState::Replaced => ("", "sent-emails-replaced"),
        };
        let error_code = email.reply_code.filter(|_| email.state != MessageState::Sent);
        Self {
            kind: EmailKind::from_name(&email.kind).map_or(email.kind, |kind| email_kinds::label(lang, kind)),
            to: email.to,
            time: format_date_time(lang, email.created_ms),
            tone,
            status: lang.text(status),
            reply: error_code.map(|code| lang.with("sent-emails-reply", "code", code)),
        }
    }
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let lang = request.lang();
    let typed = request.query_param(USER);
    let after = MessageId::parse(request.query_param("after")).ok();
    let page_size = request.page.call.fit_rows(PAGE_SIZE);
    let template = request.read(|view| {
        let read_access = request.authorize_read(view, Permission::ReadUsers)?;
        let user = if typed.is_empty() { None } else { picker::find_user(read_access, typed)? };
        let (id, name) = user.map(|user| (user.id(), user.row.user_name)).unzip();
        let mut errors = FormErrors::empty();
        let emails = if id.is_none() && !typed.is_empty() {
            errors.push(USER, lang.text("sent-emails-unknown-user"));
            Some(Vec::new())
        } else {
            outbox::list_recent_emails(view, request.realm(), id, after, page_size + 1, &request.caller)?
        };
        let empty_text = lang.text(if emails.is_some() { "sent-emails-none" } else { "settings-aup-early" });
        let emails = emails.unwrap_or_default();
        let last = emails.get(page_size - 1).filter(|_| emails.len() > page_size);
        let filter = id.map_or_default(|id| format!("&{USER}={id}"));
        let input = FormInput {
            value: name.unwrap_or_else(|| typed.to_owned()),
            required: false,
            ..FormInput::single_line(USER, lang.text("sent-emails-user"), "off")
        };
        let can_read_settings = request.has_permission(view, Permission::ReadRealm)?;
        Ok(SentEmailsPage {
            layout: request.layout(view, if can_read_settings { MenuSection::Settings } else { MenuSection::Users })?,
            can_read_settings,
            can_send_test: request.has_permission(view, Permission::Administer)?,
            has_mail_server: request.page.services.has_mail_server,
            inputs: [input.into_picker(PickerKind::User)],
            errors,
            older_url: last.map(|email| format!("{PATH}?after={}{filter}", email.id)),
            rows: emails.into_iter().take(page_size).map(|email| SentEmailRow::new(lang, email)).collect(),
            empty_text,
        })
    });
    let mut template = template.await?;
    picker::populate(&request, &mut template.inputs).await?;
    Ok(page::render_console(StatusCode::OK, &template))
}

/// `POST /settings/sent-emails`: sends a test email to the signed-in administrator.
pub(super) async fn send_test(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return Ok(page::see_other(PATH));
    }
    let lang = request.lang();
    let (realm, random) = (&request.page.call.realm, request.page.random()?);
    let outcome = match request.transact(|tx| send_test_email(tx, realm, random, &request.caller)).await? {
        Ok(address) => FlashMessage::success(lang.with("sent-emails-test-queued", "address", address)),
        Err(TestEmailError::MissingAddress) => FlashMessage::failure(lang.text("sent-emails-test-no-address")),
        Err(TestEmailError::Unavailable) => FlashMessage::failure(lang.text("sent-emails-test-unavailable")),
    };
    request.redirect_with_outcome(PATH, outcome).await
}

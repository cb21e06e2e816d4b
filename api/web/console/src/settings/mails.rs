//! `GET /settings/mails`: shows the language of emails and lists the email templates.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_enrolment::letter::{Letter, own};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Right;
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;

use super::change::here;
use super::{letters, now};

#[derive(Template)]
#[template(path = "settings_mails.html")]
struct MailsTemplate {
    shell: Shell,
    /// A sentence that states the language of emails.
    language: String,
    /// For each kind of email: its URL, its name, and whether the organisation has customised it.
    mails: Vec<(String, String, bool)>,
}

/// Renders the list of email templates.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let lang = visitor.lang();
    let template = visitor.read(|view| {
        visitor.see(view, Right::Administer)?;
        let texts = own::list(view, visitor.realm(), &visitor.caller)?;
        let mail = |letter: &Letter| {
            let has_own = texts.iter().any(|text| text.letter == *letter && text.replaced);
            (format!("/settings/mails/{}/{}", letter.name(), lang.tag()), letters::name(lang, *letter), has_own)
        };
        Ok(MailsTemplate {
            shell: visitor.shell(view, Place::Settings)?,
            language: now::language(lang, &here(view, &visitor)?.row),
            mails: Letter::ALL.iter().map(mail).collect(),
        })
    });
    Ok(page::show_console(StatusCode::OK, &template.await?))
}

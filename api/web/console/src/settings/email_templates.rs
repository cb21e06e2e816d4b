//! `GET /settings/mails`: shows the language of emails and lists the email templates.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_enrolment::email::{EmailKind, overrides};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::edit::load_realm;
use super::{email_kinds, summary};

#[derive(Template)]
#[template(path = "settings_email_templates.html")]
struct EmailTemplateListPage {
    layout: PageLayout,
    /// A sentence that states the language of emails.
    language: String,
    columns: Vec<Vec<TemplateCategory>>,
}

struct TemplateCategory {
    title: String,
    /// For each kind of email: its URL, its name, and whether the organisation has customised it.
    rows: Vec<(String, String, bool)>,
}

/// Renders the list of email templates.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let lang = request.lang();
    let template = request.read(|view| {
        request.authorize_read(view, Permission::Administer)?;
        let templates = overrides::list(view, request.realm(), &request.caller)?;
        let to_row = |kind: EmailKind| {
            let is_customised = templates.iter().any(|text| text.kind == kind && text.is_custom);
            (format!("/settings/mails/{}/{}", kind.name(), lang.tag()), email_kinds::label(lang, kind), is_customised)
        };
        let to_category = |key: &str| TemplateCategory {
            title: lang.text(key),
            rows: email_kinds::list_in_category(key).map(to_row).collect(),
        };
        Ok(EmailTemplateListPage {
            layout: request.layout(view, MenuSection::Settings)?,
            language: summary::describe_language(lang, &load_realm(view, &request)?.row),
            columns: email_kinds::CATEGORY_COLUMNS
                .iter()
                .map(|keys| keys.iter().copied().map(to_category).collect())
                .collect(),
        })
    });
    Ok(page::render_console(StatusCode::OK, &template.await?))
}

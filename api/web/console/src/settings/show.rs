//! `GET /settings`: summarises the current settings, with a link to edit each group.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Permission;
use woad_identity::lifecycle::aup;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::edit::load_realm;
use super::section::SECTIONS;
use super::summary;

#[derive(Template)]
#[template(path = "settings.html")]
struct SettingsPage {
    layout: PageLayout,
    groups: Vec<SectionSummary>,
    /// The settings that only the operator can change.
    operator_settings: Vec<(String, Vec<String>)>,
}

/// The summary of one group of settings.
struct SectionSummary {
    title: String,
    /// The URL for editing the group; `None` if the caller may not.
    href: Option<String>,
    /// A summary of the current values.
    text: String,
}

/// Renders the settings overview.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let lang = request.lang();
    let template = request.read(|view| {
        request.authorize_read(view, Permission::ReadRealm)?;
        let realm = load_realm(view, &request)?;
        let can_edit = request.has_permission(view, Permission::Administer)?;
        let section_summary = |title_key: &str, href: String, summary| SectionSummary {
            title: lang.text(title_key),
            href: can_edit.then_some(href),
            text: summary,
        };
        let mut groups = Vec::new();
        let mut operator_settings = summary::describe_operator_settings(lang, view, &realm)?;
        for section in SECTIONS {
            if section.required_permission(&realm)? == Permission::Operate {
                operator_settings
                    .push((lang.text(section.title), vec![summary::describe_section(lang, section.name, &realm)?]));
                continue;
            }
            groups.push(match section.name {
                // The email language shares a page with the email templates.
                "mail-language" => section_summary(
                    "settings-emails",
                    "/settings/mails".into(),
                    summary::describe_language(lang, &realm.row),
                ),
                name => section_summary(section.title, section.href(), summary::describe_section(lang, name, &realm)?),
            });
        }
        let aup = aup::get(view, &realm.key)?;
        groups.push(section_summary(
            "settings-aup",
            "/settings/rules".into(),
            summary::describe_aup(lang, aup.as_ref()),
        ));
        Ok(SettingsPage { layout: request.layout(view, MenuSection::Settings)?, groups, operator_settings })
    });
    Ok(page::render_console(StatusCode::OK, &template.await?))
}

//! `GET /settings`: summarises the current settings, with a link to edit each group.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::AbortError;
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
use super::section::SettingsSection;
use super::summary;

/// Each card's heading, with the last URL segment and the icon of its pages.
const CARDS: [(&str, &[(&str, &str)]); 4] = [
    (
        "settings-card-organisation",
        &[("name", "institute"), ("help", "info"), ("rules", "book"), ("federation", "out")],
    ),
    ("settings-signing-in", &[("second-factor", "shield"), ("passwords", "key"), ("sessions", "clock")]),
    ("menu-users", &[("joining", "inbox"), ("fields", "log"), ("own-profile", "user"), ("leaving", "cal")]),
    ("settings-card-email", &[("mail-language", "settings"), ("mails", "mail"), ("sent-emails", "send")]),
];

#[derive(Template)]
#[template(path = "settings.html")]
struct SettingsPage {
    layout: PageLayout,
    cards: Vec<(String, Vec<SectionSummary>)>,
    issuer: String,
    client_registration: String,
}

/// The summary of one group of settings.
struct SectionSummary {
    title: String,
    icon: &'static str,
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
        let aup = aup::get(view, &realm.key)?;
        let summarise = |&(name, icon): &(&str, &'static str)| {
            let (title, text, permission) = match (SettingsSection::find(name), name) {
                (Some(section), _) => (
                    section.title,
                    summary::describe_section(lang, name, &realm)?,
                    section.required_permission(&realm)?,
                ),
                (None, "rules") => ("settings-aup", summary::describe_aup(lang, aup.as_ref()), Permission::Administer),
                (None, "mails") => ("settings-emails", lang.text("settings-emails-texts"), Permission::Administer),
                (None, _) => ("sent-emails-title", lang.text("sent-emails-summary"), Permission::ReadUsers),
            };
            let href = request.has_permission(view, permission)?.then(|| format!("/settings/{name}"));
            Ok::<_, AbortError>(SectionSummary { title: lang.text(title), icon, href, text })
        };
        let mut cards = Vec::new();
        for (heading, pages) in CARDS {
            cards.push((lang.text(heading), pages.iter().map(summarise).collect::<Result<_, _>>()?));
        }
        Ok(SettingsPage {
            layout: request.layout(view, MenuSection::Settings)?,
            cards,
            client_registration: summary::describe_client_registration(lang, &realm.row)?,
            issuer: realm.row.issuer,
        })
    });
    Ok(page::render_console(StatusCode::OK, &template.await?))
}

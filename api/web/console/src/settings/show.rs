//! `GET /settings`: summarises the current settings, with a link to edit each group.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Right;
use woad_identity::rules;
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;

use super::change::here;
use super::now;
use super::sheet::SHEETS;

#[derive(Template)]
#[template(path = "settings.html")]
struct SettingsTemplate {
    shell: Shell,
    groups: Vec<Group>,
    /// The settings that only the operator can change.
    others: Vec<(String, Vec<String>)>,
}

/// The summary of one group of settings.
struct Group {
    title: String,
    /// The URL for editing the group; `None` if the caller may not.
    href: Option<String>,
    /// A summary of the current values.
    words: String,
}

/// Renders the settings overview.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let lang = visitor.lang();
    let template = visitor.read(|view| {
        visitor.see(view, Right::ReadRealm)?;
        let (realm, changes) = (here(view, &visitor)?, visitor.has(view, Right::Administer)?);
        let group =
            |title: &str, href: String, words| Group { title: lang.text(title), href: changes.then_some(href), words };
        let (mut groups, mut others) = (Vec::new(), now::of_operator(lang, view, &realm)?);
        for sheet in SHEETS {
            if sheet.right(&realm)? == Right::Operate {
                others.push((lang.text(sheet.title), vec![now::of_sheet(lang, sheet.name, &realm)?]));
                continue;
            }
            groups.push(match sheet.name {
                // The email language shares a page with the email templates.
                "mail-language" => group("settings-mails", "/settings/mails".into(), now::language(lang, &realm.row)),
                name => group(sheet.title, sheet.href(), now::of_sheet(lang, name, &realm)?),
            });
        }
        let rules = rules::get(view, &realm.key)?;
        groups.push(group("settings-rules", "/settings/rules".into(), now::rules(lang, rules.as_ref())));
        Ok(SettingsTemplate { shell: visitor.shell(view, Place::Settings)?, groups, others })
    });
    Ok(page::show_console(StatusCode::OK, &template.await?))
}

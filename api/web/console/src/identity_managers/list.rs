//! `GET /identity-managers`.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Right;
use woad_identity_sources::Status;
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;

use super::{href, kind, warnings};

struct Line {
    href: String,
    name: String,
    kind: String,
    enabled: bool,
    warnings: String,
}

#[derive(Template)]
#[template(path = "identity_managers.html")]
struct ListTemplate {
    shell: Shell,
    manages: bool,
    lines: Vec<Line>,
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let lang = visitor.lang();
    let line = |one: Status| Line {
        href: href(&one.id),
        kind: kind(lang, one.kind),
        enabled: one.enabled,
        warnings: warnings(lang, &one).join(" "),
        name: one.name,
    };
    let template = visitor.read(|view| {
        let lines = woad_identity_sources::statuses(view, &visitor.visit.call.realm, &visitor.caller)?
            .into_iter()
            .map(line)
            .collect();
        Ok(ListTemplate {
            shell: visitor.shell(view, Place::IdentityManagers)?,
            manages: visitor.has(view, Right::Administer)?,
            lines,
        })
    });
    Ok(page::show_console(StatusCode::OK, &template.await?))
}

//! `GET /identity-managers`: lists the identity sources.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Permission;
use woad_identity_sources::SourceView;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::{format_warnings, href, kind_label};

struct SourceRow {
    href: String,
    name: String,
    kind: String,
    enabled: bool,
    warnings: String,
}

#[derive(Template)]
#[template(path = "identity_sources.html")]
struct SourceListPage {
    layout: PageLayout,
    can_manage: bool,
    rows: Vec<SourceRow>,
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let lang = request.lang();
    let build_row = |source: SourceView| SourceRow {
        href: href(&source.id),
        kind: kind_label(lang, source.kind),
        enabled: source.enabled,
        warnings: format_warnings(lang, &source).join(" "),
        name: source.name,
    };
    let template = request.read(|view| {
        let rows = woad_identity_sources::list_source_views(view, &request.page.call.realm, &request.caller)?
            .into_iter()
            .map(build_row)
            .collect();
        Ok(SourceListPage {
            layout: request.layout(view, MenuSection::IdentitySources)?,
            can_manage: request.has_permission(view, Permission::Administer)?,
            rows,
        })
    });
    Ok(page::render_console(StatusCode::OK, &template.await?))
}

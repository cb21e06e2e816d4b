//! `GET /reports`: the list of reports.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

/// A report's path and icon, and the message keys of its title and description.
pub(super) struct ReportEntry {
    pub(super) href: &'static str,
    icon: &'static str,
    pub(super) title: &'static str,
    pub(super) intro: &'static str,
}

const fn entry([href, icon, title, intro]: [&'static str; 4]) -> ReportEntry {
    ReportEntry { href, icon, title, intro }
}

/// The listed reports, under the message key of each heading.
static SECTIONS: [(&str, &[ReportEntry]); 2] = [
    (
        "report-section-access",
        &[
            entry(["/reports/access", "key", "report-access", "report-access-intro"]),
            entry(["/reviews", "check", "reviews-title", "reviews-intro"]),
            entry(["/reports/weak", "shield", "report-weak", "report-weak-intro"]),
            entry(["/reports/duplicate-identifiers", "user", "report-duplicates", "report-duplicates-intro"]),
        ],
    ),
    (
        "report-section-usage",
        &[
            entry(["/reports/usage", "chart", "report-usage", "report-usage-intro"]),
            entry(["/reports/tokens", "pulse", "report-tokens", "report-tokens-intro"]),
            entry(["/reports/unused-accounts", "user", "report-unused-accounts", "report-unused-intro"]),
            entry(["/reports/unused-clients", "apps", "report-unused-clients", "report-unused-clients-intro"]),
        ],
    ),
];
/// The report that is linked only from a subscription's page.
static REJECTED_USERS: ReportEntry =
    entry(["/reports/refused-people", "hook", "report-rejected-users", "report-rejected-users-intro"]);

pub(super) fn find(name: &str) -> Option<&'static ReportEntry> {
    let mut reports = SECTIONS.iter().flat_map(|(_, reports)| reports.iter()).chain([&REJECTED_USERS]);
    reports.find(|report| report.href.strip_prefix("/reports/") == Some(name))
}

#[derive(Template)]
#[template(path = "reports.html")]
struct ReportListPage {
    layout: PageLayout,
    sections: &'static [(&'static str, &'static [ReportEntry])],
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let layout = request
        .read(|view| {
            request.authorize_read(view, Permission::ReadRealm)?;
            request.layout(view, MenuSection::Reports)
        })
        .await?;
    Ok(page::render_console(StatusCode::OK, &ReportListPage { layout, sections: &SECTIONS }))
}

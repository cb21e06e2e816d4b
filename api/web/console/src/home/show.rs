//! `GET /home`: the signed-in user's start page.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, View};
use woad_enrolment::group_request::display_name;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::ClientId;
use woad_identity::access::{self, Permission};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::pagination::Pagination;
use woad_ui::{page, time_format};

use super::clients::{self, ClientLink};
use super::commands::{self, CommandSnippet};
use super::groups::{self, GroupRow};
use super::tasks::{self, UserTask};

#[derive(Template)]
#[template(path = "home.html")]
struct HomePage {
    layout: PageLayout,
    /// Whether the user only has to return to a form in another tab.
    is_other_tab: bool,
    can_open_overview: bool,
    heading: String,
    /// The account's status.
    text: String,
    tasks: Vec<UserTask>,
    links: Vec<ClientLink>,
    paging: Pagination,
    groups: Vec<GroupRow>,
    has_more_groups: bool,
    snippets: Vec<CommandSnippet>,
    /// The [status](commands::certificate_status) of the user's certificate, if they are in a VO.
    certificate: Option<(bool, String)>,
}

/// Renders the start page. `done=tab` means that the user signed in again in a new tab, because their session expired
/// while they filled in a form. The page then only tells them to return to that form.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    Ok(page::render_console(StatusCode::OK, &request.read(|view| build_page(&request, view)).await?))
}

fn build_page(request: &AuthenticatedRequest, view: &View<'_>) -> Result<HomePage, AbortError> {
    let lang = request.lang();
    let user = &request.session.user().row;
    let reader = request.authorize_read(view, Permission::ManageSessions(request.user_id()))?;
    let after = ClientId::parse(request.query_param("after")).ok();
    let page_size = request.page.call.fit_rows(clients::PAGE_SIZE);
    let launcher = clients::list_links(view, reader, request.user_id(), after.as_ref(), page_size)?;
    let (groups, has_more_groups) = groups::list(request, view, reader)?;
    let proxies = commands::proxy_snippets(request, view, reader)?;
    let granted =
        access::check_permissions(view, request.realm(), &request.caller, MenuSection::Overview.permissions())?;
    let given_name = user.name.as_ref().map(|name| name.given.clone()).filter(|name| !name.is_empty());
    Ok(HomePage {
        layout: request.layout(view, MenuSection::Home)?,
        is_other_tab: request.query_param("done") == "tab",
        can_open_overview: granted.contains(&true),
        heading: lang.with("home-greeting", "name", given_name.unwrap_or_else(|| display_name(user))),
        text: match user.end_time_ms {
            0 => lang.text("home-active"),
            end_ms => lang.with("home-active-until", "day", time_format::format_expiry_date(lang, end_ms).text),
        },
        tasks: tasks::list(request, view)?,
        paging: Pagination::from_cursor(&request.page.call, launcher.next.as_ref().map(ClientId::as_str)),
        links: launcher.links,
        groups,
        has_more_groups,
        certificate: (!proxies.is_empty()).then(|| commands::certificate_status(request, view)),
        snippets: commands::token_snippet(request)?.into_iter().chain(proxies).collect(),
    })
}

//! `GET /home`: the signed-in user's start page.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::ClientId;
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;
use woad_ui::pagination::Pagination;

use super::clients::{self, ClientLink};
use super::tasks::{self, UserTask};

#[derive(Template)]
#[template(path = "home.html")]
struct HomePage {
    layout: PageLayout,
    heading: String,
    /// The text below the heading; may be empty.
    text: String,
    tasks: Vec<UserTask>,
    links: Vec<ClientLink>,
    paging: Pagination,
}

/// Renders the start page. `done=tab` means that the user signed in again in a new tab, because their session expired
/// while they filled in a form. The page then only tells them to return to that form.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let lang = request.lang();
    let call = &request.page.call;
    let other_tab = request.query_param("done") == "tab";
    let after = ClientId::parse(request.query_param("after")).ok();
    let template = request.read(|view| {
        let layout = request.layout(view, MenuSection::Home)?;
        if other_tab {
            let heading = lang.text("home-tab");
            let message = lang.text("home-tab-text");
            let paging = Pagination::from_cursor(call, None);
            return Ok(HomePage { layout, heading, text: message, tasks: Vec::new(), links: Vec::new(), paging });
        }
        let reader = request.authorize_read(view, Permission::ManageSessions(request.user_id()))?;
        let client_links = clients::list_links(view, reader, request.user_id(), after.as_ref())?;
        let tasks = if after.is_none() { tasks::list(&request, view)? } else { Vec::new() };
        let (heading, message) = match (tasks.len(), client_links.links.is_empty()) {
            (0, true) => (lang.text("home-nothing"), lang.text("home-nothing-text")),
            (0, false) => (lang.text("home-where"), String::new()),
            (count, _) => (lang.with("overview-title", "count", count), String::new()),
        };
        let paging = Pagination::from_cursor(call, client_links.next.as_ref().map(ClientId::as_str));
        Ok(HomePage { layout, heading, text: message, tasks, links: client_links.links, paging })
    });
    Ok(page::render_console(StatusCode::OK, &template.await?))
}

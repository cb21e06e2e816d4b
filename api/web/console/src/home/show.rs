//! `GET /home`.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::ClientId;
use woad_identity::access::Right;
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::page;
use woad_ui::paging::Paging;
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;

use super::applications::{self, Link};
use super::needs::{self, Need};

#[derive(Template)]
#[template(path = "home.html")]
struct HomeTemplate {
    shell: Shell,
    heading: String,
    /// The text below the heading; may be empty.
    words: String,
    needs: Vec<Need>,
    links: Vec<Link>,
    paging: Paging,
}

/// Renders the start page. With `done=tab`, it says only that the form in the other tab can now be submitted.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let (lang, call) = (visitor.lang(), &visitor.visit.call);
    let other_tab = visitor.asked("done") == "tab";
    let after = ClientId::parse(visitor.asked("after")).ok();
    let template = visitor.read(|view| {
        let shell = visitor.shell(view, Place::Home)?;
        if other_tab {
            let (heading, words) = (lang.text("home-tab"), lang.text("home-tab-words"));
            let paging = Paging::after(call, None);
            return Ok(HomeTemplate { shell, heading, words, needs: Vec::new(), links: Vec::new(), paging });
        }
        let seen = visitor.see(view, Right::ActFor(visitor.id()))?;
        let found = applications::of(seen, visitor.id(), after.as_ref())?;
        let needs = if after.is_none() { needs::of(&visitor, view)? } else { Vec::new() };
        let (heading, words) = match (needs.len(), found.all.is_empty()) {
            (0, true) => (lang.text("home-nothing"), lang.text("home-nothing-words")),
            (0, false) => (lang.text("home-where"), String::new()),
            (count, _) => (lang.with("overview-title", "count", count), String::new()),
        };
        let paging = Paging::after(call, found.next.as_ref().map(ClientId::as_str));
        Ok(HomeTemplate { shell, heading, words, needs, links: found.all, paging })
    });
    Ok(page::show_console(StatusCode::OK, &template.await?))
}

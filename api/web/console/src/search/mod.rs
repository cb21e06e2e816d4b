//! `GET /search`: finds users, groups and clients that match the search field in every page's header.

mod look;

#[cfg(test)]
mod tests;

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::page::PageCall;
use woad_http::{Route, Services};
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use look::{Found, Link};

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![Route::get("/search", show)]
}

#[derive(Template)]
#[template(path = "search.html")]
struct SearchTemplate {
    shell: Shell,
    search: String,
    /// The number of results of each kind, as a sentence.
    count: String,
    kinds: Vec<Kind>,
}

/// The results of one kind.
struct Kind {
    heading: String,
    links: Vec<Link>,
    /// The URL and label of the full list, if there are more results.
    all: Option<(String, String)>,
}

fn kind(lang: Lang, found: Found) -> Kind {
    let all = found.has_more.then(|| (found.all, lang.text(found.words.all)));
    Kind { heading: lang.text(found.words.heading), links: found.links, all }
}

/// Renders the search results.
async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let (lang, search) = (visitor.lang(), visitor.asked("search"));
    let mut shell = visitor.read(|view| visitor.shell(view, Place::Home)).await?;
    // This page has no navigation entry.
    for entry in shell.menu.iter_mut().flat_map(|menu| menu.own.iter_mut()) {
        entry.here = false;
    }
    let found = if search.is_empty() { Vec::new() } else { look::look(&visitor, search).await? };
    let found: Vec<Found> = found.into_iter().filter(|found| !found.links.is_empty()).collect();
    let counts: Vec<String> = found.iter().map(|found| found.count.clone()).collect();
    let template = SearchTemplate {
        shell,
        search: search.to_owned(),
        count: match (search, counts.as_slice()) {
            ("", _) => String::new(),
            (_, []) => lang.text("search-none"),
            (_, counts) => lang.list(counts),
        },
        kinds: found.into_iter().map(|found| kind(lang, found)).collect(),
    };
    Ok(page::show_console(StatusCode::OK, &template))
}

//! `GET /search`: finds users, groups and clients that match the search field in every page's header.

mod query;

#[cfg(test)]
mod tests;

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::page::PageCall;
use woad_http::{Route, Services};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use query::{ResultLink, SectionResults};

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![Route::get("/search", show)]
}

#[derive(Template)]
#[template(path = "search.html")]
struct SearchPage {
    layout: PageLayout,
    search: String,
    /// The number of results of each kind, as a sentence.
    count: String,
    sections: Vec<ResultSection>,
}

/// The results of one kind.
struct ResultSection {
    heading: String,
    icon: Option<&'static str>,
    links: Vec<ResultLink>,
    /// The URL and label of the full list, if there are more results.
    full_list_link: Option<(String, String)>,
}

fn build_section(lang: Lang, results: SectionResults) -> ResultSection {
    let show_all_link = results.has_more.then(|| (results.full_list_url, lang.text(results.text.full_list_label)));
    ResultSection {
        heading: lang.text(results.text.heading),
        icon: results.text.icon,
        links: results.links,
        full_list_link: show_all_link,
    }
}

/// Renders the search results.
async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let lang = request.lang();
    let search = request.query_param("search");
    let layout = request.read(|view| request.layout(view, MenuSection::Search)).await?;
    let results = if search.is_empty() { Vec::new() } else { query::search_all(&request, search).await? };
    let results: Vec<SectionResults> = results.into_iter().filter(|results| !results.links.is_empty()).collect();
    let counts: Vec<String> = results.iter().map(|results| results.count.clone()).collect();
    let template = SearchPage {
        layout,
        search: search.to_owned(),
        count: match (search, counts.as_slice()) {
            ("", _) => String::new(),
            (_, []) => lang.text("search-none"),
            (_, counts) => lang.format_list(counts),
        },
        sections: results.into_iter().map(|results| build_section(lang, results)).collect(),
    };
    Ok(page::render_console(StatusCode::OK, &template))
}

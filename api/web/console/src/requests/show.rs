//! `GET /requests`: the pending registration requests, oldest first.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, View};
use url::form_urlencoded::Serializer;
use woad_enrolment::registration;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::text::fold;
use woad_ui::menu::Place;
use woad_ui::visitor::Visitor;

use super::line::{RequestLine, holds};
use super::tabs::{Tab, tabs};
use super::{LISTED, outcome};
use woad_ui::error::PageError;
use woad_ui::page;
use woad_ui::shell::Shell;

const SEARCH: &str = "search";
/// The query parameter with the number of requests to skip, because earlier pages showed them.
const AFTER: &str = "after";
/// The search field is shown only if there are more requests than this.
const MANY: usize = 10;

#[derive(Template)]
#[template(path = "requests.html")]
struct RequestsTemplate {
    shell: Shell,
    tabs: Vec<(String, String, bool)>,
    csrf: String,
    by: String,
    outcomes: Vec<Safe<String>>,
    went_well: bool,
    refusal: Option<String>,
    count: String,
    /// The search text; `None` if there are too few requests to show a search field.
    search: Option<String>,
    lines: Vec<RequestLine>,
    /// The rejection reason that was entered.
    reason: String,
    /// The URL of the next page.
    next: Option<String>,
}

/// Renders the page, with the errors of the previous submission.
pub(super) async fn draw(
    visitor: &Visitor,
    (status, refusal): (StatusCode, Option<String>),
) -> Result<Response, PageError> {
    let template = visitor.read(|view| template(visitor, view)).await?;
    let shell = Shell { failed: status.is_client_error(), ..template.shell };
    Ok(page::show_console(status, &RequestsTemplate { shell, refusal, ..template }))
}

fn template(visitor: &Visitor, view: &View<'_>) -> Result<RequestsTemplate, Abort> {
    let (lang, visit, caller) = (visitor.lang(), &visitor.visit, &visitor.caller);
    let realm = &visit.call.realm;
    let (outcomes, went_well) = outcome::told(visit, view, caller)?;
    let mut waiting = registration::waiting(view, realm, caller)?;
    let all = waiting.len();
    let search = visitor.asked(SEARCH).to_owned();
    if !search.is_empty() {
        let words = fold::word(&search);
        waiting.retain(|request| holds(&request.row, &words));
    }
    let key = if search.is_empty() { "requests-count" } else { "requests-found" };
    let count = lang.with(key, "count", waiting.len());
    let after = visitor.asked(AFTER).parse::<usize>().unwrap_or_default();
    let end = after.saturating_add(LISTED);
    let next = (waiting.len() > end).then(|| {
        let mut query = Serializer::new(String::new());
        query.append_pair(AFTER, &end.to_string());
        if !search.is_empty() {
            query.append_pair(SEARCH, &search);
        }
        format!("/requests?{}", query.finish())
    });
    let shown = waiting.into_iter().skip(after).take(LISTED);
    let lines = shown.map(|request| RequestLine::new(visit, view, registration::show(view, request)?, caller));
    let shell = visitor.shell(view, Place::Requests)?;
    Ok(RequestsTemplate {
        lines: lines.collect::<Result<_, _>>()?,
        tabs: tabs(visitor, view, Some(Tab::Registrations))?,
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        by: visitor.id().to_string(),
        shell,
        outcomes,
        went_well,
        refusal: None,
        count,
        search: (all > MANY || !search.is_empty()).then_some(search),
        reason: visitor.form().get("reason").unwrap_or_default().to_owned(),
        next,
    })
}

/// Lists the pending registration requests.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    draw(&visitor, (StatusCode::OK, None)).await
}

//! The list of pending group requests, with the outcomes of those that were just decided.

use std::collections::BTreeSet;

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Denied, Read as _, View};
use woad_enrolment::group_request::{Shown, look, shown, waiting};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::RequestId;
use woad_identity::group_request::GroupRequestState;
use woad_identity::text::fold;
use woad_ui::menu::Place;
use woad_ui::visitor::Visitor;

use crate::requests::tabs::{Tab, tabs};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::html::{around_two, plain};
use woad_ui::input::{Input, Typed};
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visit::Visit;
use woad_ui::{moment, page};

/// The number of requests on a page, which is also how many can be decided at once.
pub(super) const LISTED: usize = woad_ui::paging::MOST_BOXES;
/// The prefix of the checkbox names; the request's ID follows.
pub(super) const REQUEST: &str = "request-";
pub(super) const REASON: &str = "reason";
pub(super) const ENDS: &str = "ends";
/// The query parameter with the IDs of the requests that were just decided.
pub(super) const DECIDED: &str = "decided";
const SEARCH: &str = "search";

#[derive(Template)]
#[template(path = "requests_groups.html")]
struct RequestsTemplate {
    shell: Shell,
    tabs: Vec<(String, String, bool)>,
    csrf: String,
    by: String,
    /// The outcome of each request that was just decided; `went_well` is set if all succeeded.
    outcomes: Vec<Safe<String>>,
    went_well: bool,
    refusal: Option<String>,
    faults: Faults,
    count: String,
    /// The search text; `None` if there are too few requests to show a search field.
    search: Option<String>,
    lines: Vec<RequestLine>,
    /// Whether there are more requests than the page shows.
    more: bool,
    ends: Input,
    reason: Input,
}

/// A pending request, as the page shows it.
struct RequestLine {
    id: String,
    name: String,
    user_name: String,
    email: String,
    group: String,
    notes: String,
    waits: String,
    ticked: bool,
}

/// The HTTP status and the messages shown with the list.
#[derive(Default)]
pub(super) struct Said {
    pub(super) status: StatusCode,
    pub(super) refusal: Option<String>,
    pub(super) faults: Faults,
}

impl RequestLine {
    fn new(visit: &Visit, now: u64, one: Shown) -> Self {
        let span = moment::span(visit.lang, now.saturating_sub(one.row.created_ms) / 1000);
        Self {
            id: one.id.to_string(),
            name: one.called(),
            email: one.person.row.primary_email().map(|email| email.value.clone()).unwrap_or_default(),
            user_name: one.person.row.user_name,
            group: one.group_name,
            notes: one.row.notes,
            waits: visit.lang.with("requests-waits", "span", span),
            ticked: visit.call.form.has(&format!("{REQUEST}{}", one.id)),
        }
    }

    /// Returns whether the name, username, email address or group contains the search text.
    fn has(&self, words: &str) -> bool {
        [&self.name, &self.user_name, &self.email, &self.group].into_iter().any(|text| fold::word(text).contains(words))
    }
}

/// Describes a request's outcome in a sentence, and returns whether it has been decided.
fn outcome(lang: Lang, one: &Shown) -> (Safe<String>, bool) {
    let (key, decided) = match one.state {
        GroupRequestState::Approved => ("group-requests-approved", true),
        GroupRequestState::Refused => ("group-requests-refused", true),
        GroupRequestState::Pending => ("group-requests-still", false),
    };
    (around_two(lang, key, ("name", &one.called()), ("group", &one.group_name)), decided)
}

/// Renders the page.
pub(super) async fn draw(visitor: &Visitor, said: Said) -> Result<Response, PageError> {
    let template = visitor.read(|view| template(visitor, view)).await?;
    let Said { status, refusal, faults } = said;
    let shell = Shell { failed: status.is_client_error(), ..template.shell };
    Ok(page::show_console(status, &RequestsTemplate { shell, refusal, faults, ..template }))
}

fn template(visitor: &Visitor, view: &View<'_>) -> Result<RequestsTemplate, Abort> {
    let (lang, visit, caller) = (visitor.lang(), &visitor.visit, &visitor.caller);
    let realm = &visit.call.realm;
    let (mut outcomes, mut went_well) = (Vec::new(), true);
    for id in decided(visit) {
        let (words, decided) = match look(view, &realm.key, id, caller) {
            Ok(Some(one)) => outcome(lang, &one),
            Ok(None) => (plain(&lang.text("group-requests-gone")), false),
            // The request was withdrawn, or the URL was made up.
            Err(abort) if matches!(abort.denial(), Some(Denied::Needs(_))) => {
                (plain(&lang.text("group-requests-gone")), false)
            }
            Err(abort) => return Err(abort),
        };
        went_well &= decided;
        outcomes.push(words);
    }
    let now = view.now().0;
    let mut lines = Vec::new();
    for stored in waiting(view, realm, caller)? {
        lines.extend(shown(view, &realm.key, stored)?.map(|one| RequestLine::new(visit, now, one)));
    }
    let all = lines.len();
    let search = visitor.asked(SEARCH).to_owned();
    if !search.is_empty() {
        let words = fold::word(&search);
        lines.retain(|line| line.has(&words));
    }
    let count = lang.with(
        if search.is_empty() { "group-requests-count" } else { "group-requests-found" },
        "count",
        lines.len(),
    );
    let more = lines.len() > LISTED;
    lines.truncate(LISTED);
    let sent = |name: &str| visit.call.form.get(name).unwrap_or_default().to_owned();
    let shell = visitor.shell(view, Place::Requests)?;
    Ok(RequestsTemplate {
        tabs: tabs(visitor, view, Some(Tab::Groups))?,
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        by: visitor.id().to_string(),
        shell,
        outcomes,
        went_well,
        refusal: None,
        faults: Faults::none(),
        count,
        search: (all > 10 || !search.is_empty()).then_some(search),
        lines,
        more,
        ends: Input {
            value: sent(ENDS),
            hint: lang.text("group-requests-ends-hint"),
            required: false,
            max: 20,
            ..Input::line(ENDS, lang.text("group-requests-ends"), "off")
        },
        reason: Input {
            value: sent(REASON),
            typed: Typed::Lines,
            hint: lang.text("group-requests-reason-hint"),
            // Not required, because the same form also approves.
            required: false,
            max: 1_000,
            ..Input::line(REASON, lang.text("requests-reason"), "off")
        },
    })
}

/// Returns the distinct request IDs in the query.
fn decided(visit: &Visit) -> BTreeSet<RequestId> {
    let ids = visit.call.query.get(DECIDED).unwrap_or_default().split('.');
    ids.filter_map(|id| RequestId::parse(id).ok()).take(LISTED).collect()
}

/// Handles `GET /requests/groups`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    draw(&visitor, Said::default()).await
}

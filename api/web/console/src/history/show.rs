//! `GET /history`: shows one page of the audit log, or returns all of it as CSV.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Abort;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::audit::Said;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::Input;
use woad_ui::menu::Place;
use woad_ui::moment::{self, Moment};
use woad_ui::paging::{self, Paging};
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;
use woad_ui::{address, page};

use super::file;
use super::filter::{Filter, KIND, inputs};
use super::look::look;
use super::words::Words;

/// The maximum number of scans for one page.
const MOST_LOOKS: usize = 10;

/// The event categories: name prefix and the message key for the label.
const KINDS: [(&str, &str); 6] = [
    ("", "history-all"),
    ("user.", "history-people"),
    ("group.", "history-groups"),
    ("client.", "history-applications"),
    ("session.", "history-sessions"),
    ("realm.", "history-settings"),
];

#[derive(Template)]
#[template(path = "history.html")]
struct HistoryTemplate {
    shell: Shell,
    kinds: Vec<(String, String, bool)>,
    /// The inputs for the other filter criteria.
    inputs: Vec<Input>,
    faults: Faults,
    kind: String,
    rows: Vec<Row>,
    /// The message to show if the search found nothing.
    nothing: Option<String>,
    paging: Paging,
}

/// A row of the audit log.
struct Row {
    what: Safe<String>,
    by: Safe<String>,
    when: Moment,
    /// The actor's IP address; empty if unknown.
    from: String,
}

impl Row {
    fn of(words: &Words<'_, '_>, at_ms: u64, said: Option<&Said<'_>>) -> Result<Self, Abort> {
        Ok(Self {
            what: words.what(said)?.html(words.lang),
            by: words.by(said)?.html(words.lang),
            when: moment::minute(words.lang, at_ms),
            from: said.and_then(|said| said.address).map(|address| address.to_string()).unwrap_or_default(),
        })
    }
}

/// Renders one page of the audit log, or returns all matching events as CSV.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let filter = Filter::of(&visitor).await?;
    if visitor.asked("as") == "csv" && filter.faults.is_empty() {
        return file::send(visitor, filter).await;
    }
    let (lang, call) = (visitor.lang(), &visitor.visit.call);
    let (wanted, mut rows) = (paging::rows(call), Vec::new());
    let mut next = visitor.asked("after").parse().ok();
    if filter.faults.is_empty() {
        for _ in 0..MOST_LOOKS {
            let found = look(&visitor, &filter, (next, wanted.saturating_sub(rows.len())), Row::of).await?;
            rows.extend(found.rows);
            next = found.next;
            if next.is_none() || rows.len() >= wanted {
                break;
            }
        }
    } else {
        next = None;
    }
    let nothing = match next {
        _ if !rows.is_empty() || !filter.faults.is_empty() => None,
        Some(_) => Some(lang.text("history-not-yet")),
        None => Some(lang.text("history-nothing")),
    };
    let kind = visitor.asked(KIND);
    let paging = Paging::after(call, next.map(|next| next.to_string()).as_deref());
    let template = HistoryTemplate {
        shell: visitor.read(|view| visitor.shell(view, Place::History)).await?,
        kinds: KINDS.map(|(name, key)| (address::with(call, &[(KIND, name)]), lang.text(key), kind == name)).into(),
        inputs: inputs(lang, &visitor),
        kind: kind.to_owned(),
        paging: if rows.is_empty() { paging } else { paging.with_sizes(call, rows.len()).with_csv(call) },
        faults: filter.faults,
        nothing,
        rows,
    };
    Ok(page::show_console(StatusCode::OK, &template))
}

impl HistoryTemplate {
    /// Returns whether any filter field has a value, in which case the fields are shown expanded.
    fn narrows(&self) -> bool {
        self.inputs.iter().any(|input| !input.value.is_empty())
    }
}

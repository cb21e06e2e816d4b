//! A generic page of headings, tables and forms, used for roles, policies, subscriptions, organisations and reports.

mod domain;
mod parts;
mod report;

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_identity::text::trimmed;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::html::plain;
use woad_ui::input::{Input, Typed};
use woad_ui::menu::Place;
use woad_ui::question::Question;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::{last_day, page};

pub(crate) use domain::{change, look, outcome, words};
pub(crate) use parts::{Button, Cell, Form, Part, table};
pub(crate) use report::{cell_of, fill, report, shown};

/// The form field that identifies which of a page's forms was submitted.
pub(crate) const ACT: &str = "act";

/// The content of a generic page.
#[derive(Default)]
pub(crate) struct Panel {
    pub(crate) title: String,
    /// The URL and label of the parent page.
    pub(crate) back: Option<(&'static str, String)>,
    pub(crate) tabs: Vec<(String, String, bool)>,
    pub(crate) notes: Vec<String>,
    /// An introductory text and a secret that is shown only once.
    pub(crate) once: Option<(String, String)>,
    /// The URL to which the page's forms are submitted.
    pub(crate) action: String,
    pub(crate) parts: Vec<Part>,
    pub(crate) faults: Faults,
}

#[derive(Template)]
#[template(path = "panel.html")]
struct PanelTemplate {
    shell: Shell,
    csrf: String,
    by: String,
    panel: Panel,
}

impl Panel {
    pub(crate) async fn draw(self, visitor: &Visitor, here: Place) -> Result<Response, PageError> {
        let (shell, failed) = (visitor.read(|view| visitor.shell(view, here)).await?, !self.faults.is_empty());
        let csrf = shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default();
        let template =
            PanelTemplate { shell: Shell { failed, ..shell }, csrf, by: visitor.id().to_string(), panel: self };
        Ok(page::show_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
    }
}

/// Returns the submitted value of a field, trimmed.
pub(crate) fn sent<'a>(visitor: &'a Visitor, name: &str) -> &'a str {
    trimmed(visitor.form().get(name).unwrap_or_default())
}

/// Returns the submitted value of a field, or `None` if it is empty.
pub(crate) fn given(visitor: &Visitor, name: &str) -> Option<String> {
    Some(sent(visitor, name).to_owned()).filter(|text| !text.is_empty())
}

/// Returns the non-empty lines of a field.
pub(crate) fn lines(visitor: &Visitor, name: &str) -> Vec<String> {
    sent(visitor, name).lines().map(trimmed).filter(|line| !line.is_empty()).map(str::to_owned).collect()
}

/// Returns the action of the submitted form; empty if the form is only to be shown again.
pub(crate) fn act(visitor: &Visitor) -> &str {
    if visitor.only_shows() { "" } else { sent(visitor, ACT) }
}

/// Returns the end of the day given in a field, as cluster time in ms. Returns zero if the field is empty.
pub(crate) fn day(visitor: &Visitor, name: &'static str) -> Result<u64, Faults> {
    let wrong = || Faults::one(name, visitor.lang().text("panel-day-hint"));
    given(visitor, name).map_or(Ok(0), |text| last_day::end_of(&text).ok_or_else(wrong))
}

/// Builds an optional input, which is multi-line if its name starts with `lines-`. `label` and `hint` are message keys;
/// `hint` may be empty.
pub(crate) fn input(lang: Lang, id: &str, [label, hint]: [&str; 2], value: impl Into<String>) -> Input {
    let (typed, max) = if id.starts_with("lines-") { (Typed::Lines, 40_000) } else { (Typed::Line("text"), 2_048) };
    let hint = if hint.is_empty() { String::new() } else { lang.text(hint) };
    Input { typed, max, hint, value: value.into(), required: false, ..Input::line(id, lang.text(label), "off") }
}

/// Builds a required input.
pub(crate) fn required(lang: Lang, id: &str, words: [&str; 2], value: impl Into<String>) -> Input {
    Input { required: true, ..input(lang, id, words, value) }
}

/// Builds a checkbox.
pub(crate) fn tick(lang: Lang, id: &str, words: [&str; 2], is_ticked: bool) -> Input {
    Input { typed: Typed::Tick, ..input(lang, id, words, if is_ticked { "true" } else { "" }) }
}

/// Shows a confirmation page before a deletion, which submits the same form again. `sure` is the value that the user
/// confirms.
pub(crate) async fn confirm(
    visitor: &Visitor,
    (place, action, back): (Place, &str, String),
    [title, submit]: [String; 2],
    words: &[String],
    sure: &str,
) -> Result<Response, PageError> {
    visitor.read(|view| visitor.see(view, woad_identity::access::Right::Administer).map(drop)).await?;
    let fields = [ACT, "name"].map(|name| (name.to_owned(), sent(visitor, name).to_owned())).into();
    let words = words.iter().map(|words| plain(words)).collect();
    let question = Question {
        title,
        words,
        submit,
        action: action.to_owned(),
        fields,
        sure: sure.to_owned(),
        back,
        ..Question::default()
    };
    visitor.ask(place, question).await
}

//! `GET /reports` and `/reports/{name}`.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_http::page::PageFault;
use woad_identity::access::Right;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::last_day;
use woad_ui::menu::Place;
use woad_ui::visitor::Visitor;

use super::file;
use crate::panel::{self, Cell, Form, Panel, Part, input, table};

/// The fields of a report's form, each with the message keys for its label and hint.
type Fields = &'static [(&'static str, [&'static str; 2])];

const DAYS: Fields = &[("days", ["report-days", ""])];
const ACCESS: Fields = &[
    ("user", ["panel-user", "report-one-hint"]),
    ("group", ["panel-group", ""]),
    ("application", ["panel-application", ""]),
    ("role", ["column-role", ""]),
    ("scope", ["word-scope", ""]),
    ("on", ["report-on", "panel-day-hint"]),
];
/// Each report's name, title, explanation and form fields. The last one is linked only from a subscription's page.
const REPORTS: [(&str, &str, &str, Fields); 7] = [
    ("access", "report-access", "report-access-intro", ACCESS),
    ("weak", "report-weak", "report-weak-intro", &[]),
    ("usage", "report-usage", "report-usage-intro", DAYS),
    ("tokens", "report-tokens", "report-tokens-intro", DAYS),
    ("unused-accounts", "report-unused-accounts", "report-unused-intro", DAYS),
    ("unused-clients", "report-unused-clients", "report-unused-intro", DAYS),
    ("refused-people", "report-refused-people", "report-refused-people-intro", &[("receiver", ["column-name", ""])]),
];

pub(super) async fn index(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    visitor.read(|view| visitor.see(view, Right::ReadRealm).map(drop)).await?;
    let lang = visitor.lang();
    let row = |href: String, title, intro| vec![Cell::link(lang.text(title), href), lang.text(intro).into()];
    let mut rows: Vec<_> = REPORTS
        .iter()
        .take(REPORTS.len() - 1)
        .map(|(name, title, intro, _)| row(format!("/reports/{name}"), title, intro))
        .collect();
    rows.insert(1, row("/reviews".to_owned(), "reviews-title", "reviews-intro"));
    let parts = table(lang, &["column-name", "app-roles-description"], rows.into_iter());
    Panel { title: lang.text("report-title"), parts, ..Panel::default() }.draw(&visitor, Place::Reports).await
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    visitor.read(|view| visitor.see(view, Right::ReadRealm).map(drop)).await?;
    let (name, title, intro, fields) = REPORTS
        .into_iter()
        .find(|(name, ..)| *name == visitor.path(0))
        .ok_or_else(|| visitor.visit.fail(PageFault::NotFound))?;
    let (lang, path) = (visitor.lang(), format!("/reports/{name}"));
    let query: Vec<(&str, &str)> =
        fields.iter().map(|(field, _)| (*field, visitor.asked(field))).filter(|(_, value)| !value.is_empty()).collect();
    let parameter = |(field, value): &(&str, &str)| match *field {
        "on" => last_day::end_of(value).map(|end| ("at_ms".to_owned(), end.saturating_sub(1).to_string())),
        _ => Some(((*field).to_owned(), (*value).to_owned())),
    };
    let (mut parts, mut faults) = (Vec::new(), Faults::none());
    match query.iter().map(parameter).collect() {
        None => faults.add("on", lang.text("panel-day-hint")),
        // These reports need at least one parameter.
        Some(_) if query.is_empty() && matches!(name, "access" | "refused-people") => {}
        Some(asked) => match (panel::report(&visitor, name, &asked).await?, query.first()) {
            (Ok(found), _) => {
                if let Some(download) = file::download(visitor.asked("as"), name, &found) {
                    return Ok(download);
                }
                let same: &[&str] = if visitor.asked("user").is_empty() { &["kind"] } else { &["user_name", "active"] };
                parts.extend(
                    panel::shown(lang, &found, same, None).into_iter().chain([file::links(lang, &path, &query)]),
                );
            }
            (Err(refused), Some((field, _))) => faults.add((*field).to_owned(), panel::words(lang, &refused)),
            (Err(refused), None) => parts.push(Part::Warning(panel::words(lang, &refused))),
        },
    }
    let inputs: Vec<_> = fields.iter().map(|(field, words)| input(lang, field, *words, visitor.asked(field))).collect();
    parts.extend((!inputs.is_empty()).then(|| Part::Form(Form::get(lang, inputs, "panel-show"))));
    let (back, notes) = (Some(("/reports", lang.text("report-title"))), vec![lang.text(intro)]);
    Panel { title: lang.text(title), back, notes, action: path, parts, faults, ..Panel::default() }
        .draw(&visitor, Place::Reports)
        .await
}

//! `/access/policies`: lists the clients that have Cedar policies. With the `application` parameter, shows the policies
//! of one client.

use axum::response::Response;
use woad_authorization::policy::{self, Change, Files, VersionView};
use woad_authorization::report::{PolicyTrial, Table};
use woad_http::Services;
use woad_http::aside;
use woad_http::page::PageCall;
use woad_identity::DomainError;
use woad_identity::access::Right;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::visitor::Visitor;
use woad_ui::{address, moment};

use super::list::{Tab, tabs};
use crate::panel::{self, Button, Cell, Form, Panel, Part, input, required, sent, table, tick};

const AT: &str = "/access/policies";
/// The files that the form edits: suffix, default file name, form field, and the message keys of label and hint.
const FILES: [(&str, &str, &str, [&str; 2]); 3] = [
    (".cedarschema", "schema.cedarschema", "lines-schema", ["app-policies-schema", "app-policies-schema-hint"]),
    (".cedar", "policies.cedar", "lines-policies", ["app-policies-title", "app-policies-hint"]),
    (".json", "tests.json", "lines-tests", ["app-policies-tests", "app-policies-tests-hint"]),
];
/// The maximum total size in bytes of files that a page shows and that still fit into a form once encoded.
const MOST_EDITED: usize = 20_000;

fn href(application: &str) -> String {
    address::of(AT, &[("application", application)])
}

/// Returns the file whose name has the given suffix.
fn file<'a>(stored: &'a Files, ending: &str) -> Option<(&'a String, &'a String)> {
    stored.files.iter().find(|(name, _)| name.ends_with(ending))
}

/// Returns whether all files fit into the form.
fn is_editable(stored: &Files) -> bool {
    let edited = FILES.iter().filter_map(|(ending, ..)| file(stored, ending)).count();
    edited == stored.files.len() && stored.files.values().map(String::len).sum::<usize>() <= MOST_EDITED
}

async fn list(visitor: &Visitor, faults: Faults) -> Result<Response, PageError> {
    let lang = visitor.lang();
    let mut parts =
        match panel::look(visitor, |view| policy::applications(view, visitor.realm(), &visitor.caller)).await? {
            Ok(all) => {
                let rows = all
                    .iter()
                    .map(|(id, version)| vec![Cell::link(id.as_str(), href(id.as_str())), version.to_string().into()]);
                table(lang, &["column-client-id", "app-policies-version"], rows)
            }
            Err(refused) => vec![Part::Warning(panel::words(lang, &refused))],
        };
    parts.push(Part::Form(Form::get(
        lang,
        vec![required(lang, "application", ["panel-application", ""], visitor.asked("application"))],
        "panel-show",
    )));
    let (title, notes) = (lang.text("app-policies-title"), vec![lang.text("app-policies-intro")]);
    Panel { title, tabs: tabs(lang, Tab::Policies), notes, action: AT.to_owned(), parts, faults, ..Panel::default() }
        .draw(visitor, Place::Access)
        .await
}

async fn draw(visitor: &Visitor, id: &str, tried: Option<Table>, faults: Faults) -> Result<Response, PageError> {
    let (lang, realm, caller) = (visitor.lang(), visitor.realm(), &visitor.caller);
    let found = panel::look(visitor, |view| {
        Ok((Files::read(view, realm, id, None, caller)?, policy::versions(view, realm, id, caller)?))
    });
    let (stored, versions) = match found.await? {
        Ok(found) => found,
        Err(refused) => return list(visitor, Faults::one("application", panel::words(lang, &refused))).await,
    };
    let (manages, mut parts) = (visitor.read(|view| visitor.has(view, Right::Administer)).await?, Vec::new());
    if let Some(tried) = tried {
        parts.extend([Part::Heading(lang.text("app-policies-tried"))].into_iter().chain(panel::shown(
            lang,
            &tried,
            &[],
            None,
        )));
    }
    // After a dry run, the form stays based on the version that was originally edited.
    let base = visitor.form().get("version").map_or_else(|| stored.version.to_string(), str::to_owned);
    if manages && is_editable(&stored) {
        let texts = FILES.map(|(ending, _, field, words)| {
            input(lang, field, words, file(&stored, ending).map_or("", |(_, text)| text))
        });
        let all = texts.into_iter().chain([tick(lang, "dry-run", ["app-policies-dry-run", ""], false)]).collect();
        parts.push(Part::Form(
            Form::post(visitor, "save", all, "panel-save").hiding("name", id).hiding("version", base),
        ));
    } else if is_editable(&stored) {
        parts.extend(
            stored.files.iter().flat_map(|(name, text)| [Part::Heading(name.clone()), Part::Code(text.clone())]),
        );
    } else {
        parts.push(Part::Text(lang.text("app-policies-large")));
    }
    let row = |one: &VersionView| {
        let (number, now) = (one.version.to_string(), stored.version.to_string());
        let back = Button::new(lang.text("app-policies-back"), "rollback", id)
            .about(&number, &[("to", &number), ("version", &now)]);
        let buttons = Cell::buttons((manages && one.version != stored.version).then_some(back).into_iter().collect());
        vec![
            number.into(),
            moment::minute(lang, one.saved_ms).words.into(),
            one.policies.to_string().into(),
            one.tests.to_string().into(),
            buttons,
        ]
    };
    let heads = ["app-policies-version", "column-created", "app-policies-title", "app-policies-tests", "column-step"];
    parts.extend([Part::Heading(lang.text("app-policies-versions"))].into_iter().chain(table(
        lang,
        &heads,
        versions.iter().map(row),
    )));
    let back = Some((AT, lang.text("app-policies-title")));
    Panel { title: id.to_owned(), back, action: AT.to_owned(), parts, faults, ..Panel::default() }
        .draw(visitor, Place::Access)
        .await
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    match visitor.asked("application") {
        "" => list(&visitor, Faults::none()).await,
        id => draw(&visitor, id, None, Faults::none()).await,
    }
}

/// Saves the submitted policies, or runs them as a dry run.
async fn apply(visitor: &Visitor, id: &str) -> Result<Result<Option<Table>, DomainError>, PageError> {
    let (realm, caller, number) = (visitor.realm(), &visitor.caller, |name| sent(visitor, name).parse().ok());
    let begun = panel::look(visitor, |view| {
        visitor.see(view, Right::Administer)?;
        let mut change =
            Change { if_version: number("version").or(Some(0)), from_version: number("to"), ..Change::default() };
        let before = Files::before(view, realm, id, &change, caller)?;
        for (ending, usual, field, _) in FILES.iter().filter(|_| change.from_version.is_none()) {
            let name = file(&before[0], ending).map_or(*usual, |(name, _)| name);
            change.files.insert(name.to_owned(), panel::given(visitor, field).map(|text| text + "\n"));
        }
        Ok((change, before))
    });
    let checked = match begun.await?.and_then(|(change, before)| Ok(aside(|| change.check(before))?)) {
        Ok(checked) => checked,
        Err(refused) => return Ok(Err(refused)),
    };
    if !visitor.form().has("dry-run") {
        return Ok(panel::change(visitor, |tx| policy::save(tx, realm, id, &checked, caller)).await?.map(|_| None));
    }
    if let Err(refused) = panel::look(visitor, |view| checked.check_entities(view, realm, id)).await? {
        return Ok(Err(refused));
    }
    match aside(|| PolicyTrial::new(checked, &[])) {
        Ok(trial) => Ok(panel::fill(visitor, trial.begin(realm, id, None, caller)).await?.map(Some)),
        Err(refused) => Ok(Err(refused.into())),
    }
}

pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, id, act) = (visitor.lang(), sent(&visitor, "name"), panel::act(&visitor));
    if !matches!(act, "save" | "rollback") {
        return draw(&visitor, id, None, Faults::none()).await;
    }
    match apply(&visitor, id).await? {
        Ok(None) => visitor.tell(&href(id), Outcome::good(lang.text("panel-saved"))).await,
        Ok(tried) => draw(&visitor, id, tried, Faults::none()).await,
        Err(refused) if act == "rollback" => visitor.tell(&href(id), panel::outcome(lang, Err(refused))).await,
        Err(refused) => {
            // An error message starts with the name of the file that caused it.
            let text = refused.to_string();
            let of =
                FILES.iter().find(|(ending, ..)| text.split(':').next().is_some_and(|name| name.ends_with(ending)));
            let field = of.map_or("lines-policies", |(_, _, field, _)| field);
            draw(&visitor, id, None, Faults::one(field, panel::words(lang, &refused))).await
        }
    }
}

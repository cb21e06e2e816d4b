//! `/settings/{sheet}`: edits one group of settings. Concurrent changes by other users are kept, unless both changed
//! the same setting.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Read, Stored, TxDecision};
use woad_http::page::{PageCall, PageFault};
use woad_http::{Form, Services};
use woad_identity::realm::{self, Realms, UpdateRealmError};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::Input;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::written::Written;

use super::logo::Picture;
use super::sheet::{Change, Refused, Sheet};

#[derive(Template)]
#[template(path = "settings_change.html")]
struct ChangeTemplate {
    shell: Shell,
    csrf: String,
    by: String,
    title: String,
    action: String,
    inputs: Vec<Input>,
    faults: Faults,
    /// The logo, shown on the page for the organisation's name.
    picture: Option<Picture>,
}

fn sheet(visitor: &Visitor) -> Result<&'static Sheet, PageError> {
    Sheet::by_name(visitor.path(0)).ok_or_else(|| visitor.visit.fail(PageFault::NotFound))
}

/// Loads the stored realm.
pub(super) fn here(read: &impl Read, visitor: &Visitor) -> Result<Stored<Realms>, Abort> {
    realm::get(read, visitor.realm())?.ok_or_else(|| Abort::corrupt("realm"))
}

/// Renders the form with the stored and the submitted values. `picture` is the error message for a rejected logo.
pub(super) async fn draw(
    visitor: &Visitor,
    sheet: &Sheet,
    faults: Faults,
    picture: Option<String>,
) -> Result<Response, PageError> {
    let lang = visitor.lang();
    let found = visitor.read(|view| {
        let realm = here(view, visitor)?;
        // A caller who may not change these settings gets no form.
        visitor.see(view, sheet.right(&realm)?)?;
        let logo = realm::logo(view, &realm.key)?.map(|logo| logo.revision);
        Ok((visitor.shell(view, Place::Settings)?, sheet.inputs(lang, view, &realm)?, logo))
    });
    let (shell, stored, logo) = found.await?;
    let inputs = stored.into_iter().map(|input| {
        let now = input.was.clone();
        let typed = input.typed_in(visitor.form());
        // A user who has seen the conflicting value may overwrite it.
        if faults.has(&typed.id) { Input { was: now, ..typed } } else { typed }
    });
    let failed = !faults.is_empty() || picture.is_some();
    let template = ChangeTemplate {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        by: visitor.id().to_string(),
        title: lang.text(sheet.title),
        action: sheet.href(),
        inputs: inputs.collect(),
        picture: (sheet.name == "name").then(|| Picture::new(logo, picture)),
        shell: Shell { failed, ..shell },
        faults,
    };
    Ok(page::show_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

/// `GET /settings/{sheet}`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let sheet = sheet(&visitor)?;
    draw(&visitor, sheet, Faults::none(), None).await
}

/// Collects the fields that the form changes.
fn changes(lang: Lang, form: &Form, stored: Vec<Input>) -> Result<Vec<Change>, Faults> {
    let (mut changes, mut faults) = (Vec::new(), Faults::none());
    for input in stored {
        // A required choice always has a value, so a form that omits it leaves it unchanged.
        let is_chosen =
            input.choices().is_some_and(|(choices, _)| choices.iter().all(|choice| !choice.value.is_empty()));
        let Input { id: field, value: from, .. } = input;
        if is_chosen && !form.has(&field) {
            continue;
        }
        match Written::of(form, &field, &from) {
            Written::Same => {}
            Written::New(to) => changes.push(Change { field, from, to }),
            Written::Clash(theirs) => faults.add(field, lang.with("field-clash", "theirs", theirs)),
        }
    }
    if faults.is_empty() { Ok(changes) } else { Err(faults) }
}

/// Converts a domain error to an error on a form field.
fn refused(sheet: &Sheet, changes: &[Change], error: &UpdateRealmError) -> Refused {
    let named = match error {
        UpdateRealmError::Setting(fault) => sheet.fault(fault.name),
        _ => None,
    };
    let first = || changes.first().map(|change| change.field.clone()).unwrap_or_default();
    let message = match error {
        UpdateRealmError::ShutsOutAdministrators => "settings-factor-shuts-out",
        _ => "register-wrong",
    };
    named.unwrap_or_else(|| Refused { field: first(), message })
}

/// `POST /settings/{sheet}`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let sheet = sheet(&visitor)?;
    if visitor.only_shows() {
        return draw(&visitor, sheet, Faults::none(), None).await;
    }
    let lang = visitor.lang();
    let said = |refused: Refused| Faults::one(refused.field, lang.text(refused.message));
    let done = visitor.transact(|tx| {
        let realm = here(tx, &visitor)?;
        let changes = match changes(lang, visitor.form(), sheet.inputs(lang, tx, &realm)?) {
            Ok(changes) => changes,
            Err(faults) => return Ok(TxDecision::NoWrite(Err(faults))),
        };
        let patch = match sheet.patch(tx, &realm, &changes)? {
            Ok(patch) => patch,
            Err(refused) => return Ok(TxDecision::NoWrite(Err(said(refused)))),
        };
        let done = realm::update(tx, visitor.realm(), &patch, None, &visitor.caller)?;
        Ok(done.map(|done| match done {
            Ok(_) => Ok(changes),
            Err(error) => Err(said(refused(sheet, &changes, &error))),
        }))
    });
    match done.await? {
        Ok(changes) if changes.is_empty() => Ok(page::see_other(Place::Settings.href())),
        Ok(changes) => {
            let back = changes.iter().flat_map(|Change { field, from, to }| {
                [(field.clone(), from.as_str()), (format!("was-{field}"), to.as_str())]
            });
            let back: Vec<(String, &str)> = back.collect();
            let back: Vec<(&str, &str)> = back.iter().map(|(name, value)| (name.as_str(), *value)).collect();
            let outcome = Outcome::good(lang.with("settings-saved", "title", lang.text(sheet.title)));
            visitor.tell(Place::Settings.href(), outcome.with_undo(sheet.href(), &back)).await
        }
        Err(faults) => draw(&visitor, sheet, faults, None).await,
    }
}

//! `/groups/{id}/change`: edits a group's name and description. Group managers may edit only the description.

use axum::response::Response;
use raft_store_core::TxDecision;
use woad_http::page::PageCall;
use woad_http::{Form, Services};
use woad_identity::access::Right;
use woad_identity::group::{Group, GroupPatch, UpdateGroupError, update};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::{Input, Typed};
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::written::Written;

use super::{About, undone_by};
use crate::referrers::name_error_key;

pub(super) const NAME: &str = "name";
/// The form field for the description. It accepts several lines, which are stored as one.
pub(super) const DESCRIPTION: &str = "lines-description";

/// Builds the input for a group's name.
pub(super) fn name_input(lang: Lang, value: &str) -> Input {
    Input {
        required: true,
        hint: lang.text("group-page-name-hint"),
        ..Input::stored(NAME, lang.text("group-page-name"), value)
    }
}

/// Builds the input for a group's description.
pub(super) fn description_input(lang: Lang, value: &str) -> Input {
    Input { typed: Typed::Lines, max: 1_024, ..Input::stored(DESCRIPTION, lang.text("group-page-description"), value) }
}

/// Joins multi-line input into one line.
pub(super) fn in_one_line(text: &str) -> String {
    text.lines().map(str::trim).filter(|line| !line.is_empty()).collect::<Vec<_>>().join(" ")
}

/// A field that another user has changed in the meantime, with the value that they saved.
type Clash = (&'static str, String);

/// The reason a group was not updated.
enum Refused {
    Clash(Vec<Clash>),
    Domain(UpdateGroupError),
}

/// Builds the patch from the fields that the form changes.
fn patch(form: &Form, group: &Group) -> Result<GroupPatch, Vec<Clash>> {
    let (mut patch, mut clashes) = (GroupPatch::default(), Vec::new());
    let fields = [(NAME, &group.name, &mut patch.name), (DESCRIPTION, &group.description, &mut patch.description)];
    for (field, now, new) in fields {
        match Written::of(form, field, now) {
            Written::Same => {}
            Written::New(text) => *new = Some(in_one_line(&text)),
            Written::Clash(theirs) => clashes.push((field, theirs)),
        }
    }
    if clashes.is_empty() { Ok(patch) } else { Err(clashes) }
}

/// Returns the form field that caused an error, and the message key.
pub(super) fn fault(error: UpdateGroupError) -> (&'static str, &'static str) {
    match error {
        UpdateGroupError::NameTaken => (NAME, "group-page-name-taken"),
        UpdateGroupError::Name(error) => (NAME, name_error_key(&error)),
        UpdateGroupError::NameTooLong => (NAME, "group-page-name-long"),
        UpdateGroupError::TooManyBelow => (NAME, "group-page-name-below"),
        UpdateGroupError::Invalid(invalid) if invalid.field == "description" => {
            (DESCRIPTION, "group-page-no-description")
        }
        UpdateGroupError::Invalid(_) | UpdateGroupError::NotFound | UpdateGroupError::Changed => {
            (NAME, "group-page-no-name")
        }
    }
}

async fn draw(visitor: &Visitor, about: &About, refused: Option<Refused>) -> Result<Response, PageError> {
    let lang = visitor.lang();
    let may_name = visitor.read(|view| visitor.has(view, Right::Provision)).await?;
    let name = may_name.then(|| name_input(lang, &about.row.name));
    let description = description_input(lang, &about.row.description);
    let mut inputs: Vec<Input> =
        name.into_iter().chain([description]).map(|input| input.typed_in(visitor.form())).collect();
    let mut faults = Faults::none();
    match refused {
        None => {}
        Some(Refused::Domain(error)) => {
            let (field, key) = fault(error);
            faults.add(field, lang.text(key));
        }
        Some(Refused::Clash(clashes)) => {
            for (field, theirs) in clashes {
                faults.add(field, lang.with("field-clash", "theirs", theirs.as_str()));
                if let Some(input) = inputs.iter_mut().find(|input| input.id == field) {
                    input.was = Some(theirs);
                }
            }
        }
    }
    let question = Question {
        title: lang.with("group-page-change-title", "group", about.row.name.as_str()),
        inputs,
        faults,
        submit: lang.text("group-page-save"),
        action: format!("{}/change", about.href()),
        back: about.href(),
        ..Question::default()
    };
    visitor.ask(about.here, question).await
}

/// `GET /groups/{id}/change`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let about = About::open(&visitor, Right::ManageGroup).await?;
    draw(&visitor, &about, None).await
}

/// `POST /groups/{id}/change`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let about = About::open(&visitor, Right::ManageGroup).await?;
    if visitor.only_shows() {
        return draw(&visitor, &about, None).await;
    }
    let done = visitor.transact(|tx| {
        let refuse = |why| Ok(TxDecision::NoWrite(Err(why)));
        let Some(old) = visitor.see(tx, Right::ManageGroup(about.id))?.group(about.id)? else {
            return refuse(Refused::Domain(UpdateGroupError::NotFound));
        };
        let patch = match patch(visitor.form(), &old.row) {
            Ok(patch) => patch,
            Err(clashes) => return refuse(Refused::Clash(clashes)),
        };
        let done = update(tx, visitor.realm(), about.id, &patch, None, &visitor.caller)?;
        Ok(done.map(|done| done.map(|new| (old.row, new.row)).map_err(Refused::Domain)))
    });
    let (old, new) = match done.await? {
        Ok(rows) => rows,
        Err(refused) => return draw(&visitor, &about, Some(refused)).await,
    };
    let mut back: Vec<(String, &str)> = Vec::new();
    for (field, old, new) in [(NAME, &old.name, &new.name), (DESCRIPTION, &old.description, &new.description)] {
        if old != new {
            back.extend([(field.to_owned(), old.as_str()), (format!("was-{field}"), new.as_str())]);
        }
    }
    let back: Vec<(&str, &str)> = back.iter().map(|(name, value)| (name.as_str(), *value)).collect();
    let outcome = Outcome::good(visitor.lang().text("group-page-saved"));
    let action = format!("{}/change", about.href());
    let outcome = if back.is_empty() { outcome } else { undone_by(outcome, &action, &back) };
    visitor.tell(&about.href(), outcome).await
}

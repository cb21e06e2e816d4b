//! `/groups/new`: creates a group.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::GroupId;
use woad_identity::access::Right;
use woad_identity::group::{CreateGroupError, NewGroup, UpdateGroupError, create};
use woad_identity::text::trimmed;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::Input;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::visitor::Visitor;

use super::change::{DESCRIPTION, NAME, description_input, in_one_line, name_input};
use super::choose::{self, Chosen, Reach};
use super::{change, here, href};
use crate::referrers::name_error_key;

/// The form field for the parent group.
const PARENT: &str = "parent";
/// The form field with the new group's ID, so that submitting the form twice creates only one group.
const ID: &str = "id";

async fn draw(visitor: &Visitor, reach: &Reach, faults: Faults) -> Result<Response, PageError> {
    let (lang, form) = (visitor.lang(), visitor.form());
    let below = GroupId::parse(visitor.asked("below")).ok();
    let (here, below) = visitor
        .read(|view| {
            let seen = visitor.see(view, Right::MakeSubgroups)?;
            let below = below.map(|below| seen.full_name(below)).transpose()?.flatten();
            Ok((here(visitor, view)?, below))
        })
        .await?;
    let id = match form.get(ID).and_then(|id| GroupId::parse(id).ok()) {
        Some(id) => id,
        None => GroupId::from_random(visitor.visit.random()?),
    };
    let parent = Input {
        value: below.unwrap_or_default(),
        // Group managers may create only subgroups of the groups that they manage.
        required: *reach != Reach::All,
        ..Input::line(PARENT, lang.text("group-page-parent"), "off")
    };
    let mut inputs = vec![Input { was: None, ..name_input(lang, "") }.typed_in(form)];
    inputs.extend(choose::inputs(visitor, parent, reach).await?);
    inputs.push(Input { was: None, ..description_input(lang, "") }.typed_in(form));
    let question = Question {
        title: lang.text("tree-new-title"),
        inputs,
        faults,
        submit: lang.text("tree-new-submit"),
        action: "/groups/new".to_owned(),
        fields: vec![(ID.to_owned(), id.to_string())],
        back: "/groups".to_owned(),
        ..Question::default()
    };
    visitor.ask(here, question).await
}

/// `GET /groups/new`. The `below` parameter preselects the parent group.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let reach = Reach::managed(&visitor).await?;
    draw(&visitor, &reach, Faults::none()).await
}

/// Returns the form field that caused an error, and the message key.
fn fault(error: CreateGroupError) -> (&'static str, &'static str) {
    match error {
        CreateGroupError::NameTaken | CreateGroupError::IdInUse | CreateGroupError::BeingRemoved => {
            (NAME, "group-page-name-taken")
        }
        CreateGroupError::NoSuchParent => (PARENT, "tree-unknown"),
        CreateGroupError::Name(error) => (NAME, name_error_key(&error)),
        CreateGroupError::TooDeep | CreateGroupError::NameTooLong => (NAME, "group-page-name-long"),
        CreateGroupError::Invalid(invalid) => change::fault(UpdateGroupError::Invalid(invalid)),
    }
}

/// `POST /groups/new`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let reach = Reach::managed(&visitor).await?;
    if visitor.only_shows() {
        return draw(&visitor, &reach, Faults::none()).await;
    }
    let (lang, form) = (visitor.lang(), visitor.form());
    let parent = match choose::chosen(&visitor, PARENT, &reach).await? {
        Chosen::Group { id, .. } => Some(id),
        Chosen::Nothing if reach == Reach::All => None,
        Chosen::Nothing | Chosen::Unknown => {
            return draw(&visitor, &reach, Faults::one(PARENT, lang.text("tree-unknown"))).await;
        }
    };
    let id = form.get(ID).and_then(|id| GroupId::parse(id).ok());
    let new = NewGroup {
        id: id.map_or_else(|| visitor.visit.random().map(GroupId::from_random), Ok)?,
        name: trimmed(form.get(NAME).unwrap_or_default()).to_owned(),
        parent,
        description: in_one_line(form.get(DESCRIPTION).unwrap_or_default()),
        ..NewGroup::default()
    };
    let made = visitor.transact(|tx| {
        let made = create(tx, visitor.realm(), &new, &visitor.caller)?;
        let there = visitor.see(tx, Right::ReadGroups)?.group(new.id)?;
        // The form was submitted twice.
        let is_same = there.is_some_and(|there| there.row.name == new.name && there.row.parent() == new.parent);
        Ok(made.map(|made| match made {
            Err(CreateGroupError::IdInUse) if is_same => Ok(()),
            made => made.map(drop),
        }))
    });
    if let Err(error) = made.await? {
        let (field, key) = fault(error);
        return draw(&visitor, &reach, Faults::one(field, lang.text(key))).await;
    }
    let outcome = Outcome::good(lang.with("tree-new-done", "group", new.name.as_str()));
    visitor.tell(&href(new.id), outcome).await
}

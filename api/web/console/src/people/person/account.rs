//! The account sections of a user's page: expiry, AUP signature, attributes and labels, and suspension and deletion.

use raft_store_core::{Abort, Stored, View};
use woad_identity::access::Right;
use woad_identity::rules;
use woad_identity::user::{Status, Users};
use woad_ui::moment;
use woad_ui::visitor::Visitor;

use super::may;
use super::section::{Button, Line, Section};
use super::step::Step;
use crate::people::act::Kind;

/// Builds the row for the user's AUP signature. Returns `None` if the realm has no AUP or the account is a service
/// account.
pub(super) fn rules(visitor: &Visitor, view: &View<'_>, person: &Stored<Users>) -> Result<Option<Line>, Abort> {
    let (lang, id) = (visitor.lang(), person.key.1);
    let Some(rules) = rules::get(view, visitor.realm())?.filter(|_| !person.row.service_account) else {
        return Ok(None);
    };
    let signed = rules::signed_ms(&person.row);
    let is_present = signed.is_some_and(|at| rules.terms.is_for_them(at));
    let day = |at| moment::day(lang, at).words;
    let button = |step, key: &str| Button::step(lang.text(key), id, step, &[]);
    let mut buttons = Vec::new();
    if visitor.has(view, Right::Administer)? {
        buttons.extend(signed.map(|_| button(Step::AskAgain, "person-ask-again")));
        buttons.extend((!is_present).then(|| button(Step::SignFor, "person-sign-for")));
    }
    let former = signed.filter(|_| !is_present).map(|_| lang.text("person-rules-former"));
    Ok(Some(Line {
        what: signed
            .map_or_else(|| lang.text("person-rules-unsigned"), |at| lang.with("person-rules-signed", "day", day(at))),
        href: None,
        details: former.into_iter().collect(),
        buttons,
    }))
}

/// Builds the sections for attributes, which clients may see, and for labels.
pub(super) fn notes(visitor: &Visitor, view: &View<'_>, person: &Stored<Users>) -> Result<[Section; 2], Abort> {
    let (lang, id) = (visitor.lang(), person.key.1);
    let administers = visitor.has(view, Right::Administer)?;
    let line = |(name, value): (String, &str), step| {
        let words = lang.with("person-remove-note", "name", name.as_str());
        let remove = || Button::step(words, id, step, &[("name", &name)]);
        let buttons = administers.then(remove).into_iter().collect();
        let details = Some(value.to_owned()).filter(|value| !value.is_empty()).into_iter().collect();
        Line { buttons, details, href: None, what: name }
    };
    let attributes =
        person.row.attributes.iter().map(|one| line((one.name.clone(), &one.value), Step::RemoveAttribute));
    let label = |prefix: &str, name: &str| if prefix.is_empty() { name.to_owned() } else { format!("{prefix}/{name}") };
    let labels =
        person.row.labels.iter().map(|one| line((label(&one.prefix, &one.name), &one.value), Step::RemoveLabel));
    Ok([
        Section::new(lang, "attributes", "person-attributes", attributes.collect()),
        Section::new(lang, "labels", "person-labels", labels.collect()),
    ])
}

/// Builds the buttons for rarely used additions.
pub(super) fn more(visitor: &Visitor, view: &View<'_>, person: &Stored<Users>) -> Result<Vec<Button>, Abort> {
    let (lang, id) = (visitor.lang(), person.key.1);
    let administers = visitor.has(view, Right::Administer)?;
    let (changes, links) = (may(visitor, view, Right::ChangePerson(id))?, may(visitor, view, Right::ChangeLinks(id))?);
    let certifies = may(visitor, view, Right::LinkCertificate(id))?;
    let all = [
        (administers, Step::GiveRole, "person-give-role"),
        (certifies, Step::AddCertificate, "person-add-certificate"),
        (links, Step::AddKey, "person-add-key"),
        (changes, Step::AddLogin, "person-add-login"),
        (administers, Step::SetAttribute, "person-set-attribute"),
        (administers, Step::SetLabel, "person-set-label"),
    ];
    let all = all.into_iter().filter(|(may, ..)| *may);
    Ok(all.map(|(_, step, key)| Button::step(lang.text(key), id, step, &[])).collect())
}

/// Builds the section with the account's expiry and the buttons that suspend, delete or erase it.
pub(super) fn account(
    visitor: &Visitor,
    view: &View<'_>,
    person: &Stored<Users>,
    rules: Option<Line>,
) -> Result<Section, Abort> {
    let (lang, id, row) = (visitor.lang(), person.key.1, &person.row);
    let changes = may(visitor, view, Right::ChangePerson(id))?;
    let ends = (row.end_time_ms != 0).then(|| moment::day(lang, row.end_time_ms.saturating_sub(1)).words);
    let ends = ends.map(|day| Line { what: lang.with("person-ends", "day", day), ..Line::default() });
    let mut section = Section::new(lang, "account", "person-account", ends.into_iter().chain(rules).collect());
    if may(visitor, view, Right::SetEnd(id))? {
        section.buttons.push(Button::act(lang.text("people-end"), id, Kind::End, ""));
    }
    // Users cannot lock themselves out here.
    if changes && id != visitor.id() {
        if row.status()? != Status::Suspended {
            section.buttons.push(Button::act(lang.text("people-suspend"), id, Kind::Suspend, ""));
        }
        section.buttons.push(Button::step(lang.text("person-delete"), id, Step::Delete, &[]));
        if visitor.has(view, Right::Administer)? {
            section.buttons.push(Button::step(lang.text("person-erase"), id, Step::Erase, &[]));
        }
    }
    Ok(section)
}

//! The groups and roles sections of a user's page.

use raft_store_core::{Abort, Read, Stored, View};
use woad_identity::access::{self, Right};
use woad_identity::user::Users;
use woad_ui::moment;
use woad_ui::visitor::Visitor;

use super::section::{Button, Line, Section};
use super::step::Step;
use crate::people::act::Kind;
use crate::people::roles;

/// Up to this many groups, each has a button that removes the user. With more, the page would be too large, so a single
/// button asks for the group.
const WITH_BUTTONS: usize = 50;

/// Builds the section with the user's current and future groups that the caller may see.
pub(super) fn groups(visitor: &Visitor, view: &View<'_>, person: &Stored<Users>) -> Result<Section, Abort> {
    let (lang, id, now_ms) = (visitor.lang(), person.key.1, view.now().0);
    let seen = visitor.see(view, Right::ReadGroupsOf(id))?;
    let mut all = Vec::new();
    for one in seen.memberships_of(id)? {
        all.extend(seen.full_name(one.key.2)?.map(|name| (name, one.key.2, one.row)));
    }
    all.sort_by(|(one, ..), (other, ..)| one.cmp(other));
    let which = |right: fn(woad_identity::GroupId) -> Right| {
        let rights: Vec<Right> = all.iter().map(|(_, group, _)| right(*group)).collect();
        access::which(view, visitor.realm(), &visitor.caller, &rights)
    };
    let may = which(Right::ReadGroup)?.into_iter().zip(which(Right::ManageGroup)?);
    let (mut lines, are_few) = (Vec::new(), all.len() <= WITH_BUTTONS);
    for ((name, group, row), (_, manages)) in all.iter().zip(may).filter(|(_, (sees, _))| *sees) {
        let day = |key: &str, ms: u64| lang.with(key, "day", moment::day(lang, ms).words);
        let from = (row.starts_ms > now_ms).then(|| day("person-group-from", row.starts_ms));
        // An expiry at midnight is shown as the day before.
        let until = (row.ends_ms != 0).then(|| day("person-group-until", row.ends_ms.saturating_sub(1)));
        let leave =
            || Button::act(lang.with("person-leave", "group", name.as_str()), id, Kind::Leave, &group.to_string());
        lines.push(Line {
            what: name.clone(),
            href: Some(format!("/groups/{group}")),
            details: from.into_iter().chain(until).collect(),
            buttons: (manages && are_few).then(leave).into_iter().collect(),
        });
    }
    let mut section = Section::new(lang, "groups", "person-groups", lines);
    section.none = lang.text("person-groups-none");
    if visitor.has(view, Right::MakeSubgroups)? {
        section.buttons.push(Button::act(lang.text("people-join"), id, Kind::Join, ""));
        section.buttons.extend((!are_few).then(|| Button::act(lang.text("people-leave"), id, Kind::Leave, "")));
    }
    Ok(section)
}

/// Builds the section with the user's roles: permanent, temporary, or held through a group.
pub(super) fn roles(visitor: &Visitor, view: &View<'_>, person: &Stored<Users>) -> Result<Section, Abort> {
    let (lang, id) = (visitor.lang(), person.key.1);
    let seen = visitor.see(view, Right::ReadAccount(id))?;
    let administers = visitor.has(view, Right::Administer)?;
    let mut lines = Vec::new();
    for held in seen.roles_of(person)? {
        let of = held.role.group().map(|group| seen.full_name(group)).transpose()?.flatten().unwrap_or_default();
        let what = roles::word(lang, held.role).unwrap_or_else(|| lang.with("person-role-manager", "group", of));
        let by = held.by.map(|group| seen.full_name(group)).transpose()?.flatten();
        let until = (held.ends_ms != 0).then(|| moment::day(lang, held.ends_ms.saturating_sub(1)).words);
        let until = until.map(|day| lang.with("person-group-until", "day", day));
        let is_own = by.is_none();
        let withdraw = || {
            let words = lang.with("person-withdraw-role", "role", what.as_str());
            Button::step(words, id, Step::WithdrawRole, &[("role", &held.role.to_string())])
        };
        lines.push(Line {
            buttons: (administers && is_own).then(withdraw).into_iter().collect(),
            details: by.map(|group| lang.with("person-role-by", "group", group)).into_iter().chain(until).collect(),
            href: held.role.group().map(|group| format!("/groups/{group}")),
            what,
        });
    }
    Ok(Section::new(lang, "roles", "person-roles", lines))
}

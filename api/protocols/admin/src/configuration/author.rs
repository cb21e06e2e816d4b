//! Finds the author of an item's last change in the audit chain.

use std::time::Duration;

use raft_store_core::{Read, View};
use serde_json::Value;
use woad_admin_api::configuration::{Difference, Form, Section};
use woad_http::{Problem, in_steps};
use woad_identity::access::{self, Right, Seen};
use woad_identity::audit::{Said, Search};
use woad_identity::{GroupId, UserId};

use super::item::{Asking, Outcome};

/// Maximum number of events to scan. Most events are sign-ins.
const MOST_EVENTS: u64 = 100_000;
const STEP: usize = 500;
pub(super) const LONGEST: Duration = Duration::from_secs(10);

/// An item whose last change is being searched for.
pub(super) struct Sought {
    pub(super) section: Section,
    pub(super) object: String,
    /// The differences between the stored item and the files.
    pub(super) changes: Vec<Difference>,
    /// The event number, actor and timestamp of the last change, once found.
    pub(super) found: Option<(u64, String, u64)>,
}

impl Sought {
    /// Returns whether the item is below a renamed group, or contains the group's new name where the files do not. Such
    /// an item has no audit event of its own.
    fn is_changed_by_rename(&self, seen: Seen<'_, impl Read>, group: &str) -> Outcome<bool> {
        let is_within =
            |name: &str| name.trim().strip_prefix(group).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
        if let (Section::Groups, Ok(id)) = (self.section, GroupId::parse(&self.object)) {
            return Ok(seen.full_name(id)?.is_some_and(|name| is_within(&name)));
        }
        let has_name = |value: &Value| value.to_string().split(['"', '\\', ',', '=']).any(is_within);
        Ok(self.changes.iter().any(|change| has_name(&change.from) && !has_name(&change.to)))
    }

    fn is_changed_by(&self, said: &Said<'_>) -> bool {
        let Some((kind, verb)) = said.what.split_once('.') else { return false };
        let own = match self.section {
            Section::Roles if matches!(verb, "grant_app_role" | "withdraw_app_role") => {
                return kind == "group" && said.changes.get("role").is_some_and(|role| *role == self.object);
            }
            Section::Realm | Section::Settings => "realm",
            Section::Groups => "group",
            Section::Scopes => "scope",
            Section::IdentityManagers => "idm",
            Section::Clients => "client",
            Section::Roles => "app_role",
            Section::ApplicationPolicies => "policy_set",
            Section::ScopePolicies => "scope_policy",
            Section::ExchangePolicies => "exchange_policy",
            Section::RulesOfUse => "rules",
        };
        let changes = ["create", "update", "delete", "move", "enable", "disable", "rotate_secret", "define", "save"];
        kind == own && changes.contains(&verb) && (self.section.form() != Form::Named || said.object == self.object)
    }
}

/// Returns the current name of the group that an event renamed or moved.
fn renamed_group(seen: Seen<'_, impl Read>, event: &Said<'_>) -> Outcome<Option<String>> {
    let is_rename = event.what == "group.move" || (event.what == "group.update" && event.changes.get("name").is_some());
    Ok(GroupId::parse(&event.object).ok().filter(|_| is_rename).map_or(Ok(None), |id| seen.full_name(id))?)
}

fn author(seen: Seen<'_, impl Read>, said: &Said<'_>) -> Outcome<String> {
    let person = UserId::parse(&said.actor.id).ok().filter(|_| said.actor.kind == "user");
    let name = person.map(|id| seen.user(id)).transpose()?.flatten().map(|person| person.row.user_name);
    Ok(format!("{} {}", said.actor.kind, name.as_deref().unwrap_or(&said.actor.id)).trim_end().to_owned())
}

/// Searches backwards from the newest event. Returns whether the search covered all events after the position `since`.
pub(super) async fn find(asking: &Asking, all: &mut [Sought], since: u64) -> Result<bool, Problem> {
    let (mut before, mut looked_at, mut is_whole) = (None, 0, all.is_empty());
    if is_whole {
        return Ok(true);
    }
    let step = |view: &View<'_>| {
        let seen = access::see(view, &asking.realm, &asking.caller, Right::ReadHistory)?;
        let found = seen.events(&Search { before, limit: STEP, ..Search::default() })?;
        for event in &found.events {
            let Ok(said) = serde_json::from_slice::<Said<'_>>(&event.body) else { continue };
            let renamed = renamed_group(seen, &said)?;
            for one in all.iter_mut().filter(|one| one.found.is_none()) {
                if one.is_changed_by(&said)
                    || renamed.as_ref().map_or(Ok(false), |name| one.is_changed_by_rename(seen, name))?
                {
                    one.found = Some((event.number, author(seen, &said)?, event.stamp.0));
                }
            }
        }
        (before, looked_at) = (found.next, looked_at + STEP as u64);
        is_whole = before.is_none_or(|next| next <= since + 1) || all.iter().all(|one| one.found.is_some());
        Ok(!is_whole && looked_at < MOST_EVENTS)
    };
    in_steps::<Problem>(&asking.services.store, &asking.anew(), LONGEST, step).await?;
    Ok(is_whole)
}

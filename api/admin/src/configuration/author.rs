//! Who changed an item last, as the audit chain says.

use std::time::Duration;

use raft_store_core::{Read, View};
use woad_http::{Problem, in_steps};
use woad_identity::UserId;
use woad_identity::access::{self, Right, Seen};
use woad_identity::audit::{Said, Search};
use woad_wire::configuration::{Form, Section};

use super::item::{Asking, Outcome};

/// Events that are looked at. Most are sign-ins.
const MOST_EVENTS: u64 = 100_000;
const STEP: usize = 500;
const LONGEST: Duration = Duration::from_secs(10);

/// An item whose last change is searched for.
pub(super) struct Sought {
    pub(super) section: Section,
    pub(super) object: String,
    /// The event's number, who acted, and when.
    pub(super) found: Option<(u64, String, u64)>,
}

impl Sought {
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

fn author(seen: Seen<'_, impl Read>, said: &Said<'_>) -> Outcome<String> {
    let person = UserId::parse(&said.actor.id).ok().filter(|_| said.actor.kind == "user");
    let name = person.map(|id| seen.user(id)).transpose()?.flatten().map(|person| person.row.user_name);
    Ok(format!("{} {}", said.actor.kind, name.as_deref().unwrap_or(&said.actor.id)).trim_end().to_owned())
}

/// Searches from the newest event backwards. Says whether it saw all after the position `since`.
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
            for one in all.iter_mut().filter(|one| one.found.is_none() && one.is_changed_by(&said)) {
                one.found = Some((event.number, author(seen, &said)?, event.stamp.0));
            }
        }
        (before, looked_at) = (found.next, looked_at + STEP as u64);
        is_whole = before.is_none_or(|next| next <= since + 1) || all.iter().all(|one| one.found.is_some());
        Ok(!is_whole && looked_at < MOST_EVENTS)
    };
    in_steps::<Problem>(&asking.services.store, &asking.anew(), LONGEST, step).await?;
    Ok(is_whole)
}

//! What the audit log says of a person, for that person.

use raft_store_core::{Abort, Chain, View};
use serde_json::{Value, json};

use super::shown::{moment, object};
use crate::access::{self, Caller, Right};
use crate::audit::{self, Search};
use crate::event::Said;
use crate::ids::{RealmId, UserId};

/// Events that one call tells at most.
pub const MAX_EVENTS: usize = 500;

/// Some events, the newest first.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// Perhaps none, although there are some.
    pub events: Vec<Value>,
    /// Where it goes on; `None`: these were all.
    pub next: Option<u64>,
}

/// Events that name the person: what happened, when, whether they did it themselves, and then from where. Who else acted is nobody's
/// business but that of whoever may [read the history](Right::ReadHistory). `before`: what the call before said.
///
/// # Errors
/// When the caller may not act for the person, or storage fails.
pub fn history(
    view: &View<'_>,
    realm: &RealmId,
    id: UserId,
    before: Option<u64>,
    caller: &Caller,
) -> Result<History, Abort> {
    access::may(view, realm, caller, Right::ActFor(id))?;
    if caller.person() != Some(id) {
        access::may(view, realm, caller, Right::ReadHistory)?;
    }
    let search = Search { person: Some(id), before, limit: MAX_EVENTS, ..Search::default() };
    let found = audit::of_chain(view, &Chain::Realm(realm.to_string()), &search, None)?;
    let events = found.events.iter().filter_map(|event| {
        let said: Said<'_> = serde_json::from_slice(&event.body).ok()?;
        let is_own = said.actor.kind == "user" && said.actor.id == id.to_string();
        let told = [
            ("at", moment(event.stamp)),
            ("what", json!(said.what)),
            ("by", json!(if is_own { "yourself" } else { &said.actor.kind })),
            ("address", if is_own { json!(said.address) } else { Value::Null }),
            ("details", if is_own { said.changes.clone() } else { Value::Null }),
        ];
        Some(object(told))
    });
    Ok(History { events: events.collect(), next: found.next })
}

//! Exports the audit events about a user, for that user.

use raft_store_core::{Abort, Chain, View};
use serde_json::{Value, json};

use super::shown::{moment, object};
use crate::access::{self, Caller, Right};
use crate::audit::{self, Search};
use crate::event::Said;
use crate::ids::{RealmId, UserId};

/// The maximum number of events that one call returns.
pub const MAX_EVENTS: usize = 500;

/// One page of exported audit events, newest first.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// The events. This may be empty even though more pages follow.
    pub events: Vec<Value>,
    /// The cursor of the next page; `None` on the last page.
    pub next: Option<u64>,
}

/// Exports the events that refer to a user: what happened, when, whether the user did it themselves, and if so from
/// where. The identity of any other actor is only for those who may [read the audit log](Right::ReadHistory), and is
/// omitted. `before` is the cursor from the previous call.
///
/// # Errors
/// When the caller may not act for the user, or storage fails.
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

//! Exports all data that a realm holds on a user, for that user's right of access (GDPR, article 15).
//!
//! Secrets are omitted: for a password, the export says when it was set. Unset fields are omitted too.

mod history;
mod record;
mod shown;

#[cfg(test)]
mod tests;

use raft_store_core::{Abort, View};
use serde_json::{Map, Value};

pub use history::{History, MAX_EVENTS, history};

use crate::access::{self, Caller, Right};
use crate::ids::{RealmId, UserId};
use crate::user;

/// Exports all records about a user, grouped by topic. Returns `None` if the user does not exist. Audit events are
/// exported by [`history`].
///
/// # Errors
/// When the caller may not act for the user, or storage fails.
pub fn records(view: &View<'_>, realm: &RealmId, id: UserId, caller: &Caller) -> Result<Option<Value>, Abort> {
    access::may(view, realm, caller, Right::ActFor(id))?;
    let Some(person) = user::get(view, realm, id)? else { return Ok(None) };
    let mut all = Map::new();
    for (_, name, look) in record::SHOWN {
        let found = look(view, &person)?;
        if !shown::is_empty(&found) {
            all.insert((*name).to_owned(), found);
        }
    }
    Ok(Some(Value::Object(all)))
}

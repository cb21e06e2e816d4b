//! Everything that a realm holds of a person, for that person: right of access (GDPR, article 15).
//!
//! Secrets are left out: of a password it says when it was chosen. What is not set is left out, too.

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

/// All records about a person, by what they are about; `None`: there is no such person. What the audit log has is in [`history`].
///
/// # Errors
/// When the caller may not act for the person, or storage fails.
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

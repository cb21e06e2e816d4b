//! Records that a lookup did not find a user at their identity source. This blocks the user on every node until a
//! lookup finds them again.

use raft_store_core::{AbortError, ClusterLevel, Read as _, StoredRecord, Tx};
use serde_json::json;
use woad_identity::users::user::{SourceLink, Users};
use woad_identity::{Caller, RecordKey as _, unchecked};

use crate::source::SourceConfig;

/// Stores the result of a lookup that started at `read_ms`, unless a later result is stored. Returns the updated user.
///
/// # Errors
/// When storage fails.
pub fn set_missing(
    tx: &mut Tx<'_>,
    source: &SourceConfig,
    user: StoredRecord<Users>,
    missing: bool,
    read_ms: u64,
    caller: &Caller,
) -> Result<StoredRecord<Users>, AbortError> {
    let is_change = |managed: &&SourceLink| managed.missing != missing && managed.read_ms <= read_ms;
    // Nodes running 0.3 would ignore the flag and drop it without an audit event.
    let Some(managed) =
        user.row.managed.as_deref().filter(is_change).filter(|_| tx.level() >= ClusterLevel::RELEASE_0_4)
    else {
        return Ok(user);
    };
    let managed = SourceLink { missing, read_ms, ..managed.clone() };
    let event = if missing { "idm.user_missing" } else { "idm.user_found" };
    let actor = source.as_caller(caller);
    let changes = json!({ "user": user.id().to_string() });
    unchecked::record_event(
        tx,
        &unchecked::unchecked_access(&source.realm, &actor),
        event,
        source.id.as_str(),
        changes,
    )?;
    Ok(unchecked::user::set_source_link(tx, &user, Some(managed))?.unwrap_or(user))
}

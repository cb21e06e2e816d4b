//! Rolls the cluster settings back to an earlier version.

use raft_store_core::{Revision, Tx, TxDecision};

use super::record::PreviousSettings;
use super::update::{SettingsError, load_for_update, write_version};
use crate::access::Caller;
use crate::{TxResult, fail};

/// Creates a new version with the content of an earlier one.
///
/// # Errors
/// Inner error: see [`SettingsError`]. Nothing is written in that case.
pub fn roll_back(
    tx: &mut Tx<'_>,
    version: u64,
    if_revision: Option<Revision>,
    caller: &Caller,
) -> TxResult<(), SettingsError> {
    let Some(newest) = load_for_update(tx, if_revision, caller)? else {
        return fail(SettingsError::ConcurrentChange);
    };
    if version == newest.version && version > 0 {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    let Some(previous) = tx.get::<PreviousSettings>(&version)? else {
        return fail(SettingsError::VersionNotFound(version));
    };
    write_version(tx, newest, previous.row.settings()?, &previous.row.settings, "settings.roll_back", caller)
}

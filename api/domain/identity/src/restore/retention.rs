//! The retention of audit events after a restore.

use raft_store_core::{AbortError, AuditChain, Read, Tx};

use crate::access::Caller;
use crate::events::audit::{self, Retentions};

/// Sets a chain's retention to the longer of its values at the restore point and in the last state. Otherwise a job
/// would delete events that were meant to be kept after a later change. Returns whether the retention changed.
///
/// # Errors
/// When storage fails.
pub fn keep_longer_retention(tx: &mut Tx<'_>, last: &dyn Read, chain: &AuditChain) -> Result<bool, AbortError> {
    let name = chain.name().to_owned();
    let Some(restored_retention) = tx.get::<Retentions>(&name)? else { return Ok(false) };
    let days = last.get::<Retentions>(&name)?.map(|last| last.row.keep_days);
    if days.is_some_and(|days| days <= restored_retention.row.keep_days) {
        return Ok(false);
    }
    audit::set_retention(tx, chain, days, &Caller::system())?;
    Ok(true)
}

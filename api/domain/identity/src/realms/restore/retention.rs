//! For how long audit events are kept after a restore.

use raft_store_core::{Abort, Chain, Read, Tx};

use crate::access::Caller;
use crate::audit::{self, Retentions};

/// Keeps the events of a chain for the longer of the times that were set at the point and last. Otherwise a job would
/// delete what somebody has since decided to keep. Says whether that changed anything.
///
/// # Errors
/// When storage fails.
pub fn keep_audit_events(tx: &mut Tx<'_>, last: &impl Read, chain: &Chain) -> Result<bool, Abort> {
    let name = chain.name().to_owned();
    let Some(past) = tx.get::<Retentions>(&name)? else { return Ok(false) };
    let days = last.get::<Retentions>(&name)?.map(|last| last.row.keep_days);
    if days.is_some_and(|days| days <= past.row.keep_days) {
        return Ok(false);
    }
    audit::retain(tx, chain, days, &Caller::system())?;
    Ok(true)
}

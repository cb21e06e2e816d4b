//! Turns the archiving of a chain on and off.

use raft_store_core::{AbortError, AuditChain, Tx, TxDecision};
use serde_json::json;

use super::record::Archive;
use crate::access::Caller;
use crate::events::event;

/// Sets the age at which a chain's events are archived. With `None` or zero, no further events are archived, and the
/// existing parts stay.
///
/// # Errors
/// Only an [`AbortError`], which the caller should propagate.
pub fn set_age(
    tx: &mut Tx<'_>,
    chain: &AuditChain,
    seconds: Option<u32>,
    caller: &Caller,
) -> Result<TxDecision<()>, AbortError> {
    caller.require_operator()?;
    let archive = Archive::load(tx, chain)?;
    let after_seconds = seconds.unwrap_or_default();
    if archive.after_seconds == after_seconds {
        return Ok(TxDecision::NoWrite(()));
    }
    Archive { after_seconds, ..archive }.store(tx, chain)?;
    event::record(tx, chain, "audit.archive", chain.name(), json!({ "after_seconds": seconds }), caller)?;
    Ok(TxDecision::Commit(()))
}

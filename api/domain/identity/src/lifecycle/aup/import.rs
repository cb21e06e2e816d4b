//! Imports another server's AUP.

use raft_store_core::{Tx, TxDecision};

use super::patch::AupPatch;
use super::set::{AupError, put_terms, set};
use super::terms::AupTerms;
use crate::access::{self, Caller, Permission};
use crate::ids::RealmId;
use crate::{TxResult, fail};

/// Imports another server's AUP, which took effect there at `since_ms`, into a realm that has none. Signatures from
/// then on are valid, and users without one are blocked, as on that server.
///
/// # Errors
/// Inner error: see [`AupError`]; nothing is written then.
pub fn import(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    patch: &AupPatch,
    since_ms: u64,
    caller: &Caller,
) -> TxResult<(), AupError> {
    access::authorize(tx, realm, caller, Permission::Operate)?;
    let terms = match set(tx, realm, patch, caller)?.into_inner() {
        Ok(rules) => rules.terms,
        Err(error) => return fail(error),
    };
    let since_ms = since_ms.clamp(super::SIGNATURE_REQUESTED + 1, terms.effective_at_ms);
    put_terms(tx, realm, Some(AupTerms { effective_at_ms: since_ms, grace_until_ms: since_ms, ..terms }))?;
    Ok(TxDecision::Commit(Ok(())))
}

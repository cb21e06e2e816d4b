//! Deletes a realm's AUP.

use raft_store_core::{Tx, TxDecision};

use super::get;
use super::record::{AupDocuments, AupReminders};
use super::set::{AupError, put_terms};
use crate::access::{self, Caller, Permission};
use crate::ids::RealmId;
use crate::{TxResult, fail};

/// Deletes the realm's AUP, so that users no longer have to sign.
///
/// # Errors
/// Inner error: the realm has no AUP.
pub fn remove(tx: &mut Tx<'_>, realm: &RealmId, caller: &Caller) -> TxResult<(), AupError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    if get(tx, realm)?.is_none() {
        return fail(AupError::NotFound);
    }
    tx.delete::<AupDocuments>(realm)?;
    tx.delete::<AupReminders>(realm)?;
    put_terms(tx, realm, None)?;
    write_access.record_event(tx, "rules.delete", realm.as_str(), serde_json::Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}

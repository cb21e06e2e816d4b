//! Imports the pairwise subject that another server gave a user.

use raft_store_core::{Read as _, Tx, TxDecision};

use super::{ImportLedger, LedgerEntry, NotImportedError};
use crate::access::{self, Caller, Permission};
use crate::ids::{RealmId, UserId};
use crate::tokens::token::pairwise::{SUBJECT_TO_USER, USER_TO_SUBJECT, import_key};
use crate::{TxResult, fail};

/// Makes the clients of this sector know the user by this subject from now on.
///
/// # Errors
/// Inner error: the subject belongs to another user, or the user already has another subject; nothing is written then.
pub fn set_pairwise_subject(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    ledger: &ImportLedger,
    sector: &str,
    user: UserId,
    subject: UserId,
    caller: &Caller,
) -> TxResult<(), NotImportedError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Operate)?;
    let mappings =
        [(import_key(USER_TO_SUBJECT, sector, user), subject), (import_key(SUBJECT_TO_USER, sector, subject), user)];
    let conflicts = ["the user has another subject in this sector", "another user has this subject"];
    for ((name, _), conflict) in mappings.iter().zip(conflicts) {
        if ledger.get(tx, name)?.is_some() {
            return fail(NotImportedError(conflict));
        }
    }
    for (name, id) in mappings {
        let entry = LedgerEntry { imported_at_ms: tx.now().0, id: id.0, suspended: false };
        ledger.record(tx, &name, entry)?;
    }
    super::record_import(tx, &write_access, user, "pairwise subject")?;
    Ok(TxDecision::Commit(Ok(())))
}

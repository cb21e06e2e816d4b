//! Imports the pairwise subject that another server gave a user.

use raft_store_core::{Read as _, Tx, TxDecision};

use super::{Entry, Ledger, NotTaken};
use crate::access::{self, Caller, Right};
use crate::ids::{RealmId, UserId};
use crate::token::pairwise::{PERSON_OF, SUBJECT_OF, former_name};
use crate::{Decided, refuse};

/// Makes the clients of this sector know the user by this subject from now on.
///
/// # Errors
/// Inner: the subject belongs to another user, or the user already has another subject; nothing is written then.
pub fn pairwise_subject(
    tx: &mut Tx<'_>,
    (realm, ledger): (&RealmId, &Ledger),
    sector: &str,
    (person, subject): (UserId, UserId),
    caller: &Caller,
) -> Decided<(), NotTaken> {
    let allowed = access::may(tx, realm, caller, Right::Operate)?;
    let both = [(former_name(SUBJECT_OF, sector, person), subject), (former_name(PERSON_OF, sector, subject), person)];
    for (name, _) in &both {
        if ledger.get(tx, name)?.is_some() {
            return refuse(NotTaken("the user has another subject in this sector, or another user has this one"));
        }
    }
    for (name, id) in both {
        let entry = Entry { at_ms: tx.now().0, id: id.0, closed: false };
        ledger.note(tx, &name, entry)?;
    }
    super::record(tx, &allowed, person, "pairwise subject")?;
    Ok(TxDecision::Commit(Ok(())))
}

//! The pairwise subject that another server gave somebody.

use raft_store_core::{Read as _, Tx, TxDecision};

use super::{Entry, Ledger, NotTaken};
use crate::access::{self, Caller, Right};
use crate::ids::{RealmId, UserId};
use crate::token::pairwise::{PERSON_OF, SUBJECT_OF, former_name};
use crate::{Decided, refuse};

/// The clients of this sector call the person so from now on.
///
/// # Errors
/// Inner: they call somebody else so, or the person otherwise; nothing is written then.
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
            return refuse(NotTaken("the person has another subject in this sector, or somebody else has this one"));
        }
    }
    for (name, id) in both {
        let entry = Entry { at_ms: tx.now().0, id: id.0, closed: false };
        ledger.note(tx, &name, entry)?;
    }
    super::record(tx, &allowed, person, "pairwise subject")?;
    Ok(TxDecision::Commit(Ok(())))
}

//! Turns a pending sign-in into a session.

use raft_store_core::{Stored, Tx, TxDecision};

use super::live::{NoPending, look};
use super::record::PendingSignIns;
use crate::access::Caller;
use crate::opaque::TokenHash;
use crate::realm::Realms;
use crate::signin::{self, NewSession, Progress};
use crate::{Decided, refuse, session};

/// Creates the session and consumes the pending sign-in if no action is required any more. Otherwise returns the
/// required action and writes nothing. The session carries the authentication evidence of all steps. `realm` must be
/// read in the same transaction.
///
/// # Errors
/// Inner error: [`NoPending`].
pub fn finish(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    token: &TokenHash,
    new: &NewSession,
    device: Option<&str>,
    caller: &Caller,
) -> Decided<Progress, NoPending> {
    let pending = match look(tx, &realm.key, token)? {
        Ok(pending) => pending,
        Err(none) => return refuse(none),
    };
    if let Some(missing) = pending.missing {
        return Ok(TxDecision::NoWrite(Ok(Progress::Missing(missing))));
    }
    tx.delete::<PendingSignIns>(&(realm.key.clone(), *token))?;
    let signed_in = signin::resume(tx, realm, pending.user, (new, &pending.record.evidence), device, caller)?;
    if let Some(there) = &pending.record.institute {
        session::began_at(tx, &realm.key, &new.seed.hash, there)?;
    }
    Ok(TxDecision::Commit(Ok(Progress::SignedIn(Box::new(signed_in)))))
}

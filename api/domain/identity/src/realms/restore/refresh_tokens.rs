//! Copies the latest refresh tokens into the restored state.
//!
//! A refresh replaces the client's token without an audit event. If the state at the restore point were left unchanged,
//! the client's current token would be treated as stolen, and the previous token would work again.

use raft_store_core::{Abort, Read, Revision, Tx, View};

use super::walk::Walk;
use crate::ids::RealmId;
use crate::refresh::RefreshFamilies;
use crate::token::{self, EndedGrants, GrantId};

/// The number of families that one transaction copies. Each uses at most three of its 512 mutations.
const STEP: usize = 100;

type Key = (RealmId, GrantId);

/// A scan for the refresh token families that exist at the restore point and whose token was replaced after it.
pub struct UsedFamilies<'a, L> {
    past: &'a View<'a>,
    last: &'a L,
    walk: Walk<RefreshFamilies>,
    found: Vec<Key>,
}

impl<'a, L: Read> UsedFamilies<'a, L> {
    /// Creates a scanner. `past` is the state at the restore point, and `last` is the last known state.
    #[must_use]
    pub const fn new(past: &'a View<'a>, last: &'a L) -> Self {
        Self { past, last, walk: Walk::new(), found: Vec::new() }
    }

    /// Returns the families for the next [`take_refresh_families`] transaction, or `None` if there are no more.
    ///
    /// # Errors
    /// When storage fails.
    pub fn next_step(&mut self) -> Result<Option<Vec<Key>>, Abort> {
        while self.found.len() < STEP {
            let Some(piece) = self.walk.next(self.past)? else { break };
            for family in piece {
                let Some(last) = self.last.get::<RefreshFamilies>(&family.key)? else { continue };
                if last.row != family.row || ended(self.last, &family.key)? != ended(self.past, &family.key)? {
                    self.found.push(family.key);
                }
            }
        }
        let step: Vec<Key> = self.found.drain(..self.found.len().min(STEP)).collect();
        Ok(Some(step).filter(|step| !step.is_empty()))
    }
}

/// Returns the revision at which the access tokens of a grant were last revoked.
fn ended(read: &impl Read, key: &Key) -> Result<Option<Revision>, Abort> {
    Ok(read.get::<EndedGrants>(key)?.map(|ended| ended.revision))
}

/// Copies these families from the last state, including the revocation of their older access tokens. Returns the number
/// copied.
///
/// Families that exist in only one of the states are left unchanged: the revocation of a family is a
/// [`Withdrawal`](super::Withdrawal). If that revocation is left out, a client may hold a newer token than the one at
/// the restore point, and its user has to sign in again.
///
/// # Errors
/// When storage fails.
pub fn take_refresh_families(tx: &mut Tx<'_>, last: &impl Read, step: &[Key]) -> Result<usize, Abort> {
    let mut taken = 0;
    for key in step {
        let (Some(_), Some(family)) = (tx.get::<RefreshFamilies>(key)?, last.get::<RefreshFamilies>(key)?) else {
            continue;
        };
        let last_ended = ended(last, key)?;
        if last_ended.is_some() && last_ended != ended(tx, key)? {
            token::end_tokens(tx, &key.0, key.1)?;
        }
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<RefreshFamilies>(key.clone(), family.row)?;
        taken += 1;
    }
    Ok(taken)
}

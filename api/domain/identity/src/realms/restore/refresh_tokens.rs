//! Refresh tokens after a restore: the last ones known.
//!
//! A refresh replaces the client's token, and no event tells of it. If the state at the point stayed as it is, the
//! client's token would count as stolen, and the one before it would work again.

use raft_store_core::{Abort, Read, Revision, Tx, View};

use super::walk::Walk;
use crate::ids::RealmId;
use crate::refresh::RefreshFamilies;
use crate::token::{self, EndedGrants, GrantId};

/// Families that one transaction takes over: each is at most three mutations of its 512.
const STEP: usize = 100;

type Key = (RealmId, GrantId);

/// Finds the refresh families of the point whose token was replaced after it.
pub struct UsedFamilies<'a, L> {
    past: &'a View<'a>,
    last: &'a L,
    walk: Walk<RefreshFamilies>,
    found: Vec<Key>,
}

impl<'a, L: Read> UsedFamilies<'a, L> {
    /// `past` is the state at the point, `last` the last one known.
    #[must_use]
    pub const fn new(past: &'a View<'a>, last: &'a L) -> Self {
        Self { past, last, walk: Walk::new(), found: Vec::new() }
    }

    /// The families for the next transaction with [`take_refresh_families`]; `None`: there are no more.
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

/// When the access tokens of a grant were last ended.
fn ended(read: &impl Read, key: &Key) -> Result<Option<Revision>, Abort> {
    Ok(read.get::<EndedGrants>(key)?.map(|ended| ended.revision))
}

/// Takes over these families as they were last, with the end of their older access tokens. Says how many it took.
///
/// Those that exist in only one of the states stay as they are: what ended one is a [`Withdrawal`](super::Withdrawal).
/// Where that is left out, a client may hold a later token than the one of the point; its user signs in again.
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

//! Copies the latest refresh tokens into the restored state.
//!
//! A refresh replaces the client's token without an audit event. If the state at the restore point were left unchanged,
//! the client's current token would be treated as stolen, and the previous token would work again.

use raft_store_core::{AbortError, Read, Revision, Tx, View};

use super::paged_scan::PagedScan;
use crate::ids::RealmId;
use crate::protocols::oauth::refresh::RefreshFamilies;
use crate::tokens::token::{self, GrantId, RevokedGrants};

/// The number of families that one transaction copies. Each family uses at most three of the 512 mutations allowed.
const BATCH_SIZE: usize = 100;

type FamilyKey = (RealmId, GrantId);

/// A scan for the refresh token families that exist at the restore point and whose token was replaced after it.
pub struct UsedFamilyScanner<'a> {
    restore_point: &'a View<'a>,
    last_state: &'a dyn Read,
    scanner: PagedScan<RefreshFamilies>,
    pending: Vec<FamilyKey>,
}

impl<'a> UsedFamilyScanner<'a> {
    /// Creates a scanner. `restore_point_view` is the state at the restore point, and `last` is the last known state.
    #[must_use]
    pub const fn new(restore_point_view: &'a View<'a>, last: &'a dyn Read) -> Self {
        Self { restore_point: restore_point_view, last_state: last, scanner: PagedScan::new(), pending: Vec::new() }
    }

    /// Returns the families for the next [`copy_refresh_families`] transaction, or `None` if there are no more.
    ///
    /// # Errors
    /// When storage fails.
    pub fn next_step(&mut self) -> Result<Option<Vec<FamilyKey>>, AbortError> {
        while self.pending.len() < BATCH_SIZE {
            let Some(page) = self.scanner.next_page(self.restore_point)? else { break };
            for family in page {
                let Some(last) = self.last_state.get::<RefreshFamilies>(&family.key)? else { continue };
                if last.row != family.row
                    || tokens_revoked_at(self.last_state, &family.key)?
                        != tokens_revoked_at(self.restore_point, &family.key)?
                {
                    self.pending.push(family.key);
                }
            }
        }
        let step: Vec<FamilyKey> = self.pending.drain(..self.pending.len().min(BATCH_SIZE)).collect();
        Ok(Some(step).filter(|step| !step.is_empty()))
    }
}

/// Returns the revision at which the access tokens of a grant were last revoked.
fn tokens_revoked_at(read: &dyn Read, key: &FamilyKey) -> Result<Option<Revision>, AbortError> {
    Ok(read.get::<RevokedGrants>(key)?.map(|ended| ended.revision))
}

/// Copies these families from the last state, including the revocation of their older access tokens. Returns the number
/// copied.
///
/// Families that exist in only one of the states are left unchanged: the revocation of a family is a
/// [`Revocation`](super::Revocation). If that revocation is excluded, a client may hold a newer token than the one at
/// the restore point, and its user has to sign in again.
///
/// # Errors
/// When storage fails.
pub fn copy_refresh_families(tx: &mut Tx<'_>, last: &dyn Read, step: &[FamilyKey]) -> Result<usize, AbortError> {
    let mut copied = 0;
    for key in step {
        let (Some(own), Some(mut family)) = (tx.get::<RefreshFamilies>(key)?, last.get::<RefreshFamilies>(key)?) else {
            continue;
        };
        // A restore of the realm alone has given the grant a revision that this restore does not retain.
        if let Some(grant) = &mut family.row.grant {
            grant.created_revision = own.row.grant()?.created_revision;
        }
        let last_revoked = tokens_revoked_at(last, key)?;
        if last_revoked.is_some() && last_revoked != tokens_revoked_at(tx, key)? {
            token::revoke_grant_tokens(tx, &key.0, key.1)?;
        }
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<RefreshFamilies>(key.clone(), family.row)?;
        copied += 1;
    }
    Ok(copied)
}

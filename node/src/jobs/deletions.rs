//! Removes the remaining records of deleted users, in small transactions.

use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_identity::user::{self, Purge};
use woad_identity::{RealmId, UserId};

use super::{Job, Work};

/// The maximum number of steps for one user before the next user's turn, so that one user with many records does not
/// hold up the others. The next round does the rest.
const STEPS_AT_ONCE: usize = 64;

/// The job that purges the records of deleted users.
#[derive(Default)]
pub(super) struct Deletions;

impl Job for Deletions {
    const NAME: &'static str = "user_deletion";
    // Nothing waits for this job: a deleted user is gone before the remaining records are.
    const EVERY: Duration = Duration::from_secs(2);

    async fn round(&mut self, work: &Work) {
        let found = work.store().view(&work.request(), Freshness::Local, user::being_deleted).await;
        let Ok(found) = found else { return work.failed() };
        let pending = found.answer;
        work.metrics.pending_deletions.set(i64::try_from(pending.len()).unwrap_or(i64::MAX));
        for (realm, id) in pending {
            for _ in 0..STEPS_AT_ONCE {
                if work.is_over() {
                    return;
                }
                match step(work, &realm, id).await {
                    Ok(Purge::More) => work.done(),
                    Ok(Purge::Done) => {
                        work.done();
                        work.metrics.pending_deletions.dec();
                        break;
                    }
                    Err(error) => {
                        tracing::warn!(%error, realm = %realm, user = %id, "a deletion step failed; will retry");
                        return work.failed();
                    }
                }
            }
        }
    }
}

async fn step(work: &Work, realm: &RealmId, id: UserId) -> Result<Purge, StoreError> {
    let done = work.store().transact(&work.request(), |tx| user::purge_step(tx, realm, id)).await?;
    Ok(done.answer)
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Read, Timestamp, TxDecision};
    use woad_identity::GroupId;
    use woad_identity::group::{Membership, Memberships};
    use woad_identity::user::{User, Users};

    use super::*;

    /// The `status` of a user that is being deleted.
    const DELETING: i32 = 3;
    /// More memberships than one step removes.
    const MEMBERSHIPS: u8 = 150;

    #[tokio::test]
    async fn what_is_left_of_the_deleted_goes_in_steps_and_others_stay() {
        let memory = MemoryStore::new(Timestamp(1_000), woad_identity::tables());
        let realm = RealmId::parse("vo").unwrap();
        let (gone, stays) = (UserId([1; 16]), UserId([2; 16]));
        for (id, status) in [(gone, DELETING), (stays, 1)] {
            memory
                .run(|tx| {
                    let name = if id == stays { "anna" } else { "" };
                    let row = User { status, user_name: name.to_owned(), ..User::default() };
                    tx.put::<Users>((realm.clone(), id), row)?.unwrap();
                    for group in 0..MEMBERSHIPS {
                        let at = (realm.clone(), id, GroupId([group; 16]));
                        tx.put::<Memberships>(at, Membership::default())?.unwrap();
                    }
                    Ok(TxDecision::Commit(()))
                })
                .unwrap();
        }
        // Two nodes may both believe that they are the leader.
        let (work, other) = (Work::on(&memory, Deletions::NAME), Work::on(&memory, Deletions::NAME));
        let (mut one, mut two) = (Deletions, Deletions);
        tokio::join!(one.round(&work), two.round(&other));

        let left = |id: UserId| {
            let of = (realm.clone(), id);
            memory.look(|view| Ok((view.get::<Users>(&of)?.is_some(), view.scan::<Memberships>(&of, None, 500)?.len())))
        };
        assert_eq!(left(gone).unwrap(), (false, 0));
        assert_eq!(left(stays).unwrap(), (true, usize::from(MEMBERSHIPS)));
        assert_eq!(work.metrics.pending_deletions.get(), 0);
        assert!(work.metrics.steps(Deletions::NAME, "done") >= 2);
        assert_eq!(work.metrics.steps(Deletions::NAME, "failed"), 0);
    }
}

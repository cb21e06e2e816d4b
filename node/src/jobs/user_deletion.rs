//! Removes the remaining records of deleted users, in small transactions.

use std::time::Duration;

use raft_store_core::StoreError;
use woad_identity::users::user::{self, PurgeProgress};
use woad_identity::{RealmId, UserId};

use super::store_errors::is_store_failure;
use super::{JobContext, RealmJob};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::deletions";

/// The maximum number of steps for one user before the next user's turn, so that one user with many records does not
/// hold up the others. The next round does the rest.
const MAX_STEPS_PER_TURN: usize = 64;

/// The job that purges the records of deleted users.
#[derive(Default)]
pub(super) struct UserDeletionJob;

impl RealmJob for UserDeletionJob {
    const NAME: &'static str = "user_deletion";
    // Nothing waits for this job: a deleted user is gone before the remaining records are.
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        let pending = ctx.read(|view| user::list_being_deleted(view, realm)).await?;
        let mut remaining = pending.len();
        ctx.metrics.pending_deletions.set(realm, remaining);
        for id in pending {
            for _ in 0..MAX_STEPS_PER_TURN {
                if ctx.is_cancelled() {
                    return Ok(());
                }
                match run_step(ctx, realm, id).await {
                    Ok(PurgeProgress::More) => ctx.record_success(),
                    Ok(PurgeProgress::Done) => {
                        ctx.record_success();
                        remaining -= 1;
                        ctx.metrics.pending_deletions.set(realm, remaining);
                        break;
                    }
                    Err(error) if is_store_failure(&error) => return Err(error),
                    Err(error) => {
                        tracing::warn!(target: LOG_TARGET, %error, realm = %realm, user = %id, "a deletion step failed; will retry");
                        ctx.record_failure();
                        break;
                    }
                }
            }
        }
        Ok(())
    }
}

async fn run_step(ctx: &JobContext, realm: &RealmId, id: UserId) -> Result<PurgeProgress, StoreError> {
    let result = ctx.store().transact(&ctx.request(), |tx| user::purge_step(tx, realm, id)).await?;
    Ok(result.value)
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Timestamp, TxDecision};
    use woad_identity::GroupId;
    use woad_identity::users::group::{Membership, Memberships};
    use woad_identity::users::user::{User, Users};

    use super::*;

    /// The `status` of a user that is being deleted.
    const DELETING: i32 = 3;
    /// More memberships than one step removes.
    const MEMBERSHIPS: u8 = 150;

    #[tokio::test]
    async fn deleted_users_are_purged_in_steps_and_others_are_kept() {
        let memory = MemoryStore::new(Timestamp(1_000), woad_identity::tables());
        let realm = RealmId::parse("vo").unwrap();
        let deleted = UserId([1; 16]);
        let kept = UserId([2; 16]);
        for (id, status) in [(deleted, DELETING), (kept, 1)] {
            memory
                .run(|tx| {
                    let name = if id == kept { "anna" } else { "" };
                    let row = User { status, user_name: name.to_owned(), ..User::default() };
                    tx.put::<Users>((realm.clone(), id), row)?.unwrap();
                    for group in 0..MEMBERSHIPS {
                        let membership_key = (realm.clone(), id, GroupId([group; 16]));
                        tx.put::<Memberships>(membership_key, Membership::default())?.unwrap();
                    }
                    Ok(TxDecision::Commit(()))
                })
                .unwrap();
        }
        // Two nodes may both believe that they are the leader.
        let ctx = JobContext::for_test(&memory, UserDeletionJob::NAME);
        let other = JobContext::for_test(&memory, UserDeletionJob::NAME);
        let mut first_job = UserDeletionJob;
        let mut second_job = UserDeletionJob;
        first_job.run_round(&ctx, &RealmId::parse("vo-2").unwrap()).await.unwrap();
        assert_eq!(ctx.metrics.steps(UserDeletionJob::NAME, "done"), 0, "another realm's task finds no work");
        tokio::try_join!(first_job.run_round(&ctx, &realm), second_job.run_round(&other, &realm)).unwrap();

        let remaining_rows = |id: UserId| {
            let user_key = (realm.clone(), id);
            memory.with_view(|view| {
                Ok((view.get::<Users>(&user_key)?.is_some(), view.scan::<Memberships>(&user_key, None, 500)?.len()))
            })
        };
        assert_eq!(remaining_rows(deleted).unwrap(), (false, 0));
        assert_eq!(remaining_rows(kept).unwrap(), (true, usize::from(MEMBERSHIPS)));
        assert_eq!(ctx.metrics.pending_deletions.get(), 0);
        assert!(ctx.metrics.steps(UserDeletionJob::NAME, "done") >= 2);
        assert_eq!(ctx.metrics.steps(UserDeletionJob::NAME, "failed"), 0);
    }
}

//! Removes the remaining records of deleted groups.

use std::collections::BTreeMap;
use std::time::Duration;

use raft_store_core::StoreError;
use woad_identity::users::group::{self, GroupPurgeCursor};
use woad_identity::{GroupId, RealmId};

use super::store_errors::is_store_failure;
use super::{JobContext, RealmJob};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::group_remains";

/// The maximum number of steps for one group before the next group's turn.
const MAX_STEPS_PER_TURN: usize = 64;

/// The job that purges the records of deleted groups.
#[derive(Default)]
pub(super) struct GroupDeletionJob {
    /// The position of each purge that this leader has worked on.
    cursors: BTreeMap<GroupId, GroupPurgeCursor>,
}

impl RealmJob for GroupDeletionJob {
    const NAME: &'static str = "group_deletion";
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        let deleted = ctx.read(|view| group::list_being_removed(view, realm)).await?;
        self.cursors.retain(|id, _| deleted.binary_search(id).is_ok());
        for id in deleted {
            let cursor = self.cursors.entry(id).or_default();
            for _ in 0..MAX_STEPS_PER_TURN {
                if ctx.is_cancelled() {
                    return Ok(());
                }
                match run_step(ctx, realm, id, *cursor).await {
                    Ok(next) => {
                        ctx.record_success();
                        let Some(next) = next else { break };
                        *cursor = next;
                    }
                    Err(error) if is_store_failure(&error) => return Err(error),
                    Err(error) => {
                        tracing::warn!(target: LOG_TARGET, %error, %realm, group_id = %id, "a deletion step failed; will retry");
                        ctx.record_failure();
                        break;
                    }
                }
            }
        }
        Ok(())
    }
}

async fn run_step(
    ctx: &JobContext,
    realm: &RealmId,
    id: GroupId,
    cursor: GroupPurgeCursor,
) -> Result<Option<GroupPurgeCursor>, StoreError> {
    Ok(ctx.store().transact(&ctx.request(), |tx| group::purge_step(tx, realm, id, cursor)).await?.value)
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Table as _, Timestamp, TxDecision};
    use woad_identity::UserId;
    use woad_identity::users::group::{DeletedGroup, DeletedGroups, Membership, Memberships};

    use super::*;

    /// Purges a deleted group with this many members, and returns the number of keys that the job read.
    async fn count_reads(member_count: u128) -> u64 {
        let memory = MemoryStore::new(Timestamp(1_000), woad_http::tables());
        let (realm, group) = (RealmId::parse("vo").unwrap(), GroupId([1; 16]));
        for number in 0..member_count {
            let key = (realm.clone(), UserId(number.to_be_bytes()), group);
            let put =
                memory.run(|tx| tx.put::<Memberships>(key.clone(), Membership::default()).map(TxDecision::Commit));
            put.unwrap().unwrap();
        }
        let key = (realm.clone(), group);
        let put =
            memory.run(|tx| tx.put::<DeletedGroups>(key.clone(), DeletedGroup::default()).map(TxDecision::Commit));
        put.unwrap().unwrap();
        memory.count_tombstones();
        let before = memory.pairs_read();
        let ctx = JobContext::for_test(&memory, GroupDeletionJob::NAME);
        GroupDeletionJob::default().run_round(&ctx, &realm).await.unwrap();
        let reads = memory.pairs_read() - before;
        assert_eq!(memory.with_view(|view| view.count(Memberships::ID)).unwrap(), 0);
        reads
    }

    #[tokio::test]
    async fn cost_of_a_purge_is_proportional_to_the_number_of_members() {
        let (small, large) = (count_reads(500).await, count_reads(2000).await);
        assert!(large < 5 * small, "{small} reads for the small group, {large} for four times its size");
    }
}

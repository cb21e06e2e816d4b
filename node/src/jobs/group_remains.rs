//! Removes the remaining records of deleted groups.

use std::time::Duration;

use raft_store_core::{Freshness, StoreError, View};
use woad_identity::group;
use woad_identity::user::Purge;
use woad_identity::{GroupId, RealmId};

use super::{Job, Work};

/// The maximum number of steps for one group before the next group's turn.
const STEPS_AT_ONCE: usize = 64;
const GROUPS_AT_ONCE: usize = 100;

/// The job that purges the records of deleted groups.
#[derive(Default)]
pub(super) struct GroupRemains;

impl Job for GroupRemains {
    const NAME: &'static str = "group_deletion";
    const EVERY: Duration = Duration::from_secs(2);

    async fn round(&mut self, work: &Work) {
        let pending = |view: &View<'_>| group::being_removed(view, GROUPS_AT_ONCE);
        let found = work.store().view(&work.request(), Freshness::Local, pending).await;
        let Ok(found) = found else { return work.failed() };
        for (realm, id) in found.answer {
            for _ in 0..STEPS_AT_ONCE {
                if work.is_over() {
                    return;
                }
                match step(work, &realm, id).await {
                    Ok(left) => {
                        work.done();
                        if left == Purge::Done {
                            break;
                        }
                    }
                    Err(error) => {
                        tracing::warn!(%error, %realm, group_id = %id, "a deletion step failed; will retry");
                        return work.failed();
                    }
                }
            }
        }
    }
}

async fn step(work: &Work, realm: &RealmId, id: GroupId) -> Result<Purge, StoreError> {
    Ok(work.store().transact(&work.request(), |tx| group::remove_step(tx, realm, id)).await?.answer)
}

//! Cleans up the rows that remain after a user is deleted.

use raft_store_core::{Store, StoreRequest, Tx};
use woad_identity::users::user::{self, PurgeProgress};
use woad_identity::{RealmId, UserId};

use crate::limits::MAX_PURGE_STEPS;

/// Removes the rows that belong to a deleted user. A failure is only logged: the user is deleted, and the leader's job
/// removes the rest.
pub async fn purge(store: &Store, request: &StoreRequest, realm: &RealmId, id: UserId) {
    for _ in 0..MAX_PURGE_STEPS {
        let run_purge_step = |tx: &mut Tx<'_>| user::purge_step(tx, realm, id);
        match store.transact(request, run_purge_step).await {
            Ok(committed) if committed.value == PurgeProgress::More => {}
            Ok(_) => return,
            Err(error) => {
                tracing::info!(%error, "the deleted user's remaining rows will be removed later");
                return;
            }
        }
    }
}

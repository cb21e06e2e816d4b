//! Builds the item lists of access reviews, and applies the consequences when a review ends.

use std::time::Duration;

use raft_store_core::StoreError;
use woad_authorization::review;
use woad_identity::RealmId;

use super::store_errors::is_store_failure;
use super::{JobContext, RealmJob};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::reviews";

/// The job that advances access reviews.
#[derive(Default)]
pub(super) struct AccessReviewJob;

impl RealmJob for AccessReviewJob {
    const NAME: &'static str = "reviews";
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        let reviews = ctx.read(|view| review::find_due(view, realm)).await?;
        ctx.metrics.reviews_held.set(realm, reviews.held_count);
        for key in reviews.due {
            match advance_review(ctx, &key).await {
                Ok(()) => {}
                Err(error) if is_store_failure(&error) => return Err(error),
                Err(error) => {
                    tracing::warn!(target: LOG_TARGET, %error, %realm, "failed to advance an access review; will retry");
                    ctx.record_failure();
                }
            }
        }
        Ok(())
    }
}

async fn advance_review(ctx: &JobContext, key: &(RealmId, u64)) -> Result<(), StoreError> {
    let mut cursor = None;
    let caller = ctx.caller();
    while !ctx.is_cancelled() {
        cursor =
            ctx.store().transact(&ctx.request(), |tx| review::run_step(tx, key, cursor.as_ref(), &caller)).await?.value;
        ctx.record_success();
        if cursor.is_none() {
            break;
        }
    }
    Ok(())
}

//! Builds the item lists of access reviews, and applies the consequences when a review ends.

use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_authorization::review;

use super::{Job, JobContext};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::reviews";

/// The job that advances access reviews.
#[derive(Default)]
pub(super) struct AccessReviewJob;

impl Job for AccessReviewJob {
    const NAME: &'static str = "reviews";
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext) {
        if let Err(error) = advance_due_reviews(ctx).await {
            tracing::warn!(target: LOG_TARGET, %error, "failed to advance an access review; will retry");
            ctx.record_failure();
        }
    }
}

async fn advance_due_reviews(ctx: &JobContext) -> Result<(), StoreError> {
    let reviews = ctx.store().view(&ctx.request(), Freshness::Local, review::find_due).await?.value;
    ctx.metrics.reviews_held.set(i64::try_from(reviews.held_count).unwrap_or(i64::MAX));
    for campaign in reviews.due {
        let mut cursor = None;
        let caller = ctx.caller();
        while !ctx.is_cancelled() {
            cursor = ctx
                .store()
                .transact(&ctx.request(), |tx| review::run_step(tx, &campaign, cursor.as_ref(), &caller))
                .await?
                .value;
            ctx.record_success();
            if cursor.is_none() {
                break;
            }
        }
    }
    Ok(())
}

//! Builds the item lists of access reviews, and applies the consequences when a review ends.

use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_authorization::review;

use super::{Job, Work};

/// The job that advances access reviews.
#[derive(Default)]
pub(super) struct Reviews;

impl Job for Reviews {
    const NAME: &'static str = "reviews";
    const EVERY: Duration = Duration::from_secs(2);

    async fn round(&mut self, work: &Work) {
        if let Err(error) = all(work).await {
            tracing::warn!(%error, "failed to advance an access review; will retry");
            work.failed();
        }
    }
}

async fn all(work: &Work) -> Result<(), StoreError> {
    let found = work.store().view(&work.request(), Freshness::Local, review::due).await?.answer;
    work.metrics.reviews_held.set(i64::try_from(found.held).unwrap_or(i64::MAX));
    for campaign in found.due {
        let (mut cursor, caller) = (None, work.caller());
        while !work.is_over() {
            cursor = work
                .store()
                .transact(&work.request(), |tx| review::step(tx, &campaign, cursor.as_ref(), &caller))
                .await?
                .answer;
            work.done();
            if cursor.is_none() {
                break;
            }
        }
    }
    Ok(())
}

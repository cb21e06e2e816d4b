//! Notifies approvers of pending registration requests and requests to join a group.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use raft_store_core::{AbortError, Freshness, View};
use woad_enrolment::approver_digest::{self, ApproverDigest};
use woad_identity::RealmId;
use woad_identity::realms::realm;

use super::{Job, JobContext};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::digests";

/// After scanning all pending requests, of which there may be thousands, the job pauses for this multiple of the scan
/// time.
const PAUSE_FACTOR: u32 = 20;

/// The job that emails digests of pending requests to approvers.
#[derive(Default)]
pub(super) struct DigestJob {
    paused_until: Option<Instant>,
}

impl Job for DigestJob {
    const NAME: &'static str = "digests";
    const INTERVAL: Duration = Duration::from_secs(5);

    async fn run_round(&mut self, ctx: &JobContext) {
        let started = Instant::now();
        if self.paused_until.is_some_and(|until| started < until) {
            return;
        }
        let view_result = ctx.store().view(&ctx.request(), Freshness::Local, find_due).await;
        self.paused_until = Some(Instant::now() + started.elapsed() * PAUSE_FACTOR);
        let Ok(due_digests) = view_result else { return ctx.record_failure() };
        let mut held_realms = BTreeSet::new();
        for (realm, digest) in due_digests.value {
            if ctx.is_cancelled() {
                return;
            }
            if held_realms.contains(&realm) {
                continue;
            }
            let Ok(random) = ctx.services.random() else { return ctx.record_failure() };
            let queued = ctx
                .store()
                .transact(&ctx.request(), |tx| approver_digest::send_digest(tx, &realm, &digest, random))
                .await;
            match queued {
                Ok(queued) if queued.value => ctx.record_success(),
                // Too many emails are queued. The next round retries.
                Ok(_) => drop(held_realms.insert(realm)),
                Err(error) => {
                    tracing::warn!(target: LOG_TARGET, %error, %realm, "failed to notify approvers of pending requests; will retry");
                    ctx.record_failure();
                }
            }
        }
        ctx.report_backpressure(held_realms);
    }
}

fn find_due(view: &View<'_>) -> Result<Vec<(RealmId, ApproverDigest)>, AbortError> {
    let mut digests = Vec::new();
    for realm in realm::list(view)? {
        digests.extend(approver_digest::list_due(view, &realm)?.into_iter().map(|digest| (realm.key.clone(), digest)));
    }
    Ok(digests)
}

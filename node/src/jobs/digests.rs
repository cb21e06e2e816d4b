//! Notifies approvers of pending registration requests and requests to join a group.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use raft_store_core::{Abort, Freshness, View};
use woad_enrolment::digest::{self, Digest};
use woad_identity::{RealmId, realm};

use super::{Job, Work};

/// After scanning all pending requests, of which there may be thousands, the job pauses for this multiple of the scan
/// time.
const RESTS: u32 = 20;

/// The job that emails digests of pending requests to approvers.
#[derive(Default)]
pub(super) struct Digests {
    rests_until: Option<Instant>,
}

impl Job for Digests {
    const NAME: &'static str = "digests";
    const EVERY: Duration = Duration::from_secs(5);

    async fn round(&mut self, work: &Work) {
        let began = Instant::now();
        if self.rests_until.is_some_and(|until| began < until) {
            return;
        }
        let found = work.store().view(&work.request(), Freshness::Local, due).await;
        self.rests_until = Some(Instant::now() + began.elapsed() * RESTS);
        let Ok(found) = found else { return work.failed() };
        let mut held = BTreeSet::new();
        for (realm, digest) in found.answer {
            if work.is_over() {
                return;
            }
            if held.contains(&realm) {
                continue;
            }
            let Ok(random) = work.services.random() else { return work.failed() };
            let told = work.store().transact(&work.request(), |tx| digest::tell(tx, &realm, &digest, random)).await;
            match told {
                Ok(told) if told.answer => work.done(),
                // Too many emails are queued. The next round retries.
                Ok(_) => drop(held.insert(realm)),
                Err(error) => {
                    tracing::warn!(%error, %realm, "failed to notify approvers of pending requests; will retry");
                    work.failed();
                }
            }
        }
        work.report_held(held);
    }
}

fn due(view: &View<'_>) -> Result<Vec<(RealmId, Digest)>, Abort> {
    let mut all = Vec::new();
    for realm in realm::list(view)? {
        all.extend(digest::due(view, &realm)?.into_iter().map(|digest| (realm.key.clone(), digest)));
    }
    Ok(all)
}

//! The metric and log lines for jobs that are held back by a full outbox queue.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use parking_lot::Mutex;
use prometheus::{IntGaugeVec, Opts};
use woad_identity::RealmId;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::held";

/// The realms for which each job was held back in its last round.
#[derive(Clone, Debug)]
pub(super) struct BackpressureTracker {
    pub(super) gauge: IntGaugeVec,
    realms: Arc<Mutex<BTreeMap<&'static str, BTreeSet<RealmId>>>>,
}

impl BackpressureTracker {
    pub(super) fn new(jobs: impl Iterator<Item = &'static str>) -> prometheus::Result<Self> {
        let help = "Realms for which a job is paused because too many of their emails are queued, or their emails are \
            on hold; counted by the leader, 0 elsewhere.";
        // Not `job`: Prometheus gives that label to the scraped service.
        let gauge = IntGaugeVec::new(Opts::new("woad_job_held_realms", help), &["job_name"])?;
        for job in jobs {
            gauge.with_label_values(&[job]);
        }
        Ok(Self { gauge, realms: Arc::default() })
    }

    /// Records whether a job is held back in a realm, and logs it if that is new.
    pub(super) fn set(&self, job: &'static str, realm: &RealmId, is_held: bool) {
        let mut by_job = self.realms.lock();
        let held = by_job.entry(job).or_default();
        if !is_held {
            held.remove(realm);
        } else if held.insert(realm.clone()) {
            tracing::info!(target: LOG_TARGET, job, %realm,
                "a job is paused until this realm has fewer queued emails, or its emails are no longer on hold; see woadctl email list"
            );
        }
        self.gauge.with_label_values(&[job]).set(i64::try_from(held.len()).unwrap_or(i64::MAX));
    }

    /// Clears all held realms. Called when this node loses leadership.
    pub(super) fn clear(&self) {
        for job in std::mem::take(&mut *self.realms.lock()).into_keys() {
            self.gauge.with_label_values(&[job]).set(0);
        }
    }
}

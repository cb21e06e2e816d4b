//! Records the operations that this node has rejected in the audit chains, as one event per chain and interval,
//! so that a flood of rejections cannot fill the Raft log.

use std::sync::Arc;
use std::time::Duration;

use prometheus::core::Collector;
use prometheus::{IntCounter, IntCounterVec, Opts};
use raft_store_core::{AbortError, AuditChain, StoreError, StoreRequest, Tx, TxDecision};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;
use woad_http::Services;
use woad_identity::RealmId;
use woad_identity::authentication::signin::FAILURE_DELAY_MS;
use woad_identity::events::rejection::{self, FlushKind, ProcessRun, RejectionBatch, RejectionKind};
use woad_identity::realms::realm;

use crate::foreign_peers::ForeignPeers;
use crate::jobs::is_store_failure;
use crate::store::ClusterMember;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::refusals";

/// The interval between batches. It bounds what a crash can lose of this node's rejections, and the rate of log entries
/// per realm.
pub(crate) const BATCH_INTERVAL: Duration = Duration::from_millis(FAILURE_DELAY_MS);
/// How long shutdown waits for the last batches, and for a write that precedes them. Without a quorum, they would take
/// their whole deadline.
const FINAL_FLUSH_TIMEOUT: Duration = Duration::from_millis(300);

/// The metrics of rejected operations.
#[derive(Clone, Debug)]
pub struct RejectionMetrics {
    events: IntCounterVec,
    batches: IntCounter,
}

impl RejectionMetrics {
    /// Creates the metrics with zero values.
    ///
    /// # Errors
    /// Cannot fail: the metric names are constants.
    pub fn new() -> prometheus::Result<Self> {
        let events = Opts::new(
            "woad_refusals_total",
            "Rejected operations, by `fate`: `noted`, buffered for the audit log; `recorded`, written to it; \
             `dropped`, discarded because the buffer was full.",
        );
        let events = IntCounterVec::new(events, &["fate"])?;
        for fate in ["noted", "recorded", "dropped"] {
            events.with_label_values(&[fate]);
        }
        let batches = IntCounter::new(
            "woad_refusal_batches_total",
            "Audit events in which this node has recorded rejected operations.",
        )?;
        Ok(Self { events, batches })
    }

    /// Returns the collectors to register.
    #[must_use]
    pub fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![Box::new(self.events.clone()), Box::new(self.batches.clone())]
    }

    fn advance_to(&self, fate: &str, total: u64) {
        let counter = self.events.with_label_values(&[fate]);
        counter.inc_by(total.saturating_sub(counter.get()));
    }
}

/// The background task that records rejected operations.
pub(crate) struct RejectionRecorderTask {
    stop: CancellationToken,
    task: JoinHandle<()>,
}

struct RejectionRecorder {
    services: Services,
    member: Arc<dyn ClusterMember>,
    foreign_peers: Arc<ForeignPeers>,
    metrics: RejectionMetrics,
    run: ProcessRun,
}

impl RejectionRecorderTask {
    /// Starts the task.
    pub(crate) fn start(
        services: Services,
        member: Arc<dyn ClusterMember>,
        callers: Arc<ForeignPeers>,
        metrics: RejectionMetrics,
    ) -> Self {
        Self::start_with_interval(BATCH_INTERVAL, services, member, callers, metrics)
    }

    fn start_with_interval(
        interval: Duration,
        services: Services,
        member: Arc<dyn ClusterMember>,
        callers: Arc<ForeignPeers>,
        metrics: RejectionMetrics,
    ) -> Self {
        let stop = CancellationToken::new();
        let node = member.control().status().node.0;
        let stopped = stop.clone();
        let task = tokio::spawn(async move {
            let Ok(id) = services.random() else {
                return tracing::error!(target: LOG_TARGET,
                    "cannot generate an ID for recording rejected operations: no randomness is available"
                );
            };
            let recorder =
                RejectionRecorder { services, member, foreign_peers: callers, metrics, run: ProcessRun { node, id } };
            while tokio::time::timeout(interval, stopped.cancelled()).await.is_err() {
                recorder.flush(FlushKind::Periodic).await;
                recorder.foreign_peers.fetch_from_peers(&*recorder.member.control()).await;
            }
            recorder.flush(FlushKind::Final).await;
        });
        Self { stop, task }
    }

    /// Writes the remaining batches, marked as the last ones, and stops the task.
    pub(crate) async fn finish(mut self) {
        self.stop.cancel();
        match tokio::time::timeout(FINAL_FLUSH_TIMEOUT, &mut self.task).await {
            Ok(Ok(())) => {}
            Ok(Err(_)) => tracing::error!(target: LOG_TARGET, "the task that records rejected operations panicked"),
            Err(_) => {
                self.task.abort();
                tracing::warn!(target: LOG_TARGET, "the last rejected operations could not be recorded in time");
            }
        }
    }
}

/// Writes a batch to its chain. Returns `false`, and writes nothing, if the chain's realm has been deleted.
fn write_batch(
    tx: &mut Tx<'_>,
    run: &ProcessRun,
    chain: &AuditChain,
    batch: &RejectionBatch,
) -> Result<TxDecision<bool>, AbortError> {
    if let Ok(id) = RealmId::parse(chain.name())
        && realm::get(tx, &id)?.is_none()
    {
        return Ok(TxDecision::NoWrite(false));
    }
    Ok(match rejection::write_batch(tx, run, chain, batch)? {
        TxDecision::Commit(()) => TxDecision::Commit(true),
        TxDecision::NoWrite(()) => TxDecision::NoWrite(true),
    })
}

impl RejectionRecorder {
    async fn flush(&self, kind: FlushKind) {
        let rejections = &self.services.rejections;
        for peer in self.member.control().take_rejected_peers() {
            self.foreign_peers.record(&peer);
            rejections.record_many(None, RejectionKind::Peer, peer.kind, peer.ip, peer.count);
        }
        for (chain, batch) in rejections.pending_batches(kind) {
            let request = StoreRequest::new("refusals");
            let run = &self.run;
            let result = self.services.store.transact(&request, |tx| write_batch(tx, run, &chain, &batch)).await;
            match result.map(|response| response.value) {
                Ok(false) => rejections.drop_batch(&chain, &batch),
                Ok(true) => {
                    rejections.confirm_written(&chain, batch.number);
                    if let Ok(realm) = RealmId::parse(chain.name()) {
                        self.services.stats.record_rejections(&realm, &batch);
                    }
                    self.metrics.events.with_label_values(&["recorded"]).inc_by(batch.total());
                    self.metrics.batches.inc();
                }
                Err(StoreError::TooLarge) => {
                    tracing::error!(target: LOG_TARGET, chain = chain.name(), "a batch of rejected operations is too large");
                    rejections.drop_batch(&chain, &batch);
                }
                Err(error) => {
                    tracing::warn!(target: LOG_TARGET, %error, chain = chain.name(),
                        "failed to record rejected operations"
                    );
                    if is_store_failure(&error) {
                        break;
                    }
                }
            }
        }
        let (noted, dropped) = rejections.totals();
        self.metrics.advance_to("noted", noted);
        self.metrics.advance_to("dropped", dropped);
    }
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Freshness, Timestamp};
    use woad_identity::realms::realm::{Realm, Realms};

    use super::*;
    use crate::store::DataDirState;
    use crate::store::memory::MemoryOpener;

    #[tokio::test(start_paused = true)]
    async fn hanging_write_does_not_delay_shutdown() {
        let recording =
            RejectionRecorderTask { stop: CancellationToken::new(), task: tokio::spawn(std::future::pending()) };
        assert!(tokio::time::timeout(2 * FINAL_FLUSH_TIMEOUT, recording.finish()).await.is_ok());
    }

    #[test]
    fn nothing_is_written_for_a_deleted_realm() {
        let memory = MemoryStore::new(Timestamp(1_000), woad_identity::tables());
        let run = ProcessRun { node: 1, id: [1; 8] };
        let batch = RejectionBatch { number: 1, ..RejectionBatch::default() };
        for (chain, event_count) in [(AuditChain::Realm("vo".to_owned()), 0), (AuditChain::Cluster, 1)] {
            assert_eq!(memory.run(|tx| write_batch(tx, &run, &chain, &batch)).unwrap(), event_count == 1);
            assert_eq!(memory.with_view(|view| view.audit_head(chain.name())).unwrap().count, event_count);
        }
    }

    #[tokio::test]
    async fn flood_of_rejections_is_one_event_per_interval_and_shutdown_marks_the_last() {
        const INTERVAL: Duration = Duration::from_millis(200);
        const TIMES: u32 = 10_000;
        let opener = MemoryOpener::new(DataDirState::Member);
        let member: Arc<dyn ClusterMember> = opener.member();
        let http = woad_http::Metrics::register(&prometheus::Registry::new()).unwrap();
        let services = Services::new(member.store(), http);
        let realm = RealmId::parse("vo").unwrap();
        let request = StoreRequest::new("test");
        let create = |tx: &mut Tx<'_>| tx.put::<Realms>(realm.clone(), Realm::default()).map(TxDecision::Commit);
        services.store.transact(&request, create).await.unwrap().value.unwrap();
        let metrics = RejectionMetrics::new().unwrap();
        let recording = RejectionRecorderTask::start_with_interval(
            INTERVAL,
            services.clone(),
            member,
            Arc::default(),
            metrics.clone(),
        );
        let since = std::time::Instant::now();
        let mut noted = 0;
        while metrics.batches.get() < 3 {
            for index in 0..TIMES {
                let address = Some(std::net::IpAddr::from(index.to_be_bytes()));
                services.rejections.record(Some(&realm), RejectionKind::SignIn, "", address);
            }
            noted += u64::from(TIMES);
            tokio::time::sleep(Duration::from_millis(20)).await;
            let intervals = since.elapsed().as_millis() / INTERVAL.as_millis();
            assert!(u128::from(metrics.batches.get()) <= intervals + 1, "at most one batch is written per interval");
        }
        recording.finish().await;
        assert_eq!(metrics.events.with_label_values(&["recorded"]).get(), noted, "every rejection is recorded");
        assert_eq!(services.stats.pending(&realm).failed_sign_ins, noted, "and counted for the overview");
        let events = services.store.view(&request, Freshness::Local, |view| view.audit_events("vo", 1, 100));
        let events = events.await.unwrap().value;
        assert_eq!(events.len() as u64, metrics.batches.get());
        let bodies: Vec<serde_json::Value> =
            events.iter().map(|event| serde_json::from_slice(&event.body).unwrap()).collect();
        let values_of = |field: &str| bodies.iter().map(|body| body["changes"][field].clone()).collect::<Vec<_>>();
        assert_eq!(
            values_of("number"),
            (1..=bodies.len()).map(serde_json::Value::from).collect::<Vec<_>>(),
            "batches are numbered without gaps"
        );
        assert_eq!(values_of("last").iter().filter(|is_last| **is_last == true).count(), 1);
        assert_eq!(values_of("last").last().unwrap(), &true);
    }
}

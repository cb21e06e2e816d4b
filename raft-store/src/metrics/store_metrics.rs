//! Counters and histograms for the transactions and reads that originate at this node.

use std::time::Duration;

use prometheus::core::Collector;
use prometheus::{Histogram, HistogramOpts, IntCounter, IntCounterVec, Opts};
use woad_admission::ConnectionMetrics;

/// Latency buckets in seconds, from a memory read to a slow disk.
const LATENCY_BUCKETS: [f64; 13] =
    [0.0001, 0.000_25, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1.0, 5.0];
/// Buckets for the number of guards or mutations per transaction.
const SIZE_BUCKETS: [f64; 8] = [1.0, 2.0, 4.0, 8.0, 16.0, 64.0, 256.0, 512.0];

fn table_label(table: Option<u16>) -> String {
    table.map_or_else(|| "none".to_owned(), |table| table.to_string())
}

/// Metrics for transactions and reads on this node.
#[derive(Clone)]
pub struct StoreMetrics {
    proposals: IntCounter,
    commit_latency: Histogram,
    guards: Histogram,
    mutations: Histogram,
    conflicts: IntCounterVec,
    retries_exhausted: IntCounterVec,
    unknown_outcomes: IntCounter,
    read_index: Histogram,
    read_index_failed: IntCounter,
    read_index_rounds: IntCounter,
    grace_reads: IntCounter,
    rejected_requests: IntCounterVec,
    member_connections: ConnectionMetrics,
    anonymous_connections: ConnectionMetrics,
}

fn histogram(name: &str, help: &str, buckets: &[f64]) -> prometheus::Result<Histogram> {
    Histogram::with_opts(HistogramOpts::new(name, help).buckets(buckets.to_vec()))
}

impl StoreMetrics {
    /// Creates the metrics, all at zero.
    ///
    /// # Errors
    /// When a metric name is invalid.
    pub fn new() -> prometheus::Result<Self> {
        Ok(Self {
            proposals: IntCounter::new("woad_proposals_total", "Transactions sent to the leader, including retries.")?,
            commit_latency: histogram(
                "woad_commit_seconds",
                "Time from first sending a transaction to the leader until its outcome is applied on this node.",
                &LATENCY_BUCKETS,
            )?,
            guards: histogram(
                "woad_transaction_guards",
                "Reads per transaction that are checked for conflicts.",
                &SIZE_BUCKETS,
            )?,
            mutations: histogram("woad_transaction_mutations", "Writes per transaction.", &SIZE_BUCKETS)?,
            conflicts: IntCounterVec::new(
                Opts::new(
                    "woad_transaction_conflicts_total",
                    "Transaction attempts that conflicted with a concurrent change, by table, index or set ID.",
                ),
                &["table"],
            )?,
            retries_exhausted: IntCounterVec::new(
                Opts::new(
                    "woad_transaction_exhausted_total",
                    "Transactions abandoned after too many attempts, by table, index or set ID of the last conflict.",
                ),
                &["table"],
            )?,
            unknown_outcomes: IntCounter::new(
                "woad_transaction_unknown_total",
                "Transactions whose outcome was still unknown at their deadline.",
            )?,
            read_index: histogram(
                "woad_read_index_seconds",
                "Time that a read waits for the leader's confirmation and for this node to catch up.",
                &LATENCY_BUCKETS,
            )?,
            read_index_failed: IntCounter::new(
                "woad_read_index_failures_total",
                "Reads that no quorum confirmed in time.",
            )?,
            read_index_rounds: IntCounter::new(
                "woad_read_index_rounds_total",
                "Requests from this node to confirm reads (Raft ReadIndex), each shared by all waiting reads.",
            )?,
            grace_reads: IntCounter::new(
                "woad_grace_reads_total",
                "Reads for token issuance served from local state within the grace period.",
            )?,
            rejected_requests: {
                let help = "Requests rejected immediately because the queue of waiting `writes` or `reads` was full.";
                let rejected = IntCounterVec::new(Opts::new("woad_store_refused_total", help), &["kind"])?;
                for kind in ["writes", "reads"] {
                    rejected.with_label_values(&[kind]);
                }
                rejected
            },
            member_connections: ConnectionMetrics::new("peer")?,
            anonymous_connections: ConnectionMetrics::new("join")?,
        })
    }

    pub(crate) fn record_proposal(&self, guards: usize, mutations: usize) {
        self.proposals.inc();
        self.guards.observe(f64::from(u32::try_from(guards).unwrap_or(u32::MAX)));
        self.mutations.observe(f64::from(u32::try_from(mutations).unwrap_or(u32::MAX)));
    }

    pub(crate) fn record_commit_latency(&self, duration: Duration) {
        self.commit_latency.observe(duration.as_secs_f64());
    }

    pub(crate) fn record_conflict(&self, table: Option<u16>) {
        self.conflicts.with_label_values(&[&table_label(table)]).inc();
    }

    pub(crate) fn record_retries_exhausted(&self, table: Option<u16>) {
        self.retries_exhausted.with_label_values(&[&table_label(table)]).inc();
    }

    pub(crate) fn record_unknown_outcome(&self) {
        self.unknown_outcomes.inc();
    }

    /// Counts a `ReadIndex` request to the leader, which all waiting reads share.
    pub(crate) fn record_read_index_round(&self) {
        self.read_index_rounds.inc();
    }

    pub(crate) fn record_read_index(&self, duration: Duration, confirmed: bool) {
        self.read_index.observe(duration.as_secs_f64());
        if !confirmed {
            self.read_index_failed.inc();
        }
    }

    pub(crate) fn record_grace_read(&self) {
        self.grace_reads.inc();
    }

    /// Returns the connection metrics of the peer port: for members, and for connections without a certificate.
    pub(crate) fn connection_metrics(&self) -> (ConnectionMetrics, ConnectionMetrics) {
        (self.member_connections.clone(), self.anonymous_connections.clone())
    }

    pub(crate) fn record_rejection(&self, kind: &str) {
        self.rejected_requests.with_label_values(&[kind]).inc();
    }

    pub(crate) fn collectors(&self) -> Vec<Box<dyn Collector>> {
        let connection_collectors =
            self.member_connections.collectors().into_iter().chain(self.anonymous_connections.collectors());
        let mut collectors: Vec<Box<dyn Collector>> = vec![
            Box::new(self.proposals.clone()),
            Box::new(self.commit_latency.clone()),
            Box::new(self.guards.clone()),
            Box::new(self.mutations.clone()),
            Box::new(self.conflicts.clone()),
            Box::new(self.retries_exhausted.clone()),
            Box::new(self.unknown_outcomes.clone()),
            Box::new(self.read_index.clone()),
            Box::new(self.read_index_failed.clone()),
            Box::new(self.read_index_rounds.clone()),
            Box::new(self.grace_reads.clone()),
            Box::new(self.rejected_requests.clone()),
        ];
        collectors.extend(connection_collectors);
        collectors
    }
}

/// Returns all of the store's metrics without opening a store, to generate the metrics reference.
///
/// # Errors
/// When a metric name is invalid.
pub fn describe_metrics() -> prometheus::Result<Vec<Box<dyn Collector>>> {
    let mut collectors = StoreMetrics::new()?.collectors();
    collectors.push(super::PeerFailureCounter::new()?.collector());
    collectors.extend(crate::machine::ApplyStats::new()?.collectors());
    collectors.extend(crate::disk::SyncStats::new()?.collectors());
    collectors.extend(crate::disk::ReadStats::new()?.collectors());
    collectors.extend(crate::agreement::AgreementMetrics::new()?.collectors());
    collectors.push(Box::new(super::StoreCollector::detached()?));
    Ok(collectors)
}

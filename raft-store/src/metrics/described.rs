//! Counters and histograms for the transactions and reads that originate at this node.

use std::time::Duration;

use prometheus::core::Collector;
use prometheus::{Histogram, HistogramOpts, IntCounter, IntCounterVec, Opts};
use woad_admission::DoorMetrics;

/// Latency buckets in seconds, from a memory read to a slow disk.
const BUCKETS: [f64; 13] = [0.0001, 0.000_25, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1.0, 5.0];
/// Buckets for the number of guards or mutations per transaction.
const SIZES: [f64; 8] = [1.0, 2.0, 4.0, 8.0, 16.0, 64.0, 256.0, 512.0];

fn named(table: Option<u16>) -> String {
    table.map_or_else(|| "none".to_owned(), |table| table.to_string())
}

/// Metrics for transactions and reads on this node.
#[derive(Clone)]
pub struct StoreMetrics {
    proposals: IntCounter,
    commit: Histogram,
    guards: Histogram,
    mutations: Histogram,
    conflicts: IntCounterVec,
    exhausted: IntCounterVec,
    unknown: IntCounter,
    read_index: Histogram,
    read_index_failed: IntCounter,
    read_index_rounds: IntCounter,
    grace: IntCounter,
    refused: IntCounterVec,
    members: DoorMetrics,
    strangers: DoorMetrics,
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
            proposals: IntCounter::new("woad_proposals_total", "Attempts sent to the leader.")?,
            commit: histogram(
                "woad_commit_seconds",
                "Time from the first send of an attempt until its outcome is applied on this node.",
                &BUCKETS,
            )?,
            guards: histogram("woad_transaction_guards", "Guards per transaction.", &SIZES)?,
            mutations: histogram("woad_transaction_mutations", "Mutations per transaction.", &SIZES)?,
            conflicts: IntCounterVec::new(
                Opts::new(
                    "woad_transaction_conflicts_total",
                    "Attempts that conflicted with a concurrent change, by table, index or set ID.",
                ),
                &["table"],
            )?,
            exhausted: IntCounterVec::new(
                Opts::new(
                    "woad_transaction_exhausted_total",
                    "Transactions abandoned after too many attempts, by table, index or set ID of the last conflict.",
                ),
                &["table"],
            )?,
            unknown: IntCounter::new(
                "woad_transaction_unknown_total",
                "Transactions whose outcome was still unknown at their deadline.",
            )?,
            read_index: histogram(
                "woad_read_index_seconds",
                "Time from the arrival of a read until its confirmed index is applied on this node.",
                &BUCKETS,
            )?,
            read_index_failed: IntCounter::new(
                "woad_read_index_failures_total",
                "Reads that no quorum confirmed in time.",
            )?,
            read_index_rounds: IntCounter::new(
                "woad_read_index_rounds_total",
                "ReadIndex requests sent by this node, each shared by all waiting reads.",
            )?,
            grace: IntCounter::new(
                "woad_grace_reads_total",
                "Reads for token issuance served from local state within the grace period.",
            )?,
            refused: {
                let help = "Requests rejected immediately because the queue of waiting `writes` or `reads` was full.";
                let refused = IntCounterVec::new(Opts::new("woad_store_refused_total", help), &["kind"])?;
                for kind in ["writes", "reads"] {
                    refused.with_label_values(&[kind]);
                }
                refused
            },
            members: DoorMetrics::new("peer")?,
            strangers: DoorMetrics::new("join")?,
        })
    }

    pub(crate) fn proposed(&self, guards: usize, mutations: usize) {
        self.proposals.inc();
        self.guards.observe(f64::from(u32::try_from(guards).unwrap_or(u32::MAX)));
        self.mutations.observe(f64::from(u32::try_from(mutations).unwrap_or(u32::MAX)));
    }

    pub(crate) fn settled(&self, took: Duration) {
        self.commit.observe(took.as_secs_f64());
    }

    pub(crate) fn conflict(&self, table: Option<u16>) {
        self.conflicts.with_label_values(&[&named(table)]).inc();
    }

    pub(crate) fn exhausted(&self, table: Option<u16>) {
        self.exhausted.with_label_values(&[&named(table)]).inc();
    }

    pub(crate) fn unknown(&self) {
        self.unknown.inc();
    }

    /// Counts a `ReadIndex` request to the leader, which all waiting reads share.
    pub(crate) fn read_index_round(&self) {
        self.read_index_rounds.inc();
    }

    pub(crate) fn read_index(&self, took: Duration, confirmed: bool) {
        self.read_index.observe(took.as_secs_f64());
        if !confirmed {
            self.read_index_failed.inc();
        }
    }

    pub(crate) fn issued_in_grace(&self) {
        self.grace.inc();
    }

    /// Returns the connection metrics of the peer port: for members, and for connections without a certificate.
    pub(crate) fn doors(&self) -> (DoorMetrics, DoorMetrics) {
        (self.members.clone(), self.strangers.clone())
    }

    pub(crate) fn refused(&self, kind: &str) {
        self.refused.with_label_values(&[kind]).inc();
    }

    pub(crate) fn collectors(&self) -> Vec<Box<dyn Collector>> {
        let doors = self.members.collectors().into_iter().chain(self.strangers.collectors());
        let mut out: Vec<Box<dyn Collector>> = vec![
            Box::new(self.proposals.clone()),
            Box::new(self.commit.clone()),
            Box::new(self.guards.clone()),
            Box::new(self.mutations.clone()),
            Box::new(self.conflicts.clone()),
            Box::new(self.exhausted.clone()),
            Box::new(self.unknown.clone()),
            Box::new(self.read_index.clone()),
            Box::new(self.read_index_failed.clone()),
            Box::new(self.read_index_rounds.clone()),
            Box::new(self.grace.clone()),
            Box::new(self.refused.clone()),
        ];
        out.extend(doors);
        out
    }
}

/// Returns all of the store's metrics without opening a store, to generate the metrics reference.
///
/// # Errors
/// When a metric name is invalid.
pub fn described() -> prometheus::Result<Vec<Box<dyn Collector>>> {
    let mut out = StoreMetrics::new()?.collectors();
    out.push(super::PeerFailures::new()?.collector());
    out.extend(crate::machine::ApplyStats::new()?.collectors());
    out.extend(crate::disk::SyncStats::new()?.collectors());
    out.extend(crate::disk::RecentStats::new()?.collectors());
    out.extend(crate::agreement::AgreementMetrics::new()?.collectors());
    out.push(Box::new(super::StoreCollector::detached()?));
    Ok(out)
}

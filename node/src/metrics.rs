//! All metrics of the node, in one registry and one list of descriptions.

use std::collections::BTreeMap;

use prometheus::core::Collector;
use prometheus::process_collector::ProcessCollector;
use prometheus::proto::{MetricFamily, MetricType};
use prometheus::{Encoder as _, IntCounterVec, IntGauge, IntGaugeVec, Opts, Registry, TextEncoder};

use parking_lot::RwLock;
use woad_admission::ConnectionMetrics;
use woad_http::LoadMetrics;

use crate::VERSION;
use crate::backup::BackupMetrics;
use crate::jobs::JobMetrics;
use crate::rejection_audit::RejectionMetrics;
use crate::resources::MemoryMetrics;

/// The source revision that this binary was built from, if the build specified one.
const REVISION: &str = match option_env!("BUILD_REVISION") {
    Some(revision) => revision,
    None => "unknown",
};

/// The description of a metric.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricDescription {
    /// The metric type: `counter`, `gauge` or `histogram`.
    pub kind: &'static str,
    /// The help text.
    pub help: String,
    /// The label names.
    pub labels: Vec<String>,
}

/// The metrics of a served TLS certificate.
#[derive(Clone, Debug)]
pub struct TlsMetrics {
    /// The expiry time of the served certificate, in seconds since the Unix epoch.
    pub certificate_not_after: IntGauge,
    /// Reloads by outcome: `ok`, `failed`.
    pub reloads: IntCounterVec,
}

impl TlsMetrics {
    fn new(prefix: &str, listener: &str) -> prometheus::Result<Self> {
        let certificate_not_after = IntGauge::new(
            format!("{prefix}certificate_not_after_timestamp_seconds"),
            format!("Unix time at which the certificate of the {listener} listeners expires."),
        )?;
        let help = format!("Reloads of the {listener} listeners' certificate by outcome.");
        let reloads = IntCounterVec::new(Opts::new(format!("{prefix}certificate_reloads_total"), help), &["outcome"])?;
        for outcome in ["ok", "failed"] {
            reloads.with_label_values(&[outcome]);
        }
        Ok(Self { certificate_not_after, reloads })
    }

    fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![Box::new(self.certificate_not_after.clone()), Box::new(self.reloads.clone())]
    }
}

/// The metrics registry of this process, with the descriptions of its metrics.
#[derive(Debug)]
pub struct NodeMetrics {
    registry: Registry,
    families: RwLock<BTreeMap<String, MetricDescription>>,
    ready: IntGauge,
    /// The certificate of the HTTPS listeners.
    pub tls: TlsMetrics,
    /// The certificate of the VOMS listeners, if they have their own.
    pub voms_tls: TlsMetrics,
    /// VOMS requests.
    pub voms: woad_voms::VomsMetrics,
    /// The leader's jobs.
    pub jobs: JobMetrics,
    /// The backup schedule and its results.
    pub backups: BackupMetrics,
    /// Rejected operations.
    pub rejections: RejectionMetrics,
    /// The connections of the HTTPS listeners.
    pub https: ConnectionMetrics,
    /// The connections of the operations listeners.
    pub operations: ConnectionMetrics,
    /// Requests in progress.
    pub load: LoadMetrics,
    /// Memory use.
    pub memory: MemoryMetrics,
}

impl NodeMetrics {
    /// Creates a registry with the node's own metrics.
    ///
    /// # Errors
    /// Cannot fail: the metric names are constants.
    pub fn new() -> prometheus::Result<Self> {
        let info = Opts::new("woad_build_info", "Version and source revision of this binary; always 1.");
        let info = IntGaugeVec::new(info, &["version", "revision"])?;
        info.with_label_values(&[VERSION, REVISION]).set(1);
        let ready = IntGauge::new("woad_ready", "1 while /readyz reports that this node should receive requests.")?;
        let tls = TlsMetrics::new("woad_tls_", "https")?;
        let voms_tls = TlsMetrics::new("woad_voms_tls_", "VOMS")?;
        let voms = woad_voms::VomsMetrics::new()?;
        let jobs = JobMetrics::new()?;
        let backups = BackupMetrics::new()?;
        let rejections = RejectionMetrics::new()?;
        let https = ConnectionMetrics::new("https")?;
        let operations = ConnectionMetrics::new("operations")?;
        let load = LoadMetrics::new()?;
        let memory = MemoryMetrics::new()?;
        let registry = Registry::new();
        let families = RwLock::default();
        let metrics = Self {
            registry,
            families,
            ready,
            tls,
            voms_tls,
            voms,
            jobs,
            backups,
            rejections,
            https,
            operations,
            load,
            memory,
        };
        metrics.register(Box::new(info))?;
        metrics.register(Box::new(metrics.ready.clone()))?;
        for collector in [&metrics.tls, &metrics.voms_tls].into_iter().flat_map(TlsMetrics::collectors) {
            metrics.register(collector)?;
        }
        let connections = [&metrics.https, &metrics.operations].into_iter().flat_map(ConnectionMetrics::collectors);
        let limits = metrics.load.collectors().into_iter().chain(metrics.memory.collectors());
        let background = metrics.jobs.collectors().into_iter().chain(metrics.rejections.collectors());
        let background = background.chain(metrics.backups.collectors()).chain(metrics.voms.collectors());
        for collector in background.chain(connections).chain(limits) {
            metrics.register(collector)?;
        }
        metrics.register(Box::new(ProcessCollector::for_self()))?;
        Ok(metrics)
    }

    /// Registers a collector, and records the descriptions of its metrics, including those without a value.
    ///
    /// # Errors
    /// When a metric name is malformed or already registered.
    pub fn register(&self, collector: Box<dyn Collector>) -> prometheus::Result<()> {
        let mut descriptions = BTreeMap::new();
        let kinds: BTreeMap<String, &'static str> = collector
            .collect()
            .iter()
            .map(|family| (family.name().to_owned(), type_name(family.get_field_type())))
            .collect();
        for desc in collector.desc() {
            let kind = kinds.get(&desc.fq_name).copied().unwrap_or("gauge");
            let const_labels = desc.const_label_pairs.iter().map(|pair| pair.name().to_owned());
            let labels = const_labels.chain(desc.variable_labels.iter().cloned()).collect();
            let family = MetricDescription { kind, help: desc.help.clone(), labels };
            descriptions.insert(desc.fq_name.clone(), family);
        }
        self.registry.register(collector)?;
        self.families.write().append(&mut descriptions);
        Ok(())
    }

    /// Returns the description of every metric by name, including those that have no value yet.
    #[must_use]
    pub fn families(&self) -> BTreeMap<String, MetricDescription> {
        self.families.read().clone()
    }

    /// Returns the registry, in which other components register their metrics.
    #[must_use]
    pub const fn registry(&self) -> &Registry {
        &self.registry
    }

    /// Updates the readiness gauge and encodes all metrics in the Prometheus text format, version 0.0.4.
    ///
    /// # Errors
    /// When a collector returns malformed data.
    pub fn scrape(&self, ready: bool) -> prometheus::Result<Vec<u8>> {
        self.ready.set(i64::from(ready));
        self.encode()
    }

    /// Encodes all metrics, with readiness as of the last scrape.
    ///
    /// # Errors
    /// As for [`Self::scrape`].
    pub fn encode(&self) -> prometheus::Result<Vec<u8>> {
        let mut text = Vec::new();
        TextEncoder::new().encode(&self.registry.gather(), &mut text)?;
        Ok(text)
    }
}

const fn type_name(kind: MetricType) -> &'static str {
    match kind {
        MetricType::COUNTER => "counter",
        MetricType::GAUGE => "gauge",
        MetricType::HISTOGRAM => "histogram",
        MetricType::SUMMARY => "summary",
        MetricType::UNTYPED => "untyped",
    }
}

/// Returns the descriptions of all metrics in a registry that have a value.
#[must_use]
pub fn describe_families(registry: &Registry) -> BTreeMap<String, MetricDescription> {
    let gathered = registry.gather();
    let label_names = |family: &MetricFamily| {
        let first = family.get_metric().first();
        first.map_or_else(Vec::new, |metric| metric.get_label().iter().map(|pair| pair.name().to_owned()).collect())
    };
    let described = gathered.iter().map(|family| {
        let description = MetricDescription {
            kind: type_name(family.get_field_type()),
            help: family.help().to_owned(),
            labels: label_names(family),
        };
        (family.name().to_owned(), description)
    });
    described.collect()
}

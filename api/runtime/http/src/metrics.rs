//! Metrics for HTTP requests, issued tokens and sign-ins.

use std::time::Duration;

use http::{Method, StatusCode};
use prometheus::{HistogramOpts, HistogramVec, IntCounter, IntCounterVec, IntGauge, Opts, Registry};
use woad_identity::query_cache::LookupOutcome;

use crate::extension_metrics::ExtensionMetrics;

/// Latency buckets in seconds, ranging from a local read to a transaction that waited for an election.
const BUCKETS: [f64; 12] = [0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1.0, 5.0];

/// The outcome of a token request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenOutcome {
    /// A token was issued.
    Issued,
    /// The request was rejected.
    Rejected,
    /// A device polled before its user had responded.
    Pending,
    /// The store was unavailable.
    Unavailable,
}

impl TokenOutcome {
    const fn name(self) -> &'static str {
        match self {
            Self::Issued => "issued",
            Self::Rejected => "refused",
            Self::Pending => "pending",
            Self::Unavailable => "unavailable",
        }
    }
}

/// A step of the device flow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeviceCodeStep {
    /// A device requested its codes.
    Requested,
    /// The user approved the request.
    Approved,
    /// The user denied the request.
    Denied,
    /// A user entered an unknown user code.
    Unknown,
    /// A user entered too many unknown codes, so the next one was not checked.
    Throttled,
}

impl DeviceCodeStep {
    const fn name(self) -> &'static str {
        match self {
            Self::Requested => "asked",
            Self::Approved => "approved",
            Self::Denied => "denied",
            Self::Unknown => "unknown",
            Self::Throttled => "throttled",
        }
    }
}

/// The outcome of hashing a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HashOutcome {
    /// The hash was computed.
    Computed,
    /// Too many requests were waiting.
    Rejected,
    /// The computation failed.
    Failed,
}

impl HashOutcome {
    const fn name(self) -> &'static str {
        match self {
            Self::Computed => "computed",
            Self::Rejected => "refused",
            Self::Failed => "failed",
        }
    }
}

/// The outcome of a sign-in attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SignInOutcome {
    /// The user signed in.
    SignedIn,
    /// The password was correct, but the user must complete another step first.
    Incomplete,
    /// The password was wrong, or the user was not accepted.
    Rejected,
    /// There were too many previous attempts.
    Throttled,
    /// The store or the password pool was unavailable.
    Unavailable,
}

impl SignInOutcome {
    const fn name(self) -> &'static str {
        match self {
            Self::SignedIn => "signed_in",
            Self::Incomplete => "incomplete",
            Self::Rejected => "refused",
            Self::Throttled => "throttled",
            Self::Unavailable => "unavailable",
        }
    }
}

/// The outcome of a client registration attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RegistrationOutcome {
    /// A client was registered.
    Registered,
    /// The request was rejected.
    Rejected,
    /// Too many requests came from the same IP address.
    RateLimited,
    /// The store was unavailable.
    Unavailable,
}

impl RegistrationOutcome {
    const fn name(self) -> &'static str {
        match self {
            Self::Registered => "registered",
            Self::Rejected => "refused",
            Self::RateLimited => "limited",
            Self::Unavailable => "unavailable",
        }
    }
}

/// Counts a request as waiting for a password hash, until dropped.
pub(crate) struct HashQueueGuard(IntGauge);

impl Drop for HashQueueGuard {
    fn drop(&mut self) {
        self.0.dec();
    }
}

/// Handles to the metrics. Cheap to clone.
#[derive(Clone)]
pub struct Metrics {
    /// The metrics of sign-in rules and hooks.
    pub extensions: ExtensionMetrics,
    requests: IntCounterVec,
    seconds: HistogramVec,
    tokens: IntCounterVec,
    hashes: IntCounterVec,
    hash_queue: IntGauge,
    sign_ins: IntCounterVec,
    certificate_sign_ins: IntCounterVec,
    throttled: IntCounter,
    rate_limited: IntCounterVec,
    registrations: IntCounterVec,
    scim_ignored: IntCounterVec,
    client_keys: IntCounterVec,
    client_documents: IntCounterVec,
    device_codes: IntCounterVec,
    identity_sources: IntCounterVec,
    forward_auth_checks: IntCounterVec,
    bounded_staleness_reads: IntCounter,
    query_cache_lookups: IntCounterVec,
}

impl Metrics {
    /// Creates the metrics and registers them.
    ///
    /// # Errors
    /// When the registry already contains one of the names.
    pub fn register(registry: &Registry) -> Result<Self, prometheus::Error> {
        let requests = Opts::new("woad_http_requests_total", "HTTP requests, by route, method and status code");
        let requests = IntCounterVec::new(requests, &["route", "method", "code"])?;
        let seconds =
            HistogramOpts::new("woad_http_request_seconds", "Time until the response head is ready, by route");
        let seconds = HistogramVec::new(seconds.buckets(BUCKETS.to_vec()), &["route"])?;
        let tokens = Opts::new("woad_tokens_total", "Token requests, by grant and outcome");
        let tokens = IntCounterVec::new(tokens, &["grant", "outcome"])?;
        let hashes = Opts::new("woad_password_hashes_total", "Password hashes requested, by outcome");
        let hashes = IntCounterVec::new(hashes, &["outcome"])?;
        let hash_queue = IntGauge::new("woad_password_queue_length", "Requests waiting for a password hash")?;
        let sign_ins = Opts::new("woad_sign_ins_total", "Attempts to sign in with a password, by outcome");
        let sign_ins = IntCounterVec::new(sign_ins, &["outcome"])?;
        let help = "Attempts to sign in with a certificate, by outcome: signed_in, or the reason for the failure";
        let certificate_sign_ins = Opts::new("woad_certificate_sign_ins_total", help);
        let certificate_sign_ins = IntCounterVec::new(certificate_sign_ins, &["outcome"])?;
        let help = "Requests rejected with 429 after too many invalid credentials";
        let throttled = IntCounter::new("woad_authentications_throttled_total", help)?;
        let help = "Requests rejected with 429 because a client or a user reached the realm's per-minute limit";
        let rate_limited = IntCounterVec::new(Opts::new("woad_rate_limited_total", help), &["of"])?;
        for kind in ["client", "person"] {
            rate_limited.with_label_values(&[kind]);
        }
        registry.register(Box::new(rate_limited.clone()))?;
        let help = "Attributes in SCIM requests that were ignored because no schema declares them; the log lists them";
        let scim_ignored = IntCounterVec::new(Opts::new("woad_scim_ignored_attributes_total", help), &["resource"])?;
        let help = "Fetches of the key sets that clients publish, by outcome; the log explains failures";
        let client_keys = IntCounterVec::new(Opts::new("woad_client_key_fetches_total", help), &["outcome"])?;
        for outcome in ["fetched", "failed"] {
            client_keys.with_label_values(&[outcome]);
        }
        registry.register(Box::new(client_keys.clone()))?;
        let help = "Fetches of client ID metadata documents, by outcome; the log explains failures";
        let client_documents = IntCounterVec::new(Opts::new("woad_client_document_fetches_total", help), &["outcome"])?;
        for outcome in ["fetched", "failed", "rejected", "throttled"] {
            client_documents.with_label_values(&[outcome]);
        }
        registry.register(Box::new(client_documents.clone()))?;
        let help =
            "Device codes by step: requested, approved or denied by a user; user codes that were unknown or throttled";
        let device_codes = IntCounterVec::new(Opts::new("woad_device_codes_total", help), &["step"])?;
        registry.register(Box::new(device_codes.clone()))?;
        let help = "Client registration attempts, by outcome";
        let registrations = IntCounterVec::new(Opts::new("woad_client_registrations_total", help), &["outcome"])?;
        let help =
            "Requests to and from identity sources, by outcome: done, refused or failed; the log explains failures";
        let identity_sources = Opts::new("woad_identity_manager_requests_total", help);
        let identity_sources = IntCounterVec::new(identity_sources, &["realm", "manager", "what", "outcome"])?;
        registry.register(Box::new(identity_sources.clone()))?;
        let help = "Forward authentication checks, by outcome: allowed, sign_in, denied or unavailable";
        let forward_auth_checks = IntCounterVec::new(Opts::new("woad_forward_auth_checks_total", help), &["outcome"])?;
        for outcome in ["allowed", "sign_in", "denied", "unavailable"] {
            forward_auth_checks.with_label_values(&[outcome]);
        }
        registry.register(Box::new(forward_auth_checks.clone()))?;
        let help =
            "Reads for introspection and policy decisions that used local state within the client's maximum staleness";
        let bounded_staleness_reads = IntCounter::new("woad_bounded_staleness_reads_total", help)?;
        registry.register(Box::new(bounded_staleness_reads.clone()))?;
        let help = "Lookups in the cache of query results, by outcome: hit, miss, rejected or uncacheable";
        let query_cache_lookups = IntCounterVec::new(Opts::new("woad_query_cache_lookups_total", help), &["outcome"])?;
        registry.register(Box::new(query_cache_lookups.clone()))?;
        registry.register(Box::new(registrations.clone()))?;
        registry.register(Box::new(scim_ignored.clone()))?;
        registry.register(Box::new(throttled.clone()))?;
        registry.register(Box::new(requests.clone()))?;
        registry.register(Box::new(seconds.clone()))?;
        registry.register(Box::new(tokens.clone()))?;
        registry.register(Box::new(hashes.clone()))?;
        registry.register(Box::new(hash_queue.clone()))?;
        registry.register(Box::new(sign_ins.clone()))?;
        registry.register(Box::new(certificate_sign_ins.clone()))?;
        Ok(Self {
            extensions: ExtensionMetrics::register(registry)?,
            requests,
            seconds,
            tokens,
            hashes,
            hash_queue,
            sign_ins,
            certificate_sign_ins,
            throttled,
            rate_limited,
            registrations,
            scim_ignored,
            client_keys,
            client_documents,
            device_codes,
            identity_sources,
            forward_auth_checks,
            bounded_staleness_reads,
            query_cache_lookups,
        })
    }

    /// Counts a request to or from an identity source. The source must exist.
    pub fn record_source_request(&self, realm: &str, source: &str, operation: &'static str, outcome: &'static str) {
        self.identity_sources.with_label_values(&[realm, source, operation, outcome]).inc();
    }

    /// Counts a response. `route` is a route template, never a concrete path.
    pub fn record_response(&self, route: &str, method: &Method, status: StatusCode, elapsed: Duration) {
        self.requests.with_label_values(&[route, method_label(method), status.as_str()]).inc();
        self.seconds.with_label_values(&[route]).observe(elapsed.as_secs_f64());
    }

    /// Counts a token request. `grant` is one of the names the endpoint knows, or `unknown`.
    pub fn record_token(&self, grant: &'static str, outcome: TokenOutcome) {
        self.tokens.with_label_values(&[grant, outcome.name()]).inc();
    }

    /// Counts a forward authentication check.
    pub fn record_forward_auth_check(&self, outcome: &'static str) {
        self.forward_auth_checks.with_label_values(&[outcome]).inc();
    }

    /// Counts a step of a device flow.
    pub fn record_device_code(&self, step: DeviceCodeStep) {
        self.device_codes.with_label_values(&[step.name()]).inc();
    }

    /// Counts a sign-in attempt.
    pub fn record_sign_in(&self, outcome: SignInOutcome) {
        self.sign_ins.with_label_values(&[outcome.name()]).inc();
    }

    /// Counts a client registration attempt.
    pub fn record_registration(&self, outcome: RegistrationOutcome) {
        self.registrations.with_label_values(&[outcome.name()]).inc();
    }

    /// Counts a certificate sign-in attempt. `outcome` comes from a small fixed set, whatever the client sent.
    pub fn record_certificate_sign_in(&self, outcome: &'static str) {
        self.certificate_sign_ins.with_label_values(&[outcome]).inc();
    }

    /// Counts a request that was rejected because of earlier failures from its IP address.
    pub(crate) fn record_throttled(&self) {
        self.throttled.inc();
    }

    /// Counts a read that used local state within a client's maximum staleness.
    pub(crate) fn record_bounded_staleness_read(&self) {
        self.bounded_staleness_reads.inc();
    }

    /// Returns a function that counts lookups in the query cache.
    pub fn query_cache_observer(&self) -> impl Fn(LookupOutcome) + Send + Sync + use<> {
        let [hits, misses, rejected, uncacheable] = ["hit", "miss", "rejected", "uncacheable"]
            .map(|outcome| self.query_cache_lookups.with_label_values(&[outcome]));
        move |outcome| match outcome {
            LookupOutcome::Hit => hits.inc(),
            LookupOutcome::Miss => misses.inc(),
            LookupOutcome::Rejected => rejected.inc(),
            LookupOutcome::Uncacheable => uncacheable.inc(),
        }
    }

    /// Counts a request that was rejected by a rate limit. `kind` is the label value: `client` or `person`.
    pub(crate) fn record_rate_limited(&self, kind: &'static str) {
        self.rate_limited.with_label_values(&[kind]).inc();
    }

    /// Counts attributes that SCIM ignored. `resource` is the name of a resource type.
    pub fn record_scim_ignored(&self, resource: &'static str, count: u64) {
        self.scim_ignored.with_label_values(&[resource]).inc_by(count);
    }

    /// Counts a fetch of the keys that a client publishes.
    pub(crate) fn record_client_key_fetch(&self, outcome: &'static str) {
        self.client_keys.with_label_values(&[outcome]).inc();
    }

    /// Counts a fetch of a client ID metadata document.
    pub fn record_client_document_fetch(&self, outcome: &'static str) {
        self.client_documents.with_label_values(&[outcome]).inc();
    }

    /// Counts a password hash.
    pub fn record_hash(&self, outcome: HashOutcome) {
        self.hashes.with_label_values(&[outcome.name()]).inc();
    }

    /// Counts a request as waiting for a hash, until the returned guard is dropped.
    pub(crate) fn enter_hash_queue(&self) -> HashQueueGuard {
        self.hash_queue.inc();
        HashQueueGuard(self.hash_queue.clone())
    }
}

/// Maps a method to a fixed set of labels, so that senders cannot choose label values.
fn method_label(method: &Method) -> &'static str {
    match *method {
        Method::GET => "GET",
        Method::HEAD => "HEAD",
        Method::POST => "POST",
        Method::PUT => "PUT",
        Method::PATCH => "PATCH",
        Method::DELETE => "DELETE",
        Method::OPTIONS => "OPTIONS",
        _ => "other",
    }
}

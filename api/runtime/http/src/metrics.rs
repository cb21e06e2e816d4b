//! Metrics of HTTP, of issued tokens and of sign-ins.

use std::time::Duration;

use http::{Method, StatusCode};
use prometheus::{HistogramOpts, HistogramVec, IntCounter, IntCounterVec, IntGauge, Opts, Registry};

/// From a local read to a transaction that waited for an election.
const BUCKETS: [f64; 12] = [0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1.0, 5.0];

/// How a token request ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenOutcome {
    /// A token was issued.
    Issued,
    /// The request was refused.
    Refused,
    /// A device asked whose user has not answered yet.
    Pending,
    /// The store gave no answer.
    Unavailable,
}

impl TokenOutcome {
    const fn name(self) -> &'static str {
        match self {
            Self::Issued => "issued",
            Self::Refused => "refused",
            Self::Pending => "pending",
            Self::Unavailable => "unavailable",
        }
    }
}

/// How a device's flow ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeviceCodeStep {
    /// A device asked for them.
    Asked,
    /// Its user approved the request.
    Approved,
    /// Its user denied the request.
    Denied,
    /// Somebody entered a user code that no device shows.
    Unknown,
    /// Somebody entered too many of those: the next was not looked at.
    Throttled,
}

impl DeviceCodeStep {
    const fn name(self) -> &'static str {
        match self {
            Self::Asked => "asked",
            Self::Approved => "approved",
            Self::Denied => "denied",
            Self::Unknown => "unknown",
            Self::Throttled => "throttled",
        }
    }
}

/// How the hashing of a password ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HashOutcome {
    /// It was computed.
    Computed,
    /// Too many were waiting.
    Refused,
    /// It broke off.
    Failed,
}

impl HashOutcome {
    const fn name(self) -> &'static str {
        match self {
            Self::Computed => "computed",
            Self::Refused => "refused",
            Self::Failed => "failed",
        }
    }
}

/// How an attempt to sign in ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SignInOutcome {
    /// Somebody signed in.
    SignedIn,
    /// The password was right, and the person has something else to do first.
    Incomplete,
    /// The password, or the person, was not right.
    Refused,
    /// There were too many attempts before.
    Throttled,
    /// The store or the pool gave no answer.
    Unavailable,
}

impl SignInOutcome {
    const fn name(self) -> &'static str {
        match self {
            Self::SignedIn => "signed_in",
            Self::Incomplete => "incomplete",
            Self::Refused => "refused",
            Self::Throttled => "throttled",
            Self::Unavailable => "unavailable",
        }
    }
}

/// How an attempt to register a client ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RegistrationOutcome {
    /// There is a new client.
    Registered,
    /// The request was refused.
    Refused,
    /// Too many came from its address.
    Limited,
    /// The store gave no answer.
    Unavailable,
}

impl RegistrationOutcome {
    const fn name(self) -> &'static str {
        match self {
            Self::Registered => "registered",
            Self::Refused => "refused",
            Self::Limited => "limited",
            Self::Unavailable => "unavailable",
        }
    }
}

/// A request that waits for a hash, counted while this lives.
pub(crate) struct Waiting(IntGauge);

impl Drop for Waiting {
    fn drop(&mut self) {
        self.0.dec();
    }
}

/// Handles on the metrics. Cheap to clone.
#[derive(Clone)]
pub struct Metrics {
    requests: IntCounterVec,
    seconds: HistogramVec,
    tokens: IntCounterVec,
    hashes: IntCounterVec,
    hash_queue: IntGauge,
    sign_ins: IntCounterVec,
    certificate_sign_ins: IntCounterVec,
    throttled: IntCounter,
    too_many: IntCounterVec,
    registrations: IntCounterVec,
    scim_ignored: IntCounterVec,
    client_keys: IntCounterVec,
    device_codes: IntCounterVec,
    managers: IntCounterVec,
}

impl Metrics {
    /// Creates the metrics and registers them.
    ///
    /// # Errors
    /// When a registry holds one of the names already.
    pub fn register(registry: &Registry) -> Result<Self, prometheus::Error> {
        let requests = Opts::new("woad_http_requests_total", "Requests answered, by route, method and status code");
        let requests = IntCounterVec::new(requests, &["route", "method", "code"])?;
        let seconds = HistogramOpts::new("woad_http_request_seconds", "Time to the answer's head, by route");
        let seconds = HistogramVec::new(seconds.buckets(BUCKETS.to_vec()), &["route"])?;
        let tokens = Opts::new("woad_tokens_total", "Token requests, by grant and outcome");
        let tokens = IntCounterVec::new(tokens, &["grant", "outcome"])?;
        let hashes = Opts::new("woad_password_hashes_total", "Password hashes asked for, by outcome");
        let hashes = IntCounterVec::new(hashes, &["outcome"])?;
        let hash_queue = IntGauge::new("woad_password_queue_length", "Requests that wait for a password hash")?;
        let sign_ins = Opts::new("woad_sign_ins_total", "Attempts to sign in with a password, by outcome");
        let sign_ins = IntCounterVec::new(sign_ins, &["outcome"])?;
        let help = "Attempts to sign in with a certificate, by outcome: signed_in, or why not";
        let certificate_sign_ins = Opts::new("woad_certificate_sign_ins_total", help);
        let certificate_sign_ins = IntCounterVec::new(certificate_sign_ins, &["outcome"])?;
        let help = "Requests refused with 429 because too many wrong credentials came before";
        let throttled = IntCounter::new("woad_authentications_throttled_total", help)?;
        let help = "Requests refused with 429 because a client or a person had as many as the realm allows in a minute";
        let too_many = IntCounterVec::new(Opts::new("woad_rate_limited_total", help), &["of"])?;
        for of in ["client", "person"] {
            too_many.with_label_values(&[of]);
        }
        registry.register(Box::new(too_many.clone()))?;
        let help = "Attributes in SCIM requests that no schema declares and that were ignored; the log names them";
        let scim_ignored = IntCounterVec::new(Opts::new("woad_scim_ignored_attributes_total", help), &["resource"])?;
        let help = "Key sets fetched from where clients publish them, by outcome; the log says why one failed";
        let client_keys = IntCounterVec::new(Opts::new("woad_client_key_fetches_total", help), &["outcome"])?;
        for outcome in ["fetched", "failed"] {
            client_keys.with_label_values(&[outcome]);
        }
        registry.register(Box::new(client_keys.clone()))?;
        let help =
            "Device codes by step: asked for, approved or denied by a user; user codes that were unknown or throttled";
        let device_codes = IntCounterVec::new(Opts::new("woad_device_codes_total", help), &["step"])?;
        registry.register(Box::new(device_codes.clone()))?;
        let help = "Attempts of programs and people to register a client, by outcome";
        let registrations = IntCounterVec::new(Opts::new("woad_client_registrations_total", help), &["outcome"])?;
        let help = "What identity managers were asked or have sent, by outcome: done, refused, or failed, which the log explains";
        let managers = Opts::new("woad_identity_manager_requests_total", help);
        let managers = IntCounterVec::new(managers, &["realm", "manager", "what", "outcome"])?;
        registry.register(Box::new(managers.clone()))?;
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
            requests,
            seconds,
            tokens,
            hashes,
            hash_queue,
            sign_ins,
            certificate_sign_ins,
            throttled,
            too_many,
            registrations,
            scim_ignored,
            client_keys,
            device_codes,
            managers,
        })
    }

    /// Counts something that an identity manager was asked, or has sent. The manager must exist.
    pub fn identity_manager(&self, (realm, manager): (&str, &str), what: &'static str, outcome: &'static str) {
        self.managers.with_label_values(&[realm, manager, what, outcome]).inc();
    }

    /// Counts an answer. `route` is a template, never a path.
    pub fn answered(&self, route: &str, method: &Method, status: StatusCode, took: Duration) {
        self.requests.with_label_values(&[route, method_label(method), status.as_str()]).inc();
        self.seconds.with_label_values(&[route]).observe(took.as_secs_f64());
    }

    /// Counts a token request. `grant` is one of the names the endpoint knows, or `unknown`.
    pub fn token(&self, grant: &'static str, outcome: TokenOutcome) {
        self.tokens.with_label_values(&[grant, outcome.name()]).inc();
    }

    /// Counts a step of a device flow.
    pub fn device_code(&self, step: DeviceCodeStep) {
        self.device_codes.with_label_values(&[step.name()]).inc();
    }

    /// Counts an attempt to sign in.
    pub fn sign_in(&self, outcome: SignInOutcome) {
        self.sign_ins.with_label_values(&[outcome.name()]).inc();
    }

    /// Counts an attempt to register a client.
    pub fn registration(&self, outcome: RegistrationOutcome) {
        self.registrations.with_label_values(&[outcome.name()]).inc();
    }

    /// Counts an attempt to sign in with a certificate. `outcome` is one of a few words, whatever was sent.
    pub fn certificate_sign_in(&self, outcome: &'static str) {
        self.certificate_sign_ins.with_label_values(&[outcome]).inc();
    }

    /// Counts a request refused for what its address presented before.
    pub(crate) fn throttled(&self) {
        self.throttled.inc();
    }

    /// Counts a request refused for how many there were: of a `client` or about a `person`.
    pub(crate) fn too_many(&self, of: &'static str) {
        self.too_many.with_label_values(&[of]).inc();
    }

    /// Counts attributes that SCIM ignored. `resource` is the name of a resource type.
    pub fn scim_ignored(&self, resource: &'static str, count: u64) {
        self.scim_ignored.with_label_values(&[resource]).inc_by(count);
    }

    /// Counts a look at the keys that a client publishes.
    pub(crate) fn client_keys_fetched(&self, outcome: &'static str) {
        self.client_keys.with_label_values(&[outcome]).inc();
    }

    /// Counts a password hash.
    pub fn hashed(&self, outcome: HashOutcome) {
        self.hashes.with_label_values(&[outcome.name()]).inc();
    }

    /// Counts a request as waiting for a hash, until the answer is dropped.
    pub(crate) fn hash_waits(&self) -> Waiting {
        self.hash_queue.inc();
        Waiting(self.hash_queue.clone())
    }
}

/// Methods are the sender's to choose, label values are not.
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

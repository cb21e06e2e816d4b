//! Metrics for sign-in rules, hooks, views as a user, proxy certificates and link requests.

use std::time::Duration;

use prometheus::{HistogramOpts, HistogramVec, IntCounterVec, Opts, Registry};

/// Latency buckets in seconds, up to the timeout of a hook.
const BUCKETS: [f64; 8] = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1.0, 2.0];

/// Handles to the metrics. Cheap to clone.
#[derive(Clone)]
pub struct ExtensionMetrics {
    hook_requests: IntCounterVec,
    hook_seconds: HistogramVec,
    rule_denials: IntCounterVec,
    user_views: IntCounterVec,
    proxies_issued: IntCounterVec,
    certificate_requests: IntCounterVec,
}

impl ExtensionMetrics {
    pub(crate) fn register(registry: &Registry) -> Result<Self, prometheus::Error> {
        let help = "Requests to hooks, by outcome: allowed, denied, redirected, failed, or skipped after a failure";
        let hook_requests =
            IntCounterVec::new(Opts::new("woad_hook_requests_total", help), &["realm", "hook", "outcome"])?;
        let hook_seconds = HistogramOpts::new("woad_hook_request_seconds", "Time until a hook answers or fails");
        let hook_seconds = HistogramVec::new(hook_seconds.buckets(BUCKETS.to_vec()), &["realm", "hook"])?;
        let help = "Sign-ins and token requests that a sign-in rule denied";
        let rule_denials = IntCounterVec::new(Opts::new("woad_sign_in_rule_denials_total", help), &["realm"])?;
        registry.register(Box::new(hook_requests.clone()))?;
        registry.register(Box::new(hook_seconds.clone()))?;
        registry.register(Box::new(rule_denials.clone()))?;
        let help = "Views of a user's own pages that administrators started";
        let user_views = IntCounterVec::new(Opts::new("woad_user_views_total", help), &["realm"])?;
        let help = "Proxy certificates that /iam/proxycert issued";
        let proxies_issued = IntCounterVec::new(Opts::new("woad_proxy_certificates_issued_total", help), &["realm"])?;
        let help = "Requests to link a certificate that users created";
        let certificate_requests = IntCounterVec::new(Opts::new("woad_certificate_requests_total", help), &["realm"])?;
        registry.register(Box::new(certificate_requests.clone()))?;
        registry.register(Box::new(user_views.clone()))?;
        registry.register(Box::new(proxies_issued.clone()))?;
        Ok(Self { hook_requests, hook_seconds, rule_denials, user_views, proxies_issued, certificate_requests })
    }

    /// Counts a request to a hook, which must exist.
    pub fn record_hook_request(&self, realm: &str, hook: &str, outcome: &'static str, elapsed: Duration) {
        self.hook_requests.with_label_values(&[realm, hook, outcome]).inc();
        self.hook_seconds.with_label_values(&[realm, hook]).observe(elapsed.as_secs_f64());
    }

    /// Counts the start of a view as a user.
    pub fn record_user_view(&self, realm: &str) {
        self.user_views.with_label_values(&[realm]).inc();
    }

    /// Counts a new request to link a certificate.
    pub fn record_certificate_request(&self, realm: &str) {
        self.certificate_requests.with_label_values(&[realm]).inc();
    }

    /// Counts a proxy certificate that was issued.
    pub fn record_proxy(&self, realm: &str) {
        self.proxies_issued.with_label_values(&[realm]).inc();
    }

    /// Counts a denial by a sign-in rule.
    pub fn record_rule_denial(&self, realm: &str) {
        self.rule_denials.with_label_values(&[realm]).inc();
    }
}

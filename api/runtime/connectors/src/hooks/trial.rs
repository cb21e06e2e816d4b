//! Sends a test request to a hook, without acting on its answer.

use std::time::{Duration, Instant};

use raft_store_core::Timestamp;
use woad_http::Services;
use woad_identity::authentication::hook::{ExternalStep, HookEndpoint, HookQuery, HookVerdict};

use super::connection::{HookCallError, call_hook};

/// The result of a test request.
pub struct HookTestResult {
    /// The hook's verdict, or the reason why there is none.
    pub verdict: Result<HookVerdict, String>,
    /// The time until the response or the failure.
    pub duration: Duration,
}

/// Sends a test request. The reason why no response arrived describes the node's network, so it is returned only with
/// `shows_network_errors`, and otherwise logged.
pub async fn test_hook(
    services: &Services,
    (endpoint, query): &(HookEndpoint, HookQuery),
    now: Timestamp,
    shows_network_errors: bool,
) -> HookTestResult {
    let started = Instant::now();
    let step = ExternalStep { state: "test", return_url: "https://test.invalid/", has_returned: false };
    let verdict = call_hook(services, endpoint, query, Some(step), now).await.map_err(|error| match error {
        HookCallError::Fetch(error) if !shows_network_errors => {
            tracing::warn!(realm = %query.realm, hook = endpoint.name, reason = %error, "a hook failed");
            "no response arrived; an operator sees the reason with `woadctl hook test`".to_owned()
        }
        error => error.to_string(),
    });
    HookTestResult { verdict, duration: started.elapsed() }
}

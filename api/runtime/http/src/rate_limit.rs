//! Per-minute rate limits on a client's requests and on the tokens issued for a user. Realms configure them; by default
//! there is no limit.

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::Timestamp;
use woad_admission::{RateKey, SourceAddress};
use woad_identity::clients::client::AuthenticatedClient;
use woad_identity::realms::realm::Realm;
use woad_identity::{RealmId, UserId};

use crate::auth_throttle::to_retry_seconds;
use crate::client_authentication::ClientCall;
use crate::context::RequestContext;
use crate::credentials::Credentials;
use crate::rate_limit_error::{RateLimitError, RateLimitKind};
use crate::services::Services;

/// Derives the counter key, which is the same on every node.
fn build_rate_key(kind: RateLimitKind, realm: &RealmId, id: &str) -> RateKey {
    let hash = digest(&SHA256, format!("{} {realm} {id}", kind.name()).as_bytes());
    let mut first = [0; 16];
    first.copy_from_slice(hash.as_ref().split_at(16).0);
    RateKey(u128::from_be_bytes(first))
}

impl ClientCall {
    /// Records the authenticated client. Only then does the call count towards a rate limit.
    pub fn set_authenticated_client(&self, realm: &Realm, client: &AuthenticatedClient, now: Timestamp) {
        let limit = match client.record().requests_per_minute {
            0 => realm.client_requests_per_minute,
            client_limit => client_limit,
        };
        // Setting it again changes nothing: it is always the same client.
        let _ = self.rate_limit.0.set(limit);
        if let Some(secret_use) = client.secret_use(now) {
            let _ = self.secret_use.set(secret_use);
        }
    }
}

/// Returns the key under which requests are counted: the client ID, plus the IP address for clients without
/// credentials. Anyone can send such an ID, and could otherwise exhaust the limit for the client's other users.
fn caller_key(context: &RequestContext, credentials: &Credentials) -> String {
    let id = &credentials.client_id;
    match context.client_ip().filter(|_| credentials.is_id_only()) {
        Some(ip) => format!("{id} {}", SourceAddress::from_ip(ip)),
        None => id.clone(),
    }
}

impl Services {
    /// Checks that the client may make another request.
    pub(crate) fn check_client_rate(
        &self,
        context: &RequestContext,
        realm: &RealmId,
        credentials: &Credentials,
    ) -> Result<(), RateLimitError> {
        self.check_rate(RateLimitKind::Client, realm, || caller_key(context, credentials))
    }

    /// Checks that another token may be issued for a user.
    ///
    /// # Errors
    /// See [`RateLimitError`].
    pub fn check_user_token_rate(&self, realm: &RealmId, id: UserId) -> Result<(), RateLimitError> {
        self.check_rate(RateLimitKind::User, realm, || id.to_string())
    }

    fn check_rate(
        &self,
        kind: RateLimitKind,
        realm: &RealmId,
        id: impl FnOnce() -> String,
    ) -> Result<(), RateLimitError> {
        if self.rate_limiter.is_empty() {
            return Ok(());
        }
        let Some(wait) = self.rate_limiter.retry_after(build_rate_key(kind, realm, &id())) else { return Ok(()) };
        self.metrics.record_rate_limited(kind.name());
        Err(RateLimitError { kind, seconds: to_retry_seconds(wait) })
    }

    fn count_towards_rate(&self, kind: RateLimitKind, realm: &RealmId, id: impl FnOnce() -> String, limit: u32) {
        if limit != 0 || !self.rate_limiter.is_empty() {
            self.rate_limiter.record(build_rate_key(kind, realm, &id()), limit);
        }
    }

    /// Counts a call towards its client's rate limit, if the client has authenticated.
    ///
    /// Also notes the use of the client's secret.
    pub fn count_client_request(&self, call: &ClientCall) {
        if let Some(secret_use) = call.secret_use.get() {
            self.secret_uses.record(&call.realm.key, &call.credentials.client_id, *secret_use);
        }
        if let Some(limit) = call.rate_limit.0.get() {
            self.count_towards_rate(
                RateLimitKind::Client,
                &call.realm.key,
                || caller_key(&call.context, &call.credentials),
                *limit,
            );
        }
    }

    /// Counts a token issued for a user.
    pub fn count_token(&self, call: &ClientCall, id: UserId) {
        self.count_towards_rate(
            RateLimitKind::User,
            &call.realm.key,
            || id.to_string(),
            call.realm.row.person_tokens_per_minute,
        );
    }
}

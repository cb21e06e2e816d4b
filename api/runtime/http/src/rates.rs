//! Per-minute rate limits on a client's requests and on the tokens issued for a user. Realms configure them; by default
//! there is no limit.

use aws_lc_rs::digest::{SHA256, digest};
use woad_admission::{RateKey, Source};
use woad_identity::client::Client;
use woad_identity::realm::Realm;
use woad_identity::{RealmId, UserId};

use crate::call::ClientCall;
use crate::context::RequestContext;
use crate::counted::{Counted, TooMany};
use crate::credentials::Credentials;
use crate::guarded::seconds;
use crate::services::Services;

/// Derives the counter key, which is the same on every node.
fn key(of: Counted, realm: &RealmId, id: &str) -> RateKey {
    let hash = digest(&SHA256, format!("{} {realm} {id}", of.name()).as_bytes());
    let mut first = [0; 16];
    first.copy_from_slice(hash.as_ref().split_at(16).0);
    RateKey(u128::from_be_bytes(first))
}

impl ClientCall {
    /// Records the authenticated client. Only then does the call count towards a rate limit.
    pub fn is_of(&self, realm: &Realm, client: &Client) {
        let limit = match client.requests_per_minute {
            0 => realm.client_requests_per_minute,
            own => own,
        };
        // Setting it again changes nothing: it is always the same client.
        let _ = self.rate.0.set(limit);
    }
}

/// Returns the key under which requests are counted: the client ID, plus the IP address for clients without
/// credentials. Anyone can send such an ID, and could otherwise exhaust the limit for the client's other users.
fn caller(context: &RequestContext, credentials: &Credentials) -> String {
    let id = &credentials.client_id;
    match context.client().filter(|_| credentials.prove_nothing()) {
        Some(address) => format!("{id} {}", Source::of(address)),
        None => id.clone(),
    }
}

impl Services {
    /// Checks that the client may make another request.
    pub(crate) fn client_may_call(
        &self,
        context: &RequestContext,
        realm: &RealmId,
        credentials: &Credentials,
    ) -> Result<(), TooMany> {
        self.within(Counted::Client, realm, || caller(context, credentials))
    }

    /// Checks that another token may be issued for a user.
    ///
    /// # Errors
    /// See [`TooMany`].
    pub fn person_may_have_token(&self, realm: &RealmId, id: UserId) -> Result<(), TooMany> {
        self.within(Counted::Person, realm, || id.to_string())
    }

    fn within(&self, of: Counted, realm: &RealmId, id: impl FnOnce() -> String) -> Result<(), TooMany> {
        if self.rates.is_idle() {
            return Ok(());
        }
        let Some(wait) = self.rates.wait(key(of, realm, &id())) else { return Ok(()) };
        self.metrics.too_many(of.name());
        Err(TooMany { of, seconds: seconds(wait) })
    }

    fn count(&self, of: Counted, realm: &RealmId, id: impl FnOnce() -> String, limit: u32) {
        if limit != 0 || !self.rates.is_idle() {
            self.rates.count(key(of, realm, &id()), limit);
        }
    }

    /// Counts a call, if its client has authenticated.
    pub fn count_call(&self, call: &ClientCall) {
        if let Some(limit) = call.rate.0.get() {
            self.count(Counted::Client, &call.realm.key, || caller(&call.context, &call.credentials), *limit);
        }
    }

    /// Counts a token issued for a user.
    pub fn count_token(&self, call: &ClientCall, id: UserId) {
        self.count(Counted::Person, &call.realm.key, || id.to_string(), call.realm.row.person_tokens_per_minute);
    }
}

//! How many requests a client may make in a minute, and how many tokens about one person may be issued. Realms say so; without a
//! word there is no limit.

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

/// The same at every node.
fn key(of: Counted, realm: &RealmId, id: &str) -> RateKey {
    let hash = digest(&SHA256, format!("{} {realm} {id}", of.name()).as_bytes());
    let mut first = [0; 16];
    first.copy_from_slice(hash.as_ref().split_at(16).0);
    RateKey(u128::from_be_bytes(first))
}

impl ClientCall {
    /// Notes whose call this is: only then it counts.
    pub fn is_of(&self, realm: &Realm, client: &Client) {
        let limit = match client.requests_per_minute {
            0 => realm.client_requests_per_minute,
            own => own,
        };
        // The same client, however often it is looked at.
        let _ = self.rate.0.set(limit);
    }
}

/// The key by which requests are counted: the client's id, and for clients that prove nothing the address as well. Everybody can
/// send such an id, and would otherwise use up the requests of the client's other users.
fn caller(context: &RequestContext, credentials: &Credentials) -> String {
    let id = &credentials.client_id;
    match context.client().filter(|_| credentials.prove_nothing()) {
        Some(address) => format!("{id} {}", Source::of(address)),
        None => id.clone(),
    }
}

impl Services {
    /// Whether a client may make a further request.
    pub(crate) fn client_may_call(
        &self,
        context: &RequestContext,
        realm: &RealmId,
        credentials: &Credentials,
    ) -> Result<(), TooMany> {
        self.within(Counted::Client, realm, || caller(context, credentials))
    }

    /// Whether there may be a further token about a person.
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

    /// Counts a call, if its client has proved who it is.
    pub fn count_call(&self, call: &ClientCall) {
        if let Some(limit) = call.rate.0.get() {
            self.count(Counted::Client, &call.realm.key, || caller(&call.context, &call.credentials), *limit);
        }
    }

    /// Counts a token about a person.
    pub fn count_token(&self, call: &ClientCall, id: UserId) {
        self.count(Counted::Person, &call.realm.key, || id.to_string(), call.realm.row.person_tokens_per_minute);
    }
}

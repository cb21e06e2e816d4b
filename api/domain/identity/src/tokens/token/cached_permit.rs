//! Reuses the decision on a client's own token for its next requests (ADR 88).

use std::sync::Arc;

use raft_store_core::{AbortError, StoredRecord, View};

use super::access_token::{PreparedToken, issue_at};
use super::issuance_decision::{IssuePoint, IssueTokenRequest, TokenPermit, decide_at};
use super::issuance_error::IssueTokenError;
use super::subject::TokenSubject;
use crate::query_cache::{CachedResult, QueryCache, size};
use crate::realms::realm::Realms;
use crate::tokens::keys::Signer;
use crate::tokens::scope::Scope;

/// Only the permit for a client's own token is cached, which has no user and no roles.
impl CachedResult for TokenPermit {
    fn estimated_bytes(&self) -> usize {
        let names = [self.issuer.as_str(), self.client.as_str()].into_iter();
        let audiences = self.audience.values().iter().map(String::as_str);
        size::of_strings(names.chain(audiences).chain(self.scopes.iter().map(Scope::as_str)))
            + self.custom_claims.estimated_bytes()
    }
}

/// A permit that may have been computed for an earlier request, with the time and revision of the current one.
#[derive(Debug)]
pub struct CachedPermit {
    /// Its own issue point is that of the request for which it was computed, so it must not be exposed.
    permit: Arc<TokenPermit>,
    issue_point: IssuePoint,
}

impl CachedPermit {
    /// Decides like [`decide`](super::decide()). Only the decision on a client's own token is cached, and only if no
    /// hook has answered. `realm` and the client must come from this view.
    ///
    /// # Errors
    /// Inner error: see [`IssueTokenError`]. Outer error: when storage fails.
    pub fn decide(
        view: &View<'_>,
        cache: &QueryCache,
        realm: &StoredRecord<Realms>,
        request: &IssueTokenRequest<'_>,
    ) -> Result<Result<Self, IssueTokenError>, AbortError> {
        let IssueTokenRequest { client, subject, grant_type, scopes, audience, expires_in } = request;
        let issue_point = IssuePoint::of(view);
        let permit = if *subject == TokenSubject::Client && client.hook_answers().is_empty() {
            let credentials = (&client.stored().key, client.method().name(), client.possession());
            cache.get_or_run(view, (credentials, grant_type.name(), scopes, audience, expires_in), |view| {
                view.depend_on(realm)?;
                view.depend_on(client.stored())?;
                decide_at(view, realm, request, issue_point)
            })?
        } else {
            decide_at(view, realm, request, issue_point)?.map(Arc::new)
        };
        Ok(permit.map(|permit| Self { permit, issue_point }))
    }

    /// Prepares the token like [`issue`](super::issue()), for a request that writes nothing.
    ///
    /// # Errors
    /// As [`issue`](super::issue()).
    pub fn issue(&self, signer: &Signer, random: [u8; 16]) -> Result<PreparedToken, IssueTokenError> {
        issue_at(&self.permit, signer, random, self.issue_point)
    }
}

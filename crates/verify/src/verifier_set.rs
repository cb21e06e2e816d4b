//! Validates the tokens of several issuers.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::SystemTime;

use tokio::task::JoinSet;

use crate::jws;
use crate::proof::Request;
use crate::realm_state::NotRead;
use crate::refused::Refused;
use crate::token::Token;
use crate::verifier::{Verifier, split_authorization};

/// Two verifiers of a [`VerifierSet`] have the same issuer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the issuer \"{0}\" has two verifiers: use one verifier with all of its audiences")]
pub struct DuplicateIssuerError(String);

/// Passes each request to the [`Verifier`] whose issuer is exactly the token's `iss`. Clones share the verifiers.
///
/// Any issuer can issue any subject, group or path, so decide on access by [`Token::issuer`] as well.
#[derive(Clone, Debug)]
pub struct VerifierSet(Arc<BTreeMap<String, Verifier>>);

impl VerifierSet {
    /// Creates a set in which each verifier keeps its own settings, keys and revocations.
    ///
    /// # Errors
    /// When two verifiers have the same issuer.
    pub fn new(verifiers: impl IntoIterator<Item = Verifier>) -> Result<Self, DuplicateIssuerError> {
        let mut by_issuer = BTreeMap::new();
        for verifier in verifiers {
            if let Some(duplicate) = by_issuer.insert(verifier.issuer().to_owned(), verifier) {
                return Err(DuplicateIssuerError(duplicate.issuer().to_owned()));
            }
        }
        Ok(Self(Arc::new(by_issuer)))
    }

    /// Refreshes all verifiers concurrently, and returns the errors by issuer.
    #[must_use = "the result lists the issuers that were not refreshed"]
    pub async fn refresh(&self) -> BTreeMap<String, NotRead> {
        let refresh = |verifier: Verifier| async move {
            verifier.refresh().await.err().map(|error| (verifier.issuer().to_owned(), error))
        };
        let tasks: JoinSet<_> = self.0.values().cloned().map(refresh).collect();
        tasks.join_all().await.into_iter().flatten().collect()
    }

    /// Runs [`Verifier::keep_fresh`] in a task for each issuer, so that a slow issuer delays no other. Dropping the
    /// future stops the tasks.
    pub async fn keep_fresh(self) {
        let tasks: JoinSet<_> = self.0.values().cloned().map(Verifier::keep_fresh).collect();
        tasks.join_all().await;
    }

    /// Validates a request and returns its token. This makes no network calls.
    ///
    /// # Errors
    /// See [`Refused`]. A token of an unknown issuer is [`Refused::Invalid`].
    pub fn check(&self, request: &Request<'_>) -> Result<Token, Refused> {
        self.check_at(request, SystemTime::now())
    }

    /// Like [`Self::check`], but at the given time.
    ///
    /// # Errors
    /// See [`Self::check`].
    pub fn check_at(&self, request: &Request<'_>, now: SystemTime) -> Result<Token, Refused> {
        let (_, text) = split_authorization(request.authorization)?;
        let verifier = jws::parse_unverified_issuer(text).and_then(|issuer| self.0.get(&issuer));
        verifier.ok_or(Refused::Invalid)?.check_at(request, now)
    }
}

//! Throttles failed authentication. Failures are counted per subject and IP address, and those for unknown subjects per
//! IP address only. Above the limit, credentials are rejected without being checked, except those that were recently
//! valid.

use std::time::Duration;

use raft_store_core::{Freshness, StoredRecord};
use woad_admission::{CredentialHash, SourceAddress, Throttle, ThrottledError};

use woad_identity::clients::client;
use woad_identity::realms::realm::Realms;

use crate::context::RequestContext;
use crate::error::HttpRequestError;
use crate::services::Services;

impl Services {
    /// Checks the throttle, and must be called before a credential is verified. The request's outcome is then counted
    /// against the client's IP address. A client on a Unix socket has no IP address, and is not throttled.
    ///
    /// # Errors
    /// [`HttpRequestError::Throttled`].
    pub fn check_throttle(
        &self,
        context: &RequestContext,
        subject: &str,
        secret: &str,
    ) -> Result<(), HttpRequestError> {
        self.check_credential_throttle(context, subject.as_bytes(), |throttle| {
            throttle.hash_credential(subject.as_bytes(), secret.as_bytes())
        })
    }

    /// Checks the throttle for a client secret. A client that exists in this realm is not rejected because of other
    /// callers' failures at its IP address.
    pub(crate) async fn check_client_throttle(
        &self,
        context: &RequestContext,
        realm: &StoredRecord<Realms>,
        id: &str,
        secret: &str,
    ) -> Result<(), HttpRequestError> {
        let hash_credential = |throttle: &Throttle| throttle.hash_credential(id.as_bytes(), secret.as_bytes());
        match self.admit_attempt(context, id.as_bytes(), hash_credential) {
            Err(throttled) if throttled.unknown_principals_only => {
                // Boxed, so that this future does not enlarge the futures of all other requests.
                let request = context.store_request();
                let client_exists = Box::pin(self.store.view(&request, Freshness::Local, |view| {
                    Ok(client::load_auth_method(view, &realm.key, id)?.is_some())
                }));
                if client_exists.await.is_ok_and(|candidate| candidate.value) {
                    Ok(())
                } else {
                    Err(self.reject_throttled(throttled))
                }
            }
            admitted => admitted.map_err(|throttled| self.reject_throttled(throttled)),
        }
    }

    /// Checks the throttle for a binary credential.
    pub(crate) fn check_credential_throttle(
        &self,
        context: &RequestContext,
        subject: &[u8],
        credential: impl FnOnce(&Throttle) -> CredentialHash,
    ) -> Result<(), HttpRequestError> {
        self.admit_attempt(context, subject, credential).map_err(|throttled| self.reject_throttled(throttled))
    }

    fn reject_throttled(&self, throttled: ThrottledError) -> HttpRequestError {
        self.metrics.record_throttled();
        HttpRequestError::Throttled { seconds: to_retry_seconds(throttled.retry_after) }
    }

    fn admit_attempt(
        &self,
        context: &RequestContext,
        subject: &[u8],
        credential: impl FnOnce(&Throttle) -> CredentialHash,
    ) -> Result<(), ThrottledError> {
        let Some(ip) = context.client_ip() else { return Ok(()) };
        let source = SourceAddress::from_ip(ip);
        let subject_key = self.throttle.hash_principal(subject);
        let credential = credential(&self.throttle);
        let admitted = self.throttle.admit(source, subject_key, credential);
        if admitted.is_err_and(|throttled| !throttled.unknown_principals_only) {
            return admitted;
        }
        context.auth_attempt.begin(&self.throttle, source, subject_key, credential);
        admitted
    }
}

/// Returns the value of `Retry-After`: whole seconds, rounded up.
pub(crate) fn to_retry_seconds(wait: Duration) -> u64 {
    wait.as_secs().saturating_add(u64::from(wait.subsec_nanos() > 0)).max(1)
}

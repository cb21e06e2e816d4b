//! Throttles failed authentication. Failures are counted per subject and IP address, and those for unknown subjects per
//! IP address only. Above the limit, credentials are rejected without being checked, except those that were recently
//! valid.

use std::time::Duration;

use raft_store_core::{Freshness, Stored};
use woad_admission::{Credential, Source, Throttle, Throttled};

use woad_identity::client;
use woad_identity::realm::Realms;

use crate::context::RequestContext;
use crate::error::RequestRejected;
use crate::services::Services;

impl Services {
    /// Checks the throttle, and must be called before a credential is verified. The request's outcome is then counted
    /// against the client's IP address. A client on a Unix socket has none, and is not throttled.
    ///
    /// # Errors
    /// [`RequestRejected::Throttled`].
    pub fn guard(&self, context: &RequestContext, who: &str, secret: &str) -> Result<(), RequestRejected> {
        self.guard_credential(context, who.as_bytes(), |throttle| {
            throttle.credential(who.as_bytes(), secret.as_bytes())
        })
    }

    /// Checks the throttle for a client secret. A client that exists in this realm is not rejected because of other
    /// callers' failures at its IP address.
    pub(crate) async fn guard_client(
        &self,
        context: &RequestContext,
        realm: &Stored<Realms>,
        id: &str,
        secret: &str,
    ) -> Result<(), RequestRejected> {
        let credential = |throttle: &Throttle| throttle.credential(id.as_bytes(), secret.as_bytes());
        match self.admitted(context, id.as_bytes(), credential) {
            Err(throttled) if throttled.unless_known => {
                // Boxed, so that this future does not enlarge the futures of all other requests.
                let request = context.request();
                let known =
                    Box::pin(self.store.view(&request, Freshness::Local, |view| {
                        Ok(client::registered(view, &realm.key, id)?.is_some())
                    }));
                if known.await.is_ok_and(|known| known.answer) { Ok(()) } else { Err(self.refuse(throttled)) }
            }
            admitted => admitted.map_err(|throttled| self.refuse(throttled)),
        }
    }

    /// Checks the throttle for a binary credential.
    pub(crate) fn guard_credential(
        &self,
        context: &RequestContext,
        who: &[u8],
        credential: impl FnOnce(&Throttle) -> Credential,
    ) -> Result<(), RequestRejected> {
        self.admitted(context, who, credential).map_err(|throttled| self.refuse(throttled))
    }

    fn refuse(&self, throttled: Throttled) -> RequestRejected {
        self.metrics.throttled();
        RequestRejected::Throttled { seconds: seconds(throttled.wait) }
    }

    fn admitted(
        &self,
        context: &RequestContext,
        who: &[u8],
        credential: impl FnOnce(&Throttle) -> Credential,
    ) -> Result<(), Throttled> {
        let Some(address) = context.client() else { return Ok(()) };
        let source = Source::of(address);
        let (named, credential) = (self.throttle.named(who), credential(&self.throttle));
        let admitted = self.throttle.admit(source, named, credential);
        if admitted.is_err_and(|throttled| !throttled.unless_known) {
            return admitted;
        }
        context.presented.begin(&self.throttle, source, named, credential);
        admitted
    }
}

/// Returns the value of `Retry-After`: whole seconds, rounded up.
pub(crate) fn seconds(wait: Duration) -> u64 {
    wait.as_secs().saturating_add(u64::from(wait.subsec_nanos() > 0)).max(1)
}

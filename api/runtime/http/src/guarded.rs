//! Counts wrong credentials by whom they are for and the address that they came from; those for names that nobody has by the
//! address alone. Beyond a limit, such credentials are refused without a check, except those that were right lately.

use std::time::Duration;

use raft_store_core::{Freshness, Stored};
use woad_admission::{Credential, Source, Throttle, Throttled};

use woad_identity::client;
use woad_identity::realm::Realms;

use crate::context::RequestContext;
use crate::error::RequestRejected;
use crate::services::Services;

impl Services {
    /// Must be called before a credential is checked. The outcome of the request is then counted for the client's
    /// address; a client on a Unix socket has none, and is not limited.
    ///
    /// # Errors
    /// [`RequestRejected::Throttled`].
    pub fn guard(&self, context: &RequestContext, who: &str, secret: &str) -> Result<(), RequestRejected> {
        self.guard_credential(context, who.as_bytes(), |throttle| {
            throttle.credential(who.as_bytes(), secret.as_bytes())
        })
    }

    /// The same for a client's secret. A client that this realm has is not refused for what others at its address did.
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
                // On the heap, so that other requests don't have to have room for it.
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

    /// The same for a credential that is no text.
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

/// The value of `Retry-After`: whole seconds, rounded up.
pub(crate) fn seconds(wait: Duration) -> u64 {
    wait.as_secs().saturating_add(u64::from(wait.subsec_nanos() > 0)).max(1)
}

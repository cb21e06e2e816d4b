//! Resolves the parts of client authentication that lie outside the store: the keys at the client's `jwks_uri`, and the
//! validation of its certificate.
//!
//! This happens before the operation starts. The operation then authenticates the client within its own view or
//! transaction.

use raft_store_core::{Freshness, Read as _, Stored, View};
use woad_identity::ClientId;
use woad_identity::client::{
    self, Assertion, AuthMethod, ClientCertificate, FetchedKeys, KeySet, Registered, RequestObject,
};
use woad_identity::realm::Realms;

use crate::certificates::NoCertificate;
use crate::context::RequestContext;
use crate::credentials::{Credentials, KeyProof};
use crate::services::Services;

/// Completes a client's proof with its published keys or its validated certificate.
pub(crate) struct Completing<'a> {
    pub(crate) services: &'a Services,
    pub(crate) context: &'a RequestContext,
    pub(crate) realm: &'a Stored<Realms>,
}

impl Services {
    /// Completes the proof of a client that was registered after its request arrived.
    pub async fn complete_proof(
        &self,
        context: &RequestContext,
        realm: &Stored<Realms>,
        credentials: &mut Credentials,
    ) {
        Completing { services: self, context, realm }.complete(credentials).await;
    }

    /// Returns the keys at the `jwks_uri` of a request object's client, or `None` if it has none or they cannot be
    /// fetched.
    pub async fn keys_for_request(
        &self,
        context: &RequestContext,
        realm: &Stored<Realms>,
        object: &RequestObject,
    ) -> Option<FetchedKeys> {
        let completing = Completing { services: self, context, realm };
        let uri = completing.registered(object.client_id(), |_| true).await?.jwks_uri?;
        completing.fetched(object.client_id(), &uri, |keys| object.is_signed_by(keys)).await
    }
}

impl Completing<'_> {
    /// Adds the keys or certificate that the client's authentication method needs. If they are unavailable, the proof
    /// is left incomplete and authentication will fail.
    pub(crate) async fn complete(&self, credentials: &mut Credentials) {
        let certificate = credentials.secret.is_none() && self.context.chain.is_some();
        if credentials.work_once() || certificate {
            // Boxed, so that this future does not enlarge the futures of all other requests.
            Box::pin(self.look_up(credentials)).await;
        }
    }

    async fn look_up(&self, credentials: &mut Credentials) {
        let id = credentials.client_id.clone();
        match credentials.proof.as_deref_mut() {
            Some(KeyProof::Assertion(assertion, fetched)) => *fetched = self.keys_for(&id, assertion).await,
            _ => credentials.proof = self.certificate(&id).await.map(Box::new),
        }
    }

    /// Looks up the client's authentication settings. A quorum is consulted only if this replica has no such client
    /// with an `expected` method, so that a client created or changed through another replica is found immediately.
    async fn registered(&self, id: &str, expected: impl Fn(AuthMethod) -> bool) -> Option<Registered> {
        let request = self.context.request();
        for fresh in [Freshness::Local, Freshness::Linearizable] {
            let look = |view: &View<'_>| client::registered(view, &self.realm.key, id);
            let found = self.services.store.view(&request, fresh, look).await.ok().and_then(|found| found.answer);
            if let Some(found) = found.filter(|found| expected(found.method)) {
                return Some(found);
            }
        }
        None
    }

    async fn keys_for(&self, id: &str, assertion: &Assertion) -> Option<FetchedKeys> {
        let method = assertion.alg().method();
        if method != AuthMethod::PrivateKeyJwt {
            return None;
        }
        let registered = self.registered(id, |registered| registered == method).await?;
        let uri = registered.jwks_uri?;
        let request = self.context.request();
        let now = self.services.store.view(&request, Freshness::Local, |view| Ok(view.now())).await.ok()?.answer;
        // An assertion that is invalid anyway must not trigger an outgoing request.
        assertion.check(&self.realm.row.issuer, now).ok()?;
        self.fetched(id, &uri, |keys| assertion.is_signed_by(keys)).await
    }

    async fn fetched(&self, id: &str, uri: &str, fits: impl Fn(&KeySet) -> bool) -> Option<FetchedKeys> {
        let client = (self.realm.key.clone(), ClientId::parse(id).ok()?);
        match self.services.client_keys.fitting(client, uri, fits).await {
            Ok(keys) => Some(keys),
            Err(error) => {
                tracing::warn!(client_id = id, uri, %error, "cannot fetch a client's keys");
                None
            }
        }
    }

    /// Returns the connection's certificate as a proof, if the client authenticates with a certificate.
    async fn certificate(&self, id: &str) -> Option<KeyProof> {
        let registered = self.registered(id, AuthMethod::needs_certificate).await?;
        if registered.method == AuthMethod::SelfSignedTlsClientAuth {
            let own = ClientCertificate::own(self.context.chain.own()?)?;
            let fetched = match &registered.jwks_uri {
                Some(uri) => self.fetched(id, uri, |keys| own.is_among(keys)).await,
                None => None,
            };
            return Some(KeyProof::Certificate(own, fetched));
        }
        let refused = |why: &dyn std::fmt::Display| tracing::info!(client_id = id, %why, "client certificate rejected");
        match self.services.host_certificate_of(self.context) {
            // The holder of a delegated proxy certificate is not the service itself.
            Ok(presented) if presented.proxies > 0 => refused(&"proxy certificates are not accepted"),
            Ok(presented) => {
                return ClientCertificate::vouched(&presented.certificate)
                    .map(|certificate| KeyProof::Certificate(certificate, None));
            }
            Err(NoCertificate::Refused(fault)) => refused(&fault),
            Err(throttled @ NoCertificate::Throttled { .. }) => refused(&throttled),
        }
        None
    }
}

//! What a client's proof rests on outside of the store: the keys at its `jwks_uri`, and the judgement over its certificate.
//!
//! It is brought along before the operation begins, which then judges the client within its own view or transaction.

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

/// A client's proof to be completed.
pub(crate) struct Completing<'a> {
    pub(crate) services: &'a Services,
    pub(crate) context: &'a RequestContext,
    pub(crate) realm: &'a Stored<Realms>,
}

impl Services {
    /// Completes the proof of a client that was registered after its request came.
    pub async fn complete_proof(
        &self,
        context: &RequestContext,
        realm: &Stored<Realms>,
        credentials: &mut Credentials,
    ) {
        Completing { services: self, context, realm }.complete(credentials).await;
    }

    /// The keys at the `jwks_uri` of the client that a request object names; `None`: it has none, or they can't be fetched.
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
    /// Adds what the client's method needs. Where that can't be had, the proof stays as it is, and will not do.
    pub(crate) async fn complete(&self, credentials: &mut Credentials) {
        let certificate = credentials.secret.is_none() && self.context.chain.is_some();
        if credentials.work_once() || certificate {
            // On the heap, so that other requests don't have to have room for it.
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

    /// How the client authenticates. A quorum is asked only if this replica does not know it as one that does so by
    /// `method`, so that a client that was made or changed through another replica is found at once.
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
        // What is of no use to anybody leads to no request.
        assertion.check(&self.realm.row.issuer, now).ok()?;
        self.fetched(id, &uri, |keys| assertion.is_signed_by(keys)).await
    }

    async fn fetched(&self, id: &str, uri: &str, fits: impl Fn(&KeySet) -> bool) -> Option<FetchedKeys> {
        let client = (self.realm.key.clone(), ClientId::parse(id).ok()?);
        match self.services.client_keys.fitting(client, uri, fits).await {
            Ok(keys) => Some(keys),
            Err(error) => {
                tracing::warn!(client_id = id, uri, %error, "a client's keys can't be fetched");
                None
            }
        }
    }

    /// The connection's certificate, if the client is one that has one.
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
        let refused = |why: &dyn std::fmt::Display| tracing::info!(client_id = id, %why, "client certificate refused");
        match self.services.host_certificate_of(self.context) {
            // Whoever was lent a proxy is not the service itself.
            Ok(presented) if presented.proxies > 0 => refused(&"a proxy certificate"),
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

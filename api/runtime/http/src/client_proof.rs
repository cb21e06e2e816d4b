//! Resolves the parts of client authentication that lie outside the store: the keys at the client's `jwks_uri`, and the
//! validation of its certificate.
//!
//! This happens before the operation starts. The operation then authenticates the client within its own view or
//! transaction.

use raft_store_core::{Freshness, Read as _, StoredRecord, View};
use woad_identity::ClientId;
use woad_identity::clients::client::{
    self, Assertion, AuthMethod, ClientCertificate, FetchedKeys, KeySet, RegisteredAuthMethod, RequestObject,
};
use woad_identity::clients::workload::{IssuerKeySource, WorkloadToken};
use woad_identity::realms::realm::Realms;

use crate::certificates::CertificateAuthError;
use crate::context::RequestContext;
use crate::credentials::{Credentials, KeyProof};
use crate::services::Services;

/// Completes a client's proof with its published keys or its validated certificate.
pub(crate) struct ProofResolver<'a> {
    pub(crate) services: &'a Services,
    pub(crate) context: &'a RequestContext,
    pub(crate) realm: &'a StoredRecord<Realms>,
}

impl Services {
    /// Completes the proof of a client that was registered after its request arrived.
    pub async fn complete_proof(
        &self,
        context: &RequestContext,
        realm: &StoredRecord<Realms>,
        credentials: &mut Credentials,
    ) {
        ProofResolver { services: self, context, realm }.complete(credentials).await;
    }

    /// Returns the keys at the `jwks_uri` of a request object's client, or `None` if it has none or they cannot be
    /// fetched.
    pub async fn fetch_request_object_keys(
        &self,
        context: &RequestContext,
        realm: &StoredRecord<Realms>,
        object: &RequestObject,
    ) -> Option<FetchedKeys> {
        let resolver = ProofResolver { services: self, context, realm };
        let uri = resolver.find_registered(object.client_id(), |_| true).await?.jwks_uri?;
        resolver.fetch_keys(object.client_id(), &uri, |keys| object.is_signed_by(keys)).await
    }
}

impl ProofResolver<'_> {
    /// Adds the keys or certificate that the client's authentication method needs. If they are unavailable, the proof
    /// is left incomplete and authentication will fail.
    pub(crate) async fn complete(&self, credentials: &mut Credentials) {
        let certificate = credentials.secret.is_none() && self.context.cert_chain.is_present();
        if credentials.has_assertion() || certificate {
            // Boxed, so that this future does not enlarge the futures of all other requests.
            Box::pin(self.resolve(credentials)).await;
        }
    }

    async fn resolve(&self, credentials: &mut Credentials) {
        let id = credentials.client_id.clone();
        match credentials.proof.as_deref_mut() {
            Some(KeyProof::Assertion(assertion, fetched)) => *fetched = self.fetch_assertion_keys(&id, assertion).await,
            Some(KeyProof::Workload(token, fetched)) => *fetched = self.fetch_workload_keys(&id, token).await,
            _ => credentials.proof = self.resolve_certificate(&id).await.map(Box::new),
        }
    }

    /// Looks up the client's authentication settings. A quorum is consulted only if this replica has no such client
    /// with an `expected` method, so that a client created or changed through another replica is found immediately.
    async fn find_registered(&self, id: &str, expected: impl Fn(AuthMethod) -> bool) -> Option<RegisteredAuthMethod> {
        let request = self.context.store_request();
        for freshness in [Freshness::Local, Freshness::Linearizable] {
            let lookup = |view: &View<'_>| client::load_auth_method(view, &self.realm.key, id);
            let found = self.services.store.view(&request, freshness, lookup).await.ok().and_then(|found| found.value);
            if let Some(found) = found.filter(|found| expected(found.method)) {
                return Some(found);
            }
        }
        None
    }

    async fn fetch_assertion_keys(&self, id: &str, assertion: &Assertion) -> Option<FetchedKeys> {
        let method = assertion.alg().method();
        if method != AuthMethod::PrivateKeyJwt {
            return None;
        }
        let registered = self.find_registered(id, |registered| registered == method).await?;
        let uri = registered.jwks_uri?;
        let request = self.context.store_request();
        let now = self.services.store.view(&request, Freshness::Local, |view| Ok(view.now())).await.ok()?.value;
        // An assertion that is invalid anyway must not trigger an outgoing request.
        assertion.validate(assertion.select_issuer(&self.realm.row, now), now).ok()?;
        self.fetch_keys(id, &uri, |keys| assertion.is_signed_by(keys)).await
    }

    /// Returns the published keys of the client's workload issuer. The URL comes from the issuer's record.
    async fn fetch_workload_keys(&self, id: &str, token: &WorkloadToken) -> Option<FetchedKeys> {
        let id = ClientId::parse(id).ok()?;
        let request = self.context.store_request();
        for freshness in [Freshness::Local, Freshness::Linearizable] {
            let lookup = |view: &View<'_>| token.find_key_source(view, &self.realm.key, &id);
            let issuer = match self.services.store.view(&request, freshness, lookup).await.ok()?.value {
                Some(IssuerKeySource::Discovery(issuer)) => issuer,
                Some(IssuerKeySource::Stored) => return None,
                None => continue,
            };
            let keys = self.services.client_keys.find_issuer_keys(&issuer, |keys| token.is_signed_by(keys)).await;
            return keys
                .inspect_err(|error| tracing::warn!(issuer, %error, "cannot fetch a workload issuer's keys"))
                .ok();
        }
        None
    }

    async fn fetch_keys(&self, id: &str, uri: &str, is_match: impl Fn(&KeySet) -> bool) -> Option<FetchedKeys> {
        let client = (self.realm.key.clone(), ClientId::parse(id).ok()?);
        match self.services.client_keys.find_matching(client, uri, is_match).await {
            Ok(keys) => Some(keys),
            Err(error) => {
                tracing::warn!(client_id = id, uri, %error, "cannot fetch a client's keys");
                None
            }
        }
    }

    /// Returns the connection's certificate as a proof, if the client authenticates with a certificate.
    async fn resolve_certificate(&self, id: &str) -> Option<KeyProof> {
        let registered = self.find_registered(id, AuthMethod::needs_certificate).await?;
        if registered.method == AuthMethod::SelfSignedTlsClientAuth {
            let leaf = ClientCertificate::from_self_signed(self.context.cert_chain.leaf()?)?;
            let fetched = match &registered.jwks_uri {
                Some(uri) => self.fetch_keys(id, uri, |keys| leaf.has_key_in(keys)).await,
                None => None,
            };
            return Some(KeyProof::Certificate(leaf, fetched));
        }
        let log_rejection = |reason: &dyn std::fmt::Display| {
            tracing::info!(client_id = id, why = %reason, "client certificate rejected");
        };
        match self.services.verify_host_certificate(self.context) {
            // The holder of a delegated proxy certificate is not the service itself.
            Ok(presented) if presented.proxy_count > 0 => log_rejection(&"proxy certificates are not accepted"),
            Ok(presented) => {
                return ClientCertificate::from_ca_issued(&presented.certificate)
                    .map(|certificate| KeyProof::Certificate(certificate, None));
            }
            Err(CertificateAuthError::Rejected(error)) => log_rejection(&error),
            Err(throttled @ CertificateAuthError::Throttled { .. }) => log_rejection(&throttled),
        }
        None
    }
}

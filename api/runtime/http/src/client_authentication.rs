//! The route requirements for requests with a client's credentials. They read the credentials and apply the throttle
//! and the rate limit. The operation then verifies the credentials in its own view or transaction.

use std::sync::{Arc, OnceLock};

use http::StatusCode;
use raft_store_core::{Freshness, StoreResponse, StoredRecord, Timestamp};
use woad_identity::authentication::hook::HookAnswers;
use woad_identity::clients::client::{self, GrantType, SecretUse};
use woad_identity::realms::realm::{HostName, Realm, Realms};
use woad_identity::tokens::sender_constraint::{DpopError, DpopProof, ProofOfPossession};

use crate::client_proof::ProofResolver;
use crate::context::RequestContext;
use crate::credentials::Credentials;
use crate::dpop;
use crate::error::{ErrorFormat, HttpRequestError, OAuthError, OAuthErrorCode};
use crate::form::Form;
use crate::host::{self, reject_unknown_realm};
use crate::incoming::{BodyError, IncomingRequest, Rejection};
use crate::rate_limit_error::ClientRateLimit;
use crate::route::{RequirementKind, RouteRequirement};
use crate::services::Services;

/// The throttle treats all assertions of a client as this single credential.
const ASSERTION_THROTTLE_KEY: &str = "client_assertion";

/// A form posted by a client with its credentials, which are not verified yet.
pub struct ClientCall {
    /// The request context.
    pub context: RequestContext,
    /// The realm for the request's host, as known to this replica. An operation reads it again in its own view.
    pub realm: Arc<StoredRecord<Realms>>,
    /// The client's credentials, as presented.
    pub credentials: Credentials,
    /// The request parameters.
    pub form: Form,
    /// The `DPoP` proof, if the request has that header. It is consumed together with the credentials.
    pub dpop_proof: Option<Box<Result<DpopProof, DpopError>>>,
    /// The answers that hooks have given to this request.
    pub hook_answers: HookAnswers,
    /// The request's host, if the realm has previous issuers.
    host: Option<HostName>,
    pub(crate) rate_limit: ClientRateLimit,
    /// Set when the operation has authenticated the client by a secret.
    pub(crate) secret_use: OnceLock<SecretUse>,
}

impl ClientCall {
    /// Returns whether the credentials or the proof are single-use, so that the operation must record their use.
    #[must_use]
    pub fn is_single_use(&self) -> bool {
        self.credentials.is_single_use() || self.dpop_proof.is_some()
    }

    /// Returns the proof of possession that the connection's client certificate provides.
    #[must_use]
    pub fn proof_of_possession(&self) -> ProofOfPossession {
        ProofOfPossession::from_client_certificate(self.context.cert_chain.leaf())
    }

    /// Returns the accepted issuer of `realm` that the client is configured with: the one in the `iss` parameter, or
    /// else the one at the request's host.
    #[must_use]
    pub fn requested_issuer<'a>(&self, realm: &'a Realm, now: Timestamp) -> &'a str {
        let named = realm.accepted_issuers(now).find(|issuer| self.form.get("iss") == Some(*issuer));
        named.or_else(|| self.host.as_ref().map(|host| realm.issuer_at(host, None, now))).unwrap_or(&realm.issuer)
    }

    async fn from_form_request(
        services: &Services,
        mut incoming: IncomingRequest,
        wrong_media_status: StatusCode,
    ) -> Result<Self, Rejection> {
        let realm = host::resolve_shared_realm(services, &incoming.context, &incoming.parts)
            .await
            .map_err(reject_unknown_realm)?;
        if incoming.parts.uri.query().is_some_and(|query| !query.is_empty()) {
            return Err(HttpRequestError::ForbiddenQuery.respond(ErrorFormat::OAuth).into());
        }
        let form = incoming.read_form().await.map_err(|error| match error {
            BodyError::Rejected(error @ HttpRequestError::UnsupportedMediaType) => {
                OAuthError::new(OAuthErrorCode::InvalidRequest, error.to_string())
                    .with_status(wrong_media_status)
                    .into()
            }
            BodyError::Rejected(rejection) => Rejection::from(rejection.respond(ErrorFormat::OAuth)),
            other => OAuthError::new(OAuthErrorCode::InvalidRequest, other.to_string()).into(),
        })?;
        let credentials = Credentials::from_request(&incoming.parts.headers, &form).map_err(OAuthError::from)?;
        Self::from_credentials(services, incoming, realm, credentials, form).await
    }

    async fn from_credentials(
        services: &Services,
        incoming: IncomingRequest,
        realm: Arc<StoredRecord<Realms>>,
        credentials: Credentials,
        form: Form,
    ) -> Result<Self, Rejection> {
        // Every assertion is different, so they share one key: a client that recently authenticated from this address
        // is still admitted.
        let presented = credentials.secret.as_deref().or(credentials.has_assertion().then_some(ASSERTION_THROTTLE_KEY));
        if let Some(secret) = presented {
            let admitted =
                services.check_client_throttle(&incoming.context, &realm, &credentials.client_id, secret).await;
            admitted.map_err(|rejection| reject_throttled(rejection, &form))?;
        }
        check_rate_limit(services, &incoming.context, &realm, &credentials, &form)?;
        let mut credentials = resolve_basic_ambiguity(services, &incoming.context, &realm, credentials).await;
        ProofResolver { services, context: &incoming.context, realm: &realm }.complete(&mut credentials).await;
        if credentials.has_certificate() {
            // Check again: the first check treated it as a client without credentials.
            check_rate_limit(services, &incoming.context, &realm, &credentials, &form)?;
        }
        let proof =
            dpop::has_header(&incoming.parts).then(|| Box::new(dpop::parse_proof(&incoming.parts, &realm.row, None)));
        Ok(Self {
            host: host::for_previous_issuers(&realm.row, &incoming.parts),
            context: incoming.context,
            realm,
            credentials,
            form,
            dpop_proof: proof,
            hook_answers: HookAnswers::default(),
            rate_limit: ClientRateLimit::default(),
            secret_use: OnceLock::new(),
        })
    }
}

impl<S: AsRef<Services> + Sync> RouteRequirement<S> for ClientCall {
    const KIND: RequirementKind = RequirementKind::ClientCredentials;

    async fn admit(state: &S, incoming: IncomingRequest) -> Result<Self, Rejection> {
        Self::from_form_request(state.as_ref(), incoming, HttpRequestError::UnsupportedMediaType.status()).await
    }
}

/// A [`ClientCall`] for the token endpoint, where a wrong media type results in 400 (RFC 6749 §5.2), not 415.
pub struct TokenCall(pub ClientCall);

impl<S: AsRef<Services> + Sync> RouteRequirement<S> for TokenCall {
    const KIND: RequirementKind = RequirementKind::ClientCredentials;

    async fn admit(state: &S, incoming: IncomingRequest) -> Result<Self, Rejection> {
        ClientCall::from_form_request(state.as_ref(), incoming, StatusCode::BAD_REQUEST).await.map(Self)
    }
}

/// A client's `GET` request, with its credentials in the `Authorization` header. The query takes the place of the form.
pub struct QueryCall(pub ClientCall);

impl<S: AsRef<Services> + Sync> RouteRequirement<S> for QueryCall {
    const KIND: RequirementKind = RequirementKind::ClientCredentials;

    async fn admit(state: &S, incoming: IncomingRequest) -> Result<Self, Rejection> {
        let realm = host::resolve_shared_realm(state.as_ref(), &incoming.context, &incoming.parts)
            .await
            .map_err(reject_unknown_realm)?;
        let query =
            incoming.query().map_err(|error| OAuthError::new(OAuthErrorCode::InvalidRequest, error.to_string()))?;
        let credentials =
            Credentials::from_request(&incoming.parts.headers, &Form::default()).map_err(OAuthError::from)?;
        ClientCall::from_credentials(state.as_ref(), incoming, realm, credentials, query).await.map(Self)
    }
}

/// Checks the client's rate limit. Device code polling is exempt, because a device gives up when it receives that
/// error.
fn check_rate_limit(
    services: &Services,
    context: &RequestContext,
    realm: &StoredRecord<Realms>,
    credentials: &Credentials,
    form: &Form,
) -> Result<(), OAuthError> {
    if form.get("grant_type") == Some(GrantType::DeviceCode.name()) {
        return Ok(());
    }
    Ok(services.check_client_rate(context, &realm.key, credentials)?)
}

/// Builds the response for a throttled request. A device gives up on any error that it does not know, even if only its
/// neighbours sent wrong secrets, so it gets `slow_down` instead (RFC 8628 §3.5).
fn reject_throttled(rejection: HttpRequestError, form: &Form) -> Rejection {
    if form.get("grant_type") == Some(GrantType::DeviceCode.name()) {
        return OAuthError::new(OAuthErrorCode::SlowDown, rejection.to_string()).into();
    }
    rejection.respond(ErrorFormat::OAuth).into()
}

/// Resolves a Basic header that can be read both decoded and literally. Chooses the reading that identifies a client
/// or, if both do, the one that authenticates it, and falls back to the first. A quorum is consulted only if this
/// replica's state has no match, so that a client created through another replica is found immediately. The operation
/// still authenticates the client.
async fn resolve_basic_ambiguity(
    services: &Services,
    context: &RequestContext,
    realm: &StoredRecord<Realms>,
    mut credentials: Credentials,
) -> Credentials {
    let Some(other) = credentials.undecoded_basic.take() else { return credentials };
    let id = (realm.key.clone(), other.client_id.clone());
    if let Some(use_literal) = services.basic_auth_is_undecoded.get(&id, services.store.applied()) {
        return if use_literal { *other } else { credentials };
    }
    let request = context.store_request();
    for freshness in [Freshness::Local, Freshness::Linearizable] {
        let mut by_name = true;
        let auth_result = services.store.view(&request, freshness, |view| {
            let lookup = |candidate: &Credentials| client::load_auth_method(view, &realm.key, &candidate.client_id);
            let verify = |candidate: &Credentials| client::authenticate(view, &realm.key, &candidate.to_presented());
            Ok(match (lookup(&credentials)?, lookup(&other)?) {
                // The common case: clients percent-encode hyphens, and hardly any ID contains a percent sign. No secret
                // needs to be hashed here.
                (Some(_), None) => Some(false),
                (None, Some(_)) => Some(true),
                _ => {
                    by_name = false;
                    if verify(&credentials)?.is_ok() { Some(false) } else { verify(&other)?.is_ok().then_some(true) }
                }
            })
        });
        let Ok(StoreResponse { value: Some(use_literal), revision, .. }) = auth_result.await else { continue };
        if by_name {
            services.basic_auth_is_undecoded.insert(id, use_literal, revision);
        }
        return if use_literal { *other } else { credentials };
    }
    credentials
}

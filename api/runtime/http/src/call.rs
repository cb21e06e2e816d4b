//! The route requirements shared by all protocols.

use raft_store_core::{Done, Freshness, Stored};
use woad_identity::binding::{DpopFault, DpopProof, Possession};
use woad_identity::client::{self, GrantType};
use woad_identity::realm::Realms;

use crate::context::RequestContext;
use crate::counted::ClientRate;
use crate::credentials::Credentials;
use crate::dpop;
use crate::error::{Code, OAuthError, RequestRejected, Shape};
use crate::form::Form;
use crate::host::{self, NoRealm};
use crate::incoming::{BodyError, Incoming, Rejection};
use crate::proof::Completing;
use crate::route::{Requirement, Requires};
use crate::services::Services;

/// The throttle treats all assertions of a client as this single credential.
const ASSERTION: &str = "client_assertion";

/// A request to a realm that needs no authentication.
pub struct PublicCall {
    /// The request context.
    pub context: RequestContext,
    /// The realm for the request's host, as known to this replica.
    pub realm: Stored<Realms>,
    /// The method, URI and headers.
    pub parts: http::request::Parts,
}

impl<S: AsRef<Services> + Sync> Requirement<S> for PublicCall {
    const REQUIRES: Requires = Requires::Public;

    async fn admit(state: &S, incoming: Incoming) -> Result<Self, Rejection> {
        let Incoming { context, parts, .. } = incoming;
        let realm = host::realm(state.as_ref(), &context, &parts).await.map_err(no_realm)?;
        Ok(Self { context, realm, parts })
    }
}

/// A form posted by a client with its credentials, which are not verified yet.
pub struct ClientCall {
    /// The request context.
    pub context: RequestContext,
    /// The realm for the request's host, as known to this replica. An operation reads it again in its own view.
    pub realm: Stored<Realms>,
    /// The client's credentials, as presented.
    pub credentials: Credentials,
    /// The request parameters.
    pub form: Form,
    /// The `DPoP` proof, if the request has that header. It is consumed together with the credentials.
    pub proof: Option<Box<Result<DpopProof, DpopFault>>>,
    pub(crate) rate: ClientRate,
}

impl ClientCall {
    /// Returns whether the credentials or the proof are single-use, so that the operation must record their use.
    #[must_use]
    pub fn works_once(&self) -> bool {
        self.credentials.work_once() || self.proof.is_some()
    }

    /// Returns the proof of possession that the connection's client certificate provides.
    #[must_use]
    pub fn possession(&self) -> Possession {
        Possession::of_connection(self.context.chain.own())
    }

    async fn take(services: &Services, mut incoming: Incoming, wrong_media: OAuthError) -> Result<Self, Rejection> {
        let realm = host::realm(services, &incoming.context, &incoming.parts).await.map_err(no_realm)?;
        if incoming.parts.uri.query().is_some_and(|query| !query.is_empty()) {
            return Err(RequestRejected::Query.respond(Shape::OAuth).into());
        }
        let form = incoming.form().await.map_err(|error| match error {
            BodyError::Refused(RequestRejected::MediaType) => wrong_media.into(),
            BodyError::Refused(refused) => Rejection::from(refused.respond(Shape::OAuth)),
            other => OAuthError::new(Code::InvalidRequest, other.to_string()).into(),
        })?;
        let credentials = Credentials::of(&incoming.parts.headers, &form).map_err(OAuthError::from)?;
        Self::admitted(services, (incoming, realm), credentials, form).await
    }

    async fn admitted(
        services: &Services,
        (incoming, realm): (Incoming, Stored<Realms>),
        credentials: Credentials,
        form: Form,
    ) -> Result<Self, Rejection> {
        // Every assertion is different, so they share one key: a client that recently authenticated from this address
        // is still admitted.
        let presented = credentials.secret.as_deref().or(credentials.work_once().then_some(ASSERTION));
        if let Some(secret) = presented {
            let guarded = services.guard_client(&incoming.context, &realm, &credentials.client_id, secret).await;
            guarded.map_err(|refused| throttled(refused, &form))?;
        }
        may_call(services, &incoming.context, &realm, &credentials, &form)?;
        let mut credentials = settled(services, &incoming.context, &realm, credentials).await;
        Completing { services, context: &incoming.context, realm: &realm }.complete(&mut credentials).await;
        if credentials.has_certificate() {
            // Check again: the first check treated it as a client without credentials.
            may_call(services, &incoming.context, &realm, &credentials, &form)?;
        }
        let proof = dpop::is_sent(&incoming.parts).then(|| Box::new(dpop::proof(&incoming.parts, &realm.row, None)));
        Ok(Self { context: incoming.context, realm, credentials, form, proof, rate: ClientRate::default() })
    }
}

impl<S: AsRef<Services> + Sync> Requirement<S> for ClientCall {
    const REQUIRES: Requires = Requires::ClientCredentials;

    async fn admit(state: &S, incoming: Incoming) -> Result<Self, Rejection> {
        let wrong_media = OAuthError::new(Code::InvalidRequest, RequestRejected::MediaType.to_string())
            .with_status(RequestRejected::MediaType.status());
        Self::take(state.as_ref(), incoming, wrong_media).await
    }
}

/// A [`ClientCall`] for the token endpoint, where a wrong media type results in 400 (RFC 6749 §5.2), not 415.
pub struct TokenCall(pub ClientCall);

impl<S: AsRef<Services> + Sync> Requirement<S> for TokenCall {
    const REQUIRES: Requires = Requires::ClientCredentials;

    async fn admit(state: &S, incoming: Incoming) -> Result<Self, Rejection> {
        let wrong_media = OAuthError::new(Code::InvalidRequest, RequestRejected::MediaType.to_string());
        ClientCall::take(state.as_ref(), incoming, wrong_media).await.map(Self)
    }
}

/// A client's `GET` request, with its credentials in the `Authorization` header. The query takes the place of the form.
pub struct QueryCall(pub ClientCall);

impl<S: AsRef<Services> + Sync> Requirement<S> for QueryCall {
    const REQUIRES: Requires = Requires::ClientCredentials;

    async fn admit(state: &S, incoming: Incoming) -> Result<Self, Rejection> {
        let realm = host::realm(state.as_ref(), &incoming.context, &incoming.parts).await.map_err(no_realm)?;
        let query = incoming.query().map_err(|error| OAuthError::new(Code::InvalidRequest, error.to_string()))?;
        let credentials = Credentials::of(&incoming.parts.headers, &Form::default()).map_err(OAuthError::from)?;
        ClientCall::admitted(state.as_ref(), (incoming, realm), credentials, query).await.map(Self)
    }
}

/// Checks the client's rate limit. Device code polling is exempt, because a device gives up when it receives that
/// error.
fn may_call(
    services: &Services,
    context: &RequestContext,
    realm: &Stored<Realms>,
    credentials: &Credentials,
    form: &Form,
) -> Result<(), OAuthError> {
    if form.get("grant_type") == Some(GrantType::DeviceCode.name()) {
        return Ok(());
    }
    Ok(services.client_may_call(context, &realm.key, credentials)?)
}

/// Builds the response for a throttled request. A device gives up on any error that it does not know, even if only its
/// neighbours sent wrong secrets, so it gets `slow_down` instead (RFC 8628 §3.5).
fn throttled(refused: RequestRejected, form: &Form) -> Rejection {
    if form.get("grant_type") == Some(GrantType::DeviceCode.name()) {
        return OAuthError::new(Code::SlowDown, refused.to_string()).into();
    }
    refused.respond(Shape::OAuth).into()
}

/// Resolves a Basic header that can be read both decoded and literally. Chooses the reading that identifies a client
/// or, if both do, the one that authenticates it, and falls back to the first. A quorum is consulted only if this
/// replica's state has no match, so that a client created through another replica is found immediately. The operation
/// still authenticates the client.
async fn settled(
    services: &Services,
    context: &RequestContext,
    realm: &Stored<Realms>,
    mut credentials: Credentials,
) -> Credentials {
    let Some(other) = credentials.as_it_stands.take() else { return credentials };
    let id = (realm.key.clone(), other.client_id.clone());
    if let Some(as_it_stands) = services.readings.get(&id, services.store.applied()) {
        return if as_it_stands { *other } else { credentials };
    }
    let request = context.request();
    for fresh in [Freshness::Local, Freshness::Linearizable] {
        let mut by_name = true;
        let found = services.store.view(&request, fresh, |view| {
            let names = |read: &Credentials| client::registered(view, &realm.key, &read.client_id);
            let proves = |read: &Credentials| client::authenticate(view, &realm.key, &read.presented());
            Ok(match (names(&credentials)?, names(&other)?) {
                // The common case: clients percent-encode hyphens, and hardly any ID contains a percent sign. No secret
                // needs to be hashed here.
                (Some(_), None) => Some(false),
                (None, Some(_)) => Some(true),
                _ => {
                    by_name = false;
                    if proves(&credentials)?.is_ok() { Some(false) } else { proves(&other)?.is_ok().then_some(true) }
                }
            })
        });
        let Ok(Done { answer: Some(as_it_stands), revision, .. }) = found.await else { continue };
        if by_name {
            services.readings.keep(id, as_it_stands, revision);
        }
        return if as_it_stands { *other } else { credentials };
    }
    credentials
}

pub(crate) fn no_realm(error: NoRealm) -> Rejection {
    match error {
        NoRealm::Refused(refused) => refused.respond(Shape::OAuth).into(),
        NoRealm::Store(error) => OAuthError::from(error).into(),
    }
}

//! The requirements that protocols share.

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

/// The throttle sees each assertion of a client as this one credential.
const ASSERTION: &str = "client_assertion";

/// A request to a realm that needs no authentication.
pub struct PublicCall {
    /// Its context.
    pub context: RequestContext,
    /// The realm that its host names, as this replica knows it.
    pub realm: Stored<Realms>,
    /// Its method, URI and headers.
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
    /// Its context.
    pub context: RequestContext,
    /// The realm that its host names, as this replica knows it. An operation reads it again in its own view.
    pub realm: Stored<Realms>,
    /// The client's credentials, as presented.
    pub credentials: Credentials,
    /// The parameters.
    pub form: Form,
    /// Its `DPoP` proof, if it has the header. It is used up with the credentials.
    pub proof: Option<Box<Result<DpopProof, DpopFault>>>,
    pub(crate) rate: ClientRate,
}

impl ClientCall {
    /// Whether an operation has to note that the credentials or the proof were used.
    #[must_use]
    pub fn works_once(&self) -> bool {
        self.credentials.work_once() || self.proof.is_some()
    }

    /// What its connection proves.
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
        // Each assertion differs: a client that lately had a right one at its address goes on there.
        let presented = credentials.secret.as_deref().or(credentials.work_once().then_some(ASSERTION));
        if let Some(secret) = presented {
            let guarded = services.guard_client(&incoming.context, &realm, &credentials.client_id, secret).await;
            guarded.map_err(|refused| throttled(refused, &form))?;
        }
        may_call(services, &incoming.context, &realm, &credentials, &form)?;
        let mut credentials = settled(services, &incoming.context, &realm, credentials).await;
        Completing { services, context: &incoming.context, realm: &realm }.complete(&mut credentials).await;
        if credentials.has_certificate() {
            // Until now it looked like a client that proves nothing.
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

/// A [`ClientCall`] at the token endpoint, where a wrong media type is answered with 400 (RFC 6749 §5.2), not 415.
pub struct TokenCall(pub ClientCall);

impl<S: AsRef<Services> + Sync> Requirement<S> for TokenCall {
    const REQUIRES: Requires = Requires::ClientCredentials;

    async fn admit(state: &S, incoming: Incoming) -> Result<Self, Rejection> {
        let wrong_media = OAuthError::new(Code::InvalidRequest, RequestRejected::MediaType.to_string());
        ClientCall::take(state.as_ref(), incoming, wrong_media).await.map(Self)
    }
}

/// A client's `GET`, with its credentials in the `Authorization` header. The query stands in the place of the form.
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

/// Checks the client's limit of requests. A device that is told of one gives up.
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

/// A device gives up at any error that it does not know, also where only its neighbours sent wrong secrets: it is told to
/// ask more slowly (RFC 8628 §3.5).
fn throttled(refused: RequestRejected, form: &Form) -> Rejection {
    if form.get("grant_type") == Some(GrantType::DeviceCode.name()) {
        return OAuthError::new(Code::SlowDown, refused.to_string()).into();
    }
    refused.respond(Shape::OAuth).into()
}

/// If a Basic header can be read in two ways, chooses the one that names a client, or if both do, the one that authenticates it;
/// the first if there is none. A quorum is asked only if there is none by this replica's state, so that a client made through
/// another replica is found at once. The operation authenticates the client.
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
                // As most often: programs encode hyphens, and hardly any id has a percent sign. No secret is hashed for this then.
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

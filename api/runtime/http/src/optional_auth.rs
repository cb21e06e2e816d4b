//! Support for routes where authentication is optional, and signed-in users see more.

use std::sync::Arc;

use http::request::Parts;
use raft_store_core::{AbortError, Freshness, StoreError, StoredRecord, View};
use serde::Deserialize;
use woad_identity::Caller;
use woad_identity::ClientId;
use woad_identity::authentication::session;
use woad_identity::clients::client::registration;
use woad_identity::realms::realm::Realms;

use crate::bearer::{BearerCall, TokenLocation, token_from_header};
use crate::context::RequestContext;
use crate::error::{ErrorFormat, OAuthError};
use crate::host::{self, reject_unknown_realm};
use crate::incoming::{IncomingRequest, Rejection};
use crate::page::{is_same_origin, may_be_same_origin};
use crate::route::{RequirementKind, RouteRequirement};
use crate::services::Services;
use crate::session_cookie;

/// A request with optional authentication, with errors in OAuth format. The caller is identified if the request has an
/// access token, or comes from one of our own pages in a browser with a session.
pub struct OptionalAuthCall {
    /// The request, with its body still unread.
    pub incoming: IncomingRequest,
    /// The realm for the request's host. An operation reads it again in its own transaction.
    pub realm: StoredRecord<Realms>,
    /// The caller, which may be anonymous.
    pub caller: Caller,
    /// A bearer credential in the `Authorization` header that is not an access token. Only the operation can verify it.
    pub secret: Option<String>,
}

/// The path parameter that specifies a client whose registration access token is accepted.
#[derive(Debug, Deserialize)]
pub struct ClientPath {
    /// The client's ID, which may be malformed.
    pub client: String,
}

impl<S: AsRef<Services> + Sync> RouteRequirement<S> for OptionalAuthCall {
    const KIND: RequirementKind = RequirementKind::OptionalAuth;

    async fn admit(state: &S, mut incoming: IncomingRequest) -> Result<Self, Rejection> {
        let services = state.as_ref();
        let secret = token_from_header(&incoming.parts.headers)
            .map_err(|error| error.respond(ErrorFormat::OAuth))?
            .map(str::to_owned);
        // All access tokens are JWTs.
        if let Some(token) = secret.as_ref().filter(|token| token.contains('.'))
            && !is_registration_token(services, &mut incoming, token).await?
        {
            let call = BearerCall::authenticate(services, incoming, TokenLocation::Header, ErrorFormat::OAuth).await?;
            let caller = call.caller();
            return Ok(Self { incoming: call.incoming, realm: Arc::unwrap_or_clone(call.realm), caller, secret: None });
        }
        let realm =
            host::resolve_realm(services, &incoming.context, &incoming.parts).await.map_err(reject_unknown_realm)?;
        if let Some(secret) = &secret {
            let admitted = services.check_throttle(&incoming.context, "", secret);
            admitted.map_err(|rejection| Rejection::from(rejection.respond(ErrorFormat::OAuth)))?;
        }
        let context = &incoming.context;
        let caller = match &secret {
            Some(_) => None,
            None => find_session_caller(services, context, &incoming.parts, &realm).await.map_err(OAuthError::from)?,
        };
        let caller = caller.unwrap_or_else(|| Caller::anonymous(context.client_ip(), context.id.as_ref()));
        Ok(Self { incoming, realm, caller, secret })
    }
}

/// Returns whether a JWT is the imported registration access token of the client in the path.
async fn is_registration_token(
    services: &Services,
    incoming: &mut IncomingRequest,
    token: &str,
) -> Result<bool, Rejection> {
    let client_id = incoming.path::<ClientPath>().await.ok().and_then(|path| ClientId::parse(&path.client).ok());
    let Some(id) = client_id else { return Ok(false) };
    let realm =
        host::resolve_realm(services, &incoming.context, &incoming.parts).await.map_err(reject_unknown_realm)?;
    let request = incoming.context.store_request();
    let matched = services
        .store
        .view(&request, Freshness::Local, |view| registration::is_registration_token(view, &realm.key, &id, token));
    Ok(matched.await.map_err(OAuthError::from)?.value)
}

/// Returns the signed-in user, if the request comes from one of our own pages. Otherwise the session cookie is ignored,
/// because another site may have made the browser send it. For state-changing requests, the browser's headers must
/// positively confirm the origin.
///
/// # Errors
/// As [`raft_store_core::Store::view`].
pub async fn find_session_caller(
    services: &Services,
    context: &RequestContext,
    parts: &Parts,
    realm: &StoredRecord<Realms>,
) -> Result<Option<Caller>, StoreError> {
    let is_own = if parts.method.is_safe() { may_be_same_origin } else { is_same_origin };
    let session = session_cookie::read_token_hash(&parts.headers).filter(|_| is_own(&parts.headers, &realm.row));
    let Some(hash) = services.confirm_session(context, &realm.key, session).await? else { return Ok(None) };
    let lookup = |view: &View<'_>| -> Result<Option<Caller>, AbortError> {
        let session = session::validate(view, &realm.key, &hash)?.ok();
        Ok(session.map(|session| Caller::session(&session, context.client_ip(), context.id.as_ref())))
    };
    Ok(services.store.view(&context.store_request(), Freshness::Linearizable, lookup).await?.value)
}

//! Support for routes where authentication is optional, and signed-in users see more.

use http::request::Parts;
use raft_store_core::{Abort, Freshness, StoreError, Stored, View};
use woad_identity::ClientId;
use woad_identity::client::registration;
use woad_identity::realm::Realms;
use woad_identity::{Caller, session};

use crate::bearer::{Accepts, BearerCall, in_header};
use crate::call::no_realm;
use crate::context::RequestContext;
use crate::error::{OAuthError, Shape};
use crate::host;
use crate::incoming::{Incoming, Rejection};
use crate::page::{is_own, is_surely_own};
use crate::route::{Requirement, Requires};
use crate::services::Services;
use crate::session_cookie;

/// A request with optional authentication, with errors in OAuth format. The caller is identified if the request has an
/// access token, or comes from one of our own pages in a browser with a session.
pub struct AnyoneCall {
    /// The request, with its body still unread.
    pub incoming: Incoming,
    /// The realm for the request's host. An operation reads it again in its own transaction.
    pub realm: Stored<Realms>,
    /// The caller, which may be anonymous.
    pub caller: Caller,
    /// A bearer credential in the `Authorization` header that is not an access token. Only the operation can verify it.
    pub secret: Option<String>,
}

impl<S: AsRef<Services> + Sync> Requirement<S> for AnyoneCall {
    const REQUIRES: Requires = Requires::Anyone;

    async fn admit(state: &S, mut incoming: Incoming) -> Result<Self, Rejection> {
        let services = state.as_ref();
        let secret =
            in_header(&incoming.parts.headers).map_err(|error| error.respond(Shape::OAuth))?.map(str::to_owned);
        // All access tokens are JWTs.
        if let Some(token) = secret.as_ref().filter(|token| token.contains('.'))
            && !is_registration_token(services, &mut incoming, token).await?
        {
            let call = BearerCall::take(services, incoming, Accepts::Header, Shape::OAuth).await?;
            let caller = call.caller();
            return Ok(Self { incoming: call.incoming, realm: call.realm, caller, secret: None });
        }
        let realm = host::realm(services, &incoming.context, &incoming.parts).await.map_err(no_realm)?;
        if let Some(secret) = &secret {
            let guarded = services.guard(&incoming.context, "", secret);
            guarded.map_err(|refused| Rejection::from(refused.respond(Shape::OAuth)))?;
        }
        let context = &incoming.context;
        let caller = match &secret {
            Some(_) => None,
            None => session_caller(services, context, &incoming.parts, &realm).await.map_err(OAuthError::from)?,
        };
        let caller = caller.unwrap_or_else(|| Caller::anonymous(context.client(), context.id.as_ref()));
        Ok(Self { incoming, realm, caller, secret })
    }
}

/// Returns whether a JWT is the imported registration access token of the client in the path.
async fn is_registration_token(services: &Services, incoming: &mut Incoming, token: &str) -> Result<bool, Rejection> {
    let named = incoming.path_parameters().await.ok().and_then(|all| ClientId::parse(all.first()?).ok());
    let Some(id) = named else { return Ok(false) };
    let realm = host::realm(services, &incoming.context, &incoming.parts).await.map_err(no_realm)?;
    let request = incoming.context.request();
    let known =
        services.store.view(&request, Freshness::Local, |view| registration::is_token(view, &realm.key, &id, token));
    Ok(known.await.map_err(OAuthError::from)?.answer)
}

/// Returns the signed-in user, if the request comes from one of our own pages. Otherwise the session cookie is ignored,
/// because another site may have made the browser send it. For state-changing requests, the browser's headers must
/// positively confirm the origin.
///
/// # Errors
/// As [`raft_store_core::Store::view`].
pub async fn session_caller(
    services: &Services,
    context: &RequestContext,
    parts: &Parts,
    realm: &Stored<Realms>,
) -> Result<Option<Caller>, StoreError> {
    let is_own = if parts.method.is_safe() { is_own } else { is_surely_own };
    let session = session_cookie::presented(&parts.headers).filter(|_| is_own(&parts.headers, &realm.row));
    let Some(hash) = services.confirm_session(context, &realm.key, session).await? else { return Ok(None) };
    let look = |view: &View<'_>| -> Result<Option<Caller>, Abort> {
        let session = session::live(view, &realm.key, &hash)?.ok();
        Ok(session.map(|session| Caller::session(&session, context.client(), context.id.as_ref())))
    };
    Ok(services.store.view(&context.request(), Freshness::Linearizable, look).await?.answer)
}

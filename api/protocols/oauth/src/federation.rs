//! OpenID Federation 1.0: the realm's entity configuration, and explicit client registration.

use axum::response::{IntoResponse as _, Response};
use http::StatusCode;
use http::header::CONTENT_TYPE;
use raft_store_core::{Freshness, Stored};
use serde_json::Value;
use woad_connectors::federation::{self as members, NoMember};
use woad_http::media::Media;
use woad_http::services::NoRandomness;
use woad_http::{
    AnyoneCall, Code, OAuthError, PublicCall, RegistrationOutcome, RequestContext, Services, Shape, Unavailable,
};
use woad_identity::federation::{self, EntityKey};
use woad_identity::realm::Realms;
use woad_identity_sources::federation::{STATEMENT_TYPE, own};

use crate::register::error::Refused;

/// The maximum size in bytes of a request, which may be a whole trust chain.
const MAX_REQUEST: usize = 64 * 1024;

fn no_member() -> OAuthError {
    OAuthError::new(Code::InvalidRequest, "This realm is not part of an OpenID Federation").with_status(StatusCode::NOT_FOUND)
}

/// Returns the realm's federation key, generating it on first use.
async fn key(services: &Services, context: &RequestContext, realm: &Stored<Realms>) -> Result<EntityKey, OAuthError> {
    let request = context.request();
    if let Some(key) =
        services.store.view(&request, Freshness::Local, |view| federation::key(view, &realm.key)).await?.answer
    {
        return Ok(key);
    }
    let new = EntityKey::generate().ok_or_else(|| Unavailable::from(NoRandomness))?;
    let kept = services.store.transact(&request, |tx| federation::keep_key(tx, &realm.key, &new)).await?.answer;
    Ok(kept.ok_or_else(|| Unavailable::from(NoRandomness))?)
}

fn signed(key: &EntityKey, typ: &str, claims: &Value) -> Result<Response, OAuthError> {
    let jwt = key.sign(typ, claims).ok_or_else(|| Unavailable::from(NoRandomness))?;
    Ok(([(CONTENT_TYPE, format!("application/{typ}"))], jwt).into_response())
}

/// Handles `GET /.well-known/openid-federation`.
pub(crate) async fn configuration(services: Services, call: PublicCall) -> Result<Response, OAuthError> {
    let realm = &call.realm;
    if realm.row.federation_anchors.is_empty() && realm.row.federation_authorities.is_empty() {
        return Err(no_member());
    }
    let (key, request) = (key(&services, &call.context, realm).await?, call.context.request());
    let claims = services.store.view(&request, Freshness::Local, |view| own::configuration(view, realm, &key));
    signed(&key, STATEMENT_TYPE, &claims.await?.answer)
}

fn refusal(why: NoMember) -> Response {
    let (code, words) = match why {
        NoMember::Request(words) => (Code::InvalidRequest, words),
        NoMember::Chain(words) => (Code::InvalidTrustChain, words),
        NoMember::Registration(error) => return Refused::from(error).into_response(),
        NoMember::Store(error) => return Refused::from(error).into_response(),
        NoMember::Random(error) => return Refused::from(error).into_response(),
    };
    tracing::info!(reason = words, "client registration rejected");
    OAuthError::new(code, words).into_response()
}

/// Handles `POST /iam/api/oid-fed/client-registration`. Only the first statement of a trust chain is read; the others
/// are fetched again.
pub(crate) async fn register(services: Services, mut call: AnyoneCall) -> Result<Response, OAuthError> {
    if call.realm.row.federation_anchors.is_empty() {
        return Err(no_member());
    }
    services.device_flow.admit(&call.incoming.context, "trust chains")?;
    let body = match call.incoming.bytes(Media::Statement, MAX_REQUEST).await {
        Ok(body) => body,
        Err(refused) => return Ok(refused.respond(Shape::OAuth)),
    };
    let first = serde_json::from_slice::<Vec<String>>(&body).ok().and_then(|chain| chain.into_iter().next());
    let (sent, context) =
        (first.unwrap_or_else(|| String::from_utf8_lossy(&body).into_owned()), &call.incoming.context);
    let key = key(&services, context, &call.realm).await?;
    let done = members::register(&services, (context, &call.realm), &sent).await;
    services.metrics.registration(match &done {
        Ok(_) => RegistrationOutcome::Registered,
        Err(NoMember::Store(_) | NoMember::Random(_)) => RegistrationOutcome::Unavailable,
        Err(_) => RegistrationOutcome::Refused,
    });
    done.map_or_else(|why| Ok(refusal(why)), |claims| signed(&key, "explicit-registration-response+jwt", &claims))
}

//! Dynamic client registration, by programs and by users: `/iam/api/client-registration` as in INDIGO IAM, and
//! `/register`, where old clients look for it. Both accept and return one object, which has the fields of RFC 7591 and
//! those of INDIGO's client object.

mod answer;
pub(crate) mod error;

#[cfg(test)]
mod metadata_test;
#[cfg(test)]
mod tests;

use axum::response::{IntoResponse, Response};
use http::StatusCode;
use raft_store_core::{Freshness, Tx, TxDecision, View};
use woad_http::json::parse;
use woad_http::media::Media;
use woad_http::{AnyoneCall, RegistrationOutcome, Services};
use woad_identity::client::registration::{self, Fresh, Managed, Metadata, RegistrationError};
use woad_identity::client::{ClientSecret, object};
use woad_identity::opaque::OpaqueToken;
use woad_identity::{ClientId, realm};

use answer::{after, made, shown};
use error::Refused;

/// The maximum size of client metadata, 16 KiB; `oidc-agent` sends less than 1 KiB. An IP address that registers as
/// often as it may stores at most 200 MB a day.
pub const MAX_METADATA: usize = 16 * 1024;
/// The maximum size in bytes of a registration access token, including surrounding quotes.
const MAX_TOKEN: usize = 1024;

async fn metadata(call: &mut AnyoneCall) -> Result<Metadata, Refused> {
    let body = call.incoming.bytes(Media::Json, MAX_METADATA).await?;
    Ok(parse(&body)?)
}

fn fresh(services: &Services) -> Result<Fresh, Refused> {
    let secret = ClientSecret::from_random(&services.random()?);
    Ok(Fresh { secret, token: OpaqueToken::from_random(&services.random()?) })
}

/// Returns the client ID in the path.
async fn named(call: &mut AnyoneCall) -> Result<ClientId, Refused> {
    let path = call.incoming.path_parameters().await?;
    // A malformed ID gets the same response as the ID of an unknown client.
    path.first().and_then(|id| ClientId::parse(id).ok()).ok_or(Refused::Registration(RegistrationError::Unproved))
}

/// Handles `POST`: registers a client.
pub(crate) async fn create(services: Services, mut call: AnyoneCall) -> Response {
    let answer = register(&services, &mut call).await;
    services.metrics.registration(answer.as_ref().map_or_else(Refused::outcome, |_| RegistrationOutcome::Registered));
    answer.unwrap_or_else(Refused::into_response)
}

async fn register(services: &Services, call: &mut AnyoneCall) -> Result<Response, Refused> {
    let metadata = metadata(call).await?;
    let (id, fresh) = (ClientId::from_random(services.random()?), fresh(services)?);
    let request = call.incoming.context.request();
    let run = |tx: &mut Tx<'_>| match realm::get(tx, &call.realm.key)? {
        Some(realm) => registration::register(tx, &realm, &id, &metadata, &fresh, &call.caller),
        None => Ok(TxDecision::NoWrite(Err(RegistrationError::Closed))),
    };
    let registered = services.store.transact(&request, run).await?.answer?;
    Ok((StatusCode::CREATED, made(&call.realm, &registered, &fresh)).into_response())
}

/// Handles `GET`: returns a client, but never its secret.
pub(crate) async fn show(services: Services, mut call: AnyoneCall) -> Result<Response, Refused> {
    let id = named(&mut call).await?;
    let managed = Managed { id: &id, token: call.secret.as_deref() };
    let look = |view: &View<'_>| match registration::look(view, &call.realm.key, managed, &call.caller)? {
        Ok(stored) => object(&id, &stored.row).map(Ok),
        Err(refused) => Ok(Err(refused)),
    };
    let client = services.store.view(&call.incoming.context.request(), Freshness::Linearizable, look).await?.answer?;
    Ok(shown(&call.realm, &client).into_response())
}

/// Handles `PUT`: replaces a client's metadata.
pub(crate) async fn replace(services: Services, mut call: AnyoneCall) -> Result<Response, Refused> {
    let id = named(&mut call).await?;
    let (metadata, fresh) = (metadata(&mut call).await?, fresh(&services)?);
    let managed = Managed { id: &id, token: call.secret.as_deref() };
    let run = |tx: &mut Tx<'_>| match realm::get(tx, &call.realm.key)? {
        Some(realm) => registration::replace(tx, &realm, managed, &metadata, &fresh, &call.caller),
        None => Ok(TxDecision::NoWrite(Err(RegistrationError::Closed))),
    };
    let replaced = services.store.transact(&call.incoming.context.request(), run).await?.answer?;
    Ok(after(&call.realm, &replaced, &fresh, managed.token.is_some()).into_response())
}

/// Handles `DELETE`: deletes a client. Once this has responded, its tokens are invalid on every node.
pub(crate) async fn remove(services: Services, mut call: AnyoneCall) -> Result<StatusCode, Refused> {
    let id = named(&mut call).await?;
    let managed = Managed { id: &id, token: call.secret.as_deref() };
    let run = |tx: &mut Tx<'_>| registration::remove(tx, &call.realm.key, managed, &call.caller);
    services.store.transact(&call.incoming.context.request(), run).await?.answer?;
    Ok(StatusCode::NO_CONTENT)
}

/// Handles `POST …/redeem`, with the registration access token as the body: makes the signed-in user an owner of the
/// client.
pub(crate) async fn redeem(services: Services, mut call: AnyoneCall) -> Result<Response, Refused> {
    let id = named(&mut call).await?;
    let body = call.incoming.bytes(Media::Token, MAX_TOKEN).await?;
    let token = std::str::from_utf8(&body).unwrap_or_default().trim().trim_matches('"');
    services.guard(&call.incoming.context, id.as_str(), token)?;
    let managed = Managed { id: &id, token: Some(token) };
    let run = |tx: &mut Tx<'_>| registration::redeem(tx, &call.realm.key, managed, &call.caller);
    let client = services.store.transact(&call.incoming.context.request(), run).await?.answer?;
    Ok(shown(&call.realm, &client).into_response())
}

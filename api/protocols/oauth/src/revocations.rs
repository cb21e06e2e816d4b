//! `POST /revocations`: the signed revocation list, for clients that may introspect tokens.

use axum::response::{IntoResponse, Response};
use http::header::CONTENT_TYPE;
use raft_store_core::{Abort, Evaluated, Freshness, View};
use woad_http::{ClientCall, Code, OAuthError, Services};
use woad_identity::client::AuthMethod;
use woad_identity::client::registration::use_is_due;
use woad_identity::ending::Whose;
use woad_identity::token::{NoRevocations, revocations};

use crate::client::{NoClient, Proved, look_once, prove};

/// The reason why the revocation list is not returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
enum Refused {
    #[error(transparent)]
    Client(#[from] NoClient),
    #[error("Client authentication is required")]
    PublicClient,
    #[error(transparent)]
    List(#[from] NoRevocations),
}

fn page(
    services: &Services,
    view: &View<'_>,
    (realm, client): &Proved,
    from: (u64, &str),
) -> Result<Result<String, Refused>, Abort> {
    if client.method() == AuthMethod::None {
        return Ok(Err(Refused::PublicClient));
    }
    if use_is_due(client.record(), raft_store_core::Read::now(view)) {
        services.uses.note(&realm.key, Whose::Client(client.id().clone()));
    }
    Ok(revocations(view, realm, &services.keys, client, from)?.map_err(Refused::from))
}

/// Handles the request with a linearizable read, so that the list has every revocation that any replica has
/// acknowledged.
pub(crate) async fn handle(services: Services, call: ClientCall) -> Result<Response, OAuthError> {
    let since = call.form.get("since").map_or(Ok(0), str::parse);
    let since =
        since.map_err(|_| OAuthError::new(Code::InvalidRequest, "since must be the position of an earlier list"))?;
    let from = (since, call.form.get("page").unwrap_or_default());
    let answered = if call.credentials.work_once() {
        Box::pin(look_once(&services, &call, |tx, proved| page(&services, Evaluated::of(tx).before(), proved, from)))
            .await?
    } else {
        let look = |view: &View<'_>| match prove(view, &call)? {
            Ok(proved) => page(&services, view, &proved, from),
            Err(error) => Ok(Err(error.into())),
        };
        services.store.view(&call.context.request(), Freshness::Linearizable, look).await?
    };
    services.count_call(&call);
    let refused = match answered.answer {
        Ok(list) => return Ok(([(CONTENT_TYPE, "application/revocations+jwt")], list).into_response()),
        Err(refused) => refused,
    };
    let code = match refused {
        Refused::Client(no_client) => {
            no_client.note(&services, &call);
            return Err(no_client.into_error(&call.credentials.client_id));
        }
        Refused::PublicClient => Code::InvalidClient,
        Refused::List(NoRevocations::NotAllowed) => Code::AccessDenied,
        Refused::List(NoRevocations::Page) => Code::InvalidRequest,
        Refused::List(NoRevocations::Unsigned) => return Err(woad_http::Unavailable::NOT_NOW.into()),
    };
    Err(OAuthError::new(code, refused.to_string()))
}

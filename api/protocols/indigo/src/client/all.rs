//! `/iam/api/clients`, and `/api/clients` for legacy programs.

use axum::Json;
use woad_http::IamError;
use woad_identity::ClientId;
use woad_identity::access::Right;
use woad_identity::client::{self, ClientSecret, CreateClientError, FEWEST_CHOSEN, NewClient, object};

use super::body::ClientBody;
use super::search::{every, page_of, registered};
use super::view::{ClientView, OldClientView};
use crate::operation::{Call, ListOf, Made, Operation, Operations, Page, USUAL};

const PATH: &str = "/iam/api/clients";

pub(super) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get(PATH, "List clients").query(&["count", "startIndex", "drOnly"]), list)
        .with(&Operation::post(PATH, "Create a client, and return its secret once"), create)
        .with(&Operation::get("/api/clients", "List clients in the legacy format"), old)
}

async fn list(call: Call) -> Result<Json<ListOf<ClientView>>, IamError> {
    let page = Page::lenient(&call, USUAL)?;
    page_of(&call, page, &registered(&call)).await.map(Json)
}

async fn old(call: Call) -> Result<Json<Vec<OldClientView>>, IamError> {
    every(&call, |_, client| Ok(Some(object(&client.key.1, &client.row)?.into()))).await.map(Json)
}

async fn create(call: Call<ClientBody>) -> Result<Made<ClientView>, IamError> {
    let body = call.body(Right::ManageClients).await?;
    let id = match body.client_id.trim() {
        "" => Ok(ClientId::from_random(call.services.random()?)),
        id => ClientId::parse(id).map_err(|_| IamError::bad("client_id: visible ASCII, at most 256 characters")),
    };
    let secret = match body.client_secret.as_str() {
        "" => Ok(ClientSecret::from_random(&call.services.random()?)),
        text => ClientSecret::chosen(text).ok_or_else(|| {
            let least = format!("client_secret: {FEWEST_CHOSEN} to 512 characters of printable ASCII");
            IamError::bad(format!("{least}; without one the client gets a random one"))
        }),
    };
    let done = call.transact(|tx| {
        call.may(tx, Right::ManageClients)?;
        let (realm, id, secret) = (call.realm(tx)?, id.clone()?, secret.clone()?);
        let fields = body.clone().of_new(&realm.row);
        let new = NewClient { id: id.clone(), fields, dynamically_registered: false };
        let made = match client::create(tx, &realm, &new, &secret, &call.caller)?.into_inner() {
            Err(CreateClientError::Exists | CreateClientError::IdOfUser) => {
                return Err(IamError::bad("Client id not available").into());
            }
            made => made.map_err(|refused| IamError::from(woad_identity::DomainError::from(refused)))?,
        };
        let view = ClientView::of(&realm.row, &id, &made.client)?;
        Ok(if made.with_secret { view.with_secret(&secret) } else { view })
    });
    done.await.map(|done| Made(done.answer))
}

//! Lists and creates clients: `/iam/api/clients`, and `/api/clients` for legacy programs.

use axum::Json;
use woad_http::IamError;
use woad_identity::ClientId;
use woad_identity::RecordKey as _;
use woad_identity::access::{self, Permission};
use woad_identity::clients::client::{self, ClientSecret, CreateClientError, MIN_SECRET_CHARS, NewClient, to_object};

use super::body::SaveClientRequest;
use super::search::{parse_base_search, scan_clients, search_page};
use super::view::{ClientView, LegacyClientView};
use crate::operation::{
    CreatedResponse, DEFAULT_PAGE_SIZE, IamCall, ListResponse, Operation, OperationTable, PageRange,
};

const PATH: &str = "/iam/api/clients";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    table
        .with(&Operation::get(PATH, "List clients").query(&["count", "startIndex", "drOnly"]), list)
        .with(&Operation::post(PATH, "Create a client, and return its secret once"), create)
        .with(&Operation::get("/api/clients", "List clients in the legacy format"), list_legacy)
}

async fn list(call: IamCall) -> Result<Json<ListResponse<ClientView>>, IamError> {
    let page = PageRange::parse_lenient(&call, DEFAULT_PAGE_SIZE)?;
    search_page(&call, page, &parse_base_search(&call)).await.map(Json)
}

async fn list_legacy(call: IamCall) -> Result<Json<Vec<LegacyClientView>>, IamError> {
    scan_clients(&call, |_, client| Ok(Some(to_object(client.client_id(), &client.row)?.into()))).await.map(Json)
}

async fn create(call: IamCall<SaveClientRequest>) -> Result<CreatedResponse<ClientView>, IamError> {
    let body = call.body(Permission::ManageClients).await?;
    let id = match body.client_id.trim() {
        "" => Ok(ClientId::from_random(call.services.random()?)),
        id => ClientId::parse(id)
            .map_err(|_| IamError::bad_request("client_id must be visible ASCII, at most 256 characters")),
    };
    let secret = match body.client_secret.as_str() {
        "" => Ok(ClientSecret::from_random(&call.services.random()?)),
        text => ClientSecret::from_existing(text).ok_or_else(|| {
            let requirement = format!("client_secret must be {MIN_SECRET_CHARS} to 512 printable ASCII characters");
            IamError::bad_request(format!("{requirement}; omit it to generate a random secret"))
        }),
    };
    let result = call.transact(|tx| {
        call.authorize(tx, Permission::ManageClients)?;
        let realm = call.load_realm(tx)?;
        let id = id.clone()?;
        if !body.client_id.trim().is_empty() {
            access::authorize_chosen_client_id(tx, &realm.key, &call.caller, &id)?;
        }
        let secret = secret.clone()?;
        let fields = body.clone().into_create_patch(&realm.row);
        let new = NewClient { id: id.clone(), fields, dynamically_registered: false };
        let created = match client::create(tx, &realm, &new, &secret, &call.caller)?.into_inner() {
            Err(CreateClientError::AlreadyExists | CreateClientError::IdTakenByUser) => {
                return Err(IamError::bad_request("Client id not available").into());
            }
            created => created.map_err(|error| IamError::from(woad_identity::DomainError::from(error)))?,
        };
        let view = ClientView::from_client(&realm.row, &id, &created.client)?;
        Ok(if created.uses_secret { view.with_secret(&secret) } else { view })
    });
    result.await.map(|result| CreatedResponse(result.value))
}

//! `GET /iam/api/search/clients`, and helpers shared by all client lists.

use axum::Json;
use raft_store_core::{AbortError, StoredRecord, View};
use woad_http::IamError;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::clients::client::{Clients, MAX_PAGE};
use woad_identity::listing::{ClientOrder, ClientSearch, SearchField};
use woad_identity::{ClientId, UserId};

use super::view::ClientView;
use crate::operation::{AuthenticatedCall, IamCall, ListResponse, Operation, OperationTable, PageRange, load_each};

const TOO_MANY: &str = "clients, too many to list: request them in pages at /iam/api/clients";
/// Maximum length of the search text in characters.
const MAX_SEARCH_CHARS: usize = 256;
const INVALID_REQUEST: &str = "Invalid find client request";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let search = Operation::get("/iam/api/search/clients", "Search clients by name, ID or another field");
    let query =
        &["search", "searchType", "accountId", "drOnly", "sortProperties", "sortDirection", "count", "startIndex"];
    table.with(&search.query(query), search_clients)
}

/// Applies `map_client` to every client of the realm, in ID order, and returns the results.
pub(super) async fn scan_clients<K: Send>(
    call: &AuthenticatedCall,
    map_client: impl Fn(ReadAccess<'_, View<'_>>, StoredRecord<Clients>) -> Result<Option<K>, AbortError> + Send + Sync,
) -> Result<Vec<K>, IamError> {
    let load_page = |access: ReadAccess<'_, View<'_>>, after: Option<&(_, ClientId)>| {
        access.clients(after.map(|(_, id)| id), MAX_PAGE)
    };
    call.scan_table::<Clients, K>(Permission::ReadClients, TOO_MANY, load_page, map_client).await
}

/// Returns a search for all clients or, if the request sets `drOnly`, only for dynamically registered ones.
pub(super) fn parse_base_search(call: &AuthenticatedCall) -> ClientSearch {
    let registered = call.param("drOnly").is_some_and(|only| only.eq_ignore_ascii_case("true"));
    ClientSearch { registered_only: registered, ..ClientSearch::default() }
}

fn parse_search(call: &AuthenticatedCall) -> Result<ClientSearch, IamError> {
    let parameter = |name: &str| call.param(name).unwrap_or_default();
    let text = parameter("search").to_lowercase();
    if text.chars().count() > MAX_SEARCH_CHARS {
        let message = "Please provide a search string that is at most 256 chars long";
        return Err(IamError::bad_request(format!("{INVALID_REQUEST}: search: {message}")));
    }
    let field = match parameter("searchType") {
        "" | "name" => SearchField::Name,
        "contacts" => SearchField::Contacts,
        "scope" => SearchField::Scope,
        "grantType" => SearchField::GrantType,
        "redirectUri" => SearchField::RedirectUri,
        _ => {
            let supported = "name, contacts, scope, grantType, redirectUri";
            return Err(IamError::bad_request(format!("{INVALID_REQUEST}: searchType must be one of {supported}")));
        }
    };
    // INDIGO IAM can sort by any column of its table. For columns other than these, clients are sorted by ID.
    let order = match parameter("sortProperties") {
        "clientName" => ClientOrder::Name,
        "clientDescription" => ClientOrder::Description,
        "createdAt" => ClientOrder::Created,
        "clientLastUsed.lastUsed" => ClientOrder::LastUsed,
        _ => ClientOrder::Id,
    };
    let descending = parameter("sortDirection").eq_ignore_ascii_case("desc");
    Ok(ClientSearch { text, field, order, descending, ..parse_base_search(call) })
}

/// Returns a page of the clients that match a search.
pub(super) async fn search_page(
    call: &AuthenticatedCall,
    page: PageRange,
    search: &ClientSearch,
) -> Result<ListResponse<ClientView>, IamError> {
    let response = call.read_listings(Permission::ReadClients, |access, lists| {
        let (total, ids) = lists.search_clients(search, page.range());
        let load = |id: ClientId| -> Result<Option<ClientView>, AbortError> {
            access.client(&id)?.map(|client| ClientView::from_client(&call.realm.row, &id, &client.row)).transpose()
        };
        Ok(page.to_response(total, load_each(ids, load)?))
    });
    response.await
}

async fn search_clients(call: IamCall) -> Result<Json<ListResponse<ClientView>>, IamError> {
    let page = PageRange::parse_strict(&call, INVALID_REQUEST)?;
    let mut search = parse_search(&call)?;
    if let Some(owner) = call.param("accountId").filter(|owner| !owner.is_empty()) {
        let owner = UserId::parse(owner).ok();
        let owned = call.read(|view| {
            let access = call.authorize_read(view, Permission::ReadClients)?;
            Ok(owner.map(|owner| access.owned_clients(owner)).transpose()?.unwrap_or_default())
        });
        search.only_ids = Some(owned.await?);
    }
    search_page(&call, page, &search).await.map(Json)
}

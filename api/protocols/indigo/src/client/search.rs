//! `GET /iam/api/search/clients`, and helpers shared by all client lists.

use axum::Json;
use raft_store_core::{Abort, Stored, View};
use woad_http::IamError;
use woad_identity::access::{Right, Seen};
use woad_identity::client::{ClientOrder, ClientSearch, Clients, MAX_PAGE, SearchField};
use woad_identity::{ClientId, UserId};

use super::view::ClientView;
use crate::operation::{Call, ListOf, MemberCall, Operation, Operations, Page, each};

const TOO_MANY: &str = "clients, too many to list: name one at /iam/api/clients/<client_id>";
/// Maximum length of the search text in characters.
const MAX_TEXT: usize = 256;
const FAULT: &str = "Invalid find client request";

pub(super) fn operations(all: Operations) -> Operations {
    let search =
        Operation::get("/iam/api/search/clients", "Search clients by name, ID or another field");
    let query =
        &["search", "searchType", "accountId", "drOnly", "sortProperties", "sortDirection", "count", "startIndex"];
    all.with(&search.query(query), find)
}

/// Applies `keep` to every client of the realm, in ID order, and returns the results.
pub(super) async fn every<K: Send>(
    call: &MemberCall,
    keep: impl Fn(Seen<'_, View<'_>>, Stored<Clients>) -> Result<Option<K>, Abort> + Send + Sync,
) -> Result<Vec<K>, IamError> {
    let page =
        |seen: Seen<'_, View<'_>>, after: Option<&(_, ClientId)>| seen.clients(after.map(|(_, id)| id), MAX_PAGE);
    call.every::<Clients, K>(Right::ReadClients, TOO_MANY, page, keep).await
}

/// Returns a search for all clients or, if the request sets `drOnly`, only for dynamically registered ones.
pub(super) fn registered(call: &MemberCall) -> ClientSearch {
    let registered = call.text("drOnly").is_some_and(|only| only.eq_ignore_ascii_case("true"));
    ClientSearch { registered, ..ClientSearch::default() }
}

fn asked(call: &MemberCall) -> Result<ClientSearch, IamError> {
    let named = |name: &str| call.text(name).unwrap_or_default();
    let text = named("search").to_lowercase();
    if text.chars().count() > MAX_TEXT {
        let fault = "Please provide a search string that is at most 256 chars long";
        return Err(IamError::bad(format!("{FAULT}: search: {fault}")));
    }
    let field = match named("searchType") {
        "" | "name" => SearchField::Name,
        "contacts" => SearchField::Contacts,
        "scope" => SearchField::Scope,
        "grantType" => SearchField::GrantType,
        "redirectUri" => SearchField::RedirectUri,
        _ => {
            let known = "name, contacts, scope, grantType, redirectUri";
            return Err(IamError::bad(format!("{FAULT}: searchType: one of {known}")));
        }
    };
    // INDIGO IAM can sort by any column of its table. For columns other than these, clients are sorted by ID.
    let order = match named("sortProperties") {
        "clientName" => ClientOrder::Name,
        "clientDescription" => ClientOrder::Description,
        "createdAt" => ClientOrder::Created,
        "clientLastUsed.lastUsed" => ClientOrder::LastUsed,
        _ => ClientOrder::Id,
    };
    let descending = named("sortDirection").eq_ignore_ascii_case("desc");
    Ok(ClientSearch { text, field, order, descending, ..registered(call) })
}

/// Returns a page of the clients that match a search.
pub(super) async fn page_of(
    call: &MemberCall,
    page: Page,
    search: &ClientSearch,
) -> Result<ListOf<ClientView>, IamError> {
    let found = every(call, |_, client| Ok(search.find(&client))).await?;
    let (total, found) = page.of_all(search.in_order(found));
    let shown = call.read(|view| {
        let seen = call.see(view, Right::ReadClients)?;
        let one = |id: ClientId| -> Result<Option<ClientView>, Abort> {
            seen.client(&id)?.map(|client| ClientView::of(&call.realm.row, &id, &client.row)).transpose()
        };
        Ok(each(found.clone(), one)?)
    });
    Ok(page.list(total, shown.await?))
}

async fn find(call: Call) -> Result<Json<ListOf<ClientView>>, IamError> {
    let (page, mut search) = (Page::strict(&call, FAULT)?, asked(&call)?);
    if let Some(owner) = call.text("accountId").filter(|owner| !owner.is_empty()) {
        let owner = UserId::parse(owner).ok();
        let owned = call.read(|view| {
            let seen = call.see(view, Right::ReadClients)?;
            Ok(owner.map(|owner| seen.clients_of(owner)).transpose()?.unwrap_or_default())
        });
        search.among = Some(owned.await?);
    }
    page_of(&call, page, &search).await.map(Json)
}

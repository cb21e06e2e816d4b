//! Compares searches in the client list with a plain scan of the records.

use std::collections::BTreeSet;

use raft_store_core::StoredRecord;

use super::client_search::{ClientOrder, ClientSearch, SearchField};
use super::clients::{encode_row, resource_id};
use super::sort_index::SortFields;
use super::{RealmLists, ResourceList};
use crate::clients::client::{Client, Clients, GrantType};
use crate::ids::ClientId;
use crate::testing::{id, vo};

const ORDERS: [ClientOrder; 5] =
    [ClientOrder::Id, ClientOrder::Name, ClientOrder::Description, ClientOrder::Created, ClientOrder::LastUsed];
const SORT_ORDERS: &[SortFields] = &[
    ClientOrder::Id.fields(),
    ClientOrder::Name.fields(),
    ClientOrder::Description.fields(),
    ClientOrder::Created.fields(),
    ClientOrder::LastUsed.fields(),
];
const FIELDS: [SearchField; 5] =
    [SearchField::Name, SearchField::Contacts, SearchField::Scope, SearchField::GrantType, SearchField::RedirectUri];
/// More than one chunk, so that search hints are used.
const CLIENT_COUNT: usize = 600;

fn new_client(number: usize) -> StoredRecord<Clients> {
    let pick = |texts: &[&str]| texts[number % texts.len()].to_owned();
    let time_ms = |period: usize| u64::try_from(number % period).unwrap() * 256;
    let row = Client {
        client_name: pick(&["", "Data", "data mover", "DATA", "Straße", "Électre", "electre"]),
        client_description: pick(&["", "Moves files", "moves", "Überträgt", "Z"]),
        contacts: (0..number % 3).map(|contact| format!("Ops{contact}@site{number}.example")).collect(),
        scope: pick(&["", "openid storage.read:/Data", "openid profile"]),
        grant_types: GrantType::ALL.iter().skip(number % 11).take(2).map(|grant| grant.stored()).collect(),
        redirect_uris: (0..number % 2).map(|_| format!("https://Site{number}.example/É")).collect(),
        forward_auth_origins: (0..number % 5 / 4).map(|_| "https://proxy.example".to_owned()).collect(),
        dynamically_registered: number.is_multiple_of(4),
        created_ms: time_ms(13),
        last_used_ms: time_ms(17),
        ..Client::default()
    };
    StoredRecord::uncommitted((vo(), id(&format!("{}{number}", pick(&["Agent-", "agent-", "fts", "B"])))), row)
}

/// Builds the list. Half of the clients are sorted when the indexes are built, and the others are inserted later.
fn build_lists(records: &[StoredRecord<Clients>]) -> RealmLists {
    let to_change = |client: &StoredRecord<Clients>| (resource_id(client.key.1.as_str()), Some(encode_row(client)));
    let (early, late) = records.split_at(records.len() / 2);
    let mut clients = ResourceList::default();
    clients.apply_changes(&early.iter().map(to_change).collect(), &[]);
    for order in ORDERS {
        clients.build_index(order.fields());
    }
    clients.apply_changes(&late.iter().map(to_change).collect(), SORT_ORDERS);
    RealmLists { clients, ..RealmLists::default() }
}

fn is_match(search: &ClientSearch, id: &ClientId, client: &Client) -> bool {
    let needle = search.text.to_lowercase();
    let has_text = |text: &str| text.to_lowercase().contains(&needle);
    let matches_text = match search.field {
        SearchField::Name => has_text(id.as_str()) || has_text(&client.client_name),
        SearchField::Contacts => client.contacts.iter().any(|contact| has_text(contact)),
        SearchField::Scope => client.scope.split_whitespace().any(has_text),
        SearchField::GrantType => {
            GrantType::ALL.iter().any(|grant| client.allows_grant(*grant) && has_text(grant.name()))
        }
        SearchField::RedirectUri => {
            client.redirect_uris.iter().chain(&client.forward_auth_origins).any(|uri| has_text(uri))
        }
    };
    matches_text
        && search.only_ids.as_ref().is_none_or(|ids| ids.contains(id))
        && (client.dynamically_registered || !search.registered_only)
}

fn scan(records: &[StoredRecord<Clients>], search: &ClientSearch) -> Vec<ClientId> {
    let mut matches: Vec<_> = records.iter().filter(|client| is_match(search, &client.key.1, &client.row)).collect();
    matches.sort_by_cached_key(|client| {
        let key = match search.order {
            ClientOrder::Id => (0, String::new()),
            ClientOrder::Name => (0, client.row.client_name.to_lowercase()),
            ClientOrder::Description => (0, client.row.client_description.to_lowercase()),
            ClientOrder::Created => (client.row.created_ms, String::new()),
            ClientOrder::LastUsed => (client.row.last_used_ms, String::new()),
        };
        (key, client.key.1.clone())
    });
    if search.descending {
        matches.reverse();
    }
    matches.into_iter().map(|client| client.key.1.clone()).collect()
}

#[test]
fn search_equals_a_scan_for_every_field_and_order() {
    let records: Vec<_> = (0..CLIENT_COUNT).map(new_client).collect();
    let lists = build_lists(&records);
    let check = |search: &ClientSearch| {
        let expected = scan(&records, search);
        for positions in [0..usize::MAX, 3..10, 0..0] {
            let page: Vec<_> = expected.iter().take(positions.end).skip(positions.start).cloned().collect();
            assert_eq!(lists.search_clients(search, positions), (expected.len(), page), "{search:?}");
        }
    };
    let texts = ["", "é", "DA", "data", "ÉLEC", "straße", "strasse", "AGENT-12", "site77.", "d p", "_code", "proxy"];
    let owned = vec![id("Agent-12"), id("agent-77"), id("B3"), id("unknown")];
    for field in FIELDS {
        for text in texts {
            let search = ClientSearch { text: text.into(), field, ..ClientSearch::default() };
            for (order, descending) in ORDERS.into_iter().flat_map(|order| [(order, false), (order, true)]) {
                check(&ClientSearch { order, descending, ..search.clone() });
            }
            check(&ClientSearch { registered_only: true, ..search.clone() });
            check(&ClientSearch { only_ids: Some(owned.clone()), ..search });
        }
    }
}

#[test]
fn scopes_and_their_clients_are_listed() {
    let lists = build_lists(&(0..9).map(new_client).collect::<Vec<_>>());
    assert_eq!(lists.client_scopes(), BTreeSet::from(["openid", "profile", "storage.read:/Data"]));
    assert_eq!(lists.clients_with_scope(|scope| scope == "profile", 2), [id("Agent-8"), id("agent-5")]);
}

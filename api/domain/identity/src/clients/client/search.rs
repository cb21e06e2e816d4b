//! Text search and sorting of clients.

use std::cmp::Reverse;

use raft_store_core::StoredRecord;

use super::field_enums::GrantType;
use super::record::{Client, Clients};
use crate::RecordKey as _;
use crate::ids::ClientId;

/// The fields in which to search for a text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SearchField {
    /// The name and the ID.
    #[default]
    Name,
    /// Each contact.
    Contacts,
    /// Each scope.
    Scope,
    /// The name of each grant type that the client may use.
    GrantType,
    /// Each redirect URI or forward authentication origin.
    RedirectUri,
}

/// The sort key of a client search. Ties are ordered by ID.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ClientOrder {
    /// The client ID.
    #[default]
    Id,
    /// The name, ignoring case.
    Name,
    /// The description, ignoring case.
    Description,
    /// The creation time.
    Created,
    /// The day on which the client was last issued a token.
    LastUsed,
}

/// The filter and sort order of a client search. The default matches all clients.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientSearch {
    /// The text that the field must contain, ignoring case. An empty text matches everything.
    pub text: String,
    /// The fields to search.
    pub field: SearchField,
    /// Whether to match only dynamically registered clients.
    pub registered_only: bool,
    /// If set, only these clients can match.
    pub only_ids: Option<Vec<ClientId>>,
    /// The sort key.
    pub order: ClientOrder,
    /// Whether to sort in descending order.
    pub descending: bool,
}

/// A matching client, with its sort key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ClientMatch {
    sort_number: u64,
    sort_text: String,
    id: ClientId,
}

impl ClientSearch {
    /// Returns a match if the client satisfies the search.
    #[must_use]
    pub fn match_client(&self, client: &StoredRecord<Clients>) -> Option<ClientMatch> {
        let id = client.client_id();
        let row = &client.row;
        let is_included = self.only_ids.as_ref().is_none_or(|ids| ids.contains(id));
        if !is_included || (self.registered_only && !row.dynamically_registered) || !self.matches_text(id, row) {
            return None;
        }
        let (number, text) = match self.order {
            ClientOrder::Id => (0, String::new()),
            ClientOrder::Name => (0, row.client_name.to_lowercase()),
            ClientOrder::Description => (0, row.client_description.to_lowercase()),
            ClientOrder::Created => (row.created_ms, String::new()),
            ClientOrder::LastUsed => (row.last_used_ms, String::new()),
        };
        Some(ClientMatch { sort_number: number, sort_text: text, id: id.clone() })
    }

    fn matches_text(&self, id: &ClientId, client: &Client) -> bool {
        let needle = self.text.to_lowercase();
        let contains_needle = |text: &str| needle.is_empty() || text.to_lowercase().contains(&needle);
        let matches_redirect_uri =
            || client.redirect_uris.iter().chain(&client.forward_auth_origins).any(|uri| contains_needle(uri));
        match self.field {
            SearchField::Name => contains_needle(id.as_str()) || contains_needle(&client.client_name),
            SearchField::Contacts => client.contacts.iter().any(|contact| contains_needle(contact)),
            SearchField::Scope => client.scope.split_whitespace().any(contains_needle),
            SearchField::GrantType => {
                GrantType::ALL.iter().any(|grant| client.allows_grant(*grant) && contains_needle(grant.name()))
            }
            SearchField::RedirectUri => matches_redirect_uri(),
        }
    }

    /// Sorts the matches in the search's order and returns their IDs.
    #[must_use]
    pub fn sorted_ids(&self, mut matches: Vec<ClientMatch>) -> Vec<ClientId> {
        if self.descending {
            matches.sort_by(|left, right| Reverse(left).cmp(&Reverse(right)));
        } else {
            matches.sort();
        }
        matches.into_iter().map(|client| client.id).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::RealmId;

    fn client(id: &str, name: &str, created_ms: u64) -> StoredRecord<Clients> {
        let key = (RealmId::parse("vo").unwrap(), ClientId::parse(id).unwrap());
        let row = Client {
            client_name: name.into(),
            scope: "openid storage.read:/".into(),
            redirect_uris: vec![format!("https://{id}.example/cb")],
            forward_auth_origins: vec![format!("https://{id}.proxy.example")],
            dynamically_registered: id == "agent",
            created_ms,
            ..Client::default()
        };
        StoredRecord::uncommitted(key, row)
    }

    #[test]
    fn clients_are_found_by_a_text_and_ordered() {
        let clients = [client("rucio", "Data", 3), client("agent", "My laptop", 1), client("fts", "data mover", 2)];
        let search_ids = |search: &ClientSearch| {
            let ids = search.sorted_ids(clients.iter().filter_map(|client| search.match_client(client)).collect());
            ids.iter().map(ClientId::to_string).collect::<Vec<_>>().join(" ")
        };
        let default_search = ClientSearch::default;
        for (search, expected) in [
            (default_search(), "agent fts rucio"),
            (ClientSearch { text: "DATA".into(), ..default_search() }, "fts rucio"),
            (ClientSearch { text: "rUcio".into(), ..default_search() }, "rucio"),
            (ClientSearch { text: "FTS.example".into(), field: SearchField::RedirectUri, ..default_search() }, "fts"),
            (ClientSearch { text: "laptop".into(), ..default_search() }, "agent"),
            (ClientSearch { text: "fts.proxy".into(), field: SearchField::RedirectUri, ..default_search() }, "fts"),
            (ClientSearch { text: "storage".into(), field: SearchField::Scope, ..default_search() }, "agent fts rucio"),
            (ClientSearch { text: "a".into(), field: SearchField::Contacts, ..default_search() }, ""),
            (ClientSearch { registered_only: true, ..default_search() }, "agent"),
            (ClientSearch { only_ids: Some(vec![ClientId::parse("fts").unwrap()]), ..default_search() }, "fts"),
            (ClientSearch { order: ClientOrder::Name, ..default_search() }, "rucio fts agent"),
            (ClientSearch { order: ClientOrder::Created, descending: true, ..default_search() }, "rucio fts agent"),
        ] {
            assert_eq!(search_ids(&search), expected, "{search:?}");
        }
    }
}

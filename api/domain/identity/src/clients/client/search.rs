//! Text search and sorting of clients.

use std::cmp::Reverse;

use raft_store_core::Stored;

use super::kinds::GrantType;
use super::record::{Client, Clients};
use crate::ids::ClientId;

/// The fields in which to search for a text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SearchField {
    /// The name and the id.
    #[default]
    Name,
    /// The name, the id and each redirect URI.
    NameOrAddress,
    /// Each contact.
    Contacts,
    /// Each scope.
    Scope,
    /// The name of each grant type that the client may use.
    GrantType,
    /// Each redirect URI.
    RedirectUri,
}

/// The sort key of a client search. Ties are ordered by id.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ClientOrder {
    /// The id.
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
    pub registered: bool,
    /// If set, only these clients can match.
    pub among: Option<Vec<ClientId>>,
    /// The sort key.
    pub order: ClientOrder,
    /// Whether to sort in descending order.
    pub descending: bool,
}

/// A matching client, with its sort key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct FoundClient {
    number: u64,
    text: String,
    id: ClientId,
}

impl ClientSearch {
    /// Returns a match if the client satisfies the search.
    #[must_use]
    pub fn find(&self, client: &Stored<Clients>) -> Option<FoundClient> {
        let (id, row) = (&client.key.1, &client.row);
        let is_meant = self.among.as_ref().is_none_or(|all| all.contains(id));
        if !is_meant || (self.registered && !row.dynamically_registered) || !self.holds(id, row) {
            return None;
        }
        let (number, text) = match self.order {
            ClientOrder::Id => (0, String::new()),
            ClientOrder::Name => (0, row.client_name.to_lowercase()),
            ClientOrder::Description => (0, row.client_description.to_lowercase()),
            ClientOrder::Created => (row.created_ms, String::new()),
            ClientOrder::LastUsed => (row.last_used_ms, String::new()),
        };
        Some(FoundClient { number, text, id: id.clone() })
    }

    fn holds(&self, id: &ClientId, client: &Client) -> bool {
        let wanted = self.text.to_lowercase();
        let has = |text: &str| wanted.is_empty() || text.to_lowercase().contains(&wanted);
        let in_address = || client.redirect_uris.iter().any(|uri| has(uri));
        match self.field {
            SearchField::Name => has(id.as_str()) || has(&client.client_name),
            SearchField::NameOrAddress => has(id.as_str()) || has(&client.client_name) || in_address(),
            SearchField::Contacts => client.contacts.iter().any(|contact| has(contact)),
            SearchField::Scope => client.scope.split_whitespace().any(has),
            SearchField::GrantType => GrantType::ALL.iter().any(|grant| client.may_use(*grant) && has(grant.name())),
            SearchField::RedirectUri => in_address(),
        }
    }

    /// Sorts the matches in the search's order and returns their ids.
    #[must_use]
    pub fn in_order(&self, mut found: Vec<FoundClient>) -> Vec<ClientId> {
        if self.descending {
            found.sort_by(|one, other| Reverse(one).cmp(&Reverse(other)));
        } else {
            found.sort();
        }
        found.into_iter().map(|client| client.id).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::RealmId;

    fn client(id: &str, name: &str, created_ms: u64) -> Stored<Clients> {
        let key = (RealmId::parse("vo").unwrap(), ClientId::parse(id).unwrap());
        let row = Client {
            client_name: name.into(),
            scope: "openid storage.read:/".into(),
            redirect_uris: vec![format!("https://{id}.example/cb")],
            dynamically_registered: id == "agent",
            created_ms,
            ..Client::default()
        };
        Stored::uncommitted(key, row)
    }

    #[test]
    fn clients_are_found_by_a_text_and_ordered() {
        let all = [client("rucio", "Data", 3), client("agent", "My laptop", 1), client("fts", "data mover", 2)];
        let found = |search: &ClientSearch| {
            let ids = search.in_order(all.iter().filter_map(|client| search.find(client)).collect());
            ids.iter().map(ClientId::to_string).collect::<Vec<_>>().join(" ")
        };
        let usual = ClientSearch::default;
        for (search, expected) in [
            (usual(), "agent fts rucio"),
            (ClientSearch { text: "DATA".into(), ..usual() }, "fts rucio"),
            (ClientSearch { text: "rUcio".into(), ..usual() }, "rucio"),
            (ClientSearch { text: "FTS.example".into(), field: SearchField::NameOrAddress, ..usual() }, "fts"),
            (ClientSearch { text: "laptop".into(), field: SearchField::NameOrAddress, ..usual() }, "agent"),
            (ClientSearch { text: "storage".into(), field: SearchField::Scope, ..usual() }, "agent fts rucio"),
            (ClientSearch { text: "a".into(), field: SearchField::Contacts, ..usual() }, ""),
            (ClientSearch { registered: true, ..usual() }, "agent"),
            (ClientSearch { among: Some(vec![ClientId::parse("fts").unwrap()]), ..usual() }, "fts"),
            (ClientSearch { order: ClientOrder::Name, ..usual() }, "rucio fts agent"),
            (ClientSearch { order: ClientOrder::Created, descending: true, ..usual() }, "rucio fts agent"),
        ] {
            assert_eq!(found(&search), expected, "{search:?}");
        }
    }
}

//! Searches of clients by one field, in a chosen order and with exact totals, as INDIGO IAM's API offers them.

use std::collections::BTreeSet;
use std::ops::Range;

use memchr::memmem::Finder;

use super::RealmLists;
use super::clients::{ClientFilter, client_id, resource_id};
use super::fields::{ListField, RowFields};
use super::list::{ResourceList, RowFilter};
use super::search::SearchResults;
use super::slots::RowSelection;
use super::sort_index::SortFields;
use crate::clients::client::GrantType;
use crate::ids::ClientId;

const REGISTERED: &[u8] = &[ClientFilter::Registered as u8];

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
    /// The text that the field must contain, ignoring case. An empty text matches every client that has the field.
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

impl ClientOrder {
    pub(super) const fn fields(self) -> SortFields {
        match self {
            Self::Id => &[ListField::ClientId],
            Self::Name => &[ListField::ClientName, ListField::ClientId],
            Self::Description => &[ListField::Description, ListField::ClientId],
            Self::Created => &[ListField::Created, ListField::ClientId],
            Self::LastUsed => &[ListField::LastUsed, ListField::ClientId],
        }
    }
}

fn scope_text(row: RowFields<'_>) -> &str {
    row.first(ListField::Scopes).and_then(|scopes| std::str::from_utf8(scopes).ok()).unwrap_or_default()
}

impl ClientSearch {
    /// Selects the matching clients.
    fn select(&self, clients: &ResourceList) -> RowSelection {
        let text = self.text.to_lowercase();
        let finder = Finder::new(text.as_bytes());
        let has_text = |value: &[u8]| finder.find(value).is_some();
        let grants = GrantType::ALL.iter().filter(|grant| grant.name().to_lowercase().contains(&text));
        let grants: Vec<[u8; 4]> = grants.map(|grant| grant.stored().to_be_bytes()).collect();
        let predicate = |row: RowFields<'_>| {
            if self.registered_only && !row.values(ListField::ClientFlag).any(|flag| flag == REGISTERED) {
                return false;
            }
            match self.field {
                SearchField::Name => {
                    row.values(ListField::ClientName).any(has_text)
                        || row.values(ListField::ClientId).any(|id| has_text(&id.to_ascii_lowercase()))
                }
                SearchField::Contacts => row.values(ListField::Contact).any(has_text),
                SearchField::Scope => {
                    scope_text(row).to_lowercase().split_whitespace().any(|scope| has_text(scope.as_bytes()))
                }
                SearchField::GrantType => {
                    row.values(ListField::GrantType).any(|held| grants.iter().any(|grant| grant.as_slice() == held))
                }
                SearchField::RedirectUri => row.values(ListField::RedirectUri).any(has_text),
            }
        };
        if let Some(ids) = &self.only_ids {
            let ids: Vec<_> = ids.iter().map(|id| resource_id(id.as_str())).collect();
            return clients.select_ids(ids.iter().filter(|id| clients.get(id).is_some_and(predicate)));
        }
        if text.is_empty() && self.field == SearchField::Name && !self.registered_only {
            return clients.select_all();
        }
        let mut filter = RowFilter::new(&predicate);
        // Scopes and grant types have no search hints. The hints for the ID come from the display name.
        if !matches!(self.field, SearchField::Scope | SearchField::GrantType) {
            filter = filter.with_text(text.as_bytes());
        }
        if self.registered_only {
            filter = filter.with_exact_value(ListField::ClientFlag, REGISTERED);
        }
        clients.select(format!("search {:?} {} {text}", self.field, self.registered_only).as_bytes(), &filter)
    }
}

impl RealmLists {
    /// Returns the number of clients that match a search, and the IDs of those at these positions.
    #[must_use]
    pub fn search_clients(&self, search: &ClientSearch, positions: Range<usize>) -> (usize, Vec<ClientId>) {
        let Some(order) = self.clients.sorted_by_fields(search.order.fields()) else { return (0, Vec::new()) };
        let selection = search.select(&self.clients);
        let page = SearchResults::from_view(&order.restrict_to(&selection), search.descending, positions);
        (page.total, page.ids.iter().filter_map(|id| client_id(self.clients.get(id)?)).collect())
    }

    /// Returns the first `limit` clients, in order of ID, that have a scope for which `is_match` returns true.
    #[must_use]
    pub fn clients_with_scope(&self, is_match: impl Fn(&str) -> bool, limit: usize) -> Vec<ClientId> {
        let Some(order) = self.clients.sorted_by(ListField::ClientId) else { return Vec::new() };
        let holders = order.rows(0..order.len()).filter(|(_, row)| scope_text(*row).split_whitespace().any(&is_match));
        holders.filter_map(|(_, row)| client_id(row)).take(limit).collect()
    }

    /// Returns every scope that any client has.
    #[must_use]
    pub fn client_scopes(&self) -> BTreeSet<&str> {
        // Most clients have one of a few lists of scopes.
        let lists: BTreeSet<&str> = self.clients.rows(None).map(|(_, row)| scope_text(row)).collect();
        lists.into_iter().flat_map(str::split_whitespace).collect()
    }
}

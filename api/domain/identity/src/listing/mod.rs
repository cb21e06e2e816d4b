//! In-memory lists of users, groups and clients. Every replica keeps a short row for each, so that the cost of a page,
//! a total or a search does not depend on how many there are.
//!
//! The rows are not replicated. Each replica loads them from the tables in steps and then keeps them in sync: before it
//! responds, it applies the writes since the last sync, using the same view from which the response is built. The rows
//! are therefore never older or newer than the rest of the response.

mod client_search;
pub mod clients;
mod collation;
mod fields;
mod full_names;
mod list;
mod members;
mod ngram_filter;
mod roles;
mod rows;
mod search;
mod search_cache;
mod slots;
mod sort_index;
mod sorted_view;
mod sync;
mod tree;
pub mod users;

#[cfg(test)]
mod client_search_test;
#[cfg(test)]
mod large_search_test;
#[cfg(test)]
mod search_test;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

pub use client_search::{ClientOrder, ClientSearch, SearchField};
pub use collation::{Collation, fold_accents};
pub use fields::{ListField, RowFields, encode_timestamp, fold_text};
pub use list::{ResourceList, RowFilter};
pub use search::{SearchOrder, SearchResults, UserSearch};
pub use slots::RowSelection;
pub use sort_index::KeyInclusion;
pub use sorted_view::SortedView;
pub use sync::{ListCache, ListTotals};

/// The UUID of a user or group, or a digest of a client's ID, as bytes.
pub type ResourceId = [u8; 16];
/// New rows by ID; `None` means that the row was removed.
type RowChanges = BTreeMap<ResourceId, Option<Vec<u8>>>;

/// The fields that a filter can look up through their sort order. Each resource has at most one value for each.
pub const RANGE_FILTER_FIELDS: [ListField; 6] = [
    ListField::UserName,
    ListField::DisplayName,
    ListField::FamilyName,
    ListField::Active,
    ListField::Created,
    ListField::Modified,
];

/// The lists of one realm at one revision.
#[derive(Clone, Debug, Default)]
pub struct RealmLists {
    /// The realm's users, excluding those being deleted.
    pub users: ResourceList,
    /// The realm's groups.
    pub groups: ResourceList,
    /// The realm's clients; see [`clients::ClientListQuery`].
    pub clients: ResourceList,
    /// The names of the application roles, in one row for each client that has any and one for the realm.
    pub roles: ResourceList,
    /// The number of users who have a second factor.
    pub users_with_factor: usize,
}

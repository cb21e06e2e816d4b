//! In-memory lists of users and groups. Every replica keeps a short row for each, so that the cost of a page, a total
//! or a search does not depend on how many there are.
//!
//! The rows are not replicated. Each replica loads them from the tables in steps and then keeps them in sync: before it
//! responds, it applies the writes since the last sync, using the same view from which the response is built. The rows
//! are therefore never older or newer than the rest of the response.

mod fields;
mod follow;
mod full_names;
mod in_order;
mod list;
mod ordered;
pub mod people;
mod remembered;
mod rows;
mod search;
mod signature;
mod slots;
mod tree;

#[cfg(test)]
mod search_many_test;
#[cfg(test)]
mod search_test;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

pub use fields::{Field, Fields, folded, moment};
pub use follow::Lists;
pub use in_order::InOrder;
pub use list::{List, Question};
pub use search::{Found, Search, SearchOrder};
pub use slots::Selection;

/// The UUID of a user or group, as bytes.
pub type Id = [u8; 16];
/// New rows by ID; `None` means that the row was removed.
type Changes = BTreeMap<Id, Option<Vec<u8>>>;

/// The fields that a filter can look up through their sort order. Each resource has at most one value for each.
pub const ORDERS: [Field; 6] =
    [Field::UserName, Field::DisplayName, Field::FamilyName, Field::Active, Field::Created, Field::Modified];

/// The lists of one realm at one revision.
#[derive(Clone, Debug, Default)]
pub struct OfRealm {
    /// The realm's users, excluding those being deleted.
    pub users: List,
    /// The realm's groups.
    pub groups: List,
}

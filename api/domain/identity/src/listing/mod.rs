//! Users and groups as lists show them: a short row for each, in memory on every replica, so that a page, a total or a
//! search costs the same however many there are.
//!
//! The rows are not replicated. Each replica reads them from the tables in steps, and then follows the tables: before
//! an answer, it reads what was written since, from the same view that the answer is made from. So the rows are never
//! older or newer than the rest of the answer.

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

/// A UUID's bytes.
pub type Id = [u8; 16];
/// New rows by id; `None`: there is none any more.
type Changes = BTreeMap<Id, Option<Vec<u8>>>;

/// The fields whose values a filter can ask for by their order. Each resource has one value of them at most.
pub const ORDERS: [Field; 6] =
    [Field::UserName, Field::DisplayName, Field::FamilyName, Field::Active, Field::Created, Field::Modified];

/// The lists of one realm at one revision.
#[derive(Clone, Debug, Default)]
pub struct OfRealm {
    /// Its users, without those who are being deleted.
    pub users: List,
    /// Its groups.
    pub groups: List,
}

//! The list of application roles, in the order of client IDs and then of role names.

use std::ops::Range;

use memchr::memmem;
use raft_store_core::StoredRecord;

use super::RealmLists;
use super::collation::fold_accents;
use super::fields::{ListField, RowEncoder, RowFields};
use super::list::RowFilter;
use super::slots::RowSelection;
use super::users::MAX_COUNTED;
use crate::users::app_role::{RoleCatalogues, RoleName};

pub(super) fn encode_row(StoredRecord { key: (_, application), row, .. }: &StoredRecord<RoleCatalogues>) -> Vec<u8> {
    let mut out = RowEncoder::default();
    for name in row.roles.keys() {
        out.push_bytes(ListField::DisplayName, fold_accents(name).as_bytes());
    }
    for name in row.roles.keys() {
        out.push_bytes(ListField::LeafName, name.as_bytes());
    }
    out.push_bytes(ListField::ClientId, application.as_bytes());
    out.0
}

fn role_name(row: RowFields<'_>, name: &[u8]) -> RoleName {
    let application = String::from_utf8_lossy(row.first(ListField::ClientId).unwrap_or_default());
    RoleName::from_stored(&application, &String::from_utf8_lossy(name))
}

fn contains(value: &[u8], term: &str) -> bool {
    memmem::find(value, term.as_bytes()).is_some()
}

impl RealmLists {
    /// Returns the roles at these positions, and the number of all roles.
    #[must_use]
    pub fn list_roles(&self, positions: Range<usize>) -> (Vec<RoleName>, usize) {
        let Some(order) = self.roles.sorted_by(ListField::ClientId) else { return (Vec::new(), 0) };
        let mut page = Vec::new();
        let mut total = 0;
        for (_, row) in order.rows(0..order.len()) {
            for name in row.values(ListField::LeafName) {
                if positions.contains(&total) {
                    page.push(role_name(row, name));
                }
                total += 1;
            }
        }
        (page, total)
    }

    /// Returns the first `limit` roles for which each word of the text occurs in the role's name, or in its client's
    /// name or ID.
    #[must_use]
    pub fn search_roles(&self, text: &str, limit: usize) -> Vec<RoleName> {
        let Some(mut order) = self.roles.sorted_by(ListField::ClientId) else { return Vec::new() };
        let text = fold_accents(text).replace(['/', ':'], " ");
        let few = text.split_whitespace().find_map(|term| self.select_role_rows(term));
        if let Some(selection) = &few {
            order = order.restrict_to(selection);
        }
        let mut found = Vec::new();
        for (id, row) in order.rows(0..order.len()) {
            let client =
                self.clients.get(&id).and_then(|client| client.first(ListField::DisplayName)).unwrap_or_default();
            for (folded, name) in row.values(ListField::DisplayName).zip(row.values(ListField::LeafName)) {
                if found.len() == limit {
                    return found;
                }
                if text.split_whitespace().all(|term| contains(folded, term) || contains(client, term)) {
                    found.push(role_name(row, name));
                }
            }
        }
        found
    }

    /// Selects the rows whose client or one of whose roles matches a term. Returns `None` if there are many.
    fn select_role_rows(&self, term: &str) -> Option<RowSelection> {
        let predicate = |row: RowFields<'_>| row.values(ListField::DisplayName).any(|value| contains(value, term));
        let filter = RowFilter::new(&predicate).with_text(term.as_bytes());
        let cache_key = format!("name {term}");
        let mut selection = self.roles.select_at_most(cache_key.as_bytes(), &filter, MAX_COUNTED)?;
        let clients = self.clients.select_at_most(cache_key.as_bytes(), &filter, MAX_COUNTED)?;
        for slot in self.clients.rows(Some(&clients)).filter_map(|(id, _)| self.roles.slot(&id)) {
            selection.insert(slot);
        }
        Some(selection)
    }
}

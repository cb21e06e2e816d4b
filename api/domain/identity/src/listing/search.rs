//! Paged searches for management interfaces: by part of a name, by label, or by authority.

use std::ops::Range;

use memchr::memmem::Finder;

use super::collation::fold_accents;
use super::fields::{ListField, RowFields, encode_label, fold_text};
use super::full_names::{self, GroupNameIndex};
use super::list::{ResourceList, RowFilter};
use super::slots::RowSelection;
use super::sort_index::KeyInclusion;
use super::sorted_view::SortedView;
use super::{RealmLists, ResourceId};
use crate::ids::UserId;
use crate::users::user::Authority;

/// One page of matching IDs, and the total number of matches.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SearchResults {
    /// The number of matches on all pages.
    pub total: usize,
    /// The IDs on the requested page. There are fewer, or none, if the results end earlier.
    pub ids: Vec<ResourceId>,
}

/// The sort order of a user search. Ties are sorted by ID, and users without a value come last.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SearchOrder {
    /// Given name, then family name.
    #[default]
    Name,
    /// User name, which is unique.
    UserName,
    /// Primary email address.
    Email,
    /// Creation time.
    Created,
}

/// The parameters of a user search.
#[derive(Clone, Copy, Debug, Default)]
pub struct UserSearch<'a> {
    /// Part of a name or email address, or the beginning of an ID. Empty text matches all users.
    pub text: &'a str,
    /// The sort order of the results.
    pub sort_by: SearchOrder,
    /// Whether that order is reversed.
    pub descending: bool,
    /// Whether secondary email addresses and certificates are hidden from the caller, and so are not searched.
    pub summary_only: bool,
}

impl SearchOrder {
    const fn fields(self) -> &'static [ListField] {
        match self {
            Self::Name => &[ListField::GivenName, ListField::FamilyName],
            Self::UserName => &[ListField::UserName],
            Self::Email => &[ListField::Email],
            Self::Created => &[ListField::Created],
        }
    }
}

/// The fields that are searched besides a user's names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SearchedFields {
    PrimaryEmail,
    Emails,
    EmailsAndCertificates,
}

/// A matcher for search text.
struct TextMatcher {
    folded: String,
    finder: Finder<'static>,
}

impl TextMatcher {
    fn new(text: &str) -> Self {
        let folded = fold_text(text);
        Self { finder: Finder::new(&folded).into_owned(), folded }
    }

    fn is_in(&self, value: &[u8]) -> bool {
        self.finder.find(value).is_some()
    }

    /// Returns whether the text occurs in "given family", the user name, or another searched field.
    fn matches_user(&self, row: RowFields<'_>, searched: SearchedFields) -> bool {
        let mut given_name = &[][..];
        let mut family = &[][..];
        for (field, value) in row.entries() {
            match field {
                ListField::FamilyName => family = value,
                ListField::GivenName => given_name = value,
                ListField::CertificateSubject if searched != SearchedFields::EmailsAndCertificates => continue,
                ListField::Email if searched == SearchedFields::PrimaryEmail && row.first(field) != Some(value) => {
                    continue;
                }
                ListField::UserName | ListField::Email | ListField::CertificateSubject => {}
                _ => continue,
            }
            if self.is_in(value) {
                return true;
            }
        }
        !given_name.is_empty() && !family.is_empty() && self.spans_names(given_name, family)
    }

    /// Returns whether the text begins in the given name and ends in the family name.
    fn spans_names(&self, given_name: &[u8], family_name: &[u8]) -> bool {
        let mut splits = self.folded.match_indices(' ').map(|(offset, space)| {
            let (before, after) = self.folded.split_at(offset);
            (before, after.strip_prefix(space).unwrap_or_default())
        });
        splits
            .any(|(before, after)| given_name.ends_with(before.as_bytes()) && family_name.starts_with(after.as_bytes()))
    }

    /// Selects the users whose names or email addresses contain the text.
    fn select(&self, users: &ResourceList, searched: SearchedFields) -> RowSelection {
        if self.folded.is_empty() {
            return users.select_all();
        }
        let cache_key = format!("{searched:?} {}", self.folded);
        let predicate = |row: RowFields<'_>| self.matches_user(row, searched);
        users.select(cache_key.as_bytes(), &RowFilter::new(&predicate).with_text(self.folded.as_bytes()))
    }

    /// Adds every resource whose ID begins with the text.
    fn add_id_prefix_matches(&self, list: &ResourceList, selection: &mut RowSelection) {
        let pad_id = |padding: &str| {
            let rest = padding.get(self.folded.len()..)?;
            UserId::parse(&format!("{}{rest}", self.folded)).ok()
        };
        let first = pad_id("00000000-0000-0000-0000-000000000000");
        let last = pad_id("ffffffff-ffff-ffff-ffff-ffffffffffff");
        if let (Some(first), Some(last)) = (first, last) {
            let order = list.by_id();
            let start = order.count_before(None, first.0, KeyInclusion::Exclusive);
            let end = order.count_before(None, last.0, KeyInclusion::Inclusive);
            for slot in order.slots(start..end) {
                selection.insert(slot);
            }
        }
    }
}

/// Selects the resources that have a label.
fn select_by_label(list: &ResourceList, prefix: &str, name: &str, value: Option<&str>) -> RowSelection {
    let expected = encode_label(prefix, name, value.unwrap_or_default());
    let predicate = |row: RowFields<'_>| {
        row.values(ListField::Label)
            .any(|label| if value.is_some() { label == expected } else { label.starts_with(&expected) })
    };
    let cache_key = [if value.is_some() { "label " } else { "labels " }.as_bytes(), &expected].concat();
    list.select(&cache_key, &RowFilter::new(&predicate).with_exact_value(ListField::Label, &expected))
}

impl RealmLists {
    /// Finds users whose "given family" name, user name, email address or certificate subject contains the text,
    /// ignoring case, width and Unicode normal form, or whose ID begins with it.
    #[must_use]
    pub fn search_users(&self, search: &UserSearch<'_>, positions: Range<usize>) -> SearchResults {
        let Some(order) = self.users.sorted_by_fields(search.sort_by.fields()) else { return SearchResults::default() };
        let text = TextMatcher::new(search.text);
        if text.folded.is_empty() {
            return SearchResults::from_view(&order, search.descending, positions);
        }
        let searched =
            if search.summary_only { SearchedFields::PrimaryEmail } else { SearchedFields::EmailsAndCertificates };
        let mut selection = text.select(&self.users, searched);
        text.add_id_prefix_matches(&self.users, &mut selection);
        SearchResults::from_view(&order.restrict_to(&selection), search.descending, positions)
    }

    /// Returns the users with this label, sorted by user name. If `value` is `None`, any value matches. Prefix, name
    /// and value are compared exactly.
    #[must_use]
    pub fn users_with_label(
        &self,
        prefix: &str,
        name: &str,
        value: Option<&str>,
        positions: Range<usize>,
    ) -> SearchResults {
        self.page_by_user_name(&select_by_label(&self.users, prefix, name, value), positions)
    }

    /// Returns the users with an authority, active or not, sorted by user name.
    #[must_use]
    pub fn users_with_authority(&self, authority: Authority, positions: Range<usize>) -> SearchResults {
        let Some(order) = self.users.sorted_by(ListField::Authority) else { return SearchResults::default() };
        // Users without an authority sort last.
        let holders = order.rows(0..order.count_before(None, [0; 16], KeyInclusion::Exclusive));
        let ids: Vec<ResourceId> = holders
            .filter(|(_, row)| row.values(ListField::Authority).any(|granted| granted == [authority as u8]))
            .map(|(id, _)| id)
            .collect();
        self.page_by_user_name(&self.users.select_ids(ids.iter()), positions)
    }

    /// Returns the users who have a certificate, in no particular order.
    #[must_use]
    pub fn users_with_certificate(&self) -> Vec<UserId> {
        let holders = self.users.rows(None).filter(|(_, row)| row.first(ListField::CertificateSubject).is_some());
        holders.map(|(id, _)| UserId(id)).collect()
    }

    /// Searches the users in `ids`, which may be in any order, for text in their "given family" name, user name or
    /// email address. Returns them sorted by user name. Unknown IDs are ignored.
    #[must_use]
    pub fn search_users_among(&self, ids: &[ResourceId], text: &str, positions: Range<usize>) -> SearchResults {
        let text = TextMatcher::new(text);
        let mut found = RowSelection::default();
        for id in ids {
            if let Some((slot, row)) = self.users.slot_and_row(id)
                && text.matches_user(row, SearchedFields::Emails)
            {
                found.insert(slot);
            }
        }
        self.page_by_user_name(&found, positions)
    }

    /// Searches like [`search_users_among`](Self::search_users_among), but among a selection from this list of users.
    #[must_use]
    pub fn search_selected_users(&self, among: &RowSelection, text: &str, positions: Range<usize>) -> SearchResults {
        let mut found = RowSelection::default();
        let matching = TextMatcher::new(text).select(&self.users, SearchedFields::Emails);
        for slot in among.iter().filter(|slot| matching.contains(*slot)) {
            found.insert(slot);
        }
        self.page_by_user_name(&found, positions)
    }

    /// Searches all users except the selected ones for text in their "given family" name, user name or email address.
    /// Returns them sorted by user name.
    #[must_use]
    pub fn search_users_excluding(&self, except: &RowSelection, text: &str, positions: Range<usize>) -> SearchResults {
        let mut selection = TextMatcher::new(text).select(&self.users, SearchedFields::Emails);
        for slot in except.iter() {
            selection.remove(slot);
        }
        self.page_by_user_name(&selection, positions)
    }

    /// Finds groups whose full name (`a/b/c`) contains the text, ignoring accents, case, width and Unicode normal form,
    /// or whose ID begins with it. Returns them in the dictionary order of full names. Empty text matches all groups.
    #[must_use]
    pub fn search_groups(&self, text: &str, positions: Range<usize>) -> SearchResults {
        self.search_group_index(self.groups.unaccented_names(), &fold_accents(text), positions)
    }

    /// Searches like [`search_groups`](Self::search_groups), but accents are significant and names sort by code point.
    #[must_use]
    pub fn search_groups_by_code_point(&self, text: &str, positions: Range<usize>) -> SearchResults {
        self.search_group_index(self.groups.full_names(), text, positions)
    }

    /// Returns the first `limit` groups whose full name contains the text, without counting the others. If there are
    /// none, matches IDs like [`search_groups`](Self::search_groups).
    #[must_use]
    pub fn suggest_groups(&self, text: &str, limit: usize) -> Vec<ResourceId> {
        let matcher = TextMatcher::new(&fold_accents(text));
        let slots = self.groups.unaccented_names().find_containing(&matcher.finder);
        let ids: Vec<ResourceId> = slots.filter_map(|slot| self.groups.id(slot)).take(limit).collect();
        if ids.is_empty() { self.search_groups(text, 0..limit).ids } else { ids }
    }

    fn search_group_index(&self, names: &GroupNameIndex, text: &str, positions: Range<usize>) -> SearchResults {
        if text.is_empty() {
            return self.page_of_groups(names, 0..names.slots().len(), positions);
        }
        let text = TextMatcher::new(text);
        let mut selection = RowSelection::default();
        for slot in names.find_containing(&text.finder) {
            selection.insert(slot);
        }
        text.add_id_prefix_matches(&self.groups, &mut selection);
        self.page_by_full_name(names, &selection, positions)
    }

    /// Returns a group's full name, or `None` if the group does not exist.
    #[must_use]
    pub fn group_name(&self, id: &ResourceId) -> Option<String> {
        full_names::original_full_name(&self.groups, id)
    }

    /// Returns the groups with this label, sorted by full name. If `value` is `None`, any value matches. Prefix, name
    /// and value are compared exactly.
    #[must_use]
    pub fn groups_with_label(
        &self,
        prefix: &str,
        name: &str,
        value: Option<&str>,
        positions: Range<usize>,
    ) -> SearchResults {
        self.page_by_full_name(self.groups.full_names(), &select_by_label(&self.groups, prefix, name, value), positions)
    }

    fn page_by_user_name(&self, selection: &RowSelection, positions: Range<usize>) -> SearchResults {
        let order = self.users.sorted_by(ListField::UserName);
        order.map_or_else(SearchResults::default, |order| {
            let descending = false;
            SearchResults::from_view(&order.restrict_to(selection), descending, positions)
        })
    }

    fn page_by_full_name(
        &self,
        names: &GroupNameIndex,
        selection: &RowSelection,
        positions: Range<usize>,
    ) -> SearchResults {
        let slots = names.slots().filter(|slot| selection.contains(*slot));
        let ids: Vec<ResourceId> = slots.filter_map(|slot| self.groups.id(slot)).collect();
        SearchResults { total: ids.len(), ids: ids.into_iter().take(positions.end).skip(positions.start).collect() }
    }
}

impl SearchResults {
    pub(super) fn from_view(order: &SortedView<'_>, descending: bool, positions: Range<usize>) -> Self {
        let total = order.len();
        let start = positions.start.min(total);
        let end = positions.end.min(total);
        if !descending {
            return Self { total, ids: order.ids(start..end) };
        }
        let mut ids = order.ids(total - end..total - start.min(end));
        ids.reverse();
        Self { total, ids }
    }
}

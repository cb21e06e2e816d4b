//! Sorted and filtered lists of users: pages that each continue after the last row of the previous one, totals, and
//! complete selections.

use std::collections::BTreeSet;
use std::ops::Range;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;

use super::ResourceId;
use super::collation::{Collation, dictionary_key, remove_accents};
use super::fields::{ListField, RowFields, encode_timestamp, fold_text};
use super::list::{ResourceList, RowFilter};
use super::slots::RowSelection;
use super::sort_index::KeyInclusion;
use super::sorted_view::SortedView;
use crate::users::user::Authority;

/// The maximum number of matches that a page's search counts. It stops at the next one, so that searching for a letter
/// that is in every name costs no more among a million users than among a thousand.
pub const MAX_COUNTED: usize = 1_000;

/// A query for users. The default matches all users, sorts by user name, and returns no rows.
#[derive(Clone, Debug)]
pub struct UserListQuery {
    /// Terms that must all occur in a user's names or email addresses, as [`Collation::parse_terms`] returns them.
    pub terms: Vec<String>,
    /// The rules for matching the terms and for sorting names.
    pub collation: Collation,
    /// Whether the terms may also match the subject of a certificate.
    pub search_certificates: bool,
    /// Whether secondary email addresses and certificates are hidden from the caller, and so are not searched.
    pub summary_only: bool,
    /// Matches only active or only suspended users; `None` matches both.
    pub active: Option<bool>,
    /// Matches only users who have this authority.
    pub authority: Option<Authority>,
    /// Matches only these users.
    pub only_ids: Option<BTreeSet<ResourceId>>,
    /// Matches only users whose account end time is in this range of cluster time in ms.
    pub end_time_range: Option<Range<u64>>,
    /// The field to sort by. Ties are sorted by ID.
    pub sort_by: ListField,
    /// Whether the order is reversed.
    pub is_reverse: bool,
    /// The cursor at which the previous page ended.
    pub after: Option<PageCursor>,
    /// The maximum number of rows in a page.
    pub page_size: usize,
}

impl Default for UserListQuery {
    fn default() -> Self {
        Self {
            terms: Vec::new(),
            collation: Collation::default(),
            search_certificates: false,
            summary_only: false,
            active: None,
            authority: None,
            only_ids: None,
            end_time_range: None,
            sort_by: ListField::UserName,
            is_reverse: false,
            after: None,
            page_size: 0,
        }
    }
}

/// A position between two users, given by a value of the sort field and an ID.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PageCursor {
    value: Option<Vec<u8>>,
    id: ResourceId,
}

/// One page of users.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct UserListPage {
    /// The IDs of the users on this page.
    pub ids: Vec<ResourceId>,
    /// The cursor of the next page, in the form that [`PageCursor::parse`] reads; `None` on the last page.
    pub next: Option<String>,
    /// The number of matches on all pages; `None` if there are more than [`MAX_COUNTED`].
    pub total: Option<usize>,
}

impl UserListQuery {
    /// Splits search text into terms for the default collation.
    #[must_use]
    pub fn parse_terms(text: &str) -> Vec<String> {
        Collation::default().parse_terms(text)
    }

    /// Returns the field whose sort index has the requested order.
    const fn index_field(&self) -> ListField {
        match (self.collation, self.sort_by) {
            (Collation::Dictionary, ListField::UserName) => ListField::UserNameKey,
            (Collation::Dictionary, ListField::FamilyName) => ListField::FamilyNameKey,
            (_, field) => field,
        }
    }

    /// Converts a value of the sort field to its key in that index.
    fn index_key(&self, value: &[u8]) -> Vec<u8> {
        if self.index_field() == self.sort_by {
            value.to_vec()
        } else {
            dictionary_key(&String::from_utf8_lossy(value)).into_bytes()
        }
    }

    fn matches(&self, fields: RowFields<'_>) -> bool {
        let value_limit = |field: &ListField| match field {
            ListField::CertificateSubject if self.summary_only || !self.search_certificates => 0,
            ListField::Email if self.summary_only => 1,
            _ => usize::MAX,
        };
        let values = || ListField::SEARCHABLE.iter().flat_map(|field| fields.values(*field).take(value_limit(field)));
        let matches_term = |term: &String| {
            let has_term = |value: &[u8]| String::from_utf8_lossy(value).contains(term.as_str());
            // The copies include values that are hidden from the caller, so a match among them is only a hint.
            values().any(has_term)
                || (self.collation == Collation::Dictionary
                    && fields.values(ListField::Unaccented).any(has_term)
                    && values().any(|value| remove_accents(&String::from_utf8_lossy(value)).contains(term.as_str())))
        };
        let ends_within = |time_range: &Range<u64>| {
            let range = encode_timestamp(time_range.start)..encode_timestamp(time_range.end);
            fields.first(ListField::EndTime).is_some_and(|end| *end >= range.start[..] && *end < range.end[..])
        };
        self.active.is_none_or(|active| active == fields.is_active())
            && self
                .authority
                .is_none_or(|required| fields.values(ListField::Authority).any(|held| held == [required as u8]))
            && self.end_time_range.as_ref().is_none_or(ends_within)
            && self.terms.iter().all(matches_term)
    }

    /// Returns the page that follows the query's cursor.
    #[must_use]
    pub fn fetch_page(&self, users: &ResourceList) -> UserListPage {
        let small_selection = self.select_if_small(users);
        let total = small_selection.as_ref().map(RowSelection::len).or_else(|| self.indexed_total(users));
        let Some(order) = users.sorted_by(self.index_field()) else {
            return UserListPage { total, ..UserListPage::default() };
        };
        let predicate = |fields: RowFields<'_>| self.matches(fields);
        let (order, filter) = match &small_selection {
            Some(few) => (order.restrict_to(few), RowFilter::new(&|_| true)),
            None => (order, self.build_filter(&predicate)),
        };
        let mut ids =
            users.find_first(&filter, &order, self.position_range(&order), self.page_size + 1, self.is_reverse);
        let is_last = ids.len() <= self.page_size;
        ids.truncate(self.page_size);
        let next = ids
            .last()
            .filter(|_| !is_last)
            .map(|last| PageCursor::after_user(users, self.sort_by, *last).encode(self.sort_by));
        UserListPage { ids, next, total }
    }

    /// Returns the range of positions in a sort order that can hold rows of this page and the following ones.
    fn position_range(&self, order: &SortedView<'_>) -> Range<usize> {
        let time_position = |ms: u64| order.count_before(Some(&encode_timestamp(ms)), [0; 16], KeyInclusion::Exclusive);
        let range = match &self.end_time_range {
            Some(within) if self.sort_by == ListField::EndTime => {
                time_position(within.start)..time_position(within.end)
            }
            _ => 0..order.len(),
        };
        let inclusion = KeyInclusion::inclusive_if(!self.is_reverse);
        let cursor_position = |cursor: &PageCursor| {
            let key = cursor.value.as_deref().map(|value| self.index_key(value));
            order.count_before(key.as_deref(), cursor.id, inclusion)
        };
        match (&self.after, self.is_reverse) {
            (Some(after), false) => cursor_position(after).max(range.start)..range.end,
            (Some(after), true) => range.start..cursor_position(after).min(range.end),
            (None, _) => range,
        }
    }

    /// Returns whether matching requires checking each user's row, because no sort index can decide it.
    fn is_search(&self) -> bool {
        !self.terms.is_empty() || self.authority.is_some() || self.only_ids.is_some() || self.end_time_range.is_some()
    }

    /// Returns the number of matches, if it is known without scanning rows.
    fn indexed_total(&self, users: &ResourceList) -> Option<usize> {
        let has_row_filter = !self.terms.is_empty() || self.authority.is_some() || self.only_ids.is_some();
        match self.active {
            None if self.end_time_range.is_some() && !has_row_filter => Some(self.end_time_positions(users)?.1.len()),
            _ if self.is_search() => None,
            None => Some(users.len()),
            Some(false) => users.count_suspended(),
            Some(true) => Some(users.len() - users.count_suspended()?),
        }
    }

    /// Counts the matches on all pages, without a limit.
    #[must_use]
    pub fn count_matches(&self, users: &ResourceList) -> usize {
        self.indexed_total(users).unwrap_or_else(|| self.select_all(users).len())
    }

    /// Selects all matches, regardless of paging.
    #[must_use]
    pub fn select_all(&self, users: &ResourceList) -> RowSelection {
        if !self.is_search() && self.active.is_none() {
            return users.select_all();
        }
        self.select(users, usize::MAX).unwrap_or_default()
    }

    /// Selects all matches if there are few. The page is then taken from that selection, which avoids scanning the sort
    /// index of all users.
    fn select_if_small(&self, users: &ResourceList) -> Option<RowSelection> {
        self.indexed_total(users)
            .is_none_or(|total| total <= MAX_COUNTED && total < users.len())
            .then(|| self.select(users, MAX_COUNTED))?
    }

    /// Selects all matches. Returns `None` if there are more than `limit`, unless `only_ids` lists them.
    fn select(&self, users: &ResourceList, limit: usize) -> Option<RowSelection> {
        let predicate = |fields: RowFields<'_>| self.matches(fields);
        if let Some(ids) = self.only_ids.clone().or_else(|| self.find_contiguous(users, limit)) {
            return Some(users.select_ids(ids.iter().filter(|id| users.get(id).is_some_and(predicate))));
        }
        let Self { search_certificates: certificates, summary_only, active, authority, end_time_range: ends, .. } =
            self;
        let name = format!(
            "listed {:?} {certificates} {summary_only} {active:?} {authority:?} {ends:?} {}",
            self.collation,
            self.terms.join("\0")
        );
        users.select_at_most(name.as_bytes(), &self.build_filter(&predicate), limit)
    }

    /// Returns the users whose end time is in the requested range, or else the suspended users if those are requested.
    /// Both are contiguous in a sort index. Returns `None` if there are more than `limit`.
    fn find_contiguous(&self, users: &ResourceList, limit: usize) -> Option<BTreeSet<ResourceId>> {
        let (order, positions) = if self.end_time_range.is_some() {
            self.end_time_positions(users)?
        } else if self.active == Some(false) {
            (users.sorted_by(ListField::Active)?, 0..users.count_suspended()?)
        } else {
            return None;
        };
        (positions.len() <= limit).then(|| order.ids(positions).into_iter().collect())
    }

    /// Returns the order of end times, and the positions in it of the requested range.
    fn end_time_positions<'a>(&self, users: &'a ResourceList) -> Option<(SortedView<'a>, Range<usize>)> {
        let order = users.sorted_by(ListField::EndTime)?;
        let positions = Self { sort_by: ListField::EndTime, after: None, ..self.clone() }.position_range(&order);
        Some((order, positions))
    }

    fn build_filter<'a>(&self, predicate: &'a dyn Fn(RowFields<'_>) -> bool) -> RowFilter<'a> {
        self.terms.iter().fold(RowFilter::new(predicate), |row_filter, term| row_filter.with_text(term.as_bytes()))
    }
}

impl ResourceList {
    pub(super) fn select_ids<'a>(&self, ids: impl Iterator<Item = &'a ResourceId>) -> RowSelection {
        let mut matched = RowSelection::default();
        for slot in ids.filter_map(|id| self.slot(id)) {
            matched.insert(slot);
        }
        matched
    }
}

impl PageCursor {
    fn after_user(users: &ResourceList, sort_field: ListField, id: ResourceId) -> Self {
        Self { value: users.get(&id).and_then(|fields| fields.first(sort_field)).map(<[u8]>::to_vec), id }
    }

    /// Encodes the cursor for callers. When sorting by user name it is the last user's name, so that it can also be
    /// written by hand.
    fn encode(&self, sort_field: ListField) -> String {
        let value = self.value.as_deref();
        if sort_field == ListField::UserName {
            return String::from_utf8_lossy(value.unwrap_or_default()).into_owned();
        }
        let marked = value.map_or_default(|value| [b"=", value].concat());
        BASE64_URL_SAFE_NO_PAD.encode([&self.id[..], &marked].concat())
    }

    /// Parses a cursor for this sort order. Returns `None` if the text is not a valid cursor.
    #[must_use]
    pub fn parse(sort_field: ListField, is_reverse: bool, text: &str) -> Option<Self> {
        if sort_field == ListField::UserName {
            // User names are unique, so the lowest or highest ID places the cursor just before or after the name.
            let id = if is_reverse { [0; 16] } else { [0xff; 16] };
            return Some(Self { value: Some(fold_text(text).into_bytes()), id });
        }
        let bytes = BASE64_URL_SAFE_NO_PAD.decode(text).ok()?;
        let (id, marked) = bytes.split_first_chunk()?;
        let value = if marked.is_empty() { None } else { Some(marked.strip_prefix(b"=")?.to_vec()) };
        Some(Self { value, id: *id })
    }
}

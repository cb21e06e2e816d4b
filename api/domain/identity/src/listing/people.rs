//! Sorted and filtered lists of users: pages that each continue after the last row of the previous one, totals, and
//! complete selections.

use std::collections::BTreeSet;
use std::ops::Range;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;

use super::Id;
use super::fields::{Field, Fields, folded, moment};
use super::in_order::InOrder;
use super::list::{List, Question};
use super::slots::Selection;
use crate::user::Authority;

/// The maximum number of matches that a page's search counts. It stops at the next one, so that searching for a letter
/// that is in every name costs no more among a million users than among a thousand.
pub const COUNTED: usize = 1_000;

/// A query for users. The default matches all users, sorts by user name, and returns no rows.
#[derive(Clone, Debug)]
pub struct Query {
    /// Terms that must all occur in a user's names or email addresses, each in the form that [`folded`] returns.
    pub words: Vec<String>,
    /// Whether the terms may also match the subject of a certificate.
    pub certificates: bool,
    /// Whether secondary email addresses and certificates are hidden from the caller, and so are not searched.
    pub summary_only: bool,
    /// Matches only active or only suspended users; `None` matches both.
    pub active: Option<bool>,
    /// Matches only users who have this authority.
    pub authority: Option<Authority>,
    /// Matches only these users.
    pub among: Option<BTreeSet<Id>>,
    /// Matches only users whose account end time is in this range of cluster time in ms.
    pub ends: Option<Range<u64>>,
    /// The field to sort by. Ties are sorted by ID.
    pub by: Field,
    /// Whether the order is reversed.
    pub is_reverse: bool,
    /// The cursor at which the previous page ended.
    pub after: Option<Place>,
    /// The maximum number of rows in a page.
    pub count: usize,
}

impl Default for Query {
    fn default() -> Self {
        Self {
            words: Vec::new(),
            certificates: false,
            summary_only: false,
            active: None,
            authority: None,
            among: None,
            ends: None,
            by: Field::UserName,
            is_reverse: false,
            after: None,
            count: 0,
        }
    }
}

/// A position between two users, given by a value of the sort field and an ID.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    value: Option<Vec<u8>>,
    id: Id,
}

/// One page of users.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Found {
    /// The IDs of the users on this page.
    pub ids: Vec<Id>,
    /// The cursor of the next page, in the form that [`Place::parse`] reads; `None` on the last page.
    pub next: Option<String>,
    /// The number of matches on all pages; `None` if there are more than [`COUNTED`].
    pub total: Option<usize>,
}

impl Query {
    /// Splits search text into folded terms.
    #[must_use]
    pub fn words(text: &str) -> Vec<String> {
        text.split_whitespace().map(folded).collect()
    }

    fn holds(&self, fields: Fields<'_>) -> bool {
        const SEARCHED: [Field; 7] = [
            Field::UserName,
            Field::DisplayName,
            Field::FormattedName,
            Field::FamilyName,
            Field::GivenName,
            Field::Email,
            Field::CertificateSubject,
        ];
        let searched_values = |field: &Field| match field {
            Field::CertificateSubject if self.summary_only || !self.certificates => 0,
            Field::Email if self.summary_only => 1,
            _ => usize::MAX,
        };
        let found = |word: &String| {
            let mut values = SEARCHED.iter().flat_map(|field| fields.all(*field).take(searched_values(field)));
            values.any(|value| String::from_utf8_lossy(value).contains(word.as_str()))
        };
        let ends = |within: &Range<u64>| {
            let span = moment(within.start)..moment(within.end);
            fields.first(Field::Ends).is_some_and(|end| *end >= span.start[..] && *end < span.end[..])
        };
        self.active.is_none_or(|active| active == fields.is_active())
            && self.authority.is_none_or(|wanted| fields.all(Field::Authority).any(|held| held == [wanted as u8]))
            && self.ends.as_ref().is_none_or(ends)
            && self.words.iter().all(found)
    }

    /// Returns the page that follows the query's cursor.
    #[must_use]
    pub fn page(&self, people: &List) -> Found {
        let few = self.few(people);
        let total = few.as_ref().map(Selection::len).or_else(|| self.total(people));
        let Some(order) = people.ordered(self.by) else { return Found { total, ..Found::default() } };
        let holds = |fields: Fields<'_>| self.holds(fields);
        let (order, question) = match &few {
            Some(few) => (order.only(few), Question::new(&|_| true)),
            None => (order, self.question(&holds)),
        };
        let mut ids = people.first(&question, &order, self.places(&order), (self.count + 1, self.is_reverse));
        let is_last = ids.len() <= self.count;
        ids.truncate(self.count);
        let next = ids.last().filter(|_| !is_last).map(|last| Place::of(people, self.by, *last).text(self.by));
        Found { ids, next, total }
    }

    /// Returns the range of positions in a sort order that can hold rows of this page and the following ones.
    fn places(&self, order: &InOrder<'_>) -> Range<usize> {
        let at = |ms: u64| order.before(Some(&moment(ms)), [0; 16], false);
        let all = match &self.ends {
            Some(within) if self.by == Field::Ends => at(within.start)..at(within.end),
            _ => 0..order.len(),
        };
        let place = |place: &Place| order.before(place.value.as_deref(), place.id, !self.is_reverse);
        match (&self.after, self.is_reverse) {
            (Some(after), false) => place(after).max(all.start)..all.end,
            (Some(after), true) => all.start..place(after).min(all.end),
            (None, _) => all,
        }
    }

    /// Returns whether matching requires checking each user's row, because no sort index can decide it.
    fn is_search(&self) -> bool {
        !self.words.is_empty() || self.authority.is_some() || self.among.is_some() || self.ends.is_some()
    }

    /// Returns the number of matches, if it is known without scanning rows.
    fn total(&self, people: &List) -> Option<usize> {
        match self.active {
            _ if self.is_search() => None,
            None => Some(people.len()),
            Some(false) => people.suspended(),
            Some(true) => Some(people.len() - people.suspended()?),
        }
    }

    /// Counts the matches on all pages, without a limit.
    #[must_use]
    pub fn number(&self, people: &List) -> usize {
        self.total(people).unwrap_or_else(|| self.everybody(people).len())
    }

    /// Selects all matches, regardless of paging.
    #[must_use]
    pub fn everybody(&self, people: &List) -> Selection {
        if !self.is_search() && self.active.is_none() {
            return people.all();
        }
        self.select(people, usize::MAX).unwrap_or_default()
    }

    /// Selects all matches if there are few. The page is then taken from that selection, which avoids scanning the sort
    /// index of all users.
    fn few(&self, people: &List) -> Option<Selection> {
        self.total(people)
            .is_none_or(|total| total <= COUNTED && total < people.len())
            .then(|| self.select(people, COUNTED))?
    }

    /// Selects all matches. Returns `None` if there are more than `most`, unless `among` lists them.
    fn select(&self, people: &List, most: usize) -> Option<Selection> {
        let holds = |fields: Fields<'_>| self.holds(fields);
        if let Some(ids) = self.among.clone().or_else(|| self.neighbours(people, most)) {
            return Some(people.those(ids.iter().filter(|id| people.get(id).is_some_and(holds))));
        }
        let Self { certificates, summary_only, active, authority, ends, .. } = self;
        let name =
            format!("listed {certificates} {summary_only} {active:?} {authority:?} {ends:?} {}", self.words.join("\0"));
        people.select_few(name.as_bytes(), &self.question(&holds), most)
    }

    /// Returns the users whose end time is in the requested range, or else the suspended users if those are requested.
    /// Both are contiguous in a sort index. Returns `None` if there are more than `most`.
    fn neighbours(&self, people: &List, most: usize) -> Option<BTreeSet<Id>> {
        let (order, places) = if self.ends.is_some() {
            let order = people.ordered(Field::Ends)?;
            let places = Self { by: Field::Ends, after: None, ..self.clone() }.places(&order);
            (order, places)
        } else if self.active == Some(false) {
            (people.ordered(Field::Active)?, 0..people.suspended()?)
        } else {
            return None;
        };
        (places.len() <= most).then(|| order.ids(places).into_iter().collect())
    }

    fn question<'a>(&self, holds: &'a dyn Fn(Fields<'_>) -> bool) -> Question<'a> {
        self.words.iter().fold(Question::new(holds), |all, word| all.with_text(word.as_bytes()))
    }
}

impl List {
    fn those<'a>(&self, ids: impl Iterator<Item = &'a Id>) -> Selection {
        let mut found = Selection::default();
        for slot in ids.filter_map(|id| self.slot(id)) {
            found.set(slot, true);
        }
        found
    }
}

impl Place {
    fn of(people: &List, by: Field, id: Id) -> Self {
        Self { value: people.get(&id).and_then(|fields| fields.first(by)).map(<[u8]>::to_vec), id }
    }

    /// Encodes the cursor for callers. When sorting by user name it is the last user's name, so that it can also be
    /// written by hand.
    fn text(&self, by: Field) -> String {
        let value = self.value.as_deref();
        if by == Field::UserName {
            return String::from_utf8_lossy(value.unwrap_or_default()).into_owned();
        }
        let marked = value.map(|value| [b"=", value].concat()).unwrap_or_default();
        BASE64_URL_SAFE_NO_PAD.encode([&self.id[..], &marked].concat())
    }

    /// Parses a cursor for this sort order. Returns `None` if the text is not a valid cursor.
    #[must_use]
    pub fn parse(by: Field, is_reverse: bool, text: &str) -> Option<Self> {
        if by == Field::UserName {
            // User names are unique, so the lowest or highest ID places the cursor just before or after the name.
            let id = if is_reverse { [0; 16] } else { [0xff; 16] };
            return Some(Self { value: Some(folded(text).into_bytes()), id });
        }
        let bytes = BASE64_URL_SAFE_NO_PAD.decode(text).ok()?;
        let (id, marked) = bytes.split_first_chunk()?;
        let value = if marked.is_empty() { None } else { Some(marked.strip_prefix(b"=")?.to_vec()) };
        Some(Self { value, id: *id })
    }
}

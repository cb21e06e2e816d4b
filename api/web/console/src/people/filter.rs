//! The filter of the user list, as given in its query string and in every form that acts on all matching users.

use std::collections::BTreeSet;

use raft_store_core::{Abort, View};
use woad_enrolment::lifecycle;
use woad_http::Form;
use woad_identity::access::Seen;
use woad_identity::listing::people::{COUNTED, Query};
use woad_identity::listing::{Field, Id, OfRealm};
use woad_identity::role::{Holder, Role};
use woad_identity::text::trimmed;
use woad_identity::user::Authority;
use woad_ui::address;
use woad_ui::text::Lang;

/// The number of role records read at once.
const PIECE: usize = 500;

/// A predefined subset of users.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Only {
    #[default]
    All,
    Suspended,
    /// Users with a role for the whole organisation.
    WithRole,
    /// Users whose account expires so soon that they have been notified.
    Ending,
}

impl Only {
    /// Each category, with its name in the query string and the message key for its label.
    pub(super) const ALL: [(Self, &'static str, &'static str); 4] = [
        (Self::All, "", "people-only-all"),
        (Self::Suspended, "suspended", "people-only-suspended"),
        (Self::WithRole, "role", "people-only-role"),
        (Self::Ending, "ending", "people-only-ending"),
    ];

    fn name(self) -> &'static str {
        Self::ALL.into_iter().find(|(only, ..)| *only == self).map_or("", |(_, name, _)| name)
    }
}

/// The criteria that select users.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Filter {
    /// Part of a name, an email address or a certificate subject.
    pub(super) search: String,
    pub(super) only: Only,
}

impl Filter {
    /// Parses the filter from a query string or a form.
    pub(super) fn of(form: &Form) -> Self {
        let only = form.get("only").unwrap_or_default();
        let only = Only::ALL.into_iter().find(|(_, name, _)| *name == only);
        Self {
            search: trimmed(form.get("search").unwrap_or_default()).to_owned(),
            only: only.map(|(only, ..)| only).unwrap_or_default(),
        }
    }

    /// Returns the fields that [`of`](Self::of) parses.
    pub(super) fn fields(&self) -> [(&'static str, &str); 2] {
        [("search", &self.search), ("only", self.only.name())]
    }

    /// Returns the URL of the list with this filter.
    pub(super) fn href(&self) -> String {
        address::of("/people", &self.fields())
    }

    /// Converts the filter to a query on the in-memory lists. `now_ms` is cluster time.
    pub(super) fn query(&self, seen: Seen<'_, View<'_>>, lists: &OfRealm, now_ms: u64) -> Result<Query, Abort> {
        let mut query = Query { words: Query::words(&self.search), certificates: true, ..Query::default() };
        match self.only {
            Only::All => {}
            Only::Suspended => query.active = Some(false),
            Only::WithRole => query.among = Some(with_role(seen, lists)?),
            Only::Ending => query = Query { words: query.words, certificates: true, ..ending(now_ms) },
        }
        Ok(query)
    }

    /// Describes the result, such as "12 people, suspended, with “vogt”". `number` is `None` if there are more users
    /// than are counted.
    pub(super) fn count(&self, lang: Lang, number: Option<usize>) -> String {
        let only = match self.only {
            Only::All => None,
            Only::Suspended => Some("people-count-suspended"),
            Only::WithRole => Some("people-count-role"),
            Only::Ending => Some("people-count-ending"),
        };
        let mut parts = vec![counted(lang, number)];
        parts.extend(only.map(|key| lang.text(key)));
        if !self.search.is_empty() {
            parts.push(lang.with("people-count-search", "search", self.search.as_str()));
        }
        parts.join(", ")
    }
}

/// Returns the query for users whose account expires so soon that they have been notified, earliest first.
pub(crate) fn ending(now_ms: u64) -> Query {
    let soon = u64::try_from(lifecycle::NOTICE.as_millis()).unwrap_or(u64::MAX);
    Query { ends: Some(now_ms..now_ms.saturating_add(soon)), active: Some(true), by: Field::Ends, ..Query::default() }
}

/// Formats a number of users. `number` is `None` if there are more than are counted.
pub(crate) fn counted(lang: Lang, number: Option<usize>) -> String {
    match number {
        Some(number) => lang.counted("people-count", number),
        None => lang.with("people-count-many", "number", lang.number(COUNTED)),
    }
}

/// Returns the users who were directly granted a role for the whole organisation. Those who hold one through a group
/// are listed on that group's page.
fn with_role(seen: Seen<'_, View<'_>>, lists: &OfRealm) -> Result<BTreeSet<Id>, Abort> {
    let mut all = BTreeSet::new();
    for authority in [Authority::Administrator, Authority::Reader] {
        all.extend(lists.people_with(authority, 0..usize::MAX).ids);
    }
    let mut after = None;
    loop {
        let some = seen.given_roles(after, PIECE)?;
        let Some(last) = some.last() else { return Ok(all) };
        after = Some((last.key.1, last.key.2));
        all.extend(some.iter().filter_map(|one| match (one.key.1, one.key.2) {
            (_, Role::Manager(_)) | (Holder::Group(_), _) => None,
            (Holder::Person(id), _) => Some(id.0),
        }));
    }
}

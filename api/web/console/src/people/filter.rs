//! Which people a list is about: as its address says it, and every form about all of them.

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

/// Records of roles that are read at once.
const PIECE: usize = 500;

/// A part of all people.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Only {
    #[default]
    All,
    Suspended,
    /// With a role for the whole organisation.
    WithRole,
    /// Their account ends so soon that they have been told.
    Ending,
}

impl Only {
    /// Each with its name in addresses, and what it is called.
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

/// See the module's documentation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Filter {
    /// A part of a name, an address, or a certificate's subject.
    pub(super) search: String,
    pub(super) only: Only,
}

impl Filter {
    /// What an address or a form says.
    pub(super) fn of(form: &Form) -> Self {
        let only = form.get("only").unwrap_or_default();
        let only = Only::ALL.into_iter().find(|(_, name, _)| *name == only);
        Self {
            search: trimmed(form.get("search").unwrap_or_default()).to_owned(),
            only: only.map(|(only, ..)| only).unwrap_or_default(),
        }
    }

    /// What [`of`](Self::of) reads.
    pub(super) fn fields(&self) -> [(&'static str, &str); 2] {
        [("search", &self.search), ("only", self.only.name())]
    }

    /// The list that shows just these people.
    pub(super) fn href(&self) -> String {
        address::of("/people", &self.fields())
    }

    /// The same for the lists in memory. `now_ms` is cluster time.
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

    /// "12 people, suspended, with “vogt”". `None`: more than are counted.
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

/// Those whose accounts end so soon that they have been told, the next one first.
pub(crate) fn ending(now_ms: u64) -> Query {
    let soon = u64::try_from(lifecycle::NOTICE.as_millis()).unwrap_or(u64::MAX);
    Query { ends: Some(now_ms..now_ms.saturating_add(soon)), active: Some(true), by: Field::Ends, ..Query::default() }
}

/// "12 people". `None`: more than are counted.
pub(crate) fn counted(lang: Lang, number: Option<usize>) -> String {
    match number {
        Some(number) => lang.counted("people-count", number),
        None => lang.with("people-count-many", "number", lang.number(COUNTED)),
    }
}

/// Who has a role for the whole organisation that was given to them. Whoever has one by a group is on that group's page.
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

//! Who is in a group: a page of them, and all of them as a file.
//!
//! The members of a small group are read whole, so that they are sorted and counted. Those of a large one are read as far as a page
//! needs, whatever their number.

use std::collections::BTreeMap;
use std::io;

use axum::body::Body;
use axum::response::Response;
use futures::{StreamExt as _, stream};
use raft_store_core::{Abort, Read as _, Stored, View};
use woad_identity::access::{Right, Seen};
use woad_identity::group::Memberships;
use woad_identity::listing::people::{Place, Query};
use woad_identity::listing::{Field, Id, OfRealm};
use woad_identity::{GroupId, UserId};
use woad_ui::error::PageError;
use woad_ui::visitor::Visitor;
use woad_ui::{csv, last_day, paging};

use super::About;

/// Members of one page: so many can be chosen at once.
pub(super) const LISTED: usize = paging::MOST_BOXES;
/// Members of a group that is read whole.
pub(super) const SMALL: usize = 1_000;
/// Members of a larger one, or people, that one page looks at.
const LOOKED_AT: usize = 5_000;
/// Memberships that are read at once.
const STEP: usize = 500;
/// How far ahead an end is soon: 60 days, as on the page about ends.
const SOON_MS: u64 = 60 * 86_400_000;

/// Which members are asked for.
#[derive(Clone, Copy, Debug)]
pub(super) struct Wanted<'a> {
    /// Words in their names or addresses.
    pub(super) text: &'a str,
    /// Whether only those whose membership ends soon.
    pub(super) soon: bool,
    /// Where the page before ended; empty: this is the first.
    pub(super) after: &'a str,
    /// Cluster time in ms.
    pub(super) now: u64,
}

/// The members of a page.
#[derive(Default)]
pub(super) struct Found {
    pub(super) rows: Vec<Stored<Memberships>>,
    /// Where the next page begins.
    pub(super) next: Option<String>,
    /// How many there are of those asked for; `None`: nobody counted.
    pub(super) total: Option<usize>,
    /// How many there are in the group; `None`: more than [`SMALL`].
    pub(super) everybody: Option<usize>,
    /// Whether somebody's membership ends soon, or may.
    pub(super) some_end: bool,
}

impl Wanted<'_> {
    fn has(&self, one: &Stored<Memberships>) -> bool {
        !self.soon || self.ends_soon(one)
    }

    fn ends_soon(&self, one: &Stored<Memberships>) -> bool {
        one.row.ends_ms != 0 && one.row.ends_ms <= self.now + SOON_MS
    }

    /// A page of them.
    pub(super) fn find(&self, seen: Seen<'_, View<'_>>, lists: &OfRealm, group: GroupId) -> Result<Found, Abort> {
        let all = seen.members(group, None, SMALL + 1)?;
        if all.len() > SMALL {
            let (rows, next) = self.of_many(seen, lists, group)?;
            return Ok(Found { rows, next, some_end: true, ..Found::default() });
        }
        let everybody = Some(all.len());
        let some_end = all.iter().any(|one| self.ends_soon(one));
        let mut known: BTreeMap<Id, Stored<Memberships>> =
            all.into_iter().filter(|one| self.has(one)).map(|one| (one.key.1.0, one)).collect();
        let query = Query { among: Some(known.keys().copied().collect()), count: LISTED, ..self.query(seen) };
        let found = query.page(&lists.users);
        let rows = found.ids.iter().filter_map(|id| known.remove(id)).collect();
        Ok(Found { rows, next: found.next, total: found.total, everybody, some_end })
    }

    /// People by user name.
    fn query(&self, seen: Seen<'_, View<'_>>) -> Query {
        let after = Some(self.after).filter(|after| !after.is_empty());
        let after = after.and_then(|after| Place::parse(Field::UserName, false, after));
        Query { words: Query::words(self.text), summary_only: seen.is_summary_only(), after, ..Query::default() }
    }

    /// Members of a large group, and where the next page begins.
    pub(super) fn of_many(
        &self,
        seen: Seen<'_, View<'_>>,
        lists: &OfRealm,
        group: GroupId,
    ) -> Result<(Vec<Stored<Memberships>>, Option<String>), Abort> {
        if self.text.is_empty() { self.next_of_many(seen, group) } else { self.search_many(seen, lists, group) }
    }

    /// Members of a large group in the order in which they are stored.
    fn next_of_many(
        &self,
        seen: Seen<'_, View<'_>>,
        group: GroupId,
    ) -> Result<(Vec<Stored<Memberships>>, Option<String>), Abort> {
        let (mut rows, mut after) = (Vec::new(), UserId::parse(self.after).ok());
        let step = if self.soon { STEP } else { LISTED + 1 };
        for _ in 0..LOOKED_AT / STEP {
            let some = seen.members(group, after, step)?;
            let is_end = some.len() < step;
            for one in some {
                if rows.len() == LISTED {
                    return Ok((rows, after.map(|after| after.to_string())));
                }
                after = Some(one.key.1);
                rows.extend(Some(one).filter(|one| self.has(one)));
            }
            if is_end {
                return Ok((rows, None));
            }
        }
        Ok((rows, after.map(|after| after.to_string())))
    }

    /// Members of a large group among the people whom a search finds.
    fn search_many(
        &self,
        seen: Seen<'_, View<'_>>,
        lists: &OfRealm,
        group: GroupId,
    ) -> Result<(Vec<Stored<Memberships>>, Option<String>), Abort> {
        let found = Query { count: LOOKED_AT, ..self.query(seen) }.page(&lists.users);
        let (mut rows, mut last) = (Vec::new(), None);
        for id in found.ids.into_iter().map(UserId) {
            if rows.len() == LISTED {
                let last = last.map(|last| seen.user(last)).transpose()?.flatten();
                return Ok((rows, last.map(|last| last.row.user_name)));
            }
            last = Some(id);
            rows.extend(seen.membership(id, group)?.filter(|one| self.has(one)));
        }
        Ok((rows, found.next))
    }
}

/// A file that is being written.
struct File {
    visitor: Visitor,
    group: GroupId,
    group_name: String,
    text: String,
    soon: bool,
    /// The last member that was written.
    after: Option<UserId>,
    is_done: bool,
}

impl File {
    /// The next rows, and the member behind whom to go on.
    async fn rows(&self) -> Result<(String, Option<UserId>), PageError> {
        let now = self.visitor.read(|view| Ok(view.now().0)).await?;
        let wanted = Wanted { text: &self.text, soon: self.soon, after: "", now };
        let rows = self.visitor.lists(Right::ReadGroup(self.group), |seen, lists| {
            let some = seen.members(self.group, self.after, STEP)?;
            let next = some.last().filter(|_| some.len() == STEP).map(|last| last.key.1);
            let mut known: BTreeMap<Id, u64> =
                some.iter().filter(|one| wanted.has(one)).map(|one| (one.key.1.0, one.row.ends_ms)).collect();
            let query = Query { among: Some(known.keys().copied().collect()), count: STEP, ..wanted.query(seen) };
            let mut rows = String::new();
            for id in query.page(&lists.users).ids {
                let Some(user) = seen.user(UserId(id))?.map(|user| user.row) else { continue };
                let email = user.primary_email().map(|email| email.value.clone()).unwrap_or_default();
                let ends = last_day::typed(known.remove(&id).unwrap_or_default());
                let name = user.name.unwrap_or_default();
                let cells = [&user.user_name, &name.given, &name.family, &user.display_name, &email];
                rows += &csv::row(cells.into_iter().chain([&self.group_name, &ends]));
            }
            Ok((rows, next))
        });
        rows.await
    }
}

/// All that a search and filter find, as a file. It is read and sent in pieces.
pub(super) fn download(visitor: Visitor, about: About) -> Response {
    let file = File {
        text: visitor.asked("search").to_owned(),
        soon: visitor.asked("only") == "soon",
        visitor,
        group: about.id,
        group_name: about.full_name,
        after: None,
        is_done: false,
    };
    let heads = csv::heads(["user_name", "given", "family", "display_name", "email", "groups", "group_ends"]);
    let rows = stream::try_unfold(file, |file| async move {
        if file.is_done {
            return Ok(None);
        }
        let (rows, next) = file.rows().await.map_err(|_| io::Error::other("the list could not be read to its end"))?;
        Ok(Some((rows, File { after: next, is_done: next.is_none(), ..file })))
    });
    csv::download("members", Body::from_stream(stream::iter([Ok::<_, io::Error>(heads)]).chain(rows)))
}

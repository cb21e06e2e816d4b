//! Lists a group's members, one page at a time or all of them as CSV.
//!
//! A small group is read completely, so its members can be sorted and counted. A large group is read only as far as one
//! page needs, whatever its size.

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

/// The number of members per page, which is also how many can be selected at once.
pub(super) const LISTED: usize = paging::MOST_BOXES;
/// The maximum size of a group that is read completely.
pub(super) const SMALL: usize = 1_000;
/// The maximum number of members of a large group, or of users, scanned for one page.
const LOOKED_AT: usize = 5_000;
/// The number of memberships read at once.
const STEP: usize = 500;
/// How far ahead an expiry counts as soon: 60 days, as on the expiry page.
const SOON_MS: u64 = 60 * 86_400_000;

/// A filter and position in a group's member list.
#[derive(Clone, Copy, Debug)]
pub(super) struct Wanted<'a> {
    /// Search terms for the members' names or email addresses.
    pub(super) text: &'a str,
    /// Whether to include only members whose membership expires soon.
    pub(super) soon: bool,
    /// The cursor of the previous page; empty for the first page.
    pub(super) after: &'a str,
    /// The cluster time in ms.
    pub(super) now: u64,
}

/// One page of members.
#[derive(Default)]
pub(super) struct Found {
    pub(super) rows: Vec<Stored<Memberships>>,
    /// The cursor of the next page.
    pub(super) next: Option<String>,
    /// The number of matching members; `None` if they were not counted.
    pub(super) total: Option<usize>,
    /// The number of members in the group; `None` if there are more than [`SMALL`].
    pub(super) everybody: Option<usize>,
    /// Whether any membership expires soon, or might.
    pub(super) some_end: bool,
}

impl Wanted<'_> {
    fn has(&self, one: &Stored<Memberships>) -> bool {
        !self.soon || self.ends_soon(one)
    }

    fn ends_soon(&self, one: &Stored<Memberships>) -> bool {
        one.row.ends_ms != 0 && one.row.ends_ms <= self.now + SOON_MS
    }

    /// Returns one page of matching members.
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

    /// Builds the query for users, ordered by username.
    fn query(&self, seen: Seen<'_, View<'_>>) -> Query {
        let after = Some(self.after).filter(|after| !after.is_empty());
        let after = after.and_then(|after| Place::parse(Field::UserName, false, after));
        Query { words: Query::words(self.text), summary_only: seen.is_summary_only(), after, ..Query::default() }
    }

    /// Returns one page of a large group's members, and the cursor of the next page.
    pub(super) fn of_many(
        &self,
        seen: Seen<'_, View<'_>>,
        lists: &OfRealm,
        group: GroupId,
    ) -> Result<(Vec<Stored<Memberships>>, Option<String>), Abort> {
        if self.text.is_empty() { self.next_of_many(seen, group) } else { self.search_many(seen, lists, group) }
    }

    /// Returns one page of a large group's members in storage order.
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

    /// Returns the members of a large group among the users who match the search.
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

/// The state of a CSV download in progress.
struct File {
    visitor: Visitor,
    group: GroupId,
    group_name: String,
    text: String,
    soon: bool,
    /// The last member written.
    after: Option<UserId>,
    is_done: bool,
}

impl File {
    /// Returns the next rows, and the member after whom to continue.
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

/// Returns all members who match the search and filter as CSV, read and streamed in batches.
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
        let (rows, next) = file.rows().await.map_err(|_| io::Error::other("failed to read the rest of the member list"))?;
        Ok(Some((rows, File { after: next, is_done: next.is_none(), ..file })))
    });
    csv::download("members", Body::from_stream(stream::iter([Ok::<_, io::Error>(heads)]).chain(rows)))
}

//! Lists a group's members, one page at a time or all of them as CSV.
//!
//! A small group is read completely, so its members can be sorted and counted. A large group is read only as far as one
//! page needs, whatever its size.

use std::collections::BTreeMap;
use std::io;

use axum::body::Body;
use axum::response::Response;
use futures::{StreamExt as _, stream};
use raft_store_core::{AbortError, DAY_MS, Read as _, StoredRecord, View};
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::listing::users::{PageCursor, UserListQuery};
use woad_identity::listing::{ListField, RealmLists, ResourceId};
use woad_identity::users::group::Memberships;
use woad_identity::{GroupId, RecordKey, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::{csv, expiry_date, pagination};

use super::GroupContext;

/// The number of members per page, which is also how many can be selected at once.
pub(super) const PAGE_SIZE: usize = pagination::MAX_SELECTABLE_ROWS;
/// The maximum size of a group that is read completely.
pub(super) const MAX_SMALL_GROUP: usize = 1_000;
/// The maximum number of members of a large group, or of users, scanned for one page.
const MAX_SCANNED: usize = 5_000;
/// The number of memberships read per batch.
const BATCH_SIZE: usize = 500;
/// How far ahead an expiry counts as soon: 60 days, as on the expiry page.
const SOON_MS: u64 = 60 * DAY_MS;

/// A filter and position in a group's member list.
#[derive(Clone, Copy, Debug)]
pub(super) struct MemberQuery<'a> {
    /// Search terms for the members' names or email addresses.
    pub(super) text: &'a str,
    /// Whether to include only members whose membership expires soon.
    pub(super) expiring_only: bool,
    /// The cursor of the previous page; empty for the first page.
    pub(super) after: &'a str,
    /// The cluster time in ms.
    pub(super) now_ms: u64,
    pub(super) page_size: usize,
}

/// One page of members.
#[derive(Default)]
pub(super) struct MemberBatch {
    pub(super) rows: Vec<StoredRecord<Memberships>>,
    /// The cursor of the next page.
    pub(super) next: Option<String>,
    /// The number of matching members; `None` if they were not counted.
    pub(super) total: Option<usize>,
    /// The number of members in the group; `None` if there are more than [`MAX_SMALL_GROUP`].
    pub(super) group_size: Option<usize>,
    /// Whether any membership expires soon, or might.
    pub(super) has_expiring: bool,
}

impl MemberQuery<'_> {
    fn matches(&self, membership: &StoredRecord<Memberships>) -> bool {
        !self.expiring_only || self.expires_soon(membership)
    }

    fn expires_soon(&self, membership: &StoredRecord<Memberships>) -> bool {
        membership.row.expires_ms != 0 && membership.row.expires_ms <= self.now_ms + SOON_MS
    }

    /// Returns one page of matching members.
    pub(super) fn find(
        &self,
        reader: ReadAccess<'_, View<'_>>,
        lists: &RealmLists,
        group: GroupId,
    ) -> Result<MemberBatch, AbortError> {
        let memberships = reader.members(group, None, MAX_SMALL_GROUP + 1)?;
        if memberships.len() > MAX_SMALL_GROUP {
            let (rows, next) = self.find_in_large_group(reader, lists, group)?;
            return Ok(MemberBatch { rows, next, has_expiring: true, ..MemberBatch::default() });
        }
        let group_size = Some(memberships.len());
        let any_expiring = memberships.iter().any(|membership| self.expires_soon(membership));
        let mut by_user: BTreeMap<ResourceId, StoredRecord<Memberships>> = memberships
            .into_iter()
            .filter(|membership| self.matches(membership))
            .map(|membership| (membership.user_id().0, membership))
            .collect();
        let query = UserListQuery {
            only_ids: Some(by_user.keys().copied().collect()),
            page_size: self.page_size,
            ..self.user_query(reader)
        };
        let found = query.fetch_page(&lists.users);
        let rows = found.ids.iter().filter_map(|id| by_user.remove(id)).collect();
        Ok(MemberBatch { rows, next: found.next, total: found.total, group_size, has_expiring: any_expiring })
    }

    /// Builds the query for users, ordered by username.
    fn user_query(&self, reader: ReadAccess<'_, View<'_>>) -> UserListQuery {
        let after = Some(self.after).filter(|after| !after.is_empty());
        let is_reverse = false;
        let after = after.and_then(|after| PageCursor::parse(ListField::UserName, is_reverse, after));
        UserListQuery {
            terms: UserListQuery::parse_terms(self.text),
            summary_only: reader.is_summary_only(),
            after,
            ..UserListQuery::default()
        }
    }

    /// Returns one page of a large group's members, and the cursor of the next page.
    pub(super) fn find_in_large_group(
        &self,
        reader: ReadAccess<'_, View<'_>>,
        lists: &RealmLists,
        group: GroupId,
    ) -> Result<(Vec<StoredRecord<Memberships>>, Option<String>), AbortError> {
        if self.text.is_empty() {
            self.scan_large_group(reader, group)
        } else {
            self.search_large_group(reader, lists, group)
        }
    }

    /// Returns one page of a large group's members in storage order.
    fn scan_large_group(
        &self,
        reader: ReadAccess<'_, View<'_>>,
        group: GroupId,
    ) -> Result<(Vec<StoredRecord<Memberships>>, Option<String>), AbortError> {
        let mut rows = Vec::new();
        let mut after = UserId::parse(self.after).ok();
        let batch_size = if self.expiring_only { BATCH_SIZE } else { self.page_size + 1 };
        for _ in 0..MAX_SCANNED / BATCH_SIZE {
            let batch = reader.members(group, after, batch_size)?;
            let is_end = batch.len() < batch_size;
            for membership in batch {
                if rows.len() == self.page_size {
                    return Ok((rows, after.map(|after| after.to_string())));
                }
                after = Some(membership.user_id());
                rows.extend(Some(membership).filter(|membership| self.matches(membership)));
            }
            if is_end {
                return Ok((rows, None));
            }
        }
        Ok((rows, after.map(|after| after.to_string())))
    }

    /// Returns the members of a large group among the users who match the search.
    fn search_large_group(
        &self,
        reader: ReadAccess<'_, View<'_>>,
        lists: &RealmLists,
        group: GroupId,
    ) -> Result<(Vec<StoredRecord<Memberships>>, Option<String>), AbortError> {
        let user_page = UserListQuery { page_size: MAX_SCANNED, ..self.user_query(reader) }.fetch_page(&lists.users);
        let mut rows = Vec::new();
        let mut last = None;
        for id in user_page.ids.into_iter().map(UserId) {
            if rows.len() == self.page_size {
                let last = last.map(|last| reader.user(last)).transpose()?.flatten();
                return Ok((rows, last.map(|last| last.row.user_name)));
            }
            last = Some(id);
            rows.extend(reader.membership(id, group)?.filter(|membership| self.matches(membership)));
        }
        Ok((rows, user_page.next))
    }
}

/// The state of a CSV download in progress.
struct CsvExport {
    request: AuthenticatedRequest,
    group: GroupId,
    group_name: String,
    text: String,
    expiring_only: bool,
    /// The last member written.
    after: Option<UserId>,
    is_done: bool,
}

impl CsvExport {
    /// Returns the next rows, and the member after whom to continue.
    async fn next_rows(&self) -> Result<(String, Option<UserId>), PageError> {
        let now_ms = self.request.read(|view| Ok(view.now().0)).await?;
        let member_query = MemberQuery {
            text: &self.text,
            expiring_only: self.expiring_only,
            after: "",
            now_ms,
            page_size: PAGE_SIZE,
        };
        let rows = self.request.read_listings(Permission::ReadGroup(self.group), |reader, lists| {
            let batch = reader.members(self.group, self.after, BATCH_SIZE)?;
            let next = batch.last().filter(|_| batch.len() == BATCH_SIZE).map(RecordKey::user_id);
            let mut by_user: BTreeMap<ResourceId, u64> = batch
                .iter()
                .filter(|membership| member_query.matches(membership))
                .map(|membership| (membership.user_id().0, membership.row.expires_ms))
                .collect();
            let query = UserListQuery {
                only_ids: Some(by_user.keys().copied().collect()),
                page_size: BATCH_SIZE,
                ..member_query.user_query(reader)
            };
            let mut rows = String::new();
            for id in query.fetch_page(&lists.users).ids {
                let Some(user) = reader.user(UserId(id))?.map(|user| user.row) else { continue };
                let email = user.primary_email().map_or_default(|email| email.value.clone());
                let ends = expiry_date::format_last_day(by_user.remove(&id).unwrap_or_default());
                let name = user.name.unwrap_or_default();
                let cells = [&user.user_name, &name.given, &name.family, &user.display_name, &email];
                rows += &csv::format_row(cells.into_iter().chain([&self.group_name, &ends]));
            }
            Ok((rows, next))
        });
        rows.await
    }
}

/// Returns all members who match the search and filter as CSV, read and streamed in batches.
pub(super) fn download(request: AuthenticatedRequest, context: GroupContext) -> Response {
    let export = CsvExport {
        text: request.query_param("search").to_owned(),
        expiring_only: request.query_param("only") == "soon",
        request,
        group: context.id,
        group_name: context.full_name,
        after: None,
        is_done: false,
    };
    let headers = csv::format_header(["user_name", "given", "family", "display_name", "email", "groups", "group_ends"]);
    let rows = stream::try_unfold(export, |export| async move {
        if export.is_done {
            return Ok(None);
        }
        let (rows, next) =
            export.next_rows().await.map_err(|_| io::Error::other("failed to read the rest of the member list"))?;
        Ok(Some((rows, CsvExport { after: next, is_done: next.is_none(), ..export })))
    });
    csv::download("members", Body::from_stream(stream::iter([Ok::<_, io::Error>(headers)]).chain(rows)))
}

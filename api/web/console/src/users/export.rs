//! Exports the user list as CSV, streamed in batches so that a node holds few users in memory. `woadctl import` reads
//! this format.

use std::future::ready;
use std::io;

use axum::body::Body;
use axum::response::Response;
use futures::stream::{self, StreamExt as _};
use raft_store_core::AbortError;
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;
use woad_identity::UserId;
use woad_identity::access::Permission;
use woad_identity::listing::users::{PageCursor, UserListQuery};
use woad_identity::users::user::{NameParts, User, UserStatus};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::csv;
use woad_ui::error::PageError;

use super::filter::UserFilter;
use super::list::apply_order;

/// The number of users per batch.
const BATCH_SIZE: usize = 1000;
/// The CSV columns, as `woadctl import` expects them.
const CSV_HEADERS: [&str; 8] =
    ["user_name", "given_name", "family_name", "display_name", "email", "affiliation", "end_time", "active"];

fn csv_row(user: &User) -> String {
    let name = user.name.clone().unwrap_or_default();
    let NameParts { given, family, .. } = &name;
    let first = user.primary_email();
    let others = user.emails.iter().filter(|email| first.is_none_or(|first| first.value != email.value));
    let emails: Vec<&str> = first.into_iter().chain(others).map(|email| email.value.as_str()).collect();
    let ends = OffsetDateTime::from_unix_timestamp_nanos(i128::from(user.end_time_ms) * 1_000_000).ok();
    let ends = ends
        .filter(|_| user.end_time_ms != 0)
        .and_then(|date_time| date_time.format(&Rfc3339).ok())
        .unwrap_or_default();
    let is_suspended = user.status().is_ok_and(|status| status == UserStatus::Suspended);
    csv::format_row([
        user.user_name.as_str(),
        given,
        family,
        &user.display_name,
        &emails.join(","),
        &user.affiliation,
        &ends,
        if is_suspended { "false" } else { "true" },
    ])
}

/// Returns the rows after a cursor, and the next cursor (`None` after the last batch).
async fn read_batch(
    request: &AuthenticatedRequest,
    after: Option<PageCursor>,
) -> Result<(String, Option<PageCursor>), PageError> {
    let query = &request.page.call.query;
    let filter = UserFilter::from_form(query);
    let now_ms = super::cluster_time_ms(request).await?;
    let batch = request.read_listings(Permission::ReadUsers, |reader, lists| {
        let user_query = apply_order(filter.to_query(reader, lists, now_ms)?, query);
        let user_query = UserListQuery { after: after.clone(), page_size: BATCH_SIZE, ..user_query };
        let page = user_query.fetch_page(&lists.users);
        let mut rows = String::new();
        for id in &page.ids {
            rows.extend(reader.user(UserId(*id))?.map(|user| csv_row(&user.row)));
        }
        let next = page.next.and_then(|next| PageCursor::parse(user_query.sort_by, user_query.is_reverse, &next));
        Ok::<_, AbortError>((rows, next))
    });
    batch.await
}

/// Streams all users who match the query string's filter as CSV.
pub(super) async fn download(request: AuthenticatedRequest) -> Result<Response, PageError> {
    // Read the first batch now, so that a missing permission or a storage failure yields an error page instead of a
    // broken file.
    let (first, next) = read_batch(&request, None).await?;
    let rest = stream::try_unfold((request, next), |(request, next)| async move {
        let Some(after) = next else { return Ok(None) };
        let read = read_batch(&request, Some(after)).await;
        let (rows, next) = read.map_err(|_| io::Error::other("the store is unavailable"))?;
        Ok(Some((rows, (request, next))))
    });
    let first = stream::once(ready(Ok::<_, io::Error>(csv::format_header(CSV_HEADERS) + &first)));
    Ok(csv::download("people", Body::from_stream(first.chain(rest))))
}

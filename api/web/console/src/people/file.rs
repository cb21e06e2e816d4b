//! Exports the user list as CSV, streamed in batches so that a node holds few users in memory. `woadctl import` reads
//! this format.

use std::future::ready;
use std::io;

use axum::body::Body;
use axum::response::Response;
use futures::stream::{self, StreamExt as _};
use raft_store_core::Abort;
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;
use woad_identity::UserId;
use woad_identity::access::Right;
use woad_identity::listing::people::{Place, Query};
use woad_identity::user::{Name, Status, User};
use woad_ui::csv;
use woad_ui::error::PageError;
use woad_ui::visitor::Visitor;

use super::filter::Filter;
use super::list::ordered;

/// The number of users per batch.
const PIECE: usize = 1000;
/// The CSV columns, as `woadctl import` expects them.
const HEADS: [&str; 8] =
    ["user_name", "given_name", "family_name", "display_name", "email", "affiliation", "end_time", "active"];

fn row(person: &User) -> String {
    let name = person.name.clone().unwrap_or_default();
    let Name { given, family, .. } = &name;
    let first = person.primary_email();
    let others = person.emails.iter().filter(|email| first.is_none_or(|first| first.value != email.value));
    let emails: Vec<&str> = first.into_iter().chain(others).map(|email| email.value.as_str()).collect();
    let ends = OffsetDateTime::from_unix_timestamp_nanos(i128::from(person.end_time_ms) * 1_000_000).ok();
    let ends = ends.filter(|_| person.end_time_ms != 0).and_then(|at| at.format(&Rfc3339).ok()).unwrap_or_default();
    let is_suspended = person.status().is_ok_and(|status| status == Status::Suspended);
    csv::row([
        person.user_name.as_str(),
        given,
        family,
        &person.display_name,
        &emails.join(","),
        &person.affiliation,
        &ends,
        if is_suspended { "false" } else { "true" },
    ])
}

/// Returns the rows after a cursor, and the next cursor (`None` after the last batch).
async fn piece(visitor: &Visitor, after: Option<Place>) -> Result<(String, Option<Place>), PageError> {
    let query = &visitor.visit.call.query;
    let (filter, now_ms) = (Filter::of(query), super::now(visitor).await?);
    let found = visitor.lists(Right::ReadPeople, |seen, lists| {
        let asked = ordered(filter.query(seen, lists, now_ms)?, query);
        let asked = Query { after: after.clone(), count: PIECE, ..asked };
        let page = asked.page(&lists.users);
        let mut rows = String::new();
        for id in &page.ids {
            rows.extend(seen.user(UserId(*id))?.map(|person| row(&person.row)));
        }
        let next = page.next.and_then(|next| Place::parse(asked.by, asked.is_reverse, &next));
        Ok::<_, Abort>((rows, next))
    });
    found.await
}

/// Streams all users who match the query string's filter as CSV.
pub(super) async fn send(visitor: Visitor) -> Result<Response, PageError> {
    // Read the first batch now, so that a missing permission or a storage failure yields an error page instead of a
    // broken file.
    let (first, next) = piece(&visitor, None).await?;
    let rest = stream::try_unfold((visitor, next), |(visitor, next)| async move {
        let Some(after) = next else { return Ok(None) };
        let read = piece(&visitor, Some(after)).await;
        let (rows, next) = read.map_err(|_| io::Error::other("the store is unavailable"))?;
        Ok(Some((rows, (visitor, next))))
    });
    let first = stream::once(ready(Ok::<_, io::Error>(csv::heads(HEADS) + &first)));
    Ok(csv::download("people", Body::from_stream(first.chain(rest))))
}

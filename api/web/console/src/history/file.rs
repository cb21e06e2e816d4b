//! Exports the audit log as CSV, streamed in batches so that a node holds little of it in memory.

use std::future::ready;
use std::io;

use axum::body::Body;
use axum::response::Response;
use futures::stream::{self, StreamExt as _};
use raft_store_core::Abort;
use woad_identity::audit::Said;
use woad_ui::error::PageError;
use woad_ui::visitor::Visitor;
use woad_ui::{csv, moment};

use super::filter::Filter;
use super::look::{Look, look};
use super::words::Words;

/// The number of events per batch.
const PIECE: usize = 1000;
/// The CSV columns. The first and the last two are machine-readable.
const HEADS: [&str; 6] = ["time", "what", "by", "address", "event", "object"];

fn row(words: &Words<'_, '_>, at_ms: u64, said: Option<&Said<'_>>) -> Result<String, Abort> {
    let address = said.and_then(|said| said.address).map(|address| address.to_string()).unwrap_or_default();
    let (event, object) = said.map_or(("", ""), |said| (&said.what, &said.object));
    Ok(csv::row([
        &*moment::minute(words.lang, at_ms).datetime,
        &words.what(said)?.text(words.lang),
        &words.by(said)?.text(words.lang),
        &address,
        event,
        object,
    ]))
}

/// Streams all events that match the filter.
pub(super) async fn send(visitor: Visitor, filter: Filter) -> Result<Response, PageError> {
    // Read the first batch now, so that a storage failure yields an error page instead of a broken file.
    let Look { rows, next } = look(&visitor, &filter, (None, PIECE), row).await?;
    let rest = stream::try_unfold((visitor, filter, next), |(visitor, filter, next)| async move {
        if next.is_none() {
            return Ok(None);
        }
        let found = look(&visitor, &filter, (next, PIECE), row).await;
        let Look { rows, next } = found.map_err(|_| io::Error::other("the store is unavailable"))?;
        Ok(Some((rows.concat(), (visitor, filter, next))))
    });
    let first = stream::once(ready(Ok::<_, io::Error>(csv::heads(HEADS) + &rows.concat())));
    Ok(csv::download("history", Body::from_stream(first.chain(rest))))
}

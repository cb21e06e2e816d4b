//! Searches the audit log in successive scans. Each covers a few thousand events, so that no search keeps a node busy.

use raft_store_core::{Abort, View};
use woad_identity::access::Right;
use woad_identity::audit::Said;
use woad_ui::error::PageError;
use woad_ui::visitor::Visitor;

use super::filter::Filter;
use super::words::{Words, said};

/// The rows that one scan found, and the position to continue from (`None` at the end of the log).
pub(super) struct Look<T> {
    pub(super) rows: Vec<T>,
    pub(super) next: Option<u64>,
}

/// Runs one scan for at most `limit` matching events. `row` maps each, given the formatter, the timestamp and the event
/// body.
pub(super) async fn look<T: Send>(
    visitor: &Visitor,
    filter: &Filter,
    (before, limit): (Option<u64>, usize),
    row: impl Fn(&Words<'_, '_>, u64, Option<&Said<'_>>) -> Result<T, Abort> + Send + Sync,
) -> Result<Look<T>, PageError> {
    let look = |view: &View<'_>| {
        let seen = visitor.see(view, Right::ReadHistory)?;
        let words = Words { seen, lang: visitor.lang(), reader: visitor.id() };
        let found = seen.events(&filter.search(before, limit))?;
        let rows = found.events.iter().map(|event| row(&words, event.stamp.0, said(event).as_ref()));
        Ok(Look { rows: rows.collect::<Result<_, _>>()?, next: found.next })
    };
    visitor.read(look).await
}

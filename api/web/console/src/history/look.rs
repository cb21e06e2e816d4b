//! Looks into the history, one after the other: each sees some thousand events, so that nobody's search keeps a node busy.

use raft_store_core::{Abort, View};
use woad_identity::access::Right;
use woad_identity::audit::Said;
use woad_ui::error::PageError;
use woad_ui::visitor::Visitor;

use super::filter::Filter;
use super::words::{Words, said};

/// What was found, and where the search goes on; `None`: it has seen all.
pub(super) struct Look<T> {
    pub(super) rows: Vec<T>,
    pub(super) next: Option<u64>,
}

/// One look: at most `limit` events that fit, each as `row` makes it of its words, its time, and what it says.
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

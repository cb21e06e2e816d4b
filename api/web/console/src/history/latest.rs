//! The list of recent changes on the admin dashboard.

use askama::filters::Safe;
use raft_store_core::{Abort, View};
use woad_identity::access::Right;
use woad_identity::audit::Search;
use woad_ui::moment::{self, Moment};
use woad_ui::visitor::Visitor;

use super::words::{Words, is_change, said};

/// The number of events read at once.
const STEP: usize = 250;
/// The maximum number of events scanned: thousands of users may have signed in since the last change.
const MOST: usize = 5_000;

/// An audit event that changed something.
pub(crate) struct Line {
    /// The time of the event, formatted for display.
    pub(crate) when: Moment,
    /// The time of the event, as cluster time in ms.
    pub(crate) at_ms: u64,
    /// The description with links, such as "Mira Vogt joined atlas".
    pub(crate) what: Safe<String>,
    /// The actor, such as "Ada Falk" or "You".
    pub(crate) by: Safe<String>,
}

/// Returns at most `count` changes, newest first. Sign-ins and similar events do not count as changes. Returns nothing
/// if the caller may not read the audit log.
pub(crate) fn latest(view: &View<'_>, visitor: &Visitor, count: usize) -> Result<Vec<Line>, Abort> {
    if !visitor.has(view, Right::ReadHistory)? {
        return Ok(Vec::new());
    }
    let lang = visitor.lang();
    let words = Words { seen: visitor.see(view, Right::ReadHistory)?, lang, reader: visitor.id() };
    let (mut lines, mut before) = (Vec::new(), None);
    for _ in 0..MOST / STEP {
        let found = words.seen.events(&Search { before, limit: STEP, ..Search::default() })?;
        for event in &found.events {
            let Some(said) = said(event).filter(|said| is_change(&said.what)) else { continue };
            lines.push(Line {
                when: moment::minute(lang, event.stamp.0),
                at_ms: event.stamp.0,
                what: words.what(Some(&said))?.html(lang),
                by: words.by(Some(&said))?.html(lang),
            });
            if lines.len() >= count {
                return Ok(lines);
            }
        }
        before = found.next;
        if before.is_none() {
            break;
        }
    }
    Ok(lines)
}

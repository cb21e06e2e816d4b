//! "What changed lately", for the first page of whoever looks after the organisation.

use askama::filters::Safe;
use raft_store_core::{Abort, View};
use woad_identity::access::Right;
use woad_identity::audit::Search;
use woad_ui::moment::{self, Moment};
use woad_ui::visitor::Visitor;

use super::words::{Words, is_change, said};

/// Events that are read at once.
const STEP: usize = 250;
/// Events that are looked at: thousands may have signed in since the last change.
const MOST: usize = 5_000;

/// Something that happened.
pub(crate) struct Line {
    /// When.
    pub(crate) when: Moment,
    /// The same as cluster time, in ms.
    pub(crate) at_ms: u64,
    /// What: "Mira Vogt joined atlas", with links.
    pub(crate) what: Safe<String>,
    /// Who did it: "Ada Falk", "You".
    pub(crate) by: Safe<String>,
}

/// The last changes, the newest first, at most `count`; sign-ins and the like are none. Nothing for whoever may not read the history.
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

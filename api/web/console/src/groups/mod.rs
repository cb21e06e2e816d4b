//! `/groups`: the group tree and a page for each group, shared by administrators and group managers.

mod act;
mod add;
pub(crate) mod before;
mod change;
pub(crate) mod choose;
mod delete;
mod labels;
mod managers;
mod members;
mod new;
mod one;
mod place;
pub(crate) mod reach;
mod tree;
mod whom;

#[cfg(test)]
mod tests;

use raft_store_core::{Abort, Read};
use woad_http::page::PageFault;
use woad_http::{Route, Services};
use woad_identity::GroupId;
use woad_identity::access::{self, Right};
use woad_identity::group::{Group, MAX_DEPTH};
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::visitor::Visitor;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/groups", tree::show),
        Route::get("/groups/new", new::show),
        Route::post("/groups/new", new::submit),
        Route::get("/groups/{id}", one::show),
        Route::post("/groups/{id}", act::submit),
        Route::get("/groups/{id}/add", add::show),
        Route::post("/groups/{id}/add", add::submit),
        Route::get("/groups/{id}/change", change::show),
        Route::post("/groups/{id}/change", change::submit),
        Route::get("/groups/{id}/labels", labels::show),
        Route::post("/groups/{id}/labels", labels::submit),
        Route::get("/groups/{id}/managers", managers::show),
        Route::post("/groups/{id}/managers", managers::submit),
        Route::get("/groups/{id}/move", place::show),
        Route::post("/groups/{id}/move", place::submit),
        Route::post("/groups/{id}/delete", delete::submit),
    ]
}

/// The maximum size in bytes of the messages, or of the undo fields, that an outcome carries. They are base64-encoded
/// into a URL, which holds about 8,000 bytes.
const ROOM: usize = 2_400;

/// Returns the URL of a group's page.
fn href(id: GroupId) -> String {
    format!("/groups/{id}")
}

/// Returns the navigation entry for group pages: all groups, or "own groups" for a caller who sees only those.
fn here(visitor: &Visitor, read: &impl Read) -> Result<Place, Abort> {
    Ok(if visitor.has(read, Right::ReadPeople)? { Place::Groups } else { Place::OwnGroups })
}

/// The group that a page concerns.
struct About {
    id: GroupId,
    row: Group,
    /// The full path, such as `a/b/c`.
    full_name: String,
    here: Place,
}

impl About {
    /// Loads the group named in the path, checking that the caller has the given permission on it.
    async fn open(visitor: &Visitor, right: fn(GroupId) -> Right) -> Result<Self, PageError> {
        let gone = || visitor.visit.fail(PageFault::NotFound);
        let id = GroupId::parse(visitor.path(0)).map_err(|_| gone())?;
        let found = visitor.read(|view| {
            let seen = visitor.see(view, right(id))?;
            let Some(group) = seen.group(id)? else { return Ok(None) };
            let full_name = seen.full_name(id)?.unwrap_or_default();
            Ok(Some(Self { id, row: group.row, full_name, here: here(visitor, view)? }))
        });
        found.await?.ok_or_else(gone)
    }

    fn href(&self) -> String {
        href(self.id)
    }
}

/// An ancestor of a group.
struct Above {
    /// The URL of its page; `None` if the caller may not see it.
    href: Option<String>,
    name: String,
}

/// Loads a group's ancestors, starting at the root.
fn above(visitor: &Visitor, read: &impl Read, parent: Option<GroupId>) -> Result<Vec<Above>, Abort> {
    let seen = visitor.see(read, Right::ReadGroups)?;
    let (mut all, mut next) = (Vec::new(), parent);
    while let Some(id) = next.filter(|_| all.len() < MAX_DEPTH) {
        let Some(group) = seen.group(id)? else { break };
        next = group.row.parent();
        all.push((id, group.row.name));
    }
    all.reverse();
    let rights: Vec<Right> = all.iter().map(|(id, _)| Right::ReadGroup(*id)).collect();
    let may = access::which(read, visitor.realm(), &visitor.caller, &rights)?;
    let all = all.into_iter().zip(may);
    Ok(all.map(|((id, name), may)| Above { href: may.then(|| href(id)), name }).collect())
}

/// Builds an outcome with one line per message, truncated to fit into a URL.
pub(crate) fn lines(words: Vec<String>, good: bool) -> Outcome {
    let (mut room, all) = (ROOM, words.len());
    let mut words: Vec<String> = words
        .into_iter()
        .take_while(|line| {
            let fits = line.len() <= room;
            room = room.saturating_sub(line.len());
            fits
        })
        .collect();
    if words.len() < all {
        words.push(format!("… +{}", all - words.len()));
    }
    Outcome { words, good, undo: None }
}

/// Adds an undo button that submits `fields` to an outcome, if the fields fit into a URL.
pub(crate) fn undone_by(outcome: Outcome, action: &str, fields: &[(&str, &str)]) -> Outcome {
    let length: usize = fields.iter().map(|(name, value)| name.len() + value.len()).sum();
    if length > ROOM { outcome } else { outcome.with_undo(action, fields) }
}

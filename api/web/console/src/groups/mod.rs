//! `/groups`: the group tree and a page for each group, shared by administrators and group managers.

mod add_members;
mod create;
mod delete;
mod detail;
mod edit;
mod labels;
mod managers;
mod member_actions;
mod member_list;
mod move_group;
mod parent_field;
mod tree;
pub(crate) mod undo;
mod user_lookup;
pub(crate) mod visibility;

#[cfg(test)]
mod tests;

use raft_store_core::{AbortError, Read};
use woad_http::page::PageErrorKind;
use woad_http::{Route, Services};
use woad_identity::GroupId;
use woad_identity::access::{self, Permission};
use woad_identity::users::group::{Group, MAX_DEPTH};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::menu::MenuSection;

use crate::path::IdPath;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/groups", tree::show),
        Route::get("/groups/new", create::show),
        Route::post("/groups/new", create::submit),
        Route::get("/groups/{id}", detail::show),
        Route::post("/groups/{id}", member_actions::submit),
        Route::get("/groups/{id}/add", add_members::show),
        Route::post("/groups/{id}/add", add_members::submit),
        Route::get("/groups/{id}/change", edit::show),
        Route::post("/groups/{id}/change", edit::submit),
        Route::get("/groups/{id}/labels", labels::show),
        Route::post("/groups/{id}/labels", labels::submit),
        Route::get("/groups/{id}/managers", managers::show),
        Route::post("/groups/{id}/managers", managers::submit),
        Route::get("/groups/{id}/move", move_group::show),
        Route::post("/groups/{id}/move", move_group::submit),
        Route::post("/groups/{id}/delete", delete::submit),
    ]
}

/// The maximum size in bytes of the messages, or of the undo fields, that an outcome carries. They are base64-encoded
/// into a URL, which holds about 8,000 bytes.
const MAX_OUTCOME_BYTES: usize = 2_400;

/// Returns the URL of a group's page.
fn href(id: GroupId) -> String {
    format!("/groups/{id}")
}

/// Returns the navigation entry for group pages: all groups, or "own groups" for a caller who sees only those.
fn nav_entry(request: &AuthenticatedRequest, read: &dyn Read) -> Result<MenuSection, AbortError> {
    Ok(if request.has_permission(read, Permission::ReadUsers)? { MenuSection::Groups } else { MenuSection::OwnGroups })
}

/// The group that a page concerns.
struct GroupContext {
    id: GroupId,
    row: Group,
    /// The full path, such as `a/b/c`.
    full_name: String,
    menu_section: MenuSection,
}

impl GroupContext {
    /// Loads the group named in the path, checking that the caller has the given permission on it.
    async fn load(
        request: &AuthenticatedRequest,
        path: &IdPath,
        permission: fn(GroupId) -> Permission,
    ) -> Result<Self, PageError> {
        let not_found = || request.page.fail(PageErrorKind::NotFound);
        let id = GroupId::parse(&path.id).map_err(|_| not_found())?;
        let group_context = request.read(|view| {
            let reader = request.authorize_read(view, permission(id))?;
            let Some(group) = reader.group(id)? else { return Ok(None) };
            let full_name = reader.full_name(id)?.unwrap_or_default();
            Ok(Some(Self { id, row: group.row, full_name, menu_section: nav_entry(request, view)? }))
        });
        group_context.await?.ok_or_else(not_found)
    }

    fn href(&self) -> String {
        href(self.id)
    }
}

/// An ancestor of a group.
struct AncestorLink {
    /// The URL of its page; `None` if the caller may not see it.
    href: Option<String>,
    name: String,
}

/// Loads a group's ancestors, starting at the root.
fn load_ancestors(
    request: &AuthenticatedRequest,
    read: &dyn Read,
    parent: Option<GroupId>,
) -> Result<Vec<AncestorLink>, AbortError> {
    let reader = request.authorize_read(read, Permission::ReadGroups)?;
    let mut ancestors = Vec::new();
    let mut next = parent;
    while let Some(id) = next.filter(|_| ancestors.len() < MAX_DEPTH) {
        let Some(group) = reader.group(id)? else { break };
        next = group.row.parent();
        ancestors.push((id, group.row.name));
    }
    ancestors.reverse();
    let permissions: Vec<Permission> = ancestors.iter().map(|(id, _)| Permission::ReadGroup(*id)).collect();
    let allowed = access::check_permissions(read, request.realm(), &request.caller, &permissions)?;
    let ancestors = ancestors.into_iter().zip(allowed);
    Ok(ancestors.map(|((id, name), allowed)| AncestorLink { href: allowed.then(|| href(id)), name }).collect())
}

/// Builds an outcome with one line per message, truncated to fit into a URL.
pub(crate) fn multiline_outcome(messages: Vec<String>, success: bool) -> FlashMessage {
    let mut remaining = MAX_OUTCOME_BYTES;
    let total = messages.len();
    let mut messages: Vec<String> = messages
        .into_iter()
        .take_while(|line| {
            let fits = line.len() <= remaining;
            remaining = remaining.saturating_sub(line.len());
            fits
        })
        .collect();
    if messages.len() < total {
        messages.push(format!("… +{}", total - messages.len()));
    }
    FlashMessage { text: messages, success, undo: None }
}

/// Adds an undo button that submits `fields` to an outcome, if the fields fit into a URL.
pub(crate) fn with_undo_fields(outcome: FlashMessage, action: &str, fields: &[(&str, &str)]) -> FlashMessage {
    let length: usize = fields.iter().map(|(name, value)| name.len() + value.len()).sum();
    if length > MAX_OUTCOME_BYTES { outcome } else { outcome.with_undo(action, fields) }
}

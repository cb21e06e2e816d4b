//! Searches for the objects that a picker offers.

use woad_authorization::role;
use woad_enrolment::group_request::display_name;
use woad_identity::access::Permission;
use woad_identity::listing::ListField;
use woad_identity::listing::users::UserListQuery;
use woad_identity::{GroupId, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::client_summary;
use woad_ui::error::PageError;
use woad_ui::input::InputChoice;
use woad_ui::picker::{PickerKind, PickerMatches};

use super::client_roles;
use super::lookup::{required_permission, role_label};
use crate::clients::search::search_clients;
use crate::groups::visibility::GroupScope;
use crate::panel;

/// The number of matches that a picker shows.
const MAX_SHOWN: usize = 8;
/// One more match is loaded, to find out whether there are more.
const MAX_LOADED: usize = MAX_SHOWN + 1;

/// Returns the first objects that match a text and that the user may see. Empty text matches all.
pub(super) async fn find_matches(
    request: &AuthenticatedRequest,
    kind: PickerKind,
    application: &str,
    text: &str,
) -> Result<PickerMatches, PageError> {
    if kind == PickerKind::Role && !application.is_empty() {
        return client_roles::find(request, application, text).await.map(keep_first);
    }
    if !request.read(|view| request.has_permission(view, required_permission(kind))).await? {
        return Ok(PickerMatches::default());
    }
    let items = match kind {
        PickerKind::User => find_users(request, text).await?,
        PickerKind::Group => find_groups(request, &GroupScope::All, text).await?,
        PickerKind::ManagedGroup => find_groups(request, &GroupScope::managed(request).await?, text).await?,
        PickerKind::Application => find_clients(request, text).await?,
        PickerKind::Role => find_roles(request, text).await?,
    };
    Ok(keep_first(items))
}

fn keep_first(mut items: Vec<InputChoice>) -> PickerMatches {
    let has_more = items.len() > MAX_SHOWN;
    items.truncate(MAX_SHOWN);
    PickerMatches { items, has_more }
}

async fn find_users(request: &AuthenticatedRequest, text: &str) -> Result<Vec<InputChoice>, PageError> {
    let found = request.read_listings(Permission::SearchUsers, |reader, lists| {
        let query = UserListQuery {
            terms: UserListQuery::parse_terms(text),
            summary_only: reader.is_summary_only(),
            sort_by: ListField::FamilyName,
            page_size: MAX_LOADED,
            ..UserListQuery::default()
        };
        let mut items = Vec::new();
        for id in query.fetch_page(&lists.users).ids {
            let Some(user) = reader.user(UserId(id))? else { continue };
            let name = &user.row.user_name;
            let hint =
                user.row.primary_email().map_or_else(|| name.clone(), |email| format!("{name} · {}", email.value));
            items.push(InputChoice { value: name.clone(), text: display_name(&user.row), hint });
        }
        Ok(items)
    });
    found.await
}

async fn find_groups(
    request: &AuthenticatedRequest,
    scope: &GroupScope,
    text: &str,
) -> Result<Vec<InputChoice>, PageError> {
    let text = text.trim_matches('/');
    let found = request.read_listings(Permission::ReadGroups, |reader, lists| {
        let mut ids = scope.suggest(lists, text, MAX_LOADED);
        if let Some((_, last_segment)) = text.rsplit_once('/').filter(|_| ids.is_empty()) {
            // The parent's name may be wrong.
            ids = scope.suggest(lists, last_segment, MAX_LOADED);
        }
        let mut items = Vec::new();
        for id in ids {
            let (Some(group), Some(name)) = (reader.group(GroupId(id))?, lists.group_name(&id)) else { continue };
            items.push(InputChoice { value: name.clone(), text: name, hint: group.row.description });
        }
        Ok(items)
    });
    found.await
}

async fn find_clients(request: &AuthenticatedRequest, text: &str) -> Result<Vec<InputChoice>, PageError> {
    let found = search_clients(request, text, MAX_LOADED, |client| {
        // Anyone may register a client under any name, so the ID is always shown.
        let id = client.key.1.to_string();
        Ok(InputChoice { value: id.clone(), text: client_summary::display_name(client).to_owned(), hint: id })
    });
    Ok(found.await?.items)
}

async fn find_roles(request: &AuthenticatedRequest, text: &str) -> Result<Vec<InputChoice>, PageError> {
    let names =
        request.read_listings(Permission::ReadRealm, |_, lists| Ok(lists.search_roles(text, MAX_LOADED))).await?;
    let found = panel::query(request, |view| {
        let mut items = Vec::new();
        for definition in role::list_named(view, request.realm(), &names, &request.caller)? {
            let label = role_label(request, view, &role::parse_name(&definition.role)?)?;
            items.push(InputChoice { value: definition.role, text: label, hint: definition.fields.description });
        }
        Ok(items)
    });
    Ok(found.await?.unwrap_or_default())
}

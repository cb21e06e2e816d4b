//! The groups and roles sections of a user's page.

use raft_store_core::{AbortError, Read, StoredRecord, View};
use woad_identity::access::{self, Permission};
use woad_identity::users::user::Users;
use woad_identity::{ClientId, RecordKey as _, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::time_format::{self, FormattedTime};

use super::action::UserAction;
use super::section::{SectionButton, SectionRow, UserSection};
use crate::picker;
use crate::users::bulk::BulkActionKind;
use crate::users::role_labels;

/// Up to this many groups, each has a button that removes the user. With more, the page would be too large, so a single
/// button asks for the group.
const MAX_GROUPS_WITH_BUTTONS: usize = 50;
/// The maximum number of application roles listed.
const MAX_APP_ROLES: usize = 40;

/// Builds the section with the user's current and future groups that the caller may see.
pub(super) fn groups_section(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
) -> Result<UserSection, AbortError> {
    let lang = request.lang();
    let id = user.id();
    let now_ms = view.now().0;
    let reader = request.authorize_read(view, Permission::ReadUserGroups(id))?;
    let mut memberships = Vec::new();
    for membership in reader.user_memberships(id)? {
        memberships
            .extend(reader.full_name(membership.group_id())?.map(|name| (name, membership.group_id(), membership.row)));
    }
    memberships.sort_by(|(left, ..), (right, ..)| left.cmp(right));
    let check = |permission: fn(woad_identity::GroupId) -> Permission| {
        let permissions: Vec<Permission> = memberships.iter().map(|(_, group, _)| permission(*group)).collect();
        access::check_permissions(view, request.realm(), &request.caller, &permissions)
    };
    let allowed = check(Permission::ReadGroup)?.into_iter().zip(check(Permission::ManageGroup)?);
    let mut rows = Vec::new();
    let has_row_buttons = memberships.len() <= MAX_GROUPS_WITH_BUTTONS;
    for ((name, group, row), (_, can_manage)) in memberships.iter().zip(allowed).filter(|(_, (can_read, _))| *can_read)
    {
        let message_with_day = |key: &str, day: FormattedTime| lang.with(key, "day", day.text);
        let from = (row.starts_ms > now_ms)
            .then(|| message_with_day("user-group-from", time_format::format_date(lang, row.starts_ms)));
        let until = (row.expires_ms != 0)
            .then(|| message_with_day("user-group-until", time_format::format_expiry_date(lang, row.expires_ms)));
        let leave_button = || {
            SectionButton::bulk_action(
                lang.with("user-leave", "group", name.as_str()),
                id,
                BulkActionKind::RemoveFromGroup,
                &group.to_string(),
            )
        };
        rows.push(SectionRow {
            label: name.clone(),
            href: Some(format!("/groups/{group}")),
            details: from.into_iter().chain([until.unwrap_or_else(|| lang.text("user-no-expiry"))]).collect(),
            remove: (can_manage && has_row_buttons).then(leave_button),
            ..SectionRow::default()
        });
    }
    let mut section = UserSection::new(lang, "groups", "user-groups", rows);
    section.empty_message = lang.text("user-groups-none");
    if request.has_permission(view, Permission::ManageAnyGroup)? {
        section.buttons.push(SectionButton::bulk_action(lang.text("users-join"), id, BulkActionKind::AddToGroup, ""));
        section
            .buttons
            .extend((!has_row_buttons).then(|| {
                SectionButton::bulk_action(lang.text("users-leave"), id, BulkActionKind::RemoveFromGroup, "")
            }));
    }
    Ok(section)
}

/// Builds the section with the user's roles: permanent, temporary, or held through a group.
pub(super) fn roles_section(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
) -> Result<UserSection, AbortError> {
    let lang = request.lang();
    let id = user.id();
    let reader = request.authorize_read(view, Permission::ReadAccount(id))?;
    let is_administrator = request.has_permission(view, Permission::Administer)?;
    let mut rows = Vec::new();
    for assignment in reader.user_roles(user)? {
        let group_name =
            assignment.role.group().map(|group| reader.full_name(group)).transpose()?.flatten().unwrap_or_default();
        let role_label = role_labels::label(lang, assignment.role)
            .unwrap_or_else(|| lang.with("user-role-manager", "group", group_name));
        let via_group_name = assignment.via_group.map(|group| reader.full_name(group)).transpose()?.flatten();
        let until =
            (assignment.expires_ms != 0).then(|| time_format::format_expiry_date(lang, assignment.expires_ms).text);
        let until = until.map(|day| lang.with("user-group-until", "day", day));
        let is_direct = via_group_name.is_none();
        let revoke = || {
            let label = lang.with("user-revoke-role", "role", role_label.as_str());
            SectionButton::user_action(label, id, UserAction::RevokeRole, &[("role", &assignment.role.to_string())])
        };
        rows.push(SectionRow {
            icon: Some("shield"),
            remove: (is_administrator && is_direct).then(revoke),
            details: via_group_name
                .map(|group| lang.with("user-role-by", "group", group))
                .into_iter()
                .chain(until)
                .collect(),
            href: assignment.role.group().map(|group| format!("/groups/{group}")),
            label: role_label,
            ..SectionRow::default()
        });
    }
    let grant = || SectionButton::user_action(lang.text("user-give-role"), id, UserAction::GrantRole, &[]);
    Ok(UserSection {
        empty_message: lang.text("user-roles-none"),
        buttons: is_administrator.then(grant).into_iter().collect(),
        ..UserSection::new(lang, "roles", "user-roles", rows)
    })
}

/// Builds the section with the user's application roles, and how they got each. Returns `None` if the caller may not
/// see application roles.
pub(super) fn app_roles_section(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    id: UserId,
) -> Result<Option<UserSection>, AbortError> {
    if !request.has_permission(view, Permission::ReadRealm)? {
        return Ok(None);
    }
    let lang = request.lang();
    let reader = request.authorize_read(view, Permission::ReadRealm)?;
    let roles = reader.user_app_roles(id)?;
    let mut rows = Vec::new();
    for held in roles.iter().take(MAX_APP_ROLES) {
        let group = held.via_group.map(|group| reader.full_name(group)).transpose()?.flatten();
        let parent = held.included_by.as_ref().map(|role| picker::role_label(request, view, role)).transpose()?;
        let last_day = (held.expires_ms != 0).then(|| time_format::format_expiry_date(lang, held.expires_ms).text);
        let details = [
            group.map(|group| lang.with("user-role-by", "group", group)),
            parent.map(|role| lang.with("user-role-included", "role", role)),
            last_day.map(|day| lang.with("user-group-until", "day", day)),
        ];
        rows.push(SectionRow {
            label: picker::role_label(request, view, &held.role)?,
            href: ClientId::parse(held.role.application()).ok().map(|client| crate::clients::href(&client, "/roles")),
            icon: Some("role"),
            details: details.into_iter().flatten().collect(),
            ..SectionRow::default()
        });
    }
    if roles.len() > MAX_APP_ROLES {
        let label = lang.with("users-not-more", "number", lang.format_number(roles.len() - MAX_APP_ROLES));
        rows.push(SectionRow { label, ..SectionRow::default() });
    }
    let section = UserSection::new(lang, "application-roles", "user-app-roles", rows);
    Ok(Some(UserSection { empty_message: lang.text("user-app-roles-none"), ..section }))
}

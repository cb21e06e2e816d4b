//! The account sections of a user's page: expiry, AUP signature, attributes and labels, and suspension and deletion.

use raft_store_core::{AbortError, StoredRecord, View};
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::lifecycle::aup;
use woad_identity::users::user::{UserStatus, Users};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::time_format;

use super::action::UserAction;
use super::is_allowed;
use super::section::{SectionButton, SectionRow, UserSection};
use crate::users::bulk::BulkActionKind;

/// Builds the row for the user's AUP signature. Returns `None` if the realm has no AUP or the account is a service
/// account.
pub(super) fn aup_row(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
) -> Result<Option<SectionRow>, AbortError> {
    let lang = request.lang();
    let id = user.id();
    let Some(aup) = aup::get(view, request.realm())?.filter(|_| !user.row.service_account) else {
        return Ok(None);
    };
    let signed = aup::signed_ms(&user.row);
    let is_current = signed.is_some_and(|signed_ms| aup.terms.is_current_version(signed_ms));
    let format_day = |timestamp_ms| time_format::format_date(lang, timestamp_ms).text;
    let button = |step, key: &str| SectionButton::user_action(lang.text(key), id, step, &[]);
    let mut buttons = Vec::new();
    if request.has_permission(view, Permission::Administer)? {
        buttons.extend(signed.map(|_| button(UserAction::RequireAupSignature, "user-ask-again")));
        buttons.extend((!is_current).then(|| button(UserAction::RecordAupSignature, "user-sign-for")));
    }
    let outdated = signed.filter(|_| !is_current).map(|_| lang.text("user-aup-former"));
    Ok(Some(SectionRow {
        label: signed.map_or_else(
            || lang.text("user-aup-unsigned"),
            |signed_ms| lang.with("user-aup-signed", "day", format_day(signed_ms)),
        ),
        href: None,
        details: outdated.into_iter().collect(),
        buttons,
    }))
}

/// Builds the sections for attributes, which clients may see, and for labels.
pub(super) fn attribute_sections(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
) -> Result<[UserSection; 2], AbortError> {
    let lang = request.lang();
    let id = user.id();
    let is_administrator = request.has_permission(view, Permission::Administer)?;
    let build_row = |(name, value): (String, &str), step| {
        let text = lang.with("user-remove-note", "name", name.as_str());
        let remove = || SectionButton::user_action(text, id, step, &[("name", &name)]);
        let buttons = is_administrator.then(remove).into_iter().collect();
        let details = Some(value.to_owned()).filter(|value| !value.is_empty()).into_iter().collect();
        SectionRow { buttons, details, href: None, label: name }
    };
    let attributes = user
        .row
        .attributes
        .iter()
        .map(|attribute| build_row((attribute.name.clone(), &attribute.value), UserAction::RemoveAttribute));
    let label_name =
        |prefix: &str, name: &str| if prefix.is_empty() { name.to_owned() } else { format!("{prefix}/{name}") };
    let labels = user
        .row
        .labels
        .iter()
        .map(|label| build_row((label_name(&label.prefix, &label.name), &label.value), UserAction::RemoveLabel));
    Ok([
        UserSection::new(lang, "attributes", "user-attributes", attributes.collect()),
        UserSection::new(lang, "labels", "user-labels", labels.collect()),
    ])
}

/// Builds the buttons for rarely used additions.
pub(super) fn extra_buttons(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
) -> Result<Vec<SectionButton>, AbortError> {
    let lang = request.lang();
    let id = user.id();
    let is_administrator = request.has_permission(view, Permission::Administer)?;
    let can_edit = is_allowed(request, view, Permission::UpdateUser(id))?;
    let can_link = is_allowed(request, view, Permission::ManageLinks(id))?;
    let can_link_certificate = is_allowed(request, view, Permission::LinkCertificate(id))?;
    let buttons = [
        (is_administrator, UserAction::GrantRole, "user-give-role"),
        (can_link_certificate, UserAction::AddCertificate, "user-add-certificate"),
        (can_link, UserAction::AddKey, "user-add-key"),
        (can_edit, UserAction::LinkAccount, "user-add-login"),
        (is_administrator, UserAction::SetAttribute, "user-set-attribute"),
        (is_administrator, UserAction::SetLabel, "user-set-label"),
    ];
    let buttons = buttons.into_iter().filter(|(allowed, ..)| *allowed);
    Ok(buttons.map(|(_, step, key)| SectionButton::user_action(lang.text(key), id, step, &[])).collect())
}

/// Builds the section with the account's expiry and the buttons that suspend, delete or erase it.
pub(super) fn account_section(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
    aup: Option<SectionRow>,
) -> Result<UserSection, AbortError> {
    let lang = request.lang();
    let id = user.id();
    let row = &user.row;
    let can_edit = is_allowed(request, view, Permission::UpdateUser(id))?;
    let ends = (row.end_time_ms != 0).then(|| time_format::format_expiry_date(lang, row.end_time_ms).text);
    let ends = ends.map(|day| SectionRow { label: lang.with("user-ends", "day", day), ..SectionRow::default() });
    let mut section = UserSection::new(lang, "account", "user-account", ends.into_iter().chain(aup).collect());
    if is_allowed(request, view, Permission::SetExpiry(id))? {
        section.buttons.push(SectionButton::bulk_action(lang.text("users-end"), id, BulkActionKind::SetExpiry, ""));
    }
    // Users cannot lock themselves out here.
    if can_edit && id != request.user_id() {
        if row.status()? != UserStatus::Suspended {
            section.buttons.push(SectionButton::bulk_action(
                lang.text("users-suspend"),
                id,
                BulkActionKind::Suspend,
                "",
            ));
        }
        section.buttons.push(SectionButton::user_action(lang.text("user-delete"), id, UserAction::Delete, &[]));
        if request.has_permission(view, Permission::Administer)? {
            section.buttons.push(SectionButton::user_action(lang.text("user-erase"), id, UserAction::Erase, &[]));
        }
    }
    Ok(section)
}

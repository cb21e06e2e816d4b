//! The account sections of a user's page: expiry, AUP signature, attributes and labels, and suspension and deletion.

use raft_store_core::{AbortError, Read as _, StoredRecord, View};
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::lifecycle::aup;
use woad_identity::users::user::{User, UserStatus, Users};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::i18n::Lang;
use woad_ui::{expiry_date, time_format};

use super::action::UserAction;
use super::is_allowed;
use super::section::{SectionButton, SectionRow, UserSection};
use crate::users::bulk::{BulkActionKind, DAY};

/// Builds the row for the user's AUP signature. Returns `None` if the realm has no AUP or the account is a service
/// account.
fn aup_row(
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
    let button = |step, key: &str| SectionButton::user_action(lang.text(key), id, step, &[]);
    let mut buttons = Vec::new();
    if request.has_permission(view, Permission::Administer)? {
        buttons.extend(signed.map(|_| button(UserAction::RequireAupSignature, "user-ask-again")));
        buttons.extend((!is_current).then(|| button(UserAction::RecordAupSignature, "user-sign-for")));
    }
    let outdated = signed.filter(|_| !is_current).map(|_| lang.text("user-aup-former"));
    Ok(Some(SectionRow {
        label: lang.text("user-check-aup"),
        icon: Some("book"),
        details: [describe_signature(lang, &user.row)].into_iter().chain(outdated).collect(),
        buttons,
        ..SectionRow::default()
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
        let details = Some(value.to_owned()).filter(|value| !value.is_empty()).into_iter().collect();
        SectionRow { remove: is_administrator.then(remove), details, label: name, ..SectionRow::default() }
    };
    let attributes = user.row.attributes.iter().map(|attribute| {
        let mut row = build_row((attribute.name.clone(), &attribute.value), UserAction::RemoveAttribute);
        row.details.extend(attribute.is_self_entered().then(|| lang.text("user-attribute-self-entered")));
        row
    });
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
        (can_link_certificate, UserAction::AddCertificate, "user-add-certificate"),
        (can_link, UserAction::AddKey, "user-add-key"),
        (can_edit, UserAction::LinkAccount, "user-add-login"),
        (is_administrator, UserAction::SetAttribute, "user-set-attribute"),
        (is_administrator, UserAction::SetLabel, "user-set-label"),
    ];
    let buttons = buttons.into_iter().filter(|(allowed, ..)| *allowed);
    Ok(buttons.map(|(_, step, key)| SectionButton::user_action(lang.text(key), id, step, &[])).collect())
}

/// Describes when a user signed the AUP.
pub(super) fn describe_signature(lang: Lang, user: &User) -> String {
    aup::signed_ms(user).map_or_else(
        || lang.text("user-aup-unsigned"),
        |signed_ms| lang.with("user-aup-signed", "day", time_format::format_date(lang, signed_ms).text),
    )
}

/// Describes an account's end time.
pub(super) fn describe_expiry(lang: Lang, user: &User, now_ms: u64) -> String {
    if user.end_time_ms == 0 {
        return lang.text("user-no-expiry");
    }
    let key = if user.end_time_ms <= now_ms { "user-ended" } else { "user-ends" };
    lang.with(key, "day", time_format::format_expiry_date(lang, user.end_time_ms).text)
}

/// Builds the button that asks for a new end time, starting from the current one.
pub(super) fn expiry_button(lang: Lang, user: &StoredRecord<Users>) -> SectionButton {
    SectionButton::bulk_action(lang.text("users-end"), user.id(), BulkActionKind::SetExpiry, "")
        .with_field(DAY, expiry_date::format_last_day(user.row.end_time_ms))
}

/// Builds the section with the account's expiry and AUP signature.
pub(super) fn account_section(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
) -> Result<UserSection, AbortError> {
    let lang = request.lang();
    let can_set_expiry = is_allowed(request, view, Permission::SetExpiry(user.id()))?;
    let mut rows = vec![SectionRow {
        label: describe_expiry(lang, &user.row, view.now().0),
        icon: Some("cal"),
        buttons: can_set_expiry.then(|| expiry_button(lang, user)).into_iter().collect(),
        ..SectionRow::default()
    }];
    rows.extend(aup_row(request, view, user)?);
    Ok(UserSection::new(lang, "account", "user-account", rows))
}

/// Builds the section with the buttons that suspend, delete or erase the account.
pub(super) fn danger_section(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
) -> Result<UserSection, AbortError> {
    let lang = request.lang();
    let id = user.id();
    let build_row = |title_key: &str, hint_key: &str, button: SectionButton| SectionRow {
        label: lang.text(title_key),
        details: vec![lang.text(hint_key)],
        buttons: vec![SectionButton { text: format!("{}…", button.text), ..button }],
        ..SectionRow::default()
    };
    let mut rows = Vec::new();
    // Users cannot lock themselves out here.
    if id != request.user_id() && is_allowed(request, view, Permission::UpdateUser(id))? {
        if user.row.status()? != UserStatus::Suspended {
            let button = SectionButton::bulk_action(lang.text("users-suspend"), id, BulkActionKind::Suspend, "");
            rows.push(build_row("user-suspend", "user-suspend-hint", button.with_class("danger")));
        }
        let button = SectionButton::user_action(lang.text("user-delete-button"), id, UserAction::Delete, &[]);
        rows.push(build_row("user-delete", "user-delete-hint", button.with_class("danger")));
        if request.has_permission(view, Permission::Administer)? {
            let button = SectionButton::user_action(lang.text("user-erase-button"), id, UserAction::Erase, &[]);
            rows.push(build_row("user-erase", "user-erase-hint", button.with_class("danger primary")));
        }
    }
    Ok(UserSection::new(lang, "danger-zone", "user-danger", rows))
}

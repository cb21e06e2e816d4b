//! `GET /people/{id}`: a user's detail page.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, StoredRecord, View};
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::authentication::session::Amr;
use woad_identity::users::access_blocker::{self, AccessBlocker};
use woad_identity::users::user::Users;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;
use woad_ui::time_format;

use super::section::{SectionButton, UserSection};
use super::{
    account_sections, authentication_sections, group_and_role_sections, href, is_allowed, load_user, user_label,
};
use crate::path::IdPath;
use crate::users::bulk::BulkActionKind;

#[derive(Template)]
#[template(path = "user.html")]
struct UserPage {
    layout: PageLayout,
    csrf: String,
    name: String,
    /// The reason the user cannot sign in, and a button that resolves it.
    notice: Option<(String, Option<SectionButton>)>,
    details: Vec<(String, String)>,
    /// The URL for editing the user's profile.
    edit_url: Option<String>,
    sections: Vec<UserSection>,
    collapsed_buttons: Vec<SectionButton>,
    audit_log_url: Option<String>,
}

/// Describes the access blocker that keeps a user from signing in, if there is one.
fn blocker_notice(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
) -> Result<Option<(String, Option<SectionButton>)>, AbortError> {
    let lang = request.lang();
    let id = user.id();
    let format_day = |ms: u64| time_format::format_date(lang, ms).text;
    Ok(match access_blocker::find_after_proof(view, user, &[Amr::Password, Amr::OneTimePassword])? {
        None | Some(AccessBlocker::FactorNotVerified) => None,
        Some(AccessBlocker::FactorMissing) => Some((lang.text("user-needs-factor"), None)),
        Some(AccessBlocker::Suspended) if user.row.managed.as_ref().is_some_and(|managed| managed.suspended) => {
            Some((lang.with("source-suspended-there", "day", format_day(user.row.status_changed_ms)), None))
        }
        Some(AccessBlocker::Suspended) => {
            let message = lang.with("user-suspended", "day", format_day(user.row.status_changed_ms));
            let resume = is_allowed(request, view, Permission::UpdateUser(id))?;
            let resume =
                resume.then(|| SectionButton::bulk_action(lang.text("users-resume"), id, BulkActionKind::Resume, ""));
            Some((message, resume))
        }
        Some(AccessBlocker::Expired) => {
            let last_day = time_format::format_expiry_date(lang, user.row.end_time_ms).text;
            Some((lang.with("user-ended", "day", last_day), None))
        }
        Some(AccessBlocker::Unconfirmed) => Some((lang.text("source-unconfirmed"), None)),
        Some(AccessBlocker::TemporaryPassword) => Some((lang.text("user-temporary-password"), None)),
        Some(AccessBlocker::AupUnsigned) => Some((lang.text("user-has-to-sign"), None)),
        Some(AccessBlocker::ProfileIncomplete) => Some((lang.text("user-incomplete"), None)),
    })
}

/// Returns the profile fields to show, as labels and values.
fn profile_facts(request: &AuthenticatedRequest, user: &StoredRecord<Users>, can_read: bool) -> Vec<(String, String)> {
    let lang = request.lang();
    let row = &user.row;
    let mut details = vec![("account-user-name", row.user_name.clone())];
    if can_read {
        details.extend(row.emails.iter().map(|email| ("account-email", email.value.clone())));
        details.extend(row.managed.as_ref().map(|managed| ("source-one", managed.source_id.clone())));
        details.push(("field-affiliation", row.affiliation.clone()));
        details.push(("field-phone", row.phones.first().map(|phone| phone.value.clone()).unwrap_or_default()));
        details.push(("account-since", time_format::format_date(lang, row.created_ms).text));
    }
    details.into_iter().filter(|(_, value)| !value.is_empty()).map(|(key, value)| (lang.text(key), value)).collect()
}

fn build_page(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
) -> Result<UserPage, AbortError> {
    let lang = request.lang();
    let layout = request.layout(view, MenuSection::Users)?;
    let id = user.id();
    let can_read = request.has_permission(view, Permission::ReadUsers)?;
    let mut sections = vec![group_and_role_sections::groups_section(request, view, user)?];
    let mut additional_buttons = Vec::new();
    let mut blocker = None;
    // Group managers select users by name and may see nothing else about them.
    if can_read {
        let mut identities = authentication_sections::credentials_section(request, view, user)?;
        identities.rows.extend(authentication_sections::sessions_row(request, view, user)?);
        sections.extend([identities, authentication_sections::clients_section(request, view, user)?]);
        sections.push(group_and_role_sections::roles_section(request, view, user)?);
        sections.extend(account_sections::attribute_sections(request, view, user)?);
        let aup = account_sections::aup_row(request, view, user)?;
        sections.push(account_sections::account_section(request, view, user, aup)?);
        additional_buttons = account_sections::extra_buttons(request, view, user)?;
        blocker = blocker_notice(request, view, user)?;
    }
    Ok(UserPage {
        csrf: layout.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        layout,
        name: user_label(user),
        notice: blocker,
        details: profile_facts(request, user, can_read),
        edit_url: is_allowed(request, view, Permission::UpdateUser(id))?.then(|| format!("{}/profile", href(id))),
        sections: sections
            .into_iter()
            .filter(|section| !section.is_empty())
            .map(|section| section.collapse(lang))
            .collect(),
        collapsed_buttons: additional_buttons,
        audit_log_url: request.has_permission(view, Permission::ReadAudit)?.then(|| format!("/history?person={id}")),
    })
}

/// Renders a user's page.
pub(in crate::users) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let user = load_user(&request, &path).await?;
    let template = request.read(|view| build_page(&request, view, &user)).await?;
    Ok(page::render_console(StatusCode::OK, &template))
}

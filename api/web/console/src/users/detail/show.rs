//! `GET /people/{id}`: a user's detail page.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, StoredRecord, View};
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::users::user::Users;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;
use woad_ui::time_format;

use super::section::{SectionButton, UserSection};
use super::sign_in_summary::SignInSummary;
use super::{
    account_sections, authentication_sections, email_section, group_and_role_sections, href, is_allowed, load_user,
    user_label,
};
use crate::path::IdPath;

/// The maximum number of rows that a section shows at a time.
const MAX_SECTION_ROWS: usize = 300;

#[derive(Template)]
#[template(path = "user.html")]
struct UserPage {
    layout: PageLayout,
    csrf: String,
    name: String,
    /// The email address and affiliation.
    subtitle: String,
    /// `None` if the caller sees only names.
    summary: Option<SignInSummary>,
    details: Vec<(String, String)>,
    /// The URL for editing the user's profile.
    edit_url: Option<String>,
    main_sections: Vec<UserSection>,
    side_sections: Vec<UserSection>,
    danger_zone: Option<UserSection>,
    menu_buttons: Vec<SectionButton>,
    audit_log_url: Option<String>,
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
        details.push(("field-phone", row.phones.first().map_or_default(|phone| phone.value.clone())));
        details.push(("account-since", time_format::format_date(lang, row.created_ms).text));
    }
    details.into_iter().filter(|(_, value)| !value.is_empty()).map(|(key, value)| (lang.text(key), value)).collect()
}

fn build_page(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
    max_rows: usize,
) -> Result<UserPage, AbortError> {
    let layout = request.layout(view, MenuSection::Users)?;
    let id = user.id();
    let can_read = request.has_permission(view, Permission::ReadUsers)?;
    let mut main_sections = vec![group_and_role_sections::groups_section(request, view, user)?];
    let mut side_sections = Vec::new();
    let mut subtitle = Vec::new();
    // Group managers select users by name and may see nothing else about them.
    if can_read {
        let mut account = account_sections::account_section(request, view, user)?;
        account.rows.extend(authentication_sections::sessions_row(request, view, user)?);
        main_sections.extend([authentication_sections::credentials_section(request, view, user)?, account]);
        main_sections.push(authentication_sections::clients_section(request, view, user)?);
        side_sections.push(group_and_role_sections::roles_section(request, view, user)?);
        side_sections.extend(group_and_role_sections::app_roles_section(request, view, id)?);
        side_sections.extend(email_section::build(request, view, id)?);
        side_sections.extend(account_sections::attribute_sections(request, view, user)?);
        subtitle.extend(user.row.primary_email().map(|email| email.value.as_str()));
        subtitle.extend(Some(user.row.affiliation.as_str()).filter(|text| !text.is_empty()));
    }
    let visible = |sections: Vec<UserSection>| -> Vec<UserSection> {
        sections
            .into_iter()
            .filter(|section| !section.is_empty())
            .map(|section| section.paginate(request, max_rows))
            .collect()
    };
    let mut menu_buttons = if can_read { account_sections::extra_buttons(request, view, user)? } else { Vec::new() };
    if woad_identity::access::can_view_user(view, request.realm(), &request.caller, id)? {
        menu_buttons.push(SectionButton {
            text: request.lang().text("user-view-start"),
            action: format!("{}/view", href(id)),
            fields: Vec::new(),
            class: "",
        });
    }
    Ok(UserPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        layout,
        name: user_label(user),
        subtitle: subtitle.join(" · "),
        summary: can_read.then(|| SignInSummary::read(request, view, user)).transpose()?,
        details: profile_facts(request, user, can_read),
        edit_url: is_allowed(request, view, Permission::UpdateUser(id))?.then(|| format!("{}/profile", href(id))),
        main_sections: visible(main_sections),
        side_sections: visible(side_sections),
        danger_zone: Some(account_sections::danger_section(request, view, user)?).filter(|section| !section.is_empty()),
        menu_buttons,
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
    render(&request, &user, request.page.call.fit_rows(MAX_SECTION_ROWS)).await
}

async fn render(
    request: &AuthenticatedRequest,
    user: &StoredRecord<Users>,
    max_rows: usize,
) -> Result<Response, PageError> {
    let template = request.read(|view| build_page(request, view, user, max_rows)).await?;
    Ok(page::render_console(StatusCode::OK, &template))
}

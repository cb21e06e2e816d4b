//! `GET /account`: the signed-in user's profile.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Read as _, View};
use woad_enrolment::{deletion_request, email_change};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Permission;
use woad_identity::lifecycle::aup;
use woad_identity::lifecycle::deletion_request::DeletionRequest;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::menu::MenuSection;

use super::summary::UserSummary;
use super::{page_layout, profile};
use crate::aup::signature_status;
use crate::error::PageError;
use crate::layout::PageLayout;
use crate::page;

#[derive(Template)]
#[template(path = "account.html")]
struct AccountPage {
    layout: PageLayout,
    csrf: String,
    user: UserSummary,
    /// The user's status regarding the acceptable use policy, if the realm has one.
    aup_status: Option<String>,
    /// That status, if the user has to sign soon.
    aup_due: Option<String>,
    /// Whether the user may edit any profile field.
    can_edit: bool,
    can_change_email: bool,
    can_request_deletion: bool,
    deletion: Option<DeletionRequest>,
}

/// Handles `GET /account`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    Ok(page::render_console(StatusCode::OK, &request.read(|view| build_page(&request, view)).await?))
}

fn build_page(request: &AuthenticatedRequest, view: &View<'_>) -> Result<AccountPage, AbortError> {
    let lang = request.lang();
    let realm = &request.page.call.realm;
    let user = request.session.user();
    let access = request.authorize_read(view, Permission::ManageSessions(request.user_id()))?;
    let (layout, csrf) = page_layout::load(request, view, MenuSection::Account)?;
    let aup = aup::get(view, &realm.key)?.map(|aup| signature_status(lang, &aup, &user.row, view.now()));
    let deletion = deletion_request::get(view, &realm.key, request.user_id(), &request.caller)?;
    Ok(AccountPage {
        layout,
        csrf,
        user: UserSummary::new(lang, &user.row, &access.user_roles(user)?),
        aup_due: aup.as_ref().filter(|aup| aup.is_due).map(|aup| aup.text.clone()),
        aup_status: aup.filter(|aup| !aup.is_due).map(|aup| aup.text),
        can_edit: profile::is_editable(&realm.row),
        can_change_email: email_change::is_available_to(&realm.row, &user.row),
        can_request_deletion: deletion_request::is_available(view)
            && !deletion.as_ref().is_some_and(DeletionRequest::is_pending),
        deletion,
    })
}

//! `GET /account/security`: the user's password, second factors, sessions and linked accounts.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Read as _, View};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Permission;
use woad_identity::authentication::factor;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::menu::MenuSection;

use super::identity_rows::{self, IdentityRow};
use super::page_layout;
use super::sessions::SessionRow;
use crate::error::PageError;
use crate::factor::FactorsView;
use crate::form_errors::FormErrors;
use crate::html::plain;
use crate::layout::PageLayout;
use crate::login::provider::{self, ProviderButton};
use crate::{new_password, page, support};

#[derive(Template)]
#[template(path = "account_security.html")]
struct SecurityPage {
    layout: PageLayout,
    csrf: String,
    error: Option<String>,
    errors: FormErrors,
    user_name: String,
    has_password: bool,
    hint: String,
    /// Tells a user without a password whom to ask for one.
    password_help: Safe<String>,
    /// The user's second factors; `None` if second factors are not available yet.
    factors: Option<FactorsView>,
    can_trust_devices: bool,
    sessions: Vec<SessionRow>,
    /// The linked accounts.
    identities: Vec<IdentityRow>,
    /// The providers at which an account can be linked.
    providers: Vec<ProviderButton>,
}

/// The HTTP status of the page, and the errors of its password form.
#[derive(Default)]
pub(super) struct SecurityPageState {
    pub(super) status: StatusCode,
    /// An error that belongs to no field.
    pub(super) error: Option<String>,
    pub(super) errors: FormErrors,
}

/// Handles `GET /account/security`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, SecurityPageState::default()).await
}

pub(super) async fn render(request: &AuthenticatedRequest, state: SecurityPageState) -> Result<Response, PageError> {
    let template = request.read(|view| build_page(request, view)).await?;
    let SecurityPageState { status, error, errors } = state;
    let layout = PageLayout { failed: status.is_client_error(), ..template.layout };
    Ok(page::render_console(status, &SecurityPage { layout, error, errors, ..template }))
}

fn build_page(request: &AuthenticatedRequest, view: &View<'_>) -> Result<SecurityPage, AbortError> {
    let lang = request.lang();
    let session = &request.session;
    let realm = &request.page.call.realm;
    let id = request.user_id();
    let access = request.authorize_read(view, Permission::ManageSessions(id))?;
    let (layout, csrf) = page_layout::load(request, view, MenuSection::Security)?;
    let mut sessions = access.sessions(id)?;
    sessions.sort_by_key(|stored| stored.key.1 != *session.hash());
    Ok(SecurityPage {
        csrf,
        error: None,
        errors: FormErrors::empty(),
        user_name: session.user().row.user_name.clone(),
        has_password: access.has_password(id)?,
        hint: new_password::hint(lang, &realm.row),
        password_help: if session.user().row.managed.is_some() {
            plain(&lang.text("provider-password"))
        } else {
            support::contact_message(
                lang,
                &realm.row,
                &layout.organisation,
                "account-password-none",
                "account-password-none-general",
            )
        },
        factors: factor::is_available(view).then_some(FactorsView::new(lang, &access.factors(id)?)),
        can_trust_devices: realm.row.trusted_device_days != 0,
        sessions: sessions.iter().map(|stored| SessionRow::new(lang, stored, session, view.now())).collect(),
        identities: identity_rows::list_linked_accounts(lang, &session.user().row),
        providers: provider::list_buttons(&request.page, view, None, None)?,
        layout,
    })
}

//! `GET /account`: the signed-in user's account page.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Read as _, View};
use woad_enrolment::email_change;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::Permission;
use woad_identity::authentication::{factor, signin};
use woad_identity::lifecycle::aup;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::flash::FlashMessage;
use woad_ui::menu::MenuSection;

use super::identity_rows::{self, IdentityRow};
use super::profile;
use super::sessions::SessionRow;
use super::summary::UserSummary;
use crate::aup::signature_status;
use crate::error::PageError;
use crate::factor::FactorsView;
use crate::form_errors::FormErrors;
use crate::html::plain;
use crate::layout::PageLayout;
use crate::login::provider::{self, ProviderButton};
use crate::{certificate, new_password, page, support};

#[derive(Template)]
#[template(path = "account.html")]
struct AccountPage {
    layout: PageLayout,
    /// An error that does not concern the new password.
    general_error: Option<String>,
    error: Option<String>,
    errors: FormErrors,
    csrf: String,
    user: UserSummary,
    /// The user's status regarding the acceptable use policy, if the realm has one.
    rules: Option<String>,
    /// That status, if the user has to sign soon.
    aup_due: Option<String>,
    /// Whether the user may edit any profile field.
    can_edit: bool,
    /// Whether the user may change their email address.
    can_move: bool,
    /// The user's second factors; `None` if second factors are not available yet.
    factors: Option<FactorsView>,
    identities: Vec<IdentityRow>,
    /// Whether this browser's certificate can be linked.
    can_link: bool,
    /// The providers at which an account can be linked.
    providers: Vec<ProviderButton>,
    sessions: Vec<SessionRow>,
    hint: String,
    /// Tells a user without a password whom to ask for one.
    password_help: Safe<String>,
}

impl AccountPage {
    /// Returns whether the password form is expanded, which it is when it has errors.
    const fn should_focus_password(&self) -> bool {
        self.error.is_some() || !self.errors.is_empty()
    }
}

/// The HTTP status and the messages of the account page.
#[derive(Default)]
pub(crate) struct AccountPageState {
    pub(crate) status: StatusCode,
    /// An error that does not concern the new password.
    pub(crate) general_error: Option<String>,
    /// The reason why a new password was rejected.
    pub(crate) error: Option<String>,
    pub(crate) errors: FormErrors,
}

/// Returns the success message for the action in the `done` query parameter.
fn success_message(request: &AuthenticatedRequest) -> Option<FlashMessage> {
    let key = match request.query_param("done") {
        "session" => "account-done-session",
        "approval" => "account-done-approval",
        "certificate" => "account-done-certificate",
        "unlinked" => "account-done-unlinked",
        "factor" => "factor-added",
        "again" => "factor-again",
        "joined" => "account-done-joined",
        "merged" => "account-done-merged",
        "profile" => "account-done-profile",
        "rules" => "account-done-aup",
        _ => return None,
    };
    Some(FlashMessage::success(request.lang().text(key)))
}

/// Handles `GET /account`: shows the signed-in user's account page.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, AccountPageState::default()).await
}

/// Renders the page from a single view.
pub(crate) async fn render(request: &AuthenticatedRequest, state: AccountPageState) -> Result<Response, PageError> {
    let template = request.read(|view| build_page(request, view)).await?;
    let layout = PageLayout { failed: state.status.is_client_error(), ..template.layout };
    let AccountPageState { status, general_error, error, errors } = state;
    Ok(page::render_console(status, &AccountPage { layout, general_error, error, errors, ..template }))
}

fn build_page(request: &AuthenticatedRequest, view: &View<'_>) -> Result<AccountPage, AbortError> {
    let lang = request.lang();
    let page_request = &request.page;
    let session = &request.session;
    let realm = &page_request.call.realm;
    let user = session.user();
    let id = request.user_id();
    let access = request.authorize_read(view, Permission::ManageSessions(id))?;
    let layout = request.layout(view, MenuSection::Account)?;
    let aup = aup::get(view, &realm.key)?.map(|aup| signature_status(lang, &aup, &user.row, view.now()));
    Ok(AccountPage {
        general_error: None,
        error: None,
        errors: FormErrors::empty(),
        csrf: layout.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        user: UserSummary::new(lang, &user.row, &access.user_roles(user)?, access.has_password(id)?),
        aup_due: aup.as_ref().filter(|aup| aup.is_due).map(|aup| aup.text.clone()),
        rules: aup.filter(|aup| !aup.is_due).map(|aup| aup.text),
        can_edit: profile::is_editable(&realm.row),
        can_move: email_change::is_available_to(&realm.row, &user.row),
        factors: factor::is_available(view).then_some(FactorsView::new(lang, &access.factors(id)?)),
        identities: identity_rows::list_rows(lang, &user.row, view.now()),
        providers: provider::list_buttons(&request.page, view, None, None)?,
        can_link: signin::accepts_certificates(view) && certificate::certificate_host(page_request).is_some(),
        sessions: access
            .sessions(id)?
            .iter()
            .map(|stored| SessionRow::new(lang, stored, session, view.now()))
            .collect(),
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
        layout: PageLayout { outcome: layout.outcome.or_else(|| success_message(request)), ..layout },
    })
}

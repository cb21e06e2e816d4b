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

use super::identities::{self, IdentityRow};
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
    shell: PageLayout,
    /// An error that does not concern the new password.
    wrong: Option<String>,
    error: Option<String>,
    errors: FormErrors,
    csrf: String,
    user: UserSummary,
    /// The user's status regarding the acceptable use policy, if the realm has one.
    rules: Option<String>,
    /// That status, if the user has to sign soon.
    rules_due: Option<String>,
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
    ask: Safe<String>,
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
    pub(crate) wrong: Option<String>,
    /// The reason why a new password was rejected.
    pub(crate) error: Option<String>,
    pub(crate) errors: FormErrors,
}

/// Returns the success message for the action in the `done` query parameter.
fn success_message(visitor: &AuthenticatedRequest) -> Option<FlashMessage> {
    let key = match visitor.query_param("done") {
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
    Some(FlashMessage::success(visitor.lang().text(key)))
}

/// Handles `GET /account`: shows the signed-in user's account page.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = AuthenticatedRequest::for_page(services, call).await?;
    render(&visitor, AccountPageState::default()).await
}

/// Renders the page from a single view.
pub(crate) async fn render(visitor: &AuthenticatedRequest, state: AccountPageState) -> Result<Response, PageError> {
    let template = visitor.read(|view| build_page(visitor, view)).await?;
    let shell = PageLayout { failed: state.status.is_client_error(), ..template.shell };
    let AccountPageState { status, wrong: general_error, error, errors } = state;
    Ok(page::render_console(status, &AccountPage { shell, wrong: general_error, error, errors, ..template }))
}

fn build_page(visitor: &AuthenticatedRequest, view: &View<'_>) -> Result<AccountPage, AbortError> {
    let lang = visitor.lang();
    let visit = &visitor.page;
    let session = &visitor.session;
    let realm = &visit.call.realm;
    let user = session.user();
    let id = visitor.user_id();
    let access = visitor.authorize_read(view, Permission::ManageSessions(id))?;
    let shell = visitor.layout(view, MenuSection::Account)?;
    let aup = aup::get(view, &realm.key)?.map(|aup| signature_status(lang, &aup, &user.row, view.now()));
    Ok(AccountPage {
        wrong: None,
        error: None,
        errors: FormErrors::empty(),
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        user: UserSummary::new(lang, &user.row, &access.user_roles(user)?, access.has_password(id)?),
        rules_due: aup.as_ref().filter(|aup| aup.is_due).map(|aup| aup.text.clone()),
        rules: aup.filter(|aup| !aup.is_due).map(|aup| aup.text),
        can_edit: profile::is_editable(&realm.row),
        can_move: email_change::is_available(&realm.row),
        factors: factor::is_available(view).then_some(FactorsView::new(lang, &access.factors(id)?)),
        identities: identities::list_rows(lang, &user.row, view.now()),
        providers: provider::list_buttons(&visitor.page, view, None, None)?,
        can_link: signin::accepts_certificates(view) && certificate::certificate_host(visit).is_some(),
        sessions: access
            .sessions(id)?
            .iter()
            .map(|stored| SessionRow::new(lang, stored, session, view.now()))
            .collect(),
        hint: new_password::hint(lang, &realm.row),
        ask: if session.user().row.managed.is_some() {
            plain(&lang.text("provider-password"))
        } else {
            support::contact_message(
                lang,
                &realm.row,
                &shell.organisation,
                "account-password-none",
                "account-password-none-general",
            )
        },
        shell: PageLayout { outcome: shell.outcome.or_else(|| success_message(visitor)), ..shell },
    })
}

//! `/requests/invitations`: approvers of registration requests invite users, and decide who may use an invitation.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, View};
use woad_enrolment::group_request::display_name;
use woad_enrolment::invitation::{self, ResolvedInvitation};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::RecordKey as _;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::menu::MenuSection;

use super::invitation_actions::InviteForm;
use super::tabs::{RequestsTab, build_tabs};
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::message_with_text;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::time_format::{self, FormattedTime};
use woad_ui::{email_status, page};

#[derive(Template)]
#[template(path = "requests_invitations.html")]
struct InvitationsPage {
    layout: PageLayout,
    notice: Option<String>,
    error: Option<String>,
    tabs: Vec<(String, String, bool)>,
    csrf: String,
    signed_in_user_id: String,
    /// The invitations with a claim that awaits a decision.
    claims: Vec<InvitationRow>,
    open: Vec<InvitationRow>,
    /// The invitation form; `None` if the visitor may not invite anyone.
    form: Option<InviteForm>,
}

impl InvitationsPage {
    fn errors(&self) -> FormErrors {
        self.form.as_ref().map(|form| form.errors.clone()).unwrap_or_default()
    }
}

/// An invitation, as the page shows it.
struct InvitationRow {
    id: String,
    email: String,
    name: String,
    groups: Vec<String>,
    /// The inviter's name; `None` for an operator or a deleted user.
    inviter: Option<String>,
    sent: FormattedTime,
    expires_on: FormattedTime,
    /// The email's delivery problem, if any.
    delivery_problem: Option<String>,
    claim: Option<InvitationClaim>,
}

/// A member's claim on an invitation, which awaits approval.
struct InvitationClaim {
    name: String,
    email: String,
    text: Safe<String>,
    /// The groups that they would join; `None` if the visitor cannot approve.
    approvable_groups: Option<Vec<String>>,
}

impl InvitationRow {
    fn new(lang: Lang, open: ResolvedInvitation) -> Self {
        let ResolvedInvitation {
            invitation,
            groups,
            inviter,
            claimant,
            approvable_groups,
            email_message: invitation_email,
        } = open;
        let claim = claimant.map(|row| InvitationClaim {
            name: display_name(&row),
            email: row.primary_email().map(|email| email.value.clone()).unwrap_or_default(),
            text: message_with_text(lang, "invite-claim", "address", &invitation.row.email),
            approvable_groups,
        });
        Self {
            id: invitation.id().to_string(),
            groups,
            inviter: inviter.as_ref().map(display_name),
            sent: time_format::format_date(lang, invitation.row.created_ms),
            expires_on: time_format::format_date(lang, invitation.row.link_expires_ms),
            delivery_problem: invitation_email.and_then(|mail| email_status::describe_problem(lang, &mail)),
            claim,
            email: invitation.row.email,
            name: invitation.row.name,
        }
    }
}

/// The HTTP status and the messages shown with the lists.
#[derive(Default)]
pub(super) struct InvitationsPageState {
    pub(super) status: StatusCode,
    pub(super) notice: Option<String>,
    pub(super) error: Option<String>,
    pub(super) errors: FormErrors,
}

/// Renders the page.
pub(super) async fn render(request: &AuthenticatedRequest, state: InvitationsPageState) -> Result<Response, PageError> {
    let nonce = request.page.random()?;
    let template = request.read(|view| build_page(request, view, nonce)).await?;
    let InvitationsPageState { status, notice, error, errors } = state;
    let layout = PageLayout { failed: status.is_client_error(), ..template.layout };
    let form = template.form.map(|form| InviteForm { errors, ..form });
    Ok(page::render_console(status, &InvitationsPage { layout, notice, error, form, ..template }))
}

fn build_page(request: &AuthenticatedRequest, view: &View<'_>, nonce: [u8; 16]) -> Result<InvitationsPage, AbortError> {
    let lang = request.lang();
    let page_request = &request.page;
    let caller = &request.caller;
    let realm = &page_request.call.realm;
    let can_invite_to_all = invitation::can_invite_to_any_group(view, &realm.key, caller)?;
    let groups = invitation::list_invitable_groups(view, realm, caller)?;
    let rows = invitation::list(view, realm, caller)?.into_iter().map(|open| InvitationRow::new(lang, open));
    let (claims, open) = rows.partition(|row| row.claim.is_some());
    let layout = request.layout(view, MenuSection::Requests)?;
    Ok(InvitationsPage {
        tabs: build_tabs(request, view, Some(RequestsTab::Invitations))?,
        notice: None,
        error: None,
        csrf: layout.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        signed_in_user_id: request.user_id().to_string(),
        layout,
        claims,
        open,
        form: (can_invite_to_all || !groups.is_empty())
            .then(|| InviteForm::new(page_request, groups, can_invite_to_all, nonce)),
    })
}

/// Handles `GET /requests/invitations`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let notice = match request.query_param("done") {
        "invited" => Some("invite-done"),
        "again" => Some("invite-done-again"),
        "withdrawn" => Some("invite-done-revoked"),
        "allowed" => Some("invite-done-allowed"),
        "turned-down" => Some("invite-done-rejected"),
        _ => None,
    };
    render(
        &request,
        InvitationsPageState { notice: notice.map(|key| request.lang().text(key)), ..InvitationsPageState::default() },
    )
    .await
}

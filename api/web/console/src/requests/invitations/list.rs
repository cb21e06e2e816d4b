//! `/requests/invitations`: approvers of registration requests invite users, and decide who may use an invitation.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use woad_enrolment::group_request::display_name;
use woad_enrolment::invitation::{self, ResolvedInvitation};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::RecordKey as _;
use woad_text_file::address_list::ListEntry;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::message_with_text;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::pagination::Pagination;
use woad_ui::time_format::{self, FormattedTime};
use woad_ui::{email_status, long_text, page};

use super::batch::InviteOutcome;
use super::form::InviteForm;
use super::paginate;
use super::result_row::ResultRow;
use crate::requests::tabs::{RequestsTab, TabLink, build_tabs};

#[derive(Template)]
#[template(path = "requests_invitations.html")]
struct InvitationsPage {
    layout: PageLayout,
    error: Option<String>,
    errors: FormErrors,
    results: Vec<ResultRow>,
    tabs: Vec<TabLink>,
    csrf: String,
    signed_in_user_id: String,
    /// The invitations with a claim that awaits a decision.
    claims: Vec<InvitationRow>,
    open: Vec<InvitationRow>,
    open_count: String,
    paging: Pagination,
    /// The invitation form; `None` if the visitor may not invite anyone.
    form: Option<InviteForm>,
}

/// An invitation, as the page shows it.
struct InvitationRow {
    id: String,
    email: String,
    name: String,
    groups: Vec<String>,
    /// The inviter's name; `None` for an operator or a deleted user.
    inviter: Option<String>,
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
            email: row.primary_email().map_or_default(|email| email.value.clone()),
            text: message_with_text(lang, "invite-claim", "address", &invitation.row.email),
            approvable_groups,
        });
        Self {
            id: invitation.id().to_string(),
            groups,
            inviter: inviter.as_ref().map(display_name),
            expires_on: time_format::format_date(lang, invitation.row.link_expires_ms),
            delivery_problem: invitation_email.and_then(|mail| email_status::describe_problem(lang, &mail)),
            claim,
            email: invitation.row.email,
            name: invitation.row.name,
        }
    }
}

/// The messages shown with the lists.
#[derive(Clone, Default)]
pub(super) struct InvitationsPageState {
    pub(super) notice: Option<String>,
    pub(super) error: Option<String>,
    pub(super) errors: FormErrors,
    /// The result for each entry of the list that was just submitted.
    pub(super) results: Vec<(ListEntry, InviteOutcome)>,
}

/// Renders the page.
pub(super) async fn render(request: &AuthenticatedRequest, state: InvitationsPageState) -> Result<Response, PageError> {
    request.page.call.render_within_limit(|| render_once(request, state.clone())).await
}

async fn render_once(request: &AuthenticatedRequest, state: InvitationsPageState) -> Result<Response, PageError> {
    let InvitationsPageState { notice, error, errors, results } = state;
    let lang = request.lang();
    let mut form = InviteForm::load(request, &results).await?;
    let results: Vec<_> = results.iter().map(ResultRow::new).collect();
    let results_bytes = results.iter().map(ResultRow::html_bytes).sum();
    long_text::fit_texts_beside(lang, form.as_mut().map(|form| &mut form.emails), results_bytes);
    let loaded = request.read(|view| {
        let layout = request.layout(view, MenuSection::Requests)?;
        let tabs = build_tabs(request, view, Some(RequestsTab::Invitations))?;
        let invitations = invitation::list_open(view, request.realm(), &request.caller)?;
        let open_count = lang.format_number(invitations.iter().filter(|open| !open.is_claimed).count());
        let (visible, paging) = paginate(request, invitations);
        let resolved = visible.into_iter().map(|open| open.resolve(view, &request.caller));
        Ok((layout, tabs, open_count, resolved.collect::<Result<Vec<_>, _>>()?, paging))
    });
    let (mut layout, tabs, open_count, visible, paging) = loaded.await?;
    let have_all_failed = !results.is_empty() && results.iter().all(|row| row.outcome.is_failure());
    layout.failed = have_all_failed || error.is_some() || !errors.is_empty();
    layout.outcome = notice.map(FlashMessage::success).or(layout.outcome);
    let status = if layout.failed { StatusCode::BAD_REQUEST } else { StatusCode::OK };
    let (claims, open) =
        visible.into_iter().map(|open| InvitationRow::new(lang, open)).partition(|row| row.claim.is_some());
    let template = InvitationsPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        signed_in_user_id: request.user_id().to_string(),
        layout,
        error,
        errors,
        results,
        tabs,
        claims,
        open,
        open_count,
        paging,
        form,
    };
    Ok(page::render_console(status, &template))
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

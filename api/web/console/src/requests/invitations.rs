//! `/requests/invitations`: approvers of registration requests invite users, and decide who may use an invitation.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, View};
use woad_enrolment::group_request::called;
use woad_enrolment::invitation::{self, Open};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_ui::menu::Place;
use woad_ui::visitor::Visitor;

use super::invite::InviteForm;
use super::tabs::{Tab, tabs};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::html::around;
use woad_ui::moment::{self, Moment};
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::{mail_words, page};

#[derive(Template)]
#[template(path = "requests_invitations.html")]
struct InvitationsTemplate {
    shell: Shell,
    notice: Option<String>,
    refusal: Option<String>,
    tabs: Vec<(String, String, bool)>,
    csrf: String,
    by: String,
    /// The invitations with a claim that awaits a decision.
    claims: Vec<InvitationLine>,
    open: Vec<InvitationLine>,
    /// The invitation form; `None` if the visitor may not invite anyone.
    form: Option<InviteForm>,
}

impl InvitationsTemplate {
    fn faults(&self) -> Faults {
        self.form.as_ref().map(|form| form.faults.clone()).unwrap_or_default()
    }
}

/// An invitation, as the page shows it.
struct InvitationLine {
    id: String,
    email: String,
    name: String,
    groups: Vec<String>,
    /// The inviter's name; `None` for an operator or a deleted user.
    inviter: Option<String>,
    sent: Moment,
    ends: Moment,
    /// The email's delivery problem, if any.
    trouble: Option<String>,
    claim: Option<Claim>,
}

/// A member's claim on an invitation, which awaits approval.
struct Claim {
    name: String,
    address: String,
    words: Safe<String>,
    /// The groups that they would join; `None` if the visitor cannot approve.
    approvable_groups: Option<Vec<String>>,
}

impl InvitationLine {
    fn of(lang: Lang, open: Open) -> Self {
        let Open { invitation, groups, inviter, claimant, approvable_groups, mail } = open;
        let claim = claimant.map(|row| Claim {
            name: called(&row),
            address: row.primary_email().map(|email| email.value.clone()).unwrap_or_default(),
            words: around(lang, "invite-claim", "address", &invitation.row.email),
            approvable_groups,
        });
        Self {
            id: invitation.key.1.to_string(),
            groups,
            inviter: inviter.as_ref().map(called),
            sent: moment::day(lang, invitation.row.created_ms),
            ends: moment::day(lang, invitation.row.link_ends_ms),
            trouble: mail.and_then(|mail| mail_words::trouble(lang, &mail)),
            claim,
            email: invitation.row.email,
            name: invitation.row.name,
        }
    }
}

/// The HTTP status and the messages shown with the lists.
#[derive(Default)]
pub(super) struct Said {
    pub(super) status: StatusCode,
    pub(super) notice: Option<String>,
    pub(super) refusal: Option<String>,
    pub(super) faults: Faults,
}

/// Renders the page.
pub(super) async fn draw(visitor: &Visitor, said: Said) -> Result<Response, PageError> {
    let once = visitor.visit.random()?;
    let template = visitor.read(|view| template(visitor, view, once)).await?;
    let Said { status, notice, refusal, faults } = said;
    let shell = Shell { failed: status.is_client_error(), ..template.shell };
    let form = template.form.map(|form| InviteForm { faults, ..form });
    Ok(page::show_console(status, &InvitationsTemplate { shell, notice, refusal, form, ..template }))
}

fn template(visitor: &Visitor, view: &View<'_>, once: [u8; 16]) -> Result<InvitationsTemplate, Abort> {
    let (lang, visit, caller) = (visitor.lang(), &visitor.visit, &visitor.caller);
    let realm = &visit.call.realm;
    let all = invitation::invites_all(view, &realm.key, caller)?;
    let groups = invitation::invitable_groups(view, realm, caller)?;
    let listed = invitation::list(view, realm, caller)?.into_iter().map(|open| InvitationLine::of(lang, open));
    let (claims, open) = listed.partition(|line| line.claim.is_some());
    let shell = visitor.shell(view, Place::Requests)?;
    Ok(InvitationsTemplate {
        tabs: tabs(visitor, view, Some(Tab::Invitations))?,
        notice: None,
        refusal: None,
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        by: visitor.id().to_string(),
        shell,
        claims,
        open,
        form: (all || !groups.is_empty()).then(|| InviteForm::new(visit, groups, all, once)),
    })
}

/// Handles `GET /requests/invitations`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let notice = match visitor.asked("done") {
        "invited" => Some("invite-done"),
        "again" => Some("invite-done-again"),
        "withdrawn" => Some("invite-done-withdrawn"),
        "allowed" => Some("invite-done-allowed"),
        "turned-down" => Some("invite-done-turned-down"),
        _ => None,
    };
    draw(&visitor, Said { notice: notice.map(|key| visitor.lang().text(key)), ..Said::default() }).await
}

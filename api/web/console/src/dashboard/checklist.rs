//! The set-up checklist of a new realm. Each step is derived from the realm's state, so nothing is stored.

use axum::response::Response;
use fluent_bundle::FluentArgs;
use http::header::SET_COOKIE;
use raft_store_core::{AbortError, DAY, View};
use woad_enrolment::email::delivery_check::has_sent_test_email;
use woad_enrolment::group_request::display_name;
use woad_enrolment::invitation;
use woad_http::page::PageCall;
use woad_http::{Services, cookie};
use woad_identity::access::Permission;
use woad_identity::lifecycle::aup;
use woad_identity::tokens::discovery::endpoint_url;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::{page, support};

/// A realm with this many users is established, even if it has skipped a step.
const ESTABLISHED_USERS: usize = 10;

pub(super) struct Checklist {
    pub(super) greeting: String,
    pub(super) steps: Vec<SetupStep>,
    pub(super) done: usize,
    /// The progress as text, such as "2 of 7 done".
    pub(super) progress: String,
    pub(super) issuer: String,
    pub(super) login_url: String,
}

pub(super) struct SetupStep {
    pub(super) title: String,
    pub(super) detail: String,
    /// The URL and label of the step's link; `None` if only an operator can complete it.
    pub(super) link: Option<(&'static str, String)>,
    pub(super) is_done: bool,
    /// Whether this is the first open step that the user can complete.
    pub(super) is_next: bool,
}

impl Checklist {
    /// Returns the checklist if the user administers a new realm that has an open step.
    pub(super) fn load(
        view: &View<'_>,
        request: &AuthenticatedRequest,
        user_count: usize,
    ) -> Result<Option<Self>, AbortError> {
        if user_count >= ESTABLISHED_USERS || !request.has_permission(view, Permission::Administer)? {
            return Ok(None);
        }
        let lang = request.lang();
        let mut steps = build_steps(view, request, user_count)?;
        let Some(next) = steps.iter_mut().find(|step| !step.is_done && step.link.is_some()) else { return Ok(None) };
        next.is_next = true;
        let done = steps.iter().filter(|step| step.is_done).count();
        let issuer = &request.page.call.realm.row.issuer;
        Ok(Some(Self {
            greeting: lang.with("setup-welcome", "name", display_name(&request.session.user().row)),
            progress: lang.format("setup-progress", &FluentArgs::from_iter([("done", done), ("total", steps.len())])),
            steps,
            done,
            issuer: issuer.clone(),
            login_url: endpoint_url(issuer, "/login"),
        }))
    }
}

fn build_steps(
    view: &View<'_>,
    request: &AuthenticatedRequest,
    user_count: usize,
) -> Result<Vec<SetupStep>, AbortError> {
    let lang = request.lang();
    let realm = &request.page.call.realm;
    let reader = request.authorize_read(view, Permission::ReadRealm)?;
    let step =
        |is_done: bool, [title, detail, action]: [&str; 3], [open_href, done_href]: [&'static str; 2]| SetupStep {
            title: lang.text(title),
            detail: lang.text(detail),
            link: Some(if is_done { (done_href, lang.text("setup-edit")) } else { (open_href, lang.text(action)) }),
            is_done,
            is_next: false,
        };
    let has_mail_server = request.page.services.has_mail_server;
    let email = step(
        has_mail_server && !realm.row.mail_language.is_empty(),
        ["setup-email", "setup-email-detail", "setup-email-action"],
        ["/settings/mail-language"; 2],
    );
    let has_name = !realm.row.display_name.is_empty();
    let (name_action, name_href) =
        if has_name { ("setup-help-action", "/settings/help") } else { ("setup-name-action", "/settings/name") };
    let mut steps = vec![
        step(
            has_name && support::href(&realm.row).is_some(),
            ["setup-name", "setup-name-detail", name_action],
            [name_href, "/settings"],
        ),
        if has_mail_server {
            email
        } else {
            SetupStep { detail: lang.text("setup-email-operator"), link: None, ..email }
        },
        step(
            !reader.factors(request.user_id())?.is_empty(),
            ["setup-factor", "setup-factor-detail", "setup-factor-action"],
            ["/account/factors/add", "/account/security"],
        ),
        step(
            !reader.clients(None, 1)?.is_empty(),
            ["setup-client", "setup-client-detail", "overview-add-client"],
            ["/applications/new", "/applications"],
        ),
        step(
            !woad_identity_sources::list_source_views(view, realm, &request.caller)?.is_empty(),
            ["setup-source", "setup-source-detail", "setup-source-action"],
            ["/identity-managers/new", "/identity-managers"],
        ),
        step(
            aup::get(view, &realm.key)?.is_some(),
            ["setup-aup", "setup-aup-detail", "overview-write"],
            ["/settings/rules"; 2],
        ),
        step(
            user_count > 1 || !invitation::list(view, realm, &request.caller)?.is_empty(),
            ["setup-invite", "setup-invite-detail", "overview-invite"],
            ["/requests/invitations"; 2],
        ),
    ];
    if has_mail_server {
        let texts = ["sent-emails-test", "setup-test-detail", "setup-test-action"];
        steps.insert(2, step(has_sent_test_email(view, &realm.key)?, texts, ["/settings/sent-emails"; 2]));
    }
    Ok(steps)
}

/// Handles `POST /overview`: hides the checklist in this browser, or shows it again.
pub(super) async fn toggle(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    request.read(|view| request.authorize_read(view, Permission::ReadRealm).map(drop)).await?;
    let header = match request.form().get("checklist").filter(|_| !request.is_redisplay()) {
        Some("hide") => cookie::HIDDEN_CHECKLIST.set("hidden", Some(DAY * 365)),
        Some("show") => cookie::HIDDEN_CHECKLIST.clear(),
        _ => None,
    };
    let mut response = page::see_other("/overview");
    if let Some(header) = header {
        response.headers_mut().append(SET_COOKIE, header);
    }
    Ok(response)
}

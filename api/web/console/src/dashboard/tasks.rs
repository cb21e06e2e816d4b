//! The dashboard's pending tasks, each a line with one button. A task is shown only to users who can act on it.

use fluent_bundle::FluentArgs;
use raft_store_core::{AbortError, DAY_MS, Read as _, View};
use woad_authorization::AuthorizationResult;
use woad_enrolment::PendingCounts;
use woad_identity::UserId;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::clients::client::{self, saml_maintenance};
use woad_identity::events::outbox;
use woad_identity::lifecycle::aup;
use woad_identity::lifecycle::last_use::{self, TimestampKey};
use woad_identity::listing::{ListField, RealmLists};
use woad_identity::protocols::federation_key::FederationEntity;
use woad_identity::realms::realm::RegistrationMode;
use woad_identity::transaction_step::OperationError;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::i18n::Lang;
use woad_ui::{client_summary, support, time_format};

use crate::users::filter;
use crate::{clients, event_subscriptions, federation, identity_sources};

/// The maximum number of expiring accounts that are checked for recent use.
const MAX_ACTIVITY_LOOKUPS: usize = 500;
/// The maximum number of unfinished secret rotations that are shown.
const MAX_ROTATIONS: usize = 3;
/// The maximum number of SAML applications with problems that are shown.
const MAX_SAML_PROBLEMS: usize = 3;
/// An account counts as in use if its user signed in within this time.
const RECENT_LOGIN_MS: u64 = 7 * DAY_MS;

/// A pending task on the dashboard.
pub(super) struct AdminTask {
    pub(super) tone: &'static str,
    pub(super) icon: &'static str,
    /// The task's summary.
    pub(super) text: String,
    /// Further details; may be empty.
    pub(super) detail: String,
    /// The URL and label of the button; `None` if the task cannot be resolved in the console.
    pub(super) button: Option<(String, String)>,
}

impl AdminTask {
    fn new(message: String, detail: String, href: &str, button: String) -> Self {
        Self { tone: "info", icon: "inbox", text: message, detail, button: Some((href.to_owned(), button)) }
    }

    fn with_icon(self, tone: &'static str, icon: &'static str) -> Self {
        Self { tone, icon, ..self }
    }
}

/// Lists the requests that await the caller's decision.
pub(super) fn pending_decisions(view: &View<'_>, request: &AuthenticatedRequest) -> Result<Vec<AdminTask>, AbortError> {
    let lang = request.lang();
    let now_ms = view.now().0;
    let waiting = PendingCounts::count(view, &request.page.call.realm, &request.caller)?;
    let describe_wait = |count: usize, first: Option<u64>| {
        let mut args = FluentArgs::new();
        args.set("count", count);
        args.set("duration", time_format::format_duration(lang, now_ms.saturating_sub(first.unwrap_or(now_ms)) / 1000));
        lang.format("overview-waited", &args)
    };
    let mut tasks = Vec::new();
    let registrations = waiting.registrations;
    let requests = waiting.group_requests;
    if registrations != 0 {
        let message = lang.with("overview-registrations", "count", registrations);
        let since = describe_wait(registrations, waiting.oldest_registration_at_ms);
        tasks.push(AdminTask::new(message, since, "/requests", lang.text("overview-review")));
    }
    if requests != 0 {
        let message = lang.with("overview-group-requests", "count", requests);
        let since = describe_wait(requests, waiting.oldest_group_request_at_ms);
        tasks.push(
            AdminTask::new(message, since, "/requests/groups", lang.text("overview-review")).with_icon("info", "group"),
        );
    }
    if waiting.deletions != 0 {
        let message = lang.with("home-deletions", "count", waiting.deletions);
        tasks.push(
            AdminTask::new(message, String::new(), "/requests/deletions", lang.text("overview-review"))
                .with_icon("info", "user"),
        );
    }
    if waiting.certificates != 0 {
        let message = lang.with("certificate-requests-count", "count", waiting.certificates);
        tasks.push(
            AdminTask::new(message, String::new(), "/requests/certificates", lang.text("overview-review"))
                .with_icon("info", "user"),
        );
    }
    if waiting.claims != 0 {
        let message = lang.with("overview-claims", "count", waiting.claims);
        let detail = lang.text("overview-claims-detail");
        tasks.push(AdminTask::new(message, detail, "/requests/invitations", lang.text("overview-decide")));
    }
    Ok(tasks)
}

/// Lists the tasks that only administrators can resolve.
pub(super) fn administrator_tasks(
    view: &View<'_>,
    request: &AuthenticatedRequest,
) -> Result<Vec<AdminTask>, AbortError> {
    if !request.has_permission(view, Permission::Administer)? {
        return Ok(Vec::new());
    }
    let lang = request.lang();
    let realm = &request.page.call.realm;
    let mut tasks = failing_subscriptions(view, request)?;
    if last_use::get(view, &realm.key, TimestampKey::ApprovalRequested)?.is_some() {
        let detail = lang.text("overview-ends-detail");
        tasks.push(
            AdminTask::new(lang.text("overview-ends"), detail, "/overview/ends", lang.text("overview-review"))
                .with_icon("warn", "clock"),
        );
    }
    let reviews = list_or_empty(woad_authorization::review::list(view, &realm.key, &request.caller))?;
    for review in reviews.iter().filter(|review| review.held_item_count != 0) {
        let message = lang.with("reviews-needs-you", "name", review.name.as_str());
        let detail = lang.format("reviews-held-count", &crate::reports::held_counts(review));
        tasks.push(
            AdminTask::new(message, detail, &format!("/reviews?name={}", review.id), lang.text("overview-decide"))
                .with_icon("warn", "shield"),
        );
    }
    if outbox::is_email_stuck(view)? {
        let button = support::contact_href(&realm.row).map(|href| (href, lang.text("overview-ask")));
        tasks.push(AdminTask {
            tone: "bad",
            icon: "mail",
            text: lang.text("overview-email"),
            detail: lang.text("overview-email-detail"),
            button,
        });
    }
    for source in woad_identity_sources::list_source_views(view, realm, &request.caller)? {
        let href = identity_sources::href(&source.id);
        let detail = identity_sources::format_warnings(lang, &source).join(" ");
        if !detail.is_empty() {
            let message = lang.with("source-needs-you", "name", source.name.as_str());
            tasks.push(
                AdminTask::new(message, detail, &href, lang.text("overview-review")).with_icon("warn", "institute"),
            );
        }
    }
    tasks.extend(saml_problems(view, request)?);
    let allows_registration = realm.row.settings()?.registration != RegistrationMode::Off;
    if allows_registration && aup::get(view, &realm.key)?.is_none() {
        let message = lang.text("overview-aup");
        let detail = lang.text("overview-aup-detail");
        tasks.push(
            AdminTask::new(message, detail, "/settings/rules", lang.text("overview-write")).with_icon("warn", "log"),
        );
    }
    Ok(tasks)
}

/// Lists the certificates and metadata on which sign-ins to SAML applications will soon fail.
fn saml_problems(view: &View<'_>, request: &AuthenticatedRequest) -> Result<Vec<AdminTask>, AbortError> {
    let lang = request.lang();
    let build_task = |name: &str, detail, href: &str| {
        let message = lang.with("source-needs-you", "name", name);
        AdminTask::new(message, detail, href, lang.text("overview-review")).with_icon("warn", "key")
    };
    let own = saml_maintenance::find_imminent_idp_expiry(view, request.realm())?.map(|expires_ms| {
        let detail = lang.with("federation-own-certificate", "day", time_format::format_date(lang, expires_ms).text);
        build_task(&lang.text("federation-saml-idp"), detail, &federation::href(&FederationEntity::SamlIdp))
    });
    let problems = saml_maintenance::list_problems(view, request.realm(), MAX_SAML_PROBLEMS, &request.caller)?;
    let of_clients = problems.iter().map(|stored| {
        let id = &stored.key.1;
        build_task(id.as_str(), clients::describe_saml_problem(lang, &stored.row), &clients::href(id, "/settings"))
    });
    Ok(own.into_iter().chain(of_clients).collect())
}

/// Lists the clients whose old secret expires next.
pub(super) fn secret_rotations(view: &View<'_>, request: &AuthenticatedRequest) -> Result<Vec<AdminTask>, AbortError> {
    if !request.has_permission(view, Permission::ManageClients)? {
        return Ok(Vec::new());
    }
    let lang = request.lang();
    let mut tasks = Vec::new();
    for stored in client::list_in_rotation(view, request.realm(), MAX_ROTATIONS, &request.caller)? {
        let Some(old) = stored.row.old_secret(view.now()) else { continue };
        let message = lang.with("overview-rotation", "name", client_summary::display_name(&stored));
        let detail =
            lang.with("overview-rotation-detail", "day", time_format::format_date_time(lang, old.expires_ms).text);
        let href = clients::href(&stored.key.1, "/credentials");
        tasks.push(
            AdminTask::new(message, detail, &href, lang.text("overview-rotation-finish")).with_icon("warn", "key"),
        );
    }
    Ok(tasks)
}

/// Lists the event subscriptions whose last delivery failed, or that a restore has paused.
fn failing_subscriptions(view: &View<'_>, request: &AuthenticatedRequest) -> Result<Vec<AdminTask>, AbortError> {
    let lang = request.lang();
    let mut tasks = Vec::new();
    for subscription in list_or_empty(woad_events::list(view, request.realm(), &request.caller))? {
        let key = match subscription.state {
            "failing" => "overview-webhook-failing",
            "restored" => "overview-webhook-restored",
            _ => continue,
        };
        let href = event_subscriptions::href(&subscription.id);
        let message = lang.with(key, "name", subscription.id);
        let detail = subscription.last_error.unwrap_or_default();
        tasks.push(AdminTask::new(message, detail, &href, lang.text("overview-deliveries")).with_icon("bad", "hook"));
    }
    Ok(tasks)
}

/// Treats a list that the domain rejects, for example before an upgrade is finalised, as empty.
fn list_or_empty<T>(result: AuthorizationResult<Vec<T>>) -> Result<Vec<T>, AbortError> {
    match result {
        Ok(items) => Ok(items),
        Err(OperationError::Rejected(_)) => Ok(Vec::new()),
        Err(OperationError::Abort(abort)) => Err(abort),
    }
}

/// Builds the task for accounts that expire soon.
pub(super) fn expiring_accounts(
    lang: Lang,
    now_ms: u64,
    reader: ReadAccess<'_, View<'_>>,
    lists: &RealmLists,
) -> Result<Option<AdminTask>, AbortError> {
    let query = filter::expiring_query(now_ms);
    let ending_before = |ms| lists.users.count_earlier(ListField::EndTime, ms);
    let mut count =
        query.end_time_range.as_ref().map_or(0, |range| ending_before(range.end) - ending_before(range.start));
    let mut used = 0;
    // With more accounts, none is examined, so the count includes those that are suspended.
    if count <= MAX_ACTIVITY_LOOKUPS {
        let expiring_users = query.select_all(&lists.users);
        count = expiring_users.len();
        for (id, _) in lists.users.rows(Some(&expiring_users)) {
            used += usize::from(
                reader.last_login(UserId(id))?.is_some_and(|last| last.plus_ms(RECENT_LOGIN_MS).0 > now_ms),
            );
        }
    }
    if count == 0 {
        return Ok(None);
    }
    let detail = if used == 0 { String::new() } else { lang.with("overview-accounts-used", "count", used) };
    let message = lang.format_count("overview-accounts", count);
    Ok(Some(
        AdminTask::new(message, detail, "/people?only=ending", lang.text("overview-view-users"))
            .with_icon("warn", "clock"),
    ))
}

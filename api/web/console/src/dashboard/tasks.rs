//! The dashboard's pending tasks, each a line with one button. A task is shown only to users who can act on it.

use fluent_bundle::FluentArgs;
use raft_store_core::{AbortError, DAY_MS, Read as _, View};
use woad_enrolment::PendingCounts;
use woad_identity::UserId;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::events::outbox;
use woad_identity::lifecycle::aup;
use woad_identity::lifecycle::last_use::{self, TimestampKey};
use woad_identity::listing::RealmLists;
use woad_identity::realms::realm::RegistrationMode;
use woad_identity::transaction_step::OperationError;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::i18n::Lang;
use woad_ui::support;
use woad_ui::time_format;

use crate::identity_sources;
use crate::users::filter;

/// The maximum number of expiring accounts that are checked for recent use.
const MAX_ACTIVITY_LOOKUPS: usize = 500;
/// An account counts as in use if its user signed in within this time.
const RECENT_LOGIN_MS: u64 = 7 * DAY_MS;

/// A pending task on the dashboard.
pub(super) struct AdminTask {
    /// The task's summary.
    pub(super) text: String,
    /// Further details; may be empty.
    pub(super) detail: String,
    /// The URL and label of the button; `None` if the task cannot be resolved in the console.
    pub(super) button: Option<(String, String)>,
}

impl AdminTask {
    fn new(message: String, detail: String, href: &str, button: String) -> Self {
        Self { text: message, detail, button: Some((href.to_owned(), button)) }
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
        tasks.push(AdminTask::new(message, since, "/requests/groups", lang.text("overview-review")));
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
    let mut tasks = Vec::new();
    if last_use::get(view, &realm.key, TimestampKey::ApprovalRequested)?.is_some() {
        let detail = lang.text("overview-ends-detail");
        tasks.push(AdminTask::new(
            lang.text("overview-ends"),
            detail,
            "/overview/ends",
            lang.text("overview-look-through"),
        ));
    }
    let reviews = match woad_authorization::review::list(view, &realm.key, &request.caller) {
        Ok(reviews) => reviews,
        Err(OperationError::Rejected(_)) => Vec::new(),
        Err(OperationError::Abort(abort)) => return Err(abort),
    };
    for review in reviews.iter().filter(|review| review.held_item_count != 0) {
        let message = lang.with("reviews-needs-you", "name", review.name.as_str());
        let detail = lang.format("reviews-held-count", &crate::reports::held_counts(review));
        tasks.push(AdminTask::new(
            message,
            detail,
            &format!("/reviews?name={}", review.id),
            lang.text("overview-decide"),
        ));
    }
    if outbox::is_email_stuck(view)? {
        let button = support::contact_href(&realm.row).map(|href| (href, lang.text("overview-ask")));
        tasks.push(AdminTask { text: lang.text("overview-email"), detail: lang.text("overview-email-detail"), button });
    }
    for source in woad_identity_sources::list_source_views(view, realm, &request.caller)? {
        let href = identity_sources::href(&source.id);
        let detail = identity_sources::format_warnings(lang, &source).join(" ");
        if !detail.is_empty() {
            let message = lang.with("source-needs-you", "name", source.name.as_str());
            tasks.push(AdminTask::new(message, detail, &href, lang.text("overview-review")));
        }
    }
    let allows_registration = realm.row.settings()?.registration != RegistrationMode::Off;
    if allows_registration && aup::get(view, &realm.key)?.is_none() {
        let message = lang.text("overview-aup");
        let detail = lang.text("overview-aup-detail");
        tasks.push(AdminTask::new(message, detail, "/settings/rules", lang.text("overview-write")));
    }
    Ok(tasks)
}

/// Builds the task for accounts that expire soon.
pub(super) fn expiring_accounts(
    lang: Lang,
    now_ms: u64,
    reader: ReadAccess<'_, View<'_>>,
    lists: &RealmLists,
) -> Result<Option<AdminTask>, AbortError> {
    let expiring_users = filter::expiring_query(now_ms).select_all(&lists.users);
    let count = expiring_users.len();
    if count == 0 {
        return Ok(None);
    }
    let mut used = 0;
    // With more accounts, the lookup is not worth the time.
    for (id, _) in lists.users.rows(Some(&expiring_users)).take(if count > MAX_ACTIVITY_LOOKUPS {
        0
    } else {
        MAX_ACTIVITY_LOOKUPS
    }) {
        used +=
            usize::from(reader.last_login(UserId(id))?.is_some_and(|last| last.plus_ms(RECENT_LOGIN_MS).0 > now_ms));
    }
    let detail = if used == 0 { String::new() } else { lang.with("overview-accounts-used", "count", used) };
    let message = lang.with("overview-accounts", "count", count);
    Ok(Some(AdminTask::new(message, detail, "/people?only=ending", lang.text("overview-look-through"))))
}

//! A user's pending tasks: signing the AUP, deciding on requests, or asking for an extension.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read as _, View};
use woad_enrolment::membership_expiry::NOTICE_PERIOD;
use woad_enrolment::{PendingCounts, deletion_request};
use woad_identity::RecordKey as _;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::lifecycle::aup;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::{recovery_codes, support, time_format};

/// A pending task, with a link to complete it.
pub(super) struct UserTask {
    /// `warn` for the user's own account, and `info` for other users' requests.
    pub(super) tone: &'static str,
    pub(super) title: String,
    pub(super) text: String,
    /// The URL and label of the link that completes the task.
    pub(super) next: Option<(String, String)>,
}

impl UserTask {
    fn new(title: String, message: String, href: &str, button: String) -> Self {
        Self { tone: "warn", title, text: message, next: Some((href.to_owned(), button)) }
    }
}

/// Returns the time before which an expiry deserves a warning, in ms of cluster time.
pub(super) fn notice_horizon(view: &View<'_>) -> u64 {
    view.now().plus_ms(u64::try_from(NOTICE_PERIOD.as_millis()).unwrap_or(u64::MAX)).0
}

/// Lists the caller's pending tasks, most urgent first.
pub(super) fn list(request: &AuthenticatedRequest, view: &View<'_>) -> Result<Vec<UserTask>, AbortError> {
    let lang = request.lang();
    let realm = &request.page.call.realm;
    let reader = request.authorize_read(view, Permission::ManageSessions(request.user_id()))?;
    let user = &request.session.user().row;
    let notice_horizon_ms = notice_horizon(view);
    let mut tasks = Vec::new();
    if deletion_request::get(view, &realm.key, request.user_id(), &request.caller)?.is_some_and(|row| row.is_pending())
    {
        let (title, message) = (lang.text("account-deletion-pending"), lang.text("account-deletion-text"));
        tasks.push(UserTask::new(title, message, "/account", lang.text("home-deletion-go")));
    }
    let terms = aup::get(view, &realm.key)?.map(|rules| rules.terms);
    let unsigned =
        terms.is_some_and(|terms| aup::signed_ms(user).is_none_or(|signed_ms| !terms.is_current_version(signed_ms)));
    if let Some(stop) =
        terms.and_then(|terms| terms.blocked_from_ms(user)).filter(|stop| unsigned || *stop <= notice_horizon_ms)
    {
        let message = if stop <= view.now().0 {
            lang.text("home-aup-now")
        } else {
            lang.with("home-aup-text", "day", time_format::format_expiry_date(lang, stop).text)
        };
        tasks.push(UserTask::new(lang.text("home-aup"), message, "/rules", lang.text("home-aup-go")));
    }
    if user.end_time_ms != 0 && user.end_time_ms <= notice_horizon_ms {
        let support_link = support::contact_href(&realm.row).map(|href| (href, lang.text("home-end-go")));
        let title = lang.with("home-end", "day", time_format::format_expiry_date(lang, user.end_time_ms).text);
        tasks.push(UserTask { tone: "warn", title, text: lang.text("home-end-text"), next: support_link });
    }
    tasks.extend(expiring_memberships_task(request, reader, notice_horizon_ms)?);
    let factors = reader.factors(request.user_id())?;
    if recovery_codes::is_running_low(&factors) {
        let title = lang.with("factor-recovery-left", "count", factors.recovery_codes.len());
        let message = lang.text("home-recovery-text");
        tasks.push(UserTask::new(title, message, "/account/security", lang.text("home-recovery-go")));
    }
    let PendingCounts { registrations, group_requests, claims, deletions, .. } =
        PendingCounts::count(view, realm, &request.caller)?;
    for (count, key, message_key, href, button_key) in [
        (registrations, "home-registrations", "home-registrations-text", "/requests", "home-registrations-go"),
        (group_requests, "home-requests", "home-requests-text", "/requests/groups", "home-requests-go"),
        (claims, "home-invitations", "home-invitations-text", "/requests/invitations", "home-invitations-go"),
        (deletions, "home-deletions", "home-registrations-text", "/requests/deletions", "home-deletions-go"),
    ] {
        if count > 0 {
            let task =
                UserTask::new(lang.with(key, "count", count), lang.text(message_key), href, lang.text(button_key));
            tasks.push(UserTask { tone: "info", ..task });
        }
    }
    Ok(tasks)
}

/// Builds one task for all memberships that expire soon. A membership that expires together with its parent group's is
/// not listed.
fn expiring_memberships_task(
    request: &AuthenticatedRequest,
    reader: ReadAccess<'_, View<'_>>,
    notice_horizon_ms: u64,
) -> Result<Option<UserTask>, AbortError> {
    let lang = request.lang();
    let memberships = reader.user_memberships(request.user_id())?;
    let expiring: BTreeMap<_, _> = memberships
        .iter()
        .map(|member| (member.group_id(), member.row.expires_ms))
        .filter(|(_, ends)| *ends != 0 && *ends <= notice_horizon_ms)
        .collect();
    let mut listed = Vec::new();
    for (group, ends) in &expiring {
        let parent = reader.group(*group)?.and_then(|group| group.row.parent());
        if parent.and_then(|parent| expiring.get(&parent)) != Some(ends) {
            listed.push((*ends, reader.full_name(*group)?.unwrap_or_default()));
        }
    }
    listed.sort();
    let Some((first, group)) = listed.first() else { return Ok(None) };
    let day = time_format::format_expiry_date(lang, *first).text;
    let (title, message) = if listed.len() == 1 {
        (lang.with("home-membership", "group", group.as_str()), lang.with("home-membership-text", "day", day))
    } else {
        (lang.with("home-memberships", "count", listed.len()), lang.with("home-memberships-text", "day", day))
    };
    Ok(Some(UserTask::new(title, message, "/account/groups", lang.text("home-membership-go"))))
}

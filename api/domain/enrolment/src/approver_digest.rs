//! Notifies approvers of pending requests: immediately for the first request, then at most once an hour, however many
//! arrive.

mod cursor;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use raft_store_core::{AbortError, DAY_SECS, Read as _, Revision, StoredRecord, Tx, TxDecision, View};
use serde_json::json;
use woad_identity::access;
use woad_identity::events::outbox::OutboxError;
use woad_identity::lifecycle::email_cursor::EmailCursor;
use woad_identity::lifecycle::registration::{self, RequestStatus};
use woad_identity::lifecycle::{email_cursor, group_request as requests};
use woad_identity::realms::realm;
use woad_identity::realms::realm::Realms;
use woad_identity::restore::incarnation_of;
use woad_identity::text::{fold, mailbox};
use woad_identity::unchecked::user;
use woad_identity::{GroupId, RealmId, unchecked};

use crate::email::{EmailKind, EmailRecipient, EmailRequest, absolute_url, is_email_enabled, send};
use crate::group_request::{display_name, find_approving_group, list_responsible_users};
use crate::list_offered_groups;
use crate::recipients::{approver_recipients, list_administrators};

pub use cursor::DigestCursor;

/// The minimum interval between two digests to the same address.
pub const MIN_INTERVAL: Duration = Duration::from_secs(3600);
/// After this time, requests that are still pending are reported again.
const REPEAT_AFTER: Duration = Duration::from_secs(30 * DAY_SECS);
/// The maximum number of users that one email lists.
const MAX_LISTED_USERS: usize = 10;

/// A digest email to an approver.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ApproverDigest {
    recipient: EmailRecipient,
    registration_count: usize,
    group_request_count: usize,
    /// For the newest requests, the time since which each has been pending (cluster time in ms) and its requester.
    pending_requests: Vec<(u64, String)>,
    /// The time of the newest pending request that was not in the backup from which the cluster was restored. A trial
    /// restore therefore notifies no one of the older requests.
    newest_request_at_ms: u64,
}

fn cursor_name(address: &str) -> String {
    format!("requests/{}", fold::email(address))
}

/// The kind of a request, with the group that determines its approvers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum RequestTarget {
    /// A registration request, with the requested group if there is exactly one.
    Registration(Option<GroupId>),
    /// A group membership request, with the topmost group that the user would join.
    Group(GroupId),
}

/// A request that awaits a decision.
struct PendingRequest {
    /// The time since which it has been pending, in cluster time in ms.
    since_ms: u64,
    revision: Revision,
    /// The line that describes it in an email.
    label: String,
}

/// Lists a realm's pending requests by target, so that the approvers of each target are resolved only once.
fn list_by_target(
    view: &View<'_>,
    realm: &StoredRecord<Realms>,
) -> Result<BTreeMap<RequestTarget, Vec<PendingRequest>>, AbortError> {
    let mut by_target: BTreeMap<RequestTarget, Vec<PendingRequest>> = BTreeMap::new();
    for StoredRecord { row, revision, .. } in registration::list(view, &realm.key, RequestStatus::Confirmed)? {
        let groups = row.groups()?;
        let target = RequestTarget::Registration(groups.first().copied().filter(|_| groups.len() == 1));
        let pending = PendingRequest { since_ms: row.changed_ms, revision, label: row.full_name() };
        by_target.entry(target).or_default().push(pending);
    }
    // Realms from earlier releases have members who request groups, but may have no mail server. A realm that accepts
    // registrations needs one anyway.
    if !is_email_enabled(&realm.row) {
        return Ok(by_target);
    }
    for StoredRecord { row, revision, .. } in requests::list_pending(view, &realm.key)? {
        let user = user::get(view, &realm.key, row.user()?)?;
        let group = unchecked::group::full_name(view, &realm.key, row.group()?)?;
        let topmost = find_approving_group(view, &realm.key, &row)?;
        let (Some(user), Some(group), Some(topmost)) = (user, group, topmost) else { continue };
        let label = format!("{}: {group}", display_name(&user.row));
        let pending = PendingRequest { since_ms: row.created_ms, revision, label };
        by_target.entry(RequestTarget::Group(topmost)).or_default().push(pending);
    }
    Ok(by_target)
}

/// Returns the recipients of the digests for a target. A registration request goes to the managers of the requested
/// group if they are allowed to decide, and otherwise to the administrators.
fn list_recipients(
    view: &View<'_>,
    realm: &StoredRecord<Realms>,
    target: RequestTarget,
) -> Result<Vec<EmailRecipient>, AbortError> {
    let approvers = match target {
        RequestTarget::Registration(Some(group))
            if list_offered_groups(view, realm)?.iter().any(|offered| offered.id == group)
                && !access::joining_grants_roles(view, &realm.key, &[group])? =>
        {
            list_responsible_users(view, &realm.key, group)?
        }
        RequestTarget::Registration(_) => list_administrators(view, &realm.key)?,
        RequestTarget::Group(group) => {
            let managers = list_responsible_users(view, &realm.key, group)?;
            if managers.is_empty() {
                return Ok(Vec::new());
            }
            managers
        }
    };
    approver_recipients(view, realm, &approvers)
}

/// Returns the digests that are due now. It reads all pending requests, so call it only when a [`DigestCursor`] says
/// that the result may have changed.
///
/// # Errors
/// When storage fails.
pub fn list_due(view: &View<'_>, realm: &StoredRecord<Realms>) -> Result<Vec<ApproverDigest>, AbortError> {
    let mut digests: BTreeMap<String, ApproverDigest> = BTreeMap::new();
    let incarnation = incarnation_of(view.revision());
    for (target, mut pending) in list_by_target(view, realm)? {
        pending.sort_by_key(|request| Reverse(request.since_ms));
        let newest = pending.iter().find(|request| incarnation_of(request.revision) == incarnation);
        let newest_ms = newest.map_or(0, |request| request.since_ms);
        for recipient in list_recipients(view, realm, target)? {
            let digest = digests
                .entry(mailbox::key(&recipient.email))
                .or_insert_with(|| ApproverDigest { recipient, ..ApproverDigest::default() });
            match target {
                RequestTarget::Registration(_) => digest.registration_count += pending.len(),
                RequestTarget::Group(_) => digest.group_request_count += pending.len(),
            }
            let listed = pending.iter().take(MAX_LISTED_USERS);
            digest.pending_requests.extend(listed.map(|request| (request.since_ms, request.label.clone())));
            digest.newest_request_at_ms = digest.newest_request_at_ms.max(newest_ms);
        }
    }
    let mut due_digests = Vec::new();
    for digest in digests.into_values() {
        let cursor = email_cursor::get(view, &realm.key, &cursor_name(&digest.recipient.email))?;
        let interval_ms = u64::try_from(MIN_INTERVAL.as_millis()).unwrap_or(u64::MAX);
        let is_notified = |cursor: EmailCursor| {
            digest.newest_request_at_ms <= cursor.position
                || cursor.updated_at_ms.saturating_add(interval_ms) > view.now().0
        };
        if digest.newest_request_at_ms != 0 && !cursor.is_some_and(is_notified) {
            due_digests.push(digest);
        }
    }
    Ok(due_digests)
}

/// Queues a due digest, unless another node has already done so. Returns `false` if the outbox is full and the digest
/// has to wait.
///
/// # Errors
/// When storage fails.
pub fn send_digest(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    digest: &ApproverDigest,
    random: [u8; 10],
) -> Result<TxDecision<bool>, AbortError> {
    let Some(realm) = realm::get(tx, realm)? else { return Ok(TxDecision::NoWrite(true)) };
    let cursor_key = cursor_name(&digest.recipient.email);
    let newest_ms = digest.newest_request_at_ms;
    if email_cursor::get(tx, &realm.key, &cursor_key)?.is_some_and(|cursor| cursor.position >= newest_ms) {
        return Ok(TxDecision::NoWrite(true));
    }
    let mut pending = digest.pending_requests.clone();
    pending.sort_by_key(|(since, _)| Reverse(*since));
    let listed: Vec<&str> = pending.iter().take(MAX_LISTED_USERS).map(|(_, label)| label.as_str()).collect();
    let page = if digest.registration_count == 0 { "/requests/groups" } else { "/requests" };
    let email_request = EmailRequest {
        kind: EmailKind::RequestsWaiting,
        recipient: &digest.recipient,
        values: json!({
            "registrations": digest.registration_count,
            "group_requests": digest.group_request_count,
            "people": listed,
            "more": (digest.registration_count + digest.group_request_count).saturating_sub(MAX_LISTED_USERS),
            "link": absolute_url(&realm.row, page),
        }),
        topic: &cursor_key,
        valid_until: None,
    };
    if send(tx, &realm, &email_request, random)? == Err(OutboxError::Full) {
        return Ok(TxDecision::NoWrite(false));
    }
    email_cursor::set(tx, &realm.key, &cursor_key, newest_ms, Some(REPEAT_AFTER))?;
    Ok(TxDecision::Commit(true))
}

#[cfg(test)]
mod tests {
    use raft_store_core::DAY;
    use woad_identity::events::outbox::{self, MessageKind, MessageState, OutboxMessage};
    use woad_identity::lifecycle::registration::{RegistrationRequest, RegistrationRequests};
    use woad_identity::realms::realm::{RealmPatch, SettingsPatch};
    use woad_identity::users::admin_role::{self, Role, RoleHolder};
    use woad_identity::users::group::{self, MembershipPeriod, NewGroup};
    use woad_identity::users::user::{Authority, Provenance, grant_authority};
    use woad_identity::{Caller, RequestId, UserId};
    use woad_test_realm::{TestRealm, vo};

    use super::*;

    const ADA: UserId = UserId([1; 16]);
    const BEA: UserId = UserId([2; 16]);

    fn new_fixture() -> TestRealm {
        let fixture = TestRealm::new(woad_identity::tables());
        for (id, name) in [(ADA, "ada"), (BEA, "bea")] {
            fixture.insert_user(id, name, name, None);
            fixture.run_operation(|tx| grant_authority(tx, &vo(), id, Authority::Administrator, &Caller::system()));
        }
        fixture
    }

    /// Adds the registration request of an applicant who has confirmed their email address.
    fn add_confirmed_registration(fixture: &TestRealm, number: u8) {
        fixture.commit(|tx| {
            let row = RegistrationRequest {
                given_name: format!("Applicant {number}"),
                email: format!("a{number}@example.org"),
                account: vec![number; 16],
                status: RequestStatus::Confirmed.stored().into(),
                changed_ms: tx.now().0,
                ..RegistrationRequest::default()
            };
            tx.put::<RegistrationRequests>((vo(), RequestId([number; 16])), row).unwrap().unwrap();
        });
        fixture.advance_time(Duration::from_millis(1));
    }

    fn run_job(fixture: &TestRealm) -> usize {
        let due_digests =
            fixture.memory_store.with_view(|view| list_due(view, &realm::get(view, &vo())?.unwrap())).unwrap();
        for (number, digest) in (0..).zip(&due_digests) {
            let mut random = [number; 10];
            random[..8].copy_from_slice(&fixture.revision().0.to_be_bytes());
            assert!(fixture.memory_store.run(|tx| send_digest(tx, &vo(), digest, random)).unwrap());
            let revision = fixture.revision();
            assert!(fixture.memory_store.run(|tx| send_digest(tx, &vo(), digest, random)).unwrap());
            assert_eq!(fixture.revision(), revision, "a second leader running at the same time writes nothing");
        }
        due_digests.len()
    }

    /// Returns the queued emails with their text.
    fn queued_emails(fixture: &TestRealm) -> Vec<(OutboxMessage, String)> {
        let read = fixture.memory_store.with_view(|view| {
            let messages = outbox::list(view, MessageKind::Mail, &[MessageState::Waiting], 99, &Caller::system())?;
            messages
                .iter()
                .map(|email| outbox::load_entry(view, &email.key, &Caller::system()))
                .collect::<Result<Vec<_>, _>>()
        });
        let entry = read.unwrap().into_iter().flatten();
        entry.map(|entry| (entry.message.row, format!("{:?}", entry.content.map(email_text)))).collect()
    }

    fn email_text(content: outbox::MessageContent) -> String {
        if let outbox::MessageContent::Email(email) = content { email.text } else { String::new() }
    }

    #[test]
    fn first_request_is_reported_immediately_and_a_flood_sends_one_email_per_hour() {
        let fixture = new_fixture();
        assert_eq!(run_job(&fixture), 0);
        add_confirmed_registration(&fixture, 1);
        assert_eq!((run_job(&fixture), run_job(&fixture)), (2, 0), "each administrator is notified once");
        for number in 2..30 {
            add_confirmed_registration(&fixture, number);
            assert_eq!(run_job(&fixture), 0);
        }
        fixture.advance_time(MIN_INTERVAL);
        assert_eq!((run_job(&fixture), run_job(&fixture)), (2, 0));
        let emails = queued_emails(&fixture);
        assert_eq!(emails.len(), 2, "the newer digest replaces the unsent one");
        let (email, text) = &emails[0];
        assert!(email.to.ends_with("@example.org"));
        assert!(
            text.contains("Registration requests: 29") && text.contains("- Applicant 29") && text.contains("19 more"),
            "{text}"
        );
        fixture.advance_time(MIN_INTERVAL);
        assert_eq!(run_job(&fixture), 0, "there are no new requests");
    }

    /// Makes `cem` an administrator for a day, `dan` one through a group, and `eva` one through that group after a day.
    fn add_other_administrators(fixture: &TestRealm) {
        let (staff, system) = (GroupId([1; 16]), Caller::system());
        let [cem, dan, eva] = [(3, "cem"), (4, "dan"), (5, "eva")].map(|(number, name)| {
            fixture.insert_user(UserId([number; 16]), name, name, None);
            UserId([number; 16])
        });
        let tomorrow = fixture.memory_store.with_view(|view| Ok(view.now().0 + raft_store_core::DAY_MS)).unwrap();
        let new = NewGroup { id: staff, name: "staff".into(), ..NewGroup::default() };
        fixture.run_operation(|tx| group::create(tx, &vo(), &new, &system));
        let later = MembershipPeriod { starts_ms: tomorrow, expires_ms: 0 };
        for (id, period) in [(ADA, None), (dan, None), (eva, Some(later))] {
            fixture.run_operation(|tx| {
                group::add_member(tx, &vo(), id, staff, period, Provenance::Administrator, &system)
            });
        }
        // These members sort first, and their memberships have not started.
        let much_later = Some(MembershipPeriod { starts_ms: 2 * tomorrow, expires_ms: 0 });
        for number in 1..=20_u128 {
            let (id, name) = (UserId(number.to_be_bytes()), format!("future{number}"));
            fixture.insert_user(id, &name, &name, None);
            fixture.run_operation(|tx| {
                group::add_member(tx, &vo(), id, staff, much_later, Provenance::Administrator, &system)
            });
        }
        for (holder, expiry) in [(RoleHolder::User(cem), Some(tomorrow)), (RoleHolder::Group(staff), None)] {
            fixture.run_operation(|tx| admin_role::grant(tx, &vo(), Role::Administrator, holder, expiry, &system));
        }
    }

    #[test]
    fn administrators_are_notified_while_they_have_the_role_in_any_way() {
        let fixture = new_fixture();
        add_other_administrators(&fixture);
        add_confirmed_registration(&fixture, 9);
        for expected in [["ada", "bea", "cem", "dan"], ["ada", "bea", "dan", "eva"]] {
            let due =
                fixture.memory_store.with_view(|view| list_due(view, &realm::get(view, &vo())?.unwrap())).unwrap();
            let notified: Vec<_> =
                due.into_iter().map(|digest| (digest.recipient.email, digest.pending_requests.len())).collect();
            assert_eq!(notified, expected.map(|name| (format!("{name}@example.org"), 1)));
            fixture.advance_time(DAY);
        }
    }

    #[test]
    fn approvers_are_resolved_once_for_all_requests() {
        let fixture = new_fixture();
        add_other_administrators(&fixture);
        let measure = || {
            let before = fixture.memory_store.pairs_read();
            fixture.memory_store.with_view(|view| list_due(view, &realm::get(view, &vo())?.unwrap())).unwrap();
            fixture.memory_store.pairs_read() - before
        };
        add_confirmed_registration(&fixture, 1);
        let for_one = measure();
        for number in 2..=21 {
            add_confirmed_registration(&fixture, number);
        }
        assert!(measure() <= for_one + 2 * 20, "each further request costs its index entry and its record");
    }

    #[test]
    fn realm_can_send_digests_to_a_shared_mailbox() {
        let fixture = new_fixture();
        add_other_administrators(&fixture);
        let settings = SettingsPatch { requests_mail: Some("join@example.org".into()), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        add_confirmed_registration(&fixture, 1);
        assert_eq!(run_job(&fixture), 1);
        assert_eq!(queued_emails(&fixture)[0].0.to, "join@example.org");
    }

    #[test]
    fn three_days_of_reminders_without_a_mail_server_result_in_one_email() {
        let fixture = new_fixture();
        for day in 1..=3 {
            add_confirmed_registration(&fixture, day);
            run_job(&fixture);
            fixture.advance_time(DAY);
        }
        let due_messages = fixture.memory_store.with_view(outbox::list_due).unwrap().due;
        assert_eq!(due_messages.len(), 2, "one email per administrator");
        assert!(queued_emails(&fixture).iter().all(|(_, text)| text.contains("Registration requests: 3")));
    }
}

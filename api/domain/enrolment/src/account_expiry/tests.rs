//! Tests for the expiry of accounts and clients, as the job carries it out.

use raft_store_core::{DAY, DAY_MS};
use woad_identity::clients::client::{ClientPatch, NewClient};
use woad_identity::events::outbox::{self, ClaimStatus, DeliveryOutcome, MessageKind, MessageState, SenderProcess};
use woad_identity::lifecycle::last_use::{self, TimestampKey};
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::users::user::{self, Authority, Label, User, UserStatus};
use woad_identity::{ClientId, UserId};
use woad_test_realm::{ANNA, NOW_MS, TestRealm, vo};

use super::*;

const MIRA: UserId = UserId([0xa1; 16]);
const BERT: UserId = UserId([0xa2; 16]);

fn job_caller() -> Caller {
    Caller::job("lifecycle")
}

/// Creates a realm with these settings and the users Mira and Bert.
fn new_fixture(settings: SettingsPatch) -> TestRealm {
    let fixture = TestRealm::new(woad_identity::tables());
    for (id, name) in [(MIRA, "mira"), (BERT, "bert")] {
        fixture.insert_user(id, name, "", None);
    }
    update_settings(&fixture, settings);
    fixture
}

fn update_settings(fixture: &TestRealm, settings: SettingsPatch) {
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &job_caller()));
}

fn realm_row(fixture: &TestRealm) -> StoredRecord<Realms> {
    fixture.memory_store.with_view(|view| realm::get(view, &vo())).unwrap().unwrap()
}

/// Runs a scan and checks it against an examination of all users. Returns its findings and the number of reads.
fn run_scan(fixture: &TestRealm, unused_users: &mut UnusedUsers) -> (ExpiryFindings, u64) {
    let (store, realm, lists) = (&fixture.memory_store, realm_row(fixture), fixture.lists());
    let reads_before = store.pairs_read();
    let mut scan = store.with_view(|view| ExpiryScan::start(view, &realm, &lists, unused_users)).unwrap();
    while store.with_view(|view| scan.step(view, &realm, &job_caller())).unwrap() {}
    let reads = store.pairs_read() - reads_before;
    let (found, next) = scan.finish();
    *unused_users = next;
    let all = store.with_view(|view| scan_users(view, &realm, None, 1000, &job_caller())).unwrap();
    let due_for_users = found.due.iter().filter(|due| matches!(due.subject, LifecycleSubject::User(_)));
    assert_eq!((due_for_users.cloned().collect::<Vec<_>>(), found.users), (all.due, all.users));
    (found, reads)
}

/// Runs the job once and returns the new emails, oldest first.
fn run_job(fixture: &TestRealm) -> Vec<String> {
    let previous_count = email_summaries(fixture).len();
    let realm = realm_row(fixture);
    // The second scan examines only candidates, even if the first examines all users.
    let mut unused_users = UnusedUsers::default();
    run_scan(fixture, &mut unused_users);
    let (found, _) = run_scan(fixture, &mut unused_users);
    assert!(!found.users.needs_approval() && !found.clients.needs_approval());
    for due_action in found.due {
        let random = [fixture.revision().0.to_be_bytes().as_slice(), &[0, 0]].concat().try_into().unwrap();
        assert!(
            fixture.run_operation(|tx| apply_action(tx, &realm, &due_action, random, &job_caller())),
            "{due_action:?}"
        );
        // A concurrent leader that repeats the action does nothing.
        assert!(
            !fixture.run_operation(|tx| apply_action(tx, &realm, &due_action, random, &job_caller())),
            "{due_action:?}"
        );
    }
    email_summaries(fixture).split_off(previous_count)
}

/// Returns the recipient and kind of each email.
fn email_summaries(fixture: &TestRealm) -> Vec<String> {
    let messages = fixture
        .memory_store
        .with_view(|view| outbox::list(view, MessageKind::Mail, MessageState::ALL, 99, &Caller::system()))
        .unwrap();
    messages.into_iter().rev().map(|email| format!("{} {}", email.row.to, email.row.purpose)).collect()
}

fn find_user(fixture: &TestRealm, id: UserId) -> Option<User> {
    fixture.read_as_system(|reader| reader.user(id)).map(|user| user.row)
}

fn status(fixture: &TestRealm, id: UserId) -> Option<UserStatus> {
    find_user(fixture, id).map(|row| row.status().unwrap())
}

/// Returns the value of INDIGO IAM's label for the stage.
fn stage_label(fixture: &TestRealm, id: UserId) -> Option<String> {
    let labels = find_user(fixture, id)?.labels;
    labels.into_iter().find(|label| label.name == "lifecycle.status").map(|label| label.value)
}

fn set_account_end(fixture: &TestRealm, id: UserId, end_ms: u64) {
    fixture.run_operation(|tx| user::set_end_time(tx, &vo(), id, Some(end_ms), &job_caller()));
}

/// INDIGO IAM counts the period before removal (`removal_days`) from the end time, which can be entered manually.
#[test]
fn past_end_time_deletes_no_account_without_all_warnings() {
    let fixture =
        new_fixture(SettingsPatch { end_grace_days: Some(7), removal_days: Some(23), ..SettingsPatch::default() });
    set_account_end(&fixture, MIRA, NOW_MS - 60 * DAY_MS);
    assert_eq!(run_job(&fixture), ["mira@example.org account-in-grace"]);
    assert_eq!(
        (status(&fixture, MIRA), stage_label(&fixture, MIRA).as_deref()),
        (Some(UserStatus::Active), Some("PENDING_SUSPENSION"))
    );
    assert!(run_job(&fixture).is_empty(), "once");
    fixture.advance_time(DAY * 7);
    assert_eq!(run_job(&fixture), ["mira@example.org account-ended"]);
    assert_eq!(
        (status(&fixture, MIRA), stage_label(&fixture, MIRA).as_deref()),
        (Some(UserStatus::Suspended), Some("PENDING_REMOVAL"))
    );
    fixture.advance_time(DAY * 22);
    assert!(run_job(&fixture).is_empty());
    assert!(find_user(&fixture, MIRA).is_some());
    fixture.advance_time(DAY);
    assert_eq!(run_job(&fixture), ["mira@example.org account-removed"]);
    assert_eq!((find_user(&fixture, MIRA), status(&fixture, BERT)), (None, Some(UserStatus::Active)));
}

#[test]
fn removal_is_announced_to_accounts_that_expired_before_it_was_enabled() {
    let fixture = new_fixture(SettingsPatch::default());
    set_account_end(&fixture, MIRA, NOW_MS - 60 * DAY_MS);
    assert!(run_job(&fixture).is_empty(), "an end time takes effect without the job, as in release 0.2");
    update_settings(&fixture, SettingsPatch { removal_days: Some(30), ..SettingsPatch::default() });
    assert_eq!(run_job(&fixture), ["mira@example.org account-ended"]);
    fixture.advance_time(DAY * 29);
    assert!(run_job(&fixture).is_empty());
    update_settings(&fixture, SettingsPatch { removal_days: Some(0), ..SettingsPatch::default() });
    run_job(&fixture);
    assert_eq!(stage_label(&fixture, MIRA).as_deref(), None, "the lifecycle settings are off");
    update_settings(&fixture, SettingsPatch { removal_days: Some(30), ..SettingsPatch::default() });
    fixture.advance_time(DAY * 5);
    assert_eq!(run_job(&fixture), ["mira@example.org account-ended"], "the period starts again");
    assert!(find_user(&fixture, MIRA).is_some());
}

#[test]
fn removal_is_postponed_by_the_delay_of_its_email() {
    let fixture = new_fixture(SettingsPatch { removal_days: Some(30), ..SettingsPatch::default() });
    set_account_end(&fixture, MIRA, NOW_MS - DAY_MS);
    assert_eq!(run_job(&fixture), ["mira@example.org account-ended"]);
    fixture.advance_time(DAY * 2);
    let list_emails =
        |view: &View<'_>| outbox::list(view, MessageKind::Mail, &[MessageState::Waiting], 9, &job_caller());
    let sender = SenderProcess { node: 1, process: 1 };
    let sent = DeliveryOutcome::Sent("250 queued".into());
    for email in fixture.memory_store.with_view(list_emails).unwrap() {
        fixture
            .memory_store
            .run(|tx| outbox::record_outcome(tx, &email.key, &sender, ClaimStatus::Unclaimed, &sent))
            .unwrap();
    }
    assert!(run_job(&fixture).is_empty());
    // By now the outbox no longer has the email.
    fixture.advance_time(DAY * 29);
    assert!(email_summaries(&fixture).is_empty() && run_job(&fixture).is_empty());
    assert!(find_user(&fixture, MIRA).is_some());
    fixture.advance_time(DAY);
    assert_eq!(run_job(&fixture), ["mira@example.org account-removed"]);
}

#[test]
fn users_are_notified_of_their_end_time_early_enough_to_extend_it() {
    let fixture = new_fixture(SettingsPatch { end_grace_days: Some(7), ..SettingsPatch::default() });
    set_account_end(&fixture, MIRA, NOW_MS + 20 * DAY_MS);
    assert!(run_job(&fixture).is_empty());
    fixture.advance_time(DAY * 6);
    assert_eq!(run_job(&fixture), ["mira@example.org account-ends"]);
    set_account_end(&fixture, MIRA, NOW_MS + 400 * DAY_MS);
    fixture.advance_time(DAY * 30);
    assert!(run_job(&fixture).is_empty());
    assert_eq!((status(&fixture, MIRA), stage_label(&fixture, MIRA)), (Some(UserStatus::Active), None));
}

#[test]
fn account_that_only_fetches_proxies_is_not_unused() {
    let fixture = new_fixture(SettingsPatch { unused_account_days: Some(100), ..SettingsPatch::default() });
    for _ in 0..10 {
        fixture.advance_time(DAY * 10);
        // Record the use as the VOMS attribute authority does.
        fixture.commit(|tx| last_use::record(tx, &vo(), TimestampKey::Used(MIRA)).unwrap());
    }
    assert_eq!(run_job(&fixture), ["bert@example.org account-unused"]);
    // Bert signs in.
    fixture.commit(|tx| last_use::record(tx, &vo(), TimestampKey::Used(BERT)).unwrap());
    run_job(&fixture);
    fixture.advance_time(DAY * 20);
    assert!(run_job(&fixture).is_empty());
    assert_eq!((status(&fixture, BERT), stage_label(&fixture, BERT)), (Some(UserStatus::Active), None));
    fixture.advance_time(DAY * 80);
    assert_eq!(run_job(&fixture).len(), 2);
    fixture.advance_time(DAY * 14);
    assert_eq!(run_job(&fixture), ["mira@example.org account-ended", "bert@example.org account-ended"]);
    assert_eq!(stage_label(&fixture, BERT).as_deref(), Some("SUSPENDED"));
    fixture.advance_time(DAY * 999);
    assert!(run_job(&fixture).is_empty(), "nothing is removed");
}

#[test]
fn days_without_use_are_counted_from_when_the_setting_is_enabled() {
    let fixture = new_fixture(SettingsPatch::default());
    fixture.advance_time(DAY * 1_000);
    update_settings(&fixture, SettingsPatch { unused_account_days: Some(100), ..SettingsPatch::default() });
    assert!(run_job(&fixture).is_empty(), "earlier activity is unknown");
    fixture.advance_time(DAY * 50);
    fixture.insert_user(ANNA, "anna", "", None);
    fixture.advance_time(DAY * 50);
    assert_eq!(run_job(&fixture).len(), 2, "Anna was imported later");
}

#[test]
fn accounts_that_become_unused_between_two_scans_of_all_users_are_found() {
    let fixture = new_fixture(SettingsPatch { unused_account_days: Some(100), ..SettingsPatch::default() });
    let exemption = Label { name: expiry::IGNORE_LABEL.into(), ..Label::default() };
    let realm = realm_row(&fixture);
    fixture.run_operation(|tx| user::set_label(tx, &realm, BERT, &exemption, &job_caller()));
    let mut unused_users = UnusedUsers::default();
    let mut count_due = || run_scan(&fixture, &mut unused_users).0.due.len();
    fixture.advance_time(DAY * 99 + DAY / 2);
    assert_eq!((count_due(), count_due()), (0, 0));
    fixture.advance_time(DAY / 2);
    assert_eq!((count_due(), count_due()), (1, 1), "Mira's warning is due until it is sent");
    fixture.run_operation(|tx| user::remove_label(tx, &realm, BERT, "", expiry::IGNORE_LABEL, &job_caller()));
    fixture.advance_time(DAY / 8);
    assert_eq!((count_due(), count_due()), (2, 2), "Bert is no longer exempt");
    fixture.commit(|tx| last_use::record(tx, &vo(), TimestampKey::Used(MIRA)).unwrap());
    assert_eq!(count_due(), 1);
}

#[test]
fn scan_reads_no_user_for_whom_nothing_is_near() {
    let count_reads = |user_count: u8| {
        let settings =
            SettingsPatch { end_grace_days: Some(7), unused_account_days: Some(100), ..SettingsPatch::default() };
        let fixture = new_fixture(settings);
        for number in 0..user_count {
            fixture.insert_user(UserId([number; 16]), &format!("user{number}"), "", None);
        }
        set_account_end(&fixture, MIRA, NOW_MS + 10 * DAY_MS);
        fixture.advance_time(DAY);
        let mut unused_users = UnusedUsers::default();
        run_scan(&fixture, &mut unused_users);
        let (found, reads) = run_scan(&fixture, &mut unused_users);
        assert_eq!((found.due.len(), found.users.total), (1, usize::from(user_count) + 2));
        reads
    };
    assert_eq!(count_reads(5), count_reads(50));
}

#[test]
fn single_action_exempts_a_user() {
    let fixture =
        new_fixture(SettingsPatch { end_grace_days: Some(7), removal_days: Some(23), ..SettingsPatch::default() });
    set_account_end(&fixture, MIRA, NOW_MS - 1);
    run_job(&fixture);
    fixture.advance_time(DAY * 7);
    run_job(&fixture);
    assert_eq!(status(&fixture, MIRA), Some(UserStatus::Suspended));
    let realm = realm_row(&fixture);
    let subject = LifecycleSubject::User(MIRA);
    fixture.run_operation(|tx| exempt(tx, &realm, &subject, &job_caller()));
    fixture.advance_time(DAY * 99);
    assert!(run_job(&fixture).is_empty());
    assert_eq!(status(&fixture, MIRA), Some(UserStatus::Active));
    let labels = find_user(&fixture, MIRA).unwrap().labels;
    assert_eq!(labels, [Label { name: "lifecycle.ignore".into(), ..Label::default() }]);

    update_settings(&fixture, SettingsPatch { end_grace_days: Some(0), ..SettingsPatch::default() });
    let realm = realm_row(&fixture);
    assert_eq!(
        fixture.memory_store.run(|tx| exempt(tx, &realm, &subject, &job_caller())).unwrap(),
        Err(ExemptError::EndTimePassed)
    );
}

#[test]
fn last_administrator_does_not_expire() {
    let fixture = new_fixture(SettingsPatch { unused_account_days: Some(100), ..SettingsPatch::default() });
    fixture.run_operation(|tx| user::grant_authority(tx, &vo(), MIRA, Authority::Administrator, &job_caller()));
    fixture.run_operation(|tx| user::delete(tx, &vo(), BERT, &job_caller()));
    fixture.advance_time(DAY * 100);
    assert_eq!(run_job(&fixture), ["mira@example.org account-unused"]);
    fixture.advance_time(DAY * 14);
    let realm = realm_row(&fixture);
    let due_actions =
        fixture.memory_store.with_view(|view| scan_users(view, &realm, None, 100, &job_caller())).unwrap().due;
    let [due_action] = due_actions.as_slice() else { panic!("{due_actions:?}") };
    let is_applied =
        fixture.memory_store.run(|tx| apply_action(tx, &realm, due_action, [9; 10], &job_caller())).unwrap();
    assert_eq!(
        (is_applied, status(&fixture, MIRA)),
        (Err(LifecycleActionError::LastAdministrator), Some(UserStatus::Active))
    );
}

#[test]
fn contacts_of_an_unused_client_are_warned_and_a_use_keeps_it() {
    let fixture = new_fixture(SettingsPatch {
        unused_client_days: Some(100),
        removal_days: Some(30),
        ..SettingsPatch::default()
    });
    for (id, contacts) in [("portal", vec!["ops@example.org".to_owned()]), ("orphan", vec![])] {
        let fields = ClientPatch {
            client_name: Some(id.to_owned()),
            grant_types: Some(vec!["client_credentials".to_owned()]),
            contacts: Some(contacts),
            ..ClientPatch::default()
        };
        fixture.insert_client(
            "vo",
            &NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false },
        );
    }
    let is_active = |id: &str| {
        fixture.read_as_system(|reader| reader.client(&ClientId::parse(id).unwrap())).map(|client| client.row.active)
    };
    fixture.advance_time(DAY * 100);
    assert_eq!(run_job(&fixture), ["ops@example.org client-unused"], "the other client has no contact");
    let realm = realm_row(&fixture);
    fixture.run_operation(|tx| {
        exempt(tx, &realm, &LifecycleSubject::Client(ClientId::parse("portal").unwrap()), &job_caller())
    });
    fixture.advance_time(DAY * 20);
    assert!(run_job(&fixture).is_empty());
    fixture.advance_time(DAY * 80);
    assert_eq!(run_job(&fixture), ["ops@example.org client-unused"]);
    fixture.advance_time(DAY * 14);
    assert_eq!(run_job(&fixture), ["ops@example.org client-ended"]);
    assert_eq!(is_active("portal"), Some(false));
    fixture.advance_time(DAY * 30);
    assert!(run_job(&fixture).is_empty());
    assert_eq!((is_active("portal"), is_active("orphan")), (None, Some(true)));
}

#[test]
fn administrators_are_asked_weekly_until_nothing_awaits_approval() {
    let fixture = new_fixture(SettingsPatch::default());
    fixture.insert_anna();
    fixture.run_operation(|tx| user::grant_authority(tx, &vo(), ANNA, Authority::Administrator, &job_caller()));
    let realm = realm_row(&fixture);
    let large_tally = ExpiryTally { total: 1_000, affected: 300 };
    let queue_request = || {
        fixture
            .memory_store
            .run(|tx| request_approval(tx, &realm, large_tally, ExpiryTally::default(), [3; 10], &job_caller()))
            .unwrap();
    };
    queue_request();
    queue_request();
    assert_eq!(email_summaries(&fixture), ["anna@example.org ends-waiting"]);
    let is_awaiting_approval = || {
        fixture
            .memory_store
            .with_view(|view| last_use::get(view, &vo(), TimestampKey::ApprovalRequested))
            .unwrap()
            .is_some()
    };
    assert!(is_awaiting_approval());
    fixture.memory_store.run(|tx| clear_approval_request(tx, &realm, &job_caller())).unwrap();
    assert!(!is_awaiting_approval());
}

#[test]
fn approval_request_to_many_administrators_fits_into_a_transaction() {
    let fixture = new_fixture(SettingsPatch::default());
    for number in 1..=100 {
        let id = UserId([number; 16]);
        fixture.insert_user(id, &format!("admin{number}"), "", None);
        fixture.run_operation(|tx| user::grant_authority(tx, &vo(), id, Authority::Administrator, &job_caller()));
    }
    let (realm, tally) = (realm_row(&fixture), ExpiryTally { total: 1_000, affected: 300 });
    // The second request replaces the emails of the first, which are still queued.
    for _ in 0..2 {
        fixture.advance_time(DAY * 7);
        fixture.memory_store.run(|tx| request_approval(tx, &realm, tally, tally, [3; 10], &job_caller())).unwrap();
        // Jobs also write a few records for each recipient.
        let mutations = fixture.memory_store.last_entry_size().mutations;
        assert!((300..700).contains(&mutations), "{mutations}");
    }
}

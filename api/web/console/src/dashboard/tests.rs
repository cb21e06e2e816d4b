use std::time::Duration;

use raft_store_core::{DAY, DAY_MS, Read as _, Timestamp};
use woad_enrolment::{account_expiry, group_request};
use woad_identity::authentication::session::{self, Amr, SessionParams};
use woad_identity::authentication::signin::{self, NewSession, PasswordProof, SignInProgress};
use woad_identity::clients::client;
use woad_identity::events::stats::{self, UsageCounter, UsageCounts, WINDOW_DAYS};
use woad_identity::lifecycle::last_use::{self, TimestampKey};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::realms::realm;
use woad_identity::realms::realm::{RealmPatch, SettingsPatch};
use woad_identity::users::admin_role::{self, Role};
use woad_identity::users::group::{self, NewGroup};
use woad_identity::users::user;
use woad_identity::{Caller, GroupId, RequestId, UserId};
use woad_test_realm::NOW_MS;

use crate::testing::{BEN, Browser, ConsoleFixture, MIRA, PageExt, vo};

const CLEO: UserId = UserId([0xc1; 16]);

/// Returns Ada's browser, in which the checklist is hidden.
async fn hide_checklist(fixture: &ConsoleFixture) -> Browser<'_> {
    let ada = fixture.browser("ada");
    assert_eq!(ada.open_and_submit("/overview", &[("checklist", "hide")]).await.status, 303);
    ada
}

#[tokio::test]
async fn dashboard_without_tasks_has_no_list() {
    let fixture = ConsoleFixture::new();
    let page = hide_checklist(&fixture).await.get("/overview").await;
    assert!(page.contains_text("Nothing needs attention") && page.contains_text("Recent activity"), "{}", page.text);
    assert!(!page.contains_text("id=\"need-") && !page.contains_text("class=\"chart\""), "{}", page.text);
}

#[tokio::test]
async fn checklist_follows_the_realm_until_it_is_hidden_or_established() {
    const TITLE: &str = "Set up your realm";
    let fixture = ConsoleFixture::new();
    let ada = hide_checklist(&fixture).await;
    assert!(!ada.get("/overview").await.contains_text(TITLE));
    ada.open_and_submit("/overview", &[("checklist", "show")]).await;
    let page = ada.get("/overview").await;
    assert!(page.contains_text("1 of 7 done") && !page.contains_text("Nothing needs"), "{}", page.text);
    assert_eq!(woad_test_realm::accessible_names::find_ambiguous_names(&page.text), Vec::<String>::new());
    fixture.insert_robot_client();
    assert!(ada.get("/overview").await.contains_text("2 of 7 done"));
    fixture.run_operation(|tx| admin_role::grant_permanently(tx, &vo(), Role::Auditor, MIRA, &Caller::system()));
    let page = fixture.browser("mira").get("/overview").await;
    assert!(![TITLE, "Invite users", "Add application"].iter().any(|text| page.contains_text(text)), "{}", page.text);
    for number in 1..=7 {
        fixture.create_user(&format!("user{number}"), UserId([number; 16]));
    }
    assert!(!ada.get("/overview").await.contains_text(TITLE));
}

#[tokio::test]
async fn user_tiles_follow_new_users() {
    let fixture = ConsoleFixture::new();
    fixture.advance_time(DAY * 31);
    let ada = hide_checklist(&fixture).await;
    fixture.create_user("cleo", CLEO);
    let page = ada.get("/overview").await;
    for text in ["\"figure\">4<", "1 new in 30 days", "0 users have a second factor"] {
        assert!(page.contains_text(text), "{text}: {}", page.text);
    }
}

/// Makes Ben request to join a group, and sets his account to expire in a week.
fn add_pending_tasks(fixture: &ConsoleFixture) {
    let atlas = GroupId([1; 16]);
    let system = Caller::system();
    let new = NewGroup { id: atlas, name: "atlas".into(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &system));
    fixture.run_operation(|tx| user::set_end_time(tx, &vo(), BEN, Some(NOW_MS + 7 * DAY_MS), &system));
    let token = fixture.sign_in_user("ben");
    let session =
        fixture.memory_store.with_view(|view| session::validate(view, &vo(), &token.hash())).unwrap().unwrap();
    let ben = Caller::session(&session, None, "r1");
    fixture.run_operation(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        group_request::create_request(tx, &realm, atlas, "I analyse its data", RequestId([1; 16]), &ben)
    });
    fixture.commit(|tx| last_use::record(tx, &vo(), TimestampKey::ApprovalRequested).unwrap());
}

#[tokio::test]
async fn each_role_sees_what_it_can_act_on() {
    let fixture = ConsoleFixture::new();
    add_pending_tasks(&fixture);
    fixture.advance_time(DAY * 3);
    fixture.create_user("cleo", CLEO);
    for (role, user) in [(Role::UserAdministrator, MIRA), (Role::ClientAdministrator, CLEO)] {
        fixture.run_operation(|tx| admin_role::grant_permanently(tx, &vo(), role, user, &Caller::system()));
    }
    let request = "1 group request is waiting";
    let account = "1 account expires within two weeks";
    let run = "Many accounts or applications are about to expire";
    for (name, reader) in [("ada", &[request, run, account][..]), ("mira", &[request, account]), ("cleo", &[])] {
        let page = fixture.browser(name).get("/overview").await;
        assert_eq!(page.text.matches("id=\"need-").count(), reader.len(), "{name}: {}", page.text);
        for message in [request, run, account] {
            assert_eq!(page.contains_text(message), reader.contains(&message), "{name}: {message}");
        }
    }
    assert!(fixture.browser("ada").get("/overview").await.contains_text("Waiting for 3 days."));
    assert!(
        fixture.browser("ada").get("/people?only=ending").await.contains_text("1 user, expiring"),
        "the linked list shows the user"
    );
    assert_eq!(fixture.browser("ben").get("/overview").await.status, 403, "a user without a role is denied");
}

/// Records the counts of one node for a past day.
fn record_usage(fixture: &ConsoleFixture, node: u64, days_ago: u64, sign_ins: u64, tokens: u64) {
    let mut counted = UsageCounts { sign_ins, tokens, failed_sign_ins: 1, ..UsageCounts::default() };
    // Each sign-in is by a user who had not signed in for a long time.
    counted.users[WINDOW_DAYS - 1] = sign_ins;
    let day = stats::day_number(Timestamp(NOW_MS - days_ago * DAY_MS));
    fixture.memory_store.run(|tx| stats::write_counts(tx, node, day, &[(vo(), counted.clone())])).unwrap();
}

#[tokio::test]
async fn stats_of_two_nodes_are_summed_and_compared_with_previous_period() {
    let fixture = ConsoleFixture::new();
    for (node, days_ago, sign_ins, tokens) in [(1, 1, 3, 1_000), (2, 1, 4, 200), (2, 3, 2, 34)] {
        record_usage(&fixture, node, days_ago, sign_ins, tokens);
    }
    let ada = hide_checklist(&fixture).await;
    let page = ada.get("/overview").await;
    for text in [">9 in the last 30 days<", ">1,234 in the last 30 days<", ">25%<", "Highest on 14 Jan", "bar second"] {
        assert!(page.contains_text(text), "{text}: {}", page.text);
    }
    record_usage(&fixture, 1, 59, 18, 1_234);
    let page = ada.get("/overview").await;
    assert!(
        page.contains_text("30 days, 50% fewer than before") && page.contains_text("about as many as before"),
        "{}",
        page.text
    );
}

#[tokio::test]
async fn today_counts_and_a_day_leaves_the_period_after_thirty_days() {
    let fixture = ConsoleFixture::new();
    let midnight = Timestamp(NOW_MS - NOW_MS % DAY_MS);
    let before = Timestamp(midnight.0 - 1_000);
    assert_eq!(stats::day_number(before) + 1, stats::day_number(midnight));
    assert_eq!(stats::flush_delay(before), Duration::from_secs(1), "a node writes at the end of the day");
    assert_eq!(stats::flush_delay(midnight), Duration::from_secs(300));
    record_usage(&fixture, 1, 0, 5, 5);
    record_usage(&fixture, 1, 29, 2, 2);
    assert!(fixture.browser("ada").get("/overview").await.contains_text(">7 in the last 30 days"));
    fixture.advance_time(Duration::from_millis(DAY_MS - NOW_MS % DAY_MS));
    assert!(fixture.browser("ada").get("/overview").await.contains_text(">5 in the last 30 days"));
}

/// Signs a user in, as the login page does.
fn sign_in(fixture: &ConsoleFixture, stats: &UsageCounter, name: &str) {
    let anonymous = Caller::anonymous(None, "r1");
    let random = [fixture.revision().0.to_be_bytes(); 4].concat();
    let attempt = fixture.run_operation(|tx| signin::begin(tx, &vo(), name, None, &anonymous));
    let hash = OpaqueToken::from_random(&random.try_into().unwrap()).hash();
    let amr = vec![Amr::Password];
    let seed = SessionParams { hash, amr, ip: None, user_agent: String::new() };
    let new = NewSession {
        params: seed,
        previous_session: None,
        new_device_id: [0; 16],
        client: None,
        return_to: String::new(),
    };
    let proof = PasswordProof { verified: true, rehash: None };
    let result = fixture.run_operation(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        signin::complete(tx, &realm, &attempt, &proof, &new, &anonymous)
    });
    let SignInProgress::SignedIn(signed_in) = result else { panic!("{result:?}") };
    stats.record_login(&vo(), &signed_in);
}

#[tokio::test]
async fn user_who_signs_in_on_several_days_is_counted_once() {
    let fixture = ConsoleFixture::new();
    let stats = UsageCounter::default();
    for names in [&["mira", "ben", "mira"][..], &["mira"], &["ben", "mira"]] {
        for name in names {
            sign_in(&fixture, &stats, name);
        }
        let day = stats::day_number(fixture.memory_store.with_view(|view| Ok(view.now())).unwrap());
        let counted = stats.drain();
        fixture.memory_store.run(|tx| stats::write_counts(tx, 1, day, &counted)).unwrap();
        fixture.advance_time(Duration::from_millis(DAY_MS));
    }
    let usage = fixture
        .memory_store
        .with_view(|view| stats::load_usage(view, &vo(), &UsageCounts::default(), &Caller::system()))
        .unwrap();
    let sign_ins = usage.sign_ins.unwrap();
    let users = usage.users.unwrap();
    assert_eq!((sign_ins.total, &sign_ins.days[stats::CHART_DAYS - 4..]), (6, &[3, 1, 2, 0][..]));
    assert_eq!((users.total, &users.days[WINDOW_DAYS - 4..]), (2, &[2, 1, 2, 0][..]));
    assert_eq!(users.previous_total, None, "there is no earlier count");
}

/// Expires the accounts of Mira and Ben, so that they are due for suspension today.
fn expire_accounts(fixture: &ConsoleFixture) {
    let system = Caller::system();
    let settings = SettingsPatch { end_grace_days: Some(7), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &system));
    for user in [MIRA, BEN] {
        fixture.run_operation(|tx| user::set_end_time(tx, &vo(), user, Some(NOW_MS + DAY_MS), &system));
    }
    fixture.advance_time(Duration::from_millis(2 * DAY_MS));
    let due_entries = fixture.memory_store.with_view(|view| {
        let realm = realm::get(view, &vo())?.unwrap();
        Ok(account_expiry::scan_users(view, &realm, None, 99, &system)?.due)
    });
    for (number, due_entry) in (0..).zip(&due_entries.unwrap()) {
        fixture.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            account_expiry::apply_action(tx, &realm, due_entry, [number; 10], &system)
        });
    }
    fixture.advance_time(Duration::from_millis(7 * DAY_MS));
    fixture.commit(|tx| last_use::record(tx, &vo(), TimestampKey::ApprovalRequested).unwrap());
}

/// Guards against an approval of "all" that covers more entries than the administrator saw.
#[tokio::test]
async fn approval_covers_only_the_expiries_shown() {
    let fixture = ConsoleFixture::new();
    assert!(fixture.browser("ada").get("/overview/ends").await.contains_text("No expiries await approval"));
    expire_accounts(&fixture);
    let ada = fixture.browser("ada");
    let first = ada.get("/overview/ends").await;
    assert!(first.contains_text("2 accounts and applications are about to expire"), "{}", first.text);
    let keep_response = ada.submit_form("/overview/ends", &first, &[("keep", &format!("account/{MIRA}"))]).await;
    let keep_response = ada.get(keep_response.headers["location"].to_str().unwrap()).await;
    assert!(
        keep_response.contains_text("mira stays.")
            && !keep_response.contains_text("Keep mira")
            && keep_response.contains_text("Keep ben"),
        "{}",
        keep_response.text
    );
    let again = ada.submit_form("/overview/ends", &first, &[]).await;
    assert!(again.contains_text("The list has changed meanwhile."), "{}", again.text);
    let approved = ada.submit_form("/overview/ends", &again, &[]).await;
    let overview = ada.get(approved.headers["location"].to_str().unwrap()).await;
    assert!(overview.contains_text("One account or application ends now."), "{}", overview.text);
    assert!(ada.get("/overview/ends").await.contains_text("No expiries await approval"));
}

#[tokio::test]
async fn secret_rotation_is_a_task_until_the_old_secret_expires() {
    let fixture = ConsoleFixture::new();
    fixture.insert_robot_client();
    let id = fixture.read_as_system(|reader| reader.clients(None, 1)).remove(0).key.1;
    let (secret, system) = (client::ClientSecret::from_random(&[1; 64]), Caller::system());
    let has_task = async |name: &str| fixture.browser(name).get("/overview").await.contains_text("Finish rotation");
    assert!(!has_task("ada").await);
    fixture.run_operation(|tx| client::rotate_secret_with_overlap(tx, &vo(), &id, &secret, 3600, &system));
    fixture.run_operation(|tx| admin_role::grant_permanently(tx, &vo(), Role::Auditor, MIRA, &system));
    assert!(has_task("ada").await && !has_task("mira").await);
    fixture.advance_time(DAY);
    assert!(!has_task("ada").await);
}

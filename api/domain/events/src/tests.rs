//! Tests for the events that subscriptions receive, and for the handling of delivery failures.

use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{DAY_MS, Tx, TxDecision};
use serde_json::{Value, json};
use woad_identity::UserId;
use woad_identity::authentication::password;
use woad_identity::authentication::session;
use woad_identity::events::outbox;
use woad_identity::events::schedule::ScheduleCursor;
use woad_identity::events::subscription::{Subscription, Subscriptions};
use woad_identity::lifecycle::erasure;
use woad_identity::tokens::keys::KeyCache;
use woad_identity::users::admin_role::Role;
use woad_identity::users::admin_role::RoleHolder::{Group, User};
use woad_identity::users::{group, user};
use woad_test_realm::cheap_password_hash;

use super::scim::{DesiredScimUser, ProvisioningOutcome, ReconcileCursor};
use super::*;
use crate::testing::{BEN, DENIED, Fixture, MIRA, assert_rejected, hour, role_name, root, vo};
use woad_authorization::role;

const URL: &str = "https://crm.example/hook";

impl Fixture {
    fn run_schedule(&self, mut cursor: ScheduleCursor) -> ScheduleCursor {
        while self.memory_store.with_view(|view| cursor.has_work(view, &vo())).unwrap() {
            cursor = self.memory_store.run(|tx| cursor.step(tx, &vo(), &root())).unwrap();
        }
        cursor
    }

    fn set_subscription(&self, fields: &Value) -> Result<bool, String> {
        let fields = serde_json::from_value(fields.clone()).unwrap();
        self.run(|tx| set(tx, &vo(), "crm", &fields, &[5; 32], &root())).map(|key| key.is_some())
    }

    fn target(&self) -> Option<DeliveryTarget> {
        self.memory_store.with_view(|view| DeliveryTarget::load(view, &(vo(), "crm".to_owned()))).unwrap()
    }

    fn subscription_view(&self) -> SubscriptionView {
        self.read(|view| list(view, &vo(), &root())).unwrap().remove(0)
    }

    fn record_attempt(&self, target: &DeliveryTarget, attempt: &DeliveryAttempt) -> bool {
        self.memory_store.run(|tx| record_attempt(tx, target, attempt, [1; 10], &root())).unwrap()
    }

    /// Delivers all pending events and returns their bodies.
    fn deliver(&self) -> Vec<String> {
        let target = self.target().unwrap();
        let mut attempt = DeliveryAttempt::start(&target);
        let mut bodies = Vec::new();
        for event in self.memory_store.with_view(|view| target.read_events(view)).unwrap() {
            let message = self
                .memory_store
                .with_view(|view| target.build_message(view, &KeyCache::new(), &event))
                .unwrap()
                .unwrap();
            bodies.extend(message.map(|message| message.body));
            attempt.position = event.resume_after;
        }
        assert!(self.record_attempt(&target, &attempt));
        bodies
    }

    /// Runs a full reconciliation and returns what it sends to the SCIM target.
    fn provision(&self) -> Vec<(UserId, &'static str)> {
        let target = self.target().unwrap();
        let mut cursor = Some(ReconcileCursor::default());
        let mut sent = Vec::new();
        let force = false;
        while let Some(current_cursor) = cursor {
            let (users, next) = self.memory_store.with_view(|view| target.next_users(view, current_cursor)).unwrap();
            for user in users {
                let Some(task) = self.memory_store.with_view(|view| target.plan_task(view, user, force)).unwrap()
                else {
                    continue;
                };
                let (state, outcome) = match task.desired {
                    DesiredScimUser::Active(_) => ("active", ProvisioningOutcome::Accepted("1".into())),
                    DesiredScimUser::Inactive => ("off", ProvisioningOutcome::Accepted("1".into())),
                    DesiredScimUser::Deleted => ("gone", ProvisioningOutcome::Absent),
                };
                self.memory_store.run(|tx| target.record_outcome(tx, &task, &outcome)).unwrap();
                sent.push((user, state));
            }
            cursor = next;
        }
        sent
    }
}

fn event_types(bodies: &[String]) -> Vec<Value> {
    bodies.iter().map(|body| serde_json::from_str::<Value>(body).unwrap()["type"].take()).collect()
}

#[test]
fn subscription_failing_for_four_days_is_disabled_and_later_receives_all_events() {
    let fixture = Fixture::new();
    assert_eq!(fixture.set_subscription(&json!({ "url": URL, "events": ["user."] })), Ok(true));
    let start = fixture.subscription_view().position;
    fixture.set_user_active(MIRA, false);
    let mut attempts = 0;
    let mut waited = 0;
    while let Some(target) = fixture.target() {
        fixture.record_attempt(
            &target,
            &DeliveryAttempt { failure: Some("503: down".into()), ..DeliveryAttempt::start(&target) },
        );
        assert!(fixture.target().is_none(), "delivery pauses after a failure");
        let pause = fixture.subscription_view().next_ms.map_or(0, |next| next - woad_test_realm::NOW_MS - waited);
        fixture.advance_time(Duration::from_millis(pause));
        attempts += 1;
        waited += pause;
    }
    assert!((100..120).contains(&attempts) && waited >= 4 * DAY_MS, "{attempts} in {waited} ms");
    assert_eq!(
        (fixture.subscription_view().state, fixture.subscription_view().last_error.unwrap().as_str()),
        ("off", "503: down")
    );
    let emails = fixture.memory_store.with_view(|view| view.scan::<outbox::Outbox>(&vo(), None, 9)).unwrap();
    assert_eq!(emails.len(), 2, "one email per administrator");

    fixture.set_user_active(MIRA, true);
    for after in [None, Some(start)] {
        fixture
            .run(|tx| enable(tx, &vo(), "crm", EnableSubscriptionRequest { after, reconcile: false }, &root()))
            .unwrap();
        assert_eq!(event_types(&fixture.deliver()), ["user.suspend", "user.restore"]);
    }
}

#[test]
fn a_late_attempt_does_not_undo_what_an_administrator_did() {
    let fixture = Fixture::new();
    fixture.set_subscription(&json!({ "url": URL })).unwrap();
    let target = fixture.target().unwrap();
    fixture.run(|tx| disable(tx, &vo(), "crm", &root())).unwrap();
    assert!(!fixture.record_attempt(&target, &DeliveryAttempt { delivered: 1, ..DeliveryAttempt::start(&target) }));
    assert_eq!(fixture.subscription_view().state, "off");
}

#[test]
fn events_contain_ids_but_no_names_or_secrets() {
    let fixture = Fixture::new();
    fixture.set_subscription(&json!({ "url": URL })).unwrap();
    let zoe = UserId([9; 16]);
    fixture.insert_user(zoe, "zoe", "Zoë", Some(&cheap_password_hash()));
    fixture.join(zoe, fixture.create_group(1, "secret-project", None));
    fixture.sign_in_user("zoe");
    fixture.run_operation(|tx| user::delete(tx, &vo(), zoe, &root()));
    let bodies = fixture.deliver().concat();
    assert!(bodies.matches(&zoe.to_string()).count() >= 4, "{bodies}");
    assert!(
        ["zoe", "Zo", "secret-project", "argon", "root", "crm.example"].iter().all(|word| !bodies.contains(word)),
        "{bodies}"
    );
}

#[test]
fn shared_signals_report_credential_and_session_events() {
    let fixture = Fixture::new();
    assert_rejected(fixture.set_subscription(&json!({ "kind": "ssf", "url": URL })), "audience");
    fixture.set_subscription(&json!({ "kind": "ssf", "url": URL, "application": "wiki", "secret": "t0ken" })).unwrap();
    assert_rejected(
        fixture.set_subscription(&json!({ "kind": "ssf", "url": "https://other.example/", "application": "wiki" })),
        "specify the token again",
    );
    fixture.create_group(1, "cms", None);
    let session = fixture.sign_in_user("mira").hash();
    fixture.run_operation(|tx| session::sign_out(tx, &vo(), &session, &root()));
    fixture.run_operation(|tx| password::remove(tx, &vo(), MIRA, &root()));
    fixture.run_operation(|tx| user::suspend(tx, &vo(), MIRA, &root()));
    let decode_part = |token: &str, index| -> Value {
        serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(index).unwrap()).unwrap()).unwrap()
    };
    let tokens = fixture.deliver();
    assert_eq!(tokens.len(), 2, "a client that gets no sid cannot act on a sign-out");
    for (token, kind) in tokens.iter().zip(["credential-change", "session-revoked"]) {
        let claims = decode_part(token, 1);
        assert_eq!(decode_part(token, 0)["typ"], "secevent+jwt");
        assert_eq!((&claims["aud"], &claims["sub_id"]["sub"]), (&json!("wiki"), &json!(MIRA.to_string())));
        let event = &claims["events"][format!("https://schemas.openid.net/secevent/caep/event-type/{kind}")];
        assert_eq!(event["initiating_entity"], "admin");
        assert!(event["reason_admin"]["en"].is_string(), "{event}");
    }
}

#[test]
fn only_assigned_users_are_provisioned_and_leavers_are_deactivated() {
    let fixture = Fixture::new();
    let group = fixture.create_group(1, "cms", None);
    fixture.set_subscription(&json!({ "kind": "scim", "url": URL })).unwrap();
    assert_eq!(fixture.provision(), []);
    fixture.set_subscription(&json!({ "kind": "scim", "url": URL, "application": "wiki", "groups": ["cms"] })).unwrap();
    assert_eq!(fixture.provision(), []);
    fixture.define_role("wiki/editor", &[]);
    fixture.grant_role("wiki/editor", User(BEN));
    fixture.join(MIRA, group);
    assert_eq!(fixture.provision(), [(MIRA, "active"), (BEN, "active")]);
    assert_eq!(fixture.provision(), []);
    fixture.run_operation(|tx| group::remove_member(tx, &vo(), MIRA, group, &root()));
    fixture.run_operation(|tx| user::delete(tx, &vo(), BEN, &root()));
    assert_eq!(fixture.provision(), [(MIRA, "off"), (BEN, "gone")]);
}

#[test]
fn a_user_whose_deactivation_may_have_arrived_is_sent_again_when_resumed() {
    let fixture = Fixture::new();
    fixture.join(MIRA, fixture.create_group(1, "cms", None));
    fixture.set_subscription(&json!({ "kind": "scim", "url": URL, "groups": ["cms"] })).unwrap();
    assert_eq!(fixture.provision(), [(MIRA, "active")]);
    fixture.run_operation(|tx| user::suspend(tx, &vo(), MIRA, &root()));
    let target = fixture.target().unwrap();
    let force = false;
    let task = fixture.memory_store.with_view(|view| target.plan_task(view, MIRA, force)).unwrap().unwrap();
    // The leader exits before it can record the outcome.
    fixture.memory_store.run(|tx| target.record_outcome(tx, &task, &ProvisioningOutcome::Started)).unwrap();
    fixture.run_operation(|tx| user::resume(tx, &vo(), MIRA, &root()));
    assert_eq!(fixture.provision(), [(MIRA, "active")]);
}

#[test]
fn target_is_stale_once_its_position_or_subscription_has_changed() {
    let fixture = Fixture::new();
    let is_current = |target: &DeliveryTarget| fixture.memory_store.with_view(|view| target.is_current(view)).unwrap();
    fixture.set_subscription(&json!({ "url": URL })).unwrap();
    fixture.create_group(1, "cms", None);
    let target = fixture.target().unwrap();
    assert!(is_current(&target));
    fixture.deliver();
    assert!(!is_current(&target));
    let target = fixture.target().unwrap();
    fixture.set_subscription(&json!({ "url": "https://elsewhere.example/hook" })).unwrap();
    assert!(!is_current(&target));
}

#[test]
fn subscriptions_require_an_administrator_and_https() {
    let fixture = Fixture::new();
    let fields = SetSubscriptionRequest { url: URL.into(), ..SetSubscriptionRequest::default() };
    let helen = fixture.caller("helen");
    assert_rejected(fixture.run(|tx| set(tx, &vo(), "crm", &fields, &[5; 32], &helen)), DENIED);
    assert_rejected(fixture.set_subscription(&json!({ "url": "http://crm.example/" })), "https");
    assert_rejected(fixture.set_subscription(&json!({ "url": URL, "events": ["user.craete"] })), "events");
    assert_rejected(fixture.set_subscription(&json!({ "url": URL, "secret": "short" })), "24 to 64 bytes");
}

#[test]
fn after_a_restore_a_scim_target_deactivates_users_who_were_created_since() {
    let last = Fixture::new();
    let staff = last.create_group(1, "staff", None);
    last.set_subscription(&json!({ "kind": "scim", "url": URL, "groups": ["staff"] })).unwrap();
    let restore_point_state = last.restore_point();
    let eve = last.create_users(1)[0];
    for member in [eve, MIRA] {
        last.join(member, staff);
    }
    assert_eq!(last.provision().len(), 2);

    let new = restore_point_state.restore(&last);
    new.run(|tx| enable(tx, &vo(), "crm", EnableSubscriptionRequest::default(), &root())).unwrap();
    assert_eq!(new.provision(), [(eve, "off"), (MIRA, "off")]);
    assert_eq!(new.provision(), [], "the account is not deleted later either");
}

#[test]
fn every_webhook_is_notified_of_a_restore() {
    let last = Fixture::new();
    last.set_subscription(&json!({ "url": URL, "events": ["user."] })).unwrap();
    let new = last.restore_point().restore(&last);
    new.run(|tx| enable(tx, &vo(), "crm", EnableSubscriptionRequest::default(), &root())).unwrap();
    let bodies = new.deliver();
    assert_eq!(event_types(&bodies), ["realm.restore"]);
    assert!(bodies[0].contains("\"point_ms\":"), "{bodies:?}");
}

#[test]
fn erasure_is_delivered_as_a_deletion_with_the_id_that_the_subscriber_knows() {
    for fields in
        [json!({ "url": URL, "events": ["user."] }), json!({ "kind": "ssf", "url": URL, "application": "wiki" })]
    {
        let fixture = Fixture::new();
        let pseudonym = UserId([77; 16]);
        fixture.set_subscription(&fields).unwrap();
        fixture.run_operation(|tx| erasure::erase(tx, &vo(), MIRA, pseudonym, &root()));
        let events = fixture
            .memory_store
            .with_view(|view| DeliveryTarget::load(view, &(vo(), "crm".to_owned()))?.unwrap().read_events(view))
            .unwrap();
        let [.., deletion, erasure] = &events[..] else { panic!("{events:?}") };
        assert!(
            deletion.resume_after < erasure.position,
            "a failure between the deletion and the erasure must not skip the erasure"
        );
        let mut bodies = fixture.deliver();
        if fields["kind"] == "ssf" {
            bodies[0] = String::from_utf8(BASE64_URL_SAFE_NO_PAD.decode(bodies[0].split('.').nth(1).unwrap()).unwrap())
                .unwrap();
        } else {
            assert_eq!(event_types(&bodies), ["user.delete", "user.erase"]);
        }
        assert!(bodies[0].contains(&MIRA.to_string()), "{bodies:?}");
        fixture.advance_time(Duration::from_hours(14 * 24));
        assert_eq!(
            fixture.memory_store.with_view(|view| erasure::load_original_id(view, &vo(), pseudonym)).unwrap(),
            None
        );
    }
}

#[test]
fn joining_lists_the_parent_groups_and_each_end_time_has_one_event() {
    let fixture = Fixture::new();
    let lab = fixture.create_group(1, "lab", None);
    let sub = fixture.create_group(2, "sub", Some(1));
    let expires_ms = woad_test_realm::NOW_MS + 60_000;
    let join = |user, group, expires_ms| {
        let period = Some(group::MembershipPeriod { starts_ms: 0, expires_ms });
        let provenance = user::Provenance::Administrator;
        fixture.run_operation(|tx| group::add_member(tx, &vo(), user, group, period, provenance, &root()));
    };
    fixture.run_operation(|tx| user::set_end_time(tx, &vo(), BEN, Some(expires_ms), &root()));
    fixture.set_subscription(&json!({ "url": URL, "events": ["user.", "group."] })).unwrap();
    let cursor = fixture.run_schedule(ScheduleCursor::default());
    join(MIRA, sub, expires_ms);
    let joined: Value = serde_json::from_str(&fixture.deliver()[0]).unwrap();
    assert_eq!(joined["data"]["joined"], json!([sub.to_string(), lab.to_string()]));
    // More end times than fit in one transaction. One is extended, and one is removed.
    let members = fixture.create_users(60);
    for user in &members {
        join(*user, sub, expires_ms);
    }
    let cursor = fixture.run_schedule(cursor);
    join(members[0], lab, 0);
    fixture.run_operation(|tx| group::remove_member(tx, &vo(), members[1], lab, &root()));
    fixture.run_schedule(cursor);
    let deliver_all = || event_types(&(0..4).flat_map(|_| fixture.deliver()).collect::<Vec<_>>());
    assert!(!deliver_all().iter().any(|kind| kind.as_str().unwrap().contains("expire")));
    fixture.advance_time(Duration::from_mins(1));
    // Each new leader starts without a cursor.
    for expected in [[1, 2 * 61 - 3], [0, 0]] {
        fixture.run_schedule(ScheduleCursor::default());
        let sent = deliver_all();
        assert_eq!(
            ["user.expire", "group.expire_member"].map(|name| sent.iter().filter(|kind| *kind == name).count()),
            expected
        );
    }
}

#[test]
fn roles_and_memberships_that_start_or_end_by_the_clock_have_one_event() {
    for is_new_leader in [false, true] {
        let fixture = Fixture::new();
        fixture.set_subscription(&json!({ "url": URL, "events": ["user.", "group."] })).unwrap();
        let lab = fixture.create_group(1, "lab", None);
        let period = group::MembershipPeriod { starts_ms: hour(1), expires_ms: hour(2) };
        let cursor = fixture.run_schedule(ScheduleCursor::default());
        fixture.run_operation(|tx| {
            group::add_member(tx, &vo(), MIRA, lab, Some(period), user::Provenance::Administrator, &root())
        });
        for holder in [User(BEN), Group(lab)] {
            fixture.run_operation(|tx| {
                woad_identity::users::admin_role::grant(tx, &vo(), Role::Auditor, holder, Some(hour(2)), &root())
            });
            for name in ["wiki/editor", "wiki/revoked", "wiki/deleted"] {
                fixture.define_role(name, &[]);
                fixture.run(|tx| role::grant(tx, &vo(), &role_name(name), holder, period, &root())).unwrap();
            }
        }
        let cursor = fixture.run_schedule(if is_new_leader { ScheduleCursor::default() } else { cursor });
        for holder in [User(BEN), Group(lab)] {
            fixture.run(|tx| role::revoke(tx, &vo(), &role_name("wiki/revoked"), holder, &root())).unwrap();
        }
        fixture.run(|tx| role::delete(tx, &vo(), &role_name("wiki/deleted"), &root())).unwrap();
        fixture.define_role("wiki/deleted", &[]);
        let cursor = fixture.run_schedule(cursor);
        fixture.deliver();
        let events_after_an_hour = || {
            fixture.advance_time(Duration::from_hours(1));
            fixture.run_schedule(cursor);
            let bodies = fixture.deliver().into_iter().map(|body| serde_json::from_str::<Value>(&body).unwrap());
            bodies.map(|body| json!([body["type"], body["data"]["role"]])).collect::<Value>()
        };
        assert_eq!(
            events_after_an_hour(),
            json!([
                ["group.start_member", null],
                ["user.start_app_role", "wiki/editor"],
                ["group.start_app_role", "wiki/editor"]
            ])
        );
        assert_eq!(
            events_after_an_hour(),
            json!([
                ["group.expire_member", null],
                ["user.expire_role", "auditor"],
                ["user.expire_app_role", "wiki/editor"],
                ["group.expire_role", "auditor"],
                ["group.expire_app_role", "wiki/editor"],
            ])
        );
        assert_eq!(events_after_an_hour(), json!([]));
    }
}

#[test]
fn a_role_that_was_made_permanent_has_no_expiry_event() {
    let fixture = Fixture::new();
    fixture.set_subscription(&json!({ "url": URL, "events": ["user.expire_role"] })).unwrap();
    for role in [Role::Administrator, Role::Reader, Role::Auditor, Role::Manager(fixture.create_group(1, "lab", None))]
    {
        for (user, expires_ms) in [(MIRA, Some(hour(1))), (BEN, Some(hour(1))), (BEN, None)] {
            fixture.run_operation(|tx| {
                woad_identity::users::admin_role::grant(tx, &vo(), role, User(user), expires_ms, &root())
            });
            fixture.run_schedule(ScheduleCursor::default());
        }
    }
    fixture.advance_time(Duration::from_hours(1));
    fixture.run_schedule(ScheduleCursor::default());
    let bodies = fixture.deliver();
    assert!(bodies.len() == 4 && bodies.iter().all(|body| body.contains(&MIRA.to_string())), "{bodies:?}");
}

#[test]
fn a_user_without_a_display_name_is_sent_with_one() {
    let fixture = Fixture::new();
    let user = fixture.create_users(1)[0];
    fixture.join(user, fixture.create_group(1, "cms", None));
    fixture.set_subscription(&json!({ "kind": "scim", "url": URL, "groups": ["cms"] })).unwrap();
    let name = user::NameParts { given: "Zoë".into(), family: "Lund".into(), ..Default::default() };
    let patch = user::UserPatch { display_name: Some(String::new()), name: Some(name), ..Default::default() };
    fixture.run_operation(|tx| {
        let realm = woad_identity::realms::realm::get(tx, &vo())?.unwrap();
        user::update(tx, &realm, user, &patch, None, user::Provenance::Administrator, &root())
    });
    let target = fixture.target().unwrap();
    let task = fixture.memory_store.with_view(|view| target.plan_task(view, user, false)).unwrap().unwrap();
    assert!(matches!(&task.desired, DesiredScimUser::Active(sent) if sent["displayName"] == "Zoë Lund"), "{task:?}");
}

#[test]
fn a_scim_target_whose_url_was_normalised_differently_can_be_updated() {
    let fixture = Fixture::new();
    let url = "https://crm.example/a^b";
    fixture.set_subscription(&json!({ "kind": "scim", "url": url })).unwrap();
    let key = (vo(), "crm".to_owned());
    let store_as_in_release_0_3 = |tx: &mut Tx<'_>| {
        let row = tx.get::<Subscriptions>(&key)?.unwrap().row;
        tx.put::<Subscriptions>(key.clone(), Subscription { url: url.to_owned(), ..row })?.unwrap();
        Ok(TxDecision::Commit(()))
    };
    fixture.memory_store.run(store_as_in_release_0_3).unwrap();
    fixture.set_subscription(&json!({ "kind": "scim", "url": url })).unwrap();
    assert!(fixture.set_subscription(&json!({ "kind": "scim", "url": URL })).is_err());
}

//! Tests for the events that subscriptions receive, and for the handling of delivery failures.

use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_identity::keys::KeyCache;
use woad_identity::role::Holder::{Group, Person};
use woad_identity::role::Role;
use woad_identity::schedule::ScheduleCursor;
use woad_identity::{UserId, erasure, group, outbox, password, user};
use woad_test_realm::cheap_password;

use super::scim::{Outcome, Pass, Wanted};
use super::*;
use crate::testing::{BEN, DENIED, MIRA, World, hour, named, refused, root, vo};
use woad_authorization::role;

const URL: &str = "https://crm.example/hook";

impl World {
    fn run_schedule(&self, mut cursor: ScheduleCursor) -> ScheduleCursor {
        while self.memory.look(|view| cursor.has_work(view, &vo())).unwrap() {
            cursor = self.memory.run(|tx| cursor.step(tx, &vo(), &root())).unwrap();
        }
        cursor
    }

    fn receiver(&self, fields: &Value) -> Result<bool, String> {
        let fields = serde_json::from_value(fields.clone()).unwrap();
        self.run(|tx| set(tx, &vo(), ("crm", &fields), &[5; 32], &root())).map(|key| key.is_some())
    }

    fn target(&self) -> Option<Target> {
        self.memory.look(|view| Target::open(view, &(vo(), "crm".to_owned()))).unwrap()
    }

    fn shown(&self) -> ReceiverView {
        self.look(|view| list(view, &vo(), &root())).unwrap().remove(0)
    }

    fn attempted(&self, target: &Target, attempt: &Attempt) -> bool {
        self.memory.run(|tx| advance(tx, target, attempt, [1; 10], &root())).unwrap()
    }

    /// Delivers all pending events and returns their bodies.
    fn deliver(&self) -> Vec<String> {
        let target = self.target().unwrap();
        let (mut attempt, mut bodies) = (Attempt::at(&target), Vec::new());
        for event in self.memory.look(|view| target.events(view)).unwrap() {
            let message = self.memory.look(|view| target.message(view, &KeyCache::new(), &event)).unwrap().unwrap();
            bodies.extend(message.map(|message| message.body));
            attempt.position = event.resume_after;
        }
        assert!(self.attempted(&target, &attempt));
        bodies
    }

    /// Runs a full reconciliation and returns what it sends to the SCIM target.
    fn provision(&self) -> Vec<(UserId, &'static str)> {
        let (target, mut pass, mut sent) = (self.target().unwrap(), Some(Pass::default()), Vec::new());
        while let Some(at) = pass {
            let (people, next) = self.memory.look(|view| target.next_of(view, at)).unwrap();
            for person in people {
                let Some(task) = self.memory.look(|view| target.task(view, person, false)).unwrap() else { continue };
                let (what, outcome) = match task.wanted {
                    Wanted::Active(_) => ("active", Outcome::Taken("1".into())),
                    Wanted::Off => ("off", Outcome::Taken("1".into())),
                    Wanted::Gone => ("gone", Outcome::Absent),
                };
                self.memory.run(|tx| target.note(tx, &task, &outcome)).unwrap();
                sent.push((person, what));
            }
            pass = next;
        }
        sent
    }
}

fn types(bodies: &[String]) -> Vec<Value> {
    bodies.iter().map(|body| serde_json::from_str::<Value>(body).unwrap()["type"].take()).collect()
}

#[test]
fn a_receiver_that_is_down_for_four_days_is_switched_off_and_then_gets_everything() {
    let world = World::new();
    assert_eq!(world.receiver(&json!({ "url": URL, "events": ["user."] })), Ok(true));
    let start = world.shown().position;
    world.set_person_active(MIRA, false);
    let (mut attempts, mut waited) = (0, 0);
    while let Some(target) = world.target() {
        world.attempted(&target, &Attempt { failure: Some("503: down".into()), ..Attempt::at(&target) });
        assert!(world.target().is_none(), "no pause");
        let pause = world.shown().next_ms.map_or(0, |next| next - woad_test_realm::NOW_MS - waited);
        world.pass(Duration::from_millis(pause));
        (attempts, waited) = (attempts + 1, waited + pause);
    }
    assert!((100..120).contains(&attempts) && waited >= 4 * 86_400_000, "{attempts} in {waited} ms");
    assert_eq!((world.shown().state, world.shown().answer.unwrap().as_str()), ("off", "503: down"));
    let mails = world.memory.look(|view| view.scan::<outbox::Outbox>(&vo(), None, 9)).unwrap();
    assert_eq!(mails.len(), 2, "one for each administrator");

    world.set_person_active(MIRA, true);
    for after in [None, Some(start)] {
        world.run(|tx| switch_on(tx, &vo(), "crm", Resume { after, reconcile: false }, &root())).unwrap();
        assert_eq!(types(&world.deliver()), ["user.suspend", "user.restore"]);
    }
}

#[test]
fn a_late_attempt_does_not_undo_what_an_administrator_did() {
    let world = World::new();
    world.receiver(&json!({ "url": URL })).unwrap();
    let target = world.target().unwrap();
    world.run(|tx| switch_off(tx, &vo(), "crm", &root())).unwrap();
    assert!(!world.attempted(&target, &Attempt { delivered: 1, ..Attempt::at(&target) }));
    assert_eq!(world.shown().state, "off");
}

#[test]
fn events_have_ids_and_neither_names_nor_secrets() {
    let world = World::new();
    world.receiver(&json!({ "url": URL })).unwrap();
    let zoe = UserId([9; 16]);
    world.person(zoe, "zoe", "Zoë", Some(&cheap_password()));
    world.join(zoe, world.group(1, "secret-project", None));
    world.session_of("zoe");
    world.decided(|tx| user::delete(tx, &vo(), zoe, &root()));
    let all = world.deliver().concat();
    assert!(all.matches(&zoe.to_string()).count() >= 4, "{all}");
    assert!(
        ["zoe", "Zo", "secret-project", "argon", "root", "crm.example"].iter().all(|word| !all.contains(word)),
        "{all}"
    );
}

#[test]
fn shared_signals_tell_of_credentials_and_sessions() {
    let world = World::new();
    refused(world.receiver(&json!({ "kind": "ssf", "url": URL })), "audience");
    world.receiver(&json!({ "kind": "ssf", "url": URL, "application": "wiki", "secret": "t0ken" })).unwrap();
    refused(
        world.receiver(&json!({ "kind": "ssf", "url": "https://other.example/", "application": "wiki" })),
        "give it again",
    );
    world.group(1, "cms", None);
    world.decided(|tx| password::remove(tx, &vo(), MIRA, &root()));
    world.decided(|tx| user::set_status(tx, &vo(), MIRA, false, &root()));
    let part = |token: &str, place| -> Value {
        serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(place).unwrap()).unwrap()).unwrap()
    };
    let tokens = world.deliver();
    assert_eq!(tokens.len(), 2);
    for (token, kind) in tokens.iter().zip(["credential-change", "session-revoked"]) {
        let claims = part(token, 1);
        assert_eq!(part(token, 0)["typ"], "secevent+jwt");
        assert_eq!((&claims["aud"], &claims["sub_id"]["sub"]), (&json!("wiki"), &json!(MIRA.to_string())));
        assert_eq!(
            claims["events"][format!("https://schemas.openid.net/secevent/caep/event-type/{kind}")]["initiating_entity"],
            "admin"
        );
    }
}

#[test]
fn nobody_assigned_is_nobody_sent_and_who_leaves_is_switched_off() {
    let world = World::new();
    let group = world.group(1, "cms", None);
    world.receiver(&json!({ "kind": "scim", "url": URL })).unwrap();
    assert_eq!(world.provision(), []);
    world.receiver(&json!({ "kind": "scim", "url": URL, "application": "wiki", "groups": ["cms"] })).unwrap();
    assert_eq!(world.provision(), []);
    world.define("wiki/editor", &[]);
    world.give("wiki/editor", Person(BEN));
    world.join(MIRA, group);
    assert_eq!(world.provision(), [(MIRA, "active"), (BEN, "active")]);
    assert_eq!(world.provision(), []);
    world.decided(|tx| group::remove_member(tx, &vo(), MIRA, group, &root()));
    world.decided(|tx| user::delete(tx, &vo(), BEN, &root()));
    assert_eq!(world.provision(), [(MIRA, "off"), (BEN, "gone")]);
}

#[test]
fn a_user_whose_deactivation_may_have_arrived_is_sent_again_when_resumed() {
    let world = World::new();
    world.join(MIRA, world.group(1, "cms", None));
    world.receiver(&json!({ "kind": "scim", "url": URL, "groups": ["cms"] })).unwrap();
    assert_eq!(world.provision(), [(MIRA, "active")]);
    world.decided(|tx| user::set_status(tx, &vo(), MIRA, false, &root()));
    let target = world.target().unwrap();
    let task = world.memory.look(|view| target.task(view, MIRA, false)).unwrap().unwrap();
    // The leader exits before it can record the outcome.
    world.memory.run(|tx| target.note(tx, &task, &Outcome::Begun)).unwrap();
    world.decided(|tx| user::set_status(tx, &vo(), MIRA, true, &root()));
    assert_eq!(world.provision(), [(MIRA, "active")]);
}

#[test]
fn a_target_is_no_longer_current_once_its_position_or_its_receiver_has_changed() {
    let world = World::new();
    let is_current = |target: &Target| world.memory.look(|view| target.is_current(view)).unwrap();
    world.receiver(&json!({ "url": URL })).unwrap();
    world.group(1, "cms", None);
    let target = world.target().unwrap();
    assert!(is_current(&target));
    world.deliver();
    assert!(!is_current(&target));
    let target = world.target().unwrap();
    world.receiver(&json!({ "url": "https://elsewhere.example/hook" })).unwrap();
    assert!(!is_current(&target));
}

#[test]
fn only_administrators_set_up_receivers_and_only_with_https() {
    let world = World::new();
    let (fields, helen) = (ReceiverFields { url: URL.into(), ..ReceiverFields::default() }, world.caller("helen"));
    refused(world.run(|tx| set(tx, &vo(), ("crm", &fields), &[5; 32], &helen)), DENIED);
    refused(world.receiver(&json!({ "url": "http://crm.example/" })), "https");
    refused(world.receiver(&json!({ "url": URL, "events": ["user.craete"] })), "events");
    refused(world.receiver(&json!({ "url": URL, "secret": "short" })), "24 to 64 bytes");
}

#[test]
fn after_a_restore_a_scim_target_deactivates_users_who_were_created_since() {
    let last = World::new();
    let staff = last.group(1, "staff", None);
    last.receiver(&json!({ "kind": "scim", "url": URL, "groups": ["staff"] })).unwrap();
    let past = last.restore_point();
    let eve = last.crowd(1)[0];
    for member in [eve, MIRA] {
        last.join(member, staff);
    }
    assert_eq!(last.provision().len(), 2);

    let new = past.restore(&last);
    new.run(|tx| switch_on(tx, &vo(), "crm", Resume::default(), &root())).unwrap();
    assert_eq!(new.provision(), [(MIRA, "off"), (eve, "off")]);
    assert_eq!(new.provision(), [], "the account is not deleted later either");
}

#[test]
fn every_webhook_is_told_of_a_restore() {
    let last = World::new();
    last.receiver(&json!({ "url": URL, "events": ["user."] })).unwrap();
    let new = last.restore_point().restore(&last);
    new.run(|tx| switch_on(tx, &vo(), "crm", Resume::default(), &root())).unwrap();
    let bodies = new.deliver();
    assert_eq!(types(&bodies), ["realm.restore"]);
    assert!(bodies[0].contains("\"point_ms\":"), "{bodies:?}");
}

#[test]
fn an_erasure_is_delivered_as_a_deletion_with_the_id_that_the_receiver_knows() {
    for fields in
        [json!({ "url": URL, "events": ["user."] }), json!({ "kind": "ssf", "url": URL, "application": "wiki" })]
    {
        let (world, pseudonym) = (World::new(), UserId([77; 16]));
        world.receiver(&fields).unwrap();
        world.decided(|tx| erasure::erase(tx, &vo(), MIRA, pseudonym, &root()));
        let events =
            world.memory.look(|view| Target::open(view, &(vo(), "crm".to_owned()))?.unwrap().events(view)).unwrap();
        let [.., deletion, erasure] = &events[..] else { panic!("{events:?}") };
        assert!(deletion.resume_after < erasure.position, "a failure between the two must not skip the second");
        let mut bodies = world.deliver();
        if fields["kind"] == "ssf" {
            bodies[0] = String::from_utf8(BASE64_URL_SAFE_NO_PAD.decode(bodies[0].split('.').nth(1).unwrap()).unwrap())
                .unwrap();
        } else {
            assert_eq!(types(&bodies), ["user.delete", "user.erase"]);
        }
        assert!(bodies[0].contains(&MIRA.to_string()), "{bodies:?}");
        world.pass(Duration::from_hours(14 * 24));
        assert_eq!(world.memory.look(|view| erasure::former_id(view, &vo(), pseudonym)).unwrap(), None);
    }
}

#[test]
fn joining_lists_the_parent_groups_and_each_end_time_has_one_event() {
    let world = World::new();
    let (lab, sub, ends_ms) =
        (world.group(1, "lab", None), world.group(2, "sub", Some(1)), woad_test_realm::NOW_MS + 60_000);
    let join = |user, group, ends_ms| {
        let (span, by) = (Some(group::Span { starts_ms: 0, ends_ms }), user::Provenance::Administrator);
        world.decided(|tx| group::add_member(tx, &vo(), user, group, span, by, &root()));
    };
    world.decided(|tx| user::set_end_time(tx, &vo(), BEN, Some(ends_ms), &root()));
    world.receiver(&json!({ "url": URL, "events": ["user.", "group."] })).unwrap();
    let cursor = world.run_schedule(ScheduleCursor::default());
    join(MIRA, sub, ends_ms);
    let joined: Value = serde_json::from_str(&world.deliver()[0]).unwrap();
    assert_eq!(joined["data"]["joined"], json!([sub.to_string(), lab.to_string()]));
    // More end times than fit in one transaction. One is extended, and one is removed.
    let crowd = world.crowd(60);
    for user in &crowd {
        join(*user, sub, ends_ms);
    }
    let cursor = world.run_schedule(cursor);
    join(crowd[0], lab, 0);
    world.decided(|tx| group::remove_member(tx, &vo(), crowd[1], lab, &root()));
    world.run_schedule(cursor);
    let deliver_all = || types(&(0..4).flat_map(|_| world.deliver()).collect::<Vec<_>>());
    assert!(!deliver_all().iter().any(|kind| kind.as_str().unwrap().contains("expire")));
    world.pass(Duration::from_mins(1));
    // Each new leader starts without a cursor.
    for expected in [[1, 2 * 61 - 3], [0, 0]] {
        world.run_schedule(ScheduleCursor::default());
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
        let world = World::new();
        world.receiver(&json!({ "url": URL, "events": ["user.", "group."] })).unwrap();
        let (lab, span) = (world.group(1, "lab", None), group::Span { starts_ms: hour(1), ends_ms: hour(2) });
        let cursor = world.run_schedule(ScheduleCursor::default());
        world.decided(|tx| {
            group::add_member(tx, &vo(), MIRA, lab, Some(span), user::Provenance::Administrator, &root())
        });
        for holder in [Person(BEN), Group(lab)] {
            world.decided(|tx| woad_identity::role::grant(tx, &vo(), Role::Auditor, holder, Some(hour(2)), &root()));
            for name in ["wiki/editor", "wiki/revoked", "wiki/deleted"] {
                world.define(name, &[]);
                world.run(|tx| role::grant(tx, &vo(), (&named(name), holder), span, &root())).unwrap();
            }
        }
        let cursor = world.run_schedule(if is_new_leader { ScheduleCursor::default() } else { cursor });
        for holder in [Person(BEN), Group(lab)] {
            world.run(|tx| role::withdraw(tx, &vo(), (&named("wiki/revoked"), holder), &root())).unwrap();
        }
        world.run(|tx| role::delete(tx, &vo(), &named("wiki/deleted"), &root())).unwrap();
        world.define("wiki/deleted", &[]);
        let cursor = world.run_schedule(cursor);
        world.deliver();
        let events_after_an_hour = || {
            world.pass(Duration::from_hours(1));
            world.run_schedule(cursor);
            let bodies = world.deliver().into_iter().map(|body| serde_json::from_str::<Value>(&body).unwrap());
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
    let world = World::new();
    world.receiver(&json!({ "url": URL, "events": ["user.expire_role"] })).unwrap();
    for role in [Role::Administrator, Role::Reader, Role::Auditor, Role::Manager(world.group(1, "lab", None))] {
        for (user, ends_ms) in [(MIRA, Some(hour(1))), (BEN, Some(hour(1))), (BEN, None)] {
            world.decided(|tx| woad_identity::role::grant(tx, &vo(), role, Person(user), ends_ms, &root()));
            world.run_schedule(ScheduleCursor::default());
        }
    }
    world.pass(Duration::from_hours(1));
    world.run_schedule(ScheduleCursor::default());
    let bodies = world.deliver();
    assert!(bodies.len() == 4 && bodies.iter().all(|body| body.contains(&MIRA.to_string())), "{bodies:?}");
}

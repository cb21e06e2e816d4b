//! Tests of end dates with a grace period.

use std::fmt::Write as _;

use prost::Message as _;
use raft_store_core::{Key as _, Read as _, Timestamp};

use super::*;
use crate::golden::{compare, hex};
use crate::ids::{ClientId, MessageId};
use crate::last_use::{LastUse, Moment};
use crate::obstacle::{self, Obstacle, Way};
use crate::realm::{self, RealmPatch, SettingsPatch};
use crate::testing::{START, World, root, vo};
use crate::user::{self, NewUser, Provenance, UserNotBefore, UserPatch};

const DAY_MS: u64 = 86_400_000;
const HOUR_MS: u64 = 3_600_000;
const MIRA: UserId = UserId([1; 16]);

fn with_mira(grace: u32) -> World {
    let world = World::new();
    let fields = UserPatch { user_name: Some("mira".into()), ..UserPatch::default() };
    let (realm, new) = (world.realm(), NewUser { id: MIRA, fields, provenance: Provenance::Import });
    world.decided(|tx| user::create(tx, &realm, &new, None, &root())).unwrap();
    grant(&world, grace);
    world
}

fn grant(world: &World, grace: u32) {
    let settings = SettingsPatch { end_grace_days: Some(grace), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
}

fn end(world: &World, at: Option<u64>) {
    world.decided(|tx| user::set_end_time(tx, &vo(), MIRA, at, &root())).unwrap();
}

fn stopped(world: &World) -> Option<Obstacle> {
    let look = |view: &View<'_>| obstacle::between(view, &user::get(view, &vo(), MIRA)?.unwrap(), Way::RefreshToken);
    world.store.look(look).unwrap()
}

/// Whether Mira's sessions and tokens were revoked.
fn lost_all(world: &World) -> bool {
    world.store.look(|view| view.marker::<UserNotBefore>(&(vo(), MIRA))).unwrap().is_some()
}

fn known(world: &World) -> Option<(Stage, u64)> {
    let ending = world.store.look(|view| get(view, &vo(), &Whose::Person(MIRA))).unwrap()?;
    Some((ending.stage().unwrap(), ending.until_ms))
}

#[test]
fn an_end_date_acts_by_itself_unless_the_realm_grants_a_grace() {
    for (grace, by) in [(0, Some(Obstacle::Ended)), (7, None)] {
        let world = with_mira(grace);
        end(&world, Some(START.0 + 1000));
        assert_eq!(stopped(&world), None);
        world.pass(1);
        assert_eq!(stopped(&world), by);
        // Her account is extended: a user in the grace period loses nothing.
        end(&world, None);
        assert_eq!((stopped(&world), lost_all(&world)), (None, grace == 0));
    }
}

#[test]
fn an_end_date_in_the_past_begins_the_grace_once() {
    let world = with_mira(7);
    let past = START.0 - 60 * DAY_MS;
    end(&world, Some(past));
    assert_eq!((stopped(&world), lost_all(&world)), (None, false));
    assert_eq!(known(&world), Some((Stage::PendingSuspension, 0)), "a mail is to be written");
    let told = Ending::new(Stage::PendingSuspension, Cause::EndDate, START.0).told(START.0 + 7 * DAY_MS, None);
    world.commit(|tx| tx.put::<Endings>((vo(), Whose::Person(MIRA)), told.clone()).unwrap().unwrap());
    // The same date again, as a nightly directory sync sends it.
    end(&world, Some(past));
    assert_eq!(known(&world), Some((Stage::PendingSuspension, START.0 + 7 * DAY_MS)));
    end(&world, Some(START.0 + DAY_MS));
    assert_eq!(known(&world), None);
}

#[test]
fn whoever_left_before_there_was_a_grace_stays_out() {
    let world = with_mira(0);
    end(&world, Some(START.0 + 1000));
    world.pass(60);
    grant(&world, 7);
    assert_eq!(stopped(&world), Some(Obstacle::Ended));
    let exempt = user::Label { name: IGNORE.into(), ..user::Label::default() };
    let realm = world.realm();
    world.decided(|tx| user::set_label(tx, &realm, MIRA, &exempt, &root())).unwrap();
    assert_eq!(stopped(&world), None, "an administrator lets them in");
    world.decided(|tx| user::remove_label(tx, &realm, MIRA, "", IGNORE, &root())).unwrap();
    assert_eq!(stopped(&world), Some(Obstacle::Ended));
    for active in [false, true] {
        world.decided(|tx| user::set_status(tx, &vo(), MIRA, active, &root())).unwrap();
    }
    assert_eq!(stopped(&world), None, "and so does whoever restores them, for the grace");
    grant(&world, 0);
    assert_eq!(stopped(&world), Some(Obstacle::Ended));
}

#[test]
fn a_stage_lasts_until_its_day_and_as_long_as_its_mail_promised() {
    use crate::outbox::{Content, Mail, NewMessage, Outbox, Priority, State, put};

    let world = World::new();
    let mail = Mail { to: "mira@example.org".into(), subject: "End".into(), text: "Soon.".into(), html: String::new() };
    let content = Content::Mail(mail);
    let new = NewMessage { about: "test", content: &content, priority: Priority::Urgent, topic: "", valid_until: None };
    let message = world.decided(|tx| put(tx, Some(&vo()), &new, [0; 10])).unwrap();
    let until = START.0 + 2 * DAY_MS;
    let ending = Ending::new(Stage::PendingSuspension, Cause::EndDate, START.0);
    let due = |of: &Ending, at: u64| {
        world.store.set_now(Timestamp(at));
        world.store.look(|view| is_due(view, &vo(), of)).unwrap()
    };
    let silent = ending.clone().told(until, None);
    assert_eq!([until - 1, until].map(|at| due(&silent, at)), [false, true]);
    assert!(!due(&ending.clone().told(0, None), u64::MAX / 2), "there is no next stage");

    let told = ending.told(until, Some(message));
    assert!(!due(&told, until), "nobody could read it yet");
    world.commit(|tx| {
        let at = ("vo".to_owned(), message);
        let row = tx.get::<Outbox>(&at).unwrap().unwrap().row;
        let sent = crate::outbox::Message { state: 4, since_ms: START.0 + DAY_MS, ..row };
        assert_eq!(sent.state().unwrap(), State::Sent);
        tx.put::<Outbox>(at, sent).unwrap().unwrap();
    });
    assert!(!due(&told, until + 22 * HOUR_MS), "it came a day late");
    assert!(due(&told, until + DAY_MS));

    // The delay is still known after the outbox has deleted the email.
    let whose = Whose::Person(MIRA);
    let mut later = None;
    world.commit(|tx| {
        tx.put::<Endings>((vo(), whose.clone()), told.clone()).unwrap().unwrap();
        later = put_off(tx, &vo(), &whose).unwrap();
    });
    let later = later.unwrap();
    assert_eq!((later.since_ms, later.until_ms), (START.0 + 23 * HOUR_MS, until + 23 * HOUR_MS));
    assert_eq!(later.message(), None);
    let late = |of: &Ending| world.store.look(|view| is_late(view, &vo(), of)).unwrap();
    assert_eq!((late(&told), late(&later)), (true, false));
}

/// A difference means that the format on disk has changed.
#[test]
fn records_have_their_bytes() {
    let mut ending = Ending::new(Stage::PendingRemoval, Cause::Unused, 1).told(2, Some(MessageId([3; 16])));
    ending.approved = true;
    let mut lines = format!("ending: {}\n", hex(&ending.encode_to_vec()));
    let client = ClientId::parse("portal").unwrap();
    for whose in [Whose::Person(MIRA), Whose::Client(client)] {
        assert_eq!(Whose::from_bytes(&whose.to_bytes()).unwrap(), whose);
        writeln!(lines, "of {whose}: {}", hex(&whose.to_bytes())).unwrap();
    }
    for moment in
        [Moment::Used(MIRA), Moment::GraceGranted, Moment::AccountsWatched, Moment::ClientsWatched, Moment::Asked]
    {
        assert_eq!(Moment::from_bytes(&moment.to_bytes()).unwrap(), moment);
        writeln!(lines, "moment: {}", hex(&moment.to_bytes())).unwrap();
    }
    writeln!(lines, "last use: {}", hex(&LastUse { at_ms: 1 }.encode_to_vec())).unwrap();
    compare("records-endings.txt", &lines);
}

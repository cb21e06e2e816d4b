//! Tests for the expiry of accounts and clients, as the job carries it out.

use woad_identity::client::{ClientPatch, NewClient};
use woad_identity::last_use::{self, Moment};
use woad_identity::outbox::{self, Kind, Outcome, Sender, State};
use woad_identity::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::user::{self, Authority, Label, Status, User};
use woad_test_realm::{ANNA, NOW_MS, TestRealm, vo};

use super::*;

const DAY: Duration = Duration::from_secs(86_400);
const DAY_MS: u64 = 86_400_000;
const MIRA: UserId = UserId([0xa1; 16]);
const BERT: UserId = UserId([0xa2; 16]);

fn by() -> Caller {
    Caller::job("lifecycle")
}

/// Creates a realm with these settings and the users Mira and Bert.
fn world(settings: SettingsPatch) -> TestRealm {
    let world = TestRealm::new(woad_identity::tables());
    for (id, name) in [(MIRA, "mira"), (BERT, "bert")] {
        world.person(id, name, "", None);
    }
    set(&world, settings);
    world
}

fn set(world: &TestRealm, settings: SettingsPatch) {
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &by()));
}

fn realm_row(world: &TestRealm) -> Stored<Realms> {
    world.memory.look(|view| realm::get(view, &vo())).unwrap().unwrap()
}

/// Runs the job once and returns the new emails, oldest first.
fn run(world: &TestRealm) -> Vec<String> {
    let (known, realm) = (mails(world).len(), realm_row(world));
    let people = world.memory.look(|view| people(view, &realm, None, 100, &by())).unwrap();
    let clients = world.memory.look(|view| clients(view, &realm, None, &by())).unwrap();
    assert!(!people.tally.is_too_many() && !clients.tally.is_too_many());
    for due in people.due.into_iter().chain(clients.due) {
        let random = [world.revision().0.to_be_bytes().as_slice(), &[0, 0]].concat().try_into().unwrap();
        assert!(world.decided(|tx| take(tx, &realm, &due, random, &by())), "{due:?}");
        // A concurrent leader that repeats the action does nothing.
        assert!(!world.decided(|tx| take(tx, &realm, &due, random, &by())), "{due:?}");
    }
    mails(world).split_off(known)
}

/// Returns the recipient and kind of each email.
fn mails(world: &TestRealm) -> Vec<String> {
    let all = world.memory.look(|view| outbox::list(view, Kind::Mail, State::ALL, 99, &Caller::system())).unwrap();
    all.into_iter().rev().map(|mail| format!("{} {}", mail.row.to, mail.row.about)).collect()
}

fn person(world: &TestRealm, id: UserId) -> Option<User> {
    world.seen(|seen| seen.user(id)).map(|person| person.row)
}

fn status(world: &TestRealm, id: UserId) -> Option<Status> {
    person(world, id).map(|row| row.status().unwrap())
}

/// Returns the value of INDIGO IAM's label for the stage.
fn stage(world: &TestRealm, id: UserId) -> Option<String> {
    let labels = person(world, id)?.labels;
    labels.into_iter().find(|label| label.name == "lifecycle.status").map(|label| label.value)
}

fn end(world: &TestRealm, id: UserId, at: u64) {
    world.decided(|tx| user::set_end_time(tx, &vo(), id, Some(at), &by()));
}

/// INDIGO IAM counts the days until removal from the end time, which can be entered manually.
#[test]
fn an_old_end_date_deletes_nobody_without_all_the_warnings() {
    let world = world(SettingsPatch { end_grace_days: Some(7), removal_days: Some(23), ..SettingsPatch::default() });
    end(&world, MIRA, NOW_MS - 60 * DAY_MS);
    assert_eq!(run(&world), ["mira@example.org account-in-grace"]);
    assert_eq!(
        (status(&world, MIRA), stage(&world, MIRA).as_deref()),
        (Some(Status::Active), Some("PENDING_SUSPENSION"))
    );
    assert!(run(&world).is_empty(), "once");
    world.pass(DAY * 7);
    assert_eq!(run(&world), ["mira@example.org account-ended"]);
    assert_eq!(
        (status(&world, MIRA), stage(&world, MIRA).as_deref()),
        (Some(Status::Suspended), Some("PENDING_REMOVAL"))
    );
    world.pass(DAY * 22);
    assert!(run(&world).is_empty());
    assert!(person(&world, MIRA).is_some());
    world.pass(DAY);
    assert_eq!(run(&world), ["mira@example.org account-removed"]);
    assert_eq!((person(&world, MIRA), status(&world, BERT)), (None, Some(Status::Active)));
}

#[test]
fn a_removal_is_announced_to_those_who_ended_before_it_was_switched_on() {
    let world = world(SettingsPatch::default());
    end(&world, MIRA, NOW_MS - 60 * DAY_MS);
    assert!(run(&world).is_empty(), "an end date acts by itself, as in 0.2");
    set(&world, SettingsPatch { removal_days: Some(30), ..SettingsPatch::default() });
    assert_eq!(run(&world), ["mira@example.org account-ended"]);
    world.pass(DAY * 29);
    assert!(run(&world).is_empty());
    set(&world, SettingsPatch { removal_days: Some(0), ..SettingsPatch::default() });
    run(&world);
    assert_eq!(stage(&world, MIRA).as_deref(), None, "nothing of this is on");
    set(&world, SettingsPatch { removal_days: Some(30), ..SettingsPatch::default() });
    world.pass(DAY * 5);
    assert_eq!(run(&world), ["mira@example.org account-ended"], "its time begins anew");
    assert!(person(&world, MIRA).is_some());
}

#[test]
fn a_removal_waits_as_long_as_its_mail_was_late() {
    let world = world(SettingsPatch { removal_days: Some(30), ..SettingsPatch::default() });
    end(&world, MIRA, NOW_MS - DAY_MS);
    assert_eq!(run(&world), ["mira@example.org account-ended"]);
    world.pass(DAY * 2);
    let waiting = |view: &View<'_>| outbox::list(view, Kind::Mail, &[State::Waiting], 9, &by());
    let (sender, sent) = (Sender { node: 1, process: 1 }, Outcome::Sent("250 queued".into()));
    for mail in world.memory.look(waiting).unwrap() {
        world.memory.run(|tx| outbox::end(tx, &mail.key, &sender, false, &sent)).unwrap();
    }
    assert!(run(&world).is_empty());
    // By now the outbox no longer has the email.
    world.pass(DAY * 29);
    assert!(mails(&world).is_empty() && run(&world).is_empty());
    assert!(person(&world, MIRA).is_some());
    world.pass(DAY);
    assert_eq!(run(&world), ["mira@example.org account-removed"]);
}

#[test]
fn people_hear_of_their_end_date_in_time_and_can_stay() {
    let world = world(SettingsPatch { end_grace_days: Some(7), ..SettingsPatch::default() });
    end(&world, MIRA, NOW_MS + 20 * DAY_MS);
    assert!(run(&world).is_empty());
    world.pass(DAY * 6);
    assert_eq!(run(&world), ["mira@example.org account-ends"]);
    end(&world, MIRA, NOW_MS + 400 * DAY_MS);
    world.pass(DAY * 30);
    assert!(run(&world).is_empty());
    assert_eq!((status(&world, MIRA), stage(&world, MIRA)), (Some(Status::Active), None));
}

#[test]
fn whoever_fetches_proxies_alone_is_no_idle_account() {
    let world = world(SettingsPatch { unused_account_days: Some(100), ..SettingsPatch::default() });
    for _ in 0..10 {
        world.pass(DAY * 10);
        // Record the use as the VOMS attribute authority does.
        world.commit(|tx| last_use::note(tx, &vo(), Moment::Used(MIRA)).unwrap());
    }
    assert_eq!(run(&world), ["bert@example.org account-unused"]);
    // Bert signs in.
    world.commit(|tx| last_use::note(tx, &vo(), Moment::Used(BERT)).unwrap());
    run(&world);
    world.pass(DAY * 20);
    assert!(run(&world).is_empty());
    assert_eq!((status(&world, BERT), stage(&world, BERT)), (Some(Status::Active), None));
    world.pass(DAY * 80);
    assert_eq!(run(&world).len(), 2);
    world.pass(DAY * 14);
    assert_eq!(run(&world), ["mira@example.org account-ended", "bert@example.org account-ended"]);
    assert_eq!(stage(&world, BERT).as_deref(), Some("SUSPENDED"));
    world.pass(DAY * 999);
    assert!(run(&world).is_empty(), "nothing is removed");
}

#[test]
fn the_days_without_use_begin_when_the_realm_looks_at_them() {
    let world = world(SettingsPatch::default());
    world.pass(DAY * 1_000);
    set(&world, SettingsPatch { unused_account_days: Some(100), ..SettingsPatch::default() });
    assert!(run(&world).is_empty(), "nobody knows who was active before");
    world.pass(DAY * 50);
    world.person(ANNA, "anna", "", None);
    world.pass(DAY * 50);
    assert_eq!(run(&world).len(), 2, "Anna was imported later");
}

#[test]
fn one_press_exempts_a_person() {
    let world = world(SettingsPatch { end_grace_days: Some(7), removal_days: Some(23), ..SettingsPatch::default() });
    end(&world, MIRA, NOW_MS - 1);
    run(&world);
    world.pass(DAY * 7);
    run(&world);
    assert_eq!(status(&world, MIRA), Some(Status::Suspended));
    let realm = realm_row(&world);
    let whose = Whose::Person(MIRA);
    world.decided(|tx| spare(tx, &realm, &whose, &by()));
    world.pass(DAY * 99);
    assert!(run(&world).is_empty());
    assert_eq!(status(&world, MIRA), Some(Status::Active));
    let labels = person(&world, MIRA).unwrap().labels;
    assert_eq!(labels, [Label { name: "lifecycle.ignore".into(), ..Label::default() }]);

    set(&world, SettingsPatch { end_grace_days: Some(0), ..SettingsPatch::default() });
    let realm = realm_row(&world);
    assert_eq!(world.memory.run(|tx| spare(tx, &realm, &whose, &by())).unwrap(), Err(SpareError::EndDate));
}

#[test]
fn the_last_administrator_stays() {
    let world = world(SettingsPatch { unused_account_days: Some(100), ..SettingsPatch::default() });
    world.decided(|tx| user::set_authority(tx, &vo(), MIRA, Authority::Administrator, true, &by()));
    world.decided(|tx| user::delete(tx, &vo(), BERT, &by()));
    world.pass(DAY * 100);
    assert_eq!(run(&world), ["mira@example.org account-unused"]);
    world.pass(DAY * 14);
    let realm = realm_row(&world);
    let found = world.memory.look(|view| people(view, &realm, None, 100, &by())).unwrap().due;
    let [due] = found.as_slice() else { panic!("{found:?}") };
    let taken = world.memory.run(|tx| take(tx, &realm, due, [9; 10], &by())).unwrap();
    assert_eq!((taken, status(&world, MIRA)), (Err(NotTaken::LastAdministrator), Some(Status::Active)));
}

#[test]
fn whoever_answers_for_an_unused_client_is_warned_and_a_use_keeps_it() {
    let world =
        world(SettingsPatch { unused_client_days: Some(100), removal_days: Some(30), ..SettingsPatch::default() });
    for (id, contacts) in [("portal", vec!["ops@example.org".to_owned()]), ("orphan", vec![])] {
        let fields = ClientPatch {
            client_name: Some(id.to_owned()),
            grant_types: Some(vec!["client_credentials".to_owned()]),
            contacts: Some(contacts),
            ..ClientPatch::default()
        };
        world.client("vo", &NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false });
    }
    let is_active = |id: &str| world.seen(|seen| seen.client(&ClientId::parse(id).unwrap())).map(|one| one.row.active);
    world.pass(DAY * 100);
    assert_eq!(run(&world), ["ops@example.org client-unused"], "for the other one nobody could speak");
    let realm = realm_row(&world);
    world.decided(|tx| spare(tx, &realm, &Whose::Client(ClientId::parse("portal").unwrap()), &by()));
    world.pass(DAY * 20);
    assert!(run(&world).is_empty());
    world.pass(DAY * 80);
    assert_eq!(run(&world), ["ops@example.org client-unused"]);
    world.pass(DAY * 14);
    assert_eq!(run(&world), ["ops@example.org client-ended"]);
    assert_eq!(is_active("portal"), Some(false));
    world.pass(DAY * 30);
    assert!(run(&world).is_empty());
    assert_eq!((is_active("portal"), is_active("orphan")), (None, Some(true)));
}

#[test]
fn administrators_are_asked_once_a_week_until_nothing_waits() {
    let world = world(SettingsPatch::default());
    world.anna();
    world.decided(|tx| user::set_authority(tx, &vo(), ANNA, Authority::Administrator, true, &by()));
    let realm = realm_row(&world);
    let many = Tally { all: 1_000, hit: 300 };
    let asked = || world.memory.run(|tx| ask(tx, &realm, many, Tally::default(), [3; 10], &by())).unwrap();
    asked();
    asked();
    assert_eq!(mails(&world), ["anna@example.org ends-waiting"]);
    let waits = || world.memory.look(|view| last_use::at(view, &vo(), Moment::Asked)).unwrap().is_some();
    assert!(waits());
    world.memory.run(|tx| settle(tx, &realm, &by())).unwrap();
    assert!(!waits());
}

//! Tests of which users an AUP blocks, from when, and how they are unblocked.

use prost::Message as _;
use raft_store_core::apply::Position;
use raft_store_core::{Batch, Kv as _, Level, Timestamp};

use super::*;
use crate::access::Caller;
use crate::authorize::testing::{ANNA, BEN, Flow, WEB};
use crate::golden::{compare, hex};
use crate::ids::UserId;
use crate::opaque::TokenHash;
use crate::pending::{self, NotAccepted};
use crate::session::SessionSeed;
use crate::signin::testing::{completed, from, right_hash, tried};
use crate::signin::{NewSession, Progress};
use crate::testing::{START, World, root, vo};
use crate::user::{Provenance, UserPatch};
use crate::{obstacle, password, user};

const DAY: u64 = 24 * 3600;
const DAY_MS: u64 = DAY * 1000;
const URL: &str = "https://vo.example.org/rules";

fn patch(renewal: Renewal) -> RulesPatch {
    RulesPatch { url: Some(URL.into()), renewal, ..RulesPatch::default() }
}

fn set_rules(world: &World, patch: &RulesPatch) -> Result<Rules, RulesError> {
    world.decided(|tx| set(tx, &vo(), patch, &root()))
}

fn signs(world: &World, person: UserId) -> Result<(), SignError> {
    world.decided(|tx| sign(tx, &vo(), person, None, &root())).map(drop)
}

fn row(world: &World, person: UserId) -> User {
    world.store.look(|view| user::get(view, &vo(), person)).unwrap().unwrap().row
}

/// Returns whether the user is blocked now.
fn stopped(world: &World, person: UserId) -> bool {
    let look = |view: &raft_store_core::View<'_>| {
        let person = user::get(view, &vo(), person)?.unwrap();
        obstacle::between(view, &person, obstacle::Way::RefreshToken)
    };
    world.store.look(look).unwrap().is_some()
}

#[test]
fn new_rules_stop_no_running_job_before_their_date() {
    let flow = Flow::new();
    let world = &flow.world;
    let mut token = flow.refresh_token("web");
    let in_two_days = START.0 + 2 * DAY_MS;
    set_rules(world, &patch(Renewal::By(in_two_days))).unwrap();
    token = flow.refresh("web", &token).unwrap();
    world.pass(3 * DAY);
    let refused = flow.refresh("web", &token).unwrap_err();
    assert_eq!(refused.to_string(), "User anna needs to sign AUP for this organization in order to proceed.");
    signs(world, ANNA).unwrap();
    token = flow.refresh("web", &token).expect("the same token goes on once the rules are signed");

    // The next version, with a user who cannot sign.
    world.pass(1);
    set_rules(world, &RulesPatch { text: Some("Be kind.".into()), ..RulesPatch::default() }).unwrap();
    world.pass(13 * DAY);
    token = flow.refresh("web", &token).unwrap();
    world.pass(2 * DAY);
    assert!(flow.refresh("web", &token).is_err());
    let robot = UserPatch { service_account: Some(true), ..UserPatch::default() };
    let realm = world.realm();
    world.decided(|tx| user::update(tx, &realm, ANNA, &robot, None, Provenance::Administrator, &root())).unwrap();
    flow.refresh("web", &token).expect("a service account signs nothing");
}

#[test]
fn whoever_touches_the_rules_stops_everybody_at_once_until_they_sign() {
    let flow = Flow::new();
    let world = &flow.world;
    set_rules(world, &patch(Renewal::Usual)).unwrap();
    for person in [ANNA, BEN] {
        signs(world, person).unwrap();
    }
    world.pass(1);
    set_rules(world, &RulesPatch { renewal: Renewal::AtOnce, ..RulesPatch::default() }).unwrap();
    assert!(stopped(world, ANNA) && stopped(world, BEN));
    signs(world, ANNA).unwrap();
    world.pass(1);
    // A new version's grace period applies only to users who were not already blocked.
    set_rules(world, &RulesPatch { text: Some("Be kind.".into()), ..RulesPatch::default() }).unwrap();
    assert!(!stopped(world, ANNA) && stopped(world, BEN));
    world.pass(15 * DAY);
    assert!(stopped(world, ANNA));
    world.decided(|tx| remove(tx, &vo(), &root())).unwrap();
    assert!(!stopped(world, ANNA) && !stopped(world, BEN));
    assert_eq!(world.store.look(|view| get(view, &vo())).unwrap(), None);
}

#[test]
fn signatures_end_and_can_be_renewed_early() {
    let flow = Flow::new();
    let world = &flow.world;
    let yearly = RulesPatch { validity_days: Some(365), ..patch(Renewal::Usual) };
    let rules = set_rules(world, &yearly).unwrap();
    assert_eq!(rules.row.reminder_days, [30, 15, 1]);
    signs(world, ANNA).unwrap();
    let ends = |world: &World| rules.terms.stop_ms(&row(world, ANNA)).unwrap();
    assert_eq!(ends(world), START.0 + 365 * DAY_MS);
    world.pass(364 * DAY);
    assert!(!stopped(world, ANNA));
    signs(world, ANNA).unwrap();
    assert_eq!(ends(world), START.0 + 729 * DAY_MS);
    world.pass(2 * DAY);
    assert!(!stopped(world, ANNA));

    // Shortening the validity also grants two weeks of grace, and lengthening it does not unblock users who already had
    // to sign.
    let weekly = RulesPatch { validity_days: Some(1), ..RulesPatch::default() };
    let terms = set_rules(world, &weekly).unwrap();
    assert_eq!((terms.terms.since_ms, terms.row.reminder_days.len()), (rules.terms.since_ms, 0));
    assert!(!stopped(world, ANNA) && stopped(world, BEN));
    world.pass(14 * DAY);
    assert!(stopped(world, ANNA));
}

#[test]
fn a_slip_is_mended_without_new_signatures() {
    let world = World::new();
    let first = set_rules(&world, &patch(Renewal::Usual)).unwrap();
    world.pass(DAY);
    let mended = RulesPatch { text: Some("Be kind".into()), renewal: Renewal::Stay, ..RulesPatch::default() };
    let second = set_rules(&world, &mended).unwrap();
    assert_eq!((second.terms, second.row.text.as_str(), second.row.url.as_str()), (first.terms, "Be kind", URL));
    let revision = world.revision();
    assert_eq!(set_rules(&world, &mended).unwrap(), second);
    assert_eq!(world.revision(), revision, "nothing to do");
    let text = "\u{feff}Be kind.\r\n\tAlways. \r\n";
    let third = set_rules(&world, &RulesPatch { text: Some(text.into()), ..RulesPatch::default() }).unwrap();
    assert_eq!(third.row.text, "Be kind.\n    Always.");
    assert_eq!(third.terms.until_ms, START.0 + 15 * DAY_MS);
    let said: Vec<_> = world.events().iter().map(|event| event["what"].as_str().unwrap().to_owned()).collect();
    assert!(said.ends_with(&["rules.create", "rules.update", "rules.update"].map(str::to_owned)), "{said:?}");
}

#[test]
fn rules_that_can_not_be_are_refused() {
    let world = World::new();
    let base = || patch(Renewal::Usual);
    for (patch, fault) in [
        (RulesPatch::default(), RulesFault::Nothing),
        (RulesPatch { url: Some("vo.example.org".into()), ..base() }, RulesFault::Url),
        (RulesPatch { text: Some("a\u{202e}b".into()), ..base() }, RulesFault::Text),
        (RulesPatch { text: Some("x".repeat(50_000)), ..base() }, RulesFault::Text),
        (RulesPatch { description: Some("x".repeat(129)), ..base() }, RulesFault::Description),
        (RulesPatch { validity_days: Some(40_000), ..base() }, RulesFault::Validity),
        (RulesPatch { reminder_days: Some(vec![1]), ..base() }, RulesFault::NothingEnds),
        (RulesPatch { validity_days: Some(10), reminder_days: Some(vec![10]), ..base() }, RulesFault::Reminders),
        (RulesPatch { validity_days: Some(10), reminder_days: Some(vec![0]), ..base() }, RulesFault::Reminders),
        (RulesPatch { validity_days: Some(10), reminder_days: Some(vec![2, 2]), ..base() }, RulesFault::Reminders),
        (patch(Renewal::By(START.0)), RulesFault::Past),
    ] {
        assert_eq!(set_rules(&world, &patch), Err(fault.into()), "{patch:?}");
    }
    assert_eq!(world.decided(|tx| remove(tx, &vo(), &root())), Err(RulesError::None));
    let second = Position { level: Level(2), ..Position::default() };
    world.store.kv().write(Batch { writes: vec![second.write()] }).unwrap();
    assert_eq!(set_rules(&world, &base()), Err(RulesError::TooEarly));
}

#[test]
fn somebody_else_may_sign_for_a_person_or_ask_them_to() {
    let flow = Flow::new();
    let world = &flow.world;
    let for_anna = |at: Option<u64>| world.decided(|tx| sign_for(tx, &vo(), ANNA, at, &root())).map(|anna| anna.row);
    assert_eq!(for_anna(None).unwrap_err(), SignError::NoRules);
    set_rules(world, &patch(Renewal::Usual)).unwrap();
    assert_eq!(for_anna(Some(START.0 + DAY_MS)).unwrap_err(), SignError::Future);
    assert_eq!(signed_ms(&for_anna(Some(START.0 + 1000)).unwrap()), Some(START.0), "a clock may be ahead a little");
    assert_eq!(signed_ms(&for_anna(Some(5)).unwrap()), Some(5));
    for_anna(None).unwrap();
    assert!(!stopped(world, ANNA));
    // A new signature can also be required before the deadline for all users.
    let asked = world.decided(|tx| ask_again(tx, &vo(), ANNA, &root())).unwrap();
    assert_eq!((signed_ms(&asked.row), stopped(world, ANNA), stopped(world, BEN)), (None, true, false));
    let anna = world.store.look(|view| Ok(Caller::session(&flow.live(view).unwrap(), None, "r"))).unwrap();
    for denied in [
        world.store.run(|tx| sign_for(tx, &vo(), ANNA, None, &anna)).is_err(),
        world.store.run(|tx| ask_again(tx, &vo(), BEN, &anna)).is_err(),
        world.store.run(|tx| sign(tx, &vo(), BEN, None, &anna)).is_err(),
        world.store.run(|tx| set(tx, &vo(), &patch(Renewal::AtOnce), &anna)).is_err(),
        world.store.run(|tx| remove(tx, &vo(), &anna)).is_err(),
    ] {
        assert!(denied, "that takes an administrator");
    }
    world.decided(|tx| sign(tx, &vo(), ANNA, None, &anna)).unwrap();
    assert!(!stopped(world, ANNA));
}

#[test]
fn a_new_member_has_signed_what_they_applied_with() {
    let flow = Flow::new();
    let world = &flow.world;
    let joins = |person: UserId, sent_ms: u64| {
        let realm = world.realm();
        world.commit(|tx| sign_at_joining(tx, &realm, person, sent_ms).unwrap());
        signed_ms(&row(world, person))
    };
    assert_eq!(joins(ANNA, START.0), None, "there was nothing to sign");
    world.pass(60);
    set_rules(world, &patch(Renewal::Usual)).unwrap();
    world.pass(15 * DAY);
    let now = START.0 + 60_000 + 15 * DAY_MS;
    assert_eq!((joins(ANNA, now - 5), stopped(world, ANNA)), (Some(now - 5), false));
    assert_eq!((joins(BEN, START.0), stopped(world, BEN)), (Some(START.0), true), "the rules came later");
}

#[test]
fn a_sign_in_leads_to_the_rules_and_goes_on_after_them() {
    let flow = Flow::new();
    let world = &flow.world;
    world.decided(|tx| password::set(tx, &vo(), ANNA, &right_hash(), &root())).unwrap();
    let rules = set_rules(world, &patch(Renewal::AtOnce)).unwrap();
    let attempt = tried(world, "anna", "198.51.100.1", None).unwrap();
    let token = TokenHash::of(&world.revision().0.to_be_bytes());
    let progress = completed(world, &attempt, true, None).unwrap();
    assert_eq!(progress, Progress::Missing(obstacle::Obstacle::RulesUnsigned));

    let next = TokenHash::of(b"next");
    let accept = |shown| world.decided(|tx| pending::sign_rules(tx, &vo(), &token, shown, next, &from("198.51.100.1")));
    assert_eq!(accept(rules.terms.since_ms - 1), Err(NotAccepted::Rules(SignError::Changed)), "another version");
    accept(rules.terms.since_ms).unwrap();
    assert!(matches!(accept(rules.terms.since_ms), Err(NotAccepted::NoPending(_))), "each step has a token of its own");
    let seed = SessionSeed { hash: TokenHash::of(b"s"), amr: Vec::new(), address: None, user_agent: String::new() };
    let new = NewSession { seed, old: None, device: [0; 16], going: String::new() };
    let realm = world.realm();
    let finished = world.decided(|tx| pending::finish(tx, &realm, &next, &new, None, &from("198.51.100.1")));
    assert!(matches!(finished, Ok(Progress::SignedIn(_))), "{finished:?}");
}

#[test]
fn somebody_who_is_signed_in_signs_before_an_application_gets_anything() {
    let flow = Flow::new();
    assert_eq!(flow.error(WEB), "consent");
    set_rules(&flow.world, &patch(Renewal::AtOnce)).unwrap();
    assert_eq!(flow.error(WEB), "rules");
    assert_eq!(flow.error(&format!("{WEB}&prompt=none")), "interaction_required");
    signs(&flow.world, ANNA).unwrap();
    assert_eq!(flow.error(WEB), "consent");
}

/// Nor is there an extra read in a realm without an AUP: `cost_test` in `woad-oauth` has the numbers.
#[test]
fn rules_cost_a_token_no_read() {
    let flow = Flow::new();
    let mut token = flow.refresh_token("web");
    let mut refresh = || {
        let before = flow.world.store.reads();
        token = flow.refresh("web", &token).unwrap();
        let after = flow.world.store.reads();
        (after.keys - before.keys, after.ranges - before.ranges, flow.world.store.written().guards)
    };
    let without = refresh();
    set_rules(&flow.world, &patch(Renewal::Usual)).unwrap();
    assert_eq!(refresh(), without);
}

#[test]
fn the_terms_say_who_is_stopped_and_when() {
    let terms = Terms { since_ms: 100, until_ms: 200, void_before_ms: 50, validity_days: 0 };
    let person = |signed| User { aup_signed_ms: signed, ..User::default() };
    for (signed, stop) in [(0, Some(0)), (ASKED_AGAIN, Some(0)), (49, Some(0)), (50, Some(200)), (100, None)] {
        assert_eq!(terms.stop_ms(&person(signed)), stop, "{signed}");
    }
    assert!(!terms.stop(&person(50), Timestamp(199)) && terms.stop(&person(50), Timestamp(200)));
    let ending = Terms { validity_days: 1, ..terms };
    assert_eq!(ending.stop_ms(&person(100)), Some(100 + DAY_MS));
    assert_eq!(ending.stop_ms(&User { service_account: true, ..person(0) }), None);
}

/// A difference means that the on-disk format has changed.
#[test]
fn records_have_their_bytes() {
    let terms = Terms { since_ms: 1, until_ms: 2, void_before_ms: 3, validity_days: 4 };
    let rules = UsageRule {
        url: "a".into(),
        text: "b".into(),
        description: "c".into(),
        reminder_days: vec![30, 1],
        created_ms: 5,
    };
    let reminded = Reminded { through_ms: 1, to_ms: 2, after: vec![3; 16] };
    let lines =
        [("terms", terms.encode_to_vec()), ("rules", rules.encode_to_vec()), ("reminded", reminded.encode_to_vec())];
    compare("records-rules.txt", &lines.map(|(name, bytes)| format!("{name}: {}\n", hex(&bytes))).concat());
}

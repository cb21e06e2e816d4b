//! Tests for access reviews, from creation to closing.

use std::time::Duration;

use Holder::Person;
use raft_store_core::apply::Position;
use raft_store_core::memory::PlainSealer;
use raft_store_core::{Batch, Kv as _, Level, Timestamp, Tx, View};
use woad_identity::review::{ReviewItems, Reviews};
use woad_identity::role::Holder;
use woad_identity::{Caller, UserId, domain, group};

use super::*;
use crate::testing::{ADA, BEN, DENIED, MIRA, World, cells, gid, hour, refused, root, vo};
use crate::time::DAY_MS;

impl World {
    fn campaign(&self, application: Option<&str>, group: Option<&str>) {
        let (application, group) = (application.map(str::to_owned), group.map(str::to_owned));
        let new = NewReview { name: "2027".into(), application, group, ends_ms: hour(1), withdraw_unanswered: true };
        assert_eq!(self.run(|tx| create(tx, &vo(), &new, &root())), Ok(1));
    }

    /// Runs the review job until it has nothing left to do.
    fn upkeep(&self) {
        for key in self.memory.look(due).unwrap().due {
            let mut at = None;
            while let Some(next) = self.memory.run(|tx| step(tx, &key, at.as_ref(), &Caller::job("reviews"))).unwrap() {
                at = Some(next);
            }
        }
    }

    /// Creates a review of the group `cms` with `count` members. The review is open for an hour.
    fn with_members(count: u8) -> (Self, Vec<UserId>) {
        let world = Self::new();
        let (group, members) = (world.group(1, "cms", None), world.crowd(count));
        for member in &members {
            world.join(*member, group);
        }
        world.campaign(None, Some("cms"));
        world.upkeep();
        (world, members)
    }

    fn end_of_the_hour(&self) {
        self.pass(Duration::from_secs(3600));
        self.upkeep();
    }

    fn state(&self) -> (&'static str, u64) {
        let review = self.look(|view| list(view, &vo(), &root())).unwrap().remove(0);
        (review.state, review.held)
    }

    fn members(&self) -> usize {
        self.memory.look(|view| domain::group::members(view, &vo(), gid(1), None, 100)).unwrap().len()
    }

    fn answer(&self, (person, role): (UserId, &str), keep: bool, caller: &Caller) -> Result<(), String> {
        self.run(|tx| answer(tx, &vo(), (1, Person(person), role), keep, caller))
    }
}

#[test]
fn a_campaign_opens_with_a_complete_list_and_withdraws_what_nobody_confirmed() {
    let world = World::new();
    let ada = world.caller("ada");
    world.define("wiki/editor", &[]);
    for person in world.crowd(210).into_iter().chain([ADA, MIRA, BEN]) {
        world.give("wiki/editor", Person(person));
    }
    world.campaign(Some("wiki"), None);
    let list = || world.report("review", &[("review", "1")]);
    assert!(!list().complete);
    refused(world.answer((MIRA, "wiki/editor"), true, &ada), "review-not-open");
    world.upkeep();
    assert_eq!((list().complete, list().rows.len()), (true, 213));

    refused(world.answer((ADA, "wiki/editor"), true, &ada), "own-access");
    world.answer((MIRA, "wiki/editor"), true, &ada).unwrap();
    world.answer((BEN, "wiki/editor"), false, &ada).unwrap();
    assert!(world.roles_of("ben").is_empty());
    world.pass(Duration::from_secs(3600));
    world.upkeep();
    assert_eq!(world.state(), ("held", 211));
    let ada = world.caller("ada");
    world.run(|tx| approve(tx, &vo(), 1, &ada)).unwrap();
    world.upkeep();
    assert_eq!(cells(&world.report("access", &[("application", "wiki")]), &["user_name"]), ["mira"]);
    assert_eq!(world.memory.look(due).unwrap(), DueReviews::default());
}

#[test]
fn managers_review_their_own_group() {
    let world = World::new();
    let group = world.group(1, "cms", None);
    world.join(MIRA, group);
    world.campaign(None, Some("cms"));
    world.upkeep();
    let ben = world.caller("ben");
    refused(world.answer((MIRA, ""), false, &ben), DENIED);
    world.decided(|tx| group::add_manager(tx, &vo(), group, BEN, &root()));
    world.answer((MIRA, ""), false, &ben).unwrap();
    assert!(world.report("access", &[("group", "cms")]).rows.is_empty());
}

#[test]
fn a_campaign_that_would_withdraw_more_than_ten_is_held_until_it_is_extended() {
    let (world, members) = World::with_members(11);
    refused(world.run(|tx| approve(tx, &vo(), 1, &root())), "review-not-held");
    world.end_of_the_hour();
    assert_eq!((world.state(), world.members()), (("held", 11), 11));
    assert_eq!(world.memory.look(due).unwrap(), DueReviews { due: Vec::new(), held: 1 });

    let extend_to = |ends_ms| world.run(|tx| extend(tx, &vo(), 1, ends_ms, &root()));
    refused(extend_to(hour(1)), "later than the present one");
    refused(extend_to(u64::MAX), "within the next 366 days");
    extend_to(hour(2)).unwrap();
    world.answer((members[0], ""), true, &root()).unwrap();
    world.end_of_the_hour();
    assert_eq!((world.state(), world.members()), (("closed", 0), 1));
    refused(extend_to(hour(3)), "review-closed");
    let items = world.memory.look(|view| view.scan::<ReviewItems>(&vo(), None, 99)).unwrap();
    assert!(items.len() == 11 && items.iter().all(|item| item.row.kept_until_ms == hour(2 + 400 * 24)));
}

#[test]
fn an_extended_campaign_is_kept_for_400_days_after_its_cancellation() {
    // More items than one step reads.
    let (world, _) = World::with_members(201);
    world.run(|tx| extend(tx, &vo(), 1, hour(300 * 24), &root())).unwrap();
    world.pass(Duration::from_millis(299 * DAY_MS));
    world.run(|tx| cancel(tx, &vo(), 1, &root())).unwrap();
    world.upkeep();
    assert_eq!(world.memory.look(due).unwrap(), DueReviews::default());
    let stored = || {
        let reviews = world.memory.look(|view| view.scan::<Reviews>(&vo(), None, 9)).unwrap();
        let items = world.memory.look(|view| view.scan::<ReviewItems>(&vo(), None, 999)).unwrap();
        (reviews.len(), items.iter().filter(|item| item.row.answer.is_empty()).count())
    };
    world.pass(Duration::from_millis(399 * DAY_MS));
    assert_eq!(stored(), (1, 201));
    world.pass(Duration::from_millis(2 * DAY_MS));
    assert_eq!(stored(), (0, 0));
}

#[test]
fn one_unanswered_role_of_a_group_with_more_than_ten_members_holds_a_campaign() {
    for (members, state) in [(10, ("closed", 0)), (11, ("held", 1))] {
        let world = World::new();
        let group = world.group(1, "cms", None);
        for member in world.crowd(members) {
            world.join(member, group);
        }
        world.define("wiki/editor", &[]);
        world.give("wiki/editor", Holder::Group(group));
        world.campaign(Some("wiki"), None);
        world.upkeep();
        world.end_of_the_hour();
        assert_eq!(world.state(), state);
    }
}

#[test]
fn a_held_campaign_counts_each_affected_user_once() {
    let world = World::new();
    // More members than one step reads.
    let (groups, members) = ([world.group(1, "cms", None), world.group(2, "atlas", None)], world.crowd(201));
    for member in &members {
        world.join(*member, groups[0]);
    }
    for member in [members[0], BEN] {
        world.join(member, groups[1]);
    }
    world.define("wiki/editor", &[]);
    for holder in [groups.map(Holder::Group), [members[0], MIRA].map(Holder::Person)].concat() {
        world.give("wiki/editor", holder);
    }
    world.campaign(Some("wiki"), None);
    world.upkeep();
    world.end_of_the_hour();
    let users = || world.look(|view| list(view, &vo(), &root())).unwrap()[0].held_users;
    assert_eq!((world.state(), users()), (("held", 4), 203));
    world.run(|tx| cancel(tx, &vo(), 1, &root())).unwrap();
    assert_eq!(users(), 0);
}

#[test]
fn only_administrators_cancel_a_campaign_and_it_then_withdraws_nothing() {
    let (world, members) = World::with_members(2);
    world.decided(|tx| group::add_manager(tx, &vo(), gid(1), BEN, &root()));
    let ben = world.caller("ben");
    refused(world.run(|tx| cancel(tx, &vo(), 1, &ben)), DENIED);
    refused(world.run(|tx| approve(tx, &vo(), 1, &ben)), DENIED);
    refused(world.run(|tx| extend(tx, &vo(), 1, hour(2), &ben)), DENIED);
    refused(world.run(|tx| cancel(tx, &vo(), 2, &root())), "no-such-review");
    world.run(|tx| cancel(tx, &vo(), 1, &root())).unwrap();
    refused(world.answer((members[0], ""), false, &root()), "review-not-open");
    world.end_of_the_hour();
    assert_eq!((world.state(), world.members()), (("cancelled", 0), 2));
}

#[test]
fn a_campaign_that_is_still_revoking_can_be_cancelled() {
    let (world, _) = World::with_members(3);
    world.pass(Duration::from_secs(3600));
    let mut progress = None;
    while world.members() == 3 {
        progress = world.memory.run(|tx| step(tx, &(vo(), 1), progress.as_ref(), &Caller::job("reviews"))).unwrap();
    }
    let review = world.look(|view| list(view, &vo(), &root())).unwrap().remove(0);
    assert_eq!((review.state, review.can_control), ("closing", true));
    world.run(|tx| cancel(tx, &vo(), 1, &root())).unwrap();
    world.upkeep();
    assert_eq!((world.state(), world.members()), (("cancelled", 0), 2));
}

#[test]
fn a_campaign_from_before_a_restore_withdraws_nothing_until_it_is_approved() {
    let (last, members) = World::with_members(2);
    let past = last.restore_point();
    for member in members {
        last.answer((member, ""), true, &root()).unwrap();
    }
    let new = past.restore(&last);
    new.end_of_the_hour();
    assert_eq!((new.state(), new.members()), (("held", 2), 2));
    new.run(|tx| approve(tx, &vo(), 1, &root())).unwrap();
    new.upkeep();
    assert_eq!((new.state(), new.members()), (("closed", 0), 0));
}

#[test]
fn no_new_field_is_written_before_the_upgrade_is_finalised() {
    let (world, _) = World::with_members(11);
    let (before, kv) =
        (Position { level: Level::PEOPLE, applied: world.revision(), ..Position::default() }, world.memory.kv());
    kv.write(Batch { writes: vec![before.write()] }).unwrap();
    let state = kv.snapshot();
    let mut tx = Tx::new(View::open(&state, &PlainSealer, Timestamp(hour(1))).unwrap());
    let cancelled = cancel(&mut tx, &vo(), 1, &root());
    assert!(matches!(cancelled, Err(woad_identity::step::NoStep::Refused(why)) if why.code == "upgrade-not-finalised"));
    assert!(step(&mut tx, &(vo(), 1), None, &root()).unwrap().into_inner().is_some(), "it goes on to withdraw");
    assert!(!tx.has_written());
}

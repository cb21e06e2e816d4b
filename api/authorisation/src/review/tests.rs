//! Campaigns from their beginning to their end.

use std::time::Duration;

use woad_identity::role::Holder::Person;
use woad_identity::{Caller, UserId, group};

use super::*;
use crate::testing::{ADA, BEN, DENIED, MIRA, World, cells, hour, refused, root, vo};

impl World {
    fn campaign(&self, application: Option<&str>, group: Option<&str>) {
        let (application, group) = (application.map(str::to_owned), group.map(str::to_owned));
        let new = NewReview { name: "2027".into(), application, group, ends_ms: hour(1), withdraw_unanswered: true };
        assert_eq!(self.run(|tx| create(tx, &vo(), &new, &root())), Ok(1));
    }

    /// What the job does.
    fn upkeep(&self) {
        for key in self.memory.look(due).unwrap() {
            let mut at = None;
            while let Some(next) = self.memory.run(|tx| step(tx, &key, at.as_ref(), &Caller::job("reviews"))).unwrap() {
                at = Some(next);
            }
        }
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
    assert_eq!(cells(&world.report("access", &[("application", "wiki")]), &["user_name"]), ["mira"]);
    assert!(world.memory.look(due).unwrap().is_empty());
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

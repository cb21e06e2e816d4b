//! Tests for access reviews, from creation to closing.

use std::time::Duration;

use ReviewDecision::{Keep, Revoke};
use RoleHolder::User;
use raft_store_core::apply::ApplyPosition;
use raft_store_core::memory::PlainSealer;
use raft_store_core::{Batch, ClusterLevel, DAY_MS, Kv as _, Timestamp, Tx, View};
use woad_identity::users::access_review::{AccessReviews, ReviewItems};
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::group;
use woad_identity::{Caller, UserId, unchecked};

use super::*;
use crate::testing::{ADA, BEN, DENIED, Fixture, MIRA, assert_rejected, cells, gid, hour, root, vo};

impl Fixture {
    fn create_review(&self, application: Option<&str>, group: Option<&str>) {
        let client_id = application.map(str::to_owned);
        let group = group.map(str::to_owned);
        let new = CreateAccessReviewRequest {
            name: "2027".into(),
            client_id,
            group,
            ends_ms: hour(1),
            revokes_unanswered: true,
        };
        assert_eq!(self.run(|tx| create(tx, &vo(), &new, &root())), Ok(1));
    }

    /// Runs the review job until it has nothing left to do.
    fn run_review_job(&self) {
        for key in self.memory_store.with_view(|view| find_due(view, &vo())).unwrap().due {
            let mut progress = None;
            while let Some(next) =
                self.memory_store.run(|tx| run_step(tx, &key, progress.as_ref(), &Caller::job("reviews"))).unwrap()
            {
                progress = Some(next);
            }
        }
    }

    /// Creates a review of the group `cms` with `count` members. The review is open for an hour.
    fn with_members(count: u8) -> (Self, Vec<UserId>) {
        let fixture = Self::new();
        let group = fixture.create_group(1, "cms", None);
        let members = fixture.create_users(count);
        for member in &members {
            fixture.join(*member, group);
        }
        fixture.create_review(None, Some("cms"));
        fixture.run_review_job();
        (fixture, members)
    }

    fn advance_to_review_end(&self) {
        self.advance_time(Duration::from_secs(3600));
        self.run_review_job();
    }

    fn review_state(&self) -> (&'static str, u64) {
        let review = self.read(|view| list(view, &vo(), &root())).unwrap().remove(0);
        (review.state, review.held_item_count)
    }

    fn member_count(&self) -> usize {
        self.memory_store
            .with_view(|view| unchecked::group::list_members(view, &vo(), gid(1), None, 100))
            .unwrap()
            .len()
    }

    fn submit_decision(
        &self,
        user: UserId,
        role: &str,
        decision: ReviewDecision,
        caller: &Caller,
    ) -> Result<(), String> {
        self.run(|tx| submit_decision(tx, &vo(), 1, User(user), role, decision, caller))
    }
}

#[test]
fn review_opens_with_a_complete_list_and_revokes_unconfirmed_access() {
    let fixture = Fixture::new();
    let ada = fixture.caller("ada");
    fixture.define_role("wiki/editor", &[]);
    for user in fixture.create_users(210).into_iter().chain([ADA, MIRA, BEN]) {
        fixture.grant_role("wiki/editor", User(user));
    }
    fixture.create_review(Some("wiki"), None);
    let run_report = || fixture.report("review", &[("review", "1")]);
    assert!(!run_report().complete);
    assert_rejected(fixture.submit_decision(MIRA, "wiki/editor", Keep, &ada), "review-not-open");
    fixture.run_review_job();
    assert_eq!((run_report().complete, run_report().rows.len()), (true, 213));

    assert_rejected(fixture.submit_decision(ADA, "wiki/editor", Keep, &ada), "own-access");
    fixture.submit_decision(MIRA, "wiki/editor", Keep, &ada).unwrap();
    fixture.submit_decision(BEN, "wiki/editor", Revoke, &ada).unwrap();
    assert!(fixture.roles_of("ben").is_empty());
    fixture.advance_time(Duration::from_secs(3600));
    fixture.run_review_job();
    assert_eq!(fixture.review_state(), ("held", 211));
    let ada = fixture.caller("ada");
    fixture.run(|tx| approve(tx, &vo(), 1, &ada)).unwrap();
    fixture.run_review_job();
    assert_eq!(cells(&fixture.report("access", &[("application", "wiki")]), &["user_name"]), ["mira"]);
    assert_eq!(fixture.memory_store.with_view(|view| find_due(view, &vo())).unwrap(), DueReviews::default());
}

#[test]
fn managers_review_their_own_group() {
    let fixture = Fixture::new();
    let group = fixture.create_group(1, "cms", None);
    fixture.join(MIRA, group);
    fixture.create_review(None, Some("cms"));
    fixture.run_review_job();
    let ben = fixture.caller("ben");
    assert_rejected(fixture.submit_decision(MIRA, "", Revoke, &ben), DENIED);
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), group, BEN, &root()));
    fixture.submit_decision(MIRA, "", Revoke, &ben).unwrap();
    assert!(fixture.report("access", &[("group", "cms")]).rows.is_empty());
}

#[test]
fn review_that_would_revoke_more_than_ten_is_held_until_it_is_extended() {
    let (fixture, members) = Fixture::with_members(11);
    assert_rejected(fixture.run(|tx| approve(tx, &vo(), 1, &root())), "review-not-held");
    fixture.advance_to_review_end();
    assert_eq!((fixture.review_state(), fixture.member_count()), (("held", 11), 11));
    assert_eq!(
        fixture.memory_store.with_view(|view| find_due(view, &vo())).unwrap(),
        DueReviews { due: Vec::new(), held_count: 1 }
    );

    let extend_to = |ends_ms| fixture.run(|tx| extend(tx, &vo(), 1, ends_ms, &root()));
    assert_rejected(extend_to(hour(1)), "later than the current one");
    assert_rejected(extend_to(u64::MAX), "within the next 366 days");
    extend_to(hour(2)).unwrap();
    fixture.submit_decision(members[0], "", Keep, &root()).unwrap();
    fixture.advance_to_review_end();
    assert_eq!((fixture.review_state(), fixture.member_count()), (("closed", 0), 1));
    assert_rejected(extend_to(hour(3)), "review-closed");
    let items = fixture.memory_store.with_view(|view| view.scan::<ReviewItems>(&vo(), None, 99)).unwrap();
    assert!(items.len() == 11 && items.iter().all(|item| item.row.retained_until_ms == hour(2 + 400 * 24)));
}

#[test]
fn extended_review_is_kept_for_400_days_after_its_cancellation() {
    // More items than one step reads.
    let (fixture, _) = Fixture::with_members(201);
    fixture.run(|tx| extend(tx, &vo(), 1, hour(300 * 24), &root())).unwrap();
    fixture.advance_time(Duration::from_millis(299 * DAY_MS));
    fixture.run(|tx| cancel(tx, &vo(), 1, &root())).unwrap();
    fixture.run_review_job();
    assert_eq!(fixture.memory_store.with_view(|view| find_due(view, &vo())).unwrap(), DueReviews::default());
    let stored_counts = || {
        let reviews = fixture.memory_store.with_view(|view| view.scan::<AccessReviews>(&vo(), None, 9)).unwrap();
        let items = fixture.memory_store.with_view(|view| view.scan::<ReviewItems>(&vo(), None, 999)).unwrap();
        (reviews.len(), items.iter().filter(|item| item.row.decision.is_empty()).count())
    };
    fixture.advance_time(Duration::from_millis(399 * DAY_MS));
    assert_eq!(stored_counts(), (1, 201));
    fixture.advance_time(Duration::from_millis(2 * DAY_MS));
    assert_eq!(stored_counts(), (0, 0));
}

#[test]
fn one_unanswered_role_of_a_group_with_more_than_ten_members_holds_a_review() {
    for (members, state) in [(10, ("closed", 0)), (11, ("held", 1))] {
        let fixture = Fixture::new();
        let group = fixture.create_group(1, "cms", None);
        for member in fixture.create_users(members) {
            fixture.join(member, group);
        }
        fixture.define_role("wiki/editor", &[]);
        fixture.grant_role("wiki/editor", RoleHolder::Group(group));
        fixture.create_review(Some("wiki"), None);
        fixture.run_review_job();
        fixture.advance_to_review_end();
        assert_eq!(fixture.review_state(), state);
    }
}

#[test]
fn held_review_counts_each_affected_user_once() {
    let fixture = Fixture::new();
    // More members than one step reads.
    let groups = [fixture.create_group(1, "cms", None), fixture.create_group(2, "atlas", None)];
    let members = fixture.create_users(201);
    for member in &members {
        fixture.join(*member, groups[0]);
    }
    for member in [members[0], BEN] {
        fixture.join(member, groups[1]);
    }
    fixture.define_role("wiki/editor", &[]);
    for holder in [groups.map(RoleHolder::Group), [members[0], MIRA].map(RoleHolder::User)].concat() {
        fixture.grant_role("wiki/editor", holder);
    }
    fixture.create_review(Some("wiki"), None);
    fixture.run_review_job();
    fixture.advance_to_review_end();
    let held_users = || fixture.read(|view| list(view, &vo(), &root())).unwrap()[0].held_users;
    assert_eq!((fixture.review_state(), held_users()), (("held", 4), 203));
    fixture.run(|tx| cancel(tx, &vo(), 1, &root())).unwrap();
    assert_eq!(held_users(), 0);
}

#[test]
fn only_administrators_cancel_a_review_and_it_then_revokes_nothing() {
    let (fixture, members) = Fixture::with_members(2);
    fixture.run_operation(|tx| group::add_manager(tx, &vo(), gid(1), BEN, &root()));
    let ben = fixture.caller("ben");
    assert_rejected(fixture.run(|tx| cancel(tx, &vo(), 1, &ben)), DENIED);
    assert_rejected(fixture.run(|tx| approve(tx, &vo(), 1, &ben)), DENIED);
    assert_rejected(fixture.run(|tx| extend(tx, &vo(), 1, hour(2), &ben)), DENIED);
    assert_rejected(fixture.run(|tx| cancel(tx, &vo(), 2, &root())), "no-such-review");
    fixture.run(|tx| cancel(tx, &vo(), 1, &root())).unwrap();
    assert_rejected(fixture.submit_decision(members[0], "", Revoke, &root()), "review-not-open");
    fixture.advance_to_review_end();
    assert_eq!((fixture.review_state(), fixture.member_count()), (("cancelled", 0), 2));
}

#[test]
fn review_that_is_still_revoking_can_be_cancelled() {
    let (fixture, _) = Fixture::with_members(3);
    fixture.advance_time(Duration::from_secs(3600));
    let mut progress = None;
    while fixture.member_count() == 3 {
        progress = fixture
            .memory_store
            .run(|tx| run_step(tx, &(vo(), 1), progress.as_ref(), &Caller::job("reviews")))
            .unwrap();
    }
    let review = fixture.read(|view| list(view, &vo(), &root())).unwrap().remove(0);
    assert_eq!((review.state, review.can_control), ("closing", true));
    fixture.run(|tx| cancel(tx, &vo(), 1, &root())).unwrap();
    fixture.run_review_job();
    assert_eq!((fixture.review_state(), fixture.member_count()), (("cancelled", 0), 2));
}

#[test]
fn review_from_before_a_restore_revokes_nothing_until_it_is_approved() {
    let (last, members) = Fixture::with_members(2);
    let restore_point_state = last.restore_point();
    for member in members {
        last.submit_decision(member, "", Keep, &root()).unwrap();
    }
    let new = restore_point_state.restore(&last);
    new.advance_to_review_end();
    assert_eq!((new.review_state(), new.member_count()), (("held", 2), 2));
    new.run(|tx| approve(tx, &vo(), 1, &root())).unwrap();
    new.run_review_job();
    assert_eq!((new.review_state(), new.member_count()), (("closed", 0), 0));
}

#[test]
fn no_new_field_is_written_before_the_upgrade_is_finalised() {
    let (fixture, _) = Fixture::with_members(11);
    let before =
        ApplyPosition { level: ClusterLevel::RELEASE_0_3, applied: fixture.revision(), ..ApplyPosition::default() };
    let kv = fixture.memory_store.kv();
    kv.write(Batch { writes: vec![before.to_write_op()] }).unwrap();
    let state = kv.snapshot();
    let mut tx = Tx::new(View::open(&state, &PlainSealer, Timestamp(hour(1))).unwrap());
    let cancelled = cancel(&mut tx, &vo(), 1, &root());
    assert!(
        matches!(cancelled, Err(woad_identity::transaction_step::OperationError::Rejected(reason)) if reason.code == "upgrade-not-finalised")
    );
    assert!(
        run_step(&mut tx, &(vo(), 1), None, &root()).unwrap().into_inner().is_some(),
        "the job continues with the revocations"
    );
    assert!(!tx.has_written());
}

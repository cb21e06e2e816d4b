//! Tests for group membership requests, from creation to decision.

use std::time::Duration;

use raft_store_core::{Denied, StoreError, Stored};
use woad_identity::access::Caller;
use woad_identity::group_request::{GroupRequest, GroupRequestState, GroupRequests, pending};
use woad_identity::outbox::{self, Content, Kind, State};
use woad_identity::{GroupId, RequestId, UserId, group};
use woad_test_realm::vo;

use super::testing::{ADA, CMS, FREE, MAX, MIRA, PAT, PETRA, PROD, Scene};
use super::*;

const DAY: Duration = Duration::from_secs(86_400);
const YES: Decision = Decision::Approve { ends_ms: None };

impl Scene {
    fn ask(&self, person: UserId, group: GroupId) -> Result<RequestId, AskError> {
        let (realm, caller, id) =
            (self.realm_row(), self.by(person), RequestId([&self.random()[..], &[7; 6]].concat().try_into().unwrap()));
        self.memory.run(|tx| ask(tx, &realm, group, "I work there.", id, &caller)).unwrap().map(|stored| stored.key.1)
    }

    fn decide(
        &self,
        by: UserId,
        id: RequestId,
        decision: &Decision,
    ) -> Result<Result<GroupRequestState, DecideError>, StoreError> {
        let (realm, caller, random) = (self.realm_row(), self.by(by), self.random());
        let done = self.memory.run(|tx| decide(tx, &realm, id, decision, random, &caller))?;
        Ok(done.map(|stored| stored.row.state().unwrap()))
    }

    fn waiting(&self, by: UserId) -> Vec<RequestId> {
        let (realm, caller) = (self.realm_row(), self.by(by));
        let found: Vec<Stored<GroupRequests>> = self.memory.look(|view| waiting(view, &realm, &caller)).unwrap();
        found.into_iter().map(|one| one.key.1).collect()
    }

    fn seen_by(&self, by: UserId, filter: &Filter) -> Vec<String> {
        let caller = self.by(by);
        let found = self.memory.look(|view| list(view, &vo(), filter, &caller)).unwrap().unwrap();
        found
            .iter()
            .map(|one| format!("{} {} {}", one.person.row.user_name, one.group_name, one.state.name()))
            .collect()
    }

    /// Returns the recipient and kind of each email, oldest first.
    fn mails(&self) -> Vec<String> {
        let all = self.memory.look(|view| outbox::list(view, Kind::Mail, State::ALL, 99, &Caller::system())).unwrap();
        all.into_iter().rev().map(|mail| format!("{} {}", mail.row.to, mail.row.about)).collect()
    }

    fn is_in(&self, person: UserId, group: GroupId) -> bool {
        self.seen(|seen| seen.membership(person, group)).is_some()
    }

    fn remind(&self) -> usize {
        let before = self.mails().len();
        let (realm, random) = (self.realm_row(), self.random());
        let due = self.memory.look(|view| due(view, &realm)).unwrap();
        self.memory.run(|tx| remind(tx, &realm, &due, random)).unwrap();
        self.mails().len() - before
    }
}

fn no(reason: &str) -> Decision {
    Decision::Refuse { reason: reason.into() }
}

#[test]
fn a_member_asks_and_a_manager_lets_them_in() {
    let scene = Scene::new();
    let id = scene.ask(MIRA, CMS).unwrap();
    assert_eq!(scene.ask(MIRA, CMS), Err(AskError::Asked));
    assert_eq!((scene.waiting(MAX), scene.waiting(ADA), scene.waiting(PAT)), (vec![id], vec![id], vec![]));
    for other in [PAT, MIRA, PETRA] {
        assert!(matches!(scene.decide(other, id, &YES), Err(StoreError::Denied(Denied::Needs(_)))));
    }
    assert_eq!(scene.decide(MAX, id, &YES).unwrap(), Ok(GroupRequestState::Approved));
    assert!(scene.is_in(MIRA, CMS));
    assert_eq!(scene.mails(), ["mira@example.org group-approved"]);
    assert_eq!(scene.ask(MIRA, CMS), Err(AskError::Member));
    let again = DecideError::Decided { from: GroupRequestState::Approved, to: GroupRequestState::Refused };
    assert_eq!(scene.decide(MAX, id, &no("late")).unwrap(), Err(again), "decisions are final");
    assert_eq!(scene.waiting(MAX), []);
}

#[test]
fn who_is_refused_is_told_why_and_may_ask_again() {
    let scene = Scene::new();
    let id = scene.ask(MIRA, CMS).unwrap();
    assert_eq!(scene.decide(MAX, id, &no(" \r\n")).unwrap(), Err(DecideError::NoReason));
    assert_eq!(scene.decide(MAX, id, &no("Only the shift crew.")).unwrap(), Ok(GroupRequestState::Refused));
    assert!(!scene.is_in(MIRA, CMS));
    let system = Caller::system();
    let mail = scene.memory.look(|view| outbox::list(view, Kind::Mail, State::ALL, 1, &system)).unwrap().remove(0);
    let said = scene.memory.look(|view| outbox::show(view, &mail.key, &system)).unwrap().unwrap().content;
    assert!(matches!(said, Some(Content::Mail(mail)) if mail.text.contains("\nOnly the shift crew.\n")));
    assert!(scene.ask(MIRA, CMS).is_ok());
}

/// Joining a subgroup also joins its ancestors.
#[test]
fn whoever_may_let_them_in_is_asked() {
    let scene = Scene::new();
    let id = scene.ask(MIRA, PROD).unwrap();
    assert_eq!((scene.waiting(PETRA), scene.waiting(MAX)), (vec![], vec![id]));
    let asked = |id| -> Vec<UserId> {
        let of = |view: &raft_store_core::View<'_>| {
            let row = woad_identity::group_request::get(view, &vo(), id)?.unwrap().row;
            deciders(view, &vo(), &row)
        };
        scene.memory.look(of).unwrap().into_iter().map(|person| person.key.1).collect()
    };
    assert_eq!(asked(id), [MAX]);
    scene.join(MIRA, CMS, None);
    assert_eq!((scene.waiting(PETRA), asked(id)), (vec![id], vec![PETRA]));
    scene.set_person_active(PETRA, false);
    assert_eq!(asked(id), [MAX], "the next one above");
    let free = scene.ask(PAT, FREE).unwrap();
    assert_eq!(asked(free), [ADA], "nobody looks after it");
}

#[test]
fn a_membership_can_have_an_end() {
    let scene = Scene::new();
    let id = scene.ask(MIRA, CMS).unwrap();
    let past = Decision::Approve { ends_ms: Some(1) };
    assert_eq!(scene.decide(MAX, id, &past).unwrap(), Err(DecideError::Member(group::MemberError::Span)));
    let ends_ms = woad_test_realm::NOW_MS + 86_400_000;
    scene.decide(MAX, id, &Decision::Approve { ends_ms: Some(ends_ms) }).unwrap().unwrap();
    assert_eq!(scene.seen(|seen| seen.membership(MIRA, CMS)).unwrap().row.ends_ms, ends_ms);
}

#[test]
fn members_see_their_own_requests_and_managers_those_for_their_groups() {
    let scene = Scene::new();
    scene.ask(MIRA, CMS).unwrap();
    scene.ask(MIRA, FREE).unwrap();
    scene.ask(PAT, PROD).unwrap();
    scene.ask(ADA, FREE).unwrap();
    let any = Filter::default();
    assert_eq!(scene.seen_by(MIRA, &any), ["mira cms pending", "mira free pending"]);
    assert_eq!(scene.seen_by(MAX, &any), ["mira cms pending", "pat cms/prod pending"]);
    assert_eq!(scene.seen_by(PETRA, &any), ["pat cms/prod pending"]);
    assert_eq!(scene.seen_by(ADA, &any).len(), 4);
    let of = |name: &str| Filter { user_name: Some(name.into()), ..Filter::default() };
    assert_eq!(scene.seen_by(ADA, &of("ADA")), ["ada free pending"], "an administrator is a member like all others");
    assert_eq!(scene.seen_by(MIRA, &of("pat")), [""; 0]);
    let free = Filter { group_name: Some("Free".into()), state: Some(GroupRequestState::Pending), ..Filter::default() };
    assert_eq!(scene.seen_by(ADA, &free), ["ada free pending", "mira free pending"]);
    let approved = Filter { state: Some(GroupRequestState::Approved), ..Filter::default() };
    scene.join(PAT, PROD, None);
    assert_eq!(scene.seen_by(ADA, &approved), ["pat cms/prod approved"], "who was put there needs no decision");
    assert_eq!(scene.waiting(MAX).len(), 1);
}

#[test]
fn members_take_back_what_waits_and_nothing_else() {
    let scene = Scene::new();
    let (mira, pat) = (scene.by(MIRA), scene.by(PAT));
    let id = scene.ask(MIRA, CMS).unwrap();
    let take_back = |id, by: &Caller| scene.memory.run(|tx| withdraw(tx, &vo(), id, by));
    assert!(take_back(id, &pat).is_err());
    assert_eq!(take_back(id, &mira).unwrap(), Ok(()));
    let id = scene.ask(MIRA, CMS).unwrap();
    scene.decide(MAX, id, &no("No.")).unwrap().unwrap();
    assert!(take_back(id, &mira).is_err());
    assert_eq!(take_back(id, &scene.by(ADA)).unwrap(), Ok(()));
    assert_eq!(take_back(id, &scene.by(ADA)).unwrap(), Err(NoRequest));
}

#[test]
fn those_who_decide_are_told_at_once_where_the_realm_sends_mails() {
    for (scene, told) in [(Scene::new(), 1), (Scene::silent(), 0)] {
        scene.ask(MIRA, CMS).unwrap();
        let realm = scene.realm_row();
        assert_eq!(scene.memory.look(|view| crate::digest::due(view, &realm)).unwrap().len(), told);
    }
}

#[test]
fn a_reminder_comes_once_for_all_that_waits() {
    let scene = Scene::new();
    scene.ask(MIRA, CMS).unwrap();
    scene.ask(PAT, CMS).unwrap();
    assert_eq!(scene.remind(), 0, "nobody has waited for long");
    scene.pass(DAY * 3);
    assert_eq!(scene.remind(), 1);
    assert_eq!(scene.remind(), 0);
    scene.pass(DAY);
    assert_eq!(scene.remind(), 0);
    scene.pass(DAY * 2);
    scene.join(MIRA, CMS, None);
    assert_eq!(scene.remind(), 1);
    assert_eq!(scene.seen_by(MAX, &Filter { state: Some(GroupRequestState::Approved), ..Filter::default() }).len(), 1);
}

#[test]
fn of_many_old_requests_none_is_forgotten() {
    let scene = Scene::new();
    for n in 0..160_u8 {
        let (person, group) = (vec![n; 16], CMS.0.to_vec());
        let state = GroupRequestState::Pending.stored();
        let row = GroupRequest { person, group, state, created_ms: woad_test_realm::NOW_MS, ..GroupRequest::default() };
        scene.commit(|tx| {
            tx.put::<GroupRequests>((vo(), RequestId([n; 16])), row.clone()).unwrap().unwrap();
        });
    }
    scene.pass(DAY * 3);
    for _ in 0..4 {
        assert_eq!(scene.remind(), 1);
        scene.pass(DAY);
    }
    let all = scene.memory.look(|view| pending(view, &vo())).unwrap();
    assert!(all.len() == 160 && all.iter().all(|one| one.row.reminded_ms != 0));
}

#[test]
fn members_leave_by_themselves_with_all_that_is_below() {
    let scene = Scene::new();
    for person in [MIRA, PAT] {
        scene.join(person, PROD, None);
    }
    let mira = scene.by(MIRA);
    for _ in 0..2 {
        scene.decided(|tx| leave(tx, &vo(), CMS, &[CMS, PROD].into(), &mira));
    }
    assert!(!scene.is_in(MIRA, CMS) && !scene.is_in(MIRA, PROD) && scene.is_in(PAT, PROD));
}

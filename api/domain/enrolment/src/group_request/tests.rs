//! Tests for group membership requests, from creation to decision.

use raft_store_core::{DAY, DAY_MS, PermissionDenial, StoreError, StoredRecord};
use woad_identity::access::Caller;
use woad_identity::events::outbox::{self, MessageContent, MessageKind, MessageState};
use woad_identity::lifecycle::group_request::{GroupRequest, GroupRequestState, GroupRequests, list_pending};
use woad_identity::users::group;
use woad_identity::{GroupId, RecordKey as _, RequestId, UserId};
use woad_test_realm::vo;

use super::testing::{ADA, CMS, Fixture, MAX, MIRA, PAT, PETRA, PROD, UNMANAGED};
use super::*;

const APPROVE: GroupRequestDecision = GroupRequestDecision::Approve { expires_ms: None };

impl Fixture {
    fn request_membership(&self, user: UserId, group: GroupId) -> Result<RequestId, CreateGroupRequestError> {
        let realm = self.realm_row();
        let caller = self.session_caller(user);
        let id = RequestId([&self.random()[..], &[7; 6]].concat().try_into().unwrap());
        self.memory_store
            .run(|tx| create_request(tx, &realm, group, "I work there.", id, &caller))
            .unwrap()
            .map(|stored| stored.id())
    }

    fn decide(
        &self,
        actor: UserId,
        id: RequestId,
        decision: &GroupRequestDecision,
    ) -> Result<Result<GroupRequestState, DecideGroupRequestError>, StoreError> {
        let realm = self.realm_row();
        let caller = self.session_caller(actor);
        let random = self.random();
        let result = self.memory_store.run(|tx| decide(tx, &realm, id, decision, random, &caller))?;
        Ok(result.map(|stored| stored.row.state().unwrap()))
    }

    fn pending_for(&self, actor: UserId) -> Vec<RequestId> {
        let realm = self.realm_row();
        let caller = self.session_caller(actor);
        let requests: Vec<StoredRecord<GroupRequests>> =
            self.memory_store.with_view(|view| super::list_pending(view, &realm, &caller)).unwrap();
        requests.into_iter().map(|request| request.id()).collect()
    }

    fn visible_to(&self, actor: UserId, filter: &GroupRequestFilter) -> Vec<String> {
        let caller = self.session_caller(actor);
        let requests = self.memory_store.with_view(|view| list(view, &vo(), filter, &caller)).unwrap().unwrap();
        requests
            .iter()
            .map(|request| format!("{} {} {}", request.user.row.user_name, request.group_name, request.state.name()))
            .collect()
    }

    /// Returns the recipient and kind of each email, oldest first.
    fn email_summaries(&self) -> Vec<String> {
        let messages = self
            .memory_store
            .with_view(|view| outbox::list(view, MessageKind::Mail, MessageState::ALL, 99, &Caller::system()))
            .unwrap();
        messages.into_iter().rev().map(|email| format!("{} {}", email.row.to, email.row.purpose)).collect()
    }

    fn is_group_member(&self, user: UserId, group: GroupId) -> bool {
        self.read_as_system(|reader| reader.membership(user, group)).is_some()
    }

    fn run_reminders(&self) -> usize {
        let before = self.email_summaries().len();
        let realm = self.realm_row();
        let mut scan = ReminderScan::default();
        while self.memory_store.with_view(|view| scan.step(view, &realm)).unwrap() {}
        for batch in scan.into_batches() {
            let random = self.random();
            self.memory_store.run(|tx| send_reminders(tx, &realm, &batch, random)).unwrap();
        }
        self.email_summaries().len() - before
    }
}

fn rejection(reason: &str) -> GroupRequestDecision {
    GroupRequestDecision::Reject { reason: reason.into() }
}

#[test]
fn manager_approves_a_membership_request() {
    let fixture = Fixture::new();
    let id = fixture.request_membership(MIRA, CMS).unwrap();
    assert_eq!(fixture.request_membership(MIRA, CMS), Err(CreateGroupRequestError::AlreadyRequested));
    assert_eq!(
        (fixture.pending_for(MAX), fixture.pending_for(ADA), fixture.pending_for(PAT)),
        (vec![id], vec![id], vec![])
    );
    for other in [PAT, MIRA, PETRA] {
        assert!(matches!(
            fixture.decide(other, id, &APPROVE),
            Err(StoreError::Denied(PermissionDenial::MissingPermission(_)))
        ));
    }
    assert_eq!(fixture.decide(MAX, id, &APPROVE).unwrap(), Ok(GroupRequestState::Approved));
    assert!(fixture.is_group_member(MIRA, CMS));
    assert_eq!(fixture.email_summaries(), ["mira@example.org group-approved"]);
    assert_eq!(fixture.request_membership(MIRA, CMS), Err(CreateGroupRequestError::AlreadyMember));
    let already_decided_error =
        DecideGroupRequestError::AlreadyDecided { from: GroupRequestState::Approved, to: GroupRequestState::Rejected };
    assert_eq!(fixture.decide(MAX, id, &rejection("late")).unwrap(), Err(already_decided_error), "decisions are final");
    assert_eq!(fixture.pending_for(MAX), []);
}

#[test]
fn rejected_user_is_told_the_reason_and_can_request_again() {
    let fixture = Fixture::new();
    let id = fixture.request_membership(MIRA, CMS).unwrap();
    assert_eq!(fixture.decide(MAX, id, &rejection(" \r\n")).unwrap(), Err(DecideGroupRequestError::MissingReason));
    assert_eq!(fixture.decide(MAX, id, &rejection("Only the shift crew.")).unwrap(), Ok(GroupRequestState::Rejected));
    assert!(!fixture.is_group_member(MIRA, CMS));
    let system = Caller::system();
    let email = fixture
        .memory_store
        .with_view(|view| outbox::list(view, MessageKind::Mail, MessageState::ALL, 1, &system))
        .unwrap()
        .remove(0);
    let entries =
        fixture.memory_store.with_view(|view| outbox::load_entry(view, &email.key, &system)).unwrap().unwrap().content;
    assert!(matches!(entries, Some(MessageContent::Email(email)) if email.text.contains("\nOnly the shift crew.\n")));
    assert!(fixture.request_membership(MIRA, CMS).is_ok());
}

/// Joining a subgroup also joins its ancestors.
#[test]
fn request_goes_to_the_managers_who_can_add_the_user() {
    let fixture = Fixture::new();
    let id = fixture.request_membership(MIRA, PROD).unwrap();
    assert_eq!((fixture.pending_for(PETRA), fixture.pending_for(MAX)), (vec![], vec![id]));
    let approvers_of = |id| -> Vec<UserId> {
        let read_approvers = |view: &raft_store_core::View<'_>| {
            let row = woad_identity::lifecycle::group_request::get(view, &vo(), id)?.unwrap().row;
            list_approvers(view, &vo(), &row)
        };
        fixture.memory_store.with_view(read_approvers).unwrap().into_iter().map(|user| user.id()).collect()
    };
    assert_eq!(approvers_of(id), [MAX]);
    fixture.join(MIRA, CMS, None);
    assert_eq!((fixture.pending_for(PETRA), approvers_of(id)), (vec![id], vec![PETRA]));
    fixture.set_user_active(PETRA, false);
    assert_eq!(approvers_of(id), [MAX], "the manager of the parent group approves");
    let free = fixture.request_membership(PAT, UNMANAGED).unwrap();
    assert_eq!(approvers_of(free), [ADA], "the group has no manager");
}

#[test]
fn approved_membership_can_have_an_expiry() {
    let fixture = Fixture::new();
    let id = fixture.request_membership(MIRA, CMS).unwrap();
    let expired_approval = GroupRequestDecision::Approve { expires_ms: Some(1) };
    assert_eq!(
        fixture.decide(MAX, id, &expired_approval).unwrap(),
        Err(DecideGroupRequestError::Membership(group::MembershipError::EmptyPeriod))
    );
    let expires_ms = woad_test_realm::NOW_MS + DAY_MS;
    fixture.decide(MAX, id, &GroupRequestDecision::Approve { expires_ms: Some(expires_ms) }).unwrap().unwrap();
    assert_eq!(fixture.read_as_system(|seen| seen.membership(MIRA, CMS)).unwrap().row.expires_ms, expires_ms);
}

#[test]
fn members_see_their_own_requests_and_managers_those_for_their_groups() {
    let fixture = Fixture::new();
    fixture.request_membership(MIRA, CMS).unwrap();
    fixture.request_membership(MIRA, UNMANAGED).unwrap();
    fixture.request_membership(PAT, PROD).unwrap();
    fixture.request_membership(ADA, UNMANAGED).unwrap();
    let empty_filter = GroupRequestFilter::default();
    assert_eq!(fixture.visible_to(MIRA, &empty_filter), ["mira cms pending", "mira free pending"]);
    assert_eq!(fixture.visible_to(MAX, &empty_filter), ["mira cms pending", "pat cms/prod pending"]);
    assert_eq!(fixture.visible_to(PETRA, &empty_filter), ["pat cms/prod pending"]);
    assert_eq!(fixture.visible_to(ADA, &empty_filter).len(), 4);
    let filter_by_user =
        |name: &str| GroupRequestFilter { user_name: Some(name.into()), ..GroupRequestFilter::default() };
    assert_eq!(
        fixture.visible_to(ADA, &filter_by_user("ADA")),
        ["ada free pending"],
        "an administrator's own request is pending like any other"
    );
    assert_eq!(fixture.visible_to(MIRA, &filter_by_user("pat")), [""; 0]);
    let free = GroupRequestFilter {
        group_name: Some("Free".into()),
        state: Some(GroupRequestState::Pending),
        ..GroupRequestFilter::default()
    };
    assert_eq!(fixture.visible_to(ADA, &free), ["ada free pending", "mira free pending"]);
    let approved = GroupRequestFilter { state: Some(GroupRequestState::Approved), ..GroupRequestFilter::default() };
    fixture.join(PAT, PROD, None);
    assert_eq!(
        fixture.visible_to(ADA, &approved),
        ["pat cms/prod approved"],
        "adding the user to the group approves the request"
    );
    assert_eq!(fixture.pending_for(MAX).len(), 1);
}

#[test]
fn members_can_withdraw_only_their_pending_requests() {
    let fixture = Fixture::new();
    let mira = fixture.session_caller(MIRA);
    let pat = fixture.session_caller(PAT);
    let id = fixture.request_membership(MIRA, CMS).unwrap();
    let withdraw_as = |id, actor: &Caller| fixture.memory_store.run(|tx| withdraw(tx, &vo(), id, actor));
    assert!(withdraw_as(id, &pat).is_err());
    assert_eq!(withdraw_as(id, &mira).unwrap(), Ok(()));
    let id = fixture.request_membership(MIRA, CMS).unwrap();
    fixture.decide(MAX, id, &rejection("No.")).unwrap().unwrap();
    assert!(withdraw_as(id, &mira).is_err());
    assert_eq!(withdraw_as(id, &fixture.session_caller(ADA)).unwrap(), Ok(()));
    assert_eq!(withdraw_as(id, &fixture.session_caller(ADA)).unwrap(), Err(GroupRequestNotFoundError));
}

#[test]
fn approvers_are_notified_immediately_if_the_realm_sends_email() {
    for (fixture, notified) in [(Fixture::new(), 1), (Fixture::without_email(), 0)] {
        fixture.request_membership(MIRA, CMS).unwrap();
        let realm = fixture.realm_row();
        assert_eq!(
            fixture.memory_store.with_view(|view| crate::approver_digest::list_due(view, &realm)).unwrap().len(),
            notified
        );
    }
}

#[test]
fn one_reminder_covers_all_pending_requests() {
    let fixture = Fixture::new();
    fixture.request_membership(MIRA, CMS).unwrap();
    fixture.request_membership(PAT, CMS).unwrap();
    assert_eq!(fixture.run_reminders(), 0, "no request is old enough");
    fixture.advance_time(DAY * 3);
    assert_eq!(fixture.run_reminders(), 1);
    assert_eq!(fixture.run_reminders(), 0);
    fixture.advance_time(DAY);
    assert_eq!(fixture.run_reminders(), 0);
    fixture.advance_time(DAY * 2);
    fixture.join(MIRA, CMS, None);
    assert_eq!(fixture.run_reminders(), 1);
    assert_eq!(
        fixture
            .visible_to(
                MAX,
                &GroupRequestFilter { state: Some(GroupRequestState::Approved), ..GroupRequestFilter::default() }
            )
            .len(),
        1
    );
}

#[test]
fn every_request_in_a_large_backlog_gets_a_reminder() {
    let fixture = Fixture::new();
    for n in 0..160_u8 {
        let user = vec![n; 16];
        let group = CMS.0.to_vec();
        let state = GroupRequestState::Pending.stored();
        let row = GroupRequest { user, group, state, created_ms: woad_test_realm::NOW_MS, ..GroupRequest::default() };
        fixture.commit(|tx| {
            tx.put::<GroupRequests>((vo(), RequestId([n; 16])), row.clone()).unwrap().unwrap();
        });
    }
    fixture.advance_time(DAY * 3);
    for _ in 0..4 {
        assert_eq!(fixture.run_reminders(), 1);
        fixture.advance_time(DAY);
    }
    let requests = fixture.memory_store.with_view(|view| list_pending(view, &vo())).unwrap();
    assert!(requests.len() == 160 && requests.iter().all(|request| request.row.reminded_ms != 0));
}

#[test]
fn user_who_manages_nothing_reads_only_their_own_requests() {
    let fixture = Fixture::new();
    fixture.request_membership(MIRA, CMS).unwrap();
    let mira = fixture.session_caller(MIRA);
    let list_for_mira = || {
        let before = fixture.memory_store.pairs_read();
        let listed = fixture.memory_store.with_view(|view| list(view, &vo(), &GroupRequestFilter::default(), &mira));
        (listed.unwrap().unwrap().len(), fixture.memory_store.pairs_read() - before)
    };
    let (count, cost) = list_for_mira();
    for group in [CMS, UNMANAGED] {
        fixture.request_membership(PAT, group).unwrap();
    }
    assert_eq!((count, list_for_mira()), (1, (1, cost)));
}

#[test]
fn members_can_leave_a_group_together_with_its_subgroups() {
    let fixture = Fixture::new();
    for user in [MIRA, PAT] {
        fixture.join(user, PROD, None);
    }
    let mira = fixture.session_caller(MIRA);
    for _ in 0..2 {
        fixture.run_operation(|tx| leave(tx, &vo(), CMS, &[CMS, PROD].into(), &mira));
    }
    assert!(
        !fixture.is_group_member(MIRA, CMS)
            && !fixture.is_group_member(MIRA, PROD)
            && fixture.is_group_member(PAT, PROD)
    );
}

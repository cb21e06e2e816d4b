//! Tests for who joins through an invitation, and when.

use std::time::Duration;

use raft_store_core::{DAY_SECS, PermissionDenial, StoreError, StoredRecord};
use woad_identity::access::Caller;
use woad_identity::events::outbox::{self, MessageKind, MessageState};
use woad_identity::lifecycle::invitation::Invitations;
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::users::user;
use woad_identity::users::user::{Email, Provenance, User, UserPatch};
use woad_identity::{GroupId, InvitationId, RecordKey as _, UserId};
use woad_test_realm::vo;

use super::*;
use crate::email::LinkRandomness;
use crate::group_request::testing::{ADA, CMS, Fixture, MAX, MIRA, PAT, PETRA, PROD, UNMANAGED};

const BERT: &str = "bert@example.org";

/// Creates a fixture that offers `cms` at registration, so that its managers may admit users.
pub(super) fn new_fixture() -> Fixture {
    let fixture = Fixture::new();
    let settings = SettingsPatch { registration_groups: Some("cms".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    fixture
}

impl Fixture {
    pub(super) fn link_randomness(&self) -> LinkRandomness {
        let seed = self.revision().0.to_be_bytes();
        LinkRandomness::new([seed; 4].concat().try_into().unwrap(), self.random())
    }

    /// Creates an invitation and returns it with the secret of its link.
    pub(super) fn invite(
        &self,
        actor: &Caller,
        email: &str,
        groups: &[GroupId],
    ) -> Result<Result<(StoredRecord<Invitations>, LinkRandomness), InviteError>, StoreError> {
        let realm = self.realm_row();
        let link = self.link_randomness();
        let id = InvitationId([&self.random()[..], &[9; 6]].concat().try_into().unwrap());
        let new = NewInvitation { email: email.into(), groups: groups.to_vec(), ..NewInvitation::default() };
        let created = self.memory_store.run(|tx| create(tx, &realm, &new, id, &link, actor))?;
        Ok(created.map(|stored| (stored, link)))
    }

    fn accept(&self, link: &LinkRandomness, actor: UserId) -> Result<AcceptOutcome, InvitationNotFoundError> {
        let realm = self.realm_row();
        let caller = self.session_caller(actor);
        let random = self.random();
        self.memory_store.run(|tx| accept(tx, &realm, &link.token.hash(), random, &caller)).unwrap()
    }

    pub(super) fn open_invitation_link(&self, link: &LinkRandomness) -> Option<ResolvedInvitation> {
        self.memory_store.with_view(|view| find_by_token(view, &vo(), &link.token.hash())).unwrap()
    }

    pub(super) fn groups(&self, user: UserId) -> Vec<String> {
        self.read_as_system(|reader| reader.user_groups(user)).into_iter().map(|group| group.full_name).collect()
    }

    fn user_record(&self, user: UserId) -> User {
        self.read_as_system(|reader| reader.user(user)).unwrap().row
    }

    /// Returns the recipient and kind of each email, oldest first.
    fn sent_emails(&self) -> Vec<String> {
        let invitations = self
            .memory_store
            .with_view(|view| outbox::list(view, MessageKind::Mail, MessageState::ALL, 99, &Caller::system()))
            .unwrap();
        invitations.into_iter().rev().map(|email| format!("{} {}", email.row.to, email.row.purpose)).collect()
    }

    fn count_invitations_visible_to(&self, actor: UserId) -> usize {
        let realm = self.realm_row();
        let caller = self.session_caller(actor);
        self.memory_store.with_view(|view| list(view, &realm, &caller)).unwrap().len()
    }
}

#[test]
fn member_joins_immediately_if_invited_at_one_of_their_addresses() {
    let fixture = new_fixture();
    let (_, link) = fixture.invite(&fixture.session_caller(MAX), "Mira@Example.org ", &[CMS]).unwrap().unwrap();
    let open = fixture.open_invitation_link(&link).unwrap();
    assert_eq!((open.groups, open.inviter.unwrap().user_name), (vec!["cms".to_owned()], "max".to_owned()));
    let before = fixture.user_record(MIRA);
    assert_eq!(fixture.accept(&link, MIRA), Ok(AcceptOutcome::Joined));
    assert_eq!(fixture.groups(MIRA), ["cms"]);
    assert_eq!(fixture.user_record(MIRA), before, "the profile is unchanged");
    assert_eq!(fixture.accept(&link, MIRA), Err(InvitationNotFoundError), "the invitation can be accepted only once");
}

#[test]
fn member_with_a_forwarded_invitation_joins_after_the_inviter_approves() {
    let fixture = new_fixture();
    let (stored, link) = fixture.invite(&fixture.session_caller(MAX), BERT, &[CMS]).unwrap().unwrap();
    let id = stored.id();
    for _ in 0..2 {
        assert_eq!(fixture.accept(&link, MIRA), Ok(AcceptOutcome::ApprovalRequested));
    }
    assert_eq!(fixture.groups(MIRA), [""; 0]);
    assert_eq!(fixture.sent_emails(), ["bert@example.org invitation", "max@example.org invitation-claimed"]);
    let realm = fixture.realm_row();
    let random = fixture.random();
    let approve_as = |actor| {
        let caller = fixture.session_caller(actor);
        fixture.memory_store.run(|tx| approve_claim(tx, &realm, id, random, &caller))
    };
    for unknown in [MIRA, PETRA, PAT] {
        assert!(matches!(approve_as(unknown), Err(StoreError::Denied(PermissionDenial::MissingPermission(_)))));
    }
    assert_eq!(approve_as(MAX).unwrap(), Ok(()));
    assert_eq!(fixture.groups(MIRA), ["cms"]);
    assert_eq!(fixture.sent_emails().last().unwrap(), "mira@example.org invitation-allowed");
    assert_eq!(approve_as(MAX).unwrap(), Err(InvitationNotFoundError));
}

#[test]
fn second_claimant_of_a_forwarded_invitation_has_to_wait() {
    let fixture = new_fixture();
    let (stored, link) = fixture.invite(&fixture.session_caller(MAX), BERT, &[CMS]).unwrap().unwrap();
    let outcomes = (fixture.accept(&link, MIRA), fixture.accept(&link, PAT));
    assert_eq!(
        outcomes,
        (Ok(AcceptOutcome::ApprovalRequested), Ok(AcceptOutcome::ClaimedByOther)),
        "the inviter's approval applies only to the first claimant"
    );
    let caller = fixture.session_caller(MAX);
    fixture.run_operation(|tx| reject_claim(tx, &vo(), stored.id(), &caller));
    assert_eq!(fixture.accept(&link, PAT), Ok(AcceptOutcome::ApprovalRequested));
}

#[test]
fn invitee_can_still_join_after_a_claim_is_rejected() {
    let fixture = new_fixture();
    let (stored, link) = fixture.invite(&fixture.session_caller(MAX), "pat@example.org", &[CMS]).unwrap().unwrap();
    fixture.accept(&link, MIRA).unwrap();
    let caller = fixture.session_caller(ADA);
    fixture.run_operation(|tx| reject_claim(tx, &vo(), stored.id(), &caller));
    assert_eq!(fixture.accept(&link, PAT), Ok(AcceptOutcome::Joined));
    assert_eq!((fixture.groups(MIRA).len(), fixture.groups(PAT)), (0, vec!["cms".to_owned()]));
}

#[test]
fn invitation_is_valid_for_seven_days_and_opening_it_changes_nothing() {
    let fixture = new_fixture();
    let (stored, link) = fixture.invite(&fixture.session_caller(MAX), "mira@example.org", &[CMS]).unwrap().unwrap();
    let revision = fixture.revision();
    for _ in 0..3 {
        assert!(fixture.open_invitation_link(&link).is_some());
    }
    assert_eq!(fixture.revision(), revision);
    fixture.advance_time(Duration::from_secs(7 * DAY_SECS - 1));
    let realm = fixture.realm_row();
    let caller = fixture.session_caller(MAX);
    let resend_randomness = fixture.link_randomness();
    fixture.run_operation(|tx| resend(tx, &realm, stored.id(), &resend_randomness, &caller));
    assert!(fixture.open_invitation_link(&link).is_none(), "the earlier link is no longer valid");
    fixture.advance_time(Duration::from_secs(7 * DAY_SECS - 1));
    assert!(fixture.open_invitation_link(&resend_randomness).is_some());
    fixture.advance_time(Duration::from_secs(1));
    assert!(fixture.open_invitation_link(&resend_randomness).is_none());
    assert_eq!(fixture.accept(&resend_randomness, MIRA), Err(InvitationNotFoundError));
}

#[test]
fn managers_can_invite_to_the_groups_offered_at_registration() {
    let fixture = new_fixture();
    for (actor, groups, is_permitted) in [
        (MAX, &[CMS][..], true),
        (MAX, &[], false),
        (MAX, &[CMS, UNMANAGED], false),
        (PETRA, &[PROD], false),
        (PAT, &[CMS], false),
        (ADA, &[CMS, PROD, UNMANAGED], true),
        (ADA, &[], true),
    ] {
        let invited = fixture.invite(&fixture.session_caller(actor), BERT, groups);
        assert_eq!(invited.is_ok_and(|invited| invited.is_ok()), is_permitted, "{actor} {groups:?}");
    }
    assert_eq!(
        (
            fixture.count_invitations_visible_to(ADA),
            fixture.count_invitations_visible_to(MAX),
            fixture.count_invitations_visible_to(PAT)
        ),
        (3, 1, 0)
    );
    let count_invitable = |actor| {
        let realm = fixture.realm_row();
        let caller = fixture.session_caller(actor);
        fixture.memory_store.with_view(|view| list_invitable_groups(view, &realm, &caller)).unwrap().len()
    };
    assert_eq!((count_invitable(ADA), count_invitable(MAX), count_invitable(PETRA)), (1, 1, 0));
}

#[test]
fn invitation_does_not_admit_after_the_inviter_loses_permission() {
    let fixture = new_fixture();
    let (_, link) = fixture.invite(&fixture.session_caller(MAX), "mira@example.org", &[CMS]).unwrap().unwrap();
    fixture.run_operation(|tx| woad_identity::users::group::remove_manager(tx, &vo(), CMS, MAX, &Caller::system()));
    assert_eq!(fixture.accept(&link, MIRA), Ok(AcceptOutcome::ApprovalRequested));
    assert_eq!(fixture.count_invitations_visible_to(ADA), 1, "an administrator decides");
}

#[test]
fn invalid_email_address_gets_no_invitation() {
    let fixture = new_fixture();
    for bad in ["", "bert", "bert@example.org, eve@example.org"] {
        let invited = fixture.invite(&fixture.session_caller(ADA), bad, &[]).unwrap();
        assert_eq!(
            invited.unwrap_err(),
            InviteError::Outbox(woad_identity::events::outbox::OutboxError::InvalidEmailAddress),
            "{bad}"
        );
    }
    assert_eq!(fixture.sent_emails(), [""; 0]);
}

#[test]
fn a_member_with_several_addresses_joins_by_any() {
    let fixture = new_fixture();
    let email = |value: &str| Email { value: value.into(), ..Email::default() };
    let emails = vec![Email { primary: true, ..email("mira@example.org") }, email("mv@lab.example")];
    let patch = UserPatch { emails: Some(emails), ..UserPatch::default() };
    let realm = fixture.realm_row();
    fixture
        .run_operation(|tx| user::update(tx, &realm, MIRA, &patch, None, Provenance::Administrator, &Caller::system()));
    let (_, link) = fixture.invite(&fixture.session_caller(ADA), "MV@lab.example", &[UNMANAGED]).unwrap().unwrap();
    assert_eq!(fixture.accept(&link, MIRA), Ok(AcceptOutcome::Joined));
}

#[test]
fn an_invitation_verifies_only_the_mailbox_that_it_was_sent_to() {
    let fixture = new_fixture();
    let (_, invitation) = fixture.invite(&fixture.session_caller(ADA), "lena@straße.example", &[]).unwrap().unwrap();
    let new = crate::registration::NewRegistration {
        email: "lena@strasse.example".into(),
        ..crate::registration::testing::lena_registration()
    };
    let realm = fixture.realm_row();
    let link = fixture.link_randomness();
    let anonymous_caller = Caller::anonymous(None, "r");
    let ids = RegistrationIds { request: woad_identity::RequestId([7; 16]), user: UserId([7; 16]) };
    let registered =
        fixture.run_operation(|tx| register(tx, &realm, &invitation.token.hash(), &new, ids, &link, &anonymous_caller));
    assert_eq!(registered, InviteeRegistrationOutcome::AwaitingApproval);
}

#[test]
fn the_manager_of_a_subgroup_cannot_invite_a_member_into_its_parent() {
    let fixture = new_fixture();
    fixture.update_settings(SettingsPatch { registration_groups: Some("cms/prod".into()), ..SettingsPatch::default() });
    let (stored, link) = fixture.invite(&fixture.session_caller(PETRA), "mira@example.org", &[PROD]).unwrap().unwrap();
    assert_eq!(fixture.accept(&link, MIRA), Ok(AcceptOutcome::ApprovalRequested));
    assert_eq!(fixture.sent_emails(), ["mira@example.org invitation", "max@example.org invitation-claimed"]);
    for (actor, expected) in [(PETRA, None), (MAX, Some("cms cms/prod"))] {
        let realm = fixture.realm_row();
        let caller = fixture.session_caller(actor);
        let open = fixture.memory_store.with_view(|view| list(view, &realm, &caller)).unwrap().remove(0);
        assert_eq!(open.approvable_groups.map(|groups| groups.join(" ")).as_deref(), expected);
    }
    let approve = |actor| {
        let realm = fixture.realm_row();
        let random = fixture.random();
        let caller = fixture.session_caller(actor);
        fixture.memory_store.run(|tx| approve_claim(tx, &realm, stored.id(), random, &caller))
    };
    assert!(matches!(approve(PETRA), Err(StoreError::Denied(_))));
    assert_eq!(approve(MAX), Ok(Ok(())));
    assert_eq!(fixture.groups(MIRA), ["cms", "cms/prod"]);
}

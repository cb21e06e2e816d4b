//! Tests for who joins through an invitation, and when.

use std::time::Duration;

use raft_store_core::{Denied, StoreError, Stored};
use woad_identity::access::Caller;
use woad_identity::invitation::Invitations;
use woad_identity::outbox::{self, Kind, State};
use woad_identity::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::user::{Email, Provenance, User, UserPatch};
use woad_identity::{GroupId, InvitationId, UserId, user};
use woad_test_realm::vo;

use super::*;
use crate::group_request::testing::{ADA, CMS, FREE, MAX, MIRA, PAT, PETRA, PROD, Scene};
use crate::letter::Fresh;

const BERT: &str = "bert@example.org";

/// Creates a fixture that offers `cms` at registration, so that its managers may admit users.
pub(super) fn scene() -> Scene {
    let scene = Scene::new();
    let settings = SettingsPatch { registration_groups: Some("cms".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    scene.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    scene
}

impl Scene {
    pub(super) fn fresh(&self) -> Fresh {
        let seed = self.revision().0.to_be_bytes();
        Fresh::new([seed; 4].concat().try_into().unwrap(), self.random())
    }

    /// Creates an invitation and returns it with the secret of its link.
    pub(super) fn invite(
        &self,
        by: &Caller,
        email: &str,
        groups: &[GroupId],
    ) -> Result<Result<(Stored<Invitations>, Fresh), InviteError>, StoreError> {
        let (realm, fresh) = (self.realm_row(), self.fresh());
        let id = InvitationId([&self.random()[..], &[9; 6]].concat().try_into().unwrap());
        let new = NewInvitation { email: email.into(), groups: groups.to_vec(), ..NewInvitation::default() };
        let made = self.memory.run(|tx| create(tx, &realm, &new, id, &fresh, by))?;
        Ok(made.map(|stored| (stored, fresh)))
    }

    fn accept(&self, fresh: &Fresh, by: UserId) -> Result<Accepted, NoInvitation> {
        let (realm, caller, random) = (self.realm_row(), self.by(by), self.random());
        self.memory.run(|tx| accept(tx, &realm, &fresh.token.hash(), random, &caller)).unwrap()
    }

    pub(super) fn opened(&self, fresh: &Fresh) -> Option<Open> {
        self.memory.look(|view| open(view, &vo(), &fresh.token.hash())).unwrap()
    }

    pub(super) fn groups(&self, person: UserId) -> Vec<String> {
        self.seen(|seen| seen.groups_of(person)).into_iter().map(|group| group.full_name).collect()
    }

    fn record(&self, person: UserId) -> User {
        self.seen(|seen| seen.user(person)).unwrap().row
    }

    /// Returns the recipient and kind of each email, oldest first.
    fn sent(&self) -> Vec<String> {
        let all = self.memory.look(|view| outbox::list(view, Kind::Mail, State::ALL, 99, &Caller::system())).unwrap();
        all.into_iter().rev().map(|mail| format!("{} {}", mail.row.to, mail.row.about)).collect()
    }

    fn open_to(&self, by: UserId) -> usize {
        let (realm, caller) = (self.realm_row(), self.by(by));
        self.memory.look(|view| list(view, &realm, &caller)).unwrap().len()
    }
}

#[test]
fn a_member_joins_at_once_by_an_invitation_to_one_of_their_addresses() {
    let scene = scene();
    let (_, fresh) = scene.invite(&scene.by(MAX), "Mira@Example.org ", &[CMS]).unwrap().unwrap();
    let open = scene.opened(&fresh).unwrap();
    assert_eq!((open.groups, open.inviter.unwrap().user_name), (vec!["cms".to_owned()], "max".to_owned()));
    let before = scene.record(MIRA);
    assert_eq!(scene.accept(&fresh, MIRA), Ok(Accepted::Joined));
    assert_eq!(scene.groups(MIRA), ["cms"]);
    assert_eq!(scene.record(MIRA), before, "the profile stays");
    assert_eq!(scene.accept(&fresh, MIRA), Err(NoInvitation), "it is used up");
}

#[test]
fn whoever_got_an_invitation_to_somebody_else_joins_after_the_inviters_yes() {
    let scene = scene();
    let (stored, fresh) = scene.invite(&scene.by(MAX), BERT, &[CMS]).unwrap().unwrap();
    let id = stored.key.1;
    for _ in 0..2 {
        assert_eq!(scene.accept(&fresh, MIRA), Ok(Accepted::Asked));
    }
    assert_eq!(scene.groups(MIRA), [""; 0]);
    assert_eq!(scene.sent(), ["bert@example.org invitation", "max@example.org invitation-claimed"]);
    let (realm, random) = (scene.realm_row(), scene.random());
    let allowed = |by| {
        let caller = scene.by(by);
        scene.memory.run(|tx| allow(tx, &realm, id, random, &caller))
    };
    for nobody in [MIRA, PETRA, PAT] {
        assert!(matches!(allowed(nobody), Err(StoreError::Denied(Denied::Needs(_)))));
    }
    assert_eq!(allowed(MAX).unwrap(), Ok(()));
    assert_eq!(scene.groups(MIRA), ["cms"]);
    assert_eq!(scene.sent().last().unwrap(), "mira@example.org invitation-allowed");
    assert_eq!(allowed(MAX).unwrap(), Err(NoInvitation));
}

#[test]
fn of_two_members_who_ask_for_an_invitation_to_somebody_else_the_second_has_to_wait() {
    let scene = scene();
    let (stored, fresh) = scene.invite(&scene.by(MAX), BERT, &[CMS]).unwrap().unwrap();
    let asked = (scene.accept(&fresh, MIRA), scene.accept(&fresh, PAT));
    assert_eq!(asked, (Ok(Accepted::Asked), Ok(Accepted::Later)), "the inviter's yes is for whom they see");
    let caller = scene.by(MAX);
    scene.decided(|tx| turn_down(tx, &vo(), stored.key.1, &caller));
    assert_eq!(scene.accept(&fresh, PAT), Ok(Accepted::Asked));
}

#[test]
fn after_a_no_the_invited_person_can_still_join() {
    let scene = scene();
    let (stored, fresh) = scene.invite(&scene.by(MAX), "pat@example.org", &[CMS]).unwrap().unwrap();
    scene.accept(&fresh, MIRA).unwrap();
    let caller = scene.by(ADA);
    scene.decided(|tx| turn_down(tx, &vo(), stored.key.1, &caller));
    assert_eq!(scene.accept(&fresh, PAT), Ok(Accepted::Joined));
    assert_eq!((scene.groups(MIRA).len(), scene.groups(PAT)), (0, vec!["cms".to_owned()]));
}

#[test]
fn an_invitation_lives_seven_days_and_opening_it_changes_nothing() {
    let scene = scene();
    let (stored, fresh) = scene.invite(&scene.by(MAX), "mira@example.org", &[CMS]).unwrap().unwrap();
    let revision = scene.revision();
    for _ in 0..3 {
        assert!(scene.opened(&fresh).is_some());
    }
    assert_eq!(scene.revision(), revision);
    scene.pass(Duration::from_secs(7 * 86_400 - 1));
    let (realm, caller, again) = (scene.realm_row(), scene.by(MAX), scene.fresh());
    scene.decided(|tx| send_again(tx, &realm, stored.key.1, &again, &caller));
    assert!(scene.opened(&fresh).is_none(), "the earlier link has ended");
    scene.pass(Duration::from_secs(7 * 86_400 - 1));
    assert!(scene.opened(&again).is_some());
    scene.pass(Duration::from_secs(1));
    assert!(scene.opened(&again).is_none());
    assert_eq!(scene.accept(&again, MIRA), Err(NoInvitation));
}

#[test]
fn managers_invite_to_the_groups_that_people_can_apply_to() {
    let scene = scene();
    for (by, groups, may) in [
        (MAX, &[CMS][..], true),
        (MAX, &[], false),
        (MAX, &[CMS, FREE], false),
        (PETRA, &[PROD], false),
        (PAT, &[CMS], false),
        (ADA, &[CMS, PROD, FREE], true),
        (ADA, &[], true),
    ] {
        let invited = scene.invite(&scene.by(by), BERT, groups);
        assert_eq!(invited.is_ok_and(|invited| invited.is_ok()), may, "{by} {groups:?}");
    }
    assert_eq!((scene.open_to(ADA), scene.open_to(MAX), scene.open_to(PAT)), (3, 1, 0));
    let offered = |by| {
        let (realm, caller) = (scene.realm_row(), scene.by(by));
        scene.memory.look(|view| invitable_groups(view, &realm, &caller)).unwrap().len()
    };
    assert_eq!((offered(ADA), offered(MAX), offered(PETRA)), (1, 1, 0));
}

#[test]
fn an_invitation_of_somebody_who_lost_the_right_lets_in_nobody() {
    let scene = scene();
    let (_, fresh) = scene.invite(&scene.by(MAX), "mira@example.org", &[CMS]).unwrap().unwrap();
    scene.decided(|tx| woad_identity::group::remove_manager(tx, &vo(), CMS, MAX, &Caller::system()));
    assert_eq!(scene.accept(&fresh, MIRA), Ok(Accepted::Asked));
    assert_eq!(scene.open_to(ADA), 1, "an administrator decides");
}

#[test]
fn an_address_that_is_none_gets_no_invitation() {
    let scene = scene();
    for bad in ["", "bert", "bert@example.org, eve@example.org"] {
        let invited = scene.invite(&scene.by(ADA), bad, &[]).unwrap();
        assert_eq!(invited.unwrap_err(), InviteError::Mail(woad_identity::outbox::OutboxError::Address), "{bad}");
    }
    assert_eq!(scene.sent(), [""; 0]);
}

#[test]
fn a_member_with_several_addresses_joins_by_any() {
    let scene = scene();
    let email = |value: &str, primary| Email { value: value.into(), primary, ..Email::default() };
    let emails = vec![email("mira@example.org", true), email("mv@lab.example", false)];
    let patch = UserPatch { emails: Some(emails), ..UserPatch::default() };
    let realm = scene.realm_row();
    scene.decided(|tx| user::update(tx, &realm, MIRA, &patch, None, Provenance::Administrator, &Caller::system()));
    let (_, fresh) = scene.invite(&scene.by(ADA), "MV@lab.example", &[FREE]).unwrap().unwrap();
    assert_eq!(scene.accept(&fresh, MIRA), Ok(Accepted::Joined));
}

#[test]
fn an_invitation_verifies_only_the_mailbox_that_it_was_sent_to() {
    let scene = scene();
    let (_, invitation) = scene.invite(&scene.by(ADA), "lena@straße.example", &[]).unwrap().unwrap();
    let new = crate::registration::NewRegistration {
        email: "lena@strasse.example".into(),
        ..crate::registration::testing::lena()
    };
    let (realm, fresh, stranger) = (scene.realm_row(), scene.fresh(), Caller::anonymous(None, "r"));
    let ids = (woad_identity::RequestId([7; 16]), UserId([7; 16]));
    let registered = scene.decided(|tx| register(tx, &realm, &invitation.token.hash(), &new, ids, &fresh, &stranger));
    assert_eq!(registered, Registered::Applied);
}

#[test]
fn the_manager_of_a_subgroup_cannot_invite_a_member_into_its_parent() {
    let scene = scene();
    scene.set(SettingsPatch { registration_groups: Some("cms/prod".into()), ..SettingsPatch::default() });
    let (stored, fresh) = scene.invite(&scene.by(PETRA), "mira@example.org", &[PROD]).unwrap().unwrap();
    assert_eq!(scene.accept(&fresh, MIRA), Ok(Accepted::Asked));
    assert_eq!(scene.sent(), ["mira@example.org invitation", "max@example.org invitation-claimed"]);
    for (by, expected) in [(PETRA, None), (MAX, Some("cms cms/prod"))] {
        let (realm, caller) = (scene.realm_row(), scene.by(by));
        let open = scene.memory.look(|view| list(view, &realm, &caller)).unwrap().remove(0);
        assert_eq!(open.approvable_groups.map(|groups| groups.join(" ")).as_deref(), expected);
    }
    let approve = |by| {
        let (realm, random, caller) = (scene.realm_row(), scene.random(), scene.by(by));
        scene.memory.run(|tx| allow(tx, &realm, stored.key.1, random, &caller))
    };
    assert!(matches!(approve(PETRA), Err(StoreError::Denied(_))));
    assert_eq!(approve(MAX), Ok(Ok(())));
    assert_eq!(scene.groups(MIRA), ["cms", "cms/prod"]);
}

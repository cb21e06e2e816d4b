//! Tests for who joins through an invitation link, and until when.

use std::time::Duration;

use raft_store_core::{ClusterLevel, DAY_SECS, StoreError};
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm::SettingsPatch;
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::group;
use woad_identity::{Caller, GroupId, InvitationId, RequestId, UserId};
use woad_test_realm::vo;

use super::*;
use crate::group_request::testing::{ADA, CMS, Fixture, MAX, MIRA, PAT, PETRA, PROD, UNMANAGED};
use crate::invitation::tests::new_fixture;
use crate::invitation::{self, InvitationNotFoundError, InviteeRegistrationError, RegistrationIds};
use crate::registration::NewRegistration;
use crate::registration::testing::lena_registration;

const LINK: InvitationId = InvitationId([0xc1; 16]);

/// Creates a link for two users.
fn create_as(fixture: &Fixture, actor: UserId, group: GroupId) -> Result<TokenHash, StoreError> {
    let (caller, token) = (fixture.session_caller(actor), fixture.link_randomness().token.hash());
    let new = NewLink { name: "Course".into(), groups: vec![group], max_uses: 2, expires_ms: None };
    fixture.memory_store.run(|tx| create(tx, &vo(), &new, LINK, &token, &caller))?.unwrap();
    Ok(token)
}

fn join_as(fixture: &Fixture, token: &TokenHash, user: UserId) -> Result<(), JoinError> {
    let caller = fixture.session_caller(user);
    fixture.memory_store.run(|tx| join(tx, &vo(), token, &caller)).unwrap()
}

/// Requests an invitation for the student with this number, and returns its token.
fn request_as(fixture: &Fixture, token: &TokenHash, student: u8) -> Result<TokenHash, RequestInvitationError> {
    let (realm, randomness, email) =
        (fixture.realm_row(), fixture.link_randomness(), format!("s{student}@example.org"));
    let request = InvitationRequest { id: InvitationId([student; 16]), email: &email, language: "" };
    let caller = Caller::anonymous(None, "r");
    fixture.memory_store.run(|tx| request_invitation(tx, &realm, token, &request, &randomness, &caller)).unwrap()?;
    Ok(randomness.token.hash())
}

fn register_as(fixture: &Fixture, token: &TokenHash, student: u8) -> Result<(), InviteeRegistrationError> {
    let (realm, randomness, caller) = (fixture.realm_row(), fixture.link_randomness(), Caller::anonymous(None, "r"));
    let new = NewRegistration {
        user_name: format!("student{student}"),
        email: format!("s{student}@example.org"),
        ..lena_registration()
    };
    let ids = RegistrationIds { request: RequestId([student; 16]), user: UserId([student; 16]) };
    let result =
        fixture.memory_store.run(|tx| invitation::register(tx, &realm, token, &new, ids, &randomness, &caller));
    result.unwrap().map(drop)
}

#[test]
fn link_admits_its_maximum_however_many_invitations_were_requested() {
    let fixture = new_fixture();
    let token = create_as(&fixture, MAX, CMS).unwrap();
    let [first, second, third] = [1, 2, 3].map(|student| request_as(&fixture, &token, student).unwrap());
    for _ in 0..3 {
        assert_eq!(join_as(&fixture, &token, MIRA), Ok(()), "a member is counted once");
    }
    assert_eq!(register_as(&fixture, &first, 9), Err(InviteeRegistrationError::OtherAddress));
    assert_eq!(register_as(&fixture, &second, 2), Ok(()));
    assert_eq!([fixture.groups(MIRA), fixture.groups(UserId([2; 16]))], [["cms"], ["cms"]]);
    assert_eq!(register_as(&fixture, &third, 3), Err(InvitationNotFoundError.into()));
    assert_eq!(join_as(&fixture, &token, PAT), Err(JoinError::LinkNotFound));
}

#[test]
fn link_and_its_invitations_end_together() {
    let endings: [fn(&Fixture); 4] = [
        |fixture| fixture.run_operation(|tx| revoke(tx, &vo(), LINK, &Caller::system())),
        |fixture| fixture.advance_time(Duration::from_secs(DAY_SECS)),
        |fixture| {
            fixture.run_operation(|tx| group::remove_manager(tx, &vo(), CMS, MAX, &Caller::system()));
        },
        |fixture| {
            let holder = RoleHolder::Group(CMS);
            fixture.run_operation(|tx| admin_role::grant(tx, &vo(), Role::Auditor, holder, None, &Caller::system()));
        },
    ];
    for end in endings {
        let fixture = new_fixture();
        let token = create_as(&fixture, MAX, CMS).unwrap();
        fixture.advance_time(Duration::from_secs((DEFAULT_DAYS - 1) * DAY_SECS));
        let requested = request_as(&fixture, &token, 1).unwrap();
        end(&fixture);
        assert_eq!(register_as(&fixture, &requested, 1), Err(InvitationNotFoundError.into()));
        assert_eq!(request_as(&fixture, &token, 2), Err(RequestInvitationError::LinkNotFound));
        assert_eq!(join_as(&fixture, &token, MIRA), Err(JoinError::LinkNotFound));
        let (realm, caller) = (fixture.realm_row(), fixture.session_caller(MIRA));
        let accepted = fixture.memory_store.run(|tx| invitation::accept(tx, &realm, &requested, [0; 10], &caller));
        assert_eq!(accepted.unwrap(), Err(InvitationNotFoundError));
    }
}

#[test]
fn only_users_who_may_invite_create_list_and_revoke_a_link() {
    let fixture = new_fixture();
    for (actor, group) in [(PAT, CMS), (MAX, UNMANAGED)] {
        assert!(matches!(create_as(&fixture, actor, group), Err(StoreError::Denied(_))));
    }
    create_as(&fixture, ADA, UNMANAGED).unwrap();
    let caller = fixture.session_caller(MAX);
    assert!(fixture.memory_store.with_view(|view| list(view, &vo(), &caller)).unwrap().is_empty());
    assert!(matches!(fixture.memory_store.run(|tx| revoke(tx, &vo(), LINK, &caller)), Err(StoreError::Denied(_))));
}

#[test]
fn link_of_a_subgroups_manager_adds_no_member_to_the_parent() {
    let fixture = new_fixture();
    fixture.update_settings(SettingsPatch { registration_groups: Some("cms/prod".into()), ..SettingsPatch::default() });
    let token = create_as(&fixture, PETRA, PROD).unwrap();
    assert_eq!(join_as(&fixture, &token, MIRA), Err(JoinError::NotPermitted));
    fixture.join(MIRA, CMS, None);
    assert_eq!(join_as(&fixture, &token, MIRA), Ok(()));
}

#[test]
fn requests_for_one_address_are_rate_limited() {
    let fixture = new_fixture();
    let token = create_as(&fixture, MAX, CMS).unwrap();
    let error = (0..10).find_map(|_| request_as(&fixture, &token, 1).err());
    assert_eq!(error, Some(RequestInvitationError::RateLimited));
}

#[test]
fn link_needs_a_finalised_upgrade() {
    let fixture = new_fixture();
    fixture.memory_store.set_level(ClusterLevel::RELEASE_0_3);
    let new = NewLink { name: "Course".into(), groups: Vec::new(), max_uses: 1, expires_ms: None };
    let token = fixture.link_randomness().token.hash();
    let created = fixture.memory_store.run(|tx| create(tx, &vo(), &new, LINK, &token, &Caller::system()));
    assert_eq!(created.unwrap(), Err(CreateLinkError::UpgradeNotFinalised));
}

//! Tests the effects of the tables' declarations on a restore: records from the last state, held deadlines and listed
//! restrictions.

use raft_store_core::{Table, Tx};

use super::testing::{
    find_revocations, fork_restore_point, plan_restore, restore, set_account_end, setup, sync_operator,
};
use super::*;
use crate::authentication::session::testing::create_user;
use crate::authentication::trusted_device::{self, TrustedDevice, TrustedDeviceList, TrustedDevices};
use crate::clients::client::registration::{self, ClientOwner, ClientOwners, ClientRegistration, Registrations};
use crate::cluster_settings::{self, BackupSchedule};
use crate::ids::{InvitationId, RealmId, RequestId, SourceId};
use crate::lifecycle::aup::{AupDocument, AupDocuments};
use crate::lifecycle::deletion_request::{DeletionRequest, DeletionRequests};
use crate::lifecycle::group_request::{GroupRequest, GroupRequestState, GroupRequests};
use crate::lifecycle::invitation::{Invitation, Invitations};
use crate::lifecycle::registration::{RegistrationRequest, RegistrationRequests, RequestStatus};
use crate::protocols::federation_key::{self, FederationEntity};
use crate::protocols::oauth::authorize::testing::ANNA;
use crate::realms::realm::{self, RealmPatch, SettingsPatch};
use crate::testing::{START, TestRealm, id, root, vo};
use crate::tokens::consent::{Consent, ConsentEntry, Consents};
use crate::users::admin_role::AnyRole;
use crate::users::app_role::{RoleName, RoleProposal, RoleProposals};
use crate::users::identity_source::{SamlIdpRecord, SamlIdps};
use crate::users::user::{self, Email, User, Users};

fn put<T: Table>(fixture: &TestRealm, key: &T::Key, row: &T::Row) {
    fixture.commit(|tx| tx.put::<T>(key.clone(), row.clone()).unwrap().unwrap());
}

fn get<T: Table>(fixture: &TestRealm, key: &T::Key) -> Option<T::Row> {
    fixture.store.with_view(|view| view.get::<T>(key)).unwrap().map(|stored| stored.row)
}

fn setup_with_anna() -> TestRealm {
    let fixture = setup();
    create_user(&fixture, ANNA, "anna", None);
    fixture
}

fn listed_restrictions(restore_point: &TestRealm, last: &TestRealm) -> Vec<String> {
    plan_restore(restore_point, last, find_revocations(restore_point, last))
        .reverted_restrictions
        .into_iter()
        .map(|restriction| restriction.change)
        .collect()
}

/// Returns the restrictions that are listed when a record changes after the restore point. If `after` is `None`, the
/// record is deleted.
fn restrictions_for_change<T: Table>(key: &T::Key, before: &T::Row, after: Option<&T::Row>) -> Vec<String> {
    let last = setup_with_anna();
    put::<T>(&last, key, before);
    let restore_point = fork_restore_point(&last);
    match after {
        Some(after) => put::<T>(&last, key, after),
        None => last.commit(|tx| assert!(tx.delete::<T>(key).unwrap())),
    }
    listed_restrictions(&restore_point, &last)
}

#[test]
fn keys_that_partners_hold_come_from_the_last_state() {
    let last = setup();
    let restore_point = fork_restore_point(&last);
    let later_realm = RealmId::parse("later").unwrap();
    let store_keys = |tx: &mut Tx<'_>, realm: &RealmId| {
        let _ = federation_key::store_first_key(tx, realm, &FederationEntity::SamlIdp, b"key").unwrap();
        let _ = federation_key::store_first_key(tx, realm, &FederationEntity::OpenIdFederation, b"key").unwrap();
    };
    last.commit(|tx| [vo(), later_realm.clone()].iter().for_each(|realm| store_keys(tx, realm)));
    let new = restore(&restore_point, &last, find_revocations(&restore_point, &last));
    let read_keys = |fixture: &TestRealm, realm| {
        (get::<federation_key::SamlKeys>(fixture, realm), get::<federation_key::FederationKeys>(fixture, realm))
    };
    let realm = vo();
    assert!(
        read_keys(&new, &realm) == read_keys(&last, &realm)
            && read_keys(&new, &realm).0.is_some()
            && read_keys(&new, &realm).1.is_some()
    );
    assert!(read_keys(&new, &later_realm) == (None, None), "the realm does not exist at the restore point");
}

#[test]
fn a_later_deletion_request_is_kept_and_a_cancelled_one_does_not_return() {
    let last = setup_with_anna();
    let (key, request) = ((vo(), ANNA), DeletionRequest { created_ms: 1, ..DeletionRequest::default() });
    let restored_request =
        |point: &TestRealm| get::<DeletionRequests>(&restore(point, &last, find_revocations(point, &last)), &key);
    let before_request = fork_restore_point(&last);
    put::<DeletionRequests>(&last, &key, &request);
    assert_eq!(restored_request(&before_request), Some(request));
    let before_cancellation = fork_restore_point(&last);
    last.commit(|tx| assert!(tx.delete::<DeletionRequests>(&key).unwrap()));
    assert_eq!(restored_request(&before_cancellation), None);
}

#[test]
fn a_removed_trusted_device_does_not_return() {
    let last = setup_with_anna();
    let key = (vo(), ANNA);
    let device = TrustedDevice { token_hash: vec![1; 32], expires_ms: u64::MAX, ..TrustedDevice::default() };
    put::<TrustedDevices>(&last, &key, &TrustedDeviceList { devices: vec![device.clone()] });
    let restore_point = fork_restore_point(&last);
    last.transact(|tx| trusted_device::remove(tx, &vo(), ANNA, &device.id(), &root())).unwrap();
    let new = restore(&restore_point, &last, find_revocations(&restore_point, &last));
    assert_eq!(new.store.with_view(|view| trusted_device::list(view, &key)).unwrap(), []);
}

#[test]
fn a_self_registered_client_that_was_used_since_is_not_removed_as_unused() {
    let last = setup();
    let key = (vo(), id("robot"));
    put::<Registrations>(&last, &key, &ClientRegistration { registered_by: Vec::new(), expires_at_ms: START.0 + 1000 });
    let restore_point = fork_restore_point(&last);
    let realm = last.realm();
    last.commit(|tx| assert!(registration::record_use(tx, &realm, &key.1).unwrap()));
    let new = restore(&restore_point, &last, find_revocations(&restore_point, &last));
    new.advance_seconds(2);
    assert_eq!(new.store.with_view(|view| registration::list_expired(view, &vo(), 10)).unwrap(), []);
}

#[test]
fn an_account_that_expired_since_is_listed_because_its_end_time_is_held() {
    let last = setup_with_anna();
    set_account_end(&last, ANNA, Some(START.0 + 1000), &root());
    let restore_point = fork_restore_point(&last);
    assert_eq!(listed_restrictions(&restore_point, &last), [""; 0]);
    last.advance_seconds(2);
    assert_eq!(listed_restrictions(&restore_point, &last), ["the account expired; its tokens stay revoked"]);
}

/// Returns whether the restore revokes Anna's tokens from before the restore point.
fn revokes_tokens(restore_point: &TestRealm, last: &TestRealm, revocations: Revocations) -> bool {
    let new = restore(restore_point, last, revocations);
    new.store.with_view(|view| view.marker::<user::UserNotBefore>(&(vo(), ANNA))).unwrap()
        > Some(restore_point.revision())
}

#[test]
fn holding_the_end_time_of_an_expired_account_does_not_revive_its_tokens() {
    let last = setup_with_anna();
    set_account_end(&last, ANNA, Some(START.0 + 1000), &root());
    let restore_point = fork_restore_point(&last);
    assert!(!revokes_tokens(&restore_point, &last, find_revocations(&restore_point, &last)));
    last.advance_seconds(2);
    assert!(revokes_tokens(&restore_point, &last, find_revocations(&restore_point, &last)));
}

#[test]
fn a_user_in_a_grace_period_keeps_their_tokens() {
    let last = setup_with_anna();
    let settings = SettingsPatch { end_grace_days: Some(7), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    last.transact(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
    set_account_end(&last, ANNA, Some(START.0 + 1000), &root());
    let restore_point = fork_restore_point(&last);
    last.advance_seconds(2);
    assert!(!revokes_tokens(&restore_point, &last, find_revocations(&restore_point, &last)));
}

#[test]
fn tokens_are_revived_only_if_the_author_of_the_expiry_is_excluded() {
    // Each case gives the end time at the restore point, the author of the time that passes, and the author who extends
    // the expired account.
    for (restored_end, expires, extends, stay_revoked) in [
        (Some(START.0 + 1000), None, sync_operator(), true),
        (Some(START.0 + 1000), Some(sync_operator()), sync_operator(), true),
        (None, Some(root()), sync_operator(), true),
        (None, Some(sync_operator()), root(), false),
        (None, Some(sync_operator()), sync_operator(), false),
    ] {
        let last = setup_with_anna();
        set_account_end(&last, ANNA, restored_end, &root());
        let restore_point = fork_restore_point(&last);
        if let Some(author) = &expires {
            set_account_end(&last, ANNA, Some(START.0 + 2000), author);
        }
        last.advance_seconds(3);
        set_account_end(&last, ANNA, None, &extends);
        let mut revocations = find_revocations(&restore_point, &last);
        assert!(revokes_tokens(&restore_point, &last, revocations.clone()));
        revocations.without_author("sync").unwrap();
        assert_eq!(revokes_tokens(&restore_point, &last, revocations), stay_revoked, "{restored_end:?} {expires:?}");
    }
}

#[test]
fn tokens_stay_revoked_if_the_account_expired_before_it_was_extended() {
    for (seconds, has_expired) in [(0, false), (2, true)] {
        let last = setup_with_anna();
        set_account_end(&last, ANNA, Some(START.0 + 1000), &root());
        let restore_point = fork_restore_point(&last);
        last.advance_seconds(seconds);
        set_account_end(&last, ANNA, Some(START.0 + 9000), &root());
        assert_eq!(revokes_tokens(&restore_point, &last, find_revocations(&restore_point, &last)), has_expired);
    }
}

#[test]
fn tokens_of_an_expired_account_stay_revoked_if_a_later_suspension_is_excluded() {
    // The second extension comes after the first end time in both cases.
    for (seconds, has_expired) in [(2, false), (6, true)] {
        let last = setup_with_anna();
        set_account_end(&last, ANNA, Some(START.0 + 1000), &root());
        let restore_point = fork_restore_point(&last);
        set_account_end(&last, ANNA, Some(START.0 + 5000), &root());
        last.advance_seconds(seconds);
        set_account_end(&last, ANNA, None, &root());
        last.transact(|tx| user::suspend(tx, &vo(), ANNA, &sync_operator())).unwrap();
        let mut revocations = find_revocations(&restore_point, &last);
        revocations.without_author("sync").unwrap();
        assert_eq!(revokes_tokens(&restore_point, &last, revocations), has_expired);
    }
}

#[test]
fn tokens_stay_revoked_whatever_revoked_them() {
    let revoke_by_later_role = |last: &TestRealm| {
        last.transact(|tx| user::grant_authority(tx, &vo(), ANNA, user::Authority::Reader, &sync_operator())).unwrap();
        last.transact(|tx| user::revoke_authority(tx, &vo(), ANNA, user::Authority::Reader, &sync_operator())).unwrap();
    };
    let revoke_without_event = |last: &TestRealm| last.commit(|tx| tx.touch::<user::UserNotBefore>(&(vo(), ANNA)));
    for (revoke, author) in
        [(revoke_by_later_role as fn(&TestRealm), "operator Sync"), (revoke_without_event, "unknown")]
    {
        let last = setup_with_anna();
        let restore_point = fork_restore_point(&last);
        revoke(&last);
        let revocations = find_revocations(&restore_point, &last);
        let reapplied: Vec<_> =
            revocations.iter().map(|restriction| (restriction.kind, &*restriction.author)).collect();
        assert_eq!(reapplied, [(RevocationKind::UserTokens, author)]);
    }
}

#[test]
fn an_extension_that_is_lost_because_an_author_is_excluded_is_listed() {
    let last = setup_with_anna();
    let extend_to = |end_ms: u64| {
        let role = crate::users::admin_role::Role::Auditor;
        let holder = crate::users::admin_role::RoleHolder::User(ANNA);
        last.transact(|tx| crate::users::admin_role::grant(tx, &vo(), role, holder, Some(end_ms), &sync_operator()))
            .unwrap();
        set_account_end(&last, ANNA, Some(end_ms), &root());
    };
    extend_to(START.0 + 1000);
    let restore_point = fork_restore_point(&last);
    extend_to(START.0 + 9000);
    let mut revocations = find_revocations(&restore_point, &last);
    revocations.without_author("sync").unwrap();
    let mut listed: Vec<_> = plan_restore(&restore_point, &last, revocations)
        .reverted_restrictions
        .into_iter()
        .map(|restriction| restriction.change)
        .collect();
    listed.sort();
    assert_eq!(
        listed,
        ["role auditor", "the account"].map(|what| format!("{what} expires earlier: its extension is not kept"))
    );
}

#[test]
fn a_revocation_whose_author_is_excluded_is_listed_once() {
    let last = setup_with_anna();
    let restore_point = fork_restore_point(&last);
    last.transact(|tx| user::suspend(tx, &vo(), ANNA, &sync_operator())).unwrap();
    assert_eq!(listed_restrictions(&restore_point, &last), [""; 0]);
    let mut revocations = find_revocations(&restore_point, &last);
    revocations.without_author("sync").unwrap();
    let reverted = plan_restore(&restore_point, &last, revocations).reverted_restrictions;
    assert_eq!(reverted.len(), 1, "{reverted:?}");
    assert_eq!(
        (&*reverted[0].change, &reverted[0].user),
        ("not repeated: suspension", &Some((ANNA, "anna".to_owned())))
    );
}

#[test]
fn a_removed_owner_and_the_link_of_a_used_or_resent_invitation_do_not_return() {
    let last = setup_with_anna();
    let owner = (vo(), id("robot"), ANNA);
    let [used, resent, open] = [1, 2, 3].map(|number| (vo(), InvitationId([number; 16])));
    let invitation =
        |token: u8| Invitation { token_hash: vec![token; 32], expires_ms: u64::MAX, ..Invitation::default() };
    for (key, token) in [(&used, 1), (&resent, 2), (&open, 3)] {
        put::<Invitations>(&last, key, &invitation(token));
    }
    put::<ClientOwners>(&last, &owner, &ClientOwner::default());
    let restore_point = fork_restore_point(&last);
    last.transact(|tx| registration::remove_owner(tx, &vo(), &owner.1, ANNA, &root())).unwrap();
    last.commit(|tx| assert!(tx.delete::<Invitations>(&used).unwrap()));
    put::<Invitations>(&last, &resent, &invitation(4));

    let new = restore(&restore_point, &last, find_revocations(&restore_point, &last));
    assert!(get::<ClientOwners>(&new, &owner).is_none());
    assert_eq!([used, resent, open].map(|key| get::<Invitations>(&new, &key).is_some()), [false, false, true]);
    let second_restore = restore(&restore_point, &new, find_revocations(&restore_point, &new));
    assert!(
        get::<ClientOwners>(&second_restore, &owner).is_none(),
        "a later restore of the same state also removes the owner"
    );
}

#[test]
fn restrictions_by_users_and_jobs_are_listed() {
    let consent = |scope: &str| Consent {
        approvals: vec![ConsentEntry { scope: scope.into(), ..ConsentEntry::default() }],
        exchange: None,
    };
    let key = (vo(), ANNA, id("robot"));
    assert_eq!(restrictions_for_change::<Consents>(&key, &consent("openid"), Some(&consent("openid email"))), [""; 0]);
    let fewer = restrictions_for_change::<Consents>(&key, &consent("openid email"), Some(&consent("openid")));
    assert_eq!(fewer, ["the consent to client robot covers fewer scopes"]);

    let robot = get::<crate::clients::client::Clients>(&setup(), &(vo(), id("robot"))).unwrap();
    assert_eq!(
        restrictions_for_change::<crate::clients::client::Clients>(&(vo(), id("robot")), &robot, None),
        ["client robot: removed"]
    );

    let idp = SamlIdpRecord { entity_id: "urn:idp".into(), ..SamlIdpRecord::default() };
    let key = (vo(), SourceId::parse("edugain").unwrap(), [0; 32], [0; 32]);
    assert_eq!(
        restrictions_for_change::<SamlIdps>(&key, &idp, None),
        ["SAML identity provider urn:idp: removed from the metadata"]
    );

    let request = |status: RequestStatus, link: u8| RegistrationRequest {
        status: status.stored().into(),
        link_hash: vec![link; 32],
        expires_ms: u64::MAX,
        ..RegistrationRequest::default()
    };
    for (after, text) in
        [(request(RequestStatus::Rejected, 1), "rejected"), (request(RequestStatus::New, 2), "was replaced")]
    {
        let key = (vo(), RequestId([1; 16]));
        assert!(
            restrictions_for_change::<RegistrationRequests>(&key, &request(RequestStatus::New, 1), Some(&after))[0]
                .ends_with(text)
        );
    }

    let policy = |text: &str| AupDocument { text: text.into(), ..AupDocument::default() };
    assert_eq!(
        restrictions_for_change::<AupDocuments>(&vo(), &policy("old"), Some(&policy("new"))),
        ["acceptable use policy: changed"]
    );
    let anna = get::<Users>(&setup_with_anna(), &(vo(), ANNA)).unwrap();
    let aup_restrictions =
        restrictions_for_change::<Users>(&(vo(), ANNA), &User { aup_signed_ms: START.0, ..anna.clone() }, Some(&anna));
    assert_eq!(aup_restrictions, ["asked to sign the acceptable use policy again"]);
}

#[test]
fn a_rejected_role_proposal_or_group_request_is_listed() {
    let key = (vo(), crate::users::admin_role::RoleHolder::User(ANNA), RoleName::from_stored("robot", "admin"));
    let proposal = RoleProposal { expires_ms: START.0 + 1000, ..RoleProposal::default() };
    assert!(
        restrictions_for_change::<RoleProposals>(&key, &proposal, None)[0]
            .starts_with("the proposal of robot/admin was rejected")
    );

    let request = |state: GroupRequestState| GroupRequest {
        user: ANNA.0.to_vec(),
        group: vec![7; 16],
        state: state.stored(),
        ..GroupRequest::default()
    };
    let key = (vo(), RequestId([1; 16]));
    let pending = request(GroupRequestState::Pending);
    let list_restrictions = |state| restrictions_for_change::<GroupRequests>(&key, &pending, Some(&request(state)));
    assert!(list_restrictions(GroupRequestState::Rejected)[0].ends_with("was rejected"));
    assert_eq!(list_restrictions(GroupRequestState::Approved), [""; 0]);
}

#[test]
fn a_rejected_request_to_use_an_invitation_is_listed() {
    let key = (vo(), InvitationId([1; 16]));
    let open = Invitation { token_hash: vec![1; 32], expires_ms: u64::MAX, ..Invitation::default() };
    let claimed = Invitation { claimant: ANNA.0.to_vec(), ..open.clone() };
    let rejected = restrictions_for_change::<Invitations>(&key, &claimed, Some(&open));
    assert_eq!(rejected, [format!("the request to use invitation {} was rejected or replaced", key.1)]);
    assert_eq!(restrictions_for_change::<Invitations>(&key, &open, Some(&claimed)), [""; 0]);
}

#[test]
fn another_primary_email_address_is_listed() {
    let key = (vo(), ANNA);
    let with_primary = |primary: &str| {
        let email = |value: &str| Email { value: value.into(), primary: value == primary, ..Email::default() };
        User {
            emails: vec![email("a@old.example"), email("a@new.example")],
            ..get::<Users>(&setup_with_anna(), &key).unwrap()
        }
    };
    let listed =
        restrictions_for_change::<Users>(&key, &with_primary("a@old.example"), Some(&with_primary("a@new.example")));
    assert_eq!(listed, ["the primary email address changed"]);
}

#[test]
fn reverted_backup_target_is_listed() {
    let last = setup();
    let set_backup_target = |to: &str| {
        let schedule = BackupSchedule { to: to.into(), ..BackupSchedule::with_defaults() };
        last.transact(|tx| {
            cluster_settings::update(tx, |settings| settings.backup = Some(schedule.clone()), None, &root())
        })
        .unwrap();
    };
    set_backup_target("/srv/old");
    let restore_point = fork_restore_point(&last);
    set_backup_target("/srv/new");
    assert_eq!(listed_restrictions(&restore_point, &last), ["backup.to was changed"]);
}

#[test]
fn record_encodings_are_stable() {
    use prost::Message as _;
    use raft_store_core::Key as _;

    use crate::golden::{compare, hex};
    let review = crate::users::access_review::AccessReview {
        cancelled: true,
        restored: true,
        held_item_count: 1,
        approved: true,
        held_user_count: 2,
        ..Default::default()
    };
    let roles = [
        AnyRole::Administrative(crate::users::admin_role::Role::Reader),
        AnyRole::Application(crate::users::app_role::RoleName::from_stored("a", "b")),
    ];
    let records = [
        ("held end of a role", HeldRoleEnd { end_ms: 1, held_ms: 2, extended_ms: 3 }.encode_to_vec()),
        (
            "fields of a held end date",
            HeldEndTime { extended_ms: 3, inherited_ms: 4, ..Default::default() }.encode_to_vec(),
        ),
        ("administrative role in its key", roles[0].to_bytes()),
        ("application role in its key", roles[1].to_bytes()),
        (
            "reverted restriction",
            RevertedRestriction { table: "t".into(), user: vec![1], change: "c".into() }.encode_to_vec(),
        ),
        ("fields of a past life", PastIncarnation { next_revision: 1, ..Default::default() }.encode_to_vec()),
        ("fields of a review", review.encode_to_vec()),
        (
            "fields of a sent person",
            crate::events::subscription::ProvisionedUser { lost_in_restore: true, ..Default::default() }
                .encode_to_vec(),
        ),
    ];
    let lines = records.iter().fold(String::new(), |text, (name, bytes)| text + &format!("{name}: {}\n", hex(bytes)));
    compare("records-restore-level-4.txt", &lines);
}

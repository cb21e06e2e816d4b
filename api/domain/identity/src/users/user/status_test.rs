use raft_store_core::{Timestamp, TxDecision};

use super::tests::{create_user, find_user, new_user, uid, update_user};
use super::*;
use crate::authentication::password::{self, HashParams};
use crate::ids::GroupId;
use crate::testing::{START, TestRealm, root, vo};
use crate::users::group::{self, NewGroup};

fn create_administrator(fixture: &TestRealm, n: u8, end_ms: Option<u64>) {
    create_user(fixture, &new_user(n, &format!("admin{n}"), &[])).unwrap();
    set_administrator(fixture, n, true).unwrap();
    set_end(fixture, n, end_ms).unwrap();
}

fn set_administrator(fixture: &TestRealm, n: u8, granted: bool) -> Result<User, UserStatusError> {
    let role = Authority::Administrator;
    let change = if granted { grant_authority } else { revoke_authority };
    fixture.transact(|tx| change(tx, &vo(), uid(n), role, &root())).map(|stored| stored.row)
}

fn suspend(fixture: &TestRealm, n: u8) -> Result<User, UserStatusError> {
    fixture.transact(|tx| super::suspend(tx, &vo(), uid(n), &root())).map(|stored| stored.row)
}

fn set_end(fixture: &TestRealm, n: u8, end_ms: Option<u64>) -> Result<User, UserStatusError> {
    fixture.transact(|tx| set_end_time(tx, &vo(), uid(n), end_ms, &root())).map(|stored| stored.row)
}

fn delete_user(fixture: &TestRealm, n: u8) -> Result<(), DeleteUserError> {
    fixture.transact(|tx| delete(tx, &vo(), uid(n), &root()))
}

/// Returns the revision at which everything issued to the user was last revoked.
fn last_revocation(fixture: &TestRealm, n: u8) -> Option<raft_store_core::Revision> {
    fixture.store.with_view(|view| view.marker::<UserNotBefore>(&(vo(), uid(n)))).unwrap()
}

#[test]
fn suspension_revokes_access_and_resuming_revives_nothing() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
    assert_eq!(last_revocation(&fixture, 1), None);
    assert_eq!(suspend(&fixture, 1).unwrap().status().unwrap(), UserStatus::Suspended);
    let revocation_revision = last_revocation(&fixture, 1);
    assert_eq!(revocation_revision, Some(fixture.revision()));
    assert!(!is_active(&find_user(&fixture, 1).unwrap().row, START));

    let before = fixture.revision();
    suspend(&fixture, 1).unwrap();
    assert_eq!(fixture.revision(), before, "suspending a suspended user writes nothing");

    let restored = fixture.transact(|tx| resume(tx, &vo(), uid(1), &root())).unwrap();
    assert!(is_active(&restored.row, START));
    assert_eq!(last_revocation(&fixture, 1), revocation_revision);
    let events: Vec<String> = fixture.events().iter().map(|event| event["what"].to_string()).collect();
    assert_eq!(events[2..], ["\"user.suspend\"", "\"user.restore\""]);
}

#[test]
fn update_can_suspend_a_user() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
    let patch = UserPatch { active: Some(false), title: Some("x".into()), ..UserPatch::default() };
    assert_eq!(update_user(&fixture, 1, &patch).unwrap().status().unwrap(), UserStatus::Suspended);
    assert_eq!(last_revocation(&fixture, 1), Some(fixture.revision()));
    let patch = UserPatch { active: Some(true), ..UserPatch::default() };
    assert_eq!(update_user(&fixture, 1, &patch).unwrap().status().unwrap(), UserStatus::Active);
}

#[test]
fn user_can_be_created_suspended() {
    let fixture = TestRealm::new();
    let mut user = new_user(1, "alice", &[]);
    user.fields.active = Some(false);
    assert_eq!(create_user(&fixture, &user).unwrap().status().unwrap(), UserStatus::Suspended);
}

#[test]
fn end_time_takes_effect_when_reached() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
    let row = set_end(&fixture, 1, Some(START.0 + 1000)).unwrap();
    assert_eq!(last_revocation(&fixture, 1), None, "a future end time revokes nothing");
    assert!(is_active(&row, Timestamp(START.0 + 999)));
    assert!(!is_active(&row, Timestamp(START.0 + 1000)));
    let row = set_end(&fixture, 1, None).unwrap();
    assert!(is_active(&row, Timestamp(u64::MAX)));
    for past_end_ms in [0, 1, START.0] {
        let row = set_end(&fixture, 1, Some(past_end_ms)).unwrap();
        assert!(!is_active(&row, START), "{past_end_ms}");
        assert_eq!(last_revocation(&fixture, 1), Some(fixture.revision()));
        set_end(&fixture, 1, None).unwrap();
    }
}

#[test]
fn postponing_a_past_end_time_revives_nothing() {
    for new_end_ms in [None, Some(START.0 + 3_600_000)] {
        let fixture = TestRealm::new();
        create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
        set_end(&fixture, 1, Some(START.0 + 1000)).unwrap();
        fixture.advance_seconds(1);
        assert_eq!(last_revocation(&fixture, 1), None, "nothing was written when the time passed");
        set_end(&fixture, 1, new_end_ms).unwrap();
        assert_eq!(last_revocation(&fixture, 1), Some(fixture.revision()), "{new_end_ms:?}");
    }
}

#[test]
fn new_password_revokes_access_and_is_sealed() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
    let params = HashParams { memory_kib: 8, passes: 1, lanes: 1 };
    let hash = password::hash(params, [3; 16], "tea-pot at 5").unwrap();
    fixture.transact(|tx| password::set(tx, &vo(), uid(1), &hash, &root())).unwrap();
    assert_eq!(last_revocation(&fixture, 1), Some(fixture.revision()));
    assert!(!fixture.state_contains(b"$argon2id$"));
    let (stored, revision) = fixture.store.with_view(|view| password::load_hash(view, &vo(), uid(1))).unwrap().unwrap();
    assert_eq!((stored, revision), (hash.clone(), fixture.revision()));

    let stronger = password::hash(HashParams { passes: 2, ..params }, [4; 16], "tea-pot at 5").unwrap();
    let revocation_revision = last_revocation(&fixture, 1);
    fixture.commit(|tx| password::rehash(tx, &vo(), uid(1), &stronger).unwrap());
    assert_eq!(last_revocation(&fixture, 1), revocation_revision, "rehashing a password revokes nothing");
    assert_eq!(fixture.store.with_view(|view| password::load_hash(view, &vo(), uid(1))).unwrap().unwrap().0, stronger);

    fixture.transact(|tx| password::remove(tx, &vo(), uid(1), &root())).unwrap();
    assert_eq!(last_revocation(&fixture, 1), Some(fixture.revision()));
    let second_removal = fixture.transact(|tx| password::remove(tx, &vo(), uid(1), &root()));
    assert_eq!(second_removal, Err(password::RemovePasswordError::PasswordNotSet));
    let unknown = fixture.transact(|tx| password::set(tx, &vo(), uid(9), &hash, &root()));
    assert_eq!(unknown, Err(password::SetPasswordError::UserNotFound));
    let events = serde_json::to_string(&fixture.events()).unwrap();
    assert!(!events.contains("argon2") && !events.contains("tea-pot"));
}

#[test]
fn revoking_an_authority_revokes_what_was_issued_under_it() {
    let fixture = TestRealm::new();
    create_administrator(&fixture, 1, None);
    create_administrator(&fixture, 2, None);
    assert_eq!(last_revocation(&fixture, 2), None);
    assert!(!set_administrator(&fixture, 2, false).unwrap().administrator);
    assert_eq!(last_revocation(&fixture, 2), Some(fixture.revision()));
    let read = fixture.transact(|tx| grant_authority(tx, &vo(), uid(2), Authority::Reader, &root())).unwrap();
    assert!(read.row.reader);
}

#[test]
fn a_realm_keeps_its_last_administrator() {
    let fixture = TestRealm::new();
    create_administrator(&fixture, 1, None);
    create_user(&fixture, &new_user(2, "bob", &[])).unwrap();
    let before = fixture.revision();
    assert_eq!(suspend(&fixture, 1), Err(UserStatusError::LastAdministrator));
    assert_eq!(set_administrator(&fixture, 1, false), Err(UserStatusError::LastAdministrator));
    assert_eq!(set_end(&fixture, 1, Some(START.0)), Err(UserStatusError::LastAdministrator));
    assert_eq!(set_end(&fixture, 1, Some(START.0 + 1_000_000)), Err(UserStatusError::LastAdministrator));
    assert_eq!(delete_user(&fixture, 1), Err(DeleteUserError::LastAdministrator));
    let patch = UserPatch { active: Some(false), ..UserPatch::default() };
    assert_eq!(update_user(&fixture, 1, &patch), Err(UpdateUserError::LastAdministrator));
    assert_eq!(fixture.revision(), before);
    suspend(&fixture, 2).unwrap();
    delete_user(&fixture, 2).unwrap();
}

#[test]
fn expiring_or_suspended_administrator_does_not_replace_the_last_one() {
    let fixture = TestRealm::new();
    create_administrator(&fixture, 1, None);
    create_administrator(&fixture, 2, Some(START.0 + 1_000_000));
    assert_eq!(suspend(&fixture, 1), Err(UserStatusError::LastAdministrator));
    create_administrator(&fixture, 3, None);
    suspend(&fixture, 3).unwrap();
    assert_eq!(suspend(&fixture, 1), Err(UserStatusError::LastAdministrator));
    fixture.transact(|tx| resume(tx, &vo(), uid(3), &root())).unwrap();
    suspend(&fixture, 1).unwrap();
    // An administrator with an end time may be removed as long as another is left, and the end time may be changed.
    set_end(&fixture, 2, Some(START.0 + 2_000_000)).unwrap();
    set_end(&fixture, 2, Some(START.0 + 500_000)).unwrap();
    delete_user(&fixture, 2).unwrap();
}

#[test]
fn of_two_administrators_who_remove_each_other_one_stays() {
    let fixture = TestRealm::new();
    create_administrator(&fixture, 1, None);
    create_administrator(&fixture, 2, None);
    for case_index in [0, 1, 2, 3] {
        let conflicts = fixture.has_conflict(
            |tx| super::suspend(tx, &vo(), uid(1), &root()).map(discard_value),
            |tx| match case_index {
                0 => super::suspend(tx, &vo(), uid(2), &root()).map(discard_value),
                1 => delete(tx, &vo(), uid(2), &root()).map(discard_value),
                2 => set_end_time(tx, &vo(), uid(2), Some(START.0 + 9), &root()).map(discard_value),
                _ => revoke_authority(tx, &vo(), uid(2), Authority::Administrator, &root()).map(discard_value),
            },
        );
        assert!(conflicts, "{case_index}");
    }
}

#[expect(clippy::needless_pass_by_value, reason = "it is mapped over results")]
fn discard_value<A>(outcome: TxDecision<A>) -> TxDecision<()> {
    match outcome {
        TxDecision::Commit(_) => TxDecision::Commit(()),
        TxDecision::NoWrite(_) => TxDecision::NoWrite(()),
    }
}

#[test]
fn deleted_user_is_absent_immediately_and_leaves_no_personal_data() {
    let fixture = TestRealm::new();
    let mut user = new_user(1, "alice", &["alice.liddell@example.org"]);
    user.fields.display_name = Some("Alice Liddell".into());
    create_user(&fixture, &user).unwrap();
    delete_user(&fixture, 1).unwrap();
    assert_eq!(find_user(&fixture, 1), None);
    assert_eq!(last_revocation(&fixture, 1), Some(fixture.revision()));
    assert_eq!(fixture.store.with_view(|view| find_by_name(view, &vo(), "alice")).unwrap(), None);
    assert_eq!(fixture.store.with_view(|view| find_by_email(view, &vo(), "alice.liddell@example.org")).unwrap(), []);
    assert!(!fixture.state_contains(b"iddell"));
    // The name is free, but the ID is not.
    create_user(&fixture, &new_user(2, "alice", &["alice.liddell@example.org"])).unwrap();
    assert_eq!(create_user(&fixture, &new_user(1, "other", &[])), Err(CreateUserError::BeingRemoved));
    // No operation applies to the deleted user.
    assert_eq!(suspend(&fixture, 1), Err(UserStatusError::NotFound));
    assert_eq!(set_end(&fixture, 1, None), Err(UserStatusError::NotFound));
    assert_eq!(set_administrator(&fixture, 1, true), Err(UserStatusError::NotFound));
    assert_eq!(delete_user(&fixture, 1), Err(DeleteUserError::NotFound));
}

#[test]
fn job_removes_the_records_of_a_deleted_user() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
    let params = HashParams { memory_kib: 8, passes: 1, lanes: 1 };
    let hash = password::hash(params, [3; 16], "tea-pot at 5").unwrap();
    fixture.transact(|tx| password::set(tx, &vo(), uid(1), &hash, &root())).unwrap();
    for n in 0..120 {
        let id = GroupId([n + 1; 16]);
        let new = NewGroup { id, name: format!("g{n}"), ..NewGroup::default() };
        fixture.transact(|tx| group::create(tx, &vo(), &new, &root())).unwrap();
        fixture
            .transact(|tx| group::add_member(tx, &vo(), uid(1), id, None, Provenance::Administrator, &root()))
            .unwrap();
        fixture.transact(|tx| group::add_manager(tx, &vo(), id, uid(1), &root())).unwrap();
    }
    delete_user(&fixture, 1).unwrap();
    assert_eq!(fixture.store.with_view(|view| list_being_deleted(view, &vo())).unwrap(), [uid(1)]);
    // A deleted member does not prevent the deletion of a group, not even before the job has run.
    fixture.transact(|tx| group::delete(tx, &vo(), GroupId([1; 16]), &root())).unwrap();
    let run_purge_step = || fixture.store.run(|tx| purge_step(tx, &vo(), uid(1))).unwrap();
    let mut steps = 1;
    while run_purge_step() == PurgeProgress::More {
        steps += 1;
    }
    assert_eq!(steps, 3);
    assert_eq!(fixture.store.with_view(|view| list_being_deleted(view, &vo())).unwrap(), []);
    assert!(fixture.store.with_view(|view| group::list_memberships(view, &vo(), uid(1))).unwrap().is_empty());
    assert!(fixture.store.with_view(|view| group::list_managed_by(view, &vo(), uid(1))).unwrap().is_empty());
    assert_eq!(fixture.store.with_view(|view| password::load_hash(view, &vo(), uid(1))).unwrap(), None);
    assert_eq!(fixture.store.with_view(|view| view.get::<Users>(&(vo(), uid(1)))).unwrap(), None);
    let before = fixture.revision();
    assert_eq!(run_purge_step(), PurgeProgress::Done);
    assert_eq!(fixture.revision(), before);
}

#[test]
fn only_deleted_users_are_purged() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
    let before = fixture.revision();
    assert_eq!(fixture.store.run(|tx| purge_step(tx, &vo(), uid(1))).unwrap(), PurgeProgress::Done);
    assert_eq!(fixture.revision(), before);
    assert!(find_user(&fixture, 1).is_some());
}

//! Tests of what remains of a deleted user.

use std::collections::BTreeSet;

use raft_store_core::apply::ApplyPosition;
use raft_store_core::backfill::{self, BackfillProgress, Backfills};
use raft_store_core::kv::WriteOp;
use raft_store_core::layout::{self, KeyKind};
use raft_store_core::memory::PlainSealer;
use raft_store_core::{Batch, ClusterLevel, Key as _, Keyspace, Kv as _, Table as _, TableId, Tx, TxDecision, View};

use super::stored_proxy::{StoredProxies, StoredProxy, StoredProxyList};
use super::tests::{create_user, new_user, uid};
use super::*;
use crate::authentication::factor::{SecondFactors, UserFactors};
use crate::authentication::password::{self, HashParams};
use crate::authentication::session::{Session, Sessions};
use crate::authentication::signin::{LastLogin, LastLogins, recent};
use crate::authentication::trusted_device::{TrustedDevice, TrustedDeviceList, TrustedDevices};
use crate::clients::client::registration::{ClientOwner, ClientOwners, ClientRegistration, Registrations};
use crate::clients::client::{Client, Clients};
use crate::events::schedule::{ScheduledEvent, ScheduledEvents, Transition};
use crate::ids::{GroupId, RequestId, UserId};
use crate::lifecycle::certificate_request::{CertificateRequest, CertificateRequests};
use crate::lifecycle::client_use;
use crate::lifecycle::deletion_request::{DeletionRequest, DeletionRequests};
use crate::lifecycle::expiry::{ExpiryCause, ExpiryStage, ExpiryState, ExpiryStates, LifecycleSubject};
use crate::lifecycle::group_request::{GroupRequest, GroupRequests};
use crate::lifecycle::last_use::{self, TimestampKey};
use crate::lifecycle::registration::{RegistrationRequest, RegistrationRequests};
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::refresh::{RefreshFamilies, RefreshFamily};
use crate::restore::{HeldEndTime, HeldEndTimes};
use crate::tables::{EXCHANGED_BY_USER, PERSONAL_DATA, PersonalData};
use crate::testing::{START, TestRealm, id, root, vo};
use crate::tokens::consent::{Consent, ConsentEntry, Consents};
use crate::tokens::grant::Grant;
use crate::tokens::scope_policy::{PolicyId, ScopePolicies, ScopePolicy};
use crate::tokens::token::GrantId;
use crate::users::admin_role::{Role, RoleGrant, RoleGrants, RoleHolder};
use crate::users::group::{GroupManager, GroupManagers, Membership, Memberships};

const GROUP: GroupId = GroupId([7; 16]);

/// Writes a record to each table that holds long-lived data on a user.
pub(crate) fn put_all_user_records(tx: &mut Tx<'_>, user_id: UserId, other: UserId) {
    let editor = (
        vo(),
        crate::users::admin_role::RoleHolder::User(user_id),
        crate::users::app_role::RoleName::from_stored("", "editor"),
    );
    tx.put::<crate::users::app_role::RoleAssignments>(editor, crate::users::app_role::RoleAssignment::default())
        .unwrap()
        .unwrap();
    let user = user_id.0.to_vec();
    let realm = vo;
    let hash = password::hash(HashParams { memory_kib: 8, passes: 1, lanes: 1 }, [4; 16], "tea-pot at 5").unwrap();
    password::put(tx, &vo(), user_id, &hash, 0).unwrap();
    let _ = tx.put::<Memberships>((realm(), user_id, GROUP), Membership::default()).unwrap();
    let _ = tx.put::<GroupManagers>((realm(), GROUP, user_id), GroupManager::default()).unwrap();
    let session =
        Session { user: user.clone(), absolute_expires_ms: u64::MAX, idle_expires_ms: u64::MAX, ..Session::default() };
    let _ = tx.put::<Sessions>((realm(), TokenHash::digest(b"session")), session).unwrap();
    for (n, actors) in [(1, vec![]), (2, vec!["fts".to_owned()]), (99, vec!["fts".to_owned()])] {
        let grant = Grant { client_id: "fts".into(), user: user.clone(), actors, ..Grant::default() };
        let family = RefreshFamily { grant: Some(grant), expires_ms: u64::MAX, ..RefreshFamily::default() };
        let _ = tx.put::<RefreshFamilies>((realm(), GrantId([n; 16])), family).unwrap();
    }
    let _ = tx.put::<Consents>(
        (realm(), user_id, id("fts")),
        Consent { approvals: vec![ConsentEntry::default()], exchange: None },
    );
    let policy = ScopePolicy { account: user.clone(), rule: 1, matching: 1, ..ScopePolicy::default() };
    let _ = tx.put::<ScopePolicies>((realm(), PolicyId(77)), policy).unwrap();
    let _ = tx.put::<LastLogins>((realm(), user_id), LastLogin { logged_in_at_ms: 1 }).unwrap();
    recent::record_success(tx, &vo(), user_id, &[], None).unwrap();
    let _ = tx
        .put::<ScheduledEvents>(
            (realm(), RoleHolder::User(user_id), Transition::MembershipEnd(GROUP)),
            ScheduledEvent { due_ms: 1, created_revision: 0 },
        )
        .unwrap();
    let _ = tx
        .put::<HeldEndTimes>((realm(), user_id, GROUP), HeldEndTime { end_ms: 1, held_ms: 1, ..Default::default() })
        .unwrap();
    let request = GroupRequest { user: user.clone(), group: GROUP.0.to_vec(), state: 1, ..GroupRequest::default() };
    let _ = tx.put::<GroupRequests>((realm(), RequestId([5; 16])), request).unwrap();
    let registration = RegistrationRequest { account: user.clone(), ..RegistrationRequest::default() };
    let _ = tx.put::<RegistrationRequests>((realm(), RequestId([6; 16])), registration).unwrap();
    let expiry = ExpiryState::new(ExpiryStage::Announced, ExpiryCause::EndTime, 1);
    let _ = tx.put::<ExpiryStates>((realm(), LifecycleSubject::User(user_id)), expiry).unwrap();
    last_use::record(tx, &vo(), TimestampKey::Used(user_id)).unwrap();
    client_use::record(tx, &(realm(), user_id, id("fts"))).unwrap();
    let deletion = DeletionRequest { created_ms: 1, ..DeletionRequest::default() };
    let _ = tx.put::<DeletionRequests>((realm(), user_id), deletion).unwrap();
    let request =
        CertificateRequest { user: user_id.0.to_vec(), created_ms: u64::MAX / 2, ..CertificateRequest::default() };
    let _ = tx.put::<CertificateRequests>((realm(), RequestId([7; 16])), request).unwrap();
    let proxies = vec![StoredProxy { expires_ms: u64::MAX / 2, ..StoredProxy::default() }];
    let _ = tx.put::<StoredProxies>((realm(), user_id), StoredProxyList { proxies }).unwrap();
    // Only recovery codes, so that the user can still sign in with a password.
    let factors = UserFactors { recovery_codes: vec![vec![1; 32]], ..UserFactors::default() };
    let _ = tx.put::<SecondFactors>((realm(), user_id), factors).unwrap();
    let devices = vec![TrustedDevice { expires_ms: u64::MAX, ..TrustedDevice::default() }];
    let _ = tx.put::<TrustedDevices>((realm(), user_id), TrustedDeviceList { devices }).unwrap();
    let role = RoleGrant { since_ms: 1, expires_ms: 0 };
    let _ = tx.put::<RoleGrants>((realm(), RoleHolder::User(user_id), Role::Auditor), role).unwrap();
    for owner in [user_id, other] {
        let _ = tx
            .put::<ClientOwners>((realm(), id("fts"), owner), ClientOwner { since_ms: 1, by_consent: false })
            .unwrap();
    }
    let _ = tx
        .put::<Registrations>((realm(), id("fts")), ClientRegistration { registered_by: user, expires_at_ms: 0 })
        .unwrap();
    let client = Client { status_changed_by: user_id.to_string(), ..Client::default() };
    let _ = tx.put::<Clients>((realm(), id("fts")), client).unwrap();
}

/// Returns the tables whose rows contain a user's ID, in the key or the value.
fn tables_referring_to(fixture: &TestRealm, user_id: UserId) -> BTreeSet<TableId> {
    let text = user_id.to_string();
    let has_id = |bytes: &[u8]| {
        bytes.windows(user_id.0.len()).any(|part| part == user_id.0)
            || bytes.windows(text.len()).any(|part| part == text.as_bytes())
    };
    let dump = fixture.store.kv().dump();
    let rows =
        dump.iter().filter(|(space, key, _)| *space == Keyspace::State && KeyKind::from_key(key) == Some(KeyKind::Row));
    rows.filter(|(_, key, value)| has_id(key) || has_id(value))
        .filter_map(|(_, key, _)| layout::parse_id(key))
        .map(TableId)
        .collect()
}

#[test]
fn deletion_leaves_only_what_the_tables_declare() {
    let fixture = TestRealm::new();
    let anna = uid(0xa1);
    let ben = uid(0xb2);
    create_user(&fixture, &new_user(0xa1, "s3cret-anna", &["s3cret-anna@example.org"])).unwrap();
    create_user(&fixture, &new_user(0xb2, "ben", &[])).unwrap();
    fixture.commit(|tx| put_all_user_records(tx, anna, ben));
    let tables_matching = |predicate: fn(&PersonalData) -> bool| -> BTreeSet<TableId> {
        PERSONAL_DATA.iter().filter(|(_, kind)| predicate(kind)).map(|(table, _)| *table).collect()
    };
    let removed = tables_matching(|name| matches!(name, PersonalData::Purged(..) | PersonalData::UserRecord));
    let missing: Vec<_> = removed.difference(&tables_referring_to(&fixture, anna)).copied().collect();
    assert_eq!(missing, [], "this test must add a record to every table that a deletion purges");

    fixture.transact(|tx| delete(tx, &vo(), anna, &root())).unwrap();
    while fixture.store.run(|tx| purge_step(tx, &vo(), anna)).unwrap() == PurgeProgress::More {}
    let stays = tables_matching(|name| matches!(name, PersonalData::Retained));
    let remaining_tables: Vec<_> = tables_referring_to(&fixture, anna).difference(&stays).copied().collect();
    assert_eq!(remaining_tables, []);
    assert!(!fixture.state_contains(b"s3cret-anna"), "the user name is not stored anywhere, including the audit log");
    let registered = fixture
        .store
        .with_view(|view| crate::clients::client::registration::load_registration(view, &vo(), &id("fts")));
    assert_eq!(
        registered.unwrap().unwrap().registrant().unwrap(),
        Some(ben),
        "another owner becomes the client's registrant"
    );
}

/// Nodes of 0.2 do not maintain the indexes and sets that this release added for finding records.
#[test]
fn deletion_completes_before_the_upgrade_is_finalised() {
    let fixture = TestRealm::new();
    create_user(&fixture, &new_user(1, "alice", &[])).unwrap();
    fixture.transact(|tx| delete(tx, &vo(), uid(1), &root())).unwrap();
    let before = ApplyPosition { level: ClusterLevel(2), applied: fixture.revision(), ..ApplyPosition::default() };
    let kv = fixture.store.kv();
    kv.write(Batch { writes: vec![before.to_write_op()] }).unwrap();
    let state = kv.snapshot();
    let mut tx = Tx::new(View::open(&state, &PlainSealer, START).unwrap());
    assert!(matches!(purge_step(&mut tx, &vo(), uid(1)).unwrap(), TxDecision::Commit(PurgeProgress::Done)));
}

/// This is the state after the upgrade of an older cluster, whose records have yet to be indexed.
#[test]
fn a_deletion_does_not_wait_for_the_index_of_exchanged_tokens_and_uses_it_once_it_is_filled() {
    let fixture = TestRealm::new();
    let users = [(1, "anna"), (2, "ben")].map(|(n, name)| {
        create_user(&fixture, &new_user(n, name, &[])).unwrap();
        let grant = Grant {
            client_id: "fts".into(),
            user: uid(n).0.to_vec(),
            actors: vec!["fts".to_owned()],
            ..Grant::default()
        };
        let family = RefreshFamily { grant: Some(grant), expires_ms: u64::MAX, ..RefreshFamily::default() };
        fixture.commit(|tx| tx.put::<RefreshFamilies>((vo(), GrantId([n; 16])), family.clone()).unwrap().unwrap());
        uid(n)
    });
    let backfill_key = layout::row_key(Backfills::ID, &0_u16.to_bytes());
    let index = layout::index_key(EXCHANGED_BY_USER, &[]);
    let index_records =
        fixture.store.kv().dump().into_iter().filter(|(_, key, _)| *key == backfill_key || key.starts_with(&index));
    let writes: Vec<WriteOp> = index_records.map(|(space, key, _)| WriteOp::Set(space, key, None)).collect();
    assert_eq!(writes.len(), 3);
    fixture.store.kv().write(Batch { writes }).unwrap();

    let purge_and_count_families = |user_id: UserId| {
        fixture.transact(|tx| delete(tx, &vo(), user_id, &root())).unwrap();
        while fixture.store.run(|tx| purge_step(tx, &vo(), user_id)).unwrap() == PurgeProgress::More {}
        fixture.store.with_view(|view| view.scan::<RefreshFamilies>(&vo(), None, 9)).unwrap().len()
    };
    assert_eq!(purge_and_count_families(users[0]), 2, "the token family is left to expire");
    for late_index in crate::late_indexes() {
        while fixture.store.run(|tx| backfill::run_step(tx, &late_index).map(TxDecision::Commit)).unwrap()
            != BackfillProgress::Complete
        {}
    }
    assert_eq!(purge_and_count_families(users[1]), 1);
}

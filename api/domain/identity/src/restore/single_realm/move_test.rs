//! Tests the move of a realm into another cluster.

use raft_store_core::audit::ChainHead;
use raft_store_core::{AuditChain, Revision};

use super::testing::*;
use super::*;
use crate::authentication::password;
use crate::authentication::session::testing::set_active;
use crate::clients::client::{ClientNotBefore, ClientPatch};
use crate::events::audit;
use crate::protocols::oauth::authorize::testing::{ANNA, BEN, FlowFixture};
use crate::realms::realm::testing::{delete_realm, purge_realm};
use crate::restore::testing::{fork_restore_point, has_password, hash_password, plan_restore};
use crate::restore::{DeletedRealm, revocations_since};
use crate::testing::{TestRealm, id, root, vo};
use crate::tokens::keys::KeyCache;

/// Creates a realm in a cluster whose revisions are far above those of a new one.
fn setup() -> FlowFixture {
    let mut flow = FlowFixture::new();
    flow.fixture = TestRealm { store: flow.fixture.store.fork(Revision(1_000_000)), keys: KeyCache::new() };
    flow.fixture.add_client("api", "openid", ClientPatch { allow_introspection: Some(true), ..ClientPatch::default() });
    flow.sign_in(ANNA);
    flow
}

#[test]
fn valid_credentials_survive_a_move_and_revoked_ones_do_not() {
    let mut flow = setup();
    let source = &flow.fixture;
    let revoked_with_consent = flow.issue_refresh_token("web");
    flow.revoke_consent("web");
    let valid = flow.issue_refresh_token("web");
    flow.sign_in(BEN);
    let revoked_with_user = flow.issue_refresh_token("web");
    set_active(source, BEN, false);
    set_active(source, BEN, true);
    source.transact(|tx| password::set(tx, &vo(), BEN, &hash_password("secret"), &root())).unwrap();
    let access_token = source.issue_token("api");
    let (_, position) = check_offline(source, &access_token, 0);
    let check = || source.store.with_view(|view| check_movable(view, &vo())).unwrap();
    assert_eq!(check(), Err(RealmSourceError::InService(vo())));
    delete_realm(source, 60);
    assert_eq!(check(), Ok(()));

    flow.fixture = move_to_new_cluster(source);
    let moved = &flow.fixture;
    assert!(has_password(moved, BEN, "secret"));
    assert!(flow.refresh("web", &revoked_with_consent).is_err() && flow.refresh("web", &revoked_with_user).is_err());
    let refreshed = flow.refresh("web", &valid).unwrap();
    assert!(!moved.is_active(&access_token) && check_offline(moved, &access_token, position).0);

    // Revocations take effect although the cluster's revisions are lower than those of the source.
    let new_token = moved.issue_token("api");
    let (is_revoked, position) = check_offline(moved, &new_token, position);
    assert!(moved.is_active(&new_token) && !is_revoked);
    moved.commit(|tx| tx.touch::<ClientNotBefore>(&(vo(), id("api"))));
    assert!(!moved.is_active(&new_token) && check_offline(moved, &new_token, position).0);
    set_active(moved, ANNA, false);
    set_active(moved, ANNA, true);
    assert!(flow.refresh("web", &refreshed).is_err());
}

#[test]
fn log_indexes_of_the_source_do_not_limit_the_revocation_list() {
    let source = setup().fixture;
    source.advance_seconds(60);
    let moved = move_to_new_cluster(&source);
    let realm = moved.realm();
    let moved_at = raft_store_core::Timestamp(realm.row.restore_mark.unwrap().restored_ms);
    assert_eq!(moved.store.with_view(|view| audit::revision_before(view, &realm, moved_at)).unwrap(), Revision(0));
}

#[test]
fn clusters_that_import_the_same_backup_reject_each_others_tokens() {
    let source = setup().fixture;
    let first = move_to_new_cluster(&source);
    let second = empty_cluster(&source);
    second.commit(|tx| tx.touch::<ClientNotBefore>(&(vo(), id("gone"))));
    upload_and_commit(&second, &begin(&second, false), &export_for_move(&source)).unwrap();
    assert!(run_steps(&second, 1000));
    for (issuer, other) in [(&first, &second), (&second, &first)] {
        let token = issuer.issue_token("api");
        assert!(issuer.is_active(&token) && !other.is_active(&token));
    }
}

#[test]
fn pruned_audit_chain_moves_with_a_checkpoint_of_the_new_cluster() {
    let source = setup().fixture;
    source.commit(|tx| tx.prune_audit(&AuditChain::Realm("vo".to_owned()), 1, 2, b"source".to_vec()));
    let destination = empty_cluster(&source);
    upload_and_commit(&destination, &begin(&destination, false), &export_for_move(&source)).unwrap();
    assert!(!run_steps(&destination, 1000));
    let restore = destination.store.with_view(|view| get_restore(view, &vo(), &root())).unwrap().unwrap();
    assert!(restore.problem.contains("audit checkpoints"), "{restore:?}");
    let key = audit::generate_key(&[7; 8]).unwrap();
    destination.store.run(|tx| audit::store_key(tx, &key)).unwrap();
    assert!(run_steps(&destination, 1000));

    let load = |cluster: &TestRealm| {
        let read = |view: &raft_store_core::View<'_>| {
            Ok((view.audit_base("vo")?, view.audit_events("vo", 1, 1000)?, view.audit_head("vo")?))
        };
        cluster.store.with_view(read).unwrap()
    };
    let ((old_base, old_events, _), (base, events, head)) = (load(&source), load(&destination));
    assert!(base.head == old_base.head && base.head != ChainHead::EMPTY && base.checkpoint.starts_with(b"ey"));
    assert_eq!(events[..events.len() - 1], old_events);
    assert_eq!(events.iter().try_fold(base.head, |head, event| event.verify_after(head)), Some(head));
    assert_eq!(destination.events().last().unwrap()["what"], "realm.move");
}

#[test]
fn restore_to_before_a_realm_was_moved_back_treats_it_as_purged() {
    let cluster = setup().fixture;
    delete_realm(&cluster, 60);
    let point = fork_restore_point(&cluster);
    assert!(purge_realm(&cluster, 1000));
    upload_and_commit(&cluster, &begin(&cluster, false), &export_for_move(&point)).unwrap();
    assert!(run_steps(&cluster, 1000));
    let plan = plan_restore(&point, &cluster, with_views(&point, &cluster, revocations_since).unwrap());
    assert_eq!(plan.deleted_realms, [DeletedRealm { id: vo(), was_purged: true }]);
}

//! Tests that a restore revives neither a suspended client with a metadata document, nor its revoked tokens.

use raft_store_core::StoredRecord;
use serde_json::json;

use super::FetchNeed;
use super::tests::{CALLBACK, ID, need, publish, reject, set_restricted, set_sources, setup, sign_in, stored};
use crate::clients::client::{self, Clients};
use crate::protocols::oauth::authorize::testing::{ANNA, FlowFixture, public_client_query};
use crate::protocols::oauth::refresh::validate;
use crate::restore::Revocations;
use crate::restore::scrub_records::scrub_client;
use crate::restore::testing::{
    find_revocations, find_revocations_without_events, fork_restore_point, plan_restore, restore, sync_operator,
};
use crate::testing::{TestRealm, id, root, vo};

type RevocationFinder = fn(&TestRealm, &TestRealm) -> Revocations;

const FINDERS: [RevocationFinder; 2] = [find_revocations, find_revocations_without_events];

fn restore_to(flow: &mut FlowFixture, point: &TestRealm, find: RevocationFinder) {
    flow.fixture = restore(point, &flow.fixture, find(point, &flow.fixture));
}

fn resume(flow: &FlowFixture) {
    flow.fixture.transact(|tx| client::set_active(tx, &vo(), &id(ID), true, &sync_operator())).unwrap();
}

fn delete(flow: &FlowFixture) {
    flow.fixture.transact(|tx| client::delete(tx, &vo(), &id(ID), &sync_operator())).unwrap();
}

fn are_valid(flow: &FlowFixture, (access_token, refresh_token): &(String, String)) -> [bool; 2] {
    let refresh = flow.fixture.store.with_view(|view| validate(view, &vo(), refresh_token)).unwrap();
    [flow.fixture.is_active(access_token), refresh.is_ok()]
}

#[test]
fn restore_keeps_the_tokens_of_a_document_client_unless_they_were_revoked() {
    for find in FINDERS {
        for change in ["nothing", "source", "revocation", "deletion"] {
            let mut flow = setup();
            let tokens = sign_in(&flow, &json!({}), CALLBACK);
            let point = fork_restore_point(&flow.fixture);
            match change {
                "source" => set_sources(&flow, ""),
                "revocation" => flow.fixture.transact(|tx| client::revoke_tokens(tx, &vo(), &id(ID), &root())).unwrap(),
                "deletion" => delete(&flow),
                _ => {}
            }
            restore_to(&mut flow, &point, find);
            resume(&flow);
            assert_eq!(are_valid(&flow, &tokens), [change == "nothing"; 2], "{change}");
        }
    }
}

#[test]
fn document_client_lost_in_a_restore_registers_again_without_its_tokens() {
    let mut flow = setup();
    let point = fork_restore_point(&flow.fixture);
    let tokens = sign_in(&flow, &json!({}), CALLBACK);
    restore_to(&mut flow, &point, find_revocations);
    assert_eq!(stored(&flow), None);
    flow.sign_in(ANNA);
    assert_eq!(are_valid(&flow, &sign_in(&flow, &json!({}), CALLBACK)), [true; 2]);
    assert_eq!(are_valid(&flow, &tokens), [false; 2]);
}

#[test]
fn document_client_created_and_suspended_after_the_restore_point_is_blocked_until_resumed() {
    for find in FINDERS {
        let mut flow = setup();
        let point = fork_restore_point(&flow.fixture);
        let tokens = sign_in(&flow, &json!({}), CALLBACK);
        flow.fixture.disable_client(ID);
        // The second restore finds the suspension that the first has reapplied.
        for _ in 0..2 {
            restore_to(&mut flow, &point, find);
            assert_eq!(flow.outcome(&public_client_query(ID, CALLBACK)), "page: the client is suspended");
        }
        resume(&flow);
        assert_eq!(need(&flow), Ok(Some(FetchNeed::Refresh { is_within_grace: false })));
        publish(&flow, &json!({}));
        flow.sign_in(ANNA);
        assert_eq!(are_valid(&flow, &sign_in(&flow, &json!({}), CALLBACK)), [true; 2]);
        assert_eq!(are_valid(&flow, &tokens), [false; 2]);
    }
}

#[test]
fn lifted_suspension_of_a_new_document_client_returns_only_if_an_excluded_author_lifted_it() {
    for lift in [resume, delete] {
        let mut flow = setup();
        let point = fork_restore_point(&flow.fixture);
        sign_in(&flow, &json!({}), CALLBACK);
        flow.fixture.disable_client(ID);
        lift(&flow);
        let mut revocations = find_revocations(&point, &flow.fixture);
        revocations.without_author("Sync").unwrap();
        let without_author = restore(&point, &flow.fixture, revocations);
        restore_to(&mut flow, &point, find_revocations);
        assert_eq!(stored(&flow), None);
        flow.fixture = without_author;
        assert!(!stored(&flow).unwrap().active);
    }
}

#[test]
fn lost_restriction_of_a_suspended_document_client_is_listed_and_can_be_repeated() {
    let mut flow = setup();
    let point = fork_restore_point(&flow.fixture);
    sign_in(&flow, &json!({}), CALLBACK);
    let patch = client::ClientPatch { restrict_access: Some(true), ..client::ClientPatch::default() };
    flow.patch_client(ID, &patch);
    flow.fixture.disable_client(ID);
    let listed = plan_restore(&point, &flow.fixture, find_revocations(&point, &flow.fixture)).reverted_restrictions;
    assert!(listed.iter().any(|entry| entry.change.ends_with("document, then restricted or changed")), "{listed:?}");
    restore_to(&mut flow, &point, find_revocations);
    flow.patch_client(ID, &patch);
    resume(&flow);
    publish(&flow, &json!({}));
    let client = stored(&flow).unwrap();
    assert!(client.restrict_access);
    assert_eq!(client.redirect_uris, [CALLBACK]);
}

#[test]
fn updated_placeholder_gains_the_requirements_of_its_document() {
    let mut flow = setup();
    let point = fork_restore_point(&flow.fixture);
    sign_in(&flow, &json!({}), CALLBACK);
    flow.fixture.disable_client(ID);
    restore_to(&mut flow, &point, find_revocations);
    flow.patch_client(ID, &serde_json::from_value(json!({"require_pushed_authorization_requests": true})).unwrap());
    resume(&flow);
    publish(&flow, &json!({"dpop_bound_access_tokens": true, "subject_type": "pairwise"}));
    let client = stored(&flow).unwrap();
    assert!(client.dpop_bound_access_tokens && client.require_pushed_authorization_requests);
    assert_eq!(client.pairwise_sector, "app.example");
}

#[test]
fn rejected_document_is_not_listed_as_a_lost_restriction() {
    let flow = setup();
    sign_in(&flow, &json!({}), CALLBACK);
    let point = fork_restore_point(&flow.fixture);
    flow.fixture.advance_seconds(3601);
    reject(&flow);
    publish(&flow, &json!({}));
    delete(&flow);
    let listed = plan_restore(&point, &flow.fixture, find_revocations(&point, &flow.fixture)).reverted_restrictions;
    assert!(listed.iter().all(|entry| !entry.change.contains("before the deletion")), "{listed:?}");
}

#[test]
fn lost_scope_of_a_document_client_is_listed_only_if_an_administrator_removed_it() {
    let flow = setup();
    sign_in(&flow, &json!({}), CALLBACK);
    let point = fork_restore_point(&flow.fixture);
    let is_listed = |text: &str| {
        let plan = plan_restore(&point, &flow.fixture, find_revocations(&point, &flow.fixture));
        plan.reverted_restrictions.iter().any(|entry| entry.change.contains(ID) && entry.change.contains(text))
    };
    set_restricted(&flow, "offline_access", true);
    assert!(!is_listed("scopes removed") && !is_listed("grant_types"));
    flow.patch_client(ID, &serde_json::from_value(json!({"scope": "openid"})).unwrap());
    assert!(is_listed("scopes removed"));
}

#[test]
fn scrubbed_document_client_regains_its_emptied_fields_at_the_next_request() {
    let flow = setup();
    sign_in(&flow, &json!({"scope": "openid offline_access storage.read:/home/anna"}), CALLBACK);
    flow.patch_client(ID, &serde_json::from_value(json!({"locked_fields": ["redirect_uris", "scope"]})).unwrap());
    let row = scrub_client(StoredRecord::uncommitted((vo(), id(ID)), stored(&flow).unwrap()), 1).unwrap();
    assert_eq!(row.locked_fields, ["scope"]);
    assert_eq!(row.document.as_ref().unwrap().requested_scope, "offline_access openid storage.read:/scrubbed");
    flow.fixture.commit(|tx| assert!(tx.put::<Clients>((vo(), id(ID)), row.clone()).unwrap().is_ok()));
    assert_eq!(need(&flow), Ok(Some(FetchNeed::Refresh { is_within_grace: true })));
    publish(&flow, &json!({}));
    assert_eq!(stored(&flow).unwrap().redirect_uris, [CALLBACK]);
}

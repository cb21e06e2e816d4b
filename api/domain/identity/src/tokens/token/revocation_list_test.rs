//! Tests that the revocation list is the same with and without the index by revision, and that a poll costs only what
//! has changed.

use raft_store_core::recent_writes::{MAX_KEYS_PER_SOURCE, load_step};
use serde_json::Value;

use super::*;
use crate::clients::client::{Client, ClientPatch};
use crate::testing::{TestRealm, id, vo};

fn setup() -> TestRealm {
    let fixture = TestRealm::new();
    fixture.add_client("api", "openid", ClientPatch { allow_introspection: Some(true), ..ClientPatch::default() });
    fixture
}

fn revoke_users(fixture: &TestRealm, numbers: std::ops::Range<usize>) {
    for batch in numbers.collect::<Vec<_>>().chunks(1000) {
        let users = || batch.iter().map(|number| UserId((*number as u128).to_be_bytes()));
        fixture.commit(|tx| users().for_each(|user| tx.touch::<UserNotBefore>(&(vo(), user))));
    }
}

fn load_index(fixture: &TestRealm) {
    while !fixture.store.with_view(load_step).unwrap() {}
}

fn fetch_page(fixture: &TestRealm, since: u64, page: &str) -> Value {
    let (realm, caller) = (fixture.realm(), fixture.authenticate_with_secret("api").unwrap());
    let build = |view: &View<'_>| build_revocation_page(view, &realm, &fixture.keys, &caller, since, page);
    let jwt = fixture.store.with_view(build).unwrap().unwrap();
    serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(jwt.split('.').nth(1).unwrap()).unwrap()).unwrap()
}

/// Fetches all pages, from these replicas in turn.
fn fetch(replicas: &[&TestRealm], since: u64) -> BTreeMap<String, Value> {
    let mut entries = BTreeMap::new();
    let mut cursor = String::new();
    for replica in replicas.iter().cycle() {
        let page = fetch_page(replica, since, &cursor);
        entries.extend(page["not_before"].as_object().unwrap().clone());
        let Some(next) = page["next"].as_str() else { break };
        next.clone_into(&mut cursor);
    }
    entries
}

/// Returns a replica with the same state, which has not loaded its index.
fn replica_without_index(fixture: &TestRealm) -> TestRealm {
    TestRealm { store: fixture.store.fork(Revision(fixture.revision().0 + 1)), keys: KeyCache::new() }
}

#[test]
fn replicas_with_and_without_the_index_return_the_same_list_and_continue_each_others_pages() {
    let fixture = setup();
    revoke_users(&fixture, 0..2500);
    let early = fixture.revision().0;
    fetch(&[&fixture], 0);
    // These are written while the index is being loaded, and afterwards.
    fixture.store.with_view(load_step).unwrap();
    revoke_users(&fixture, 2400..2600);
    load_index(&fixture);
    fixture.add_client("portal", "openid", ClientPatch::default());
    let token = fixture.issue_token("portal");
    fixture.revoke("portal", &token);
    fixture.disable_client("portal");

    let scanning = replica_without_index(&fixture);
    for (since, count) in [(0, 2602), (early, 202), (fixture.revision().0, 0)] {
        let expected = fetch(&[&scanning], since);
        assert_eq!(expected.len(), count);
        assert_eq!(fetch(&[&fixture], since), expected);
        assert_eq!(fetch(&[&fixture, &scanning], since), expected);
        assert_eq!(fetch(&[&scanning, &fixture], since), expected);
    }
}

#[test]
fn poll_reads_only_what_has_changed() {
    let fixture = setup();
    fetch(&[&fixture], 0);
    load_index(&fixture);
    let count_reads = |numbers: std::ops::Range<usize>| {
        revoke_users(&fixture, numbers.clone());
        for client in numbers.step_by(10).map(|number| id(&format!("client{number}"))) {
            fixture.commit(|tx| tx.put::<Clients>((vo(), client.clone()), Client::default()).unwrap().unwrap());
        }
        let since = fixture.revision().0;
        revoke_users(&fixture, 0..1);
        let before = fixture.store.pairs_read();
        assert_eq!(fetch(&[&fixture], since).len(), 1);
        fixture.store.pairs_read() - before
    };
    assert_eq!(count_reads(0..100), count_reads(100..3000));
}

#[test]
fn revocations_that_the_index_has_dropped_are_still_listed() {
    let fixture = setup();
    fetch(&[&fixture], 0);
    load_index(&fixture);
    let since = fixture.revision().0;
    revoke_users(&fixture, 0..MAX_KEYS_PER_SOURCE + 10);
    assert_eq!(fetch(&[&fixture], since).len(), MAX_KEYS_PER_SOURCE + 10);
}

//! Tests that a restore does not trust the keys that a workload issuer has lost, or a binding that no longer fits.

use serde_json::json;

use super::testing::{
    find_revocations, find_revocations_without_events, fork_restore_point, plan_restore, restore, sync_operator,
};
use crate::Caller;
use crate::clients::client::{self, AuthMethod, Client, ClientPatch, KeySet};
use crate::clients::workload::{self, WorkloadIssuer};
use crate::testing::{TestRealm, id, root, vo};

const LEAKED_KEY: &str = "11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo";
const NEW_KEY: &str = "PUAXw-hDiVqStwqnTRt-vJyYLM8uxJaMwM1V8Sr0Zgw";

fn set_key(fixture: &TestRealm, key: &str, caller: &Caller) {
    let jwks = json!({"kty": "OKP", "crv": "Ed25519", "x": key}).to_string();
    save(fixture, jwks, 0, caller);
}

fn save(fixture: &TestRealm, jwks: String, max_lifetime_seconds: u32, caller: &Caller) {
    let fields =
        WorkloadIssuer { issuer: "https://ci.example".into(), jwks, max_lifetime_seconds, ..WorkloadIssuer::default() };
    let realm = fixture.realm();
    fixture.transact(|tx| workload::set(tx, &realm, "ci", &fields, caller)).unwrap();
}

fn stored_keys(fixture: &TestRealm) -> String {
    fixture.store.with_view(|view| workload::get(view, &vo(), "ci")).unwrap().unwrap().jwks
}

fn assert_trusts_no_key(fixture: &TestRealm) {
    let keys = stored_keys(fixture);
    assert!(!keys.is_empty(), "the keys must not be discovered");
    assert_eq!(KeySet::parse(&keys), Err(client::KeySetError::NoSigningKey));
}

fn binding(claim: &str) -> ClientPatch {
    ClientPatch {
        token_endpoint_auth_method: Some("workload_identity".into()),
        workload_issuer: Some("ci".into()),
        workload_claims: Some(vec![claim.into()]),
        ..ClientPatch::default()
    }
}

/// Returns the restore point and the last state of a realm whose client `job` uses the issuer `ci`.
fn setup() -> (TestRealm, TestRealm) {
    let last = TestRealm::new();
    set_key(&last, LEAKED_KEY, &root());
    last.add_client("job", "openid", binding("sub=job"));
    last.add_client("robot", "openid", ClientPatch::default());
    (fork_restore_point(&last), last)
}

#[test]
fn replaced_issuer_key_stays_replaced_through_two_restores() {
    let (point, last) = setup();
    set_key(&last, NEW_KEY, &root());
    for revocations in [find_revocations(&point, &last), find_revocations_without_events(&point, &last)] {
        let first = restore(&point, &last, revocations);
        assert_eq!(stored_keys(&first), stored_keys(&last));
        let second = restore(&point, &first, find_revocations(&point, &first));
        assert_eq!(stored_keys(&second), stored_keys(&last));
    }
}

#[test]
fn deleted_issuer_of_a_restored_client_returns_without_keys() {
    let (point, last) = setup();
    last.transact(|tx| client::delete(tx, &vo(), &id("job"), &root())).unwrap();
    last.transact(|tx| workload::delete(tx, &vo(), "ci", &root())).unwrap();
    assert_trusts_no_key(&restore(&point, &last, find_revocations(&point, &last)));
}

#[test]
fn issuer_key_of_an_excluded_author_is_not_copied() {
    let (point, last) = setup();
    set_key(&last, NEW_KEY, &sync_operator());
    let mut revocations = find_revocations(&point, &last);
    revocations.without_author("Sync").unwrap();
    assert_eq!(stored_keys(&restore(&point, &last, revocations)), stored_keys(&point));
}

#[test]
fn issuer_key_that_an_excluded_author_brought_back_is_removed_and_listed() {
    let (point, last) = setup();
    set_key(&last, NEW_KEY, &root());
    set_key(&last, LEAKED_KEY, &sync_operator());
    let mut revocations = find_revocations(&point, &last);
    revocations.without_author("Sync").unwrap();
    let listed = plan_restore(&point, &last, revocations.clone()).reverted_restrictions;
    assert!(listed.iter().any(|entry| entry.change.starts_with("workload issuer ci: a left-out")), "{listed:?}");
    assert_trusts_no_key(&restore(&point, &last, revocations));
}

#[test]
fn new_binding_does_not_trust_the_keys_that_an_excluded_author_replaced() {
    for name in ["robot", "job"] {
        let (point, last) = setup();
        set_key(&last, NEW_KEY, &sync_operator());
        let realm = last.realm();
        last.transact(|tx| client::update(tx, &realm, &id(name), &binding("sub=new"), &root())).unwrap();
        let restored_issuer = |revocations| {
            let restored = restore(&point, &last, revocations);
            restored.store.with_view(|view| client::get(view, &vo(), &id(name))).unwrap().unwrap().row.workload_issuer
        };
        let mut revocations = find_revocations(&point, &last);
        assert_eq!(restored_issuer(revocations.clone()), "ci");

        revocations.without_author("Sync").unwrap();
        let listed = plan_restore(&point, &last, revocations.clone()).reverted_restrictions;
        assert!(
            listed.iter().any(|entry| entry.change.starts_with(&format!("client {name}: a left-out"))),
            "{listed:?}"
        );
        assert_eq!(restored_issuer(revocations), "");
    }
}

#[test]
fn client_that_returns_to_an_issuer_with_other_keys_is_listed() {
    let (point, last) = setup();
    let is_listed = || {
        let mut revocations = find_revocations(&point, &last);
        revocations.without_author("Sync").unwrap();
        let listed = plan_restore(&point, &last, revocations).reverted_restrictions;
        listed.iter().any(|entry| entry.change.contains("job; it returns to the workload issuer ci"))
    };
    let realm = last.realm();
    let patch =
        ClientPatch { token_endpoint_auth_method: Some("client_secret_basic".into()), ..ClientPatch::default() };
    last.transact(|tx| client::update(tx, &realm, &id("job"), &patch, &sync_operator())).unwrap();
    assert!(!is_listed());
    set_key(&last, NEW_KEY, &root());
    assert!(is_listed());
}

#[test]
fn restored_client_does_not_trust_a_later_issuer_of_the_same_name() {
    let (point, last) = setup();
    last.transact(|tx| client::delete(tx, &vo(), &id("job"), &root())).unwrap();
    last.transact(|tx| workload::delete(tx, &vo(), "ci", &root())).unwrap();
    set_key(&last, NEW_KEY, &root());
    for revocations in [find_revocations(&point, &last), find_revocations_without_events(&point, &last)] {
        assert_trusts_no_key(&restore(&point, &last, revocations));
    }
}

#[test]
fn changing_only_an_issuers_lifetime_is_not_a_key_change() {
    let (point, last) = setup();
    set_key(&last, NEW_KEY, &sync_operator());
    save(&last, stored_keys(&last), 7200, &root());
    let mut revocations = find_revocations(&point, &last);
    revocations.without_author("Sync").unwrap();
    assert_eq!(stored_keys(&restore(&point, &last, revocations)), stored_keys(&point));
}

#[test]
fn issuer_without_keys_can_be_saved() {
    let fixture = TestRealm::new();
    save(&fixture, r#"{ "keys": [] }"#.to_owned(), 0, &root());
    assert_trusts_no_key(&fixture);
}

/// Updates the client `robot` and restores. Asserts that it is listed with this reason, and returns its record.
fn restore_after_update(point: &TestRealm, last: &TestRealm, patch: &ClientPatch, reason: &str) -> Client {
    let realm = last.realm();
    last.transact(|tx| client::update(tx, &realm, &id("robot"), patch, &root())).unwrap();
    let listed = plan_restore(point, last, find_revocations(point, last)).reverted_restrictions;
    assert!(listed.iter().any(|entry| entry.change.starts_with(&format!("client robot: {reason}"))), "{listed:?}");
    let restored = restore(point, last, find_revocations(point, last));
    restored.store.with_view(|view| client::get(view, &vo(), &id("robot"))).unwrap().unwrap().row
}

#[test]
fn client_of_a_newer_issuer_is_listed_and_has_no_credentials() {
    for method in ["client_secret_basic", "none"] {
        let last = TestRealm::new();
        let fields = json!({
            "token_endpoint_auth_method": method,
            "grant_types": ["authorization_code"],
            "redirect_uris": ["https://robot.example/cb"],
        });
        last.add_client("robot", "openid", serde_json::from_value(fields).unwrap());
        let point = fork_restore_point(&last);
        set_key(&last, NEW_KEY, &root());
        let restored = restore_after_update(&point, &last, &binding("sub=job"), "its workload issuer ci was created");
        assert!(restored.secrets.is_empty() && restored.workload_issuer.is_empty());
        assert_ne!(restored.auth_method().unwrap(), AuthMethod::None);
    }
}

#[test]
fn restored_fapi_client_does_not_take_a_forbidden_method() {
    let basic =
        ClientPatch { token_endpoint_auth_method: Some("client_secret_basic".into()), ..ClientPatch::default() };
    for patch in [basic, binding("sub=job")] {
        let last = TestRealm::new();
        set_key(&last, NEW_KEY, &root());
        let fields = json!({
            "fapi2": true,
            "token_endpoint_auth_method": "private_key_jwt",
            "jwks_uri": "https://robot.example/jwks",
            "id_token_signed_response_alg": "ES256",
        });
        last.add_client("robot", "openid", serde_json::from_value(fields).unwrap());
        let point = fork_restore_point(&last);
        let restored =
            restore_after_update(&point, &last, &ClientPatch { fapi2: Some(false), ..patch }, "FAPI 2.0 forbids");
        assert_eq!(restored.auth_method().unwrap(), AuthMethod::PrivateKeyJwt);
        assert!(restored.fapi2 && restored.jwks_uri.is_empty());
    }
}

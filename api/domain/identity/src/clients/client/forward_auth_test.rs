//! Tests of the validation of a client's origins.

use raft_store_core::Tx;
use serde_json::json;

use super::{ClientPatch, is_forward_auth_origin, update};
use crate::realms::realm::{self, HostName, RealmPatch};
use crate::testing::{TestRealm, id, key_pair, new_realm, root};

fn proxy_fields(origins: &[&str]) -> ClientPatch {
    let fields = json!({"client_name": "Wiki", "grant_types": ["authorization_code"], "forward_auth_origins": origins});
    serde_json::from_value(fields).unwrap()
}

#[test]
fn origin_on_another_realms_host_cannot_be_added() {
    let fixture = TestRealm::new();
    let existing = "https://wiki.example:8443";
    let added = "https://atlas.example.org:9443";
    fixture.create_client("wiki", proxy_fields(&[existing])).unwrap();
    fixture.transact(|tx| realm::create(tx, &new_realm("atlas"), key_pair(), &[1; 32], &root())).unwrap();
    let error = fixture.create_client("docs", proxy_fields(&[added])).unwrap_err().to_string();
    assert!(error.contains("any realm") && !error.contains("atlas"), "{error}");
    let realm = fixture.realm();
    for (origin, is_accepted) in [(added, false), ("https://wiki.example", true)] {
        let patch = proxy_fields(&[existing, origin]);
        let result = fixture.transact(|tx| update(tx, &realm, &id("wiki"), &patch, &root()));
        assert_eq!(result.is_ok(), is_accepted, "{origin}");
    }
}

#[test]
fn host_of_an_origin_cannot_be_given_to_another_realm() {
    let fixture = TestRealm::new();
    fixture
        .create_client("wiki", proxy_fields(&["https://atlas.example.org:8443", "https://atlas.example.org"]))
        .unwrap();
    let create = |name| fixture.transact(|tx| realm::create(tx, &new_realm(name), key_pair(), &[1; 32], &root()));
    let error = create("atlas").unwrap_err().to_string();
    assert!(error.ends_with("of the client wiki in the realm vo"), "{error}");

    create("cms").unwrap();
    let hosts = ["cms.example.org", "atlas.example.org:9443"].map(|name| HostName::parse(name).unwrap()).to_vec();
    let patch = RealmPatch { hosts: Some(hosts), ..RealmPatch::default() };
    let result = fixture.transact(|tx| realm::update(tx, &new_realm("cms").id, &patch, None, &root()));
    assert_eq!(result.unwrap_err().to_string(), error);

    let realm = fixture.realm();
    let moved = proxy_fields(&["https://atlas.example.org.example"]);
    fixture.transact(|tx| update(tx, &realm, &id("wiki"), &moved, &root())).unwrap();
    create("atlas").unwrap();
}

#[test]
fn origin_and_realm_cannot_take_a_host_concurrently() {
    for is_origin_first in [true, false] {
        let fixture = TestRealm::new();
        fixture.create_client("wiki", proxy_fields(&["https://wiki.example"])).unwrap();
        let realm = fixture.realm();
        let patch = proxy_fields(&["https://atlas.example.org"]);
        let add_origin = |tx: &mut Tx<'_>| update(tx, &realm, &id("wiki"), &patch, &root());
        let add_realm = |tx: &mut Tx<'_>| realm::create(tx, &new_realm("atlas"), key_pair(), &[1; 32], &root());
        let conflicts = if is_origin_first {
            fixture.has_conflict(add_origin, add_realm)
        } else {
            fixture.has_conflict(add_realm, add_origin)
        };
        assert!(conflicts, "{is_origin_first}");
    }
}

#[test]
fn proxy_client_needs_an_origin_and_an_id_that_fits_in_a_path() {
    let fixture = TestRealm::new();
    let error = fixture.create_client("wiki", proxy_fields(&[])).unwrap_err().to_string();
    assert!(error.contains("forward_auth_origins: at least one"), "{error}");
    for client in ["a/b", "a?b", "a#b", "a%2Fb"] {
        let error = fixture.create_client(client, proxy_fields(&["https://wiki.example"])).unwrap_err().to_string();
        assert!(error.contains("needs a client ID"), "{error}");
    }
}

#[test]
fn origin_is_recognised_only_in_its_realm_and_spelling() {
    let fixture = TestRealm::new();
    fixture.create_client("wiki", proxy_fields(&["https://wiki.example"])).unwrap();
    let is_origin = |realm, origin: &str| {
        fixture.store.with_view(|view| is_forward_auth_origin(view, &new_realm(realm).id, origin)).unwrap()
    };
    assert!(is_origin("vo", "https://wiki.example"));
    assert!(!is_origin("atlas", "https://wiki.example"));
    for origin in ["https://wiki.example:8443", "https://wiki.example/x", "javascript://wiki.example", ""] {
        assert!(!is_origin("vo", origin), "{origin}");
    }
}

//! Tests of the validation of a client's origins.

use serde_json::json;

use super::{ClientPatch, update};
use crate::realms::realm;
use crate::testing::{TestRealm, id, key_pair, new_realm, root};

fn proxy_fields(origins: &[&str]) -> ClientPatch {
    let fields = json!({"client_name": "Wiki", "grant_types": ["authorization_code"], "forward_auth_origins": origins});
    serde_json::from_value(fields).unwrap()
}

#[test]
fn origin_on_another_realms_host_cannot_be_added() {
    let fixture = TestRealm::new();
    let existing = "https://atlas.example.org:8443";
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
fn proxy_client_needs_an_origin_and_an_id_that_fits_in_a_path() {
    let fixture = TestRealm::new();
    let error = fixture.create_client("wiki", proxy_fields(&[])).unwrap_err().to_string();
    assert!(error.contains("forward_auth_origins: at least one"), "{error}");
    for client in ["a/b", "a?b", "a#b", "a%2Fb"] {
        let error = fixture.create_client(client, proxy_fields(&["https://wiki.example"])).unwrap_err().to_string();
        assert!(error.contains("needs a client ID"), "{error}");
    }
}

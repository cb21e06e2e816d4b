use std::sync::Arc;

use raft_store_core::TxDecision;
use serde_json::Value;

use super::*;
use crate::testing::{TestRealm, key_pair, vo};

fn set_state(fixture: &TestRealm, kid: &str, state: KeyState) {
    let kid = Kid::parse(kid).unwrap();
    fixture
        .store
        .run(|tx| {
            let mut row = get(tx, &vo(), &kid)?.unwrap().row;
            row.state = state.stored();
            tx.put::<SigningKeys>((vo(), kid.clone()), row)?.unwrap();
            Ok(TxDecision::Commit(()))
        })
        .unwrap();
}

fn published_keys(fixture: &TestRealm) -> Vec<Value> {
    let set = fixture.store.with_view(|view| render_jwks(view, &vo())).unwrap();
    let mut set: Value = serde_json::from_str(&set).unwrap();
    serde_json::from_value(set["keys"].take()).unwrap()
}

#[test]
fn key_set_contains_only_public_keys() {
    let fixture = TestRealm::new();
    let keys = published_keys(&fixture);
    let member_names = |key: &Value| key.as_object().unwrap().keys().cloned().collect::<Vec<_>>().join(" ");
    assert_eq!(member_names(&keys[0]), "kty use crv kid x y alg");
    assert_eq!(member_names(&keys[1]), "kty use kid e n alg");
    assert_eq!((keys[0]["kid"].as_str(), keys[1]["kid"].as_str()), (Some("es1"), Some("rsa1")));
    for key in key_pair() {
        assert!(!fixture.state_contains(&key.private_key), "{:?}", key.kid);
    }
}

#[test]
fn a_retired_key_leaves_the_set_and_verifies_nothing() {
    let fixture = TestRealm::new();
    let before = published_keys(&fixture);
    let rsa = Kid::parse("rsa1").unwrap();
    assert!(fixture.store.with_view(|view| fixture.keys.verifier(view, &vo(), &rsa)).unwrap().is_ok());
    set_state(&fixture, "rsa1", KeyState::Published);
    assert!(fixture.store.with_view(|view| fixture.keys.verifier(view, &vo(), &rsa)).unwrap().is_ok());
    let signer = fixture.store.with_view(|view| fixture.keys.signer(view, &vo(), SigningAlg::Rs256)).unwrap();
    assert_eq!(signer.unwrap_err(), KeyUnavailableError::NoActiveKey(SigningAlg::Rs256));
    set_state(&fixture, "rsa1", KeyState::Retired);
    let verifier = fixture.store.with_view(|view| fixture.keys.verifier(view, &vo(), &rsa)).unwrap();
    assert_eq!(verifier.unwrap_err(), KeyUnavailableError::NotPublished);
    assert_eq!((before.len(), published_keys(&fixture).len()), (2, 1));
}

#[test]
fn there_is_never_a_second_active_key_of_an_algorithm() {
    let fixture = TestRealm::new();
    let extra = generate(SigningAlg::Es256, Kid::parse("es2").unwrap()).unwrap();
    let store_result = fixture.store.run(|tx| Ok(TxDecision::NoWrite(store(tx, &vo(), &extra, KeyState::Active)?)));
    assert!(store_result.unwrap().is_err());
    let published = fixture.store.run(|tx| Ok(TxDecision::Commit(store(tx, &vo(), &extra, KeyState::Published)?)));
    assert!(published.unwrap().is_ok());
}

#[test]
fn a_signer_is_parsed_once_for_each_revision_of_its_key() {
    let fixture = TestRealm::new();
    let get_signer =
        || fixture.store.with_view(|view| fixture.keys.signer(view, &vo(), SigningAlg::Es256)).unwrap().unwrap();
    let first = get_signer();
    assert!(Arc::ptr_eq(&first, &get_signer()));
    set_state(&fixture, "es1", KeyState::Active);
    assert!(!Arc::ptr_eq(&first, &get_signer()));
}

#[test]
fn debug_output_shows_no_key() {
    let fixture = TestRealm::new();
    for stored in fixture.store.with_view(|view| list(view, &vo())).unwrap() {
        let output = format!("{stored:?}");
        assert!(!output.contains("private") && output.len() < 200, "{output}");
    }
    assert!(!format!("{:?}", key_pair()).contains("private"));
}

/// The cache of verified tokens only says that these exact bytes, from this issuer, were signed with this key.
#[test]
fn cached_token_is_verified_as_strictly() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", crate::clients::client::ClientPatch::default());
    let token = fixture.issue_token("robot");
    let issuer = fixture.realm().row.issuer;
    let es = Kid::parse("es1").unwrap();
    let get_verifier = || fixture.store.with_view(|view| fixture.keys.verifier(view, &vo(), &es)).unwrap();
    let verify = |token: &str, issuer: &str| get_verifier().unwrap().verify::<Value>(token, issuer);
    let first = verify(&token, &issuer).unwrap();
    for _ in 0..2 {
        assert_eq!(verify(&token, &issuer).unwrap(), first);
        assert_eq!(verify(&token, "https://other.example"), Err(TokenVerificationError::Issuer));
        assert_eq!(verify(&format!("{token}="), &issuer), Err(TokenVerificationError::Malformed));
        let (message, signature) = token.rsplit_once('.').unwrap();
        let rotated_signature = format!("{}{}", &signature[4..], &signature[..4]);
        assert!(verify(&format!("{message}.{rotated_signature}"), &issuer).is_err());
        let [header, body, signature] = token.split('.').collect::<Vec<_>>().try_into().unwrap();
        assert!(verify(&format!("{header}.{}.{signature}", &body[..body.len() - 4]), &issuer).is_err());
    }
    set_state(&fixture, "es1", KeyState::Retired);
    assert_eq!(get_verifier().unwrap_err(), KeyUnavailableError::NotPublished, "a retired key cannot verify tokens");
}

//! Tests key rotation over a year and a half, with services that fetch the key set once a day.

use serde_json::Value;

use super::*;
use crate::clients::client::ClientPatch;
use crate::testing::{TestRealm, root, vo};

const HOUR: u64 = 3600;

fn generate_keys(n: u64) -> Vec<GeneratedKey> {
    // RSA keys are slow to generate and rotate in the same way.
    vec![generate(SigningAlg::Es256, Kid::parse(&format!("next-{n}")).unwrap()).unwrap()]
}

fn published_kids(fixture: &TestRealm) -> Vec<String> {
    let set: Value = serde_json::from_str(&fixture.store.with_view(|view| render_jwks(view, &vo())).unwrap()).unwrap();
    set["keys"].as_array().unwrap().iter().map(|key| key["kid"].as_str().unwrap().to_owned()).collect()
}

fn token_kid(token: &str) -> String {
    crate::tokens::keys::parse_kid(token, MAX_TOKEN_BYTES).unwrap().to_string()
}

#[test]
fn service_that_fetches_the_key_set_daily_never_rejects_a_token() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    let mut cached_kids = Vec::new();
    let mut signers = std::collections::BTreeSet::new();
    let mut generated_keys = 0;
    // The keys of unexpired tokens, with the hour in which those tokens expire.
    let mut living: Vec<(u64, String)> = Vec::new();
    for hour in 0..540 * 24_u64 {
        fixture.advance_seconds(HOUR);
        let due_algorithms = fixture.store.with_view(|view| find_due_algorithms(view, &vo())).unwrap();
        if let Some(algs) = due_algorithms {
            let wants = algs.contains(&SigningAlg::Es256);
            let keys = if wants { generate_keys(hour) } else { Vec::new() };
            generated_keys += keys.len();
            fixture.store.run(|tx| apply_due_rotation(tx, &vo(), &keys, &root())).unwrap();
        }
        if hour % 24 == 0 {
            cached_kids = published_kids(&fixture);
            living.retain(|(ends, _)| *ends > hour);
            let token = fixture.issue_token("robot");
            signers.insert(token_kid(&token));
            living.push((hour + 30 * 24, token_kid(&token)));
        }
        // At any hour, check a token issued now and those issued up to 30 days ago.
        if hour % 7 == 0 {
            let now = token_kid(&fixture.issue_token("robot"));
            assert!(cached_kids.contains(&now), "hour {hour}: {now} is not among {cached_kids:?}");
        }
        for (_, signer) in &living {
            assert!(cached_kids.contains(signer), "hour {hour}: {signer} was unpublished too early");
        }
    }
    assert_eq!((signers.len(), generated_keys), (3, 3), "a key signs for half a year, and the fourth is published");
    assert_eq!(published_kids(&fixture).iter().filter(|kid| kid.starts_with("next")).count(), 2);
}

#[test]
fn emergency_key_signs_immediately_and_the_old_one_can_be_revoked() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch { allow_introspection: Some(true), ..ClientPatch::default() });
    let before = fixture.issue_token("robot");
    let old = Kid::parse(&token_kid(&before)).unwrap();
    let revoke_old_key = || fixture.transact(|tx| revoke(tx, &vo(), &old, &root()));
    assert_eq!(revoke_old_key(), Err(RevokeKeyError::StillActive));
    let key = generate_keys(0).remove(0);
    fixture.transact(|tx| rotate(tx, &vo(), &key, KeyActivation::Immediate, &root())).unwrap();
    assert_eq!(token_kid(&fixture.issue_token("robot")), "next-0");
    assert_eq!(fixture.introspect("robot", &before)["active"], true);
    revoke_old_key().unwrap();
    assert_eq!(fixture.introspect("robot", &before)["active"], false);
    assert!(!published_kids(&fixture).contains(&old.to_string()));
    let revoked_key = fixture.store.with_view(|view| get(view, &vo(), &old)).unwrap().unwrap().row;
    assert!(revoked_key.private_key.is_empty(), "the key can no longer sign");
    assert_eq!(revoke_old_key(), Err(RevokeKeyError::NotFound));
}

#[test]
fn pending_key_is_used_for_an_emergency_rotation() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    let rotate_key = |n: u64, activation: KeyActivation| {
        let key = generate_keys(n).remove(0);
        fixture.transact(|tx| rotate(tx, &vo(), &key, activation, &root()))
    };
    assert_eq!(rotate_key(0, KeyActivation::Delayed), Ok(()));
    assert_eq!(token_kid(&fixture.issue_token("robot")), "es1", "the new key becomes active only after two days");
    assert_eq!(rotate_key(1, KeyActivation::Delayed), Err(RotateError::NextKeyPending));
    assert_eq!(rotate_key(2, KeyActivation::Immediate), Ok(()));
    assert_eq!(token_kid(&fixture.issue_token("robot")), "next-0");
}

//! The keystore of another server.

use serde_json::{Value, json};

use super::*;
use crate::client::ClientPatch;
use crate::testing::{World, root, vo};

/// Made by `openssl genpkey` and written as a JWK.
const KEYSTORE: &str = include_str!("../../../testdata/keystore.jwks");

fn keystore() -> Value {
    serde_json::from_str(KEYSTORE).unwrap()
}

fn published(world: &World) -> Vec<String> {
    let set: Value = serde_json::from_str(&world.store.look(|view| jwks(view, &vo())).unwrap()).unwrap();
    set["keys"].as_array().unwrap().iter().map(|key| key["kid"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn the_key_that_services_know_signs_from_now_on() {
    let world = World::new();
    world.client("robot", "openid", ClientPatch::default());
    let keys = read_keystore(KEYSTORE).unwrap();
    assert_eq!(
        keys.iter().map(|key| (key.kid.as_str(), key.alg)).collect::<Vec<_>>(),
        [("old", SigningAlg::Rs256), ("ec1", SigningAlg::Es256),]
    );
    let public: Value = serde_json::from_str(&keys[0].public_jwk).unwrap();
    assert_eq!((&public["n"], &public["e"]), (&keystore()["keys"][0]["n"], &keystore()["keys"][0]["e"]));
    let before = world.token("robot");
    let signs = Kid::parse("ec1").unwrap();
    world.decided(|tx| import(tx, &vo(), &keys, Some(&signs), &root())).unwrap();
    let token = world.token("robot");
    assert_eq!(crate::keys::kid_of(&token, MAX_TOKEN_BYTES).unwrap(), signs);
    assert!(world.active(&token) && world.active(&before));
    assert_eq!(published(&world), ["ec1", "es1", "old", "rsa1"]);
    let again = world.decided(|tx| import(tx, &vo(), &keys, None, &root()));
    assert_eq!(again, Err(TakeError::Exists(Kid::parse("old").unwrap())));
    // It signs as long as a key of ours would, and one that only verifies goes in time.
    world.pass(40 * 24 * 3600);
    world.store.run(|tx| take_due(tx, &vo(), &[], &root())).unwrap();
    assert_eq!(published(&world), ["ec1", "rsa1"]);
    assert!(!world.holds(&keys[0].private_key));
}

#[test]
fn a_file_that_is_refused_is_told_why() {
    let with = |member: &str, value: Value| {
        let mut set = keystore();
        set["keys"][0][member] = value;
        read_keystore(&set.to_string()).unwrap_err()
    };
    let old = || Kid::parse("old").unwrap();
    assert_eq!(read_keystore("-----BEGIN PRIVATE KEY-----").unwrap_err(), ImportFault::NoKeySet);
    assert_eq!(read_keystore(r#"{"keys":[]}"#).unwrap_err(), ImportFault::Number);
    assert_eq!(with("kid", json!("a key")), ImportFault::NoId);
    assert_eq!(with("kid", json!("ec1")), ImportFault::Twice(Kid::parse("ec1").unwrap()));
    assert_eq!(with("kty", json!("oct")), ImportFault::Kind(old()));
    assert_eq!(with("d", json!("")), ImportFault::Public(old()));
    for broken in [json!("AQAB"), json!("%"), json!("")] {
        assert_eq!(with("p", broken), ImportFault::Unusable(old()));
    }
}

//! Tests ID tokens and signed userinfo with every algorithm that a client can choose, verifying them as a client
//! library would.

use jsonwebtoken::jwk::JwkSet;
use jsonwebtoken::{Algorithm, DecodingKey, Validation, decode, decode_header};
use serde_json::Value;

use super::*;
use crate::client::{self, ClientPatch, CreateClientError, GrantType, IdTokenAlg};
use crate::discovery;
use crate::testing::{SECRET, id, root, vo};
use crate::token::scene::{Scene, list};
use crate::token::{self, IdTokenAsk, verify_id_token};

const SCOPE: &str = "openid profile";

fn asks(scene: &Scene, name: &str, alg: &str, method: &str) -> Result<(), CreateClientError> {
    let fields = ClientPatch {
        client_name: Some(name.into()),
        grant_types: Some(vec!["authorization_code".into()]),
        redirect_uris: Some(vec!["https://app.example.org/cb".into()]),
        scope: Some(SCOPE.into()),
        token_endpoint_auth_method: Some(method.into()),
        id_token_signed_response_alg: Some(alg.into()),
        userinfo_signed_response_alg: Some(alg.into()),
        ..ClientPatch::default()
    };
    scene.create(name, fields).map(drop)
}

/// Returns the signed userinfo response for the client.
fn userinfo(scene: &Scene, name: &str) -> String {
    let permit = scene.redeem(name, 1, &list(SCOPE), GrantType::AuthorizationCode).unwrap();
    let (realm, signer) = (scene.realm(), scene.signer());
    let access = token::issue(&permit, &signer, [3; 16], None).unwrap().sign(&signer).unwrap();
    let told = scene.store.look(|view| {
        let access = token::verify(view, &realm, &scene.keys, &access)?.unwrap();
        token::userinfo(view, &realm, &scene.keys, &access)
    });
    told.unwrap().unwrap().signed().unwrap().unwrap()
}

/// Issues an ID token for the client, or returns the reason it cannot be signed.
fn id_token(scene: &Scene, name: &str) -> Result<String, NoKey> {
    let realm = scene.realm();
    let permit = scene.redeem(name, 1, &list(SCOPE), GrantType::AuthorizationCode).unwrap();
    let signer = scene.store.look(|view| {
        let client = client::get(view, &vo(), &id(name))?.unwrap();
        scene.keys.id_token_signer(view, &realm.row, &client)
    });
    let ask = IdTokenAsk { nonce: None, auth_time: false, access_token: "x" };
    signer.unwrap().map(|signer| token::id_token(&permit, &ask, &signer, [1; 16]).unwrap())
}

/// Verifies a token as a client library does: by finding a key of its algorithm with the ID in the header.
fn verified(scene: &Scene, token: &str, alg: Algorithm) -> Value {
    let header = decode_header(token).unwrap();
    assert_eq!(header.alg, alg);
    let key = match header.kid {
        None => DecodingKey::from_secret(SECRET.as_bytes()),
        Some(kid) => {
            let set = scene.store.look(|view| jwks(view, &vo())).unwrap();
            let set: JwkSet = serde_json::from_str(&set).unwrap();
            let jwk = set.find(&kid).expect("the key is published");
            assert_eq!(jwk.common.key_algorithm.unwrap().to_string(), format!("{alg:?}"));
            DecodingKey::from_jwk(jwk).unwrap()
        }
    };
    let mut validation = Validation::new(alg);
    validation.validate_exp = false;
    validation.validate_aud = false;
    validation.required_spec_claims.clear();
    decode::<Value>(token, &key, &validation).unwrap().claims
}

#[test]
fn each_client_gets_the_algorithm_that_it_asks_for() {
    let scene = Scene::plain(SCOPE);
    let count = || serde_json::from_str::<Value>(&scene.store.look(|view| jwks(view, &vo())).unwrap()).unwrap();
    assert_eq!(count()["keys"].as_array().unwrap().len(), 2, "nothing more until somebody asks");
    for alg in [
        Algorithm::RS256,
        Algorithm::ES256,
        Algorithm::RS384,
        Algorithm::RS512,
        Algorithm::PS256,
        Algorithm::PS384,
        Algorithm::PS512,
        Algorithm::HS256,
        Algorithm::HS384,
        Algorithm::HS512,
    ] {
        let name = format!("{alg:?}");
        asks(&scene, &name, &name, "client_secret_basic").unwrap();
        let token = id_token(&scene, &name).unwrap();
        let claims = verified(&scene, &token, alg);
        assert_eq!(claims["aud"], name.as_str());
        let told = userinfo(&scene, &name);
        let claims = verified(&scene, &told, alg);
        let realm = scene.realm();
        let of_whom = (&claims["iss"], &claims["aud"], &claims["family_name"]);
        assert_eq!(of_whom, (&realm.row.issuer.as_str().into(), &name.as_str().into(), &"Ayer".into()));
        // Signed userinfo is accepted neither as an ID token nor as an access token.
        assert!(scene.store.look(|view| verify_id_token(view, &realm, &scene.keys, &told)).unwrap().is_err());
        assert!(scene.store.look(|view| token::verify(view, &realm, &scene.keys, &told)).unwrap().is_err());
        // An ID token is accepted as a hint, and only for its own client.
        let hint = scene.store.look(|view| verify_id_token(view, &realm, &scene.keys, &token)).unwrap().unwrap();
        assert_eq!(hint.client, id(&name));
        let at = token.len() - 9;
        let turned =
            format!("{}{}{}", &token[..at], if token[at..].starts_with('A') { 'B' } else { 'A' }, &token[at + 1..]);
        assert!(scene.store.look(|view| verify_id_token(view, &realm, &scene.keys, &turned)).unwrap().is_err());
    }
    assert_eq!(count()["keys"].as_array().unwrap().len(), 7);
}

#[test]
fn what_nobody_could_sign_or_verify_is_refused() {
    let scene = Scene::plain(SCOPE);
    for (alg, method) in [("none", "client_secret_basic"), ("ES384", "client_secret_basic"), ("HS256", "none")] {
        assert!(asks(&scene, "a", alg, method).is_err(), "{alg}");
    }
    // Only the hash of this client's secret is stored.
    asks(&scene, "a", "RS256", "client_secret_basic").unwrap();
    let (realm, patch) =
        (scene.realm(), ClientPatch { id_token_signed_response_alg: Some("HS256".into()), ..ClientPatch::default() });
    scene.decided(|tx| client::update(tx, &realm, &id("a"), &patch, &root())).unwrap();
    assert_eq!(id_token(&scene, "a"), Err(NoKey::Secret));
}

#[test]
fn before_an_upgrade_is_finalised_no_algorithms_are_listed_for_userinfo() {
    let scene = Scene::plain(SCOPE);
    let document = discovery::document(&scene.realm().row, raft_store_core::Level(2), &[]);
    assert!(document.get("userinfo_signing_alg_values_supported").is_none(), "{document}");
    assert!(document.as_object().unwrap().values().all(|value| *value != Value::Array(Vec::new())), "{document}");
}

#[test]
fn eddsa_comes_and_goes_with_an_operators_leave() {
    let scene = Scene::plain(SCOPE);
    let listed = || {
        let document = discovery::document(&scene.realm().row, raft_store_core::Level::SUPPORTED, &[]);
        document["id_token_signing_alg_values_supported"].as_array().unwrap().contains(&"EdDSA".into())
    };
    assert!(asks(&scene, "a", "EdDSA", "client_secret_basic").is_err() && !listed());
    let made = generate(SigningAlg::EdDsa, Kid::parse("ed1").unwrap()).unwrap();
    scene.decided(|tx| allow_eddsa(tx, &vo(), &made, &root())).unwrap();
    asks(&scene, "a", "EdDSA", "client_secret_basic").unwrap();
    assert!(listed());
    assert_eq!(verified(&scene, &id_token(&scene, "a").unwrap(), Algorithm::EdDSA)["kid"], "ed1");
    scene.decided(|tx| withdraw(tx, &vo(), &made.kid, &root())).unwrap();
    assert!(!listed());
    assert_eq!(id_token(&scene, "a"), Err(NoKey::Active(SigningAlg::EdDsa)));
    assert!(IdTokenAlg::ALL.len() == 11, "each has its row above");
}

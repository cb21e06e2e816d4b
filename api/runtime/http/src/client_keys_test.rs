//! Tests of the client key cache, against a test server on loopback.

use std::sync::Arc;

use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use prometheus::Registry;
use serde_json::json;
use woad_identity::clients::client::KeySet;
use woad_identity::{ClientId, RealmId};
use woad_outgoing::OutgoingClient;

use crate::client_keys::{ClientKeyCache, KeyFetchError};
use crate::metrics::Metrics;
use crate::test_server::Server;

/// Generates a key set with a new key, which always has the same ID.
fn generate_key_set() -> String {
    let pair = EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING).unwrap();
    let (x, y) = pair.public_key().as_ref()[1..].split_at(32);
    let to_base64url = |bytes| BASE64_URL_SAFE_NO_PAD.encode(bytes);
    json!({"keys": [{"kty": "EC", "crv": "P-256", "kid": "one", "x": to_base64url(x), "y": to_base64url(y)}]})
        .to_string()
}

fn client() -> (RealmId, ClientId) {
    (RealmId::parse("vo").unwrap(), ClientId::parse("robot").unwrap())
}

fn cache_for(server: &Server) -> ClientKeyCache {
    let outgoing = OutgoingClient::new(["127.0.0.0/8".parse().unwrap()], Some(server.certificate()));
    ClientKeyCache::new(Some(Arc::new(outgoing)), Metrics::register(&Registry::new()).unwrap())
}

#[tokio::test]
async fn key_mismatch_triggers_a_rate_limited_refetch() {
    let server = Server::start().await;
    let first = generate_key_set();
    let second = generate_key_set();
    let first_keys = KeySet::parse(&first).unwrap();
    let second_keys = KeySet::parse(&second).unwrap();
    let keys = cache_for(&server);
    let uri = server.url("localhost");
    server.set_response("200 OK", "cache-control: max-age=600\r\n", &first);
    for _ in 0..3 {
        assert_eq!(*keys.find_matching(client(), &uri, |keys| *keys == first_keys).await.unwrap().keys, first_keys);
    }
    assert_eq!(server.connections(), 1, "the keys are cached");
    server.set_response("200 OK", "", &second);
    assert_eq!(*keys.find_matching(client(), &uri, |keys| *keys == second_keys).await.unwrap().keys, second_keys);
    assert_eq!(server.connections(), 2, "a key that changed under the same ID is fetched again");
    let wrong = (0..100).map(|_| keys.find_matching(client(), &uri, |_| false));
    for found in futures::future::join_all(wrong).await {
        assert_eq!(*found.unwrap().keys, second_keys);
    }
    assert_eq!(server.connections(), 3, "100 wrong signatures lead to one request");
}

#[tokio::test]
async fn failed_fetch_is_not_retried_immediately() {
    let server = Server::start().await;
    let keys = cache_for(&server);
    let uri = server.url("localhost");
    server.set_response("200 OK", "", "<html>");
    let first = keys.find_matching(client(), &uri, |_| true).await.unwrap_err();
    assert!(matches!(first, KeyFetchError::InvalidKeySet(_)), "{first}");
    let second = keys.find_matching(client(), &uri, |_| true).await.unwrap_err();
    assert!(matches!(second, KeyFetchError::BackingOff), "{second}");
    assert_eq!(server.connections(), 1);
    let disabled_cache = ClientKeyCache::new(None, Metrics::register(&Registry::new()).unwrap());
    assert!(matches!(disabled_cache.find_matching(client(), &uri, |_| true).await, Err(KeyFetchError::Disabled)));
}

#[tokio::test]
async fn workload_issuers_keys_are_found_only_through_its_own_discovery_document() {
    let server = Server::start().await;
    let issuer = server.url("localhost").split('/').take(3).collect::<Vec<_>>().join("/");
    let key_set = generate_key_set();
    for (named_issuer, is_accepted) in [(issuer.as_str(), true), ("https://other.example", false)] {
        // One body serves as both the discovery document and the key set.
        let mut body: serde_json::Value = key_set.parse().unwrap();
        body["issuer"] = named_issuer.into();
        body["jwks_uri"] = format!("{issuer}/keys").into();
        server.set_response("200 OK", "", &body.to_string());
        let found = cache_for(&server).find_issuer_keys(&issuer, |_| true).await;
        assert_eq!(found.is_ok_and(|found| *found.keys == KeySet::parse(&key_set).unwrap()), is_accepted);
        assert!(server.last_request().contains(if is_accepted {
            "/keys"
        } else {
            "/.well-known/openid-configuration"
        }));
    }
}

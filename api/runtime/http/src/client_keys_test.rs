//! Tests of the client key cache, against a test server on loopback.

use std::sync::Arc;

use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use prometheus::Registry;
use serde_json::json;
use woad_identity::client::KeySet;
use woad_identity::{ClientId, RealmId};
use woad_outgoing::Outgoing;

use crate::client_keys::{ClientKeys, NoKeys};
use crate::metrics::Metrics;
use crate::test_server::Server;

/// Generates a key set with a new key, which always has the same ID.
fn key_set() -> String {
    let pair = EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING).unwrap();
    let (x, y) = pair.public_key().as_ref()[1..].split_at(32);
    let text = |bytes| BASE64_URL_SAFE_NO_PAD.encode(bytes);
    json!({"keys": [{"kty": "EC", "crv": "P-256", "kid": "one", "x": text(x), "y": text(y)}]}).to_string()
}

fn client() -> (RealmId, ClientId) {
    (RealmId::parse("vo").unwrap(), ClientId::parse("robot").unwrap())
}

fn keys_of(server: &Server) -> ClientKeys {
    let outgoing = Outgoing::new(["127.0.0.0/8".parse().unwrap()], Some(server.certificate()));
    ClientKeys::new(Some(Arc::new(outgoing)), Metrics::register(&Registry::new()).unwrap())
}

#[tokio::test]
async fn keys_are_fetched_again_when_none_fits_but_not_for_everybody_who_guesses() {
    let server = Server::start().await;
    let (first, second) = (key_set(), key_set());
    let (one, other) = (KeySet::parse(&first).unwrap(), KeySet::parse(&second).unwrap());
    let (keys, uri) = (keys_of(&server), server.url("localhost"));
    server.answers("200 OK", "cache-control: max-age=600\r\n", &first);
    for _ in 0..3 {
        assert_eq!(*keys.fitting(client(), &uri, |keys| *keys == one).await.unwrap().keys, one);
    }
    assert_eq!(server.connections(), 1, "they are kept");
    server.answers("200 OK", "", &second);
    assert_eq!(*keys.fitting(client(), &uri, |keys| *keys == other).await.unwrap().keys, other);
    assert_eq!(server.connections(), 2, "the key changed under its old id");
    let wrong = (0..100).map(|_| keys.fitting(client(), &uri, |_| false));
    for found in futures::future::join_all(wrong).await {
        assert_eq!(*found.unwrap().keys, other);
    }
    assert_eq!(server.connections(), 3, "100 wrong signatures lead to one request");
}

#[tokio::test]
async fn a_server_that_gives_no_keys_is_left_alone_for_a_while() {
    let server = Server::start().await;
    let (keys, uri) = (keys_of(&server), server.url("localhost"));
    server.answers("200 OK", "", "<html>");
    let first = keys.fitting(client(), &uri, |_| true).await.unwrap_err();
    assert!(matches!(first, NoKeys::Set(_)), "{first}");
    let second = keys.fitting(client(), &uri, |_| true).await.unwrap_err();
    assert!(matches!(second, NoKeys::Pause), "{second}");
    assert_eq!(server.connections(), 1);
    let off = ClientKeys::new(None, Metrics::register(&Registry::new()).unwrap());
    assert!(matches!(off.fitting(client(), &uri, |_| true).await, Err(NoKeys::Off)));
}

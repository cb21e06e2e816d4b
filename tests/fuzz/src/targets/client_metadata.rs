//! Fuzzes the client metadata in requests that create or update a client, including its key set.

use raft_store_core::TxDecision;
use serde_json::Value;
use woad_identity::clients::client::registration::{self, ClientMetadata, NewCredentials};
use woad_identity::clients::client::{self, Client, ClientPatch, ClientSecret, NewClient};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::tokens::scope::system::ScopePrivilege;
use woad_identity::{Caller, ClientId};

use crate::Target;
use crate::fixture::{root_caller, shared_fixture};

pub(super) const TARGET: Target = Target {
    name: "client_metadata",
    run: target,
    seeds,
    dictionary: &[
        "\"jwk\":",
        "\\\"keys\\\":[",
        "\\\"d\\\":\\\"AA\\\"",
        "\"scope\":\"",
        "storage.read:/a/../b",
        "redirect_uris",
        "https://",
        "http://localhost",
        "null",
        "javascript:",
        "\"grant_types\":[\"implicit\"]",
        "client_credentials",
        "private_key_jwt",
        "\\u0000",
        "]",
        "}",
        "4294967295",
    ],
    rounds: 3000,
};

fn seeds() -> Vec<Vec<u8>> {
    let es = include_str!("../../fixtures/es256.jwk");
    let rsa = include_str!("../../fixtures/rs256.jwk");
    let with_key = serde_json::json!({
        "client_name": "Robot", "grant_types": ["client_credentials"], "token_endpoint_auth_method": "private_key_jwt",
        "jwk": format!("{{\"keys\":[{es},{rsa}]}}"), "scope": "openid storage.read:/a",
    });
    let mut seeds = crate::text_seeds(&[
        r#"{"client_name":"Application","grant_types":["authorization_code","refresh_token"],"redirect_uris":["https://rp.example/cb?a=b","http://127.0.0.1:8080/cb","com.example.app:/cb"],"response_types":["code"],"scope":"openid profile offline_access","contacts":["a@example.org"],"client_uri":"https://rp.example/","access_token_validity_seconds":600,"code_challenge_method":"S256"}"#,
        r#"{"client_name":"None","grant_types":["client_credentials"],"token_endpoint_auth_method":"none","post_logout_redirect_uris":["https://rp.example/out"],"jwks_uri":"https://rp.example/jwks","reuse_refresh_token":true,"default_max_age":5}"#,
    ]);
    seeds.push(with_key.to_string().into_bytes());
    seeds
}

fn has_private_key(value: &Value) -> bool {
    let names = ["d", "p", "q", "dp", "dq", "qi", "oth", "k"];
    match value {
        Value::Object(fields) => {
            fields.iter().any(|(name, value)| names.contains(&name.as_str()) || has_private_key(value))
        }
        Value::Array(values) => values.iter().any(has_private_key),
        _ => false,
    }
}

fn check_keys_and_redirect_uris(jwk: &str, redirect_uris: &[String]) {
    if !jwk.is_empty() {
        let set: Value = serde_json::from_str(jwk).expect("a stored key set must be JSON");
        assert!(!has_private_key(&set), "a private key must not be stored");
    }
    for uri in redirect_uris {
        let url = url::Url::parse(uri).expect("a stored redirect URI must be a URL");
        assert!(!matches!(url.scheme(), "javascript" | "data" | "vbscript" | "file" | "about" | "blob"), "{uri}");
        assert!(url.fragment().is_none() && !uri.contains('#'), "{uri}");
        assert!(uri.bytes().all(|byte| byte.is_ascii_graphic()), "{uri:?}");
    }
}

fn check_client(client: &Client) {
    check_keys_and_redirect_uris(&client.jwk, &client.redirect_uris);
    client.scopes().expect("stored scopes must be readable");
    client.auth_method().expect("a stored authentication method must be readable");
}

/// Checks that a dynamically registered client gets nothing that only an administrator can grant.
fn check_registration(metadata: &ClientMetadata) {
    let store = &shared_fixture().store;
let realm = &shared_fixture().realm;
    let fresh =
        NewCredentials { secret: ClientSecret::from_random(&[1; 64]), token: OpaqueToken::from_random(&[1; 32]) };
    let id = ClientId::from_random([1; 16]);
let anonymous = Caller::anonymous(None, "r");
    let created = store.run(|tx| match registration::register(tx, realm, &id, metadata, &fresh, &anonymous)? {
        TxDecision::Commit(created) | TxDecision::NoWrite(created) => Ok(TxDecision::NoWrite(created)),
    });
    let Ok(created) = created.unwrap() else { return };
    check_keys_and_redirect_uris(&created.client.jwk, &created.client.redirect_uris);
    assert!(
        !created.client.scope.split(' ').any(|scope| ScopePrivilege::from_scope(scope) != ScopePrivilege::None),
        "{}",
        created.client.scope
    );
    assert!(!created.client.allow_introspection && !created.client.grant_types.contains(&"client_credentials"));
}

/// Checks that arbitrary JSON is either rejected, or creates a client record that meets the expectations of all code
/// that reads it.
pub fn target(data: &[u8]) {
    if let Ok(metadata) = serde_json::from_slice(data) {
        check_registration(&metadata);
    }
    let Ok(fields) = serde_json::from_slice::<ClientPatch>(data) else { return };
    let store = &shared_fixture().store;
let realm = &shared_fixture().realm;
    let new = NewClient { id: ClientId::parse("robot").unwrap(), fields, dynamically_registered: false };
    let secret = ClientSecret::from_random(&[1; 64]);
    // Run the creation but write nothing, so that the next input sees the same realm.
    let created = store.run(|tx| match client::create(tx, realm, &new, &secret, &root_caller())? {
        TxDecision::Commit(created) | TxDecision::NoWrite(created) => Ok(TxDecision::NoWrite(created)),
    });
    let Ok(created) = created.unwrap() else { return };
    check_client(&created.client);
    client::to_object(&new.id, &created.client).expect("a stored client must convert to JSON");
}

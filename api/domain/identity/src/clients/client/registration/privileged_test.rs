//! Tests of which callers may change the credentials of a privileged client.

use std::sync::Arc;

use raft_store_core::{PermissionDenial, StoreError};
use serde_json::{Value, json};

use super::tests::session_caller;
use super::*;
use crate::access::Caller;
use crate::clients::client::{ClientPatch, ClientSecret};
use crate::opaque_token::OpaqueToken;
use crate::testing::{id, root, vo};
use crate::tokens::token;
use crate::tokens::token::testing::{TokenFixture, uid};

const SCOPES: [(&str, &str); 3] = [("sync", "scim:write"), ("list", "scim:read"), ("jobs", "storage.read:/")];

/// Alice owns a client for each of [`SCOPES`].
fn setup() -> TokenFixture {
    let fixture = TokenFixture::with_default_realm("openid iam:self.write");
    for (name, scope) in SCOPES {
        fixture.add_client(name, scope, ClientPatch::default());
        fixture.transact(|tx| add_owner(tx, &vo(), &id(name), uid(1), &root())).unwrap();
    }
    fixture
}

/// Returns a caller with a client's token that may change Alice's own account.
fn application_caller(fixture: &TokenFixture) -> Caller {
    let realm = fixture.realm();
    let text = fixture.issue_access_token("openid iam:self.write");
    let token = fixture.store.with_view(|view| token::verify(view, &realm, &fixture.keys, &text)).unwrap().unwrap();
    Caller::token(&vo(), Arc::new(token), None, "r")
}

fn update_client(fixture: &TokenFixture, name: &str, overrides: &Value, caller: &Caller) -> Result<(), StoreError> {
    let mut metadata = json!({"client_name": "Mine", "grant_types": ["client_credentials"]});
    metadata.as_object_mut().unwrap().extend(overrides.as_object().unwrap().clone());
    let metadata: ClientMetadata = serde_json::from_value(metadata).unwrap();
    let credentials =
        NewCredentials { secret: ClientSecret::from_random(&[7; 64]), token: OpaqueToken::from_random(&[8; 32]) };
    let realm = fixture.realm();
    let id = id(name);
    let request = ManagementRequest { id: &id, token: None };
    fixture
        .store
        .run(|tx| replace(tx, &realm, request, &metadata, &credentials, caller))
        .map(|result| drop(result.unwrap()))
}

/// The client's authorization codes go to the party that controls the redirect URI.
#[test]
fn an_owners_token_cannot_change_the_redirect_uris_of_a_privileged_public_client() {
    let fixture = setup();
    let public_metadata = |redirect_uri: &str| {
        json!({
            "client_name": "Page", "grant_types": ["authorization_code"], "redirect_uris": [redirect_uri],
            "token_endpoint_auth_method": "none",
        })
    };
    let alice = session_caller(&fixture, uid(1));
    let client_caller = application_caller(&fixture);
    let original_metadata = public_metadata("https://page.example/cb");
    assert_eq!(update_client(&fixture, "sync", &original_metadata, &alice), Ok(()));
    assert_eq!(update_client(&fixture, "sync", &original_metadata, &client_caller), Ok(()));
    assert!(update_client(&fixture, "sync", &public_metadata("https://elsewhere.example/cb"), &client_caller).is_err());
}

#[test]
fn an_owners_token_cannot_take_over_a_privileged_client() {
    let key = json!({
        "kty": "EC", "crv": "P-256", "x": "axfR8uEsQkf4vOblY6RA8ncDfYEt6zOg9KE5RdiYwpY",
        "y": "T-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU",
    });
    let by_key = json!({"token_endpoint_auth_method": "private_key_jwt", "jwks": {"keys": [key]}});
    for (name, _) in SCOPES {
        for takes_over in [&by_key, &json!({"token_endpoint_auth_method": "client_secret_jwt"})] {
            let fixture = setup();
            let client_caller = application_caller(&fixture);
            let alice = session_caller(&fixture, uid(1));
            let expected = if name == "jobs" {
                Ok(())
            } else {
                Err(StoreError::Denied(PermissionDenial::MissingPermission("iam:admin.write")))
            };
            assert_eq!(
                update_client(&fixture, name, &json!({"client_description": "New"}), &client_caller),
                Ok(()),
                "{name}"
            );
            assert_eq!(update_client(&fixture, name, takes_over, &client_caller), expected, "{name}: {takes_over}");
            assert_eq!(update_client(&fixture, name, takes_over, &alice), Ok(()), "{name}: in a browser");
        }
    }
}

/// The organisation approved the client only with the redirect URI that it had then.
#[test]
fn an_owner_changing_redirect_uris_clears_the_realm_wide_consent() {
    let fixture = setup();
    let page_metadata = |redirect_uri: &str, description: &str| {
        json!({
            "client_name": "Page", "client_description": description, "grant_types": ["authorization_code"],
            "redirect_uris": [redirect_uri], "scope": "openid profile",
        })
    };
    let realm = fixture.realm();
    let alice = session_caller(&fixture, uid(1));
    let original_uri = "https://page.example/cb";
    let other_uri = "https://elsewhere.example/cb";
    assert_eq!(update_client(&fixture, "jobs", &page_metadata(original_uri, ""), &alice), Ok(()));
    let preapprove = ClientPatch { approved_for_everybody: Some(true), ..ClientPatch::default() };
    fixture.transact(|tx| crate::clients::client::update(tx, &realm, &id("jobs"), &preapprove, &root())).unwrap();
    let is_approved_after = |redirect_uri: &str, description: &str| {
        assert_eq!(update_client(&fixture, "jobs", &page_metadata(redirect_uri, description), &alice), Ok(()));
        let stored =
            fixture.store.with_view(|view| crate::clients::client::get(view, &vo(), &id("jobs"))).unwrap().unwrap();
        stored.row.approved_for_everybody
    };
    assert!(is_approved_after(original_uri, "Words change nothing"));
    assert!(!is_approved_after(other_uri, ""));
}

#[test]
fn an_owners_token_cannot_rotate_the_secret_of_a_privileged_client() {
    let fixture = setup();
    let client_caller = application_caller(&fixture);
    let alice = session_caller(&fixture, uid(1));
    let renew = |name: &str, caller: &Caller| {
        let secret = ClientSecret::from_random(&[9; 64]);
        fixture.store.run(|tx| renew_secret(tx, &vo(), &id(name), &secret, caller)).map(|result| drop(result.unwrap()))
    };
    for (name, _) in SCOPES {
        assert_eq!(renew(name, &client_caller).is_ok(), name == "jobs", "{name}");
        assert_eq!(renew(name, &alice), Ok(()), "{name}: in a browser");
    }
}

//! Tests of which callers may change the credentials of a privileged client.

use std::sync::Arc;

use raft_store_core::{Denied, StoreError};
use serde_json::{Value, json};

use super::tests::signed_in;
use super::*;
use crate::access::Caller;
use crate::client::{ClientPatch, ClientSecret};
use crate::opaque::OpaqueToken;
use crate::testing::{id, root, vo};
use crate::token;
use crate::token::scene::{Scene, uid};

const SCOPES: [(&str, &str); 3] = [("sync", "scim:write"), ("list", "scim:read"), ("jobs", "storage.read:/")];

/// Alice owns a client for each of [`SCOPES`].
fn scene() -> Scene {
    let scene = Scene::plain("openid iam:self.write");
    for (name, scope) in SCOPES {
        scene.client(name, scope, ClientPatch::default());
        scene.decided(|tx| add_owner(tx, &vo(), &id(name), uid(1), &root())).unwrap();
    }
    scene
}

/// Returns a caller with a client's token that may change Alice's own account.
fn application(scene: &Scene) -> Caller {
    let (realm, text) = (scene.realm(), scene.access("openid iam:self.write"));
    let token = scene.store.look(|view| token::verify(view, &realm, &scene.keys, &text)).unwrap().unwrap();
    Caller::token(&vo(), Arc::new(token), None, "r")
}

fn change(scene: &Scene, name: &str, more: &Value, caller: &Caller) -> Result<(), StoreError> {
    let mut metadata = json!({"client_name": "Mine", "grant_types": ["client_credentials"]});
    metadata.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    let metadata: Metadata = serde_json::from_value(metadata).unwrap();
    let fresh = Fresh { secret: ClientSecret::from_random(&[7; 64]), token: OpaqueToken::from_random(&[8; 32]) };
    let (realm, id) = (scene.realm(), id(name));
    let managed = Managed { id: &id, token: None };
    scene.store.run(|tx| replace(tx, &realm, managed, &metadata, &fresh, caller)).map(|done| drop(done.unwrap()))
}

/// The client's authorization codes go to the party that controls the redirect URI.
#[test]
fn an_owners_application_has_no_codes_of_a_public_client_with_power_sent_elsewhere() {
    let scene = scene();
    let public = |place: &str| {
        json!({
            "client_name": "Page", "grant_types": ["authorization_code"], "redirect_uris": [place],
            "token_endpoint_auth_method": "none",
        })
    };
    let (alice, application) = (signed_in(&scene, uid(1)), application(&scene));
    let here = public("https://page.example/cb");
    assert_eq!(change(&scene, "sync", &here, &alice), Ok(()));
    assert_eq!(change(&scene, "sync", &here, &application), Ok(()));
    assert!(change(&scene, "sync", &public("https://elsewhere.example/cb"), &application).is_err());
}

#[test]
fn an_owners_application_takes_over_no_client_with_power() {
    let key = json!({
        "kty": "EC", "crv": "P-256", "x": "axfR8uEsQkf4vOblY6RA8ncDfYEt6zOg9KE5RdiYwpY",
        "y": "T-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU",
    });
    let by_key = json!({"token_endpoint_auth_method": "private_key_jwt", "jwks": {"keys": [key]}});
    for (name, _) in SCOPES {
        for takes_over in [&by_key, &json!({"token_endpoint_auth_method": "client_secret_jwt"})] {
            let scene = scene();
            let (application, alice) = (application(&scene), signed_in(&scene, uid(1)));
            let expected =
                if name == "jobs" { Ok(()) } else { Err(StoreError::Denied(Denied::Needs("iam:admin.write"))) };
            assert_eq!(change(&scene, name, &json!({"client_description": "New"}), &application), Ok(()), "{name}");
            assert_eq!(change(&scene, name, takes_over, &application), expected, "{name}: {takes_over}");
            assert_eq!(change(&scene, name, takes_over, &alice), Ok(()), "{name}: in a browser");
        }
    }
}

/// The organisation approved the client only with the redirect URI that it had then.
#[test]
fn an_owner_who_sends_people_elsewhere_ends_the_approval_for_everybody() {
    let scene = scene();
    let page = |place: &str, about: &str| {
        json!({
            "client_name": "Page", "client_description": about, "grant_types": ["authorization_code"],
            "redirect_uris": [place], "scope": "openid profile",
        })
    };
    let (realm, alice) = (scene.realm(), signed_in(&scene, uid(1)));
    let (here, elsewhere) = ("https://page.example/cb", "https://elsewhere.example/cb");
    assert_eq!(change(&scene, "jobs", &page(here, ""), &alice), Ok(()));
    let vouch = ClientPatch { approved_for_everybody: Some(true), ..ClientPatch::default() };
    scene.decided(|tx| crate::client::update(tx, &realm, &id("jobs"), &vouch, &root())).unwrap();
    let approved = |place: &str, about: &str| {
        assert_eq!(change(&scene, "jobs", &page(place, about), &alice), Ok(()));
        let stored = scene.store.look(|view| crate::client::get(view, &vo(), &id("jobs"))).unwrap().unwrap();
        stored.row.approved_for_everybody
    };
    assert!(approved(here, "Words change nothing"));
    assert!(!approved(elsewhere, ""));
}

#[test]
fn an_owners_application_gives_no_client_with_power_a_new_secret() {
    let scene = scene();
    let (application, alice) = (application(&scene), signed_in(&scene, uid(1)));
    let renew = |name: &str, caller: &Caller| {
        let secret = ClientSecret::from_random(&[9; 64]);
        scene.store.run(|tx| renew_secret(tx, &vo(), &id(name), &secret, caller)).map(|done| drop(done.unwrap()))
    };
    for (name, _) in SCOPES {
        assert_eq!(renew(name, &application).is_ok(), name == "jobs", "{name}");
        assert_eq!(renew(name, &alice), Ok(()), "{name}: in a browser");
    }
}

//! Tests for clients that the organisation has approved for all users.

use super::*;
use crate::authorize::testing::{ANNA, Flow, WEB, parameter, public};
use crate::client::{ClientPatch, ClientSecret, CreateClientError, InvalidClient, NewClient};
use crate::testing::{id, root, vo};

const ALL: &str = "openid profile offline_access";

fn approve_for_everybody(flow: &Flow, client: &str, approved: bool) {
    flow.patch(client, &ClientPatch { approved_for_everybody: Some(approved), ..ClientPatch::default() });
}

/// Returns the clients that Anna sees, with their scopes.
fn told(flow: &Flow) -> Vec<(String, String)> {
    let all = flow.world.store.look(|view| accesses(view, &vo(), ANNA)).unwrap().clients;
    all.iter().map(|access| (access.client.key.1.to_string(), access.scopes.to_string())).collect()
}

#[test]
fn nobody_is_asked_and_everybody_sees_what_it_learns() {
    let flow = Flow::new();
    assert_eq!(flow.error(WEB), "consent");
    approve_for_everybody(&flow, "web", true);
    let silent = format!("{WEB}&prompt=none");
    assert_eq!((flow.error(WEB), flow.error(&silent)), ("grant".into(), "grant".into()));
    assert_eq!(told(&flow), []);
    let url = flow.approve(&silent, None).unwrap();
    let redeemed = flow.redeem(&parameter(&url, "code").unwrap()).unwrap();
    assert!(redeemed.refresh.is_some(), "the approval is what offline_access needs");
    assert_eq!(told(&flow), [("web".to_owned(), ALL.to_owned())]);
    assert_eq!(flow.world.store.look(|view| count_users(view, &vo(), &id("web"))).unwrap(), Users::Some(1));

    flow.world.decided(|tx| remove(tx, &vo(), ANNA, &id("web"), &root())).unwrap();
    assert_eq!(told(&flow), []);
    assert_eq!(flow.error(&silent), "grant", "the organisation still approves of it");
}

#[test]
fn an_approval_for_everybody_covers_no_more_than_the_client_may_have() {
    let flow = Flow::new();
    approve_for_everybody(&flow, "web", true);
    for more in ["phone", "storage.modify%3A%2F", "iam%3Aadmin.read"] {
        assert_eq!(flow.error(&WEB.replace("profile", more)), "invalid_scope", "{more}");
    }
    assert_eq!(flow.error(&format!("{WEB}&prompt=consent")), "consent", "a client may have people asked all the same");
    assert_eq!(flow.error(&WEB.replace("client_id=web", "client_id=other")), "consent");
}

/// Any program can listen on a loopback port, and would get the tokens of any user who follows its link (RFC 8252
/// §8.6).
#[test]
fn a_client_that_anybody_can_impersonate_still_asks() {
    let flow = Flow::new();
    for client in ["native", "app"] {
        approve_for_everybody(&flow, client, true);
    }
    assert_eq!(flow.error(&public("native", "http://127.0.0.1:4711/cb")), "consent");
    assert_eq!(flow.error(&public("app", "https://app.example/cb")), "grant");
}

#[test]
fn people_are_asked_again_once_the_approval_is_withdrawn() {
    let flow = Flow::new();
    let mail = WEB.replace("profile", "email");
    flow.approve(&mail, Some(("openid email offline_access", Remember::UntilRevoked))).unwrap();
    approve_for_everybody(&flow, "web", true);
    flow.approve(WEB, None).unwrap();
    approve_for_everybody(&flow, "web", false);
    assert_eq!(flow.error(WEB), "consent");
    assert_eq!(flow.error(&mail), "grant", "what somebody approved themselves stays");
    assert_eq!(told(&flow), [("web".to_owned(), "openid email offline_access".to_owned())]);
}

#[test]
fn no_client_that_was_registered_is_approved_for_everybody() {
    let flow = Flow::new();
    let realm = flow.world.realm();
    let fields = ClientPatch {
        client_name: Some("Mine".into()),
        grant_types: Some(vec!["authorization_code".into()]),
        redirect_uris: Some(vec!["https://mine.example/cb".into()]),
        approved_for_everybody: Some(true),
        ..ClientPatch::default()
    };
    let new = NewClient { id: id("mine"), fields, dynamically_registered: true };
    let secret = ClientSecret::from_random(&[1; 64]);
    let refused = flow.world.decided(|tx| client::create(tx, &realm, &new, &secret, &root())).unwrap_err();
    let field = "approved_for_everybody";
    assert!(matches!(refused, CreateClientError::Invalid(InvalidClient { field: at, .. }) if at == field), "{refused}");
}

//! Tests for clients that the organisation has approved for all users.

use super::*;
use crate::RecordKey as _;
use crate::clients::client::{ClientPatch, ClientSecret, CreateClientError, InvalidClientError, NewClient};
use crate::protocols::oauth::authorize::testing::{ANNA, FlowFixture, WEB_QUERY, public_client_query, query_parameter};
use crate::testing::{id, root, vo};

const ALL: &str = "openid profile offline_access";

fn set_preapproved(flow: &FlowFixture, client: &str, approved: bool) {
    flow.patch_client(client, &ClientPatch { approved_for_everybody: Some(approved), ..ClientPatch::default() });
}

/// Returns the clients that Anna sees, with their scopes.
fn summarise_access(flow: &FlowFixture) -> Vec<(String, String)> {
    let clients = flow.fixture.store.with_view(|view| list_client_access(view, &vo(), ANNA)).unwrap().clients;
    clients.iter().map(|access| (access.client.client_id().to_string(), access.scopes.to_string())).collect()
}

#[test]
fn preapproved_client_skips_consent_and_is_listed() {
    let flow = FlowFixture::new();
    assert_eq!(flow.outcome(WEB_QUERY), "consent");
    set_preapproved(&flow, "web", true);
    let silent = format!("{WEB_QUERY}&prompt=none");
    assert_eq!((flow.outcome(WEB_QUERY), flow.outcome(&silent)), ("grant".into(), "grant".into()));
    assert_eq!(summarise_access(&flow), []);
    let url = flow.approve(&silent, None).unwrap();
    let redeemed = flow.redeem(&query_parameter(&url, "code").unwrap()).unwrap();
    assert!(redeemed.refresh_token.is_some(), "pre-approval is sufficient for offline_access");
    assert_eq!(summarise_access(&flow), [("web".to_owned(), ALL.to_owned())]);
    assert_eq!(
        flow.fixture.store.with_view(|view| count_users(view, &vo(), &id("web"))).unwrap(),
        ClientUserCount::Exact(1)
    );

    flow.fixture.transact(|tx| revoke(tx, &vo(), ANNA, &id("web"), &root())).unwrap();
    assert_eq!(summarise_access(&flow), []);
    assert_eq!(flow.outcome(&silent), "grant", "the client is still pre-approved");
}

#[test]
fn preapproval_covers_only_the_clients_scopes() {
    let flow = FlowFixture::new();
    set_preapproved(&flow, "web", true);
    for disallowed_scope in ["phone", "storage.modify%3A%2F", "iam%3Aadmin.read"] {
        assert_eq!(
            flow.outcome(&WEB_QUERY.replace("profile", disallowed_scope)),
            "invalid_scope",
            "{disallowed_scope}"
        );
    }
    assert_eq!(
        flow.outcome(&format!("{WEB_QUERY}&prompt=consent")),
        "consent",
        "a client can still request the consent prompt"
    );
    assert_eq!(flow.outcome(&WEB_QUERY.replace("client_id=web", "client_id=other")), "consent");
}

/// Any program can listen on a loopback port, and would get the tokens of any user who follows its link (RFC 8252
/// §8.6).
#[test]
fn client_that_can_be_impersonated_still_needs_consent() {
    let flow = FlowFixture::new();
    for client in ["native", "app"] {
        set_preapproved(&flow, client, true);
    }
    assert_eq!(flow.outcome(&public_client_query("native", "http://127.0.0.1:4711/cb")), "consent");
    assert_eq!(flow.outcome(&public_client_query("app", "https://app.example/cb")), "grant");
}

#[test]
fn users_are_prompted_again_once_preapproval_is_revoked() {
    let flow = FlowFixture::new();
    let email_query = WEB_QUERY.replace("profile", "email");
    flow.approve(&email_query, Some(("openid email offline_access", ConsentDuration::UntilRevoked))).unwrap();
    set_preapproved(&flow, "web", true);
    flow.approve(WEB_QUERY, None).unwrap();
    set_preapproved(&flow, "web", false);
    assert_eq!(flow.outcome(WEB_QUERY), "consent");
    assert_eq!(flow.outcome(&email_query), "grant", "the user's own consent remains");
    assert_eq!(summarise_access(&flow), [("web".to_owned(), "openid email offline_access".to_owned())]);
}

#[test]
fn dynamically_registered_client_cannot_be_preapproved() {
    let flow = FlowFixture::new();
    let realm = flow.fixture.realm();
    let fields = ClientPatch {
        client_name: Some("Mine".into()),
        grant_types: Some(vec!["authorization_code".into()]),
        redirect_uris: Some(vec!["https://mine.example/cb".into()]),
        approved_for_everybody: Some(true),
        ..ClientPatch::default()
    };
    let new = NewClient { id: id("mine"), fields, dynamically_registered: true };
    let secret = ClientSecret::from_random(&[1; 64]);
    let error = flow.fixture.transact(|tx| client::create(tx, &realm, &new, &secret, &root())).unwrap_err();
    let field = "approved_for_everybody";
    assert!(
        matches!(error, CreateClientError::Invalid(InvalidClientError { field: name, .. }) if name == field),
        "{error}"
    );
}

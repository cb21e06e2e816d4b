//! Tests that a client created with the ID of a deleted one is a different client and inherits nothing (INDIGO IAM
//! issue 481).

use super::*;
use crate::clients::client;
use crate::clients::client::ClientPatch;
use crate::protocols::oauth::authorize::testing::{ANNA, FlowFixture, WEB_QUERY};
use crate::testing::{id, root, vo};
use crate::tokens::consent::ConsentDuration;

/// Deletes the client `web` and creates an identical one.
fn recreate_client(flow: &FlowFixture) {
    flow.fixture.transact(|tx| client::delete(tx, &vo(), &id("web"), &root())).unwrap();
    flow.fixture.advance_seconds(1);
    let fields = ClientPatch {
        grant_types: Some(vec!["authorization_code".into(), "refresh_token".into()]),
        redirect_uris: Some(vec!["https://rp.example/cb".into()]),
        token_endpoint_auth_method: Some("client_secret_basic".into()),
        ..ClientPatch::default()
    };
    flow.fixture.add_client("web", "openid profile email offline_access storage.read:/", fields);
}

#[test]
fn recreated_client_inherits_no_code_family_or_token() {
    let flow = FlowFixture::new();
    let redeemed = flow.redeem(&flow.issue_code(WEB_QUERY)).unwrap();
    let access = flow.issue_access_token(&redeemed.permit);
    let token = redeemed.refresh_token.unwrap();
    let code = flow.issue_code(WEB_QUERY);
    recreate_client(&flow);
    assert!(!flow.fixture.is_active(&access));
    assert_eq!(flow.redeem(&code).unwrap_err(), GrantError::Inactive(InactiveGrantReason::ClientRevoked).into());
    assert_eq!(
        flow.refresh("web", token.reveal()).unwrap_err(),
        GrantError::Inactive(InactiveGrantReason::ClientRevoked).into()
    );
    assert!(flow.redeem(&flow.issue_code(WEB_QUERY)).is_ok(), "a new grant to the recreated client is valid");
}

#[test]
fn recreated_client_inherits_no_consent() {
    let flow = FlowFixture::new();
    let all_scopes = "openid profile offline_access";
    flow.approve(WEB_QUERY, Some((all_scopes, ConsentDuration::UntilRevoked))).unwrap();
    assert_eq!(flow.outcome(WEB_QUERY), "grant");
    recreate_client(&flow);
    assert_eq!(flow.outcome(WEB_QUERY), "consent");
    flow.approve(WEB_QUERY, Some((all_scopes, ConsentDuration::UntilRevoked))).unwrap();
    assert_eq!(flow.outcome(WEB_QUERY), "grant");
    let listed = flow.fixture.store.with_view(|view| crate::tokens::consent::list(view, &vo(), ANNA)).unwrap();
    assert_eq!(listed.len(), 1);
}

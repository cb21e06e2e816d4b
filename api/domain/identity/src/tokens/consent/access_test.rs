//! Tests for the list of clients with access to a user's data, and for revoking that access.

use super::*;
use crate::RecordKey as _;
use crate::clients::client::ClientPatch;
use crate::ids::UserId;
use crate::protocols::oauth::authorize::testing::{ANNA, BEN, FlowFixture, VERIFIER, WEB_QUERY, public_client_query};
use crate::testing::{id, root, vo};

const ALL: &str = "openid profile offline_access";

fn list_access(flow: &FlowFixture, user: UserId) -> Vec<ClientAccess> {
    flow.fixture.store.with_view(|view| list_client_access(view, &vo(), user)).unwrap().clients
}

/// Returns the list that Anna sees: the client, whether consent is remembered, and the scopes.
fn summarise_access(flow: &FlowFixture) -> Vec<(String, bool, String)> {
    let summarize =
        |access: &ClientAccess| (access.client.client_id().to_string(), access.remembered, access.scopes.to_string());
    list_access(flow, ANNA).iter().map(summarize).collect()
}

fn revoke_access(flow: &FlowFixture, client: &str) -> Result<(), AccessNotFoundError> {
    flow.fixture.transact(|tx| revoke(tx, &vo(), ANNA, &id(client), &root()))
}

/// Issues a refresh token for `native`, a client that any program can impersonate.
fn issue_native_refresh_token(flow: &FlowFixture) -> String {
    let redirect_uri = "http://127.0.0.1:4711/cb";
    let code = flow.issue_code(&public_client_query("native", redirect_uri));
    let redeemed = flow.redeem_with("native", &code, |presented| {
        presented.redirect_uri = Some(redirect_uri);
        presented.verifier = Some(VERIFIER);
    });
    redeemed.unwrap().refresh_token.unwrap().reveal().to_owned()
}

#[test]
fn one_time_consent_is_listed_and_can_be_revoked() {
    for client in ["web", "native"] {
        let flow = FlowFixture::new();
        let (token, scopes) = match client {
            "web" => (flow.issue_refresh_token("web"), ALL),
            _ => (issue_native_refresh_token(&flow), "openid offline_access"),
        };
        assert_eq!(summarise_access(&flow), [(client.to_owned(), false, scopes.to_owned())]);
        assert_eq!(list_access(&flow, BEN), []);
        let token = flow.refresh(client, &token).unwrap();
        assert_eq!(revoke_access(&flow, client), Ok(()));
        assert_eq!(flow.last_event(), "consent.remove");
        let event = flow.fixture.events().pop().unwrap();
        let changes = serde_json::json!({"client": client, "remembered": false, "families": 1, "exchanged": false});
        assert_eq!(event["changes"], changes);
        assert!(flow.refresh(client, &token).is_err());
        assert_eq!(summarise_access(&flow), []);
        assert_eq!(revoke_access(&flow, client), Err(AccessNotFoundError));
    }
}

#[test]
fn family_is_still_listed_after_consent_expires() {
    let flow = FlowFixture::new();
    flow.approve(WEB_QUERY, Some((ALL, ConsentDuration::OneHour))).unwrap();
    let now = flow.fixture.store.with_view(|view| Ok(view.now())).unwrap();
    assert_eq!(list_access(&flow, ANNA)[0].expires_ms, Some(now.plus_ms(ONE_HOUR_MS).0));
    flow.issue_refresh_token("web");
    let access = list_access(&flow, ANNA).pop().unwrap();
    let family_ends = now.plus_ms(u64::from(flow.fixture.realm().row.refresh_token_seconds) * 1000).0;
    assert_eq!((access.remembered, access.expires_ms), (true, Some(family_ends)));
    flow.fixture.advance_seconds(3_600);
    assert_eq!(summarise_access(&flow), [("web".to_owned(), false, ALL.to_owned())]);
    flow.sign_in(ANNA);
    flow.approve(&format!("{WEB_QUERY}&prompt=consent"), Some((ALL, ConsentDuration::UntilRevoked))).unwrap();
    assert_eq!(list_access(&flow, ANNA)[0].expires_ms, None, "consent until revoked has no expiry");
}

#[test]
fn revoked_or_expired_access_is_not_listed() {
    let flow = FlowFixture::new();
    flow.issue_refresh_token("web");
    flow.issue_refresh_token("app");
    assert_eq!(summarise_access(&flow).len(), 2);
    flow.revoke_consent("web");
    assert_eq!(summarise_access(&flow).len(), 1);
    flow.fixture.advance_seconds(u64::from(flow.fixture.realm().row.refresh_token_seconds));
    assert_eq!(summarise_access(&flow), []);
    flow.sign_in(ANNA);
    flow.approve(WEB_QUERY, Some((ALL, ConsentDuration::UntilRevoked))).unwrap();
    assert_eq!(summarise_access(&flow).len(), 1);
    let delete_result = flow.fixture.transact(|tx| client::delete(tx, &vo(), &id("web"), &root()));
    assert!(delete_result.is_ok());
    assert_eq!(summarise_access(&flow), [], "consent to a deleted client grants nothing");
}

#[test]
fn list_is_newest_first_and_limited() {
    let flow = FlowFixture::new();
    flow.issue_refresh_token("web");
    flow.fixture.advance_seconds(1);
    issue_native_refresh_token(&flow);
    let order: Vec<String> = summarise_access(&flow).into_iter().map(|(client, _, _)| client).collect();
    assert_eq!(order, ["native", "web"]);
    for number in 0..MAX_LISTED_CLIENTS {
        let client = format!("c{number}");
        let fields = ClientPatch {
            grant_types: Some(vec!["authorization_code".into()]),
            redirect_uris: Some(vec!["https://rp.example/cb".into()]),
            ..ClientPatch::default()
        };
        flow.fixture.add_client(&client, "openid", fields);
        flow.fixture.commit(|tx| {
            let target = ConsentTarget {
                audiences: &[],
                user: ANNA,
                client: &id(&client),
                redirect_uri: "https://rp.example/cb",
            };
            remember(tx, &vo(), &target, &ScopeList::parse("openid").unwrap(), ConsentDuration::UntilRevoked).unwrap();
        });
    }
    let access_list = flow.fixture.store.with_view(|view| list_client_access(view, &vo(), ANNA)).unwrap();
    assert_eq!((access_list.clients.len(), access_list.has_more), (MAX_LISTED_CLIENTS, true));
    assert_eq!(revoke_access(&flow, "native"), Ok(()));
    assert_eq!(revoke_access(&flow, "web"), Ok(()));
    let access_list = flow.fixture.store.with_view(|view| list_client_access(view, &vo(), ANNA)).unwrap();
    assert_eq!((access_list.clients.len(), access_list.has_more), (MAX_LISTED_CLIENTS, false));
}

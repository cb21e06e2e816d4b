//! Tests which clients are notified of the end of which sessions.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{ClusterLevel, DAY_SECS};
use serde_json::{Value, json};

use super::*;
use crate::authentication::password;
use crate::authentication::session::{self, Amr, SessionParams};
use crate::authentication::signin::testing::correct_password_hash;
use crate::clients::client::ClientPatch;
use crate::events::outbox::{self, LogoutContent, MessageContent, MessageKind, MessageState};
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::authorize::testing::{ANNA, BEN, FlowFixture, WEB_QUERY, decode_claims};
use crate::testing::{root, vo};
use crate::tokens::token::{IdTokenRequest, issue_id_token, verify_id_token};
use crate::users::user;

/// Creates a flow in which `web` and `other` want logout notifications.
fn setup() -> FlowFixture {
    let flow = FlowFixture::new();
    for client in ["web", "other"] {
        let backchannel_logout_uri = Some(format!("https://{client}.example/out"));
        flow.patch_client(client, &ClientPatch { backchannel_logout_uri, ..ClientPatch::default() });
    }
    flow
}

/// Signs in to `web`, and returns the `sid` of its ID token.
fn sign_in_for_sid(flow: &FlowFixture) -> String {
    let permit = flow.redeem(&flow.issue_code(WEB_QUERY)).unwrap().permit;
    let realm = flow.fixture.realm();
    let client = flow.authenticate_client("web");
    let signer =
        flow.fixture.store.with_view(|view| flow.fixture.keys.id_token_signer(view, &realm.row, client.stored()));
    let request = IdTokenRequest { nonce: None, auth_time_requested: false, access_token: "a" };
    decode_claims(&issue_id_token(&permit, &request, &signer.unwrap().unwrap(), [0; 16]).unwrap())["sid"]
        .as_str()
        .unwrap()
        .to_owned()
}

/// Runs the notification job and returns all messages, sorted by client and `sid`.
fn enqueue_and_list_messages(flow: &FlowFixture) -> Vec<LogoutContent> {
    let store = &flow.fixture.store;
    while let Some(key) = store.with_view(|view| list_due(view, &vo(), None, 1)).unwrap().pop() {
        let random = flow.unique_bytes();
        store.run(|tx| enqueue_notifications(tx, &key, random)).unwrap();
    }
    let contents = store.with_view(|view| {
        let waiting = outbox::list(view, MessageKind::Webhook, &[MessageState::Waiting], 99, &root())?;
        waiting.iter().map(|message| Ok(outbox::load_entry(view, &message.key, &root())?.unwrap().content)).collect()
    });
    let contents: Vec<Option<MessageContent>> = contents.unwrap();
    let expect_logout = |content| {
        if let Some(MessageContent::Logout(logout)) = content { logout } else { panic!("expected a logout message") }
    };
    let mut logouts: Vec<LogoutContent> = contents.into_iter().map(expect_logout).collect();
    logouts.sort_by(|message, other| (&message.client, &message.sid).cmp(&(&other.client, &other.sid)));
    logouts
}

fn notified_clients(flow: &FlowFixture) -> Vec<String> {
    enqueue_and_list_messages(flow).iter().map(|message| format!("{} {}", message.client, message.sid)).collect()
}

fn sign_out(flow: &FlowFixture) {
    flow.fixture.transact(|tx| session::sign_out(tx, &vo(), &flow.session.get(), &root())).unwrap();
}

/// Signs a user in, using the browser that has the flow's session.
fn sign_in_in_same_browser(flow: &FlowFixture, user_id: crate::UserId) {
    let realm = flow.fixture.realm();
    let hash = TokenHash::digest(&flow.unique_bytes::<8>());
    let seed = SessionParams { hash, amr: vec![Amr::Password], ip: None, user_agent: String::new() };
    flow.fixture.commit(|tx| {
        let user = user::get(tx, &vo(), user_id).unwrap().unwrap();
        session::create(tx, &realm, user, &seed, Some(&flow.session.get()), &[]).unwrap();
    });
    flow.session.set(hash);
}

#[test]
fn signing_out_everywhere_sends_one_message_per_session_including_timed_out_ones() {
    let flow = setup();
    let idle = sign_in_for_sid(&flow);
    flow.fixture.advance_seconds(DAY_SECS);
    flow.sign_in(ANNA);
    let live = sign_in_for_sid(&flow);
    assert_eq!(sign_in_for_sid(&flow), live);
    assert!(notified_clients(&flow).is_empty());
    flow.fixture.store.run(|tx| session::revoke_all_access(tx, &vo(), ANNA, &root())).unwrap();
    let mut expected = [idle, live].map(|sid| format!("web {sid}"));
    expected.sort();
    assert_eq!(notified_clients(&flow), expected);
}

#[test]
fn token_revocation_does_not_end_the_session_or_notify_clients() {
    let flow = setup();
    let sid = sign_in_for_sid(&flow);
    let code = flow.issue_code(&WEB_QUERY.replace("=web", "=other"));
    let token = flow.redeem_with("other", &code, |_| {}).unwrap().refresh_token.unwrap().reveal().to_owned();
    let client = flow.authenticate_client("other");
    flow.fixture
        .transact(|tx| {
            let realm = crate::realms::realm::get(tx, &vo())?.unwrap();
            Ok(crate::tokens::token::revoke(tx, &realm, &flow.fixture.keys, &client, &token, &root())?.map(Ok::<_, ()>))
        })
        .unwrap();
    assert!(flow.refresh("other", &token).is_err() && notified_clients(&flow).is_empty());
    sign_out(&flow);
    assert_eq!(notified_clients(&flow), [format!("other {sid}"), format!("web {sid}")]);
}

#[test]
fn sid_survives_a_new_sign_in_of_the_same_user_but_not_of_another() {
    let flow = setup();
    let first = sign_in_for_sid(&flow);
    sign_in_in_same_browser(&flow, ANNA);
    assert_eq!((sign_in_for_sid(&flow), notified_clients(&flow)), (first.clone(), vec![]));
    sign_in_in_same_browser(&flow, BEN);
    assert_ne!(sign_in_for_sid(&flow), first);
    assert_eq!(notified_clients(&flow), [format!("web {first}")]);
}

#[test]
fn clients_are_notified_of_a_new_password_suspension_or_deletion() {
    let ends: [fn(&FlowFixture); 3] = [
        |flow| flow.fixture.transact(|tx| password::set(tx, &vo(), ANNA, &correct_password_hash(), &root())).unwrap(),
        |flow| session::testing::set_active(&flow.fixture, ANNA, false),
        |flow| flow.fixture.transact(|tx| user::delete(tx, &vo(), ANNA, &root())).unwrap(),
    ];
    for end in ends {
        let flow = setup();
        let sid = sign_in_for_sid(&flow);
        end(&flow);
        assert_eq!(notified_clients(&flow), [format!("web {sid}")]);
    }
}

#[test]
fn each_attempt_gets_a_fresh_short_lived_token_valid_only_for_logout() {
    let flow = setup();
    let sid = sign_in_for_sid(&flow);
    sign_out(&flow);
    let message = enqueue_and_list_messages(&flow).remove(0);
    let fixture = &flow.fixture;
    let sign_token = |random| {
        fixture.store.with_view(|view| sign_logout_token(view, "vo", &fixture.keys, &message, [random; 16])).unwrap()
    };
    let logout_token = sign_token(1).unwrap();
    let other = sign_token(2).unwrap();
    let header = BASE64_URL_SAFE_NO_PAD.decode(logout_token.split('.').next().unwrap()).unwrap();
    assert_eq!(serde_json::from_slice::<Value>(&header).unwrap()["typ"], "logout+jwt");
    let claims = decode_claims(&logout_token);
    assert_eq!(
        (&claims["sid"], &claims["sub"], &claims["aud"]),
        (&json!(sid), &json!(ANNA.to_string()), &json!("web"))
    );
    assert_eq!(claims["exp"].as_u64().unwrap() - claims["iat"].as_u64().unwrap(), 120);
    assert!(claims.get("nonce").is_none() && claims["jti"] != decode_claims(&other)["jti"]);
    let realm = fixture.realm();
    assert!(
        fixture.store.with_view(|view| verify_id_token(view, &realm, &fixture.keys, &logout_token)).unwrap().is_err()
    );
    assert!(!fixture.is_active(&logout_token));

    flow.patch_client("web", &ClientPatch { backchannel_logout_uri: Some(String::new()), ..ClientPatch::default() });
    assert_eq!(sign_token(3), None);
}

#[test]
fn each_sector_has_its_own_sid_and_a_client_keeps_the_one_from_before_the_upgrade() {
    for level in [ClusterLevel::RELEASE_0_3, ClusterLevel::RELEASE_0_4] {
        let flow = setup();
        for client in ["web", "other"] {
            flow.patch_client(
                client,
                &ClientPatch { pairwise_sector: Some(format!("{client}.example")), ..ClientPatch::default() },
            );
        }
        flow.fixture.store.set_level(level);
        let first = sign_in_for_sid(&flow);
        flow.issue_code(&WEB_QUERY.replace("client_id=web", "client_id=other"));
        flow.fixture.store.set_level(ClusterLevel::RELEASE_0_4);
        assert_eq!(sign_in_for_sid(&flow), first);
        sign_out(&flow);
        let sent = enqueue_and_list_messages(&flow);
        assert_eq!(sent[1].sid, first);
        assert_eq!(sent[0].sid == first, level == ClusterLevel::RELEASE_0_3);
    }
}

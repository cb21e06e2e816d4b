//! Tests which clients are notified of the end of which sessions.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::Level;
use serde_json::{Value, json};

use super::*;
use crate::authorize::testing::{ANNA, BEN, Flow, WEB, claims};
use crate::client::ClientPatch;
use crate::opaque::TokenHash;
use crate::outbox::{self, Content, Kind, Logout, State};
use crate::session::{self, Amr, SessionSeed};
use crate::signin::testing::right_hash;
use crate::testing::{root, vo};
use crate::token::{IdTokenAsk, id_token, verify_id_token};
use crate::{password, user};

/// Creates a flow in which `web` and `other` want logout notifications.
fn flow() -> Flow {
    let flow = Flow::new();
    for client in ["web", "other"] {
        let backchannel_logout_uri = Some(format!("https://{client}.example/out"));
        flow.patch(client, &ClientPatch { backchannel_logout_uri, ..ClientPatch::default() });
    }
    flow
}

/// Signs in to `web`, and returns the `sid` of its ID token.
fn sid(flow: &Flow) -> String {
    let (permit, realm) = (flow.redeem(&flow.code(WEB)).unwrap().permit, flow.world.realm());
    let client = flow.client("web");
    let signer = flow.world.store.look(|view| flow.world.keys.id_token_signer(view, &realm.row, client.stored()));
    let ask = IdTokenAsk { nonce: None, auth_time: false, access_token: "a" };
    claims(&id_token(&permit, &ask, &signer.unwrap().unwrap(), [0; 16]).unwrap())["sid"].as_str().unwrap().to_owned()
}

/// Runs the notification job and returns all messages, sorted by client and `sid`.
fn messages(flow: &Flow) -> Vec<Logout> {
    let store = &flow.world.store;
    while let Some(at) = store.look(|view| due(view, 1)).unwrap().pop() {
        let random = flow.draw();
        store.run(|tx| tell(tx, &at, random)).unwrap();
    }
    let all = store.look(|view| {
        let waiting = outbox::list(view, Kind::Webhook, &[State::Waiting], 99, &root())?;
        waiting.iter().map(|one| Ok(outbox::show(view, &one.key, &root())?.unwrap().content)).collect()
    });
    let all: Vec<Option<Content>> = all.unwrap();
    let logout = |content| if let Some(Content::Logout(logout)) = content { logout } else { panic!("no logout") };
    let mut all: Vec<Logout> = all.into_iter().map(logout).collect();
    all.sort_by(|one, other| (&one.client, &one.sid).cmp(&(&other.client, &other.sid)));
    all
}

fn told(flow: &Flow) -> Vec<String> {
    messages(flow).iter().map(|one| format!("{} {}", one.client, one.sid)).collect()
}

fn sign_out(flow: &Flow) {
    flow.world.decided(|tx| session::sign_out(tx, &vo(), &flow.session.get(), &root())).unwrap();
}

/// Signs a user in, using the browser that has the flow's session.
fn sign_in_over(flow: &Flow, who: crate::UserId) {
    let (realm, hash) = (flow.world.realm(), TokenHash::of(&flow.draw::<8>()));
    let seed = SessionSeed { hash, amr: vec![Amr::Password], address: None, user_agent: String::new() };
    flow.world.commit(|tx| {
        let person = user::get(tx, &vo(), who).unwrap().unwrap();
        session::begin(tx, &realm, person, &seed, Some(&flow.session.get()), &[]).unwrap();
    });
    flow.session.set(hash);
}

#[test]
fn c8_signing_out_everywhere_gives_one_message_a_session_also_for_those_that_ended_as_idle() {
    let flow = flow();
    let idle = sid(&flow);
    flow.world.pass(86_400);
    flow.sign_in(ANNA);
    let live = sid(&flow);
    assert_eq!(sid(&flow), live);
    assert!(told(&flow).is_empty());
    flow.world.store.run(|tx| session::end_all_access(tx, &vo(), ANNA, &root())).unwrap();
    let mut expected = [idle, live].map(|sid| format!("web {sid}"));
    expected.sort();
    assert_eq!(told(&flow), expected);
}

#[test]
fn c9_a_revocation_leaves_the_session_and_its_clients_to_the_logout() {
    let flow = flow();
    let (sid, code) = (sid(&flow), flow.code(&WEB.replace("=web", "=other")));
    let token = flow.redeem_with("other", &code, |_| {}).unwrap().refresh.unwrap().reveal().to_owned();
    let client = flow.client("other");
    flow.world
        .decided(|tx| {
            let realm = crate::realm::get(tx, &vo())?.unwrap();
            Ok(crate::token::revoke(tx, &realm, &flow.world.keys, &client, &token, &root())?.map(Ok::<_, ()>))
        })
        .unwrap();
    assert!(flow.refresh("other", &token).is_err() && told(&flow).is_empty());
    sign_out(&flow);
    assert_eq!(told(&flow), [format!("other {sid}"), format!("web {sid}")]);
}

#[test]
fn a_sid_outlasts_a_new_sign_in_of_its_person_and_ends_with_that_of_another() {
    let flow = flow();
    let first = sid(&flow);
    sign_in_over(&flow, ANNA);
    assert_eq!((sid(&flow), told(&flow)), (first.clone(), vec![]));
    sign_in_over(&flow, BEN);
    assert_ne!(sid(&flow), first);
    assert_eq!(told(&flow), [format!("web {first}")]);
}

#[test]
fn a_new_password_a_suspension_and_a_deletion_are_told() {
    let ends: [fn(&Flow); 3] = [
        |flow| flow.world.decided(|tx| password::set(tx, &vo(), ANNA, &right_hash(), &root())).unwrap(),
        |flow| session::testing::set_active(&flow.world, ANNA, false),
        |flow| flow.world.decided(|tx| user::delete(tx, &vo(), ANNA, &root())).unwrap(),
    ];
    for end in ends {
        let flow = flow();
        let sid = sid(&flow);
        end(&flow);
        assert_eq!(told(&flow), [format!("web {sid}")]);
    }
}

#[test]
fn ir11_jw09_each_attempt_has_a_short_token_of_its_own_that_is_no_other_token() {
    let flow = flow();
    let sid = sid(&flow);
    sign_out(&flow);
    let (message, world) = (messages(&flow).remove(0), &flow.world);
    let attempt = |random| world.store.look(|view| token(view, "vo", &world.keys, &message, [random; 16])).unwrap();
    let (one, other) = (attempt(1).unwrap(), attempt(2).unwrap());
    let header = BASE64_URL_SAFE_NO_PAD.decode(one.split('.').next().unwrap()).unwrap();
    assert_eq!(serde_json::from_slice::<Value>(&header).unwrap()["typ"], "logout+jwt");
    let said = claims(&one);
    assert_eq!((&said["sid"], &said["sub"], &said["aud"]), (&json!(sid), &json!(ANNA.to_string()), &json!("web")));
    assert_eq!(said["exp"].as_u64().unwrap() - said["iat"].as_u64().unwrap(), 120);
    assert!(said.get("nonce").is_none() && said["jti"] != claims(&other)["jti"]);
    let realm = world.realm();
    assert!(world.store.look(|view| verify_id_token(view, &realm, &world.keys, &one)).unwrap().is_err());
    assert!(!world.active(&one));

    flow.patch("web", &ClientPatch { backchannel_logout_uri: Some(String::new()), ..ClientPatch::default() });
    assert_eq!(attempt(3), None);
}

#[test]
fn each_sector_has_its_own_sid_and_a_client_keeps_the_one_from_before_the_upgrade() {
    for level in [Level::PEOPLE, Level::RELEASE_0_4] {
        let flow = flow();
        for client in ["web", "other"] {
            flow.patch(
                client,
                &ClientPatch { pairwise_sector: Some(format!("{client}.example")), ..ClientPatch::default() },
            );
        }
        flow.world.store.set_level(level);
        let first = sid(&flow);
        flow.code(&WEB.replace("client_id=web", "client_id=other"));
        flow.world.store.set_level(Level::RELEASE_0_4);
        assert_eq!(sid(&flow), first);
        sign_out(&flow);
        let sent = messages(&flow);
        assert_eq!(sent[1].sid, first);
        assert_eq!(sent[0].sid == first, level == Level::PEOPLE);
    }
}

//! Tests for the subject by which the clients of a sector know a user.

use serde_json::json;

use super::scene::{Scene, uid};
use crate::authorize::testing::{ANNA, Flow, WEB, claims};
use crate::client::{self, ClientPatch};
use crate::logout::{self, LogoutAsk};
use crate::testing::{id, root};

const SCOPES: &str = "openid aarc";

fn in_sector(scene: &Scene, sector: &str) {
    let (realm, patch) = (
        scene.realm(),
        ClientPatch { pairwise_sector: Some(sector.into()), allow_introspection: Some(true), ..ClientPatch::default() },
    );
    scene.decided(|tx| client::update(tx, &realm, &id("app"), &patch, &root())).unwrap();
}

#[test]
fn each_sector_has_one_id_for_a_person_wherever_it_is_told_and_never_their_own() {
    let scene = Scene::plain(SCOPES);
    let own = uid(1).to_string();
    let told = ["a.example", "b.example", "a.example"].map(|sector| {
        in_sector(&scene, sector);
        let access = scene.access(SCOPES);
        let all = [
            claims(&access),
            claims(&scene.id_token(&scene.permit(SCOPES), None, false)),
            scene.userinfo(&access).unwrap(),
            scene.introspect("storage", &access),
        ];
        assert!(all.iter().all(|one| one["sub"] == all[0]["sub"] && !one.to_string().contains(&own)), "{all:?}");
        (all[0]["sub"].clone(), access)
    });
    assert!(told[0].0 == told[2].0 && told[0].0 != told[1].0);
    assert_eq!(scene.introspect("storage", &told[1].1)["username"], "alice", "also after the sector has changed");
    assert_eq!(scene.introspect("app", &told[2].1).get("username"), None);
    in_sector(&scene, "");
    assert_eq!(claims(&scene.access(SCOPES))["sub"], own);
}

#[test]
fn c10_logout_and_requests_understand_a_pairwise_subject() {
    let flow = Flow::new();
    flow.patch("web", &ClientPatch { pairwise_sector: Some("rp.example".into()), ..ClientPatch::default() });
    let permit = flow.redeem(&flow.code(WEB)).unwrap().permit;
    let (world, realm) = (&flow.world, flow.world.realm());
    let signer = world.store.look(|view| world.keys.id_token_signer(view, &realm.row, flow.client("web").stored()));
    let ask = super::IdTokenAsk { nonce: None, auth_time: false, access_token: "" };
    let hint = super::id_token(&permit, &ask, &signer.unwrap().unwrap(), [1; 16]).unwrap();
    let ask = LogoutAsk { id_token_hint: Some(&hint), ..LogoutAsk::default() };
    assert_eq!(world.store.look(|view| logout::evaluate(view, &realm, &world.keys, &ask)).unwrap().user, Some(ANNA));
    assert_eq!(flow.error(&format!("{WEB}&id_token_hint={hint}")), "consent");
    for (sub, next) in [(claims(&hint)["sub"].clone(), "consent"), (json!(ANNA.to_string()), "login")] {
        assert_eq!(flow.error(&format!("{WEB}&claims={}", json!({"id_token": {"sub": {"value": sub}}}))), next);
    }
}

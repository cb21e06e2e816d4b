//! Tests for the subject by which the clients of a sector know a user.

use serde_json::json;

use super::testing::{TokenFixture, uid};
use crate::authentication::logout::{self, LogoutParams};
use crate::clients::client::{self, ClientPatch};
use crate::protocols::oauth::authorize::testing::{ANNA, FlowFixture, WEB_QUERY, decode_claims};
use crate::testing::{id, root};

const SCOPES: &str = "openid aarc";

fn set_sector(fixture: &TokenFixture, sector: &str) {
    let realm = fixture.realm();
    let patch =
        ClientPatch { pairwise_sector: Some(sector.into()), allow_introspection: Some(true), ..ClientPatch::default() };
    fixture.transact(|tx| client::update(tx, &realm, &id("app"), &patch, &root())).unwrap();
}

#[test]
fn each_sector_has_one_consistent_subject_that_is_not_the_user_id() {
    let fixture = TokenFixture::with_default_realm(SCOPES);
    let user_id = uid(1).to_string();
    let subjects = ["a.example", "b.example", "a.example"].map(|sector| {
        set_sector(&fixture, sector);
        let access = fixture.issue_access_token(SCOPES);
        let claim_sets = [
            decode_claims(&access),
            decode_claims(&fixture.issue_id_token(&fixture.permit(SCOPES))),
            fixture.userinfo(&access).unwrap(),
            fixture.introspect("storage", &access),
        ];
        assert!(
            claim_sets
                .iter()
                .all(|claim_set| claim_set["sub"] == claim_sets[0]["sub"] && !claim_set.to_string().contains(&user_id)),
            "{claim_sets:?}"
        );
        (claim_sets[0]["sub"].clone(), access)
    });
    assert!(subjects[0].0 == subjects[2].0 && subjects[0].0 != subjects[1].0);
    assert_eq!(
        fixture.introspect("storage", &subjects[1].1)["username"],
        "alice",
        "introspection finds the user after the sector has changed"
    );
    assert_eq!(fixture.introspect("app", &subjects[2].1).get("username"), None);
    set_sector(&fixture, "");
    assert_eq!(decode_claims(&fixture.issue_access_token(SCOPES))["sub"], user_id);
}

#[test]
fn logout_and_requests_understand_a_pairwise_subject() {
    let flow = FlowFixture::new();
    flow.patch_client("web", &ClientPatch { pairwise_sector: Some("rp.example".into()), ..ClientPatch::default() });
    let permit = flow.redeem(&flow.issue_code(WEB_QUERY)).unwrap().permit;
    let inner_fixture = &flow.fixture;
    let realm = flow.fixture.realm();
    let signer = inner_fixture.store.with_view(|view| {
        inner_fixture.keys.id_token_signer(view, &realm.row, flow.authenticate_client("web").stored())
    });
    let request = super::IdTokenRequest { nonce: None, auth_time_requested: false, access_token: "" };
    let hint = super::issue_id_token(&permit, &request, &signer.unwrap().unwrap(), [1; 16]).unwrap();
    let request = LogoutParams { id_token_hint: Some(&hint), ..LogoutParams::default() };
    assert_eq!(
        inner_fixture
            .store
            .with_view(|view| logout::evaluate(view, &realm, &inner_fixture.keys, &request))
            .unwrap()
            .user,
        Some(ANNA)
    );
    assert_eq!(flow.outcome(&format!("{WEB_QUERY}&id_token_hint={hint}")), "consent");
    for (sub, next) in [(decode_claims(&hint)["sub"].clone(), "consent"), (json!(ANNA.to_string()), "login")] {
        assert_eq!(flow.outcome(&format!("{WEB_QUERY}&claims={}", json!({"id_token": {"sub": {"value": sub}}}))), next);
    }
}

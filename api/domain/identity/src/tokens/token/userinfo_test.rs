//! Tests for the claims that userinfo releases.

use serde_json::{Value, json};

use super::UserinfoRefused;
use super::scene::{Scene, gid, uid};
use crate::policy::{Matching, Rule, Selector};
use crate::scope::SINGLE_CLAIMS;
use crate::testing::root;
use crate::user::{self, Phone, Photo, Provenance, UserPatch};

const ALL: &str = "openid profile email phone";

/// Creates a fixture in which Alice has a value for every claim.
fn scene() -> Scene {
    let scene = Scene::plain(ALL);
    let web = |path: &str| Some(format!("https://alice.example/{path}"));
    let photo = Photo { value: "https://alice.example/a.png".into(), ..Photo::default() };
    let patch = UserPatch {
        nick_name: Some("Al".into()),
        profile_url: web("about"),
        website: web(""),
        gender: Some("female".into()),
        birthdate: Some("0000-05-04".into()),
        timezone: Some("Europe/Rome".into()),
        photos: Some(vec![photo]),
        phones: Some(vec![Phone { value: "+39 051 1".into(), ..Phone::default() }]),
        ..UserPatch::default()
    };
    let realm = scene.realm();
    scene.decided(|tx| user::update(tx, &realm, uid(1), &patch, None, Provenance::Administrator, &root())).unwrap();
    scene
}

#[test]
fn each_claim_can_be_told_without_the_rest_of_its_scope() {
    let scene = scene();
    let all = scene.userinfo(&scene.access(ALL)).unwrap();
    assert_eq!((&all["gender"], &all["birthdate"]), (&json!("female"), &json!("0000-05-04")));
    for (claim, _) in SINGLE_CLAIMS {
        let mut expected = json!({"sub": uid(1).to_string(), claim: all[claim]});
        if claim == "email" {
            expected["email_verified"] = json!(true);
        }
        assert_ne!(all[claim], Value::Null, "{claim}");
        assert_eq!(scene.userinfo(&scene.access(&format!("openid claim:{claim}"))).unwrap(), expected);
    }
}

#[test]
fn a_policy_against_a_scope_is_one_against_its_claims() {
    let scene = scene();
    let token = scene.access("openid claim:email claim:name");
    scene.policy(Rule::Deny, Matching::Equal, Selector::Group(gid(1)), Some(&["email"])).unwrap();
    let told = scene.userinfo(&token).unwrap();
    assert_eq!((&told["email"], &told["name"]), (&Value::Null, &json!("Alice Ayer")));
    assert_eq!(scene.permit("openid claim:email").scopes().to_string(), "openid");
}

#[test]
fn a_claim_alone_is_no_userinfo() {
    let scene = scene();
    assert_eq!(scene.userinfo(&scene.access("claim:name")), Err(UserinfoRefused::NoOpenId));
}

//! Tests for the claims that userinfo releases.

use serde_json::{Value, json};

use super::UserinfoDenial;
use super::testing::{TokenFixture, gid, uid};
use crate::testing::root;
use crate::tokens::scope::SINGLE_CLAIMS;
use crate::tokens::scope_policy::{MatchingPolicy, PolicyRule, UserSelector};
use crate::users::user::{self, Phone, Photo, Provenance, UserPatch};

const ALL: &str = "openid profile email phone";

/// Creates a fixture in which Alice has a value for every claim.
fn setup() -> TokenFixture {
    let fixture = TokenFixture::with_default_realm(ALL);
    let site_url = |path: &str| Some(format!("https://alice.example/{path}"));
    let photo = Photo { value: "https://alice.example/a.png".into(), ..Photo::default() };
    let patch = UserPatch {
        nick_name: Some("Al".into()),
        profile_url: site_url("about"),
        website: site_url(""),
        gender: Some("female".into()),
        birthdate: Some("0000-05-04".into()),
        timezone: Some("Europe/Rome".into()),
        photos: Some(vec![photo]),
        phones: Some(vec![Phone { value: "+39 051 1".into(), ..Phone::default() }]),
        ..UserPatch::default()
    };
    let realm = fixture.realm();
    fixture.transact(|tx| user::update(tx, &realm, uid(1), &patch, None, Provenance::Administrator, &root())).unwrap();
    fixture
}

#[test]
fn each_claim_can_be_released_without_the_rest_of_its_scope() {
    let fixture = setup();
    let all_claims = fixture.userinfo(&fixture.issue_access_token(ALL)).unwrap();
    assert_eq!((&all_claims["gender"], &all_claims["birthdate"]), (&json!("female"), &json!("0000-05-04")));
    for (claim, _) in SINGLE_CLAIMS {
        let mut expected = json!({"sub": uid(1).to_string(), claim: all_claims[claim]});
        if claim == "email" {
            expected["email_verified"] = json!(true);
        }
        assert_ne!(all_claims[claim], Value::Null, "{claim}");
        assert_eq!(fixture.userinfo(&fixture.issue_access_token(&format!("openid claim:{claim}"))).unwrap(), expected);
    }
}

#[test]
fn denying_a_scope_denies_its_single_claim_scopes() {
    let fixture = setup();
    let token = fixture.issue_access_token("openid claim:email claim:name");
    fixture.add_policy(PolicyRule::Deny, MatchingPolicy::Equal, UserSelector::Group(gid(1)), Some(&["email"])).unwrap();
    let released = fixture.userinfo(&token).unwrap();
    assert_eq!((&released["email"], &released["name"]), (&Value::Null, &json!("Alice Ayer")));
    assert_eq!(fixture.permit("openid claim:email").scopes().to_string(), "openid");
}

#[test]
fn single_claim_scope_without_openid_gets_no_userinfo() {
    let fixture = setup();
    assert_eq!(fixture.userinfo(&fixture.issue_access_token("claim:name")), Err(UserinfoDenial::MissingOpenIdScope));
}

//! Tests of the user data that the expressions of custom claims can see.

use serde_json::{Value, json};

use super::testing::{TokenFixture, scope_list, uid};
use super::{GrantId, GroupLimit, IssueTokenRequest, TokenSubject, UserSubject, decide, issue};
use crate::authentication::session::Amr;
use crate::clients::client::GrantType;
use crate::testing::{START, id, root};
use crate::tokens::audience::Audience;
use crate::tokens::custom_claim::ClaimOwner;
use crate::users::user::{self, Attribute, Provenance};

fn setup(claims: &[(&str, &str)]) -> TokenFixture {
    let fixture = TokenFixture::with_default_realm("openid");
    for (name, expression) in claims {
        fixture.set_list_claim(&ClaimOwner::Client(id("app")), name, expression);
    }
    fixture
}

/// Issues a token for Alice, and returns its claims, its userinfo and its introspection.
fn collect_claims(fixture: &TokenFixture, group_limit: Option<GroupLimit>) -> [Value; 3] {
    let (realm, signer, scopes) = (fixture.realm(), fixture.signer(), scope_list("openid"));
    let client = fixture.authenticate_with_secret("app").unwrap();
    let subject = UserSubject {
        user: uid(1),
        grant_id: GrantId([9; 16]),
        auth_time_ms: START.0,
        amr: vec![Amr::Password],
        upstream_acr: String::new(),
        group_limit,
    };
    let request = IssueTokenRequest {
        client: &client,
        subject: TokenSubject::User(subject),
        grant_type: GrantType::AuthorizationCode,
        scopes: Some(&scopes),
        audience: &Audience::default(),
        expires_in: None,
    };
    let permit = fixture.store.with_view(|view| decide(view, &realm, &request)).unwrap().unwrap();
    let token = issue(&permit, &signer, [3; 16], None).unwrap().sign(&signer).unwrap();
    [fixture.claims(&permit), fixture.userinfo(&token).unwrap(), fixture.introspect("storage", &token)]
}

#[test]
fn expressions_do_not_see_attributes_that_users_set_themselves() {
    let fixture = setup(&[("level", "attributes.level"), ("has_level", "'level' in attributes")]);
    let realm = fixture.realm();
    for (name, value, provenance, expected) in [
        ("level", "staff", Provenance::Administrator, vec!["staff"]),
        ("level", "admin", Provenance::SelfService, vec![]),
        // An administrator's update rewrites the whole list, but does not confirm the other attributes.
        ("room", "12", Provenance::Administrator, vec![]),
    ] {
        let attribute = Attribute { name: name.into(), value: value.into(), ..Attribute::default() };
        fixture.transact(|tx| user::set_attribute(tx, &realm, uid(1), &attribute, provenance, &root())).unwrap();
        let has_level = !expected.is_empty();
        for claims in collect_claims(&fixture, None) {
            assert_eq!(claims["level"], json!(expected), "{name}={value}");
            assert_eq!(claims["has_level"], json!([has_level]), "{name}={value}");
        }
    }
}

#[test]
fn expressions_see_optional_groups_but_not_those_that_a_proxy_withholds() {
    let fixture = setup(&[
        ("teams", "groups"),
        ("member", "'cms' in groups"),
        ("inside", "'cms/uscms' in groups"),
        ("outside", "'cms/uscms' not in groups"),
    ]);
    let select = |claims: &Value| json!([claims["teams"], claims["member"], claims["inside"], claims["outside"]]);
    for claims in collect_claims(&fixture, None) {
        assert_eq!(select(&claims), json!([["cms", "cms/ALARM", "cms/uscms"], [true], [true], [false]]));
    }
    for claims in collect_claims(&fixture, Some(GroupLimit::new(vec!["cms".into()]))) {
        assert_eq!(select(&claims), json!([["cms"], [true], null, null]));
    }
}

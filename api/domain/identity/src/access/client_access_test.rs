//! Tests of restricted clients.

use raft_store_core::{ClusterLevel, Read as _};
use serde_json::{Value, json};

use super::{AccessSubject, check_client_access};
use crate::clients::client::{self, ClientOperationError, ClientPatch, GrantType, registration};
use crate::testing::{id, root, vo};
use crate::tokens::token::IssueTokenError;
use crate::tokens::token::testing::{TokenFixture, gid, scope_list, uid};
use crate::users::group::{self, Memberships};

/// Updates a client. The error is the name of the invalid field.
fn update(fixture: &TokenFixture, client: &str, fields: Value) -> Result<(), &'static str> {
    let patch: ClientPatch = serde_json::from_value(fields).unwrap();
    let realm = fixture.realm();
    fixture.transact(|tx| client::update(tx, &realm, &id(client), &patch, &root())).map(drop).map_err(|error| {
        match error {
            ClientOperationError::Other(invalid) => invalid.field,
            ClientOperationError::NotFound => "client_id",
        }
    })
}

/// Restricts `app` to the group `cms/uscms`, which has Alice (1) but not Bob (2).
fn setup() -> TokenFixture {
    let fixture = TokenFixture::with_default_realm("openid");
    fixture.add_user(2, "bob");
    fixture.join(2, 1);
    update(&fixture, "app", json!({"restrict_access": true, "access_groups": ["cms/uscms"]})).unwrap();
    fixture
}

fn is_admitted(fixture: &TokenFixture, user: u8) -> bool {
    let result = fixture.redeem("app", user, &scope_list("openid"), GrantType::AuthorizationCode);
    assert!(matches!(result, Ok(_) | Err(IssueTokenError::ClientAccessDenied(_))), "{result:?}");
    assert_eq!(fixture.explain("app", user, "openid").outcome.is_ok(), result.is_ok());
    result.is_ok()
}

#[test]
fn deleting_the_last_access_group_leaves_the_client_closed() {
    let fixture = setup();
    assert!(is_admitted(&fixture, 1) && !is_admitted(&fixture, 2));
    fixture.remove_member(1, 2);
    fixture.transact(|tx| group::delete(tx, &vo(), gid(2), &root())).unwrap();
    assert!(fixture.events().iter().any(|event| event["changes"] == json!({"access_groups": []})));
    fixture.add_group(9, "uscms", Some(1));
    fixture.join(1, 9);
    assert!(!is_admitted(&fixture, 1) && !is_admitted(&fixture, 2));
}

#[test]
fn group_that_hundreds_of_clients_list_is_deleted_immediately_and_unlisted_in_steps() {
    let fixture = setup();
    let clients: Vec<String> = (0..520).map(|n| format!("wiki{n:03}")).collect();
    for name in &clients {
        let fields = json!({"restrict_access": true, "access_groups": ["cms", "cms/uscms"]});
        fixture.add_client(name, "openid", serde_json::from_value(fields).unwrap());
    }
    let fields = json!({"restrict_access": true, "access_groups": ["cms/uscms"]});
    fixture.add_client("wiki520", "openid", serde_json::from_value(fields).unwrap());
    let load = |name: &str| fixture.store.with_view(|view| client::get(view, &vo(), &id(name))).unwrap().unwrap().row;
    fixture.remove_member(1, 2);
    fixture.transact(|tx| group::delete(tx, &vo(), gid(2), &root())).unwrap();
    assert_eq!(update(&fixture, "wiki520", json!({"restrict_access": false})), Ok(()));
    let last = load("wiki519");
    assert_eq!(fixture.store.with_view(|view| client::access_group_names(view, &vo(), &last)).unwrap(), ["cms"]);
    let mut cursor = Some(group::GroupPurgeCursor::default());
    while let Some(position) = cursor {
        cursor = fixture.store.run(|tx| group::purge_step(tx, &vo(), gid(2), position)).unwrap();
    }
    for name in &clients {
        assert_eq!(load(name).access_groups, [gid(1).to_string()], "{name}");
    }
}

#[test]
fn token_does_not_outlive_the_membership_that_gives_access() {
    let fixture = setup();
    fixture.commit(|tx| {
        let mut membership = tx.get::<Memberships>(&(vo(), uid(1), gid(2))).unwrap().unwrap();
        membership.row.expires_ms = tx.now().0 + 30_000;
        tx.put::<Memberships>(membership.key, membership.row).unwrap().unwrap();
    });
    let claims = fixture.claims(&fixture.permit("openid"));
    assert_eq!(claims["exp"].as_u64().unwrap() - claims["iat"].as_u64().unwrap(), 30);
    fixture.advance_seconds(31);
    assert!(!is_admitted(&fixture, 1));
}

#[test]
fn token_revoked_while_access_is_denied_stays_revoked() {
    let fixture = setup();
    let token = fixture.issue_access_token("openid");
    fixture.remove_member(1, 2);
    assert!(!fixture.is_active(&token) && fixture.userinfo(&token).is_err());
    fixture.revoke("app", &token);
    fixture.join(1, 2);
    assert!(!fixture.is_active(&token));
}

#[test]
fn restricted_service_sees_an_outsiders_token_as_inactive_whatever_its_audience() {
    let fixture = setup();
    let token = fixture.issue_access_token("openid");
    for (groups, is_active) in [(json!(["cms"]), true), (json!([]), false)] {
        update(&fixture, "storage", json!({"restrict_access": true, "access_groups": groups})).unwrap();
        assert_eq!(fixture.introspect("storage", &token)["active"], is_active);
    }
}

#[test]
fn limited_token_has_access_only_through_its_own_groups() {
    let fixture = setup();
    let app = fixture.authenticate_with_secret("app").unwrap();
    for (group, expected) in [("cms", false), ("cms/uscms", true)] {
        let groups = [group.to_owned()];
        let subject = AccessSubject::LimitedUser(uid(1), &groups);
        let decision = fixture.store.with_view(|view| check_client_access(view, app.stored(), &[], subject)).unwrap();
        assert_eq!(decision.is_ok(), expected, "{group}");
    }
}

#[test]
fn owned_service_reaches_a_restricted_audience_only_while_all_owners_do() {
    let fixture = setup();
    fixture.add_client("robot", "compute.read", ClientPatch::default());
    let request_token =
        || fixture.prepare_token(&fixture.authenticate_with_secret("robot").unwrap(), None, &["app"], None);
    let add_owner =
        |user| fixture.transact(|tx| registration::add_owner(tx, &vo(), &id("robot"), uid(user), &root())).unwrap();
    assert!(request_token().is_ok(), "a site's own service is not restricted");
    add_owner(1);
    update(&fixture, "robot", json!({"owner_scope": "compute.read"})).unwrap();
    let token = fixture.sign(&request_token().unwrap());
    assert!(fixture.is_active(&token));
    add_owner(2);
    assert!(matches!(request_token(), Err(IssueTokenError::ClientAccessDenied(_))));
    assert!(!fixture.is_active(&token));
}

#[test]
fn access_lists_without_effect_are_rejected() {
    let fixture = setup();
    for (client, fields, invalid_field) in [
        ("storage", json!({"access_groups": ["cms"]}), "restrict_access"),
        ("app", json!({"restrict_access": false}), "restrict_access"),
        ("app", json!({"access_groups": ["atlas"]}), "access_groups"),
        ("app", json!({"access_groups": vec!["cms"; 101]}), "access_groups"),
        ("app", json!({"access_roles": ["editor"]}), "access_roles"),
    ] {
        assert_eq!(update(&fixture, client, fields), Err(invalid_field));
    }
    fixture.store.set_level(ClusterLevel::RELEASE_0_3);
    assert_eq!(update(&fixture, "storage", json!({"restrict_access": true})), Err("restrict_access"));
}

//! Tests for the claims of user tokens, and for when such tokens become inactive.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::TxDecision;
use serde_json::{Value, json};

use super::testing::{TokenFixture, gid, scope_list, uid};
use super::*;
use crate::clients::client::{self, ClientPatch, GrantType};
use crate::ids::GroupId;
use crate::protocols::oauth::refresh;
use crate::realms::realm::{NewRealm, Settings};
use crate::testing::{START, id, new_realm, root, vo};
use crate::tokens::grant;
use crate::tokens::keys::TokenVerificationError;
use crate::tokens::scope_policy::{MatchingPolicy, PolicyRule, UserSelector};
use crate::users::access_blocker::{AccessBlocker, UserBlockedError};
use crate::users::group::{self, NewGroup};
use crate::users::user::{self, Provenance, UserNotBefore, Users};

const ALL: &str = "openid profile email attr offline_access wlcg.groups storage.read:/ scim:read iam:admin.read";

fn realm_with(settings: Settings) -> NewRealm {
    NewRealm { settings, ..new_realm("vo") }
}

fn wlcg_fixture() -> TokenFixture {
    TokenFixture::new(&realm_with(Settings { default_profile: JwtProfile::Wlcg, ..Settings::default() }), ALL)
}

fn fixture_with_authn_info(profile: JwtProfile) -> TokenFixture {
    let settings = Settings { default_profile: profile, include_authn_info: true, ..Settings::default() };
    TokenFixture::new(&realm_with(settings), ALL)
}

fn issue_error(fixture: &TokenFixture, user: u8, grant_type: GrantType) -> IssueTokenError {
    fixture.redeem("app", user, &scope_list("openid"), grant_type).unwrap_err()
}

fn decode_claims(token: &str) -> Value {
    let body = BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(1).unwrap()).unwrap();
    serde_json::from_slice(&body).unwrap()
}

#[test]
fn token_identifies_its_user_client_grant_and_commit() {
    let fixture = TokenFixture::with_default_realm(ALL);
    let claims = fixture.claims(&fixture.permit("openid profile email"));
    assert_eq!(claims["sub"], uid(1).to_string());
    assert_eq!(claims["client_id"], "app");
    assert_eq!(claims["scope"], "openid profile email");
    let jti = Jti::parse(claims["jti"].as_str().unwrap()).unwrap();
    assert_eq!((jti.grant_id, jti.revision.0), (Some(GrantId([9; 16])), 0x77));
    for unasked in ["name", "email", "groups", "preferred_username"] {
        assert_eq!(claims[unasked], Value::Null, "{unasked}");
    }
}

#[test]
fn access_tokens_include_authn_info_if_the_realm_enables_it() {
    let claims = fixture_with_authn_info(JwtProfile::Iam).permit("openid profile email attr");
    let claims = fixture_with_authn_info(JwtProfile::Iam).claims(&claims);
    assert_eq!(claims["name"], "Alice Ayer");
    assert_eq!(claims["groups"], json!(["cms", "cms/ALARM", "cms/uscms"]));
    assert_eq!(claims["email"], "alice@example.org");
    assert_eq!(claims["attr"], json!({"nick": "ally"}));
    let fixture = fixture_with_authn_info(JwtProfile::Wlcg);
    let claims = fixture.claims(&fixture.permit("openid profile email"));
    assert_eq!((&claims["name"], &claims["groups"]), (&json!("Alice Ayer"), &Value::Null));
    assert_eq!(claims["organisation_name"], Value::Null);
    let claims = fixture.claims(&fixture.permit("openid"));
    assert_eq!(claims["name"], Value::Null);
}

/// The WLCG profile's examples, everywhere that groups are shown, and after a refresh.
#[test]
fn groups_keep_the_requested_order() {
    let fixture = wlcg_fixture();
    for (scopes, groups) in [
        ("openid wlcg.groups", &["/cms"][..]),
        ("openid wlcg.groups:/cms/uscms wlcg.groups:/cms/ALARM", &["/cms/uscms", "/cms/ALARM", "/cms"]),
        ("wlcg.groups openid wlcg.groups:/cms/uscms wlcg.groups:/cms/ALARM", &["/cms", "/cms/uscms", "/cms/ALARM"]),
    ] {
        let permit = fixture.permit(scopes);
        let refreshed = fixture.redeem("app", 1, permit.scopes(), GrantType::RefreshToken).unwrap();
        let access = fixture.issue_access_token(scopes);
        let displayed = [
            fixture.claims(&permit),
            fixture.claims(&refreshed),
            decode_claims(&fixture.issue_id_token(&permit)),
            fixture.introspect("storage", &access),
            fixture.userinfo(&access).unwrap(),
        ];
        for displayed in displayed {
            assert_eq!(displayed["wlcg.groups"], json!(groups), "{scopes}: {displayed}");
        }
    }
    assert_eq!(fixture.claims(&fixture.permit("openid"))["wlcg.groups"], Value::Null);
}

#[test]
fn group_that_the_user_left_disappears_from_issued_tokens() {
    let fixture = wlcg_fixture();
    let token = fixture.issue_access_token("openid wlcg.groups:/cms/uscms wlcg.groups:/cms/ALARM");
    fixture.remove_member(1, 2);
    fixture.add_group(4, "atlas", None);
    fixture.join(1, 4);
    assert_eq!(fixture.introspect("storage", &token)["wlcg.groups"], json!(["/cms/ALARM", "/cms"]));
    assert_eq!(fixture.userinfo(&token).unwrap()["wlcg.groups"], json!(["/cms/ALARM", "/cms"]));
    fixture.remove_member(1, 1);
    assert_eq!(fixture.introspect("storage", &token)["wlcg.groups"], Value::Null);
    let authn_info_fixture = fixture_with_authn_info(JwtProfile::Iam);
    let token = authn_info_fixture.issue_access_token("openid profile");
    authn_info_fixture.remove_member(1, 2);
    assert_eq!(authn_info_fixture.introspect("storage", &token)["groups"], json!(["cms", "cms/ALARM"]));
    assert_eq!(authn_info_fixture.userinfo(&token).unwrap()["groups"], json!(["cms", "cms/ALARM"]));
}

#[test]
fn blocking_a_user_invalidates_their_tokens_immediately() {
    type Action = fn(&TokenFixture);
    let suspend: Action = |fixture| {
        fixture.transact(|tx| user::suspend(tx, &vo(), uid(1), &root())).unwrap();
    };
    let suspend_and_resume: Action = |fixture| {
        fixture.transact(|tx| user::suspend(tx, &vo(), uid(1), &root())).unwrap();
        fixture.transact(|tx| user::resume(tx, &vo(), uid(1), &root())).unwrap();
    };
    let expire_user: Action = |fixture| {
        fixture.transact(|tx| user::set_end_time(tx, &vo(), uid(1), Some(START.0), &root())).unwrap();
    };
    let delete: Action = |fixture| {
        fixture.transact(|tx| user::delete(tx, &vo(), uid(1), &root())).unwrap();
    };
    let delete_user: Action = |fixture| {
        fixture.commit(|tx| {
            tx.delete::<Users>(&(vo(), uid(1))).unwrap();
        });
    };
    let change_password: Action = |fixture| fixture.commit(|tx| tx.touch::<UserNotBefore>(&(vo(), uid(1))));
    let revoke_consent: Action =
        |fixture| fixture.commit(|tx| tx.touch::<ConsentNotBefore>(&(vo(), uid(1), id("app"))));
    let revoke_grant: Action = |fixture| fixture.commit(|tx| revoke_grant_tokens(tx, &vo(), GrantId([9; 16])).unwrap());
    let disable_app: Action = |fixture| fixture.disable_client("app");
    for (description, act) in [
        ("suspended", suspend),
        ("suspended and restored", suspend_and_resume),
        ("ended", expire_user),
        ("deleted", delete),
        ("gone", delete_user),
        ("another password", change_password),
        ("approval removed", revoke_consent),
        ("grant ended", revoke_grant),
        ("client disabled", disable_app),
    ] {
        let fixture = TokenFixture::with_default_realm(ALL);
        fixture.add_user(2, "bob");
        let token = fixture.issue_access_token("openid profile");
        assert_eq!(fixture.introspect("storage", &token)["active"], true, "{description}");
        act(&fixture);
        assert_eq!(fixture.introspect("storage", &token), json!({"active": false}), "{description}");
        assert!(matches!(fixture.userinfo(&token), Err(UserinfoDenial::Inactive(_))), "{description}");
    }
}

#[test]
fn unrelated_changes_do_not_invalidate_a_token() {
    let fixture = TokenFixture::with_default_realm(ALL);
    fixture.add_user(2, "bob");
    fixture.add_interactive_client("other", "openid");
    let token = fixture.issue_access_token("openid profile");
    fixture.transact(|tx| user::suspend(tx, &vo(), uid(2), &root())).unwrap();
    fixture.disable_client("other");
    fixture.commit(|tx| {
        tx.touch::<ConsentNotBefore>(&(vo(), uid(1), id("other")));
        tx.touch::<ConsentNotBefore>(&(vo(), uid(2), id("app")));
        revoke_grant_tokens(tx, &vo(), GrantId([8; 16])).unwrap();
    });
    assert_eq!(fixture.introspect("storage", &token)["active"], true);
}

#[test]
fn account_expiry_invalidates_tokens() {
    let fixture = TokenFixture::with_default_realm(ALL);
    let end = START.0 + 600_000;
    fixture.transact(|tx| user::set_end_time(tx, &vo(), uid(1), Some(end), &root())).unwrap();
    let token = fixture.issue_access_token("openid");
    fixture.advance_seconds(599);
    assert!(fixture.is_active(&token));
    fixture.advance_seconds(1);
    assert!(!fixture.is_active(&token));
    assert_eq!(
        issue_error(&fixture, 1, GrantType::RefreshToken),
        UserBlockedError { user_name: "alice".into(), blocker: AccessBlocker::Expired }.into()
    );
}

#[test]
fn inactive_user_gets_no_token() {
    let fixture = TokenFixture::with_default_realm(ALL);
    assert_eq!(issue_error(&fixture, 77, GrantType::AuthorizationCode), IssueTokenError::UserNotFound);
    fixture.transact(|tx| user::suspend(tx, &vo(), uid(1), &root())).unwrap();
    for grant_type in [GrantType::AuthorizationCode, GrantType::DeviceCode, GrantType::RefreshToken] {
        let reason = issue_error(&fixture, 1, grant_type);
        assert_eq!(reason.to_string(), "User alice is not active.");
    }
}

#[test]
fn only_user_grant_types_issue_user_tokens() {
    let fixture = TokenFixture::with_default_realm(ALL);
    for grant_type in GrantType::ALL.iter().copied() {
        let permitted = fixture.redeem("app", 1, &scope_list("openid"), grant_type);
        let user_grant_types = [GrantType::AuthorizationCode, GrantType::DeviceCode, GrantType::RefreshToken];
        let is_user_grant = user_grant_types.contains(&grant_type);
        assert_eq!(permitted.err(), (!is_user_grant).then_some(IssueTokenError::GrantTypeNotAllowed(grant_type)));
    }
    let codes = ClientPatch {
        grant_types: Some(vec!["authorization_code".into()]),
        redirect_uris: Some(vec!["https://app.example.org/cb".into()]),
        ..ClientPatch::default()
    };
    fixture.add_client("codes", "openid", codes);
    let refreshed = fixture.redeem("codes", 1, &scope_list("openid"), GrantType::RefreshToken);
    assert_eq!(refreshed.unwrap_err(), IssueTokenError::GrantTypeNotAllowed(GrantType::RefreshToken));
}

/// A grant that has lost all its scopes yields a token without scopes, not one with all scopes.
#[test]
fn grant_without_scopes_yields_a_token_without_scopes() {
    let fixture = TokenFixture::with_default_realm(ALL);
    let permit = fixture.redeem("app", 1, &scope_list(""), GrantType::RefreshToken).unwrap();
    assert_eq!(permit.scopes(), &scope_list(""));
    assert!(!permit.has_id_token());
    assert_eq!(fixture.claims(&permit)["scope"], "");
}

#[test]
fn later_policy_applies_to_refresh_introspection_and_userinfo() {
    let fixture = TokenFixture::with_default_realm(ALL);
    let requested = "openid profile email storage.read:/x";
    let permit = fixture.permit(requested);
    let token = fixture.issue_access_token(requested);
    assert_eq!(permit.scopes().to_string(), requested);
    let selector = UserSelector::Group(gid(1));
    fixture.add_policy(PolicyRule::Deny, MatchingPolicy::Path, selector, Some(&["storage.read:/"])).unwrap();
    fixture.add_policy(PolicyRule::Deny, MatchingPolicy::Equal, selector, Some(&["email"])).unwrap();
    let refreshed = fixture.redeem("app", 1, permit.scopes(), GrantType::RefreshToken).unwrap();
    assert_eq!(refreshed.scopes().to_string(), "openid profile");
    let released = fixture.introspect("storage", &token);
    assert_eq!((&released["scope"], &released["email"]), (&json!("openid profile"), &Value::Null));
    assert_eq!(fixture.userinfo(&token).unwrap()["email"], Value::Null);
}

#[test]
fn scopes_removed_from_a_client_are_removed_from_its_grants() {
    let fixture = TokenFixture::with_default_realm(ALL);
    let requested = scope_list("openid profile email");
    let realm = fixture.realm();
    let patch = ClientPatch { scope: Some("openid email".into()), ..ClientPatch::default() };
    fixture.transact(|tx| client::update(tx, &realm, &id("app"), &patch, &root())).unwrap();
    let refreshed = fixture.redeem("app", 1, &requested, GrantType::RefreshToken).unwrap();
    assert_eq!(refreshed.scopes().to_string(), "openid email");
    assert!(matches!(fixture.explain("app", 1, "openid profile").outcome, Err(IssueTokenError::Scope(_))));
}

#[test]
fn privileged_scopes_last_only_while_the_user_is_an_administrator() {
    let fixture = TokenFixture::with_default_realm(ALL);
    fixture.add_user(2, "root");
    let requested = "openid scim:read iam:admin.read";
    assert_eq!(fixture.permit(requested).scopes().to_string(), "openid");
    let authority = user::Authority::Administrator;
    for id in [uid(1), uid(2)] {
        fixture.transact(|tx| user::grant_authority(tx, &vo(), id, authority, &root())).unwrap();
    }
    assert_eq!(fixture.permit(requested).scopes().to_string(), requested);
    assert_eq!(
        fixture.explain("app", 1, "").outcome.unwrap().to_string(),
        ALL.replace(" scim:read iam:admin.read", "")
    );
    let text = fixture.issue_access_token(requested);
    let current_scopes = |fixture: &TokenFixture| {
        let realm = fixture.realm();
        let present = fixture.store.with_view(|view| {
            let token = verify(view, &realm, &fixture.keys, &text)?.unwrap();
            let Ok(live) = check_active(view, &vo(), &token)? else { return Ok(None) };
            effective_scopes(view, &realm, &live, &token).map(Some)
        });
        present.unwrap().map(|scopes| scopes.to_string())
    };
    assert_eq!(current_scopes(&fixture).as_deref(), Some(requested));
    fixture.transact(|tx| user::revoke_authority(tx, &vo(), uid(1), authority, &root())).unwrap();
    assert!(matches!(current_scopes(&fixture).as_deref(), None | Some("openid")));
}

#[test]
fn introspection_releases_user_claims_by_scope() {
    let fixture = TokenFixture::with_default_realm(ALL);
    let released = fixture.introspect("storage", &fixture.issue_access_token("openid profile email"));
    assert_eq!(released["sub"], uid(1).to_string());
    assert_eq!(released["username"], "alice");
    assert_eq!(released["name"], "Alice Ayer");
    assert_eq!(released["preferred_username"], "alice");
    assert_eq!(released["groups"], json!(["cms", "cms/ALARM", "cms/uscms"]));
    assert_eq!(released["email"], "alice@example.org");
    let released = fixture.introspect("storage", &fixture.issue_access_token("openid"));
    for silent in ["name", "preferred_username", "groups", "email", "organisation_name", "attr"] {
        assert_eq!(released[silent], Value::Null, "{silent}");
    }
}

#[test]
fn userinfo_releases_claims_only_by_scope() {
    let fixture = TokenFixture::with_default_realm(ALL);
    assert_eq!(fixture.userinfo(&fixture.issue_access_token("openid")).unwrap(), json!({"sub": uid(1).to_string()}));
    assert_eq!(fixture.userinfo(&fixture.issue_access_token("profile")), Err(UserinfoDenial::MissingOpenIdScope));
    let released = fixture.userinfo(&fixture.issue_access_token("openid email")).unwrap();
    assert_eq!(released, json!({"sub": uid(1).to_string(), "email": "alice@example.org", "email_verified": true}));
    fixture.add_client("robot", "openid", ClientPatch::default());
    assert_eq!(fixture.userinfo(&fixture.issue_token("robot")), Err(UserinfoDenial::NotAUserToken));
}

#[test]
fn id_token_has_the_user_auth_time_and_methods() {
    let fixture = TokenFixture::with_default_realm(ALL);
    let permit = fixture.permit("openid profile");
    let claims = decode_claims(&fixture.issue_id_token_with_nonce_and_auth_time(&permit, "n-0S6_WzA2Mj\"\\"));
    assert_eq!(claims["aud"], "app");
    assert_eq!(claims["nonce"], "n-0S6_WzA2Mj\"\\");
    assert_eq!(claims["auth_time"], START.0 / 1000 - 5);
    assert_eq!(claims["amr"], json!(["pwd"]));
    assert_eq!(claims["acr"], "urn:oasis:names:tc:SAML:2.0:ac:classes:PasswordProtectedTransport");
    assert_eq!(claims.get("kid"), None);
    assert_eq!(claims["exp"].as_u64().unwrap() - claims["iat"].as_u64().unwrap(), 600);
    assert_eq!(claims["groups"], json!(["cms", "cms/ALARM", "cms/uscms"]));
    let plain_claims = decode_claims(&fixture.issue_id_token(&permit));
    for absent in ["nonce", "auth_time", "azp", "scope", "client_id", "email"] {
        assert_eq!(plain_claims[absent], Value::Null, "{absent}");
    }
    let realm = fixture.realm();
    let patch = ClientPatch { require_auth_time: Some(true), ..ClientPatch::default() };
    fixture.transact(|tx| client::update(tx, &realm, &id("app"), &patch, &root())).unwrap();
    let requested = decode_claims(&fixture.issue_id_token(&fixture.permit("openid")));
    assert_eq!(requested["auth_time"], START.0 / 1000 - 5);

    let request = IdTokenRequest { nonce: None, auth_time_requested: false, access_token: "x" };
    let result_without_openid =
        issue_id_token(&fixture.permit("profile"), &request, &fixture.id_token_signer(), [1; 16]);
    assert_eq!(result_without_openid, Err(IdTokenError::NotPermitted));
}

/// This access token and hash are from OpenID Connect Core §A.3.
#[test]
fn at_hash_is_the_left_half_of_the_tokens_hash() {
    let fixture = TokenFixture::with_default_realm(ALL);
    let request = IdTokenRequest {
        nonce: None,
        auth_time_requested: false,
        access_token: "jHkWEdUXMU1BwAsC4vtUsZwnNvTIxEl0z9K3vx5KF0Y",
    };
    let token = issue_id_token(&fixture.permit("openid"), &request, &fixture.id_token_signer(), [1; 16]).unwrap();
    assert_eq!(decode_claims(&token)["at_hash"], "77QmUPtjPfzWtF2AnpK9RQ");
}

#[test]
fn id_token_and_access_token_are_not_interchangeable() {
    for fixture in [TokenFixture::with_default_realm(ALL), wlcg_fixture(), fixture_with_authn_info(JwtProfile::Iam)] {
        let permit = fixture.permit("openid profile email wlcg.groups");
        let id_token = fixture.issue_id_token_with_nonce_and_auth_time(&permit, "n");
        let access = fixture.issue_access_token("openid profile");
        let realm = fixture.realm();
        let access_token_error =
            |text: &str| fixture.store.with_view(|view| verify(view, &realm, &fixture.keys, text)).unwrap().err();
        let verify_as_hint =
            |text: &str| fixture.store.with_view(|view| verify_id_token(view, &realm, &fixture.keys, text)).unwrap();
        assert_eq!(access_token_error(&id_token), Some(TokenVerificationError::Malformed));
        assert_eq!(fixture.introspect("storage", &id_token), json!({"active": false}));
        assert_eq!(verify_as_hint(&access), Err(TokenVerificationError::Malformed));
        fixture.add_client("robot", "openid", ClientPatch::default());
        assert_eq!(verify_as_hint(&fixture.issue_token("robot")), Err(TokenVerificationError::Malformed));
        let hint = verify_as_hint(&id_token).unwrap();
        assert_eq!((hint.user, &hint.client), (uid(1), &id("app")));
        fixture.advance_seconds(100_000);
        assert_eq!(verify_as_hint(&id_token).unwrap(), hint, "an expired ID token is a valid hint");
        let (head, _) = id_token.rsplit_once('.').unwrap();
        assert!(verify_as_hint(&format!("{head}.{}", access.rsplit('.').next().unwrap())).is_err());
    }
}

#[test]
fn sub_that_is_neither_the_client_nor_a_user_is_rejected() {
    let fixture = TokenFixture::with_default_realm(ALL);
    let mut claims = fixture.claims(&fixture.permit("openid"));
    for sub in ["storage", "", "00000000-0000-0000-0000", "app "] {
        claims["sub"] = sub.into();
        let token = fixture.signer().sign_jwt(claims.to_string().as_bytes()).unwrap();
        assert!(!fixture.is_active(&token), "{sub}");
    }
}

#[test]
fn revoking_a_user_token_makes_it_inactive() {
    let fixture = TokenFixture::with_default_realm(ALL);
    let token = fixture.issue_access_token("openid");
    assert_eq!(fixture.revoke("storage", &token), RevocationOutcome::ClientMismatch);
    assert!(fixture.is_active(&token));
    assert_eq!(fixture.revoke("app", &token), RevocationOutcome::Revoked);
    assert!(!fixture.is_active(&token));
    assert_eq!(fixture.revoke("app", "wr1.x.y"), RevocationOutcome::UnknownRefresh);
    assert_eq!(fixture.introspect("storage", "wr1.x.y"), json!({"active": false}));
}

#[test]
fn a_refresh_token_is_introspected_and_revoked_with_its_grant() {
    let fixture = TokenFixture::with_default_realm(ALL);
    let realm = fixture.realm();
    let app = fixture.authenticate_with_secret("app").unwrap();
    let requested = "openid profile offline_access";
    let access = fixture.issue_access_token(requested);
    let record = grant::Grant {
        client_id: "app".into(),
        user: uid(1).0.to_vec(),
        scope: requested.into(),
        created_revision: fixture.revision().0,
        ..grant::Grant::default()
    };
    let refresh = fixture.store.run(|tx| {
        let refresh = refresh::create_family(tx, &realm, &app, GrantId([9; 16]), record.clone(), &[5; 32])?;
        Ok(TxDecision::Commit(refresh))
    });
    let refresh = refresh.unwrap().reveal().to_owned();
    let released = fixture.introspect("storage", &refresh);
    let iat = START.0 / 1000;
    assert_eq!(
        released,
        json!({
            "active": true, "scope": requested, "client_id": "app", "exp": iat + 2_592_000, "iat": iat,
            "sub": uid(1).to_string(), "username": "alice", "iss": "https://vo.example.org/",
        })
    );
    fixture.add_policy(PolicyRule::Deny, MatchingPolicy::Equal, UserSelector::AllUsers, Some(&["profile"])).unwrap();
    assert_eq!(fixture.introspect("storage", &refresh)["scope"], "openid offline_access");

    let fields = ClientPatch {
        allow_introspection: Some(true),
        introspect_own_audience_only: Some(true),
        ..ClientPatch::default()
    };
    fixture.add_client("narrow", ALL, fields);
    assert_eq!(fixture.introspect("narrow", &refresh), json!({"active": false}));
    assert_eq!(fixture.revoke("storage", &refresh), RevocationOutcome::ClientMismatch);
    assert!(fixture.is_active(&access));
    assert_eq!(fixture.revoke("app", &refresh), RevocationOutcome::Revoked);
    assert_eq!(fixture.introspect("storage", &refresh), json!({"active": false}));
    assert_eq!(
        fixture.introspect("storage", &access),
        json!({"active": false}),
        "the refresh token's access tokens are revoked too"
    );
}

#[test]
fn user_with_the_maximum_number_of_groups_can_sign_in() {
    let fixture = TokenFixture::with_default_realm(ALL);
    let extra_group_count = u16::try_from(group::MAX_MEMBERSHIPS - 3).unwrap();
    let provenance = Provenance::Administrator;
    for n in 0..extra_group_count {
        let mut id = GroupId([7; 16]);
        id.0[..2].copy_from_slice(&n.to_be_bytes());
        let new = NewGroup { id, name: format!("{n}-{}", "a-very-long-name-".repeat(8)), ..NewGroup::default() };
        fixture.transact(|tx| group::create(tx, &vo(), &new, &root())).unwrap();
        fixture.transact(|tx| group::add_member(tx, &vo(), uid(1), id, None, provenance, &root())).unwrap();
    }
    let token = fixture.issue_id_token(&fixture.permit("openid profile"));
    assert!(token.len() > crate::tokens::keys::MAX_TOKEN_BYTES);
    assert_eq!(decode_claims(&token)["groups"].as_array().unwrap().len(), group::MAX_MEMBERSHIPS);
    let hinted =
        fixture.store.with_view(|view| verify_id_token(view, &fixture.realm(), &fixture.keys, &token)).unwrap();
    assert_eq!(hinted.unwrap().user, uid(1), "a large ID token is accepted as a logout hint");
}

/// INDIGO IAM's WLCG tokens carry the requested attributes, whatever the realm's setting.
#[test]
fn wlcg_token_includes_requested_attributes() {
    let fixture = wlcg_fixture();
    assert_eq!(fixture.claims(&fixture.permit("openid profile attr"))["attr"], json!({"nick": "ally"}));
    assert_eq!(fixture.claims(&fixture.permit("openid profile attr"))["name"], Value::Null);
    assert_eq!(fixture.claims(&fixture.permit("openid"))["attr"], Value::Null);
}

#[test]
fn assurance_is_released_by_scope() {
    let settings = Settings { include_authn_info: true, ..Settings::default() };
    let fixture = TokenFixture::new(&realm_with(settings), "openid profile eduperson_assurance");
    let assurance_claim = |scopes: &str| fixture.claims(&fixture.permit(scopes))["eduperson_assurance"].clone();
    assert_eq!(assurance_claim("openid eduperson_assurance"), json!(["https://refeds.org/assurance/IAP/medium"]));
    assert_eq!(assurance_claim("openid profile"), Value::Null);
}

/// Groups that the user has left are no longer reported for an older token, in each profile's own claim.
#[test]
fn each_profile_has_its_own_groups_claim() {
    let claims_for_profile = |profile: JwtProfile, scopes: &str| {
        let fixture =
            TokenFixture::new(&realm_with(Settings { default_profile: profile, ..Settings::default() }), scopes);
        let token = fixture.issue_access_token(scopes);
        let released = [fixture.introspect("storage", &token), fixture.userinfo(&token).unwrap()];
        fixture.remove_member(1, 2);
        (released, [fixture.introspect("storage", &token), fixture.userinfo(&token).unwrap()])
    };
    let (before, after) = claims_for_profile(JwtProfile::Kc, "openid");
    for (before, after) in before.iter().zip(&after) {
        assert_eq!(before["roles"], json!(["cms", "cms/ALARM", "cms/uscms"]));
        assert_eq!(after["roles"], json!(["cms", "cms/ALARM"]));
    }
    let (before, after) = claims_for_profile(JwtProfile::Aarc, "openid entitlements");
    for (before, after) in before.iter().zip(&after) {
        assert_eq!(before["entitlements"].as_array().unwrap().len(), 3, "{before}");
        let remaining_entitlements = ["urn:geant:vo.example.org:group:cms", "urn:geant:vo.example.org:group:cms:ALARM"];
        assert_eq!(after["entitlements"], json!(remaining_entitlements));
        assert_eq!(before["voperson_id"], json!(format!("{}@vo.example.org", uid(1))));
    }
}

#[test]
fn path_parameters_do_not_bypass_a_denial() {
    for matching in [MatchingPolicy::Path, MatchingPolicy::Equal, MatchingPolicy::Regexp] {
        let fixture = TokenFixture::with_default_realm(ALL);
        fixture
            .add_policy(PolicyRule::Deny, matching, UserSelector::Account(uid(1)), Some(&["storage.read:/a/secret"]))
            .unwrap();
        let permit = fixture.permit("storage.read:/a/secret;x storage.read:/a;x/secret storage.read:/a/open;x");
        assert_eq!(permit.scopes().to_string(), "storage.read:/a/open;x", "{matching:?}");
    }
}

#[test]
fn an_unverified_email_address_is_marked_wherever_it_appears() {
    let fixture = TokenFixture::with_default_realm(ALL);
    let email = "director@example.org";
    let emails = Some(vec![user::Email { value: email.into(), primary: true, ..user::Email::default() }]);
    let patch = user::UserPatch { emails, ..user::UserPatch::default() };
    let realm = fixture.realm();
    fixture.transact(|tx| user::update(tx, &realm, uid(1), &patch, None, Provenance::Administrator, &root())).unwrap();
    let permit = fixture.permit("openid email");
    let id_token = fixture.issue_id_token(&permit);
    let access_token = fixture.issue_access_token("openid email");
    for claims in [
        crate::protocols::oauth::authorize::testing::decode_claims(&id_token),
        fixture.userinfo(&access_token).unwrap(),
        fixture.introspect("storage", &access_token),
    ] {
        assert_eq!((&claims["email"], &claims["email_verified"]), (&json!(email), &json!(false)), "{claims}");
    }
}

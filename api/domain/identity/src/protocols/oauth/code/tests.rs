//! Tests for the validity of codes and for revocation on reuse.

use raft_store_core::{Tx, TxDecision};
use serde_json::json;

use super::*;
use crate::RecordKey as _;
use crate::authentication::session;
use crate::authentication::session::testing::set_active;
use crate::clients::client::{ClientNotBefore, ClientPatch};
use crate::protocols::oauth::authorize::testing::{
    ANNA, BEN, FlowFixture, VERIFIER, WEB_QUERY, challenge, decode_claims, public_client_query,
};
use crate::realms::realm::RealmNotBefore;
use crate::testing::{id, root, vo};
use crate::tokens::audience::Audience;
use crate::tokens::grant::{GrantError, InactiveGrantReason};
use crate::tokens::token::ConsentNotBefore;
use crate::users::access_blocker::{AccessBlocker, UserBlockedError};
use crate::users::user;

/// An event that invalidates a grant, and the reason reported afterwards.
type RevocationCase = (fn(&FlowFixture), InactiveGrantReason);

#[test]
fn code_yields_the_granted_scopes_once() {
    let flow = FlowFixture::new();
    let code = flow.issue_code(WEB_QUERY);
    let redeemed = flow.redeem(&code).unwrap();
    assert_eq!(redeemed.permit.scopes().to_string(), "openid profile offline_access");
    assert_eq!((redeemed.nonce.as_deref(), redeemed.auth_time_requested), (Some("n1"), false));
    assert_eq!(redeemed.user.id(), ANNA);
    assert!(redeemed.permit.has_id_token() && redeemed.refresh_token.is_some());
    assert!(!flow.fixture.state_contains(code.as_bytes()), "only the code's hash is stored");
    assert!(
        !flow.fixture.state_contains(redeemed.refresh_token.unwrap().reveal().as_bytes()),
        "the refresh token is not stored"
    );
}

#[test]
fn reuse_revokes_all_tokens_of_the_first_use() {
    let flow = FlowFixture::new();
    let code = flow.issue_code(WEB_QUERY);
    let redeemed = flow.redeem(&code).unwrap();
    let access = flow.issue_access_token(&redeemed.permit);
    let refresh = redeemed.refresh_token.unwrap();
    assert!(flow.fixture.is_active(&access));

    assert_eq!(flow.redeem(&code).unwrap_err(), RedeemCodeError::Reused);
    assert_eq!(flow.last_event(), "code.reuse");
    assert!(!flow.fixture.is_active(&access));
    assert!(flow.refresh("web", refresh.reveal()).is_err());

    let before = flow.fixture.revision();
    assert_eq!(flow.redeem(&code).unwrap_err(), RedeemCodeError::Reused);
    assert_eq!(flow.fixture.revision(), before, "a reuse is recorded only once");
    let other = flow.redeem(&flow.issue_code(WEB_QUERY)).unwrap();
    assert!(flow.fixture.is_active(&flow.issue_access_token(&other.permit)), "another grant is untouched");
}

#[test]
fn client_without_the_proofs_neither_redeems_nor_revokes() {
    let flow = FlowFixture::new();
    let plain_code = flow.issue_code(WEB_QUERY);
    let with_pkce = flow.issue_code(&format!("{WEB_QUERY}&{}", pkce_parameters()));
    let assert_rejected =
        |client: &str, code: &str, change: for<'a> fn(&mut PresentedCode<'a>), error: &RedeemCodeError| {
            let before = flow.fixture.revision();
            assert_eq!(flow.redeem_with(client, code, change).unwrap_err(), *error);
            assert_eq!(flow.fixture.revision(), before, "nothing is written");
        };
    let assert_mismatches_rejected = || {
        assert_rejected("other", &plain_code, |_| {}, &RedeemCodeError::ClientMismatch);
        assert_rejected(
            "web",
            &plain_code,
            |p| p.redirect_uri = Some("https://rp.example/cb/"),
            &RedeemCodeError::RedirectUriMismatch,
        );
        assert_rejected("web", &plain_code, |p| p.redirect_uri = None, &RedeemCodeError::RedirectUriMismatch);
        // A verifier without a challenge, and a challenge without a verifier.
        assert_rejected("web", &plain_code, |p| p.verifier = Some(VERIFIER), &RedeemCodeError::InvalidVerifier);
        assert_rejected("web", &with_pkce, |_| {}, &RedeemCodeError::InvalidVerifier);
        assert_rejected("web", &with_pkce, |p| p.verifier = Some(&VERIFIER[1..]), &RedeemCodeError::InvalidVerifier);
        assert_rejected("web", &with_pkce, |p| p.verifier = Some("short"), &RedeemCodeError::InvalidVerifier);
    };
    assert_mismatches_rejected();
    assert!(flow.redeem_with("web", &with_pkce, |p| p.verifier = Some(VERIFIER)).is_ok());
    assert!(flow.redeem(&plain_code).is_ok());
    assert_mismatches_rejected();
    assert_eq!(flow.redeem(&plain_code).unwrap_err(), RedeemCodeError::Reused);
}

fn pkce_parameters() -> String {
    format!("code_challenge={}&code_challenge_method=S256", challenge())
}

#[test]
fn malformed_code_is_unknown() {
    let flow = FlowFixture::new();
    let code = flow.issue_code(WEB_QUERY);
    let long = "a".repeat(1 << 20);
    for bad in ["", "' OR 1=1", &long, &code[..42], &format!("{code}="), &code.to_uppercase(), &format!(" {code}")] {
        assert_eq!(flow.redeem(bad).unwrap_err(), RedeemCodeError::NotFound, "{bad:.40}");
    }
    assert!(flow.redeem(&code).is_ok());
}

#[test]
fn code_expires_after_a_minute() {
    let flow = FlowFixture::new();
    let code = flow.issue_code(WEB_QUERY);
    flow.fixture.advance_seconds(59);
    let late_code = flow.issue_code(WEB_QUERY);
    flow.fixture.advance_seconds(1);
    assert_eq!(flow.redeem(&code).unwrap_err(), RedeemCodeError::NotFound);
    assert!(flow.redeem(&late_code).is_ok());
}

#[test]
fn a_used_code_is_remembered_for_an_hour() {
    let flow = FlowFixture::new();
    let code = flow.issue_code(WEB_QUERY);
    flow.redeem(&code).unwrap();
    flow.fixture.advance_seconds(3_599);
    assert_eq!(flow.redeem(&code).unwrap_err(), RedeemCodeError::Reused);
    flow.fixture.advance_seconds(3_600);
    assert_eq!(flow.redeem(&code).unwrap_err(), RedeemCodeError::NotFound);
}

#[test]
fn code_is_invalid_once_its_grant_is() {
    let cases: [RevocationCase; 6] = [
        (
            |flow| set_active(&flow.fixture, ANNA, false),
            UserBlockedError { user_name: "anna".into(), blocker: AccessBlocker::Suspended }.into(),
        ),
        (
            |flow| {
                set_active(&flow.fixture, ANNA, false);
                set_active(&flow.fixture, ANNA, true);
            },
            InactiveGrantReason::UserRevoked,
        ),
        (
            |flow| flow.fixture.transact(|tx| user::delete(tx, &vo(), ANNA, &root())).unwrap(),
            InactiveGrantReason::UserNotFound,
        ),
        (|flow| flow.fixture.commit(|tx| tx.touch::<RealmNotBefore>(&vo())), InactiveGrantReason::RealmRevoked),
        (
            |flow| flow.fixture.commit(|tx| tx.touch::<ClientNotBefore>(&(vo(), id("web")))),
            InactiveGrantReason::ClientRevoked,
        ),
        (|flow| flow.revoke_consent("web"), InactiveGrantReason::ConsentRevoked),
    ];
    for (kill, reason) in cases {
        let flow = FlowFixture::new();
        let code = flow.issue_code(WEB_QUERY);
        kill(&flow);
        assert_eq!(flow.redeem(&code).unwrap_err(), GrantError::Inactive(reason).into());
    }
}

#[test]
fn unrelated_changes_do_not_invalidate_a_code() {
    let flow = FlowFixture::new();
    let code = flow.issue_code(WEB_QUERY);
    set_active(&flow.fixture, BEN, false);
    flow.revoke_consent("other");
    let hash = flow.session.get();
    flow.fixture.transact(|tx| session::sign_out(tx, &vo(), &hash, &root())).unwrap();
    assert!(flow.redeem(&code).is_ok(), "the code stays valid after a sign-out");
}

#[test]
fn refresh_token_needs_offline_access_and_the_grant_type() {
    let flow = FlowFixture::new();
    let online_query = WEB_QUERY.replace("%20offline_access", "");
    assert!(flow.redeem(&flow.issue_code(&online_query)).unwrap().refresh_token.is_none());
    let only_codes = Some(vec!["authorization_code".to_owned()]);
    flow.patch_client("web", &ClientPatch { grant_types: only_codes, ..ClientPatch::default() });
    assert!(flow.redeem(&flow.issue_code(WEB_QUERY)).unwrap().refresh_token.is_none());
}

#[test]
fn an_audience_can_be_narrowed_and_not_widened() {
    let flow = FlowFixture::new();
    let two_resources_query = format!("{WEB_QUERY}&resource=https%3A%2F%2Fa.example&resource=https%3A%2F%2Fb.example");
    let issued_audience = |query: &str, requested: &[&str]| {
        let redeemed = flow.redeem_for(&flow.issue_code(query), requested)?;
        Ok::<_, RedeemCodeError>(decode_claims(&flow.issue_access_token(&redeemed.permit))["aud"].clone())
    };
    assert_eq!(issued_audience(&two_resources_query, &[]).unwrap(), json!(["https://a.example", "https://b.example"]));
    assert_eq!(issued_audience(&two_resources_query, &["https://b.example"]).unwrap(), json!("https://b.example"));
    assert_eq!(
        issued_audience(&two_resources_query, &["https://c.example"]).unwrap_err(),
        GrantError::AudienceNotGranted.into()
    );
    assert_eq!(
        issued_audience(&two_resources_query, &["https://a.example", "https://c.example"]).unwrap_err(),
        GrantError::AudienceNotGranted.into()
    );
    assert_eq!(
        issued_audience(WEB_QUERY, &["https://c.example"]).unwrap(),
        json!("https://c.example"),
        "a grant without an audience allows any audience"
    );
}

#[test]
fn public_client_is_verified_by_its_code_verifier() {
    let flow = FlowFixture::new();
    let code = flow.issue_code(&public_client_query("app", "https://app.example/cb"));
    let redeem = |verifier: Option<&'static str>| {
        flow.redeem_with("app", &code, |presented| {
            presented.redirect_uri = Some("https://app.example/cb");
            presented.verifier = verifier;
        })
    };
    assert_eq!(redeem(None).unwrap_err(), RedeemCodeError::InvalidVerifier);
    assert!(redeem(Some(VERIFIER)).is_ok());
}

/// Whichever commits first, the other is evaluated again on the new state.
#[test]
fn concurrent_redemptions_conflict() {
    let flow = FlowFixture::new();
    let code = flow.issue_code(WEB_QUERY);
    let realm = flow.fixture.realm();
    let client = flow.authenticate_client("web");
    let audience = Audience::default();
    let presented = PresentedCode {
        code: &code,
        redirect_uri: Some("https://rp.example/cb"),
        verifier: None,
        audience: &audience,
        expires_in: None,
        refresh_secret: &[9; 32],
    };
    let redeem_code = |tx: &mut Tx<'_>| redeem(tx, &realm, &client, &presented, &root());
    let suspend = |tx: &mut Tx<'_>| user::suspend(tx, &vo(), ANNA, &root());
    let revoke_consent = |tx: &mut Tx<'_>| {
        tx.touch::<ConsentNotBefore>(&(vo(), ANNA, id("web")));
        Ok(TxDecision::Commit(()))
    };
    assert!(flow.fixture.has_conflict(redeem_code, redeem_code));
    assert!(flow.fixture.has_conflict(suspend, redeem_code) && flow.fixture.has_conflict(revoke_consent, redeem_code));
}

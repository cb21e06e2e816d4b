//! Tests of what clients receive for users who must sign the acceptable use policy.

use serde_json::json;
use woad_identity::lifecycle::aup::{self, AupPatch, SignatureRenewal};
use woad_identity::{Caller, RealmId};

use crate::testing::{ANNA, Fixture};
use crate::user_testing::{WEB, WEB_SCOPES};

#[tokio::test]
async fn no_tokens_are_issued_for_user_who_must_sign_the_aup() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
    let vo = RealmId::parse("vo").unwrap();
    let tokens = fixture.obtain_user_tokens().await;
    let access = tokens["access_token"].as_str().unwrap();
    let refresh = tokens["refresh_token"].as_str().unwrap();
    let code = fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await;
    let text = Some("Be kind.".to_owned());
    let patch = AupPatch { text, renewal: SignatureRenewal::Immediately, ..AupPatch::default() };
    fixture.run_operation(|tx| aup::set(tx, &vo, &patch, &Caller::system()));

    let rejected = json!({
        "error": "invalid_grant",
        "error_description": "User anna needs to sign AUP for this organization in order to proceed.",
    });
    assert_eq!(fixture.refresh("web", refresh, "").await.json(), rejected);
    assert_eq!(fixture.redeem(&code, "").await.json(), rejected);
    assert_eq!(fixture.userinfo(access).await.status, 200, "an existing access token stays valid until it expires");
    assert_eq!(fixture.introspect(refresh).await["active"], true, "the refresh token is not revoked");
    let waiting = fixture.authorize(WEB, Some(&cookie)).await;
    assert!(waiting.location().starts_with("/rules?continue="), "{}", waiting.location());
    let silent = fixture.authorize(&format!("{WEB}&prompt=none"), Some(&cookie)).await;
    assert_eq!(silent.redirect_parameter("error").as_deref(), Some("interaction_required"));

    fixture.run_operation(|tx| aup::sign(tx, &vo, ANNA, None, &Caller::system()));
    assert_eq!(fixture.refresh("web", refresh, "").await.status, 200, "the same refresh token works after signing");
    assert_eq!(fixture.redeem(&code, "").await.status, 200);
    let continue_param = format!("continue={}", waiting.redirect_parameter("continue").unwrap());
    assert!(!fixture.authorize(&continue_param, Some(&cookie)).await.location().starts_with("/rules"));
}

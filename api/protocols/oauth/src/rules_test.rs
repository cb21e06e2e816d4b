//! Tests of what clients receive for users who must sign the acceptable use policy.

use serde_json::json;
use woad_identity::rules::{self, Renewal, RulesPatch};
use woad_identity::{Caller, RealmId};

use crate::people_testing::{WEB, WEB_SCOPES};
use crate::testing::{ANNA, World};

#[tokio::test]
async fn nothing_new_is_issued_about_somebody_who_has_to_sign_the_rules() {
    let world = World::with_people();
    let (cookie, vo) = (world.sign_in(), RealmId::parse("vo").unwrap());
    let tokens = world.tokens().await;
    let (access, refresh) = (tokens["access_token"].as_str().unwrap(), tokens["refresh_token"].as_str().unwrap());
    let code = world.code(&cookie, WEB, WEB_SCOPES).await;
    let text = Some("Be kind.".to_owned());
    let patch = RulesPatch { text, renewal: Renewal::AtOnce, ..RulesPatch::default() };
    world.decided(|tx| rules::set(tx, &vo, &patch, &Caller::system()));

    let refused = json!({
        "error": "invalid_grant",
        "error_description": "User anna needs to sign AUP for this organization in order to proceed.",
    });
    assert_eq!(world.refresh("web", refresh, "").await.json(), refused);
    assert_eq!(world.redeem(&code, "").await.json(), refused);
    assert_eq!(world.userinfo(access).await.status, 200, "what there is goes on until it ends");
    assert_eq!(world.introspect(refresh).await["active"], true, "nobody ended it");
    let waiting = world.authorize(WEB, Some(&cookie)).await;
    assert!(waiting.location().starts_with("/rules?continue="), "{}", waiting.location());
    let silent = world.authorize(&format!("{WEB}&prompt=none"), Some(&cookie)).await;
    assert_eq!(silent.parameter("error").as_deref(), Some("interaction_required"));

    world.decided(|tx| rules::sign(tx, &vo, ANNA, None, &Caller::system()));
    assert_eq!(world.refresh("web", refresh, "").await.status, 200, "the same token goes on");
    assert_eq!(world.redeem(&code, "").await.status, 200);
    let onwards = format!("continue={}", waiting.parameter("continue").unwrap());
    assert!(!world.authorize(&onwards, Some(&cookie)).await.location().starts_with("/rules"));
}

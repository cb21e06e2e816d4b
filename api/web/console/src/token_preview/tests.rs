//! Tests of the token preview page.

use woad_identity::ClientId;
use woad_identity::clients::client::{ClientPatch, NewClient};

use crate::testing::{ConsoleFixture, PageExt};

/// The prefix of every JWT's first segment.
const JWT_PREFIX: &str = "eyJ";

#[tokio::test]
async fn any_user_previews_claims_without_a_client_and_no_token_is_shown() {
    let fixture = ConsoleFixture::new();
    let mira = fixture.browser("mira");
    let page = mira.get("/try").await;
    assert!(page.contains_text("What an application learns when you sign in"));
    assert!(page.contains_text("mira@example.org") && page.contains_text("your email address"));
    assert!(!page.text.contains(JWT_PREFIX), "{}", page.text);
    let openid_only_page = mira.get("/try?scope=openid").await;
    assert!(!openid_only_page.contains_text("mira@example.org") && openid_only_page.field_value("scope") == "openid");
    // She cannot grant a scope that gives administrative access to the organisation.
    assert!(
        mira.get("/try?scope=openid+iam:admin.write")
            .await
            .contains_text("It would not get this for you: iam:admin.write")
    );
    assert_eq!(mira.get("/try?scope=%22").await.status, 400);
}

#[tokio::test]
async fn client_preview_is_restricted_to_those_who_manage_the_client() {
    let fixture = ConsoleFixture::new();
    let fields = ClientPatch {
        client_name: Some("Sky viewer".into()),
        scope: Some("openid profile".into()),
        grant_types: Some(vec!["authorization_code".into()]),
        redirect_uris: Some(vec!["https://sky.example/cb".into()]),
        ..ClientPatch::default()
    };
    fixture
        .insert_client("vo", &NewClient { id: ClientId::parse("sky").unwrap(), fields, dynamically_registered: false });
    let ada = fixture.browser("ada");
    let page = ada.get("/try?client=sky").await;
    assert!(page.contains_text("What Sky viewer learns when you sign in") && !page.text.contains(JWT_PREFIX));
    assert!(ada.get("/try?client=sky&scope=email").await.contains_text("It would get nothing"));
    assert_eq!(ada.get("/try?client=nothing").await.status, 404);
    assert_eq!(fixture.browser("mira").get("/try?client=sky").await.status, 403);
}

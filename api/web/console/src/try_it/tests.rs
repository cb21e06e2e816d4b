//! Tests of the token preview page.

use woad_identity::ClientId;
use woad_identity::client::{ClientPatch, NewClient};

use crate::testing::{Page, World};

/// The prefix of every JWT's first segment.
const TOKEN: &str = "eyJ";

#[tokio::test]
async fn everybody_sees_what_an_application_learns_without_one_and_without_a_token() {
    let world = World::new();
    let mira = world.browser("mira");
    let page = mira.get("/try").await;
    assert!(page.says("What an application learns when you sign in"));
    assert!(page.says("mira@example.org") && page.says("your e-mail address"));
    assert!(!page.text.contains(TOKEN), "{}", page.text);
    let less = mira.get("/try?scope=openid").await;
    assert!(!less.says("mira@example.org") && less.field("scope") == "openid");
    // She cannot grant a scope that gives administrative access to the organisation.
    assert!(mira.get("/try?scope=openid+iam:admin.write").await.says("It would not get this for you: iam:admin.write"));
    assert_eq!(mira.get("/try?scope=%22").await.status, 400);
}

#[tokio::test]
async fn an_applications_own_page_is_for_those_who_look_after_it() {
    let world = World::new();
    let fields = ClientPatch {
        client_name: Some("Sky viewer".into()),
        scope: Some("openid profile".into()),
        grant_types: Some(vec!["authorization_code".into()]),
        redirect_uris: Some(vec!["https://sky.example/cb".into()]),
        ..ClientPatch::default()
    };
    world.client("vo", &NewClient { id: ClientId::parse("sky").unwrap(), fields, dynamically_registered: false });
    let ada = world.browser("ada");
    let page = ada.get("/try?client=sky").await;
    assert!(page.says("What Sky viewer learns when you sign in") && !page.text.contains(TOKEN));
    assert!(ada.get("/try?client=sky&scope=email").await.says("It would get nothing"));
    assert_eq!(ada.get("/try?client=nothing").await.status, 404);
    assert_eq!(world.browser("mira").get("/try?client=sky").await.status, 403);
}

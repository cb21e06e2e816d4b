//! Tests of defining, picking and assigning a client's roles.

use serde_json::json;
use woad_identity::UserId;
use woad_identity::users::admin_role::Role;

use super::tabs_test::{assign_editor, edit, fixture_with_sky, grant_to_ben, make_mira_editor, post};
use super::tests::{create_client, load_client};
use crate::testing::PageExt;

const ROLES: &str = "/applications/sky/roles";
const EDITOR: &str = "/access/role?name=sky/editor";

#[tokio::test]
async fn role_holders_are_named_paged_and_revoked() {
    let fixture = fixture_with_sky();
    let ada = fixture.browser("ada");
    make_mira_editor(&ada).await;
    let list = ada.get("/access/roles").await;
    assert!(list.contains_text("Sky viewer: editor") && list.contains_text("Mira"));
    for name in ["editor", "wiki/editor", ""] {
        assert_eq!(
            edit(&ada, "/applications/sky/roles", &[("act", "new"), ("name", name)]).await.status,
            400,
            "{name}"
        );
    }
    assert_eq!(assign_editor(&ada, "unknown").await.status, 400);
    for number in 1..=25 {
        fixture.create_user(&format!("user{number}"), UserId([number; 16]));
        assign_editor(&ada, &format!("user{number}")).await;
    }
    let first = ada.get("/access/role?name=sky/editor").await;
    let next = first.elements().into_iter().find(|element| element.get("rel") == Some("next")).unwrap();
    let next = next.get("href").unwrap();
    assert!(!first.contains_text("Mira") && ada.get(next).await.contains_text("Mira"));
    ada.open_and_submit(next, &[]).await;
    assert!(!ada.get(next).await.contains_text("Mira"));
}

#[tokio::test]
async fn role_is_assigned_on_the_tab() {
    let fixture = fixture_with_sky();
    let (ada, reader) = (fixture.browser("ada"), grant_to_ben(&fixture, Role::Reader));
    edit(&ada, ROLES, &[("name", "editor")]).await;
    assert_eq!(post(&reader, ROLES, &[("act", "grant"), ("role", "editor"), ("user", "mira")]).await.status, 403);
    for (role, user, status) in [("", "mira", 200), ("editor", "", 400), ("editor", "mi", 400), ("other", "mira", 400)]
    {
        assert_eq!(edit(&ada, ROLES, &[("role", role), ("user", user)]).await.status, status, "{role} {user}");
    }
    assert!(!ada.get(EDITOR).await.contains_text("Mira"));
    assert!(edit(&ada, ROLES, &[("role", "editor"), ("user", "mira")]).await.location().contains(ROLES));
    assert!(ada.get(EDITOR).await.contains_text("Mira"));
}

#[tokio::test]
async fn only_another_administrator_is_offered_the_approval() {
    let fixture = fixture_with_sky();
    let (ada, ben) = (fixture.browser("ada"), grant_to_ben(&fixture, Role::Administrator));
    edit(&ada, ROLES, &[("name", "editor"), ("approval", "true")]).await;
    for user in ["mira", "ben"] {
        assert_eq!(assign_editor(&ada, user).await.status, 303);
    }
    for (browser, buttons) in [(&ada, 0), (&ben, 1)] {
        assert_eq!(browser.get(ROLES).await.text.matches("value=\"approve\"").count(), buttons);
    }
}

#[tokio::test]
async fn stale_form_restores_neither_an_included_role_nor_a_deleted_one() {
    let fixture = fixture_with_sky();
    let ada = fixture.browser("ada");
    for (name, includes) in [("owner", ""), ("editor", "owner")] {
        post(&ada, ROLES, &[("act", "new"), ("name", name), ("lines-includes", includes)]).await;
    }
    let form = ada.get(EDITOR).await;
    let original = form.field_value("original");
    let define = async |includes: &str| {
        let fields =
            [("act", "define"), ("name", "sky/editor"), ("original", original.as_str()), ("lines-includes", includes)];
        post(&ada, "/access/role", &fields).await
    };
    assert_eq!(define("").await.status, 303);
    assert!(define("sky/owner").await.contains_text("changed this meanwhile"));
    assert!(!ada.get(EDITOR).await.text.contains("sky/owner"));

    let prompt = post(&ada, "/access/role", &[("act", "delete"), ("name", "sky/editor")]).await;
    ada.submit_form_to(EDITOR, &prompt, "/access/role", &[]).await;
    assert_eq!(define("").await.status, 404);
}

#[tokio::test]
async fn client_administrator_picks_among_the_roles_of_one_client() {
    let fixture = fixture_with_sky();
    create_client(&fixture, "wiki", json!({}));
    let (ada, ben) = (fixture.browser("ada"), grant_to_ben(&fixture, Role::ClientAdministrator));
    for path in [ROLES, "/applications/wiki/roles"] {
        edit(&ada, path, &[("name", "editor")]).await;
    }
    let search = "/picker?kind=role&application=sky&search=EDI";
    let found = ben.get(search).await.text;
    assert!(found.contains("sky/editor") && !found.contains("wiki/editor"), "{found}");
    assert!(fixture.browser("mira").get(search).await.text.contains("No matches."));
}

#[tokio::test]
async fn role_audiences_are_picked() {
    let fixture = fixture_with_sky();
    create_client(&fixture, "wiki", json!({"client_name": "Team pages"}));
    let (ada, form) = (fixture.browser("ada"), "/applications/sky/change?part=access");
    let found = edit(&ada, form, &[("lines-role_audiences", "team"), ("kept", "find:lines-role_audiences:")]).await;
    assert!(found.text.contains("add:lines-role_audiences:wiki"));
    edit(&ada, form, &[("lines-role_audiences-picked", "wiki")]).await;
    assert_eq!(load_client(&fixture, "sky").role_audiences, ["wiki"]);
    assert!(ada.get("/applications/sky").await.contains_text("Team pages"));
}

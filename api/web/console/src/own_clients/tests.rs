//! Browser tests of the clients that have access to an account and of the clients that a user registered.

use woad_identity::clients::client::{ClientPatch, NewClient};
use woad_identity::{ClientId, UserId};

use super::PATH;
use super::create::PATH as NEW;
use crate::testing::{BEN, Browser, ConsoleFixture, MIRA, PageExt, TestResponse};

const SKY: [(&str, &str); 3] = [("name", "Sky viewer"), ("kind", "web"), ("lines-back", "https://sky.example/cb")];

fn owned_clients(fixture: &ConsoleFixture, user: UserId) -> Vec<ClientId> {
    fixture.read_as_system(|reader| reader.owned_clients(user))
}

/// Registers the client and returns the URL of its page.
async fn register_client(fixture: &ConsoleFixture, mira: &Browser<'_>) -> String {
    let created = mira.open_and_submit(NEW, &SKY).await;
    assert_eq!(created.status, 200, "{}", created.text);
    super::href(&owned_clients(fixture, MIRA)[0])
}

fn shown_secret(page: &TestResponse) -> Option<&str> {
    page.text.split_once("id=\"client-secret\">")?.1.split('<').next()
}

#[tokio::test]
async fn form_creates_one_client_and_shows_its_secret_once() {
    let fixture = ConsoleFixture::new();
    let mira = fixture.browser("mira");
    let form = mira.get(NEW).await;
    let created = mira.submit_form_to(NEW, &form, NEW, &SKY).await;
    assert!(
        created.contains_text("Sky viewer is ready") && shown_secret(&created).is_some_and(|secret| secret.len() > 40)
    );
    // Going back and submitting the form again creates no second client.
    let again = mira.submit_form_to(NEW, &form, NEW, &SKY).await;
    let page = mira.get(again.location()).await;
    assert!(page.contains_text("This application has already been created") && shown_secret(&page).is_none());
    assert_eq!(owned_clients(&fixture, MIRA).len(), 1);
    assert!(mira.get(PATH).await.contains_text("Sky viewer"));
    // Every link on the page works for the user who sees it.
    let page = mira.get(&super::href(&owned_clients(&fixture, MIRA)[0])).await;
    let elements = page.elements();
    let try_it =
        elements.iter().filter_map(|element| element.get("href")).find(|href| href.starts_with("/try")).unwrap();
    assert!(mira.get(try_it).await.contains_text("What Sky viewer learns when you sign in"));
    assert_eq!(fixture.browser("ben").get(&super::href(&owned_clients(&fixture, MIRA)[0])).await.status, 404);
}

#[tokio::test]
async fn client_id_is_the_name_with_a_random_suffix() {
    let fixture = ConsoleFixture::new();
    let mira = fixture.browser("mira");
    let uuid_prefix = "12345678-1234-4234-8234";
    for name in ["Sky viewer", "Sky viewer", uuid_prefix, "天文台"] {
        assert_eq!(mira.open_and_submit(NEW, &[("name", name), SKY[1], SKY[2]]).await.status, 200);
    }
    let ids = owned_clients(&fixture, MIRA);
    let count_readable = |slug: &str| {
        let suffixes = ids.iter().filter_map(|id| id.as_str().strip_prefix(slug)?.strip_prefix('-'));
        suffixes.filter(|suffix| suffix.len() == 10 && suffix.chars().all(|c| c.is_ascii_hexdigit())).count()
    };
    assert_eq!(["sky-viewer", uuid_prefix, "app"].map(count_readable), [2, 1, 1], "{ids:?}");
}

#[tokio::test]
async fn resubmitted_form_creates_nothing_after_its_name_is_changed_or_its_client_is_deleted() {
    let fixture = ConsoleFixture::new();
    let mira = fixture.browser("mira");
    let form = mira.get(NEW).await;
    mira.submit_form_to(NEW, &form, NEW, &SKY).await;
    let href = super::href(&owned_clients(&fixture, MIRA)[0]);
    let renamed = mira.submit_form_to(NEW, &form, NEW, &[("name", "Stars"), SKY[1], SKY[2]]).await;
    assert!(renamed.location().contains(&href) && owned_clients(&fixture, MIRA).len() == 1);

    let delete = format!("{href}/delete");
    let prompt = mira.submit_form_to(&href, &mira.get(&href).await, &delete, &[]).await;
    mira.submit_form_to(&delete, &prompt, &delete, &[]).await;
    let again = mira.submit_form_to(NEW, &form, NEW, &SKY).await;
    assert!(mira.get(again.location()).await.contains_text("which was deleted or has other owners now"));
    assert!(owned_clients(&fixture, MIRA).is_empty());
}

#[tokio::test]
async fn invalid_redirect_uri_is_reported_at_its_field() {
    let fixture = ConsoleFixture::new();
    let mira = fixture.browser("mira");
    let rejected =
        mira.open_and_submit(NEW, &[("name", "Sky"), ("kind", "web"), ("lines-back", "http://sky.example/cb")]).await;
    assert_eq!(rejected.status, 400);
    assert!(rejected.contains_text("“http://sky.example/cb” is not a valid redirect URI"));
    assert_eq!(rejected.field_value("name"), "Sky");
    let missing_uri_response = mira.open_and_submit(NEW, &[("name", "Sky"), ("kind", "web")]).await;
    assert!(missing_uri_response.contains_text("Enter at least one redirect URI."));
    assert!(mira.open_and_submit(NEW, &[("kind", "service")]).await.contains_text("Write a name"));
    assert!(owned_clients(&fixture, MIRA).is_empty());
}

/// The session ends while a form is being filled in.
#[tokio::test]
async fn form_input_is_restored_for_the_user_who_typed_it() {
    let fixture = ConsoleFixture::new();
    let mira = fixture.browser("mira");
    let form = mira.get(NEW).await;
    mira.jar.borrow_mut().clear();
    let preserved_form = mira.submit_form_to(NEW, &form, NEW, &SKY).await;
    assert_eq!(preserved_form.status, 403);
    let restored_form = fixture.browser("mira").submit_form_to(NEW, &preserved_form, NEW, &[]).await;
    assert_eq!((restored_form.status, restored_form.field_value("name")), (200, "Sky viewer".to_owned()));
    assert!(restored_form.contains_text("https://sky.example/cb"));
    assert_eq!(fixture.browser("ben").submit_form_to(NEW, &preserved_form, NEW, &[]).await.field_value("name"), "");
    assert!(
        owned_clients(&fixture, MIRA).is_empty() && owned_clients(&fixture, BEN).is_empty(),
        "nothing is saved yet"
    );
}

/// Guards against one saved form reverting another.
#[tokio::test]
async fn edit_preserves_concurrent_changes_and_can_be_undone() {
    let fixture = ConsoleFixture::new();
    let mira = fixture.browser("mira");
    let href = register_client(&fixture, &mira).await;
    let page = mira.get(&href).await;
    let scope = page.field_value("scope");
    let form_fields = |name, back| [("name", name), ("lines-back", back), ("scope", scope.as_str())];
    let redirect_uri = "https://sky.example/cb";
    let there = "https://sky.example/other";
    let renamed = mira.submit_form_to(&href, &page, &href, &form_fields("Stars", redirect_uri)).await;
    let moved = mira.submit_form_to(&href, &page, &href, &form_fields("Sky viewer", there)).await;
    assert!(mira.get(moved.location()).await.contains_text("Saved."));
    let now = mira.get(&href).await;
    assert!(now.field_value("name") == "Stars" && now.contains_text(there), "both changes are preserved");
    let conflict = mira.submit_form_to(&href, &page, &href, &form_fields("Clouds", there)).await;
    assert_eq!(conflict.status, 409);
    assert!(conflict.contains_text("Somebody else wrote “Stars” here meanwhile."));
    let replaced = mira.submit_form_to(&href, &conflict, &href, &form_fields("Clouds", there)).await;
    assert_eq!(mira.get(&href).await.field_value("name"), "Clouds");
    // Undoing the first change is no longer possible, and reports a conflict.
    let result_page = mira.get(renamed.location()).await;
    assert_eq!(mira.submit_form_to(&href, &result_page, &href, &[]).await.status, 409);
    let result_page = mira.get(replaced.location()).await;
    mira.submit_form_to(&href, &result_page, &href, &[]).await;
    assert_eq!(mira.get(&href).await.field_value("name"), "Stars");
}

/// Reloading a page does not repeat its action.
#[tokio::test]
async fn new_secret_is_generated_once_and_only_after_confirmation() {
    let fixture = ConsoleFixture::new();
    let mira = fixture.browser("mira");
    let href = register_client(&fixture, &mira).await;
    fixture.advance_time(std::time::Duration::from_secs(1));
    let renew = format!("{href}/secret");
    let prompt = mira.submit_form_to(&href, &mira.get(&href).await, &renew, &[]).await;
    assert!(prompt.contains_text("stops working immediately") && shown_secret(&prompt).is_none());
    let renewed = mira.submit_form_to(&renew, &prompt, &renew, &[]).await;
    assert!(shown_secret(&renewed).is_some());
    let again = mira.submit_form_to(&renew, &prompt, &renew, &[]).await;
    assert!(shown_secret(&again).is_none() && again.contains_text("A new secret for Sky viewer?"));
}

#[tokio::test]
async fn deleting_client_shows_its_number_of_users() {
    let fixture = ConsoleFixture::new();
    let mira = fixture.browser("mira");
    let href = register_client(&fixture, &mira).await;
    fixture.grant_profile_consent(BEN, &owned_clients(&fixture, MIRA)[0]);
    let delete = format!("{href}/delete");
    let prompt = mira.submit_form_to(&href, &mira.get(&href).await, &delete, &[]).await;
    assert!(prompt.contains_text("1 person uses it"));
    let not_found = mira.submit_form_to(&delete, &prompt, &delete, &[]).await;
    assert!(mira.get(not_found.location()).await.contains_text("Sky viewer is deleted."));
    let again = mira.submit_form_to(&delete, &prompt, &delete, &[]).await;
    assert!(mira.get(again.location()).await.contains_text("This application is deleted."));
    assert!(owned_clients(&fixture, MIRA).is_empty());
}

#[tokio::test]
async fn revoking_access_requires_confirmation_of_its_effects() {
    let fixture = ConsoleFixture::new();
    let id = ClientId::parse("maps").unwrap();
    let fields = ClientPatch {
        client_name: Some("Maps".into()),
        scope: Some("openid profile".into()),
        grant_types: Some(vec!["authorization_code".into()]),
        redirect_uris: Some(vec!["https://sky.example/cb".into()]),
        ..ClientPatch::default()
    };
    fixture.insert_client("vo", &NewClient { id: id.clone(), fields, dynamically_registered: false });
    let mira = fixture.browser("mira");
    assert!(mira.get(PATH).await.contains_text("No application can use your account"));
    fixture.grant_profile_consent(MIRA, &id);
    let page = mira.get(PATH).await;
    assert!(page.contains_text("1 application can use your account") && page.contains_text("Remove access of Maps"));
    let revoke_path = "/account/applications/withdraw";
    let prompt = mira.submit_form_to(PATH, &page, revoke_path, &[]).await;
    assert!(prompt.contains_text("has to ask you first"));
    for _ in 0..2 {
        let result = mira.submit_form_to(revoke_path, &prompt, revoke_path, &[]).await;
        assert!(mira.get(result.location()).await.contains_text("has no access to your account any more."));
    }
    assert!(mira.get(PATH).await.contains_text("No application can use your account"));
}

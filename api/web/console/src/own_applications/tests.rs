//! Browser tests of the clients that have access to an account and of the clients that a user registered.

use woad_identity::client::{ClientPatch, NewClient};
use woad_identity::{ClientId, UserId};

use super::PATH;
use super::create::PATH as NEW;
use crate::testing::{Answer, BEN, Browser, MIRA, Page, World};

const SKY: [(&str, &str); 3] = [("name", "Sky viewer"), ("kind", "web"), ("lines-back", "https://sky.example/cb")];

fn own(world: &World, person: UserId) -> Vec<ClientId> {
    world.seen(|seen| seen.clients_of(person))
}

/// Registers the client and returns the URL of its page.
async fn registered(world: &World, mira: &Browser<'_>) -> String {
    let made = mira.fill(NEW, &SKY).await;
    assert_eq!(made.status, 200, "{}", made.text);
    super::href(&own(world, MIRA)[0])
}

fn secret(page: &Answer) -> Option<&str> {
    page.text.split_once("id=\"client-secret\">")?.1.split('<').next()
}

#[tokio::test]
async fn a_form_makes_one_application_and_its_secret_is_shown_once() {
    let world = World::new();
    let mira = world.browser("mira");
    let form = mira.get(NEW).await;
    let made = mira.answer_to(NEW, &form, NEW, &SKY).await;
    assert!(made.says("Sky viewer is ready") && secret(&made).is_some_and(|secret| secret.len() > 40));
    // Going back and submitting the form again creates no second client.
    let again = mira.answer_to(NEW, &form, NEW, &SKY).await;
    let page = mira.get(again.location()).await;
    assert!(page.says("This application was made already") && secret(&page).is_none());
    assert_eq!(own(&world, MIRA).len(), 1);
    assert!(mira.get(PATH).await.says("Sky viewer"));
    // Every link on the page works for the user who sees it.
    let page = mira.get(&super::href(&own(&world, MIRA)[0])).await;
    let elements = page.page();
    let try_it =
        elements.iter().filter_map(|element| element.get("href")).find(|href| href.starts_with("/try")).unwrap();
    assert!(mira.get(try_it).await.says("What Sky viewer learns when you sign in"));
    assert_eq!(world.browser("ben").get(&super::href(&own(&world, MIRA)[0])).await.status, 404);
}

#[tokio::test]
async fn a_wrong_address_is_named_beside_its_field() {
    let world = World::new();
    let mira = world.browser("mira");
    let refused = mira.fill(NEW, &[("name", "Sky"), ("kind", "web"), ("lines-back", "http://sky.example/cb")]).await;
    assert_eq!(refused.status, 400);
    assert!(refused.says("People can't be sent to “http://sky.example/cb”"));
    assert_eq!(refused.field("name"), "Sky");
    let without = mira.fill(NEW, &[("name", "Sky"), ("kind", "web")]).await;
    assert!(without.says("Write the address to which people return."));
    assert!(mira.fill(NEW, &[("kind", "service")]).await.says("Write a name"));
    assert!(own(&world, MIRA).is_empty());
}

/// The session ends while a form is being filled in.
#[tokio::test]
async fn what_was_typed_comes_back_to_whoever_typed_it() {
    let world = World::new();
    let mira = world.browser("mira");
    let form = mira.get(NEW).await;
    mira.jar.borrow_mut().clear();
    let kept = mira.answer_to(NEW, &form, NEW, &SKY).await;
    assert_eq!(kept.status, 403);
    let back = world.browser("mira").answer_to(NEW, &kept, NEW, &[]).await;
    assert_eq!((back.status, back.field("name")), (200, "Sky viewer".to_owned()));
    assert!(back.says("https://sky.example/cb"));
    assert_eq!(world.browser("ben").answer_to(NEW, &kept, NEW, &[]).await.field("name"), "");
    assert!(own(&world, MIRA).is_empty() && own(&world, BEN).is_empty(), "nothing is saved yet");
}

/// Guards against one saved form reverting another.
#[tokio::test]
async fn a_change_undoes_no_other_and_can_be_taken_back() {
    let world = World::new();
    let mira = world.browser("mira");
    let href = registered(&world, &mira).await;
    let page = mira.get(&href).await;
    let scope = page.field("scope");
    let typed = |name, back| [("name", name), ("lines-back", back), ("scope", scope.as_str())];
    let (here, there) = ("https://sky.example/cb", "https://sky.example/other");
    let renamed = mira.answer_to(&href, &page, &href, &typed("Stars", here)).await;
    let moved = mira.answer_to(&href, &page, &href, &typed("Sky viewer", there)).await;
    assert!(mira.get(moved.location()).await.says("Saved."));
    let now = mira.get(&href).await;
    assert!(now.field("name") == "Stars" && now.says(there), "both stay");
    let clash = mira.answer_to(&href, &page, &href, &typed("Clouds", there)).await;
    assert_eq!(clash.status, 409);
    assert!(clash.says("Somebody else wrote “Stars” here meanwhile."));
    let replaced = mira.answer_to(&href, &clash, &href, &typed("Clouds", there)).await;
    assert_eq!(mira.get(&href).await.field("name"), "Clouds");
    // Undoing the first change is no longer possible, and reports a conflict.
    let told = mira.get(renamed.location()).await;
    assert_eq!(mira.answer_to(&href, &told, &href, &[]).await.status, 409);
    let told = mira.get(replaced.location()).await;
    mira.answer_to(&href, &told, &href, &[]).await;
    assert_eq!(mira.get(&href).await.field("name"), "Stars");
}

/// Reloading a page does not repeat its action.
#[tokio::test]
async fn a_new_secret_is_made_once_and_for_whoever_agrees() {
    let world = World::new();
    let mira = world.browser("mira");
    let href = registered(&world, &mira).await;
    world.pass(std::time::Duration::from_secs(1));
    let renew = format!("{href}/secret");
    let question = mira.answer_to(&href, &mira.get(&href).await, &renew, &[]).await;
    assert!(question.says("ceases to work at once") && secret(&question).is_none());
    let renewed = mira.answer_to(&renew, &question, &renew, &[]).await;
    assert!(secret(&renewed).is_some());
    let again = mira.answer_to(&renew, &question, &renew, &[]).await;
    assert!(secret(&again).is_none() && again.says("A new secret for Sky viewer?"));
}

#[tokio::test]
async fn whoever_deletes_an_application_knows_who_uses_it() {
    let world = World::new();
    let mira = world.browser("mira");
    let href = registered(&world, &mira).await;
    world.allow_profile(BEN, &own(&world, MIRA)[0]);
    let delete = format!("{href}/delete");
    let question = mira.answer_to(&href, &mira.get(&href).await, &delete, &[]).await;
    assert!(question.says("1 person uses it"));
    let gone = mira.answer_to(&delete, &question, &delete, &[]).await;
    assert!(mira.get(gone.location()).await.says("Sky viewer is deleted."));
    let again = mira.answer_to(&delete, &question, &delete, &[]).await;
    assert!(mira.get(again.location()).await.says("This application is deleted."));
    assert!(own(&world, MIRA).is_empty());
}

#[tokio::test]
async fn access_is_withdrawn_by_whoever_knows_what_follows() {
    let world = World::new();
    let id = ClientId::parse("maps").unwrap();
    let fields = ClientPatch {
        client_name: Some("Maps".into()),
        scope: Some("openid profile".into()),
        grant_types: Some(vec!["authorization_code".into()]),
        redirect_uris: Some(vec!["https://sky.example/cb".into()]),
        ..ClientPatch::default()
    };
    world.client("vo", &NewClient { id: id.clone(), fields, dynamically_registered: false });
    let mira = world.browser("mira");
    assert!(mira.get(PATH).await.says("No application can use your account"));
    world.allow_profile(MIRA, &id);
    let page = mira.get(PATH).await;
    assert!(page.says("1 application can use your account") && page.says("Withdraw access of Maps"));
    let withdraw = "/account/applications/withdraw";
    let question = mira.answer_to(PATH, &page, withdraw, &[]).await;
    assert!(question.says("has to ask you first"));
    for _ in 0..2 {
        let done = mira.answer_to(withdraw, &question, withdraw, &[]).await;
        assert!(mira.get(done.location()).await.says("has no access to your account any more."));
    }
    assert!(mira.get(PATH).await.says("No application can use your account"));
}

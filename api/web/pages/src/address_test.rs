//! HTTP-level tests of users changing their email address.

use std::time::Duration;

use woad_identity::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::{Caller, UserId};

use crate::testing::{Browser, PASSWORD, Page, World, mails, vo};

const NEW: &str = "alice@new.example";

fn world(fields: &str) -> World {
    let world = World::new();
    let settings = SettingsPatch {
        mail_language: Some("en".into()),
        editable_fields: Some(fields.into()),
        ..SettingsPatch::default()
    };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    world
}

fn address(world: &World) -> String {
    world.seen(|seen| seen.user(UserId([1; 16]))).unwrap().row.emails[0].value.clone()
}

/// Requests a change to this email address, and returns the path of the link that was sent to it.
async fn ask(world: &World, browser: &Browser<'_>, email: &str) -> String {
    let asked = browser.fill("/account/email", &[("email", email)]).await;
    let page = browser.get(asked.location()).await;
    assert!(page.says(&format!("A link is on its way to {email}.")), "{}", page.text);
    let (to, text) = mails(world).pop().unwrap();
    assert_eq!(to, email);
    text.lines().find_map(|line| line.strip_prefix("https://iam.example.org")).unwrap().to_owned()
}

#[tokio::test]
async fn a_new_address_counts_once_the_button_behind_the_link_was_pressed() {
    let world = world("");
    let alice = world.signed_in("alice").await;
    assert!(alice.get("/account").await.text.contains("href=\"/account/email\""));
    let link = ask(&world, &alice, NEW).await;
    // The email is read on a phone, where no user is signed in yet.
    let phone = world.browser();
    let login = phone.get(&link).await.location().to_owned();
    assert_eq!(phone.sign_in(&login, "alice", PASSWORD).await.location(), link);
    let page = phone.get(&link).await;
    assert!(page.says("Use this e-mail address?") && page.says(NEW) && page.says("alice@example.org"), "{}", page.text);
    assert_eq!(address(&world), "alice@example.org", "opening the link changes nothing");
    let done = phone.answer(&link, &page, &[]).await;
    assert!(phone.get(done.location()).await.says("Your e-mail address is alice@new.example now."));
    assert_eq!(address(&world), NEW);
    let told: Vec<_> = mails(&world).into_iter().filter(|(to, _)| to == "alice@example.org").collect();
    assert!(told.len() == 1 && !told[0].1.contains(NEW), "the old address is told, but not the new one: {told:?}");
    assert_eq!(phone.get(&link).await.status, 410, "it works once");
}

#[tokio::test]
async fn a_link_serves_nobody_else_and_tells_nobody_whose_an_address_is() {
    let world = world("");
    let (alice, bob) = (world.signed_in("alice").await, world.signed_in("bob").await);
    let link = ask(&world, &alice, "bob@example.org").await;
    let elsewhere = bob.get(&link).await;
    assert!(bob.get(elsewhere.location()).await.says("The link is for another account."));
    let taken = alice.fill(&link, &[]).await;
    assert!(alice.get(taken.location()).await.says("Another account here has this e-mail address"));
    assert_eq!(address(&world), "alice@example.org");
}

#[tokio::test]
async fn a_browser_that_was_left_open_is_not_enough_to_change_the_address() {
    let world = world("");
    let alice = world.signed_in("alice").await;
    world.pass(Duration::from_secs(15 * 60 + 1));
    let login = alice.get("/account/email").await.location().to_owned();
    assert!(alice.get(&login).await.says("Please sign in again"));
    assert_eq!(alice.sign_in(&login, "alice", PASSWORD).await.location(), "/account/email");
    let wrong = alice.fill("/account/email", &[("email", "alice")]).await;
    assert!(wrong.status == 400 && wrong.says("This is not an e-mail address.") && wrong.field("email") == "alice");
}

#[tokio::test]
async fn where_the_organisation_knows_the_addresses_nobody_is_offered_to_change_theirs() {
    let world = world("name");
    let alice = world.signed_in("alice").await;
    assert!(!alice.get("/account").await.text.contains("/account/email"));
    assert_eq!(alice.get("/account/email").await.status, 403);
}

//! Browser-level tests of password reset by email.

use woad_identity::Caller;
use woad_identity::outbox::{self, Content, Kind, State};
use woad_identity::realm::{self, RealmPatch, SettingsPatch};

use crate::register_test::{self, MIRA, boxes, slowly};
use crate::testing::{PASSWORD, Page, World, vo};

const NEW: &str = "a longer one of 2 words";

fn world() -> World {
    let world = World::new();
    let settings = SettingsPatch { mail_language: Some("en".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    world
}

/// Returns the paths of the links in the queued emails.
fn links(world: &World) -> Vec<String> {
    let read = world.memory.look(|view| {
        let found = outbox::list(view, Kind::Mail, &[State::Waiting], 99, &Caller::system())?;
        found.iter().map(|mail| outbox::show(view, &mail.key, &Caller::system())).collect::<Result<Vec<_>, _>>()
    });
    let link = |content| {
        let Content::Mail(mail) = content else { return None };
        Some(mail.text.lines().find_map(|line| line.strip_prefix("https://iam.example.org"))?.to_owned())
    };
    read.unwrap().into_iter().flatten().filter_map(|shown| shown.content).filter_map(link).collect()
}

#[tokio::test]
async fn whoever_forgot_their_password_gets_a_link_by_mail() {
    let world = world();
    let browser = world.browser();
    let page = browser.fill("/login", &[("username", "alice"), ("password", "wrong")]).await;
    let link = page
        .page()
        .into_iter()
        .find_map(|link| link.get("href").filter(|at| at.starts_with("/forgotten")).map(str::to_owned));
    let link = link.unwrap();
    assert_eq!(browser.get(&link).await.field("username"), "alice");
    let sent = browser.fill(&link, &[("username", " Alice ")]).await;
    assert_eq!((sent.status, sent.location()), (303, "/forgotten?done=sent"));
    assert!(browser.get(sent.location()).await.says("Look into your mailbox"));
    let [link] = links(&world).try_into().unwrap();
    let set = world.browser().fill(&link, &[("password", NEW), ("again", NEW)]).await;
    assert_eq!(set.status, 303, "{}", set.text);
    assert_eq!(world.browser().sign_in("/login", "alice", PASSWORD).await.status, 403);
    assert_eq!(world.browser().sign_in("/login", "alice", NEW).await.status, 303);
    let gone = world.browser().get(&link).await;
    assert!(gone.says("Get a new link") && gone.text.contains("href=\"/forgotten\""), "{}", gone.text);
}

/// An attacker registers with another user's email address and a password of their own. The address's owner confirms in
/// another browser, and the request is approved.
#[tokio::test]
async fn a_password_from_before_the_address_was_proved_opens_nothing() {
    let world = register_test::world(SettingsPatch::default());
    let (stranger, owner, alice) = (world.browser(), world.browser(), world.signed_in("alice").await);
    let fields = [&MIRA[..], &[("password", PASSWORD), ("again", PASSWORD)]].concat();
    assert_eq!(slowly(&world, &stranger, "/register", &fields).await.location(), "/register?done=sent");
    owner.fill(&register_test::link(&world), &[]).await;
    let page = alice.get("/requests").await;
    let (csrf, boxes) = (page.field("csrf"), boxes(&page));
    let approved = alice.post("/requests", &[("csrf", &csrf), ("act", "approve"), (&boxes[0], "true")]).await;
    assert!(alice.get(approved.location()).await.says("Mira Vogt</bdi> has an account."));
    assert!(stranger.get("/account").await.location().starts_with("/login"));
    assert_eq!(stranger.sign_in("/login", "mvogt", PASSWORD).await.status, 403);

    owner.fill(&register_test::link(&world), &[("password", NEW), ("again", NEW)]).await;
    assert_eq!(stranger.sign_in("/login", "mvogt", PASSWORD).await.status, 403);
    assert_eq!(owner.sign_in("/login", "mvogt", NEW).await.status, 303);
}

#[tokio::test]
async fn the_answer_is_the_same_for_unknown_names() {
    let world = world();
    for name in ["nobody", "nobody@example.org", "<b>", "bob"] {
        let sent = world.browser().fill("/forgotten", &[("username", name)]).await;
        assert_eq!((sent.status, sent.location()), (303, "/forgotten?done=sent"), "{name}");
    }
    assert_eq!(links(&world).len(), 1);
    let empty = world.browser().fill("/forgotten", &[("username", " ")]).await;
    assert_eq!(empty.status, 400);
    assert!(empty.says("Enter your user name"));
    let forged = world.browser().post("/forgotten", &[("username", "bob")]).await;
    assert_eq!(forged.status, 403);
    assert!(forged.says("Please send it once more") && links(&world).len() == 1);
}

#[tokio::test]
async fn a_realm_that_sends_no_mails_has_no_such_page() {
    let world = World::new();
    assert_eq!(world.browser().get("/forgotten").await.status, 404);
    assert!(!world.browser().get("/login").await.text.contains("/forgotten"));
}

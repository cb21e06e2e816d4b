//! HTTP-level tests of invitations.

use std::time::Duration;

use woad_identity::group::{self, NewGroup};
use woad_identity::realm::SettingsPatch;
use woad_identity::{Caller, GroupId, UserId};

use crate::register_test::{boxes, link, slowly, world};
use crate::testing::{Browser, PASSWORD, Page, World, mails, vo};

const TEAM: GroupId = GroupId([0xb1; 16]);
const BERT: [(&str, &str); 4] =
    [("given_name", "Bert"), ("family_name", "Lund"), ("email", "bert@lab.example"), ("username", "blund")];

fn with_team() -> World {
    let world = world(SettingsPatch { registration: Some("off".into()), ..SettingsPatch::default() });
    let new = NewGroup { id: TEAM, name: "team".into(), ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    world
}

/// Invites an email address to the team, and returns the path of the emailed link.
async fn invite(world: &World, by: &Browser<'_>, email: &str) -> String {
    let page = by.get("/requests/invitations").await;
    let once = page.field("once");
    let csrf = page.field("csrf");
    let fields = [("csrf", csrf.as_str()), ("once", &once), ("act", "invite"), ("email", email), ("groups", "team")];
    let before = mails(world).len();
    for _ in 0..2 {
        let done = by.post("/requests/invitations", &fields).await;
        assert_eq!(done.location(), "/requests/invitations?done=invited", "{}", done.text);
    }
    assert_eq!(mails(world).len(), before + 1, "sent twice, the form invites once");
    link(world)
}

fn groups(world: &World, name: &str) -> Vec<String> {
    let id = world.seen(|seen| seen.user_by_name(name)).expect("an account").key.1;
    world.seen(|seen| seen.groups_of(id)).into_iter().map(|group| group.full_name).collect()
}

#[tokio::test]
async fn an_administrator_who_opens_an_invitation_stays_who_they_are() {
    let world = with_team();
    let alice = world.signed_in("alice").await;
    let path = invite(&world, &alice, "bert@lab.example").await;
    let before = world.seen(|seen| seen.user(UserId([1; 16]))).unwrap().row;
    let page = alice.get(&path).await;
    assert!(
        page.says("Join as <bdi dir=\"auto\">alice</bdi>")
            && page.says("Signed in as")
            && !page.text.contains("given_name"),
        "{}",
        page.text
    );
    // "Not you?" signs out and returns to the invitation.
    let (csrf, back) = (page.field("csrf"), page.field("continue"));
    assert_eq!(alice.post("/logout", &[("csrf", &csrf), ("continue", &back)]).await.location(), path);
    let form = alice.get(&path).await;
    assert_eq!(form.field("email"), "bert@lab.example");
    let joined = slowly(&world, &alice, &path, &BERT).await;
    assert!(joined.location().starts_with("/link/"), "{}", joined.text);
    let chosen = alice.fill(joined.location(), &[("password", PASSWORD), ("again", PASSWORD)]).await;
    assert_eq!(chosen.location(), "/login?done=password&login_hint=blund");
    assert_eq!(groups(&world, "blund"), ["team"]);
    assert_eq!(world.seen(|seen| seen.user(UserId([1; 16]))).unwrap().row, before);
    assert_eq!(alice.get(&path).await.status, 410, "it is used up");
}

#[tokio::test]
async fn whoever_applies_with_another_address_waits_for_the_inviters_yes() {
    let world = with_team();
    let alice = world.signed_in("alice").await;
    let path = invite(&world, &alice, "bert@lab.example").await;
    let fields: Vec<_> =
        BERT.into_iter().map(|(name, value)| (name, if name == "email" { "eve@lab.example" } else { value })).collect();
    let browser = world.browser();
    assert_eq!(slowly(&world, &browser, &path, &fields).await.location(), "/register?done=sent");
    browser.fill(&link(&world), &[]).await;
    assert!(world.seen(|seen| seen.user_by_name("blund")).is_none());
    let page = alice.get("/requests").await;
    assert!(page.says("bert@lab.example") && page.says("eve@lab.example"), "{}", page.text);
    let (csrf, chosen) = (page.field("csrf"), boxes(&page));
    alice.post("/requests", &[("csrf", &csrf), ("act", "approve"), (&chosen[0], "true")]).await;
    assert_eq!(groups(&world, "blund"), ["team"]);
}

#[tokio::test]
async fn a_member_with_another_address_asks_and_the_inviter_allows() {
    let world = with_team();
    let alice = world.signed_in("alice").await;
    let path = invite(&world, &alice, "bert@lab.example").await;
    let stranger = world.browser();
    let page = stranger.get(&path).await;
    let login =
        page.page().into_iter().find_map(|one| one.get("href").filter(|to| to.contains("continue")).map(str::to_owned));
    assert_eq!(stranger.sign_in(&login.unwrap(), "bob", PASSWORD).await.location(), path, "back to the invitation");
    let page = stranger.get(&path).await;
    assert!(page.says("is asked first"));
    let csrf = page.field("csrf");
    assert_eq!(stranger.post(&path, &[("csrf", &csrf), ("accept", "true")]).await.location(), path);
    assert!(stranger.get(&path).await.says("You will get an email."));
    assert!(groups(&world, "bob").is_empty());
    assert!(alice.get("/requests").await.says("Invitations (1)"));
    let page = alice.get("/requests/invitations").await;
    let (csrf, id) = (page.field("csrf"), page.field("invitation"));
    let allowed = alice.post("/requests/invitations", &[("csrf", &csrf), ("act", "allow"), ("invitation", &id)]).await;
    assert!(alice.get(allowed.location()).await.says("They have joined"));
    assert_eq!(groups(&world, "bob"), ["team"]);
}

#[tokio::test]
async fn invitations_are_sent_again_and_withdrawn() {
    let world = with_team();
    let alice = world.signed_in("alice").await;
    let first = invite(&world, &alice, "bert@lab.example").await;
    let page = alice.get("/requests/invitations").await;
    assert!(page.says("Nobody is invited") || page.says("bert@lab.example"));
    let (csrf, id) = (page.field("csrf"), page.field("invitation"));
    world.pass(Duration::from_secs(1));
    for (act, done) in [("again", "again"), ("withdraw", "withdrawn"), ("withdraw", "")] {
        let answer = alice.post("/requests/invitations", &[("csrf", &csrf), ("act", act), ("invitation", &id)]).await;
        let there = format!("/requests/invitations?done={done}");
        assert_eq!(answer.location(), if done.is_empty() { "" } else { &there }, "{act}");
        assert_eq!(world.browser().get(&first).await.status, 410);
    }
    let bob = world.signed_in("bob").await.get("/requests/invitations").await;
    assert!(bob.says("You may invite nobody") && !bob.text.contains("bert@lab.example"));
}

//! HTTP-level tests of deciding registration requests.

use std::time::Duration;

use woad_identity::group::{self, NewGroup};
use woad_identity::realm::SettingsPatch;
use woad_identity::user::{self, Authority};
use woad_identity::{Caller, GroupId, UserId, outbox};

use crate::register_test::{boxes, link, slowly, world};
use crate::testing::{PASSWORD, Page, World, mails, vo};

async fn apply(world: &World, name: &str) {
    let (email, user) = (format!("{name}@lab.example"), name.to_lowercase());
    let fields =
        [("given_name", name), ("family_name", "Lund"), ("email", &email), ("username", &user), ("notes", "Hello <b>")];
    let sent = slowly(world, &world.browser(), "/register", &fields).await;
    assert_eq!(sent.location(), "/register?done=sent", "{}", sent.text);
}

#[tokio::test]
async fn many_are_decided_at_once_each_with_its_outcome_and_nothing_twice() {
    let world = world(SettingsPatch::default());
    for name in ["Ann", "Ben", "Cem", "Dan", "Eve"] {
        apply(&world, name).await;
    }
    let alice = world.signed_in("alice").await;
    let page = alice.get("/requests").await;
    assert!(page.says("5 people ask for an account.") && page.says("Hello <b>"));
    let (csrf, chosen) = (page.field("csrf"), boxes(&page));
    // Another approver rejects one of them in the meantime.
    world.decided(|tx| {
        user::set_authority(tx, &vo(), UserId([2; 16]), Authority::Administrator, true, &Caller::system())
    });
    let bob = world.signed_in("bob").await;
    let other = bob.get("/requests").await.field("csrf");
    bob.post("/requests", &[("csrf", &other), ("act", "refuse"), ("reason", "No\r\nplace"), (&chosen[0], "true")])
        .await;
    let mut fields = vec![("csrf", csrf.as_str()), ("act", "approve")];
    fields.extend(chosen.iter().map(|name| (name.as_str(), "true")));
    let mut seen = Vec::new();
    for _ in 0..2 {
        let done = alice.post("/requests", &fields).await;
        let page = alice.get(done.location()).await;
        assert!(
            page.says("Ann Lund</bdi> was refused by <bdi dir=\"auto\">bob <b></bdi>.")
                && page.says("Ben Lund</bdi> has an account."),
            "{}",
            page.text
        );
        assert_eq!(page.text.matches("has an account.").count(), 4);
        seen.push(mails(&world).len());
    }
    assert_eq!(seen[0], seen[1], "nobody gets a second mail");
    assert!(alice.get("/requests").await.says("Nobody waits for your decision."));
}

#[tokio::test]
async fn a_registration_that_has_ended_keeps_back_none_of_those_chosen_with_it() {
    let (team, system) = (GroupId([0xb1; 16]), Caller::system());
    let world = world(SettingsPatch { registration_groups: Some("team".into()), ..SettingsPatch::default() });
    let new = NewGroup { id: team, name: "team".into(), ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &vo(), &new, &system));
    world.decided(|tx| group::add_manager(tx, &vo(), team, UserId([2; 16]), &system));
    let team = team.to_string();
    for (name, user) in [("Ben", "ben"), ("Ann", "ann"), ("Ann", "ann.lund")] {
        let email = format!("{name}@lab.example");
        let who = [("given_name", name), ("family_name", "Lund"), ("email", &email), ("username", user)];
        let fields = [&who[..], &[("notes", "Hello"), ("group", &team)]].concat();
        let sent = slowly(&world, &world.browser(), "/register", &fields).await;
        assert_eq!(sent.location(), "/register?done=sent", "{}", sent.text);
    }
    let bob = world.signed_in("bob").await;
    let page = bob.get("/requests").await;
    let (csrf, chosen) = (page.field("csrf"), boxes(&page));
    // Ann confirms one of her two registration requests, which cancels the other.
    world.browser().fill(&link(&world), &[]).await;
    let mut fields = vec![("csrf", csrf.as_str()), ("act", "approve")];
    fields.extend(chosen.iter().map(|name| (name.as_str(), "true")));
    let done = bob.post("/requests", &fields).await;
    let page = bob.get(done.location()).await;
    assert!(page.says("This has changed meanwhile") && page.says("Ben Lund</bdi> has an account."), "{}", page.text);
    assert!(page.says("Ann Lund</bdi> has an account.") && page.says("Nobody waits for your decision."));
}

#[tokio::test]
async fn nothing_chosen_nothing_happens() {
    let world = world(SettingsPatch::default());
    apply(&world, "Ann").await;
    let alice = world.signed_in("alice").await;
    let csrf = alice.get("/requests").await.field("csrf");
    let answer = alice.post("/requests", &[("csrf", &csrf), ("act", "approve")]).await;
    assert!(answer.status == 400 && answer.says("You have chosen nobody") && answer.says("Ann Lund"));
}

#[tokio::test]
async fn whoever_is_not_signed_in_comes_back_and_members_see_nobody() {
    let world = world(SettingsPatch::default());
    apply(&world, "Ann").await;
    let browser = world.browser();
    for path in ["/requests", "/requests/invitations", "/requests?search=ann"] {
        let login = browser.get(path).await.location().to_owned();
        assert_eq!(browser.sign_in(&login, "bob", PASSWORD).await.location(), path);
        assert!(!browser.get(path).await.says("Ann Lund"));
        browser.jar.borrow_mut().clear();
    }
    let alice = world.signed_in("alice").await;
    let one = format!("/requests/{}", boxes(&alice.get("/requests").await)[0].trim_start_matches("request-"));
    assert!(alice.get(&one).await.says("Ann@lab.example"));
    assert_eq!(world.signed_in("bob").await.get(&one).await.status, 404);
}

#[tokio::test]
async fn a_mail_that_did_not_arrive_is_shown_and_goes_to_the_right_address() {
    let world = world(SettingsPatch::default());
    apply(&world, "Ann").await;
    let first = link(&world);
    let by = outbox::Sender { node: 1, process: 1 };
    let waiting = world
        .memory
        .look(|view| outbox::list(view, outbox::Kind::Mail, &[outbox::State::Waiting], 9, &Caller::system()));
    let at = waiting.unwrap().remove(0).key;
    let refused = outbox::Outcome::Refused("550 no such mailbox".into());
    world.memory.run(|tx| outbox::end(tx, &at, &by, false, &refused)).unwrap();
    let alice = world.signed_in("alice").await;
    let page = alice.get("/requests").await;
    assert!(page.says("The mail did not arrive: 550 no such mailbox"), "{}", page.text);
    let one = format!("/requests/{}", boxes(&page)[0].trim_start_matches("request-"));
    let page = alice.get(&one).await;
    let (csrf, before) = (page.field("csrf"), page.field("before"));
    let again = |email| [("csrf", csrf.clone()), ("act", "again".into()), ("before", before.clone()), ("email", email)];
    for (email, status) in [("ann", 400), ("ann.lund@lab.example", 303)] {
        let fields = again(email.to_owned());
        let fields: Vec<(&str, &str)> = fields.iter().map(|(name, value)| (*name, value.as_str())).collect();
        assert_eq!(alice.post(&one, &fields).await.status, status, "{email}");
    }
    assert_eq!(mails(&world).last().unwrap().0, "ann.lund@lab.example");
    assert_eq!(world.browser().get(&first).await.status, 410, "the old link is dead");
    world.pass(Duration::from_secs(1));
    assert!(world.browser().get(&link(&world)).await.says("Is this you?"));
}

#[tokio::test]
async fn a_name_is_found_on_any_page() {
    let world = world(SettingsPatch::default());
    for number in 0..12 {
        apply(&world, &format!("N{number}")).await;
    }
    let alice = world.signed_in("alice").await;
    assert!(alice.get("/requests").await.text.contains("id=\"search\""));
    let found = alice.get("/requests?search=+n11").await;
    assert!(found.says("1 person who waits") && found.says("N11 Lund") && !found.says("N10 Lund"));
    assert!(alice.get("/requests?search=zzz").await.says("Nobody who waits has these words"));
}

//! HTTP-level tests of reading and signing the acceptable use policy.

use std::time::Duration;

use woad_identity::rules::{self, Renewal, RulesPatch};
use woad_identity::{Caller, UserId};

use crate::testing::{PASSWORD, Page, World, asks_to_sign_in, vo};

const ALICE: UserId = UserId([1; 16]);
const DAY: Duration = Duration::from_secs(86_400);

fn set(world: &World, renewal: Renewal) {
    let text = format!("Be <b>kind</b>.\nAlways.\n\n{renewal:?}");
    let patch = RulesPatch {
        url: Some("https://example.org/aup".into()),
        text: Some(text),
        validity_days: Some(365),
        renewal,
        ..RulesPatch::default()
    };
    world.decided(|tx| rules::set(tx, &vo(), &patch, &Caller::system()));
}

#[tokio::test]
async fn a_sign_in_leads_over_the_rules_to_the_application() {
    let world = World::new();
    set(&world, Renewal::AtOnce);
    let (browser, request) = (world.browser(), world.continuation("rp", &[]));
    let answer = browser.sign_in(&format!("/login?continue={request}"), "alice", PASSWORD).await;
    assert_eq!((answer.status, answer.location()), (303, "/login/rules"));
    assert!(asks_to_sign_in(&browser.get("/account").await), "she is not signed in");
    let page = browser.get("/login/rules").await;
    for words in ["Be <b>kind</b>.", "https://example.org/aup", "You sign as", "Then you go on."] {
        assert!(page.says(words), "{words}: {}", page.text);
    }
    let policy = page.headers["content-security-policy"].to_str().unwrap();
    assert!(!policy.contains("form-action"), "the answer leads to the application: {policy}");
    let answer = browser.answer("/login/rules", &page, &[]).await;
    assert_eq!((answer.status, answer.location()), (303, format!("/authorize?continue={request}").as_str()));
    assert!(browser.get("/account").await.says("Your signature counts until"));
    assert_eq!(world.browser().sign_in("/login", "alice", PASSWORD).await.location(), "/home");
}

/// One tab must not sign on behalf of a user who started a sign-in in another tab.
#[tokio::test]
async fn a_form_for_one_person_signs_for_nobody_else() {
    let world = World::new();
    set(&world, Renewal::AtOnce);
    let browser = world.browser();
    browser.sign_in("/login", "alice", PASSWORD).await;
    let for_alice = browser.get("/login/rules").await;
    browser.sign_in("/login", "bob", PASSWORD).await;
    let answer = browser.answer("/login/rules", &for_alice, &[]).await;
    assert_eq!(answer.status, 403);
    assert!(answer.says("bob"), "{}", answer.text);
    assert_eq!(world.browser().get("/login/rules").await.location(), "/login");
    assert_eq!(world.browser().post("/login/rules", &[("version", "1")]).await.status, 400);
}

#[tokio::test]
async fn somebody_who_is_signed_in_signs_and_goes_on() {
    let world = World::new();
    let browser = world.signed_in("alice").await;
    set(&world, Renewal::AtOnce);
    let request = world.continuation("rp", &[]);
    let asked = browser.get(&format!("/consent?continue={request}")).await;
    assert_eq!(asked.location(), format!("/rules?continue={request}"));
    let answer = browser.fill(asked.location(), &[]).await;
    assert_eq!(answer.location(), format!("/authorize?continue={request}"));
    assert_eq!(browser.get(&format!("/consent?continue={request}")).await.status, 200);
}

#[tokio::test]
async fn members_sign_again_before_their_signature_ends() {
    let world = World::new();
    let browser = world.signed_in("alice").await;
    assert_eq!(browser.get("/rules").await.status, 404, "there are none");
    set(&world, Renewal::Usual);
    let account = browser.get("/account").await;
    assert!(account.says("Please sign by"), "{}", account.text);
    assert_eq!(browser.fill("/rules", &[]).await.location(), "/account?done=rules");
    assert!(browser.get("/account?done=rules").await.says("You have signed the rules of use."));
    let ends = || {
        let terms = world.memory.look(|view| rules::get(view, &vo())).unwrap().unwrap().terms;
        terms.stop_ms(&world.seen(|seen| seen.user(ALICE)).unwrap().row).unwrap()
    };
    let before = ends();
    world.pass(300 * DAY);
    let browser = world.signed_in("alice").await;
    browser.fill("/iam/aup/sign", &[]).await;
    assert_eq!(ends(), before + 300 * 86_400_000);
}

#[tokio::test]
async fn nobody_signs_what_they_have_not_read() {
    let world = World::new();
    let browser = world.signed_in("alice").await;
    set(&world, Renewal::Usual);
    let page = browser.get("/rules").await;
    world.pass(Duration::from_secs(60));
    set(&world, Renewal::AtOnce);
    let answer = browser.answer("/rules", &page, &[]).await;
    assert_eq!(answer.status, 409);
    assert!(answer.says("The rules were changed while you were reading.") && answer.says("AtOnce"), "{}", answer.text);
    assert_eq!(browser.answer("/rules", &answer, &[]).await.status, 303);
}

#[tokio::test]
async fn anybody_reads_the_rules_and_signs_in_to_sign_them() {
    let world = World::new();
    set(&world, Renewal::Usual);
    let browser = world.browser();
    let page = browser.get("/rules").await;
    assert!(page.says("Be <b>kind</b>.") && !page.says("I have read"), "{}", page.text);
    let links: Vec<_> = page.page().into_iter().filter(|element| element.name == "a").collect();
    let login = links.iter().filter_map(|link| link.get("href")).find(|href| href.starts_with("/login")).unwrap();
    assert_eq!(browser.sign_in(login, "alice", PASSWORD).await.location(), "/rules");
    let german = browser.send("GET", "/rules", &[("accept-language", "de")], "").await;
    assert!(german.says("Ich habe die Regeln gelesen und unterschreibe sie"), "{}", german.text);
}

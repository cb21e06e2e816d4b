//! HTTP-level tests of user registration, from the form to the first sign-in.

use std::time::Duration;

use woad_identity::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::registration::RequestStatus;
use woad_identity::user::{self, Authority};
use woad_identity::{Caller, UserId};

use crate::testing::{Answer, Browser, PASSWORD, Page, World, mails, vo};

pub(crate) const MIRA: [(&str, &str); 5] = [
    ("given_name", "Mira"),
    ("family_name", "Vogt"),
    ("email", "mira@example.org"),
    ("username", "mvogt"),
    ("notes", "I work on pulsars.\r\nInes Falk knows me."),
];

/// Creates a realm in which registrations need approval; `alice` is its administrator.
pub(crate) fn world(settings: SettingsPatch) -> World {
    let world = World::new();
    let registration = settings.registration.clone().or_else(|| Some("approval".into()));
    let patch = RealmPatch { settings: SettingsPatch { registration, ..settings }, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    world.decided(|tx| {
        user::set_authority(tx, &vo(), UserId([1; 16]), Authority::Administrator, true, &Caller::system())
    });
    world
}

/// Fills in a form at human speed.
pub(crate) async fn slowly(world: &World, browser: &Browser<'_>, path: &str, fields: &[(&str, &str)]) -> Answer {
    let page = browser.get(path).await;
    assert_eq!(page.status, 200, "{}", page.text);
    world.pass(Duration::from_secs(20));
    browser.answer(path, &page, fields).await
}

/// Returns the path of the link in the newest email.
pub(crate) fn link(world: &World) -> String {
    let (_, text) = mails(world).pop().expect("a mail");
    let line = text.lines().find_map(|line| line.strip_prefix("https://iam.example.org/")).expect("a link");
    format!("/{line}")
}

fn requests(world: &World, status: RequestStatus) -> usize {
    world.memory.look(|view| woad_identity::registration::list(view, &vo(), status)).unwrap().len()
}

#[tokio::test]
async fn somebody_applies_confirms_is_approved_and_signs_in() {
    let world = world(SettingsPatch::default());
    let browser = world.browser();
    assert!(browser.get("/login").await.text.contains("href=\"/register\""));
    let sent = slowly(&world, &browser, "/register", &MIRA).await;
    assert_eq!(sent.location(), "/register?done=sent", "{}", sent.text);
    assert!(browser.get(sent.location()).await.says("Now look into your mailbox"));

    let path = link(&world);
    assert_eq!(browser.fill(&path, &[]).await.location(), path);
    assert!(browser.get(&path).await.says("Your address is confirmed"));

    let alice = world.signed_in("alice").await;
    let requests = alice.get("/requests").await;
    assert!(requests.says("1 person asks for an account.") && requests.says("Registrations (1)"));
    let page = alice.get("/requests").await;
    assert!(page.says("Mira Vogt") && page.says("Ines Falk knows me."), "{}", page.text);
    let (csrf, boxes) = (page.field("csrf"), boxes(&page));
    let approved = alice.post("/requests", &[("csrf", &csrf), ("act", "approve"), (&boxes[0], "true")]).await;
    assert!(alice.get(approved.location()).await.says("Mira Vogt</bdi> has an account."));

    assert!(browser.get(&path).await.says("You have an account"));
    let chosen = browser.fill(&link(&world), &[("password", PASSWORD), ("again", PASSWORD)]).await;
    assert_eq!(chosen.location(), "/login?done=password&login_hint=mvogt");
    assert_eq!(browser.sign_in("/login", "mvogt", PASSWORD).await.location(), "/home");
}

#[tokio::test]
async fn opening_the_mailed_link_changes_nothing_and_a_day_later_another_browser_confirms_by_it() {
    let world = world(SettingsPatch::default());
    slowly(&world, &world.browser(), "/register", &MIRA).await;
    let (path, other) = (link(&world), world.browser());
    for _ in 0..3 {
        assert!(other.get(&path).await.says("Is this you?"));
    }
    world.pass(Duration::from_secs(86_400));
    assert_eq!(other.post(&path, &[]).await.status, 403, "only the page's own button confirms");
    assert_eq!(requests(&world, RequestStatus::New), 1);
    let page = other.get(&path).await;
    for _ in 0..2 {
        assert_eq!(other.answer(&path, &page, &[]).await.location(), path, "pressed twice, it does the same once");
    }
    assert_eq!(requests(&world, RequestStatus::Confirmed), 1);
}

/// Returns the names of the checkboxes that select registration requests.
pub(crate) fn boxes(page: &Answer) -> Vec<String> {
    let boxes = page.page().into_iter().filter(|element| element.get("type") == Some("checkbox"));
    boxes.filter_map(|one| one.get("name").map(str::to_owned)).filter(|name| name.starts_with("request-")).collect()
}

#[tokio::test]
async fn in_an_open_realm_the_mailed_link_leads_to_the_password() {
    let world = world(SettingsPatch { registration: Some("open".into()), ..SettingsPatch::default() });
    let browser = world.browser();
    slowly(&world, &browser, "/register", &MIRA).await;
    let path = link(&world);
    let done = browser.fill(&path, &[]).await;
    let page = browser.get(done.location()).await;
    assert!(page.says("Now choose your password."), "{}", page.text);
    let there = path.replace("/register/confirm/", "/link/");
    assert!(page.text.contains(&format!("href=\"{there}\"")));
    assert_eq!(browser.fill(&there, &[("password", PASSWORD), ("again", PASSWORD)]).await.status, 303);
}

#[tokio::test]
async fn nobody_learns_who_is_a_member() {
    let world = world(SettingsPatch { email_unique: Some(true), ..SettingsPatch::default() });
    let fields: Vec<_> = MIRA.into_iter().filter(|(name, _)| *name != "email").collect();
    let stranger = slowly(&world, &world.browser(), "/register", &MIRA).await;
    let taken = [&fields[..], &[("email", "Bob@example.org")]].concat();
    let member = slowly(&world, &world.browser(), "/register", &taken).await;
    assert_eq!((stranger.status, stranger.location()), (member.status, member.location()));
    assert_eq!(mails(&world).last().unwrap().0, "bob@example.org", "the mail tells them");
}

#[tokio::test]
async fn a_form_that_a_program_seems_to_have_filled_in_comes_back_once() {
    let world = world(SettingsPatch::default());
    for trapped in [true, false] {
        let browser = world.browser();
        let page = browser.get("/register").await;
        let trap = [("fax", "1")];
        let fields: Vec<_> = MIRA.into_iter().chain(trap.into_iter().filter(|_| trapped)).collect();
        if trapped {
            world.pass(Duration::from_secs(20));
        }
        let again = browser.answer("/register", &page, &fields).await;
        assert_eq!(again.status, 400);
        assert!(
            again.says("send it once more") && again.field("given_name") == "Mira" && again.field("fax").is_empty()
        );
        world.pass(Duration::from_secs(3));
        let sent = browser.answer("/register", &again, &MIRA).await;
        assert_eq!(sent.location(), "/register?done=sent", "{}", sent.text);
    }
}

#[tokio::test]
async fn what_is_missing_or_wrong_is_said_beside_its_field_and_the_rest_stays() {
    let settings = SettingsPatch {
        profile_fields: Some("affiliation=mandatory website=optional attribute:orcid=optional notes=hidden".into()),
        ..SettingsPatch::default()
    };
    let world = world(settings);
    let browser = world.browser();
    let form = browser.get("/register").await;
    assert!(form.says("Institute") && form.says("orcid") && !form.text.contains("id=\"notes\""));
    for (fields, at, words) in [
        (&[("email", "")][..], "email", "Please fill in “E-mail address”."),
        (&[("email", "mira"), ("affiliation", "MPI")], "email", "This is not an e-mail address."),
        (&[("affiliation", "  ")], "affiliation", "Please fill in “Institute”."),
        (&[("affiliation", "MPI"), ("website", "home")], "website", "This does not fit here."),
    ] {
        let rest = MIRA.into_iter().filter(|(name, _)| fields.iter().all(|(known, _)| known != name));
        let all: Vec<_> = rest.chain(fields.iter().copied()).collect();
        let answer = slowly(&world, &browser, "/register", &all).await;
        assert_eq!((answer.status, answer.field("family_name")), (400, "Vogt".to_owned()), "{fields:?}");
        let wrong = answer.page().into_iter().find(|element| element.get("aria-invalid").is_some()).unwrap();
        assert!(wrong.get("id") == Some(at) && answer.says(words), "{fields:?}: {}", answer.text);
    }
    assert!(mails(&world).is_empty());
}

#[tokio::test]
async fn where_nobody_can_apply_the_page_says_whom_to_ask() {
    let world = World::new();
    let browser = world.browser();
    assert!(!browser.get("/login").await.text.contains("/register"));
    let closed = browser.get("/register").await;
    assert_eq!(closed.status, 404);
    assert!(closed.says("ask an administrator of"), "{}", closed.text);
}

#[tokio::test]
async fn a_member_who_applies_again_keeps_one_account() {
    let world = world(SettingsPatch::default());
    let fields = [("given_name", "Bob"), ("family_name", "Lund"), ("email", "bl@lab.example"), ("username", "blund")];
    let browser = world.browser();
    slowly(&world, &browser, "/register", &[&fields[..], &[("notes", "Hello")]].concat()).await;
    let path = link(&world);
    browser.fill(&path, &[]).await;
    let alice = world.signed_in("alice").await;
    let page = alice.get("/requests").await;
    let one = format!("/requests/{}", boxes(&page)[0].trim_start_matches("request-"));
    let bob = UserId([2; 16]).to_string();
    let asked = alice.post(&one, &[("csrf", &page.field("csrf")), ("act", "ask"), ("member", &bob)]).await;
    assert!(alice.get(asked.location()).await.says("The question is on its way."), "{}", asked.text);

    let path = link(&world);
    let question = browser.get(&path).await;
    assert!(question.says("Are you a member already?") && !question.says("bob"), "{}", question.text);
    let login = question
        .page()
        .into_iter()
        .find_map(|one| one.get("href").filter(|to| to.contains("continue")).map(str::to_owned));
    assert_eq!(browser.sign_in(&login.unwrap(), "bob", PASSWORD).await.location(), path);
    let page = browser.get(&path).await;
    assert!(page.says("bl@lab.example"), "{}", page.text);
    world.pass(std::time::Duration::from_secs(16 * 60));
    let too_late = browser.post(&path, &[("csrf", &page.field("csrf")), ("mine", "true")]).await;
    assert_eq!(browser.sign_in(too_late.location(), "bob", PASSWORD).await.location(), path);
    let page = browser.get(&path).await;
    let merged = browser.post(&path, &[("csrf", &page.field("csrf")), ("mine", "true")]).await;
    assert_eq!(merged.location(), "/account?done=merged", "{}", merged.text);
    let bob = world.seen(|seen| seen.user(UserId([2; 16]))).unwrap().row;
    assert_eq!(bob.emails.last().unwrap().value, "bl@lab.example");
    assert!(world.seen(|seen| seen.user_by_name("blund")).is_none());
}

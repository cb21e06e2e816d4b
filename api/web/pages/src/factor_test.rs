//! Browser-level tests of second factors. A test's name begins with the ID of its case in `docs/second-factors.md`.

use std::time::Duration;

use raft_store_core::Read as _;
use woad_identity::client::ClientPatch;
use woad_identity::link::LinkKind;
use woad_identity::realm::{self, HostName, RealmPatch, SettingsPatch};
use woad_identity::user::{self, Email, Provenance, UserPatch};
use woad_identity::{Caller, UserId, factor};
use woad_test_authenticator::{Algorithm, App, Passkey};

use crate::testing::{Answer, Browser, PASSWORD, Page, World, mails, vo};

const ALICE: UserId = UserId([1; 16]);
const SHOW: &str = "/login/factor";
const NEW: &str = "/login/factor/new";
const ORIGIN: &str = "https://iam.example.org";

/// Advances the clock and returns the app's next code.
fn next(world: &World, app: &App) -> String {
    world.pass(Duration::from_secs(30));
    app.code_at(world.memory.look(|view| Ok(view.now().seconds())).unwrap())
}

fn settle(world: &World, settings: SettingsPatch) {
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
}

fn require_of_everybody(world: &World) {
    settle(world, SettingsPatch { second_factor_for: Some("everybody".into()), ..SettingsPatch::default() });
}

async fn page_for_new(browser: &Browser<'_>) -> Answer {
    assert_eq!(browser.get("/account/factors/add").await.location(), NEW);
    browser.get(NEW).await
}

/// Adds an authenticator app on the open page, and returns the app and the response.
async fn add_app(world: &World, browser: &Browser<'_>, page: &Answer) -> (App, Answer) {
    let app = App::of_page(&page.text).unwrap();
    let after = browser.answer(NEW, page, &[("code", &next(world, &app))]).await;
    (app, after)
}

/// Signs Alice in and sets her up with an authenticator app and recovery codes.
async fn with_app(world: &World) -> (Browser<'_>, App, Vec<String>) {
    let browser = world.signed_in("alice").await;
    let (app, after) = add_app(world, &browser, &page_for_new(&browser).await).await;
    after.page();
    (browser, app, App::recovery_codes(&after.text))
}

async fn by_passkey(browser: &Browser<'_>, path: &str, passkey: &mut Passkey, more: &[(&str, &str)]) -> Answer {
    let page = browser.get(path).await;
    let answer = passkey.answer(&page.text);
    let fields: Vec<_> =
        answer.iter().map(|(name, value)| (*name, value.as_str())).chain(more.iter().copied()).collect();
    browser.answer(path, &page, &fields).await
}

/// Returns a browser in which Alice has entered her password and has been redirected to `to`.
async fn after_password<'a>(world: &'a World, to: &str) -> Browser<'a> {
    let browser = world.browser();
    assert_eq!(browser.sign_in("/login", "alice", PASSWORD).await.location(), to);
    browser
}

async fn is_signed_in(browser: &Browser<'_>) -> bool {
    browser.get("/account").await.status == 200
}

#[tokio::test]
async fn an_app_is_added_asked_for_and_removed() {
    let world = World::new();
    let other = world.signed_in("alice").await;
    let (browser, app, codes) = with_app(&world).await;
    assert_eq!(codes.len(), 10);
    assert!(browser.get("/account").await.says("10 recovery codes are left."));
    assert!(!is_signed_in(&other).await, "it rests on the password alone");

    let later = after_password(&world, SHOW).await;
    let wrong = later.fill(SHOW, &[("code", "000000")]).await;
    assert!(wrong.status == 403 && wrong.says("This code is not right."));
    let code = next(&world, &app);
    assert_eq!(later.fill(SHOW, &[("code", &code)]).await.location(), "/home");
    let again = after_password(&world, SHOW).await;
    assert!(again.fill(SHOW, &[("code", &code)]).await.says("This code was used already."));
    assert_eq!(again.fill(SHOW, &[("recovery", &codes[0])]).await.location(), "/home");

    let asked = again.answer_to("/account", &again.get("/account").await, "/account/factors", &[]).await;
    assert!(asked.says("Remove this second factor?"));
    assert!(again.get(again.answer("", &asked, &[]).await.location()).await.says("The second factor is removed."));
    world.signed_in("alice").await;
}

#[tokio::test]
async fn c3_lg13_with_only_the_password_no_step_can_be_skipped_and_nothing_be_added() {
    let world = World::new();
    with_app(&world).await;
    let thief = after_password(&world, SHOW).await;
    let csrf = thief.get(SHOW).await.field("csrf");
    let steps =
        [SHOW, NEW, "/login/factor/mail", "/login/password", "/login/rules", "/login/profile", "/login/passkey"];
    for path in steps.into_iter().chain(["/account/factors/add", "/account/factors/remove", "/account/recovery-codes"])
    {
        let sent = [("csrf", csrf.as_str()), ("code", ""), ("factor", "app"), ("sure", path)];
        let empty_passkey = [("csrf", csrf.as_str()), ("client_data", "")];
        for answer in [thief.get(path).await, thief.post(path, &sent).await, thief.post(path, &empty_passkey).await] {
            assert!(answer.status < 500 && App::of_page(&answer.text).is_none(), "{path}: {}", answer.text);
            assert!(!is_signed_in(&thief).await, "{path}");
        }
    }
    assert_eq!(world.seen(|seen| seen.factors(ALICE)).recovery_codes.len(), 10);
}

#[tokio::test]
async fn c1_a_new_password_by_link_changes_nothing_else() {
    let world = World::new();
    with_app(&world).await;
    let (browser, new) = (world.browser(), "quite another password");
    browser.fill(&world.link(1, LinkKind::SetPassword), &[("password", new), ("again", new)]).await;
    assert!(!is_signed_in(&browser).await);
    assert_eq!(browser.sign_in("/login", "alice", new).await.location(), SHOW);
    assert_eq!(browser.get(NEW).await.location(), SHOW);
}

#[tokio::test]
async fn c2_c16_one_secret_a_browser_and_the_old_app_works_until_the_new_one_does() {
    let world = World::new();
    let (browser, old, _) = with_app(&world).await;
    let new = App::of_page(&page_for_new(&browser).await.text).unwrap();
    let mistyped = browser.fill(NEW, &[("code", "12345")]).await;
    assert_eq!((mistyped.status, App::of_page(&mistyped.text)), (400, Some(new.clone())));

    let other = after_password(&world, SHOW).await;
    assert_eq!(other.fill(SHOW, &[("code", &next(&world, &old))]).await.location(), "/home");
    assert_ne!(App::of_page(&page_for_new(&other).await.text), Some(new.clone()));

    assert_eq!(browser.fill(NEW, &[("code", &next(&world, &new))]).await.location(), "/account?done=factor");
    let later = after_password(&world, SHOW).await;
    assert_eq!(later.fill(SHOW, &[("code", &next(&world, &old))]).await.status, 403);
    assert_eq!(later.fill(SHOW, &[("code", &next(&world, &new))]).await.location(), "/home");
}

#[tokio::test]
async fn c3_where_one_is_required_the_first_takes_a_link_that_works_in_this_browser_alone() {
    let world = World::new();
    settle(&world, SettingsPatch { mail_language: Some("en".into()), ..SettingsPatch::default() });
    let set_email = |email: &str| {
        let emails = Some(vec![Email { value: email.into(), primary: true, ..Email::default() }]);
        let patch = UserPatch { emails, ..UserPatch::default() };
        world.decided(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            user::update(tx, &realm, ALICE, &patch, None, Provenance::Administrator, &Caller::system())
        });
    };
    set_email("alice@example.org");
    require_of_everybody(&world);
    let (browser, thief) = (after_password(&world, NEW).await, after_password(&world, NEW).await);
    let page = browser.get(NEW).await;
    assert!(App::of_page(&page.text).is_none() && !page.says("alice@"));
    assert!(browser.get(browser.answer(NEW, &page, &[]).await.location()).await.says("The link is on its way."));
    let (to, text) = mails(&world).pop().unwrap();
    assert_eq!(to, "alice@example.org");
    let link = text.lines().find_map(|line| line.strip_prefix(ORIGIN)).unwrap();
    assert_eq!([thief.get(link).await.status, world.browser().get(link).await.status], [410, 410]);
    set_email("alice@lab.example");
    assert_eq!(browser.get(link).await.status, 410, "the link went to a former address");
    set_email("alice@example.org");
    assert_eq!(browser.get(link).await.location(), NEW);
    assert!(App::of_page(&thief.get(NEW).await.text).is_none());

    add_app(&world, &browser, &browser.get(NEW).await).await;
    assert_eq!(thief.get(NEW).await.location(), SHOW);
    let csrf = browser.get("/account").await.field("csrf");
    let remove = [("csrf", csrf.as_str()), ("factor", "app"), ("sure", "/account/factors/remove")];
    let refused = browser.post("/account/factors/remove", &remove).await;
    assert!(browser.get(refused.location()).await.says("You have to have a second factor."));
}

#[tokio::test]
async fn c4_lg08_an_application_that_requires_one_gets_it_under_a_new_session() {
    let world = World::new();
    world.patch_client("rp", &ClientPatch { require_second_factor: Some(true), ..ClientPatch::default() });
    let browser = world.signed_in("alice").await;
    let (before, waiting) = (world.browser(), world.continuation("rp", &[]));
    before.jar.replace(browser.jar.borrow().clone());
    let consent = format!("/consent?continue={waiting}");
    assert_eq!(browser.get(browser.get(&consent).await.location()).await.location(), NEW);
    let (_, codes) = add_app(&world, &browser, &browser.get(NEW).await).await;
    assert!(codes.says(&format!("href=\"/authorize?continue={waiting}\"")));
    assert_eq!(browser.get(&consent).await.status, 200);
    assert!(!is_signed_in(&before).await);
}

#[tokio::test]
async fn lg14_a_browser_that_was_left_open_changes_no_factor() {
    let world = World::new();
    let (browser, ..) = with_app(&world).await;
    let bob = world.signed_in("bob").await;
    world.pass(Duration::from_secs(16 * 60));
    let csrf = browser.get("/account").await.field("csrf");
    let step_up = format!("/login/step-up?continue={}", world.continuation("rp", &[]));
    let mut answers = vec![browser.get("/account/factors/add").await, bob.get(&step_up).await];
    for path in ["/account/factors/remove", "/account/recovery-codes"] {
        answers.push(browser.post(path, &[("csrf", &csrf), ("factor", "app"), ("sure", path)]).await);
    }
    for answer in answers {
        assert!(answer.location().starts_with("/login?done=again&continue="), "{}", answer.location());
    }
}

#[tokio::test]
async fn adding_a_factor_ends_with_the_session_that_began_it() {
    let world = World::new();
    let browser = world.signed_in("alice").await;
    page_for_new(&browser).await;
    browser.fill("/logout", &[]).await;
    assert_eq!(browser.get(NEW).await.location(), "/login?done=over");
}

#[tokio::test]
async fn new_recovery_codes_replace_the_old_ones_and_a_reset_removes_everything() {
    let world = World::new();
    let (browser, _, old) = with_app(&world).await;
    let asked = browser.answer_to("/account", &browser.get("/account").await, "/account/recovery-codes", &[]).await;
    let new = App::recovery_codes(&browser.answer("", &asked, &[]).await.text);
    let later = after_password(&world, SHOW).await;
    assert!(later.fill(SHOW, &[("recovery", &old[0])]).await.says("This is none of your recovery codes"));
    assert_eq!(later.fill(SHOW, &[("recovery", &new[9])]).await.location(), "/home");

    world.decided(|tx| factor::reset(tx, &vo(), ALICE, &Caller::system()));
    assert!(!is_signed_in(&later).await);
    assert!(world.signed_in("alice").await.get("/account").await.says("You have none"));
}

#[tokio::test]
async fn c5_a_passkey_signs_in_alone_only_if_it_checked_its_person_and_was_added_for_that() {
    let world = World::new();
    let (mut phone, mut key) = (Passkey::new(ORIGIN, Algorithm::Es256), Passkey::new(ORIGIN, Algorithm::EdDsa));
    let browser = world.signed_in("alice").await;
    page_for_new(&browser).await;
    let codes = by_passkey(&browser, NEW, &mut phone, &[("alone", "true"), ("label", "<Phone>")]).await;
    assert_eq!(App::recovery_codes(&codes.text).len(), 10);
    page_for_new(&browser).await;
    assert_eq!(by_passkey(&browser, NEW, &mut key, &[]).await.location(), "/account?done=factor");
    assert!(browser.get("/account").await.says("<Phone>"));

    let (alone, waiting) = (world.browser(), world.continuation("rp", &[]));
    let done = by_passkey(&alone, &format!("/login/passkey?continue={waiting}"), &mut phone, &[]).await;
    assert_eq!(done.location(), format!("/authorize?continue={waiting}"));
    phone.flags = Passkey::PRESENT;
    for passkey in [&mut phone, &mut key] {
        let other = world.browser();
        assert!(by_passkey(&other, "/login/passkey", passkey, &[]).await.says("not enough by itself"));
        assert!(!is_signed_in(&other).await);
        let other = after_password(&world, SHOW).await;
        assert_eq!(by_passkey(&other, SHOW, passkey, &[]).await.location(), "/home");
    }
}

#[tokio::test]
async fn c14_other_host_names_lead_to_the_one_that_passkeys_are_for() {
    let world = World::new();
    let hosts = ["iam.example.org", "login.example.net"].map(|host| HostName::parse(host).unwrap());
    let patch = RealmPatch { hosts: Some(hosts.into()), ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    let path = format!("/login/passkey?continue={}", world.continuation("rp", &[]));
    let answer = world.browser().send("GET", &path, &[("host", "login.example.net")], "").await;
    assert_eq!(answer.location(), format!("{ORIGIN}{}", path.replace("/passkey", "")));
}

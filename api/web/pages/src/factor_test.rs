//! Browser-level tests of second factors. A test's name begins with the ID of its case in `docs/administer/mfa.md`.

use std::time::Duration;

use raft_store_core::Read as _;
use woad_identity::authentication::factor;
use woad_identity::authentication::password_reset_link::LinkKind;
use woad_identity::clients::client::ClientPatch;
use woad_identity::realms::realm::{self, HostName, RealmPatch, SettingsPatch};
use woad_identity::users::user::{self, Email, Provenance, UserPatch};
use woad_identity::{Caller, UserId};
use woad_test_authenticator::{AuthenticatorApp, Passkey, PasskeyAlgorithm};

use crate::testing::{Browser, Fixture, PASSWORD, PageExt, TestResponse, queued_emails, vo};

pub(crate) const ALICE: UserId = UserId([1; 16]);
pub(crate) const VERIFY_PATH: &str = "/login/factor";
pub(crate) const ADD_PATH: &str = "/login/factor/new";
pub(crate) const ORIGIN: &str = "https://iam.example.org";

/// Advances the clock and returns the app's next code.
pub(crate) fn next_code(fixture: &Fixture, app: &AuthenticatorApp) -> String {
    fixture.advance_time(Duration::from_secs(30));
    app.code_at(fixture.memory_store.with_view(|view| Ok(view.now().seconds())).unwrap())
}

pub(crate) fn update_settings(fixture: &Fixture, settings: SettingsPatch) {
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
}

pub(crate) fn require_for_all_users(fixture: &Fixture) {
    update_settings(fixture, SettingsPatch { second_factor_for: Some("everybody".into()), ..SettingsPatch::default() });
}

async fn open_add_factor_page(browser: &Browser<'_>) -> TestResponse {
    assert_eq!(browser.get("/account/factors/add").await.location(), ADD_PATH);
    browser.get(ADD_PATH).await
}

/// Adds an authenticator app on the open page, and returns the app and the response.
async fn add_app(fixture: &Fixture, browser: &Browser<'_>, page: &TestResponse) -> (AuthenticatorApp, TestResponse) {
    let app = AuthenticatorApp::from_page(&page.text).unwrap();
    let after = browser.submit_form(ADD_PATH, page, &[("code", &next_code(fixture, &app))]).await;
    (app, after)
}

/// Signs Alice in and sets her up with an authenticator app and recovery codes.
pub(crate) async fn sign_in_with_app(fixture: &Fixture) -> (Browser<'_>, AuthenticatorApp, Vec<String>) {
    let browser = fixture.signed_in("alice").await;
    let (app, after) = add_app(fixture, &browser, &open_add_factor_page(&browser).await).await;
    after.elements();
    (browser, app, AuthenticatorApp::recovery_codes(&after.text))
}

pub(crate) async fn submit_passkey(
    browser: &Browser<'_>,
    path: &str,
    passkey: &mut Passkey,
    extra: &[(&str, &str)],
) -> TestResponse {
    let page = browser.get(path).await;
    let response = passkey.respond_to_page(&page.text);
    let fields: Vec<_> =
        response.iter().map(|(name, value)| (*name, value.as_str())).chain(extra.iter().copied()).collect();
    browser.submit_form(path, &page, &fields).await
}

/// Returns a browser in which Alice has entered her password and has been redirected to `to`.
async fn browser_after_password<'a>(fixture: &'a Fixture, to: &str) -> Browser<'a> {
    let browser = fixture.browser();
    assert_eq!(browser.sign_in("/login", "alice", PASSWORD).await.location(), to);
    browser
}

pub(crate) async fn is_signed_in(browser: &Browser<'_>) -> bool {
    browser.get("/account").await.status == 200
}

#[tokio::test]
async fn authenticator_app_is_added_required_and_removed() {
    let fixture = Fixture::new();
    let other = fixture.signed_in("alice").await;
    let (browser, app, codes) = sign_in_with_app(&fixture).await;
    assert_eq!(codes.len(), 10);
    assert!(browser.get("/account/security").await.contains_text("10 recovery codes are left."));
    assert!(!is_signed_in(&other).await, "the password-only session is terminated");

    let later_browser = browser_after_password(&fixture, VERIFY_PATH).await;
    let wrong = later_browser.open_and_submit(VERIFY_PATH, &[("code", "000000")]).await;
    assert!(wrong.status == 403 && wrong.contains_text("This code is incorrect."));
    let code = next_code(&fixture, &app);
    assert_eq!(later_browser.open_and_submit(VERIFY_PATH, &[("code", &code)]).await.location(), "/home");
    let new_browser = browser_after_password(&fixture, VERIFY_PATH).await;
    assert!(
        new_browser
            .open_and_submit(VERIFY_PATH, &[("code", &code)])
            .await
            .contains_text("This code has already been used.")
    );
    assert_eq!(new_browser.open_and_submit(VERIFY_PATH, &[("recovery", &codes[0])]).await.location(), "/home");

    let confirmation = new_browser
        .submit_form_to("/account/security", &new_browser.get("/account/security").await, "/account/factors", &[])
        .await;
    assert!(
        confirmation.contains_text("Remove this second factor?") && confirmation.contains_text("Authenticator app")
    );
    assert!(
        new_browser
            .get(new_browser.submit_form("", &confirmation, &[]).await.location())
            .await
            .contains_text("The second factor is removed.")
    );
    fixture.signed_in("alice").await;
}

#[tokio::test]
async fn password_alone_cannot_skip_a_step_or_add_a_factor() {
    let fixture = Fixture::new();
    sign_in_with_app(&fixture).await;
    let thief = browser_after_password(&fixture, VERIFY_PATH).await;
    let csrf = thief.get(VERIFY_PATH).await.field_value("csrf");
    let steps = [
        VERIFY_PATH,
        ADD_PATH,
        "/login/factor/mail",
        "/login/password",
        "/login/rules",
        "/login/profile",
        "/login/passkey",
    ];
    for path in steps.into_iter().chain(["/account/factors/add", "/account/factors/remove", "/account/recovery-codes"])
    {
        let sent = [("csrf", csrf.as_str()), ("code", ""), ("factor", "app"), ("sure", path)];
        let empty_passkey = [("csrf", csrf.as_str()), ("client_data", "")];
        for response in [thief.get(path).await, thief.post(path, &sent).await, thief.post(path, &empty_passkey).await] {
            assert!(
                response.status < 500 && AuthenticatorApp::from_page(&response.text).is_none(),
                "{path}: {}",
                response.text
            );
            assert!(!is_signed_in(&thief).await, "{path}");
        }
    }
    assert_eq!(fixture.read_as_system(|access| access.factors(ALICE)).recovery_codes.len(), 10);
}

#[tokio::test]
async fn password_reset_by_link_changes_nothing_else() {
    let fixture = Fixture::new();
    sign_in_with_app(&fixture).await;
    let browser = fixture.browser();
    let new = "quite another password";
    browser.open_and_submit(&fixture.create_link(1, LinkKind::SetPassword), &[("password", new), ("again", new)]).await;
    assert!(!is_signed_in(&browser).await);
    assert_eq!(browser.sign_in("/login", "alice", new).await.location(), VERIFY_PATH);
    assert_eq!(browser.get(ADD_PATH).await.location(), VERIFY_PATH);
}

#[tokio::test]
async fn one_secret_per_browser_and_old_app_works_until_new_one_is_confirmed() {
    let fixture = Fixture::new();
    let (browser, old, _) = sign_in_with_app(&fixture).await;
    let new = AuthenticatorApp::from_page(&open_add_factor_page(&browser).await.text).unwrap();
    let mistyped = browser.open_and_submit(ADD_PATH, &[("code", "12345")]).await;
    assert_eq!((mistyped.status, AuthenticatorApp::from_page(&mistyped.text)), (400, Some(new.clone())));

    let other = browser_after_password(&fixture, VERIFY_PATH).await;
    assert_eq!(other.open_and_submit(VERIFY_PATH, &[("code", &next_code(&fixture, &old))]).await.location(), "/home");
    assert_ne!(AuthenticatorApp::from_page(&open_add_factor_page(&other).await.text), Some(new.clone()));

    assert_eq!(
        browser.open_and_submit(ADD_PATH, &[("code", &next_code(&fixture, &new))]).await.location(),
        "/account/security?done=factor"
    );
    let later_browser = browser_after_password(&fixture, VERIFY_PATH).await;
    assert_eq!(later_browser.open_and_submit(VERIFY_PATH, &[("code", &next_code(&fixture, &old))]).await.status, 403);
    assert_eq!(
        later_browser.open_and_submit(VERIFY_PATH, &[("code", &next_code(&fixture, &new))]).await.location(),
        "/home"
    );
}

#[tokio::test]
async fn first_required_factor_needs_email_link_bound_to_this_browser() {
    let fixture = Fixture::new();
    update_settings(&fixture, SettingsPatch { mail_language: Some("en".into()), ..SettingsPatch::default() });
    let set_email = |email: &str| {
        let emails = Some(vec![Email { value: email.into(), primary: true, ..Email::default() }]);
        let patch = UserPatch { emails, ..UserPatch::default() };
        fixture.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            user::update(tx, &realm, ALICE, &patch, None, Provenance::Administrator, &Caller::system())
        });
    };
    set_email("alice@example.org");
    require_for_all_users(&fixture);
    let browser = browser_after_password(&fixture, ADD_PATH).await;
    let thief = browser_after_password(&fixture, ADD_PATH).await;
    let page = browser.get(ADD_PATH).await;
    assert!(AuthenticatorApp::from_page(&page.text).is_none() && !page.contains_text("alice@"));
    assert!(
        browser
            .get(browser.submit_form(ADD_PATH, &page, &[]).await.location())
            .await
            .contains_text("The link is on its way.")
    );
    let (to, text) = queued_emails(&fixture).pop().unwrap();
    assert_eq!(to, "alice@example.org");
    let link = text.lines().find_map(|line| line.strip_prefix(ORIGIN)).unwrap();
    assert_eq!([thief.get(link).await.status, fixture.browser().get(link).await.status], [410, 410]);
    set_email("alice@lab.example");
    assert_eq!(browser.get(link).await.status, 410, "the link went to a former address");
    set_email("alice@example.org");
    assert_eq!(browser.get(link).await.location(), ADD_PATH);
    assert!(AuthenticatorApp::from_page(&thief.get(ADD_PATH).await.text).is_none());

    add_app(&fixture, &browser, &browser.get(ADD_PATH).await).await;
    assert_eq!(thief.get(ADD_PATH).await.location(), VERIFY_PATH);
    let csrf = browser.get("/account").await.field_value("csrf");
    let remove = [("csrf", csrf.as_str()), ("factor", "app"), ("sure", "/account/factors/remove")];
    let rejected = browser.post("/account/factors/remove", &remove).await;
    assert!(browser.get(rejected.location()).await.contains_text("Your account requires a second factor."));
}

#[tokio::test]
async fn client_requiring_mfa_triggers_step_up_with_new_session() {
    let fixture = Fixture::new();
    fixture.patch_client("rp", &ClientPatch { require_second_factor: Some(true), ..ClientPatch::default() });
    let browser = fixture.signed_in("alice").await;
    let before = fixture.browser();
    let continuation = fixture.continuation("rp", &[]);
    before.jar.replace(browser.jar.borrow().clone());
    let consent = format!("/consent?continue={continuation}");
    assert_eq!(browser.get(browser.get(&consent).await.location()).await.location(), ADD_PATH);
    let (_, codes) = add_app(&fixture, &browser, &browser.get(ADD_PATH).await).await;
    assert!(codes.contains_text(&format!("href=\"/authorize?continue={continuation}\"")));
    assert_eq!(browser.get(&consent).await.status, 200);
    assert!(!is_signed_in(&before).await);
}

#[tokio::test]
async fn changing_factors_requires_recent_sign_in() {
    let fixture = Fixture::new();
    let (browser, ..) = sign_in_with_app(&fixture).await;
    let bob = fixture.signed_in("bob").await;
    fixture.advance_time(Duration::from_mins(16));
    let csrf = browser.get("/account").await.field_value("csrf");
    let step_up = format!("/login/step-up?continue={}", fixture.continuation("rp", &[]));
    let mut responses = vec![browser.get("/account/factors/add").await, bob.get(&step_up).await];
    for path in ["/account/factors/remove", "/account/recovery-codes"] {
        responses.push(browser.post(path, &[("csrf", &csrf), ("factor", "app"), ("sure", path)]).await);
    }
    for response in responses {
        assert!(response.location().starts_with("/login?done=again&continue="), "{}", response.location());
    }
}

#[tokio::test]
async fn adding_a_factor_is_cancelled_when_its_session_is_terminated() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    open_add_factor_page(&browser).await;
    browser.open_and_submit("/logout", &[]).await;
    assert_eq!(browser.get(ADD_PATH).await.location(), "/login?done=over");
}

#[tokio::test]
async fn new_recovery_codes_replace_the_old_ones_and_a_reset_removes_everything() {
    let fixture = Fixture::new();
    let (browser, _, old) = sign_in_with_app(&fixture).await;
    let confirmation = browser
        .submit_form_to("/account/security", &browser.get("/account/security").await, "/account/recovery-codes", &[])
        .await;
    let new = AuthenticatorApp::recovery_codes(&browser.submit_form("", &confirmation, &[]).await.text);
    // Reloading the page repeats the submission, which must not replace the codes that the user has just saved.
    let reloaded = browser.submit_form("", &confirmation, &[]).await;
    assert!(browser.get(reloaded.location()).await.contains_text("No new codes were generated"));
    let later_browser = browser_after_password(&fixture, VERIFY_PATH).await;
    assert!(
        later_browser
            .open_and_submit(VERIFY_PATH, &[("recovery", &old[0])])
            .await
            .contains_text("This recovery code is incorrect")
    );
    assert_eq!(later_browser.open_and_submit(VERIFY_PATH, &[("recovery", &new[9])]).await.location(), "/home");

    fixture.run_operation(|tx| factor::reset(tx, &vo(), ALICE, &Caller::system()));
    assert!(!is_signed_in(&later_browser).await);
    assert!(fixture.signed_in("alice").await.get("/account/security").await.contains_text("You have no second factor"));
}

#[tokio::test]
async fn passwordless_sign_in_needs_user_verification_and_opt_in() {
    let fixture = Fixture::new();
    let mut phone = Passkey::new(ORIGIN, PasskeyAlgorithm::Es256);
    let mut key = Passkey::new(ORIGIN, PasskeyAlgorithm::EdDsa);
    let browser = fixture.signed_in("alice").await;
    open_add_factor_page(&browser).await;
    let codes = submit_passkey(&browser, ADD_PATH, &mut phone, &[("alone", "true"), ("label", "<Phone>")]).await;
    assert_eq!(AuthenticatorApp::recovery_codes(&codes.text).len(), 10);
    open_add_factor_page(&browser).await;
    assert_eq!(submit_passkey(&browser, ADD_PATH, &mut key, &[]).await.location(), "/account/security?done=factor");
    assert!(browser.get("/account/security").await.contains_text("<Phone>"));

    let passkey_only_browser = fixture.browser();
    let continuation = fixture.continuation("rp", &[]);
    let signed_in =
        submit_passkey(&passkey_only_browser, &format!("/login/passkey?continue={continuation}"), &mut phone, &[])
            .await;
    assert_eq!(signed_in.location(), format!("/authorize?continue={continuation}"));
    phone.flags = Passkey::USER_PRESENT;
    for passkey in [&mut phone, &mut key] {
        let other = fixture.browser();
        assert!(
            submit_passkey(&other, "/login/passkey", passkey, &[]).await.contains_text("works only as a second factor")
        );
        assert!(!is_signed_in(&other).await);
        let other = browser_after_password(&fixture, VERIFY_PATH).await;
        assert_eq!(submit_passkey(&other, VERIFY_PATH, passkey, &[]).await.location(), "/home");
    }
}

#[tokio::test]
async fn other_host_names_redirect_to_the_passkey_host() {
    let fixture = Fixture::new();
    let hosts = ["iam.example.org", "login.example.net"].map(|host| HostName::parse(host).unwrap());
    let patch = RealmPatch { hosts: Some(hosts.into()), ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    let path = format!("/login/passkey?continue={}", fixture.continuation("rp", &[]));
    let response = fixture.browser().send("GET", &path, &[("host", "login.example.net")], "").await;
    assert_eq!(response.location(), format!("{ORIGIN}{}", path.replace("/passkey", "")));
}

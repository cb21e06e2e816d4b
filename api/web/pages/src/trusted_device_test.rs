//! Tests of trusted devices.

use std::time::Duration;

use raft_store_core::DAY_SECS;
use woad_identity::Caller;
use woad_identity::authentication::factor;
use woad_identity::authentication::password_reset_link::LinkKind;
use woad_identity::authentication::session::{self, Amr};
use woad_identity::authentication::trusted_device::MAX_TRUSTED_DEVICES;
use woad_identity::clients::client::ClientPatch;
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm::SettingsPatch;
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::user::{self, Authority};
use woad_test_authenticator::AuthenticatorApp;

use crate::certificate_test::fixture_with_certificate;
use crate::factor_test::{
    ADD_PATH, ALICE, VERIFY_PATH, is_signed_in, next_code, require_for_all_users, sign_in_with_app, update_settings,
};
use crate::testing::{Browser, Fixture, PASSWORD, PageExt, vo};

const COOKIE: &str = "__Host-woad-trust";
const DEVICES_PATH: &str = "/account/devices";

fn allow_days(fixture: &Fixture, days: u32) {
    update_settings(fixture, SettingsPatch { trusted_device_days: Some(days), ..SettingsPatch::default() });
}

/// Signs Alice in with this code in a new browser, and asks to trust it.
async fn ask_for_trust<'a>(fixture: &'a Fixture, code: &str) -> Browser<'a> {
    let browser = fixture.browser();
    assert!(is_asked_for_factor(&browser, "alice").await);
    assert_eq!(browser.open_and_submit(VERIFY_PATH, &[("code", code), ("trust", "true")]).await.location(), "/home");
    browser
}

/// Returns a browser that Alice has just trusted for a week, and her app.
async fn trusted_browser(fixture: &Fixture) -> (Browser<'_>, AuthenticatorApp) {
    allow_days(fixture, 7);
    let (_, app, _) = sign_in_with_app(fixture).await;
    let browser = ask_for_trust(fixture, &next_code(fixture, &app)).await;
    assert!(browser.jar.borrow().contains_key(COOKIE));
    (browser, app)
}

/// Signs in with the password, as after a restart of the browser.
async fn is_asked_for_factor(browser: &Browser<'_>, user: &str) -> bool {
    browser.jar.borrow_mut().retain(|name, _| name == COOKIE);
    assert_eq!(browser.sign_in("/login", user, PASSWORD).await.location(), VERIFY_PATH);
    let is_asked = browser.get(VERIFY_PATH).await.status == 200;
    assert_ne!(is_asked, is_signed_in(browser).await);
    is_asked
}

/// Follows the redirects from a path, and returns whether they end at the page that asks for a factor.
async fn leads_to_factor(browser: &Browser<'_>, path: &str) -> bool {
    let mut response = browser.get(path).await;
    while response.status == 303 {
        response = browser.get(response.location()).await;
    }
    assert_eq!(response.status, 200, "{}", response.text);
    response.contains_text("Confirm that it is you")
}

fn consent_path(fixture: &Fixture, parameters: &[(&str, &str)]) -> String {
    format!("/consent?continue={}", fixture.continuation("rp", parameters))
}

#[tokio::test]
async fn trust_skips_the_factor_but_is_no_factor_and_use_does_not_extend_it() {
    let fixture = Fixture::new();
    let (browser, _) = trusted_browser(&fixture).await;
    require_for_all_users(&fixture);
    fixture.advance_time(Duration::from_secs(6 * DAY_SECS));
    assert!(!is_asked_for_factor(&browser, "alice").await);
    assert!(!leads_to_factor(&browser, &consent_path(&fixture, &[])).await);
    assert_eq!(fixture.read_as_system(|access| access.sessions(ALICE))[0].row.amr().unwrap(), [Amr::Password]);
    fixture.advance_time(Duration::from_secs(DAY_SECS + 1));
    assert!(is_asked_for_factor(&browser, "alice").await);
}

#[tokio::test]
async fn trust_needs_the_realms_setting_and_a_real_factor() {
    let fixture = Fixture::new();
    let (_, app, codes) = sign_in_with_app(&fixture).await;
    let browser = ask_for_trust(&fixture, &next_code(&fixture, &app)).await;
    assert!(is_asked_for_factor(&browser, "alice").await);
    assert!(!browser.get(VERIFY_PATH).await.contains_text("Trust this browser"));
    allow_days(&fixture, 7);
    let wrong = browser.open_and_submit(VERIFY_PATH, &[("code", "x"), ("trust", "true")]).await;
    assert!(wrong.contains_text("Trust this browser for 7 days") && wrong.cookie(COOKIE).is_none());
    assert!(wrong.contains_text("no effect if you use a recovery code"));
    assert!(wrong.text.contains(" checked>") && !browser.get(VERIFY_PATH).await.text.contains(" checked>"));
    assert!(is_asked_for_factor(&ask_for_trust(&fixture, &codes[0]).await, "alice").await);
}

#[tokio::test]
async fn password_reset_in_a_trusted_browser_asks_for_the_factor() {
    let fixture = Fixture::new();
    let (browser, app) = trusted_browser(&fixture).await;
    let link = fixture.create_link(1, LinkKind::SetPassword);
    let chosen = browser.open_and_submit(&link, &[("password", PASSWORD), ("again", PASSWORD)]).await;
    assert!(leads_to_factor(&browser, chosen.location()).await && !is_signed_in(&browser).await);
    assert!(browser.get(chosen.location()).await.contains_text("Your password is set."));

    let other = ask_for_trust(&fixture, &next_code(&fixture, &app)).await;
    assert!(!is_asked_for_factor(&other, "alice").await);
    assert!(is_asked_for_factor(&browser, "alice").await, "a new device does not revive the old one");
}

#[tokio::test]
async fn mfa_class_client_rule_and_factor_changes_ask_in_a_trusted_browser() {
    let fixture = Fixture::new();
    let (browser, _) = trusted_browser(&fixture).await;
    assert!(!is_asked_for_factor(&browser, "alice").await);
    assert!(
        leads_to_factor(&browser, &consent_path(&fixture, &[("acr_values", "https://refeds.org/profile/mfa")])).await
    );
    fixture.patch_client("rp", &ClientPatch { require_second_factor: Some(true), ..ClientPatch::default() });
    assert!(leads_to_factor(&browser, &consent_path(&fixture, &[])).await);
    assert!(leads_to_factor(&browser, "/account/factors/add").await);
    let csrf = browser.get(DEVICES_PATH).await.field_value("csrf");
    for path in ["/account/factors/remove", "/account/recovery-codes"] {
        let response = browser.post(path, &[("csrf", &csrf), ("factor", "app"), ("sure", path)]).await;
        assert!(leads_to_factor(&browser, response.location()).await, "{path}");
    }
}

#[tokio::test]
async fn changed_factors_signing_out_everywhere_and_a_shorter_period_remove_devices() {
    let fixture = Fixture::new();
    let (browser, app) = trusted_browser(&fixture).await;
    allow_days(&fixture, 0);
    allow_days(&fixture, 7);
    assert!(is_asked_for_factor(&browser, "alice").await);
    for path in ["/account/recovery-codes", "/account/sessions/end-all"] {
        let browser = ask_for_trust(&fixture, &next_code(&fixture, &app)).await;
        let page = browser.get(DEVICES_PATH).await;
        assert!(page.contains_text("This browser"));
        browser.post(path, &[("csrf", &page.field_value("csrf")), ("sure", path)]).await;
        assert!(is_asked_for_factor(&browser, "alice").await, "{path}");
    }
}

#[tokio::test]
async fn only_its_owner_uses_and_removes_a_device() {
    let fixture = Fixture::new();
    let (browser, _) = trusted_browser(&fixture).await;
    let id = browser.get(DEVICES_PATH).await.field_value("device");
    let bob = fixture.signed_in("bob").await;
    let csrf = bob.get(DEVICES_PATH).await.field_value("csrf");
    for device in [id.as_str(), "", "ü"] {
        let rejected = bob.post(DEVICES_PATH, &[("csrf", &csrf), ("device", device)]).await;
        assert!(bob.get(rejected.location()).await.contains_text("not one of your trusted devices"));
    }
    bob.get("/account/factors/add").await;
    let app = AuthenticatorApp::from_page(&bob.get(ADD_PATH).await.text).unwrap();
    bob.open_and_submit(ADD_PATH, &[("code", &next_code(&fixture, &app))]).await;
    assert!(is_asked_for_factor(&browser, "bob").await);

    assert!(!is_asked_for_factor(&browser, "alice").await);
    let removed = browser.open_and_submit(DEVICES_PATH, &[]).await;
    assert!(browser.get(removed.location()).await.contains_text("No trusted devices"));
    assert!(leads_to_factor(&browser, &consent_path(&fixture, &[])).await);
    assert!(is_asked_for_factor(&browser, "alice").await);
}

#[tokio::test]
async fn new_device_replaces_the_oldest_at_the_limit() {
    let fixture = Fixture::new();
    let (oldest, app) = trusted_browser(&fixture).await;
    for _ in 0..MAX_TRUSTED_DEVICES {
        ask_for_trust(&fixture, &next_code(&fixture, &app)).await;
    }
    assert_eq!(fixture.read_as_system(|access| access.trusted_devices(ALICE)).len(), MAX_TRUSTED_DEVICES);
    assert!(is_asked_for_factor(&oldest, "alice").await);
}

#[tokio::test]
async fn privileged_user_under_a_realm_rule_is_always_asked() {
    let fixture = Fixture::new();
    let (browser, _) = trusted_browser(&fixture).await;
    require_for_all_users(&fixture);
    fixture.run_operation(|tx| {
        admin_role::grant(tx, &vo(), Role::Reader, RoleHolder::User(ALICE), None, &Caller::system())
    });
    assert!(is_asked_for_factor(&browser, "alice").await);
    assert!(!browser.get(VERIFY_PATH).await.contains_text("Trust this browser"));
}

#[tokio::test]
async fn removing_a_device_from_another_browser_signs_it_out() {
    let fixture = Fixture::new();
    allow_days(&fixture, 7);
    let (desktop, app, _) = sign_in_with_app(&fixture).await;
    let laptop = ask_for_trust(&fixture, &next_code(&fixture, &app)).await;
    assert!(!is_asked_for_factor(&laptop, "alice").await && is_signed_in(&laptop).await);
    assert_eq!(desktop.open_and_submit(DEVICES_PATH, &[]).await.status, 303);
    assert!(!is_signed_in(&laptop).await && is_signed_in(&desktop).await);
}

#[tokio::test]
async fn new_credentials_need_the_factor_in_a_trusted_browser() {
    let fixture = fixture_with_certificate(Some("alice.pem"), None);
    let (browser, app) = trusted_browser(&fixture).await;
    assert!(!is_asked_for_factor(&browser, "alice").await);
    for path in ["/account/certificate", "/account/deletion", "/account/ssh-keys"] {
        assert!(leads_to_factor(&browser, path).await, "{path}");
    }
    let confirmed = browser.open_and_submit(VERIFY_PATH, &[("code", &next_code(&fixture, &app))]).await;
    assert_eq!(confirmed.location(), "/account/ssh-keys");
    assert!(!leads_to_factor(&browser, "/account/ssh-keys").await);
}

#[tokio::test]
async fn administrator_in_a_trusted_browser_cannot_change_their_own_factors_or_email_address() {
    let fixture = Fixture::new();
    let (browser, _) = trusted_browser(&fixture).await;
    fixture.run_operation(|tx| user::grant_authority(tx, &vo(), ALICE, Authority::Administrator, &Caller::system()));
    assert!(!is_asked_for_factor(&browser, "alice").await);
    let hash = TokenHash::from_presented(&browser.jar.borrow()["__Host-woad"]).unwrap();
    let live = fixture.memory_store.with_view(|view| session::validate(view, &vo(), &hash)).unwrap().unwrap();
    let caller = Caller::session(&live, None, "test");
    let denied = fixture.memory_store.run(|tx| factor::reset(tx, &vo(), ALICE, &caller));
    assert!(format!("{denied:?}").contains("StepUpRequired"), "{denied:?}");
    let path = format!("/people/{ALICE}/profile");
    assert!(leads_to_factor(&browser, &path).await);
    let csrf = browser.get(DEVICES_PATH).await.field_value("csrf");
    let fields = [("csrf", csrf.as_str()), ("email", "other@example.org"), ("was-email", "alice@example.org")];
    let response = browser.post(&path, &fields).await;
    assert!(response.status == 403 && response.contains_text("A second factor is needed"), "{}", response.text);
}

#[tokio::test]
async fn scopes_that_change_accounts_ask_in_a_trusted_browser() {
    let fixture = Fixture::new();
    let (browser, _) = trusted_browser(&fixture).await;
    assert!(!is_asked_for_factor(&browser, "alice").await);
    let scopes = "iam:self.write scim:write iam:admin.write";
    fixture.patch_client("rp", &ClientPatch { scope: Some(format!("openid {scopes}")), ..ClientPatch::default() });
    assert_eq!(browser.get(&consent_path(&fixture, &[("scope", "openid")])).await.status, 200);
    for scope in scopes.split(' ') {
        assert!(leads_to_factor(&browser, &consent_path(&fixture, &[("scope", scope)])).await, "{scope}");
    }
}

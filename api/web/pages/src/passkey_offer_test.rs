//! Tests of what follows a password link, and of passkeys on the sign-in page.

use raft_store_core::Read as _;
use woad_identity::authentication::password_reset_link::LinkKind;
use woad_identity::lifecycle::aup::SignatureRenewal;
use woad_identity::realms::realm::SettingsPatch;
use woad_test_authenticator::{AuthenticatorApp, Passkey, PasskeyAlgorithm};

use crate::aup_test::set_aup;
use crate::factor_test::{ADD_PATH, ORIGIN, is_signed_in, require_for_all_users, submit_passkey, update_settings};
use crate::testing::{Browser, FORM_CONTENT_TYPE, Fixture, PASSWORD, PageExt, TestResponse};

const OFFER_PATH: &str = "/login/factor/new?offer=passkey";

async fn choose_first_password(fixture: &Fixture, browser: &Browser<'_>) -> TestResponse {
    fixture.create_user_without_password("carol", 3);
    let link = fixture.create_link(3, LinkKind::SetPassword);
    browser.open_and_submit(&link, &[("password", PASSWORD), ("again", PASSWORD)]).await
}

/// Accepts the offer, and returns the passkey and the page with the recovery codes.
async fn accept_offer(fixture: &Fixture, browser: &Browser<'_>) -> (Passkey, TestResponse) {
    let chosen = choose_first_password(fixture, browser).await;
    assert_eq!(browser.get(chosen.location()).await.location(), OFFER_PATH);
    let mut passkey = Passkey::new(ORIGIN, PasskeyAlgorithm::Es256);
    let page = submit_passkey(browser, OFFER_PATH, &mut passkey, &[]).await;
    (passkey, page)
}

#[tokio::test]
async fn skipping_the_offer_leads_to_the_application_and_it_does_not_return() {
    let fixture = Fixture::new();
    let browser = fixture.browser();
    let continuation = fixture.continuation("rp", &[]);
    browser.jar.borrow_mut().insert("__Host-woad-return".to_owned(), continuation.clone());
    let chosen = choose_first_password(&fixture, &browser).await;
    let offer = browser.get(browser.get(chosen.location()).await.location()).await;
    assert!(offer.contains_text(&format!("href=\"/authorize?continue={continuation}\">Not now")), "{}", offer.text);
    assert!(is_signed_in(&browser).await);
    assert!(fixture.browser().get(chosen.location()).await.location().starts_with("/login?"));
    fixture.signed_in("carol").await;
}

#[tokio::test]
async fn step_before_the_offer_keeps_the_language_that_the_client_asked_for() {
    let fixture = Fixture::new();
    set_aup(&fixture, SignatureRenewal::Immediately);
    let browser = fixture.browser();
    let continuation = fixture.continuation("rp", &[("ui_locales", "fr")]);
    browser.jar.borrow_mut().insert("__Host-woad-return".to_owned(), continuation);
    let chosen = choose_first_password(&fixture, &browser).await;
    assert!(chosen.location().starts_with("/login/rules"));
    assert!(browser.get(chosen.location()).await.text.contains("<html lang=\"fr\""));
}

#[tokio::test]
async fn password_link_obeys_the_rules_of_every_sign_in() {
    let fixture = Fixture::new();
    require_for_all_users(&fixture);
    let browser = fixture.browser();
    assert_eq!(choose_first_password(&fixture, &browser).await.location(), format!("{ADD_PATH}?done=password"));
    assert!(!browser.get(OFFER_PATH).await.contains_text("Not now") && !is_signed_in(&browser).await);

    let fixture = Fixture::new();
    update_settings(
        &fixture,
        SettingsPatch { passwords_for_administrators_only: Some(true), ..SettingsPatch::default() },
    );
    let browser = fixture.browser();
    assert!(choose_first_password(&fixture, &browser).await.location().starts_with("/login?done=password"));
    assert!(!is_signed_in(&browser).await);
}

#[tokio::test]
async fn sign_in_page_accepts_a_passkey_and_showing_it_writes_nothing() {
    let fixture = Fixture::new();
    let (mut passkey, _) = accept_offer(&fixture, &fixture.browser()).await;
    let revision = || fixture.memory_store.with_view(|view| Ok(view.revision())).unwrap();
    let before = revision();
    let (browser, other) = (fixture.browser(), fixture.browser());
    let page = browser.get("/login").await;
    assert!(page.contains_text("autocomplete=\"username webauthn\""));
    assert_eq!((revision(), page.text.matches("<form").count()), (before, 1));

    let response = passkey.respond_to_page(&page.text);
    for (sender, expected_status) in [(&other, 403), (&browser, 303)] {
        let csrf = sender.get("/login").await.field_value("csrf");
        let mut fields: Vec<_> = response.iter().map(|(name, value)| (*name, value.as_str())).collect();
        fields.push(("csrf", &csrf));
        assert_eq!(sender.post("/login/passkey", &fields).await.status, expected_status);
    }
    assert!(is_signed_in(&browser).await && !is_signed_in(&other).await);
}

#[tokio::test]
async fn reloading_the_first_recovery_codes_leads_to_the_security_page() {
    let fixture = Fixture::new();
    let browser = fixture.browser();
    accept_offer(&fixture, &browser).await;
    let reloaded = browser.post(OFFER_PATH, &[("client_data", "")]).await;
    assert!(browser.get(reloaded.location()).await.contains_text("If you have not saved your recovery codes"));
    assert_eq!(fixture.browser().post(OFFER_PATH, &[("client_data", "")]).await.location(), "/login?done=over");
}

#[tokio::test]
async fn reloading_the_first_recovery_codes_before_another_step_explains_how_to_get_new_ones() {
    let fixture = Fixture::new();
    require_for_all_users(&fixture);
    set_aup(&fixture, SignatureRenewal::Immediately);
    let browser = fixture.browser();
    choose_first_password(&fixture, &browser).await;
    let page = submit_passkey(&browser, ADD_PATH, &mut Passkey::new(ORIGIN, PasskeyAlgorithm::Es256), &[]).await;
    assert_eq!(AuthenticatorApp::recovery_codes(&page.text).len(), 10);
    let reloaded = browser.post(ADD_PATH, &[("client_data", "")]).await;
    assert!(reloaded.contains_text("generate new ones under Security"), "{}", reloaded.text);
    assert!(reloaded.text.contains("href=\"/login/rules\"") && !is_signed_in(&browser).await);
    browser.open_and_submit("/login/rules", &[]).await;
    assert!(is_signed_in(&browser).await);
}

#[tokio::test]
async fn step_after_a_password_link_says_that_the_password_is_set() {
    let requirements: [fn(&Fixture); 2] =
        [require_for_all_users, |fixture| set_aup(fixture, SignatureRenewal::Immediately)];
    for require in requirements {
        let fixture = Fixture::new();
        require(&fixture);
        let browser = fixture.browser();
        let chosen = choose_first_password(&fixture, &browser).await;
        assert!(browser.get(chosen.location()).await.contains_text("Your password is set."));
        let later = browser.sign_in("/login", "carol", PASSWORD).await;
        assert!(!browser.get(later.location()).await.contains_text("Your password is set."));
    }
}

#[tokio::test]
async fn recovery_codes_are_downloaded_without_a_script() {
    let fixture = Fixture::new();
    let browser = fixture.browser();
    let (_, page) = accept_offer(&fixture, &browser).await;
    let file = browser.submit_form("", &page, &[]).await;
    assert_eq!(file.text.lines().skip(3).collect::<Vec<_>>(), AuthenticatorApp::recovery_codes(&page.text));
    assert!(file.text.starts_with("Recovery codes of carol, downloaded on "), "{}", file.text);
    assert_eq!(file.headers["content-disposition"], "attachment; filename=\"recovery-codes.txt\"");
    assert_eq!(file.headers["cache-control"], "no-store");
    assert_eq!(browser.submit_form("", &page, &[("codes", "<b>")]).await.status, 403);
    let cross_site = [("content-type", FORM_CONTENT_TYPE), ("sec-fetch-site", "cross-site")];
    assert_eq!(browser.send("POST", "/account/recovery-codes/download", &cross_site, "codes=a").await.status, 403);
}

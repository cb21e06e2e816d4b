//! Tests of the identity source pages that need no external server.

use woad_identity_sources::setting::{PRESETS, SETTINGS};
use woad_ui::text::Lang;

use super::fields;
use crate::testing::{Page, World};

const NEW: &str = "/identity-managers/new";

#[test]
fn every_setting_has_a_label() {
    for setting in SETTINGS {
        assert_ne!(fields::words(Lang::De, "idm-set-", setting.name), setting.name);
    }
}

#[tokio::test]
async fn every_preset_has_a_form_that_can_be_sent() {
    let world = World::new();
    let ada = world.browser("ada");
    let kinds = ada.get(NEW).await;
    for preset in PRESETS {
        let path = format!("{NEW}?preset={}", preset.id);
        assert!(kinds.says(&path));
        let answer = ada.answer_to(&path, &ada.get(&path).await, NEW, &[("id", "not an id")]).await;
        assert!(answer.status == 400 && answer.says("lower-case letters"), "{}: {}", preset.id, answer.text);
    }
}

#[tokio::test]
async fn settings_that_fail_their_test_are_saved_only_on_purpose_and_no_secret_comes_back() {
    let world = World::new();
    let (ada, path) = (world.browser("ada"), format!("{NEW}?preset=google"));
    let defaults: Vec<(String, &str)> = woad_identity_sources::setting::SETTINGS
        .iter()
        .filter(|setting| !["", "false"].contains(&setting.default))
        .map(|setting| (super::fields::id(setting), setting.default))
        .collect();
    let typed = [
        ("id", "Google"),
        ("issuer", "https://accounts.google.com"),
        ("client_id", "1234"),
        ("secret-client_secret", "s3cret-value"),
    ];
    let fields: Vec<_> = defaults.iter().map(|(id, value)| (id.as_str(), *value)).chain(typed).collect();
    let refused = ada.answer_to(&path, &ada.get(&path).await, NEW, &fields).await;
    assert!(
        refused.says("The test failed") && refused.says("1234") && !refused.says("s3cret-value"),
        "{}",
        refused.text
    );
    assert_eq!(ada.get("/identity-managers/google").await.status, 404);

    let saved = ada.answer_to(NEW, &refused, NEW, &[fields.as_slice(), &[("untested", "true")]].concat()).await;
    assert!(saved.location().starts_with("/identity-managers/google?"), "{}", saved.text);
    assert!(ada.get("/identity-managers/google").await.says("/login/with/google/back"));
    let form = ada.get("/identity-managers/google/change").await;
    assert!(form.says("It is set") && !form.says("s3cret-value"));
    assert_eq!(world.browser("mira").get("/identity-managers/google/change").await.status, 403);
}

#[tokio::test]
async fn a_scim_key_is_asked_for_on_the_overview_and_shown_once() {
    let world = World::new();
    let (ada, path, at) = (world.browser("ada"), format!("{NEW}?preset=scim"), "/identity-managers/hr");
    ada.answer_to(&path, &ada.get(&path).await, NEW, &[("id", "hr"), ("enabled", "true"), ("scim", "true")]).await;
    assert!(ada.get("/overview").await.says("has no SCIM key"));
    let csrf = ada.get(at).await.field("csrf");
    assert!(ada.post(at, &[("csrf", &csrf), ("act", "add-key")]).await.says("id=\"scim-key\""));
    assert!(!ada.get(at).await.says("id=\"scim-key\"") && !ada.get("/overview").await.says("has no SCIM key"));

    assert!(ada.post(at, &[("csrf", &csrf), ("act", "delete")]).await.says("Delete hr?"));
    ada.post(at, &[("csrf", &csrf), ("act", "delete"), ("sure", "hr")]).await;
    assert_eq!(ada.get(at).await.status, 404);
}

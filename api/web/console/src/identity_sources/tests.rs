//! Tests of the identity source pages that need no external server.

use std::collections::BTreeSet;

use woad_http::limits::MAX_PARAMETERS;
use woad_identity::users::group::{self, NewGroup};
use woad_identity::users::user::{self, Authority};
use woad_identity::{Caller, GroupId, SourceId};
use woad_identity_sources::SourceChange;
use woad_identity_sources::source_setting::{PRESETS, SETTINGS, SettingType};
use woad_ui::i18n::Lang;

use super::fields;
use crate::testing::{BEN, ConsoleFixture, PageExt, vo};

const NEW_PATH: &str = "/identity-managers/new";

#[test]
fn every_setting_has_a_label() {
    for setting in SETTINGS {
        assert_ne!(fields::setting_text(Lang::De, "source-set-", setting.name), setting.name);
    }
}

#[test]
fn every_label_belongs_to_a_setting_or_a_choice() {
    let mut keys = Vec::new();
    for setting in SETTINGS {
        keys.push(format!("source-set-{}", setting.name.replace('_', "-")));
        if let SettingType::Choice(choices) = setting.value_type {
            keys.extend(choices.iter().map(|choice| format!("source-choice-{choice}")));
        }
    }
    for key in fields::LABEL_KEYS {
        assert!(keys.iter().any(|known| known == key), "{key} is never looked up");
    }
}

#[tokio::test]
async fn every_preset_has_a_submittable_form() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let kinds = ada.get(NEW_PATH).await;
    for preset in PRESETS {
        let path = format!("{NEW_PATH}?preset={}", preset.id);
        assert!(kinds.contains_text(&path));
        let response = ada.submit_form_to(&path, &ada.get(&path).await, NEW_PATH, &[("id", "not an id")]).await;
        assert!(
            response.status == 400 && response.contains_text("lower-case letters"),
            "{}: {}",
            preset.id,
            response.text
        );
        let elements = response.elements();
        let form = elements.iter().skip_while(|element| element.get("action") != Some(NEW_PATH));
        let names: BTreeSet<_> =
            form.filter(|element| element.name != "button").filter_map(|element| element.get("name")).collect();
        // A browser also sends the one button that was pressed.
        assert!((1..MAX_PARAMETERS).contains(&names.len()), "{}: {names:?}", preset.id);
    }
}

#[tokio::test]
async fn failing_settings_are_saved_only_on_request_and_secrets_are_not_echoed() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let path = format!("{NEW_PATH}?preset=google");
    let defaults: Vec<(String, &str)> = woad_identity_sources::source_setting::SETTINGS
        .iter()
        .filter(|setting| !["", "false"].contains(&setting.default))
        .map(|setting| (super::fields::field_name(setting), setting.default))
        .collect();
    let entered_fields = [
        ("id", "Google"),
        ("issuer", "https://accounts.google.com"),
        ("client_id", "1234"),
        ("secret-client_secret", "s3cret-value"),
    ];
    let fields: Vec<_> = defaults.iter().map(|(id, value)| (id.as_str(), *value)).chain(entered_fields).collect();
    let error = ada.submit_form_to(&path, &ada.get(&path).await, NEW_PATH, &fields).await;
    assert!(
        error.contains_text("The test failed") && error.contains_text("1234") && !error.contains_text("s3cret-value"),
        "{}",
        error.text
    );
    assert_eq!(ada.get("/identity-managers/google").await.status, 404);

    let saved =
        ada.submit_form_to(NEW_PATH, &error, NEW_PATH, &[fields.as_slice(), &[("untested", "true")]].concat()).await;
    assert!(saved.location().starts_with("/identity-managers/google?"), "{}", saved.text);
    assert!(ada.get("/identity-managers/google").await.contains_text("/login/with/google/back"));
    let form = ada.get("/identity-managers/google/change").await;
    assert!(form.contains_text("It is set") && !form.contains_text("s3cret-value"));
    assert_eq!(fixture.browser("mira").get("/identity-managers/google/change").await.status, 403);
}

#[tokio::test]
async fn missing_scim_key_is_flagged_on_dashboard_and_new_key_is_shown_once() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let path = format!("{NEW_PATH}?preset=scim");
    let source_path = "/identity-managers/hr";
    ada.submit_form_to(&path, &ada.get(&path).await, NEW_PATH, &[("id", "hr"), ("enabled", "true"), ("scim", "true")])
        .await;
    assert!(ada.get("/overview").await.contains_text("has no SCIM key"));
    let csrf = ada.get(source_path).await.field_value("csrf");
    assert!(ada.post(source_path, &[("csrf", &csrf), ("act", "add-key")]).await.contains_text("id=\"scim-key\""));
    assert!(
        !ada.get(source_path).await.contains_text("id=\"scim-key\"")
            && !ada.get("/overview").await.contains_text("has no SCIM key")
    );

    assert!(ada.post(source_path, &[("csrf", &csrf), ("act", "delete")]).await.contains_text("Delete hr?"));
    ada.post(source_path, &[("csrf", &csrf), ("act", "delete"), ("sure", "hr")]).await;
    assert_eq!(ada.get(source_path).await.status, 404);
}

#[tokio::test]
async fn group_picker_shows_the_form_again_without_saving() {
    let fixture = ConsoleFixture::new();
    let staff = NewGroup { id: GroupId([0x57; 16]), name: "staff".into(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &staff, &Caller::system()));
    let ada = fixture.browser("ada");
    let fields = [("id", "hr"), ("enabled", "true"), ("scim", "true"), ("kept", "add:group_parent:staff")];
    let picked = ada.open_and_submit(&format!("{NEW_PATH}?preset=scim"), &fields).await;
    assert_eq!(ada.get("/identity-managers/hr").await.status, 404);
    ada.submit_form_to(NEW_PATH, &picked, NEW_PATH, &fields[..3]).await;
    assert_eq!(ada.get("/identity-managers/hr/change").await.field_value("group_parent-picked"), "staff");
}

#[tokio::test]
async fn paused_directory_is_sampled_only_for_administrators() {
    let fixture = ConsoleFixture::new();
    fixture.run_operation(|tx| user::grant_authority(tx, &vo(), BEN, Authority::Reader, &Caller::system()));
    let values = [("servers", "ldaps://ldap.example"), ("base", "dc=lab"), ("enabled", "false")];
    let values = values.map(|(name, value)| (name.to_owned(), Some(value.to_owned().into()))).into();
    let change = SourceChange { preset: Some("openldap".into()), values, if_revision: None };
    let id = SourceId::parse("lab").unwrap();
    fixture.run_operation(|tx| woad_identity_sources::save(tx, &vo(), &id, &change, &Caller::system()));
    // The fixture makes no outgoing requests.
    let (path, failure) = ("/identity-managers/lab", "The directory could not be read.");
    let ada = fixture.browser("ada");
    let page = ada.get(path).await;
    assert!(!page.contains_text(failure));
    ada.post(path, &[("csrf", &page.field_value("csrf")), ("act", "dry-run")]).await;
    assert!(ada.get(path).await.contains_text(failure));
    let page = fixture.browser("ben").get(path).await;
    assert!(page.status == 200 && !page.contains_text(failure));
}

//! Tests for the validation and normalisation of identity source settings.

use raft_store_core::DAY;
use serde_json::json;
use woad_identity::Caller;
use woad_identity::realms::realm;
use woad_settings::source_setting::{self, PRESETS, SETTINGS, SettingType};

use crate::testing::{Fixture, LDAP_SETTINGS, OIDC_SETTINGS, source_id, vo};
use crate::{SourceChangeError, SourceWarning, delete, find_source_view, list_warnings, setting_value};

#[test]
fn defaults_and_presets_are_normalised() {
    let defaults = SETTINGS.iter().map(|setting| (*setting, setting.default));
    for (setting, value) in defaults.chain(PRESETS.iter().flat_map(|preset| preset.values.iter().copied())) {
        assert_eq!(setting_value::normalise_value(setting, value).unwrap().as_str(), value, "{}", setting.name);
    }
    for preset in PRESETS {
        let settings = preset.prompts.iter().copied().chain(preset.values.iter().map(|(setting, _)| *setting));
        assert!(settings.into_iter().all(|setting| setting.kinds.contains(&preset.kind)), "{}", preset.id);
    }
}

#[test]
fn each_preset_reports_missing_settings_and_requires_only_those_it_prompts_for() {
    let fixture = Fixture::new();
    // For these presets a node generates a key first. The tests with real nodes cover them.
    let needs_key = |id: &str| {
        let change = crate::SourceChange { preset: Some(id.to_owned()), ..crate::SourceChange::default() };
        change.needs_saml_key() || change.is_joining_federation()
    };
    for preset in PRESETS.iter().filter(|preset| !needs_key(preset.id)) {
        let fill_setting = |setting: &&'static source_setting::SourceSetting| {
            let value = match (setting.name, setting.value_type) {
                ("servers", _) => "ldaps://dc.example",
                ("tenants", _) => "11111111-2222-3333-4444-555555555555",
                (_, SettingType::Url) => "https://there.example",
                (_, SettingType::Pem | SettingType::Date) => "",
                _ => "x",
            };
            (setting.name, value)
        };
        if let Some(first) = preset.prompts.first() {
            let missing = fixture.save(preset.id, Some(preset.id), &[]).unwrap_err().to_string();
            assert!(
                preset.prompts.iter().any(|one| missing == format!("{}: is required", one.name)),
                "{}: {missing}",
                first.name
            );
        }
        fixture.save(preset.id, Some(preset.id), &preset.prompts.iter().map(fill_setting).collect::<Vec<_>>()).unwrap();
    }
    assert_eq!(fixture.save("staff", Some("openldap"), LDAP_SETTINGS), Err(SourceChangeError::AlreadyExists));
    assert_eq!(fixture.save("other", Some("novell"), &[]), Err(SourceChangeError::UnknownPreset));
}

#[test]
fn equivalent_values_are_normalised_to_one_form() {
    for (setting, input, normalised) in [
        (source_setting::SERVERS, " ldaps://a ,\r\nldaps://b\t", "ldaps://a ldaps://b"),
        (source_setting::ENABLED, "YES", "true"),
        (source_setting::MAX_AGE, "0", "0s"),
        (source_setting::MAX_AGE, "", "5m"),
        (source_setting::JIT, "Create", "create"),
        (source_setting::GROUP_MAP, "a=b\r\n\r\n c=d \r\n", "a=b\nc=d"),
        (source_setting::BIND_PASSWORD, " pass word \r\n", " pass word "),
    ] {
        assert_eq!(setting_value::normalise_value(setting, input).unwrap().as_str(), normalised);
    }
}

#[test]
fn invalid_setting_error_names_the_setting_and_the_expected_value() {
    let fixture = Fixture::new();
    fixture.save("op", Some("oidc"), OIDC_SETTINGS).unwrap();
    for (source_id, name, value, reason) in [
        ("staff", "servers", "https://ldap.example", "such as ldaps://"),
        ("staff", "filter", "(a=b))(|(c=d)", "one filter in brackets"),
        ("staff", "login_attributes", "uid)(x", "the name of an attribute"),
        ("staff", "bind_dn", "cn=woad", "bind_password: is required"),
        ("staff", "page_size", "0", "from 1 to 5000"),
        ("staff", "profile", "administrator=isAdmin", "one of given_name"),
        ("staff", "attributes", "1st=cn", "is not a letter"),
        ("staff", "default_groups", "nowhere", "there is no group nowhere"),
        ("staff", "certificate", "abc", "certificates in PEM"),
        ("staff", "issuer", "https://x.example", "has no setting issuer"),
        ("staff", "require", "has(", "a name is expected"),
        ("op", "issuer", "http://op.example", "an https URL"),
        ("op", "issuer", "https://elsewhere.example", "client_secret: must be entered again because issuer changes"),
        ("op", "algorithms", "RS256 HS256", "public keys"),
        ("op", "algorithms", "none", "public keys"),
        ("op", "secret_ends", "31.12.2027", "such as 2027-12-31"),
    ] {
        let error = fixture.save(source_id, None, &[(name, value)]).unwrap_err().to_string();
        assert!(error.contains(reason), "{name}: {error}");
    }
    let conflict_error =
        fixture.save("op", None, &[("scim", "true"), ("endpoint", "https://groups.example")]).unwrap_err();
    assert!(conflict_error.to_string().contains("cannot be combined with scim"));
}

#[test]
fn only_one_provider_can_use_the_indigo_callback_without_iss() {
    let fixture = Fixture::new();
    let without_iss = [OIDC_SETTINGS, &[("callback", "indigo-without-iss")]].concat();
    fixture.save("one", Some("oidc"), &without_iss).unwrap();
    assert!(
        fixture
            .save("two", Some("oidc"), &without_iss)
            .unwrap_err()
            .to_string()
            .contains("one already uses this callback without iss")
    );
    fixture.save("two", Some("oidc"), &[OIDC_SETTINGS, &[("callback", "indigo")]].concat()).unwrap();
}

#[test]
fn secret_is_never_shown_and_its_expiry_raises_a_warning() {
    let fixture = Fixture::new();
    fixture.save("op", Some("oidc"), &[OIDC_SETTINGS, &[("secret_ends", "2027-03-01")]].concat()).unwrap();
    let source_view = fixture.memory_store.with_view(|view| {
        find_source_view(view, &realm::get(view, &vo())?.unwrap(), &source_id("op"), &Caller::system())
    });
    let events = fixture.memory_store.with_view(|view| view.audit_events("vo", 0, 99)).unwrap();
    let debug_output = format!("{:?} {:?}", source_view.unwrap(), fixture.source("op"));
    assert!(
        debug_output.contains("client_secret")
            && !debug_output.contains("s3cret")
            && !format!("{events:?}").contains("115, 51, 99, 114")
    );
    let source = fixture.source("op");
    let load_warnings = || fixture.memory_store.with_view(|view| list_warnings(view, &source)).unwrap();
    assert_eq!(load_warnings(), []);
    fixture.advance_time(DAY * 20);
    assert!(matches!(load_warnings()[..], [SourceWarning::SecretEnds { .. }]));
}

#[test]
fn source_with_users_cannot_change_id_from_or_be_deleted() {
    let fixture = Fixture::new();
    let mira = fixture.upsert(&json!({"entryUUID": "1", "uid": "mira"})).user.unwrap();
    assert!(fixture.save("staff", None, &[("id_from", "uid")]).unwrap_err().to_string().contains("identified by it"));
    let delete_source =
        || fixture.memory_store.run(|tx| delete(tx, &vo(), &source_id("staff"), &Caller::system())).unwrap();
    assert_eq!(delete_source(), Err(SourceChangeError::HasUsers));
    fixture.run_operation(|tx| crate::move_user(tx, &vo(), mira, None, &Caller::system()));
    assert_eq!(delete_source(), Ok(()));
}

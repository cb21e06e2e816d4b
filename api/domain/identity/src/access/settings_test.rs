//! Tests of which roles may change which realm settings.

use raft_store_core::StoreError;
use serde_json::{Value, json};

use super::roles_test::{ADA, AUDREY, BEN, CLEO, MAX, PIA, ROBIN, setup};
use super::tests::{client_token_caller, session_caller, user_token_caller};
use super::*;
use crate::ids::VoName;
use crate::protocols::voms::{self, VoSettings};
use crate::realms::realm::{self, RealmPatch, SettingsPatch};
use crate::testing::{root, vo};
use crate::tokens::token::testing::TokenFixture;

/// The settings that administrators may change without an operator.
const ADMINISTRATOR_SETTINGS: [&str; 39] = [
    "hold_emails",
    "second_factor_for",
    "second_factor_groups",
    "trusted_device_days",
    "view_as_user_minutes",
    "certificate_emails",
    "passwords_for_administrators_only",
    "hide_password_form",
    "password_reset_by_email",
    "display_name",
    "logo",
    "accent_colour",
    "session_idle_seconds",
    "session_absolute_seconds",
    "password_min_length",
    "password_pattern",
    "support_url",
    "support_mail",
    "privacy_url",
    "registration",
    "registration_groups",
    "default_groups",
    "membership_days",
    "end_grace_days",
    "removal_days",
    "unused_account_days",
    "unused_client_days",
    "requests_mail",
    "mail_language",
    "profile_fields",
    "editable_fields",
    "operator_name",
    "operator_url",
    "service_description",
    "information_url",
    "technical_contact",
    "security_contact",
    "administrative_contact",
    "saml_idp_categories",
];

/// Builds one patch per changeable realm setting, with the setting's current value.
fn patches(fixture: &TokenFixture) -> Vec<(String, RealmPatch)> {
    let row = fixture.realm().row;
    let settings = serde_json::to_value(SettingsPatch::from(&row.settings().unwrap())).unwrap();
    let Value::Object(settings) = settings else { panic!("{settings}") };
    let to_patch = |(name, value): (String, Value)| {
        let settings = serde_json::from_value(json!({ name.clone(): value })).unwrap();
        (name, RealmPatch { settings, ..RealmPatch::default() })
    };
    let hosts = row.hosts.iter().map(|host| realm::HostName::parse(host).unwrap()).collect();
    let others = [
        ("display_name", RealmPatch { display_name: Some(row.display_name), ..RealmPatch::default() }),
        ("logo", RealmPatch { logo: Some(Vec::new()), ..RealmPatch::default() }),
        ("hosts", RealmPatch { hosts: Some(hosts), ..RealmPatch::default() }),
    ];
    settings.into_iter().map(to_patch).chain(others.map(|(name, patch)| (name.to_owned(), patch))).collect()
}

/// Returns the names of the settings that a caller may change.
fn changeable_settings(fixture: &TokenFixture, caller: &Caller) -> Vec<String> {
    let is_allowed = |patch: &RealmPatch| match fixture.store.run(|tx| realm::update(tx, &vo(), patch, None, caller)) {
        Ok(result) => result.is_ok(),
        Err(StoreError::Denied(_)) => false,
        Err(error) => panic!("{patch:?}: {error}"),
    };
    patches(fixture).into_iter().filter(|(_, patch)| is_allowed(patch)).map(|(name, _)| name).collect()
}

#[test]
fn administrators_change_user_and_branding_settings_and_operators_change_all() {
    let fixture = setup();
    let sort_names = |mut names: Vec<String>| {
        names.sort();
        names
    };
    let expected = sort_names(ADMINISTRATOR_SETTINGS.map(str::to_owned).to_vec());
    assert_eq!(sort_names(changeable_settings(&fixture, &session_caller(&fixture, ADA))), expected);
    assert_eq!(
        sort_names(changeable_settings(&fixture, &client_token_caller(&fixture, "administers", "iam:admin.write"))),
        expected
    );
    assert_eq!(changeable_settings(&fixture, &root()).len(), patches(&fixture).len());
    // A reader, a user administrator, a client administrator, an auditor, a group manager and an ordinary member.
    for user in [ROBIN, PIA, CLEO, AUDREY, MAX, BEN] {
        assert_eq!(changeable_settings(&fixture, &session_caller(&fixture, user)), [""; 0], "{user}");
    }
    assert_eq!(
        changeable_settings(&fixture, &user_token_caller(&fixture, ADA, "openid")),
        [""; 0],
        "a token grants no more than its scopes"
    );
}

#[test]
fn one_operator_setting_makes_the_whole_update_require_an_operator() {
    let fixture = setup();
    let settings = SettingsPatch { membership_days: Some(30), id_token_seconds: Some(60), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    let ada = session_caller(&fixture, ADA);
    let denied = fixture.store.run(|tx| realm::update(tx, &vo(), &patch, None, &ada));
    assert!(matches!(denied, Err(StoreError::Denied(_))), "{denied:?}");
    assert_eq!(fixture.realm().row.membership_days, 0);
}

#[test]
fn administrators_change_a_vos_policy_but_nothing_that_nodes_or_sites_depend_on() {
    let fixture = setup();
    let (name, settings) = (VoName::parse("lab").unwrap(), VoSettings::new("voms.lab.example", 15000));
    fixture.store.run(|tx| voms::create(tx, &vo(), &name, &settings, &root())).unwrap().unwrap();
    let is_denied = |user, edit: fn(&mut VoSettings)| {
        let caller = session_caller(&fixture, user);
        matches!(
            fixture.store.run(|tx| voms::update(tx, &vo(), &name, edit, None, &caller)),
            Err(StoreError::Denied(_))
        )
    };
    assert!(is_denied(PIA, |settings| settings.public_member_list = true));
    assert!(!is_denied(ADA, |settings| settings.public_member_list = true));
    assert!(is_denied(ADA, |settings| settings.port = 15001));
    assert!(is_denied(ADA, |settings| settings.host.push('s')));
    assert!(is_denied(ADA, |settings| settings.short_fqans = true));
    assert!(is_denied(ADA, |settings| settings.role_label.push('s')));
}

//! Tests of which roles may change which realm settings.

use raft_store_core::StoreError;
use serde_json::{Value, json};

use super::roles_test::scene;
use super::tests::{service, signed_in, token_of};
use super::*;
use crate::realm::{self, RealmPatch, SettingsPatch};
use crate::testing::{root, vo};
use crate::token::scene::{Scene, uid};

/// The settings that administrators may change without an operator.
const OURS: [&str; 21] = [
    "second_factor_for",
    "second_factor_groups",
    "passwords_for_administrators_only",
    "hide_password_form",
    "display_name",
    "logo",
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
];

/// Builds one patch per changeable realm setting, with the setting's current value.
fn patches(scene: &Scene) -> Vec<(String, RealmPatch)> {
    let row = scene.realm().row;
    let settings = serde_json::to_value(SettingsPatch::from(&row.settings().unwrap())).unwrap();
    let Value::Object(settings) = settings else { panic!("{settings}") };
    let of_setting = |(name, value): (String, Value)| {
        let settings = serde_json::from_value(json!({ name.clone(): value })).unwrap();
        (name, RealmPatch { settings, ..RealmPatch::default() })
    };
    let hosts = row.hosts.iter().map(|host| realm::HostName::parse(host).unwrap()).collect();
    let others = [
        ("display_name", RealmPatch { display_name: Some(row.display_name), ..RealmPatch::default() }),
        ("logo", RealmPatch { logo: Some(Vec::new()), ..RealmPatch::default() }),
        ("hosts", RealmPatch { hosts: Some(hosts), ..RealmPatch::default() }),
    ];
    settings.into_iter().map(of_setting).chain(others.map(|(name, patch)| (name.to_owned(), patch))).collect()
}

/// Returns the names of the settings that a caller may change.
fn allowed(scene: &Scene, caller: &Caller) -> Vec<String> {
    let may = |patch: &RealmPatch| match scene.store.run(|tx| realm::update(tx, &vo(), patch, None, caller)) {
        Ok(done) => done.is_ok(),
        Err(StoreError::Denied(_)) => false,
        Err(error) => panic!("{patch:?}: {error}"),
    };
    patches(scene).into_iter().filter(|(_, patch)| may(patch)).map(|(name, _)| name).collect()
}

#[test]
fn administrators_change_what_concerns_their_people_and_looks_and_operators_everything() {
    let scene = scene();
    let sorted = |mut names: Vec<String>| {
        names.sort();
        names
    };
    let ours = sorted(OURS.map(str::to_owned).to_vec());
    assert_eq!(sorted(allowed(&scene, &signed_in(&scene, uid(3)))), ours);
    assert_eq!(sorted(allowed(&scene, &service(&scene, "administers", "iam:admin.write"))), ours);
    assert_eq!(allowed(&scene, &root()).len(), patches(&scene).len());
    // A reader, a user administrator, a client administrator, an auditor, a group manager and an ordinary member.
    for person in [4, 5, 6, 7, 8, 2] {
        assert_eq!(allowed(&scene, &signed_in(&scene, uid(person))), [""; 0], "{person}");
    }
    assert_eq!(allowed(&scene, &token_of(&scene, 3, "openid")), [""; 0], "a token lends no more than its scopes");
}

#[test]
fn one_setting_of_the_operators_makes_a_whole_change_theirs() {
    let scene = scene();
    let settings =
        SettingsPatch { membership_days: Some(30), session_idle_seconds: Some(60), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    let ada = signed_in(&scene, uid(3));
    let refused = scene.store.run(|tx| realm::update(tx, &vo(), &patch, None, &ada));
    assert!(matches!(refused, Err(StoreError::Denied(_))), "{refused:?}");
    assert_eq!(scene.realm().row.membership_days, 0);
}

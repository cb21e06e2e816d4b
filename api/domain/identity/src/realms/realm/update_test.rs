use prost::Message;
use raft_store_core::{ClusterLevel, Revision, StoredRecord};
use woad_settings::{FieldType, REALM_SETTINGS};

use super::*;
use crate::clients::client::OriginConflictError;
use crate::golden::{compare, hex};
use crate::ids::GroupId;
use crate::testing::{TestRealm, id, root, vo};
use crate::tokens::token::JwtProfile;
use crate::users::group::{self, NewGroup};

/// Returns the start and end of a PNG file with this width and height.
fn png(width: u32, height: u32) -> Vec<u8> {
    let mut png = b"\x89PNG\r\n\x1a\n\0\0\0\x0dIHDR".to_vec();
    png.extend_from_slice(&width.to_be_bytes());
    png.extend_from_slice(&height.to_be_bytes());
    png.extend_from_slice(b"\0\0\0\0IEND");
    png
}

fn patch_realm(fixture: &TestRealm, patch: &RealmPatch) -> Result<StoredRecord<Realms>, UpdateRealmError> {
    fixture.transact(|tx| update(tx, &vo(), patch, None, &root()))
}

fn settings_patch(settings: SettingsPatch) -> RealmPatch {
    RealmPatch { settings, ..RealmPatch::default() }
}

#[test]
fn only_the_specified_fields_change() {
    let fixture = TestRealm::new();
    let before = fixture.realm();
    let patch = RealmPatch {
        display_name: Some("An organisation".into()),
        ..settings_patch(SettingsPatch {
            default_profile: Some("wlcg".into()),
            session_idle_seconds: Some(60),
            ..SettingsPatch::default()
        })
    };
    let changed = patch_realm(&fixture, &patch).unwrap();
    assert_eq!(changed.revision, Revision::UNCOMMITTED);
    let after = fixture.realm();
    assert_eq!(after.row, changed.row);
    let expected =
        Settings { default_profile: JwtProfile::Wlcg, session_idle_seconds: 60, ..before.row.settings().unwrap() };
    assert_eq!(after.row.settings().unwrap(), expected);
    assert_eq!((after.row.display_name.as_str(), &after.row.issuer), ("An organisation", &before.row.issuer));
    let revision = fixture.revision();
    assert_eq!(patch_realm(&fixture, &patch).unwrap(), after, "repeating the patch changes nothing");
    assert_eq!(fixture.revision(), revision);
    let events = fixture.events();
    assert_eq!(events.last().unwrap()["changes"].to_string(), r#"{"fields":["display_name","settings"]}"#);
}

#[test]
fn every_setting_round_trips_through_the_record() {
    let fixture = TestRealm::new();
    assert_eq!(fixture.realm().row.settings().unwrap(), Settings::default());
    let group = NewGroup { id: GroupId([1; 16]), name: "shifters".into(), ..NewGroup::default() };
    fixture.transact(|tx| group::create(tx, &vo(), &group, &root())).unwrap();
    let full_patch = SettingsPatch {
        access_token_alg: Some("RS256".into()),
        grace_ms: Some(1),
        default_profile: Some("wlcg".into()),
        include_nbf: Some(true),
        nbf_offset_seconds: Some(2),
        jwks_max_age_seconds: Some(3),
        access_token_seconds: Some(4),
        max_access_token_seconds: Some(5),
        email_unique: Some(false),
        password_min_length: Some(15),
        password_pattern: Some("[a-z]+".into()),
        session_idle_seconds: Some(6),
        session_absolute_seconds: Some(7),
        refresh_token_seconds: Some(8),
        id_token_seconds: Some(9),
        include_authn_info: Some(true),
        support_url: Some("https://help.example/".into()),
        support_mail: Some("help@help.example".into()),
        accent_colour: Some("#aa3300".into()),
        privacy_url: Some("https://privacy.example/".into()),
        certificate_host: Some("vo.example.org".into()),
        client_registration: Some("anyone".into()),
        registration_scopes: Some("storage.read:/ compute.read".into()),
        affiliation_scope: Some("lab.example".into()),
        entitlement_namespace: Some("urn:geant:lab.example".into()),
        client_requests_per_minute: Some(600),
        person_tokens_per_minute: Some(60),
        scim_include: Some("authorities attribute:nickname".into()),
        hide_statistics: Some(true),
        registration: Some("approval".into()),
        registration_groups: Some("cms, cms/analysis".into()),
        default_groups: Some("everybody".into()),
        membership_days: Some(365),
        end_grace_days: Some(7),
        removal_days: Some(23),
        unused_account_days: Some(400),
        unused_client_days: Some(200),
        requests_mail: Some("join@example.org".into()),
        mail_language: Some("de".into()),
        profile_fields: Some("affiliation=mandatory notes=hidden".into()),
        editable_fields: Some("name attribute:orcid".into()),
        cluster_health: Some(true),
        second_factor_for: Some("everybody".into()),
        second_factor_groups: Some(group.id.to_string()),
        trusted_device_days: Some(14),
        view_as_user_minutes: Some(15),
        proxy_certificate_seconds: Some(3600),
        certificate_emails: Some(true),
        passwords_for_administrators_only: Some(true),
        hide_password_form: Some(true),
        password_reset_by_email: Some("on".into()),
        client_document_sources: Some("app.example".into()),
        federation_anchors: Some("https://anchor.example".into()),
        federation_required_marks: Some("https://refeds.org/sirtfi".into()),
        federation_authorities: Some("https://superior.example".into()),
        federation_trust_marks: Some("e30.eyJ0cnVzdF9tYXJrX3R5cGUiOiJhIn0.AA".into()),
        operator_name: Some("The Lab".into()),
        operator_url: Some("https://lab.example/".into()),
        service_description: Some("Sign-in".into()),
        information_url: Some("https://lab.example/about".into()),
        technical_contact: Some("t@lab.example".into()),
        security_contact: Some("s@lab.example".into()),
        administrative_contact: Some("a@lab.example".into()),
        saml_idp_categories: Some("sirtfi".into()),
        hold_emails: Some(true),
    };
    let row = patch_realm(&fixture, &settings_patch(full_patch.clone())).unwrap().row;
    let settings = row.settings().unwrap();
    assert_eq!(settings, full_patch.apply_to(Settings::default()).unwrap());
    assert_eq!(SettingsPatch::from(&settings), full_patch);
    compare("realm-settings.txt", &format!("{}\n", hex(&row.encode_to_vec())));
}

#[test]
fn list_of_settings_matches_the_api() {
    let defaults = serde_json::to_value(SettingsPatch::from(&Settings::default())).unwrap();
    assert_eq!(defaults.as_object().unwrap().len(), REALM_SETTINGS.len());
    for setting in REALM_SETTINGS {
        let value = &defaults[setting.name];
        let has_expected_type = match setting.value {
            FieldType::Switch => value.is_boolean(),
            FieldType::Number | FieldType::Seconds | FieldType::Milliseconds => value.is_u64(),
            FieldType::Text(_) => value.is_string(),
            FieldType::Texts(_) => value.is_array(),
        };
        assert!(has_expected_type, "{}: {value}", setting.name);
    }
}

#[test]
fn realm_that_predates_a_setting_has_its_default() {
    let first_release = Realm { access_token_alg: 1, default_profile: 1, ..Realm::default() };
    assert_eq!(first_release.settings().unwrap().find_level_error(ClusterLevel::FIRST), None);
}

#[test]
fn settings_outside_their_limits_are_rejected() {
    let fixture = TestRealm::new();
    let before = fixture.revision();
    let empty_patch = SettingsPatch::default;
    let cases = vec![
        ("access_token_alg", SettingsPatch { access_token_alg: Some("EdDSA".into()), ..empty_patch() }),
        ("grace_ms", SettingsPatch { grace_ms: Some(60_001), ..empty_patch() }),
        ("password_min_length", SettingsPatch { password_min_length: Some(7), ..empty_patch() }),
        ("password_min_length", SettingsPatch { password_min_length: Some(65), ..empty_patch() }),
        ("password_pattern", SettingsPatch { password_pattern: Some("(".into()), ..empty_patch() }),
        ("scim_include", SettingsPatch { scim_include: Some("passwords".into()), ..empty_patch() }),
        ("password_pattern", SettingsPatch { password_pattern: Some("a)|(b".into()), ..empty_patch() }),
        ("password_pattern", SettingsPatch { password_pattern: Some("x".repeat(513)), ..empty_patch() }),
        ("password_pattern", SettingsPatch { password_pattern: Some("((x{100}){100}){100}".into()), ..empty_patch() }),
        ("session_absolute_seconds", SettingsPatch { session_absolute_seconds: Some(0), ..empty_patch() }),
        ("session_idle_seconds", SettingsPatch { session_idle_seconds: Some(0), ..empty_patch() }),
        ("session_idle_seconds", SettingsPatch { session_absolute_seconds: Some(60), ..empty_patch() }),
        ("refresh_token_seconds", SettingsPatch { refresh_token_seconds: Some(34_560_001), ..empty_patch() }),
        ("unused_account_days", SettingsPatch { unused_account_days: Some(29), ..empty_patch() }),
        ("id_token_seconds", SettingsPatch { id_token_seconds: Some(0), ..empty_patch() }),
        ("support_url", SettingsPatch { support_url: Some("javascript:alert(1)".into()), ..empty_patch() }),
        ("support_mail", SettingsPatch { support_mail: Some("invalid".into()), ..empty_patch() }),
        ("registration_scopes", SettingsPatch { registration_scopes: Some("iam:admin.read".into()), ..empty_patch() }),
        ("registration_scopes", SettingsPatch { registration_scopes: Some("openid ssh-keys".into()), ..empty_patch() }),
        ("registration_scopes", SettingsPatch { registration_scopes: Some("storage.read".into()), ..empty_patch() }),
        ("registration_scopes", SettingsPatch { registration_scopes: Some("x ".repeat(2000)), ..empty_patch() }),
    ];
    for (name, settings) in cases {
        match patch_realm(&fixture, &settings_patch(settings)) {
            Err(UpdateRealmError::InvalidSetting(error)) => assert_eq!(error.name, name),
            other => panic!("{name}: {other:?}"),
        }
    }
    let name = RealmPatch { display_name: Some("a\u{202e}b".into()), ..RealmPatch::default() };
    assert!(matches!(patch_realm(&fixture, &name), Err(UpdateRealmError::InvalidDisplayName(_))));
    assert_eq!(fixture.revision(), before);
}

#[test]
fn a_logo_is_a_small_png() {
    let fixture = TestRealm::new();
    let read_logo = || fixture.store.with_view(|view| get_logo(view, &vo())).unwrap().map(|stored| stored.row.png);
    let logo_patch = |png: &[u8]| RealmPatch { logo: Some(png.to_vec()), ..RealmPatch::default() };
    let picture = png(64, 64);
    let realm = fixture.realm();
    let before = fixture.revision();
    assert_eq!(patch_realm(&fixture, &logo_patch(&picture)).unwrap(), realm, "the realm record is unchanged");
    assert_eq!(read_logo().as_ref(), Some(&picture));
    assert_ne!(fixture.revision(), before);
    let before = fixture.revision();
    patch_realm(&fixture, &logo_patch(&picture)).unwrap();
    assert_eq!(fixture.revision(), before, "nothing to do");
    let mut large = png(64, 64);
    let truncated_picture = &picture[..20];
    large.resize(MAX_LOGO_BYTES + 1, 0);
    for (bad, reason) in [
        (&b"<svg/>"[..], LogoError::NotPng),
        (b"GIF89a", LogoError::NotPng),
        (truncated_picture, LogoError::NotPng),
        (&picture[..24], LogoError::Truncated),
        (&large, LogoError::TooLarge),
        (&png(0, 64), LogoError::InvalidDimensions),
        (&png(64, MAX_LOGO_SIDE + 1), LogoError::InvalidDimensions),
    ] {
        assert_eq!(patch_realm(&fixture, &logo_patch(bad)), Err(UpdateRealmError::InvalidLogo(reason)));
    }
    patch_realm(&fixture, &logo_patch(b"")).unwrap();
    assert_eq!(read_logo(), None);
}

#[test]
fn stale_revision_is_reported() {
    let fixture = TestRealm::new();
    let realm = fixture.realm();
    let name_patch = |name: &str| RealmPatch { display_name: Some(name.into()), ..RealmPatch::default() };
    let rename_at_revision =
        |name: &str| fixture.transact(|tx| update(tx, &vo(), &name_patch(name), Some(realm.revision), &root()));
    rename_at_revision("one").unwrap();
    assert_eq!(rename_at_revision("two"), Err(UpdateRealmError::RevisionMismatch));
    let nowhere = crate::ids::RealmId::parse("nowhere").unwrap();
    let missing = fixture.transact(|tx| update(tx, &nowhere, &name_patch("x"), None, &root()));
    assert_eq!(missing, Err(UpdateRealmError::NotFound));
}

#[test]
fn host_names_can_be_replaced_but_must_include_the_issuer_host() {
    let fixture = TestRealm::new();
    let hosts_patch = |names: &[&str]| {
        let hosts = names.iter().map(|name| HostName::parse(name).unwrap()).collect();
        RealmPatch { hosts: Some(hosts), ..RealmPatch::default() }
    };
    let realm_host = fixture.realm().row.hosts[0].clone();
    let with_port = format!("{realm_host}:8444");
    let changed = patch_realm(&fixture, &hosts_patch(&[&realm_host, &with_port])).unwrap();
    assert_eq!(changed.row.hosts, [realm_host.clone(), with_port.clone()]);
    let lookup =
        |host: &str| fixture.store.with_view(|view| find_by_host(view, &HostName::parse(host).unwrap())).unwrap();
    assert_eq!(lookup(&with_port).unwrap().key, vo());
    assert_eq!(patch_realm(&fixture, &hosts_patch(&[&with_port])), Err(UpdateRealmError::IssuerHostMissing));
    for bad in [&[][..], &[&realm_host, &realm_host]] {
        let bad: Vec<&str> = bad.iter().map(|host: &&String| host.as_str()).collect();
        assert_eq!(patch_realm(&fixture, &hosts_patch(&bad)), Err(UpdateRealmError::InvalidHosts));
    }
    patch_realm(&fixture, &hosts_patch(&[&realm_host])).unwrap();
    assert!(lookup(&with_port).is_none());
}

#[test]
fn host_of_a_forward_auth_origin_cannot_be_added() {
    let fixture = TestRealm::new();
    let origin = "https://wiki.example.org:8443";
    let fields = serde_json::json!({"grant_types": ["authorization_code"], "forward_auth_origins": [origin]});
    fixture.add_client("wiki", "openid", serde_json::from_value(fields).unwrap());
    let add_host = |host: &str| {
        let hosts = ["vo.example.org", host].map(|name| HostName::parse(name).unwrap()).to_vec();
        patch_realm(&fixture, &RealmPatch { hosts: Some(hosts), ..RealmPatch::default() }).map(drop)
    };
    for host in ["wiki.example.org", "wiki.example.org:8443", "WIKI.example.org:9000"] {
        let conflict = OriginConflictError { realm: vo(), client: id("wiki"), origin: origin.to_owned() };
        assert_eq!(add_host(host), Err(UpdateRealmError::HostUsedByClient(conflict)), "{host}");
    }
    assert_eq!(add_host("login.example.org"), Ok(()));
}

#[test]
fn new_settings_need_a_finalised_upgrade() {
    let settings = Settings { support_mail: "help@example.org".into(), ..Settings::default() };
    let error = settings.find_level_error(ClusterLevel::FIRST).unwrap();
    assert_eq!(error.to_string(), "support_mail must be left out until the cluster's upgrade is finalised");
    assert_eq!(settings.find_level_error(ClusterLevel(2)), None);
    assert_eq!(Settings::default().find_level_error(ClusterLevel::FIRST), None);
}

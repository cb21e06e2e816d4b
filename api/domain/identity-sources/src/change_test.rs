//! Tests for the validation and normalisation of identity source settings.

use std::time::Duration;

use serde_json::json;
use woad_identity::{Caller, realm};
use woad_settings::idm::{self, PRESETS, SETTINGS, Type};

use crate::testing::{CLIENT, DIRECTORY, World, id, vo};
use crate::{Attention, NotChanged, attention, check, delete, status};

#[test]
fn defaults_and_presets_are_in_the_form_that_is_kept() {
    let defaults = SETTINGS.iter().map(|setting| (*setting, setting.default));
    for (setting, value) in defaults.chain(PRESETS.iter().flat_map(|preset| preset.values.iter().copied())) {
        assert_eq!(check::value(setting, value).unwrap().as_str(), value, "{}", setting.name);
    }
    for preset in PRESETS {
        let named = preset.asks.iter().copied().chain(preset.values.iter().map(|(setting, _)| *setting));
        assert!(named.into_iter().all(|setting| setting.kinds.contains(&preset.kind)), "{}", preset.id);
    }
}

#[test]
fn each_preset_names_what_is_missing_and_needs_no_more_than_it_asks_for() {
    let world = World::new();
    // For these presets a node generates a key first. The tests with real nodes cover them.
    let needs_key = |id: &str| {
        let change = crate::Change { preset: Some(id.to_owned()), ..crate::Change::default() };
        change.lacks_key() || change.joins_federation()
    };
    for preset in PRESETS.iter().filter(|preset| !needs_key(preset.id)) {
        let filled = |setting: &&'static idm::Setting| {
            let value = match (setting.name, setting.value) {
                ("servers", _) => "ldaps://dc.example",
                ("tenants", _) => "11111111-2222-3333-4444-555555555555",
                (_, Type::Url) => "https://there.example",
                (_, Type::Pem | Type::Day) => "",
                _ => "x",
            };
            (setting.name, value)
        };
        if let Some(first) = preset.asks.first() {
            let missing = world.save(preset.id, Some(preset.id), &[]).unwrap_err().to_string();
            assert!(
                preset.asks.iter().any(|one| missing == format!("{}: is needed", one.name)),
                "{}: {missing}",
                first.name
            );
        }
        world.save(preset.id, Some(preset.id), &preset.asks.iter().map(filled).collect::<Vec<_>>()).unwrap();
    }
    assert_eq!(world.save("staff", Some("openldap"), DIRECTORY), Err(NotChanged::Exists));
    assert_eq!(world.save("other", Some("novell"), &[]), Err(NotChanged::Preset));
}

#[test]
fn a_value_is_the_same_however_it_is_written() {
    for (setting, given, kept) in [
        (idm::SERVERS, " ldaps://a ,\r\nldaps://b\t", "ldaps://a ldaps://b"),
        (idm::ENABLED, "YES", "true"),
        (idm::MAX_AGE, "0", "0s"),
        (idm::MAX_AGE, "", "5m"),
        (idm::NEWCOMERS, "Create", "create"),
        (idm::GROUP_MAP, "a=b\r\n\r\n c=d \r\n", "a=b\nc=d"),
        (idm::BIND_PASSWORD, " pass word \r\n", " pass word "),
    ] {
        assert_eq!(check::value(setting, given).unwrap().as_str(), kept);
    }
}

#[test]
fn a_wrong_setting_is_named_with_what_would_be_right() {
    let world = World::new();
    world.save("op", Some("oidc"), CLIENT).unwrap();
    for (manager, name, value, why) in [
        ("staff", "servers", "https://ldap.example", "such as ldaps://"),
        ("staff", "filter", "(a=b))(|(c=d)", "one filter in brackets"),
        ("staff", "login_attributes", "uid)(x", "the name of an attribute"),
        ("staff", "bind_dn", "cn=woad", "bind_password: is needed"),
        ("staff", "page_size", "0", "from 1 to 5000"),
        ("staff", "profile", "administrator=isAdmin", "one of given_name"),
        ("staff", "attributes", "1st=cn", "is not a letter"),
        ("staff", "default_groups", "nowhere", "there is no group nowhere"),
        ("staff", "certificate", "abc", "certificates in PEM"),
        ("staff", "issuer", "https://x.example", "has no setting issuer"),
        ("staff", "require", "has(", "a name is expected"),
        ("op", "issuer", "http://op.example", "an https address"),
        ("op", "issuer", "https://elsewhere.example", "client_secret: give it again, since issuer changes"),
        ("op", "algorithms", "RS256 HS256", "public keys"),
        ("op", "algorithms", "none", "public keys"),
        ("op", "secret_ends", "31.12.2027", "such as 2027-12-31"),
    ] {
        let refused = world.save(manager, None, &[(name, value)]).unwrap_err().to_string();
        assert!(refused.contains(why), "{name}: {refused}");
    }
    let both = world.save("op", None, &[("scim", "true"), ("endpoint", "https://groups.example")]).unwrap_err();
    assert!(both.to_string().contains("not together with scim"));
}

#[test]
fn only_one_provider_answers_at_indigos_address_without_naming_itself() {
    let world = World::new();
    let nameless = [CLIENT, &[("callback", "indigo-without-iss")]].concat();
    world.save("one", Some("oidc"), &nameless).unwrap();
    assert!(
        world.save("two", Some("oidc"), &nameless).unwrap_err().to_string().contains("one answers there without iss")
    );
    world.save("two", Some("oidc"), &[CLIENT, &[("callback", "indigo")]].concat()).unwrap();
}

#[test]
fn a_secret_is_never_shown_and_its_end_is_warned_of() {
    let world = World::new();
    world.save("op", Some("oidc"), &[CLIENT, &[("secret_ends", "2027-03-01")]].concat()).unwrap();
    let shown =
        world.memory.look(|view| status(view, &realm::get(view, &vo())?.unwrap(), &id("op"), &Caller::system()));
    let events = world.memory.look(|view| view.audit_events("vo", 0, 99)).unwrap();
    let all = format!("{:?} {:?}", shown.unwrap(), world.source("op"));
    assert!(
        all.contains("client_secret") && !all.contains("s3cret") && !format!("{events:?}").contains("115, 51, 99, 114")
    );
    let source = world.source("op");
    let warned = || world.memory.look(|view| attention(view, &source)).unwrap();
    assert_eq!(warned(), []);
    world.pass(Duration::from_secs(20 * 86_400));
    assert!(matches!(warned()[..], [Attention::SecretEnds { .. }]));
}

#[test]
fn a_manager_with_people_keeps_their_ids_and_is_not_deleted() {
    let world = World::new();
    let mira = world.take(&json!({"entryUUID": "1", "uid": "mira"})).user.unwrap();
    assert!(world.save("staff", None, &[("id_from", "uid")]).unwrap_err().to_string().contains("known by it"));
    let deleted = || world.memory.run(|tx| delete(tx, (&vo(), &id("staff")), &Caller::system())).unwrap();
    assert_eq!(deleted(), Err(NotChanged::HasPeople));
    world.decided(|tx| crate::move_person(tx, &vo(), mira, None, &Caller::system()));
    assert_eq!(deleted(), Ok(()));
}

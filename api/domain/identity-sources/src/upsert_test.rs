//! Tests that an identity source's data becomes accounts, and that local data is preserved.

use std::time::Duration;

use serde_json::{Value, json};
use woad_identity::authentication::session;
use woad_identity::clients::client::{NewClient, registration};
use woad_identity::realms::realm;
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::group::{self, MembershipError, NewGroup};
use woad_identity::users::user::{self, Attribute, Authority, Provenance, UserPatch, UserStatus};
use woad_identity::{Caller, GroupId, UserId};
use woad_test_realm::{ANNA, NOW_MS};

use crate::testing::{Fixture, LDAP_SETTINGS, source_id, vo};
use crate::{AccountChange, NoAccountReason, move_user};

const LOCAL: Provenance = Provenance::Administrator;

fn mira_attributes(overrides: &Value) -> Value {
    let mut attributes = json!({
        "entryUUID": "e1", "uid": "mira", "givenName": "Mira", "sn": "Vogt", "mail": "mira@lab.org", "ou": ["IT", "EP"]
    });
    attributes.as_object_mut().unwrap().extend(overrides.as_object().unwrap().clone());
    attributes
}

fn create_local_group(fixture: &Fixture, number: u8, name: &str, parent: Option<&str>) -> GroupId {
    let parent = parent.map(|name| fixture.read_as_system(|reader| reader.group_by_full_name(name)).unwrap().key.1);
    let new = NewGroup { id: GroupId([number; 16]), name: name.into(), parent, ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system())).key.1
}

fn join(fixture: &Fixture, user: UserId, group: GroupId) {
    fixture.run_operation(|tx| group::add_member(tx, &vo(), user, group, None, LOCAL, &Caller::system()));
}

fn update_user(fixture: &Fixture, user: UserId, patch: &UserPatch) -> Result<(), String> {
    let result = fixture
        .memory_store
        .run(|tx| user::update(tx, &realm::get(tx, &vo())?.unwrap(), user, patch, None, LOCAL, &Caller::system()));
    result.unwrap().map(drop).map_err(|error| error.to_string())
}

#[test]
fn account_is_created_once_and_a_repeated_upsert_writes_nothing() {
    let fixture = Fixture::new();
    let attributes = mira_attributes(&json!({"groups": ["atlas", "R&D (Zürich), a/b"]}));
    let upserted = fixture.upsert(&attributes);
    let user = upserted.user.unwrap();
    assert_eq!((upserted.change, upserted.notes), (AccountChange::Created, vec![]));
    let row = fixture.row(user);
    assert_eq!((row.user_name.as_str(), row.attributes[0].value.as_str()), ("mira", "d-ep,d-it"));
    assert!(row.emails[0].verified && row.emails[0].provenance == Provenance::IdentitySource.to_stored());
    assert_eq!(fixture.groups(user), ["staff", "staff/R&D (Zürich), a-b", "staff/atlas"]);
    let revision = fixture.revision();
    fixture.advance_time(Duration::from_secs(3600));
    assert_eq!((fixture.upsert(&attributes).change, fixture.revision()), (AccountChange::Unchanged, revision));
}

#[test]
fn local_additions_survive_and_upstream_values_are_read_only() {
    let fixture = Fixture::new();
    let user = fixture.upsert(&mira_attributes(&json!({"groups": ["atlas"]}))).user.unwrap();
    join(&fixture, user, create_local_group(&fixture, 1, "shifts", None));
    join(&fixture, user, create_local_group(&fixture, 2, "helpers", Some("staff")));
    join(&fixture, user, create_local_group(&fixture, 3, "below", Some("staff/atlas")));
    let mut attributes = fixture.row(user).attributes;
    attributes.push(Attribute { name: "nick".into(), value: "m".into(), ..Attribute::default() });
    update_user(
        &fixture,
        user,
        &UserPatch { attributes: Some(attributes), title: Some("Dr".into()), ..UserPatch::default() },
    )
    .unwrap();

    let update_error = |patch| update_user(&fixture, user, &patch).unwrap_err();
    assert!(
        update_error(UserPatch { user_name: Some("m".into()), ..UserPatch::default() })
            .starts_with("userName is managed by")
    );
    assert!(
        update_error(UserPatch { emails: Some(vec![]), ..UserPatch::default() }).starts_with("emails is managed by")
    );
    assert!(
        update_error(UserPatch { attributes: Some(vec![]), ..UserPatch::default() })
            .starts_with("an attribute is managed by")
    );
    let atlas = fixture.read_as_system(|reader| reader.group_by_full_name("staff/atlas")).unwrap().key.1;
    let removal_result =
        fixture.memory_store.run(|tx| group::remove_member(tx, &vo(), user, atlas, &Caller::system())).unwrap();
    assert_eq!(removal_result, Err(MembershipError::ManagedBySource));

    assert_eq!(
        fixture.upsert(&mira_attributes(&json!({"groups": [], "ou": [], "mail": null}))).change,
        AccountChange::Changed
    );
    assert_eq!(fixture.groups(user), ["shifts", "staff", "staff/helpers"]);
    let row = fixture.row(user);
    assert_eq!((row.attributes.len(), row.attributes[0].name.as_str(), row.title.as_str()), (1, "nick", "Dr"));
    assert_eq!(row.emails, []);
}

#[test]
fn local_group_is_joined_only_if_an_administrator_has_mapped_it() {
    let fixture = Fixture::new();
    create_local_group(&fixture, 1, "admins", None);
    create_local_group(&fixture, 2, "readers", None);
    fixture.set(&[("group_parent", ""), ("default_groups", "readers"), ("groups_exclude", "tmp-.*")]);
    let upserted = fixture.upsert(&mira_attributes(&json!({"groups": ["Admins", "tmp-1", "it"]})));
    let user = upserted.user.unwrap();
    assert_eq!(fixture.groups(user), ["it", "readers"]);
    assert!(
        upserted.notes[0].contains("Admins exists and does not belong to this identity source"),
        "{:?}",
        upserted.notes
    );
    fixture.set(&[("group_map", "cn=it,dc=lab=admins"), ("default_groups", "admins")]);
    fixture.upsert(&mira_attributes(&json!({"groups": ["cn=it,dc=lab"]})));
    assert_eq!(fixture.groups(user), ["admins", "readers"]);
    fixture.upsert(&mira_attributes(&json!({"groups": []})));
    assert_eq!(fixture.groups(user), ["readers"], "a new default applies only to new users");
}

/// D5.
#[test]
fn source_and_administrator_lift_only_their_own_suspension() {
    let fixture = Fixture::new();
    let user = fixture.upsert(&mira_attributes(&json!({}))).user.unwrap();
    let is_active = || fixture.row(user).status().unwrap() == UserStatus::Active;
    let disable_at_source = || fixture.upsert(&mira_attributes(&json!({"disabled": 1})));
    let enable_at_source = || fixture.upsert(&mira_attributes(&json!({})));
    assert_eq!((disable_at_source().change, is_active()), (AccountChange::Suspended, false));
    let restored = fixture.memory_store.run(|tx| user::resume(tx, &vo(), user, &Caller::system())).unwrap();
    assert!(restored.unwrap_err().to_string().contains("is managed by the user's identity source"));
    assert_eq!((enable_at_source().change, is_active()), (AccountChange::Changed, true));
    for here_first in [true, false] {
        if here_first {
            fixture.set_user_active(user, false);
            enable_at_source();
        }
        disable_at_source();
        fixture.set_user_active(user, false);
        enable_at_source();
        assert!(!is_active(), "the directory must not resume a user whom an administrator suspended");
        fixture.set_user_active(user, true);
    }
}

/// D17.
#[test]
fn user_with_a_new_name_and_email_keeps_their_account() {
    let fixture = Fixture::new();
    let user = fixture.upsert(&mira_attributes(&json!({"groups": ["atlas"]}))).user;
    let upserted = fixture.upsert(&mira_attributes(
        &json!({"uid": "mira lang", "sn": "Lang", "mail": "ml@lab.org", "groups": ["atlas"]}),
    ));
    assert_eq!((upserted.change, upserted.user), (AccountChange::Changed, user));
    let row = fixture.row(user.unwrap());
    assert_eq!(
        (row.user_name.as_str(), row.emails.len(), row.emails[0].value.as_str()),
        ("mira.lang", 1, "ml@lab.org")
    );
}

#[test]
fn name_and_email_conflicts_follow_the_settings() {
    let fixture = Fixture::new();
    fixture.insert_anna();
    let upsert_anna = |id: &str, email: &str| fixture.upsert(&json!({"entryUUID": id, "uid": "Anna", "mail": email}));
    assert_eq!(upsert_anna("1", "ANNA@example.org").change, AccountChange::Skipped(NoAccountReason::EmailTaken));
    fixture.set(&[("equal_addresses", "omit")]);
    let upserted = upsert_anna("1", "anna@example.org");
    let row = fixture.row(upserted.user.unwrap());
    assert_eq!((row.user_name.as_str(), row.emails.len(), upserted.notes.len()), ("Anna@staff", 0, 1));
    assert_eq!(upsert_anna("2", "other@lab.org").change, AccountChange::Skipped(NoAccountReason::NameTaken));
    fixture.set(&[("equal_names", "refuse")]);
    assert_eq!(upsert_anna("1", "anna@example.org").change, AccountChange::Unchanged);
    assert_eq!(fixture.row(ANNA).managed, None);
}

#[test]
fn invalid_values_are_skipped_and_reported() {
    let fixture = Fixture::new();
    let many_groups: Vec<String> = (0..320).map(|number| format!("g{number}")).collect();
    let attributes = mira_attributes(
        &json!({"uid": "аdmin", "mail": "no address", "sn": "a\u{0}b", "ou": "x".repeat(300), "groups": many_groups}),
    );
    let upserted = fixture.upsert(&attributes);
    let user = upserted.user.unwrap();
    assert!(fixture.row(user).user_name.starts_with("staff-"));
    assert_eq!((upserted.notes.len(), fixture.groups(user).len()), (3, group::MAX_MEMBERSHIPS), "{:?}", upserted.notes);
    assert!(fixture.upsert(&attributes).notes.iter().any(|note| note.contains("at most 300 groups")));
    fixture.upsert(&mira_attributes(&json!({"uid": "аdmin"})));
    assert_eq!(fixture.groups(user), [""; 0]);
}

#[test]
fn response_older_than_the_last_change_is_ignored() {
    let fixture = Fixture::new();
    let user = fixture.upsert(&mira_attributes(&json!({"groups": ["atlas"]}))).user.unwrap();
    fixture.advance_time(Duration::from_secs(60));
    fixture.upsert(&mira_attributes(&json!({})));
    fixture.upsert_at("staff", &mira_attributes(&json!({"groups": ["atlas"]})), NOW_MS + 1);
    assert_eq!(fixture.groups(user), [""; 0]);
}

#[test]
fn users_move_by_exact_name_and_keep_their_id() {
    let fixture = Fixture::new();
    fixture.insert_anna();
    for (number, name) in [(2, "Bert"), (3, "root")] {
        fixture.insert_user(UserId([number; 16]), name, name, None);
    }
    let root = UserId([3; 16]);
    fixture.run_operation(|tx| user::grant_authority(tx, &vo(), root, Authority::Administrator, &Caller::system()));
    fixture.set(&[("move_from", "local")]);
    let attributes_of = |name: &str| json!({"entryUUID": format!("id-{name}"), "uid": name, "groups": ["atlas"]});
    let anna = fixture.upsert(&attributes_of("anna"));
    assert_eq!((anna.change, anna.user), (AccountChange::Moved, Some(ANNA)));
    assert!(!fixture.read_as_system(|seen| seen.has_password(ANNA)));
    assert_eq!(fixture.upsert(&attributes_of("bert")).change, AccountChange::Skipped(NoAccountReason::Ambiguous));
    assert_eq!(fixture.upsert(&attributes_of("root")).change, AccountChange::Skipped(NoAccountReason::HasRole));
    fixture.run_operation(|tx| move_user(tx, &vo(), root, Some((&source_id("staff"), "id-root")), &Caller::system()));
    assert_eq!(fixture.upsert(&attributes_of("root")).user, Some(root));

    fixture
        .save(
            "cloud",
            Some("openldap"),
            &[LDAP_SETTINGS, &[("move_from", "staff"), ("groups_from", "groups")]].concat(),
        )
        .unwrap();
    assert_eq!(fixture.upsert_at("cloud", &attributes_of("anna"), NOW_MS).user, Some(ANNA));
    assert_eq!(fixture.groups(ANNA), ["cloud", "cloud/atlas"]);
}

fn rename_group(fixture: &Fixture, name: &str, leaf: &str) -> Result<(), String> {
    let patch = group::GroupPatch { name: Some(leaf.into()), ..group::GroupPatch::default() };
    let renamed = fixture.memory_store.run(|tx| {
        let id = woad_identity::unchecked::group::find_by_full_name(tx, &vo(), name)?.unwrap().key.1;
        group::update(tx, &vo(), id, &patch, None, &Caller::system())
    });
    renamed.unwrap().map(drop).map_err(|error| error.to_string())
}

#[test]
fn users_keep_their_groups_when_a_mapped_group_or_the_parent_is_renamed() {
    let fixture = Fixture::new();
    create_local_group(&fixture, 1, "cms", None);
    fixture.set(&[("group_map", "it=cms")]);
    let sign_in = || fixture.groups(fixture.upsert(&mira_attributes(&json!({"groups": ["it", "ops"]}))).user.unwrap());
    assert_eq!(sign_in(), ["cms", "staff", "staff/ops"]);
    assert!(rename_group(&fixture, "staff/ops", "other").unwrap_err().contains("identity source staff"));
    rename_group(&fixture, "cms", "cms2").unwrap();
    rename_group(&fixture, "staff", "uni").unwrap();
    create_local_group(&fixture, 2, "cms", None);
    assert_eq!(sign_in(), ["cms2", "uni", "uni/ops"]);
}

#[test]
fn an_unresolved_mapping_neither_removes_its_group_nor_keeps_others() {
    let fixture = Fixture::new();
    create_local_group(&fixture, 1, "cms", None);
    create_local_group(&fixture, 2, "admins", None);
    fixture.set(&[("group_map", "it=cms\nroot=admins")]);
    let sign_in =
        |groups: &[&str]| fixture.groups(fixture.upsert(&mira_attributes(&json!({ "groups": groups }))).user.unwrap());
    sign_in(&["it", "root", "ops"]);
    // As after a rename under release 0.3.
    fixture.commit(|tx| {
        let mut source = woad_identity::users::identity_source::list(tx, &vo()).unwrap().remove(0);
        source.row.settings.insert("group_map".into(), "it=former\nroot=admins".into());
        tx.put::<woad_identity::users::identity_source::IdentitySources>(source.key, source.row).unwrap().unwrap();
    });
    assert_eq!(sign_in(&["it"]), ["cms"]);
    assert!(sign_in(&[]).is_empty());
}

#[test]
fn the_owner_of_an_administrative_client_does_not_move_by_name() {
    let fixture = Fixture::new();
    fixture.insert_anna();
    let fields = json!({"client_name": "sync", "grant_types": ["client_credentials"], "scope": "iam:admin.write"});
    let new = NewClient {
        id: "sync".parse().unwrap(),
        fields: serde_json::from_value(fields).unwrap(),
        dynamically_registered: false,
    };
    fixture.insert_client("vo", &new);
    fixture.run_operation(|tx| registration::add_owner(tx, &vo(), &new.id, ANNA, &Caller::system()));
    fixture.set(&[("move_from", "local")]);
    assert_eq!(
        fixture.upsert(&json!({"entryUUID": "e1", "uid": "anna"})).change,
        AccountChange::Skipped(NoAccountReason::HasRole)
    );
}

#[test]
fn the_name_of_a_parent_group_that_the_source_has_not_created_yet_is_reserved() {
    let fixture = Fixture::new();
    fixture.insert_anna();
    fixture.run_operation(|tx| {
        admin_role::grant(tx, &vo(), Role::UserAdministrator, RoleHolder::User(ANNA), None, &Caller::system())
    });
    let hash = fixture.sign_in_user("anna").hash();
    let anna = Caller::session(
        &fixture.memory_store.with_view(|view| session::validate(view, &vo(), &hash)).unwrap().unwrap(),
        None,
        "r",
    );
    let new = NewGroup { id: GroupId([9; 16]), name: "staff".into(), ..NewGroup::default() };
    let error = fixture.memory_store.run(|tx| group::create(tx, &vo(), &new, &anna)).unwrap().unwrap_err();
    assert!(error.to_string().contains("only an administrator"), "{error}");

    let campus = create_local_group(&fixture, 8, "campus", None);
    fixture.set(&[("group_parent", "campus/staff")]);
    let patch = group::GroupPatch { name: Some("site".into()), ..group::GroupPatch::default() };
    let rename = || fixture.memory_store.run(|tx| group::update(tx, &vo(), campus, &patch, None, &anna)).unwrap();
    assert!(rename().unwrap_err().to_string().contains("identity source staff (group_parent)"));
    create_local_group(&fixture, 9, "staff", Some("campus"));
    rename().unwrap();
}

//! Tests that an identity source's data becomes accounts, and that local data is preserved.

use std::time::Duration;

use serde_json::{Value, json};
use woad_identity::client::{NewClient, registration};
use woad_identity::group::{self, MemberError, NewGroup};
use woad_identity::role::{self, Holder, Role};
use woad_identity::user::{self, Attribute, Authority, Provenance, Status, UserPatch};
use woad_identity::{Caller, GroupId, UserId, realm, session};
use woad_test_realm::{ANNA, NOW_MS};

use crate::testing::{DIRECTORY, World, id, vo};
use crate::{LeftOut, Outcome, move_person};

const LOCAL: Provenance = Provenance::Administrator;

fn mira(more: &Value) -> Value {
    let mut all = json!({"entryUUID": "e1", "uid": "mira", "givenName": "Mira", "sn": "Vogt", "mail": "mira@lab.org", "ou": ["IT", "EP"]});
    all.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    all
}

fn local_group(world: &World, number: u8, name: &str, parent: Option<&str>) -> GroupId {
    let parent = parent.map(|name| world.seen(|seen| seen.group_by_full_name(name)).unwrap().key.1);
    let new = NewGroup { id: GroupId([number; 16]), name: name.into(), parent, ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &vo(), &new, &Caller::system())).key.1
}

fn join(world: &World, user: UserId, group: GroupId) {
    world.decided(|tx| group::add_member(tx, &vo(), user, group, None, LOCAL, &Caller::system()));
}

fn change(world: &World, user: UserId, patch: &UserPatch) -> Result<(), String> {
    let done = world
        .memory
        .run(|tx| user::update(tx, &realm::get(tx, &vo())?.unwrap(), user, patch, None, LOCAL, &Caller::system()));
    done.unwrap().map(drop).map_err(|error| error.to_string())
}

#[test]
fn an_account_is_made_once_and_the_same_again_writes_nothing() {
    let world = World::new();
    let said = mira(&json!({"groups": ["atlas", "R&D (Zürich), a/b"]}));
    let taken = world.take(&said);
    let user = taken.user.unwrap();
    assert_eq!((taken.outcome, taken.notes), (Outcome::Created, vec![]));
    let row = world.row(user);
    assert_eq!((row.user_name.as_str(), row.attributes[0].value.as_str()), ("mira", "d-ep,d-it"));
    assert!(row.emails[0].verified && row.emails[0].provenance == Provenance::Upstream.stored());
    assert_eq!(world.groups(user), ["staff", "staff/R&D (Zürich), a-b", "staff/atlas"]);
    let revision = world.revision();
    world.pass(Duration::from_secs(3600));
    assert_eq!((world.take(&said).outcome, world.revision()), (Outcome::Same, revision));
}

#[test]
fn what_was_added_here_survives_and_what_comes_from_there_is_not_changed_here() {
    let world = World::new();
    let user = world.take(&mira(&json!({"groups": ["atlas"]}))).user.unwrap();
    join(&world, user, local_group(&world, 1, "shifts", None));
    join(&world, user, local_group(&world, 2, "helpers", Some("staff")));
    join(&world, user, local_group(&world, 3, "below", Some("staff/atlas")));
    let mut attributes = world.row(user).attributes;
    attributes.push(Attribute { name: "nick".into(), value: "m".into(), ..Attribute::default() });
    change(&world, user, &UserPatch { attributes: Some(attributes), title: Some("Dr".into()), ..UserPatch::default() })
        .unwrap();

    let owned = |patch| change(&world, user, &patch).unwrap_err();
    assert!(
        owned(UserPatch { user_name: Some("m".into()), ..UserPatch::default() }).starts_with("userName comes from")
    );
    assert!(owned(UserPatch { emails: Some(vec![]), ..UserPatch::default() }).starts_with("emails comes from"));
    assert!(
        owned(UserPatch { attributes: Some(vec![]), ..UserPatch::default() }).starts_with("an attribute comes from")
    );
    let atlas = world.seen(|seen| seen.group_by_full_name("staff/atlas")).unwrap().key.1;
    let left = world.memory.run(|tx| group::remove_member(tx, &vo(), user, atlas, &Caller::system())).unwrap();
    assert_eq!(left, Err(MemberError::Owned));

    assert_eq!(world.take(&mira(&json!({"groups": [], "ou": [], "mail": null}))).outcome, Outcome::Changed);
    assert_eq!(world.groups(user), ["shifts", "staff", "staff/helpers"]);
    let row = world.row(user);
    assert_eq!((row.attributes.len(), row.attributes[0].name.as_str(), row.title.as_str()), (1, "nick", "Dr"));
    assert_eq!(row.emails, []);
}

#[test]
fn a_group_of_the_realm_is_joined_only_where_an_administrator_has_mapped_it() {
    let world = World::new();
    local_group(&world, 1, "admins", None);
    local_group(&world, 2, "readers", None);
    world.set(&[("group_parent", ""), ("default_groups", "readers"), ("groups_exclude", "tmp-.*")]);
    let taken = world.take(&mira(&json!({"groups": ["Admins", "tmp-1", "it"]})));
    let user = taken.user.unwrap();
    assert_eq!(world.groups(user), ["it", "readers"]);
    assert!(taken.notes[0].contains("Admins exists and is not this manager's"), "{:?}", taken.notes);
    world.set(&[("group_map", "cn=it,dc=lab=admins"), ("default_groups", "admins")]);
    world.take(&mira(&json!({"groups": ["cn=it,dc=lab"]})));
    assert_eq!(world.groups(user), ["admins", "readers"]);
    world.take(&mira(&json!({"groups": []})));
    assert_eq!(world.groups(user), ["readers"], "a new default is for new people");
}

/// D5.
#[test]
fn each_lifts_only_their_own_suspension() {
    let world = World::new();
    let user = world.take(&mira(&json!({}))).user.unwrap();
    let is_active = || world.row(user).status().unwrap() == Status::Active;
    let (gone, back) = (|| world.take(&mira(&json!({"disabled": 1}))), || world.take(&mira(&json!({}))));
    assert_eq!((gone().outcome, is_active()), (Outcome::Suspended, false));
    let restored = world.memory.run(|tx| user::set_status(tx, &vo(), user, true, &Caller::system())).unwrap();
    assert!(restored.unwrap_err().to_string().contains("comes from the person's identity manager"));
    assert_eq!((back().outcome, is_active()), (Outcome::Changed, true));
    for here_first in [true, false] {
        if here_first {
            world.set_person_active(user, false);
            back();
        }
        gone();
        world.set_person_active(user, false);
        back();
        assert!(!is_active(), "the directory brought back whom an administrator had suspended");
        world.set_person_active(user, true);
    }
}

/// D17.
#[test]
fn somebody_with_a_new_name_and_address_is_the_same_person() {
    let world = World::new();
    let user = world.take(&mira(&json!({"groups": ["atlas"]}))).user;
    let taken =
        world.take(&mira(&json!({"uid": "mira lang", "sn": "Lang", "mail": "ml@lab.org", "groups": ["atlas"]})));
    assert_eq!((taken.outcome, taken.user), (Outcome::Changed, user));
    let row = world.row(user.unwrap());
    assert_eq!(
        (row.user_name.as_str(), row.emails.len(), row.emails[0].value.as_str()),
        ("mira.lang", 1, "ml@lab.org")
    );
}

#[test]
fn equal_names_and_addresses_follow_the_settings() {
    let world = World::new();
    world.anna();
    let anna = |id: &str, mail: &str| world.take(&json!({"entryUUID": id, "uid": "Anna", "mail": mail}));
    assert_eq!(anna("1", "ANNA@example.org").outcome, Outcome::LeftOut(LeftOut::AddressTaken));
    world.set(&[("equal_addresses", "omit")]);
    let taken = anna("1", "anna@example.org");
    let row = world.row(taken.user.unwrap());
    assert_eq!((row.user_name.as_str(), row.emails.len(), taken.notes.len()), ("Anna@staff", 0, 1));
    assert_eq!(anna("2", "other@lab.org").outcome, Outcome::LeftOut(LeftOut::NameTaken));
    world.set(&[("equal_names", "refuse")]);
    assert_eq!(anna("1", "anna@example.org").outcome, Outcome::Same);
    assert_eq!(world.row(ANNA).managed, None);
}

#[test]
fn what_a_record_can_not_hold_is_left_out_and_said() {
    let world = World::new();
    let many: Vec<String> = (0..320).map(|number| format!("g{number}")).collect();
    let said =
        mira(&json!({"uid": "аdmin", "mail": "no address", "sn": "a\u{0}b", "ou": "x".repeat(300), "groups": many}));
    let taken = world.take(&said);
    let user = taken.user.unwrap();
    assert!(world.row(user).user_name.starts_with("staff-"));
    assert_eq!((taken.notes.len(), world.groups(user).len()), (3, group::MAX_MEMBERSHIPS), "{:?}", taken.notes);
    assert!(world.take(&said).notes.iter().any(|note| note.contains("at most 300 groups")));
    world.take(&mira(&json!({"uid": "аdmin"})));
    assert_eq!(world.groups(user), [""; 0]);
}

#[test]
fn an_answer_that_is_older_than_the_last_change_is_not_taken() {
    let world = World::new();
    let user = world.take(&mira(&json!({"groups": ["atlas"]}))).user.unwrap();
    world.pass(Duration::from_secs(60));
    world.take(&mira(&json!({})));
    world.take_at("staff", &mira(&json!({"groups": ["atlas"]})), NOW_MS + 1);
    assert_eq!(world.groups(user), [""; 0]);
}

#[test]
fn people_move_by_their_exact_name_and_keep_their_id() {
    let world = World::new();
    world.anna();
    for (number, name) in [(2, "Bert"), (3, "root")] {
        world.person(UserId([number; 16]), name, name, None);
    }
    let root = UserId([3; 16]);
    world.decided(|tx| user::set_authority(tx, &vo(), root, Authority::Administrator, true, &Caller::system()));
    world.set(&[("move_from", "local")]);
    let of = |name: &str| json!({"entryUUID": format!("id-{name}"), "uid": name, "groups": ["atlas"]});
    let anna = world.take(&of("anna"));
    assert_eq!((anna.outcome, anna.user), (Outcome::Moved, Some(ANNA)));
    assert!(!world.seen(|seen| seen.has_password(ANNA)));
    assert_eq!(world.take(&of("bert")).outcome, Outcome::LeftOut(LeftOut::Ambiguous));
    assert_eq!(world.take(&of("root")).outcome, Outcome::LeftOut(LeftOut::HasRole));
    world.decided(|tx| move_person(tx, &vo(), root, Some((&id("staff"), "id-root")), &Caller::system()));
    assert_eq!(world.take(&of("root")).user, Some(root));

    world
        .save("cloud", Some("openldap"), &[DIRECTORY, &[("move_from", "staff"), ("groups_from", "groups")]].concat())
        .unwrap();
    assert_eq!(world.take_at("cloud", &of("anna"), NOW_MS).user, Some(ANNA));
    assert_eq!(world.groups(ANNA), ["cloud", "cloud/atlas"]);
}

fn rename(world: &World, name: &str, leaf: &str) -> Result<(), String> {
    let patch = group::GroupPatch { name: Some(leaf.into()), ..group::GroupPatch::default() };
    let renamed = world.memory.run(|tx| {
        let id = woad_identity::domain::group::by_full_name(tx, &vo(), name)?.unwrap().key.1;
        group::update(tx, &vo(), id, &patch, None, &Caller::system())
    });
    renamed.unwrap().map(drop).map_err(|error| error.to_string())
}

#[test]
fn users_keep_their_groups_when_a_mapped_group_or_the_parent_is_renamed() {
    let world = World::new();
    local_group(&world, 1, "cms", None);
    world.set(&[("group_map", "it=cms")]);
    let sign_in = || world.groups(world.take(&mira(&json!({"groups": ["it", "ops"]}))).user.unwrap());
    assert_eq!(sign_in(), ["cms", "staff", "staff/ops"]);
    assert!(rename(&world, "staff/ops", "other").unwrap_err().contains("identity source staff"));
    rename(&world, "cms", "cms2").unwrap();
    rename(&world, "staff", "uni").unwrap();
    local_group(&world, 2, "cms", None);
    assert_eq!(sign_in(), ["cms2", "uni", "uni/ops"]);
}

#[test]
fn an_unresolved_mapping_neither_removes_its_group_nor_keeps_others() {
    let world = World::new();
    local_group(&world, 1, "cms", None);
    local_group(&world, 2, "admins", None);
    world.set(&[("group_map", "it=cms\nroot=admins")]);
    let sign_in = |groups: &[&str]| world.groups(world.take(&mira(&json!({ "groups": groups }))).user.unwrap());
    sign_in(&["it", "root", "ops"]);
    // As after a rename under release 0.3.
    world.commit(|tx| {
        let mut source = woad_identity::idm::list(tx, &vo()).unwrap().remove(0);
        source.row.settings.insert("group_map".into(), "it=former\nroot=admins".into());
        tx.put::<woad_identity::idm::IdentityManagers>(source.key, source.row).unwrap().unwrap();
    });
    assert_eq!(sign_in(&["it"]), ["cms"]);
    assert!(sign_in(&[]).is_empty());
}

#[test]
fn the_owner_of_an_administrative_client_does_not_move_by_name() {
    let world = World::new();
    world.anna();
    let fields = json!({"client_name": "sync", "grant_types": ["client_credentials"], "scope": "iam:admin.write"});
    let new = NewClient {
        id: "sync".parse().unwrap(),
        fields: serde_json::from_value(fields).unwrap(),
        dynamically_registered: false,
    };
    world.client("vo", &new);
    world.decided(|tx| registration::add_owner(tx, &vo(), &new.id, ANNA, &Caller::system()));
    world.set(&[("move_from", "local")]);
    assert_eq!(world.take(&json!({"entryUUID": "e1", "uid": "anna"})).outcome, Outcome::LeftOut(LeftOut::HasRole));
}

#[test]
fn the_name_of_a_parent_group_that_the_source_has_not_created_yet_is_reserved() {
    let world = World::new();
    world.anna();
    world
        .decided(|tx| role::grant(tx, &vo(), Role::PeopleAdministrator, Holder::Person(ANNA), None, &Caller::system()));
    let hash = world.session_of("anna").hash();
    let anna =
        Caller::session(&world.memory.look(|view| session::live(view, &vo(), &hash)).unwrap().unwrap(), None, "r");
    let new = NewGroup { id: GroupId([9; 16]), name: "staff".into(), ..NewGroup::default() };
    let error = world.memory.run(|tx| group::create(tx, &vo(), &new, &anna)).unwrap().unwrap_err();
    assert!(error.to_string().contains("only an administrator"), "{error}");

    let campus = local_group(&world, 8, "campus", None);
    world.set(&[("group_parent", "campus/staff")]);
    let patch = group::GroupPatch { name: Some("site".into()), ..group::GroupPatch::default() };
    let rename = || world.memory.run(|tx| group::update(tx, &vo(), campus, &patch, None, &anna)).unwrap();
    assert!(rename().unwrap_err().to_string().contains("identity source staff (group_parent)"));
    local_group(&world, 9, "staff", Some("campus"));
    rename().unwrap();
}

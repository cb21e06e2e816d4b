//! Tests for references to groups, roles and users in policies and requests.

use serde_json::{Value, json};
use woad_identity::clients::cedar_policies::{PolicyFile, PolicyFiles, PolicyVersions};
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::group::{self, GroupPatch, NewGroup};
use woad_identity::users::user::{Provenance, Users};
use woad_identity::{Caller, ClientId, GroupId};

use super::tests::{PERMIT_ALL, build_change, build_request};
use super::*;
use crate::testing::{BEN, Fixture, MIRA, assert_rejected, cells, root, vo};

const SCHEMA: &str = "entity Drive; entity Folder in [Drive] { open: Bool };
    entity User in [Group, Role] { userName: String, email?: String, boss?: User };
    entity Page in [Folder, User] { author: User, readers: Set<User>, folder: Folder, drive: Drive } tags String;
    action read appliesTo { principal: User, resource: [Page], context: { via?: { by: User } } };
    action view appliesTo { principal: User, resource: User };";

fn forbid_when(condition: &str) -> String {
    format!("{PERMIT_ALL}\nforbid (principal, action == Action::\"read\", resource) when {{ {condition} }};")
}

impl Fixture {
    fn rename_group(&self, id: GroupId, name: &str, caller: &Caller) -> Result<(), String> {
        let patch = GroupPatch { name: Some(name.into()), ..GroupPatch::default() };
        self.run(|tx| group::update(tx, &vo(), id, &patch, None, caller).into_result().map(drop))
    }

    /// Stores policies as release 0.3 did: without validation and without bindings.
    fn save_legacy(&self, policies: &str) {
        let version = self.save_policies(SCHEMA, PERMIT_ALL).unwrap();
        let wiki = ClientId::parse("wiki").unwrap();
        self.commit(|tx| {
            let mut stored = tx.get::<PolicyVersions>(&(vo(), wiki.clone(), version)).unwrap().unwrap();
            stored.row.bindings.clear();
            tx.put::<PolicyVersions>(stored.key, stored.row).unwrap().unwrap();
            let file = PolicyFile { text: policies.into() };
            tx.put::<PolicyFiles>((vo(), wiki.clone(), "wiki.cedar".into(), version), file).unwrap().unwrap();
        });
    }

    fn denial_reason(&self, user: &str, properties: &Value) -> Value {
        self.decide(user, &build_request("read", properties))["reason"].clone()
    }
}

#[test]
fn a_ban_follows_its_group_through_a_rename_and_a_rollback() {
    let fixture = Fixture::new();
    let guests = fixture.create_group(1, "guests", None);
    fixture.join(MIRA, guests);
    let ban = forbid_when("principal in Group::\"guests\" // Group::\"guests\"\n");
    let case = json!([{ "name": "ban", "subject": { "groups": ["guests"] }, "action": "read", "resource": { "type": "Page", "id": "a" }, "decision": false }]);
    fixture
        .apply_change(
            &build_change(&[("wiki.cedarschema", SCHEMA), ("wiki.cedar", &ban), ("t.json", &case.to_string())]),
            &root(),
        )
        .unwrap();
    let policy_revision = || fixture.with_engine(|view, asker, _| asker.policy_revision(view));
    let compiled = policy_revision();
    fixture.rename_group(guests, "the \"visitors\"", &fixture.caller("ada")).unwrap();
    assert_ne!(policy_revision(), compiled, "nodes must compile the policies again");
    fixture.join(BEN, fixture.create_group(2, "guests", None));
    let denial_reasons = || ["mira", "ben"].map(|user| fixture.denial_reason(user, &json!({})));
    assert_eq!(denial_reasons(), [json!("forbidden"), Value::Null]);
    let files = fixture.read(|view| PolicySetFiles::read(view, &vo(), "wiki", None, &root())).unwrap();
    assert_eq!(files.files["wiki.cedar"], ban.replacen("guests", r#"the \"visitors\""#, 1));
    assert_eq!(fixture.apply_change(&build_change(&[("more.cedar", PERMIT_ALL)]), &root()), Ok(2));
    assert_eq!(
        fixture.apply_change(&PolicyChange { from_version: Some(1), ..PolicyChange::default() }, &root()),
        Ok(3)
    );
    assert_eq!(denial_reasons(), [json!("forbidden"), Value::Null]);
}

#[test]
fn a_policy_that_could_not_work_is_rejected_but_a_stored_one_loads_and_is_reported() {
    for (condition, message, code) in [
        (
            r#"principal in Group::"/guests""#,
            r#"line 2: Group::"/guests" does not exist: write Group::"guests""#,
            "unresolved-reference",
        ),
        (r#"principal in Group::"Guests""#, r#"write Group::"guests""#, "unresolved-reference"),
        (r#"principal in Role::"muted""#, "create it first", "unresolved-reference"),
        (r#"principal == User::"mira""#, &MIRA.to_string(), "ineffective-policy"),
        (r#"resource.hasTag("secret")"#, "reads tags", "ineffective-policy"),
        (r#"resource.folder in Drive::"a""#, "parents of an entity of type Folder", "ineffective-policy"),
        (r#"resource.folder is Folder in Drive::"a""#, "parents of an entity", "ineffective-policy"),
        ("resource has folder.open", "attributes of an entity of type Folder", "ineffective-policy"),
        (r#"{ f: Folder::"a" }.f has open"#, "attributes of an entity", "ineffective-policy"),
        (
            r#"principal has boss && principal.boss in Group::"guests""#,
            "another user's attribute",
            "ineffective-policy",
        ),
    ] {
        let fixture = Fixture::new();
        fixture.join(MIRA, fixture.create_group(1, "guests", None));
        assert_rejected(fixture.save_policies(SCHEMA, &forbid_when(condition)), message);
        fixture.save_legacy(&forbid_when(condition));
        assert_eq!(fixture.save_policies(SCHEMA, &forbid_when(condition)), Ok(1));
        assert_eq!(fixture.apply_change(&build_change(&[("more.cedar", PERMIT_ALL)]), &root()), Ok(2), "{condition}");
        assert_eq!(fixture.denial_reason("mira", &json!({ "folder": "a" })), Value::Null, "{condition}");
        assert!(cells(&fixture.report("weak", &[]), &["code"]).contains(&code.to_owned()), "{condition}");
        assert!(fixture.read(|view| list_stored_defects(view, &vo(), "wiki", &root())).unwrap()[0].contains(message));
    }
}

#[test]
fn only_an_administrator_gives_a_group_a_name_that_a_stored_policy_leaves_unresolved() {
    let fixture = Fixture::new();
    fixture.save_legacy(r#"permit (principal in Group::"lab/leads", action, resource);"#);
    let helen = fixture.caller("helen");
    let other = fixture.create_group(1, "other", None);
    fixture.create_group(2, "leads", Some(1));
    assert_rejected(fixture.rename_group(other, "lab", &helen), "name-reserved");
    let lab = fixture.create_group(3, "lab", None);
    assert_rejected(
        fixture.run(|tx| group::set_parent(tx, &vo(), GroupId([2; 16]), Some(lab), &helen).into_result()),
        "name-reserved",
    );
    let new = NewGroup { id: GroupId([4; 16]), name: "leads".into(), parent: Some(lab), ..NewGroup::default() };
    assert_rejected(fixture.run(|tx| group::create(tx, &vo(), &new, &helen).into_result()), "name-reserved");
    fixture.join(MIRA, fixture.create_group(4, "leads", Some(3)));
    fixture.rename_group(lab, "workshop", &root()).unwrap();
    assert_eq!(fixture.denial_reason("mira", &json!({})), Value::Null);
}

#[test]
fn users_in_a_request_have_their_groups_and_attributes() {
    let fixture = Fixture::new();
    fixture.join(BEN, fixture.create_group(1, "embargoed", None));
    fixture.set_user_active(BEN, false);
    fixture.set_attribute(MIRA, "boss", "ben", Provenance::Administrator);
    let literal = format!(r#"resource.author.userName == User::"{BEN}".userName"#);
    for (condition, banned, other) in [
        (r#"resource.author in Group::"embargoed""#, ("ben", BEN), "mira"),
        (r#"resource.author has email && resource.author.email like "ben@*""#, ("ben", BEN), "unknown"),
        (r#"context has via && context.via.by in Group::"embargoed""#, ("BEN", BEN), "ada"),
        (r#"resource.drive in Drive::"d" && resource.author == principal"#, ("mira", MIRA), "ben"),
        ("resource.readers.contains(principal)", ("mira", MIRA), "ben"),
        (&literal, ("ben", BEN), "ada"),
        ("principal has boss && principal.boss == resource.author", ("ben", BEN), "ada"),
        ("resource in principal", ("mira", MIRA), "ben"),
        (r#"resource in Group::"embargoed""#, ("ben", BEN), "mira"),
    ] {
        fixture.save_policies(SCHEMA, &forbid_when(condition)).unwrap();
        let reasons = [banned.0, &banned.1.to_string(), other].map(|user| {
            let mut request = build_request("read", &json!({ "author": user, "readers": [user], "parents": [{ "type": "User", "id": user }], "drive": "d" }));
            request.context.insert("via".into(), json!({ "by": user }));
            fixture.decide("mira", &request)["reason"].clone()
        });
        assert_eq!(reasons, [json!("forbidden"), json!("forbidden"), Value::Null], "{condition}");
    }
    fixture
        .save_policies(SCHEMA, &format!(r#"{PERMIT_ALL} forbid (principal, action, resource in Group::"embargoed");"#))
        .unwrap();
    let view =
        serde_json::from_value(json!({ "action": "view", "resource": { "type": "User", "id": "ben" } })).unwrap();
    assert_eq!(fixture.decide("mira", &view)["reason"], "forbidden");
    fixture.save_legacy(&forbid_when(r#"resource.author == User::"ben""#));
    assert_eq!(fixture.denial_reason("mira", &json!({ "author": "ben" })), "forbidden");
}

#[test]
fn a_user_name_that_is_the_id_of_another_user_gets_no_decision() {
    let fixture = Fixture::new();
    fixture.save_policies(SCHEMA, PERMIT_ALL).unwrap();
    fixture.commit(|tx| {
        let mut ben = tx.get::<Users>(&(vo(), BEN)).unwrap().unwrap();
        ben.row.user_name = MIRA.to_string();
        tx.put::<Users>(ben.key, ben.row).unwrap().unwrap();
    });
    assert_eq!(fixture.denial_reason(&MIRA.to_string(), &json!({})), "unknown_subject");
    assert_eq!(fixture.denial_reason("ada", &json!({ "author": MIRA.to_string() })), "invalid_value");
}

#[test]
fn only_an_administrator_renames_or_moves_a_group_that_a_policy_names() {
    let fixture = Fixture::new();
    let lab = fixture.create_group(1, "lab", None);
    let guests = fixture.create_group(2, "guests", Some(1));
    let other = fixture.create_group(3, "other", None);
    fixture.save_policies(SCHEMA, &forbid_when(r#"principal in Group::"lab/guests""#)).unwrap();
    let helen = fixture.caller("helen");
    for id in [lab, guests] {
        assert_rejected(fixture.rename_group(id, "visitors", &helen), "only an administrator");
        assert_rejected(
            fixture.run(|tx| group::set_parent(tx, &vo(), id, Some(other), &helen).into_result()),
            "only an administrator",
        );
    }
    fixture.rename_group(other, "visitors", &helen).unwrap();
}

#[test]
fn the_full_name_of_a_group_is_never_the_id_of_another() {
    let fixture = Fixture::new();
    let admins = fixture.create_group(1, "admins", None);
    let members = fixture.create_group(2, "members", None);
    let unused = GroupId([9; 16]);
    let create = |name: String| {
        let new = NewGroup { id: unused, name, ..NewGroup::default() };
        fixture.run(|tx| group::create(tx, &vo(), &new, &root()).into_result())
    };
    assert_rejected(fixture.rename_group(members, &admins.to_string(), &root()), "id of another group");
    assert_rejected(create(admins.to_string()), "id of another group");
    let nested = fixture.create_group(3, &admins.to_string(), Some(2));
    assert_rejected(
        fixture.run(|tx| group::set_parent(tx, &vo(), nested, None, &root()).into_result()),
        "id of another group",
    );
    fixture.rename_group(members, &unused.to_string(), &root()).unwrap();
    assert_rejected(create("new".into()), "id of another group");
}

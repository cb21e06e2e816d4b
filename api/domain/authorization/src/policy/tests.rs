//! Tests for policy decisions, and for the policies that are rejected on saving.

use proptest::prelude::*;
use serde_json::{Value, json};
use woad_identity::role::Holder::Person;
use woad_identity::user::{self, Attribute, Provenance};
use woad_identity::{Caller, ClientId, UserId, domain, realm};

use super::*;
use crate::report::PolicyTrial;
use crate::testing::{BEN, DENIED, MIRA, World, cells, refused, root, vo};

const SCHEMA: &str = "entity Folder; entity Page in [Folder] { locked?: Bool };
    action read, edit appliesTo { principal: User, resource: Page };";
const EDITORS: &str = r#"permit (principal in Role::"editor", action == Action::"edit", resource);"#;
pub(super) const ALL: &str = "permit (principal, action, resource);";

pub(super) fn change(files: &[(&str, &str)]) -> Change {
    Change {
        files: files.iter().map(|&(name, text)| (name.to_owned(), Some(text.to_owned()))).collect(),
        ..Change::default()
    }
}

pub(super) fn question(action: &str, properties: &Value) -> Question {
    let resource = json!({ "type": "Page", "id": "home", "properties": properties });
    serde_json::from_value(json!({ "action": action, "resource": resource })).unwrap()
}

impl World {
    fn checked(&self, change: &Change) -> Result<Checked, String> {
        self.look(|view| Ok(change.check(Files::before(view, &vo(), "wiki", change, &root())?)?))
    }

    pub(super) fn apply(&self, change: &Change, caller: &Caller) -> Result<u64, String> {
        let checked = self.checked(change)?;
        self.run(|tx| save(tx, &vo(), "wiki", &checked, caller))
    }

    pub(super) fn save(&self, schema: &str, policies: &str) -> Result<u64, String> {
        self.apply(&change(&[("wiki.cedarschema", schema), ("wiki.cedar", policies)]), &root())
    }

    pub(super) fn asking<T>(
        &self,
        ask: impl FnOnce(&raft_store_core::View<'_>, &Asker, &Engine) -> Result<T, raft_store_core::Abort>,
    ) -> T {
        let asked = self.memory.look(|view| {
            let asker = Asker::of(domain::client::get(view, &vo(), &ClientId::parse("wiki").unwrap())?.unwrap());
            ask(view, &asker, &asker.files(view)?.unwrap().1.compile().unwrap())
        });
        asked.unwrap()
    }

    /// Returns `true`, or the denial as JSON.
    pub(super) fn ask(&self, person: &str, question: &Question) -> Value {
        self.asking(|view, asker, engine| asker.decide(view, engine, person, question))
            .map_or_else(|no| json!(no), |()| json!(true))
    }

    pub(super) fn attribute(&self, person: UserId, (name, value): (&str, &str), provenance: Provenance) {
        let attribute = Attribute { name: name.into(), value: value.into(), ..Attribute::default() };
        self.decided(|tx| {
            user::set_attribute(tx, &realm::get(tx, &vo())?.unwrap(), person, &attribute, provenance, &root())
        });
    }
}

#[test]
fn a_forbid_that_cannot_be_evaluated_forbids() {
    let world = World::new();
    let policies =
        format!("{ALL}\n@id(\"adults\") forbid (principal, action, resource) when {{ principal.age < 18 }};");
    let schema = |age: &str| format!("{SCHEMA} entity User in [Group, Role] {{ {age}: Long }};");
    refused(world.save(&schema("age?"), &policies), "wiki.cedar: line 2");
    world.save(&schema("age"), &policies).unwrap();
    let read = question("read", &json!({}));
    assert_eq!(world.ask("mira", &read), json!({ "reason": "forbid_failed", "policies": ["adults"] }));
    for (age, expected) in [("17", json!("forbidden")), ("soon", json!("invalid_value")), ("18", Value::Null)] {
        world.attribute(MIRA, ("age", age), Provenance::Administrator);
        assert_eq!(world.ask("mira", &read)["reason"], expected);
    }
    world.attribute(BEN, ("age", "30"), Provenance::Themselves);
    assert_eq!(world.ask("ben", &read)["reason"], "forbid_failed");
}

#[test]
fn what_no_policy_speaks_of_is_refused() {
    let world = World::new();
    world.save(SCHEMA, ALL).unwrap();
    let read = question("read", &json!({}));
    let elsewhere = Question { resource: Resource { kind: "Disk".into(), ..read.resource.clone() }, ..read.clone() };
    world.set_person_active(BEN, false);
    for (person, question, reason) in [
        ("nobody", &read, "unknown_subject"),
        ("ben", &read, "inactive_subject"),
        ("mira", &question("burn", &json!({})), "unknown_action"),
        ("mira", &elsewhere, "unknown_resource_type"),
        ("mira", &question("read", &json!({ "locked": "no" })), "invalid_value"),
    ] {
        assert_eq!(world.ask(person, question)["reason"], reason);
    }
    assert_eq!(world.ask(&MIRA.to_string(), &read), true);
}

#[test]
fn a_refusal_names_who_could_grant_and_roles_of_other_applications_count_for_nothing() {
    let world = World::new();
    let group = world.group(1, "cms", None);
    world.decided(|tx| woad_identity::group::add_manager(tx, &vo(), group, BEN, &root()));
    world.define("wiki/editor", &[]);
    world.define("batch/editor", &[]);
    world.give("batch/editor", Person(MIRA));
    world.save(SCHEMA, &format!(r#"{EDITORS} permit (principal in Group::"cms", action, resource);"#)).unwrap();
    let edit = question("edit", &json!({}));
    let grants = json!([
        { "group": "cms", "granted_by": "managers", "managers": [BEN.to_string()] },
        { "role": "editor", "granted_by": "administrators" },
    ]);
    assert_eq!(world.ask("mira", &edit), json!({ "reason": "not_permitted", "grants": grants }));
    world.give("wiki/editor", Person(MIRA));
    assert_eq!(world.ask("mira", &edit), true);
    assert_eq!(
        world.asking(|view, asker, engine| asker.actions(view, engine, "mira", (&edit.resource, &edit.context))),
        ["edit"]
    );
    assert_eq!(
        world.asking(|view, asker, engine| asker.people(view, (engine, &edit), None, 9)),
        (vec![MIRA.to_string()], None)
    );
}

#[test]
fn versions_are_kept_and_a_change_must_pass_the_test_cases() {
    let world = World::new();
    world.define("wiki/editor", &[]);
    let case = json!([{ "name": "editors edit", "subject": { "roles": ["editor"] }, "action": "edit",
        "resource": { "type": "Page", "id": "home" }, "decision": true }]);
    let first = change(&[("wiki.cedarschema", SCHEMA), ("wiki.cedar", EDITORS), ("wiki.json", &case.to_string())]);
    refused(world.apply(&first, &world.caller("helen")), DENIED);
    assert_eq!(world.apply(&first, &root()), Ok(1));
    assert_eq!(world.save(&format!("\u{feff}{}", SCHEMA.replace('\n', "\r\n")), EDITORS), Ok(1));
    refused(world.save(SCHEMA, ""), "\"editors edit\" expects a permit");
    refused(world.save(SCHEMA, &EDITORS.replace("\"edit\"", "\"edti\"")), "edti");
    let deep = format!("permit (principal, action, resource) when {{ {}true{} }};", "(".repeat(5000), ")".repeat(5000));
    refused(world.save(SCHEMA, &deep), "invalid-policies");

    let stale = world.checked(&change(&[("more.cedar", ALL)])).unwrap();
    assert_eq!(world.save(SCHEMA, ALL), Ok(2));
    refused(world.run(|tx| save(tx, &vo(), "wiki", &stale, &root())), "at version 2");
    assert_eq!(world.apply(&Change { from_version: Some(1), ..Change::default() }, &root()), Ok(3));
    assert_eq!(world.ask("mira", &question("read", &json!({})))["reason"], "not_permitted");
}

#[test]
fn a_dry_run_names_who_would_gain_and_lose() {
    let world = World::new();
    world.define("wiki/editor", &[]);
    world.give("wiki/editor", Person(MIRA));
    world.join(BEN, world.group(1, "cms", None));
    world.save(SCHEMA, EDITORS).unwrap();
    let checked =
        world.checked(&change(&[("wiki.cedar", &EDITORS.replace("Role::\"editor", "Group::\"cms"))])).unwrap();
    let table = world.fill(PolicyTrial::new(checked, &[]).unwrap().begin(&vo(), "wiki", None, &root()), usize::MAX);
    assert_eq!(
        cells(&table, &["user_name", "gains", "loses"]),
        [r#"ben ["edit Page:any"] []"#, r#"mira [] ["edit Page:any"]"#]
    );
    assert_eq!(world.ask("mira", &question("edit", &json!({}))), true);
}

fn policy() -> impl Strategy<Value = (&'static str, [&'static str; 3])> {
    let principals =
        &["principal", "principal in Role::\"a\"", "principal is User in Group::\"b\"", "principal == User::\"c\""];
    let actions = &["action", "action == Action::\"read\"", "action in [Action::\"read\", Action::\"edit\"]"];
    let resources =
        &["resource", "resource == Page::\"home\"", "resource == Page::\"other\"", "resource in Folder::\"f\""];
    let one = |all: &'static [&'static str]| prop::sample::select(all);
    (one(&["permit", "permit", "forbid"]), [one(principals), one(actions), one(resources)])
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    /// A policy that expresses its scope as a condition is evaluated for every request.
    #[test]
    fn the_index_leaves_out_no_policy_that_matters(policies in prop::collection::vec(policy(), 1..6), facts in any::<[bool; 4]>()) {
        let compile = |text: String| change(&[("s.cedarschema", SCHEMA), ("p.cedar", &text)]).check(Default::default()).unwrap().engine;
        let texts = |write: fn(&str, &[&str; 3]) -> String| policies.iter().map(|(effect, scope)| write(effect, scope)).collect();
        let indexed = compile(texts(|effect, scope| format!("{effect} ({});", scope.join(", "))));
        let plain = compile(texts(|effect, scope| {
            let conditions: Vec<&str> = scope.iter().map(|part| if part.contains(' ') { part } else { "true" }).collect();
            format!("{effect} (principal, action, resource) when {{ {} }};", conditions.join(" && "))
        }));
        let name = |is_so: bool, name: &'static str| if is_so { name } else { "x" };
        let subject = json!({ "id": name(facts[0], "c"), "roles": [name(facts[1], "a")], "groups": [name(facts[2], "b")] });
        let subject: Subject = serde_json::from_value(subject).unwrap();
        for action in ["read", "edit"] {
            let question = question(action, &json!({ "parents": [{ "type": "Folder", "id": name(facts[3], "f") }] }));
            let users = NamedUsers::default();
            prop_assert_eq!(indexed.permits(&subject, &question, &users), plain.permits(&subject, &question, &users));
        }
    }
}

#[test]
fn a_group_restricts_its_members_if_leaving_it_could_turn_a_denial_into_a_permit() {
    let world = World::new();
    let guests = world.group(1, "guests", None);
    world.group(2, "staff", None);
    world.join(MIRA, guests);
    world.define("wiki/muted", &[]);
    world.define("visitor", &["wiki/muted"]);
    world.give("visitor", woad_identity::role::Holder::Group(guests));
    for (effect, scope, condition, is_free) in [
        ("permit", "in GUESTS", "", true),
        ("forbid", "in GUESTS", "", false),
        ("forbid", "is User in GUESTS", "", false),
        ("forbid", r#"in Group::"gu\u{65}sts""#, "", false),
        ("forbid", r#"in Role::"muted""#, "", false),
        ("forbid", r#"in Group::"staff""#, "", true),
        ("forbid", "", "when { principal in [GUESTS] }", false),
        ("forbid", "", "unless { principal in GUESTS }", true),
        ("permit", "", "unless { principal in GUESTS }", false),
        ("permit", "", "when { resource has locked || principal in GUESTS }", true),
        ("permit", "", "when { !(principal in GUESTS) }", false),
        ("permit", "", "when { (principal in GUESTS) == false }", false),
        ("permit", "", "when { if principal in GUESTS then false else true }", false),
    ] {
        let policy = format!("{effect} (principal {scope}, action, resource) {condition};")
            .replace("GUESTS", r#"Group::"guests""#);
        world.save(SCHEMA, &policy).unwrap();
        let policies = world.memory.look(|view| MembershipPolicies::read(view, &vo(), MIRA)).unwrap();
        assert_eq!(policies.groups_free_of_denials().contains(&guests), is_free, "{policy}");
    }
}

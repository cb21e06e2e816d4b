//! Tests for policy decisions, and for the policies that are rejected on saving.

use proptest::prelude::*;
use serde_json::{Value, json};
use woad_identity::query_cache::QueryCache;
use woad_identity::realms::realm;
use woad_identity::users::admin_role::RoleHolder::User;
use woad_identity::users::group::{self, GroupPatch};
use woad_identity::users::user::{self, Attribute, Provenance};
use woad_identity::{Caller, ClientId, UserId, unchecked};

use super::*;
use crate::report::PolicySimulation;
use crate::testing::{BEN, DENIED, Fixture, MIRA, assert_rejected, cells, root, vo};

const SCHEMA: &str = "entity Folder; entity Page in [Folder] { locked?: Bool };
    action read, edit appliesTo { principal: User, resource: Page };";
const EDITORS: &str = r#"permit (principal in Role::"editor", action == Action::"edit", resource);"#;
pub(super) const PERMIT_ALL: &str = "permit (principal, action, resource);";

pub(super) fn build_change(files: &[(&str, &str)]) -> PolicyChange {
    PolicyChange {
        files: files.iter().map(|&(name, text)| (name.to_owned(), Some(text.to_owned()))).collect(),
        ..PolicyChange::default()
    }
}

pub(super) fn build_request(action: &str, properties: &Value) -> EvaluationRequest {
    let resource = json!({ "type": "Page", "id": "home", "properties": properties });
    serde_json::from_value(json!({ "action": action, "resource": resource })).unwrap()
}

impl Fixture {
    fn validate_change(&self, change: &PolicyChange) -> Result<ValidatedPolicyChange, String> {
        self.read(|view| Ok(change.validate(PolicySetFiles::read_for_change(view, &vo(), "wiki", change, &root())?)?))
    }

    pub(super) fn apply_change(&self, change: &PolicyChange, caller: &Caller) -> Result<u64, String> {
        let validated = self.validate_change(change)?;
        self.run(|tx| save(tx, &vo(), "wiki", &validated, caller))
    }

    pub(super) fn save_policies(&self, schema: &str, policies: &str) -> Result<u64, String> {
        self.apply_change(&build_change(&[("wiki.cedarschema", schema), ("wiki.cedar", policies)]), &root())
    }

    pub(super) fn with_engine<T>(
        &self,
        evaluate: impl FnOnce(
            &raft_store_core::View<'_>,
            &DecisionClient,
            &PolicyEngine,
        ) -> Result<T, raft_store_core::AbortError>,
    ) -> T {
        let evaluated = self.memory_store.with_view(|view| {
            let client = DecisionClient::new_for_test(
                unchecked::client::get(view, &vo(), &ClientId::parse("wiki").unwrap())?.unwrap(),
            );
            evaluate(view, &client, &client.load_policy_files(view)?.unwrap().1.compile().unwrap())
        });
        evaluated.unwrap()
    }

    /// Returns `true`, or the denial as JSON.
    pub(super) fn decide(&self, user: &str, request: &EvaluationRequest) -> Value {
        self.with_engine(|view, client, engine| client.decide(view, engine, user, request))
            .map_or_else(|denial| json!(denial), |()| json!(true))
    }

    pub(super) fn set_attribute(&self, user: UserId, name: &str, value: &str, provenance: Provenance) {
        let attribute = Attribute { name: name.into(), value: value.into(), ..Attribute::default() };
        self.run_operation(|tx| {
            user::set_attribute(tx, &realm::get(tx, &vo())?.unwrap(), user, &attribute, provenance, &root())
        });
    }
}

#[test]
fn a_forbid_that_cannot_be_evaluated_forbids() {
    let fixture = Fixture::new();
    let policies =
        format!("{PERMIT_ALL}\n@id(\"adults\") forbid (principal, action, resource) when {{ principal.age < 18 }};");
    let build_schema = |age: &str| format!("{SCHEMA} entity User in [Group, Role] {{ {age}: Long }};");
    assert_rejected(fixture.save_policies(&build_schema("age?"), &policies), "wiki.cedar: line 2");
    fixture.save_policies(&build_schema("age"), &policies).unwrap();
    let read = build_request("read", &json!({}));
    assert_eq!(fixture.decide("mira", &read), json!({ "reason": "forbid_failed", "policies": ["adults"] }));
    for (age, expected) in [("17", json!("forbidden")), ("soon", json!("invalid_value")), ("18", Value::Null)] {
        fixture.set_attribute(MIRA, "age", age, Provenance::Administrator);
        assert_eq!(fixture.decide("mira", &read)["reason"], expected);
    }
    fixture.set_attribute(BEN, "age", "30", Provenance::SelfService);
    assert_eq!(fixture.decide("ben", &read)["reason"], "forbid_failed");
}

#[test]
fn nothing_is_permitted_once_the_realm_is_out_of_service() {
    let fixture = Fixture::new();
    fixture.save_policies(SCHEMA, PERMIT_ALL).unwrap();
    let (cache, read) = (QueryCache::default(), build_request("read", &json!({})));
    let decide =
        || fixture.with_engine(|view, client, engine| client.decide_cached(view, &cache, engine, "mira", &read));
    assert!(decide().is_ok());
    fixture.run_operation(|tx| realm::delete(tx, &vo(), 60, &root()));
    assert_eq!(decide().unwrap_err().reason, DenialReason::UnknownSubject);
}

#[test]
fn request_that_no_policy_covers_is_denied() {
    let fixture = Fixture::new();
    fixture.save_policies(SCHEMA, PERMIT_ALL).unwrap();
    let read = build_request("read", &json!({}));
    let unknown_type_request =
        EvaluationRequest { resource: PolicyResource { kind: "Disk".into(), ..read.resource.clone() }, ..read.clone() };
    fixture.set_user_active(BEN, false);
    for (user, request, reason) in [
        ("unknown", &read, "unknown_subject"),
        ("ben", &read, "inactive_subject"),
        ("mira", &build_request("burn", &json!({})), "unknown_action"),
        ("mira", &unknown_type_request, "unknown_resource_type"),
        ("mira", &build_request("read", &json!({ "locked": "no" })), "invalid_value"),
    ] {
        assert_eq!(fixture.decide(user, request)["reason"], reason);
    }
    assert_eq!(fixture.decide(&MIRA.to_string(), &read), true);
}

#[test]
fn denial_suggests_grants_and_roles_of_other_applications_are_ignored() {
    let fixture = Fixture::new();
    let group = fixture.create_group(1, "cms", None);
    fixture.run_operation(|tx| woad_identity::users::group::add_manager(tx, &vo(), group, BEN, &root()));
    fixture.define_role("wiki/editor", &[]);
    fixture.define_role("batch/editor", &[]);
    fixture.grant_role("batch/editor", User(MIRA));
    fixture
        .save_policies(SCHEMA, &format!(r#"{EDITORS} permit (principal in Group::"cms", action, resource);"#))
        .unwrap();
    let edit = build_request("edit", &json!({}));
    let grants = json!([
        { "group": "cms", "granted_by": "managers", "managers": [BEN.to_string()] },
        { "role": "editor", "granted_by": "administrators" },
    ]);
    assert_eq!(fixture.decide("mira", &edit), json!({ "reason": "not_permitted", "grants": grants }));
    fixture.grant_role("wiki/editor", User(MIRA));
    assert_eq!(fixture.decide("mira", &edit), true);
    assert_eq!(
        fixture.with_engine(|view, client, engine| client.search_actions(
            view,
            engine,
            "mira",
            &edit.resource,
            &edit.context
        )),
        ["edit"]
    );
    assert_eq!(
        fixture.with_engine(|view, client, engine| client.search_subjects(view, engine, &edit, None, 9)),
        (vec![MIRA.to_string()], None)
    );
}

#[test]
fn versions_are_kept_and_a_change_must_pass_the_test_cases() {
    let fixture = Fixture::new();
    fixture.define_role("wiki/editor", &[]);
    let case = json!([{ "name": "editors edit", "subject": { "roles": ["editor"] }, "action": "edit",
        "resource": { "type": "Page", "id": "home" }, "decision": true }]);
    let first =
        build_change(&[("wiki.cedarschema", SCHEMA), ("wiki.cedar", EDITORS), ("wiki.json", &case.to_string())]);
    assert_rejected(fixture.apply_change(&first, &fixture.caller("helen")), DENIED);
    assert_eq!(fixture.apply_change(&first, &root()), Ok(1));
    assert_eq!(fixture.save_policies(&format!("\u{feff}{}", SCHEMA.replace('\n', "\r\n")), EDITORS), Ok(1));
    assert_rejected(fixture.save_policies(SCHEMA, ""), "\"editors edit\" expects a permit");
    assert_rejected(fixture.save_policies(SCHEMA, &EDITORS.replace("\"edit\"", "\"edti\"")), "edti");
    let deep = format!("permit (principal, action, resource) when {{ {}true{} }};", "(".repeat(5000), ")".repeat(5000));
    assert_rejected(fixture.save_policies(SCHEMA, &deep), "invalid-policies");

    let stale = fixture.validate_change(&build_change(&[("more.cedar", PERMIT_ALL)])).unwrap();
    assert_eq!(fixture.save_policies(SCHEMA, PERMIT_ALL), Ok(2));
    assert_rejected(fixture.run(|tx| save(tx, &vo(), "wiki", &stale, &root())), "at version 2");
    assert_eq!(
        fixture.apply_change(&PolicyChange { from_version: Some(1), ..PolicyChange::default() }, &root()),
        Ok(3)
    );
    assert_eq!(fixture.decide("mira", &build_request("read", &json!({})))["reason"], "not_permitted");
}

#[test]
fn dry_run_lists_users_who_would_gain_or_lose_access() {
    let fixture = Fixture::new();
    fixture.define_role("wiki/editor", &[]);
    fixture.grant_role("wiki/editor", User(MIRA));
    fixture.join(BEN, fixture.create_group(1, "cms", None));
    fixture.save_policies(SCHEMA, EDITORS).unwrap();
    let validated = fixture
        .validate_change(&build_change(&[("wiki.cedar", &EDITORS.replace("Role::\"editor", "Group::\"cms"))]))
        .unwrap();
    let table = fixture
        .run_report(PolicySimulation::new(validated, &[]).unwrap().start(&vo(), "wiki", None, &root()), usize::MAX);
    assert_eq!(
        cells(&table, &["user_name", "gains", "loses"]),
        [r#"ben ["edit Page:any"] []"#, r#"mira [] ["edit Page:any"]"#]
    );
    assert_eq!(fixture.decide("mira", &build_request("edit", &json!({}))), true);
}

fn policy_strategy() -> impl Strategy<Value = (&'static str, [&'static str; 3])> {
    let principals =
        &["principal", "principal in Role::\"a\"", "principal is User in Group::\"b\"", "principal == User::\"c\""];
    let actions = &["action", "action == Action::\"read\"", "action in [Action::\"read\", Action::\"edit\"]"];
    let resources =
        &["resource", "resource == Page::\"home\"", "resource == Page::\"other\"", "resource in Folder::\"f\""];
    let one_of = |choices: &'static [&'static str]| prop::sample::select(choices);
    (one_of(&["permit", "permit", "forbid"]), [one_of(principals), one_of(actions), one_of(resources)])
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    /// A policy that expresses its scope as a condition is evaluated for every request.
    #[test]
    fn index_omits_no_applicable_policy(policies in prop::collection::vec(policy_strategy(), 1..6), facts in any::<[bool; 4]>()) {
        let compile = |text: String| build_change(&[("s.cedarschema", SCHEMA), ("p.cedar", &text)]).validate(Default::default()).unwrap().engine;
        let texts = |write: fn(&str, &[&str; 3]) -> String| policies.iter().map(|(effect, scope)| write(effect, scope)).collect();
        let indexed = compile(texts(|effect, scope| format!("{effect} ({});", scope.join(", "))));
        let plain = compile(texts(|effect, scope| {
            let conditions: Vec<&str> = scope.iter().map(|part| if part.contains(' ') { part } else { "true" }).collect();
            format!("{effect} (principal, action, resource) when {{ {} }};", conditions.join(" && "))
        }));
        let name = |is_so: bool, name: &'static str| if is_so { name } else { "x" };
        let subject = json!({ "id": name(facts[0], "c"), "roles": [name(facts[1], "a")], "groups": [name(facts[2], "b")] });
        let subject: PolicySubject = serde_json::from_value(subject).unwrap();
        for action in ["read", "edit"] {
            let request = build_request(action, &json!({ "parents": [{ "type": "Folder", "id": name(facts[3], "f") }] }));
            let users = ReferencedUsers::default();
            prop_assert_eq!(indexed.permits(&subject, &request, &users), plain.permits(&subject, &request, &users));
        }
    }
}

#[test]
fn a_group_restricts_its_members_if_leaving_it_could_turn_a_denial_into_a_permit() {
    let fixture = Fixture::new();
    let guests = fixture.create_group(1, "guests", None);
    fixture.create_group(2, "staff", None);
    fixture.join(MIRA, guests);
    fixture.define_role("wiki/muted", &[]);
    fixture.define_role("visitor", &["wiki/muted"]);
    fixture.grant_role("visitor", woad_identity::users::admin_role::RoleHolder::Group(guests));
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
        fixture.save_policies(SCHEMA, &policy).unwrap();
        let policies = fixture.memory_store.with_view(|view| MembershipPolicies::load(view, &vo(), MIRA)).unwrap();
        assert_eq!(policies.groups_free_of_denials().contains(&guests), is_free, "{policy}");
    }
}

#[test]
fn only_the_files_that_refer_to_a_users_groups_are_read_even_after_a_rename() {
    let measure = |other_count: usize| {
        let fixture = Fixture::new();
        let guests = fixture.create_group(1, "guests", None);
        fixture.join(MIRA, guests);
        let names: Vec<String> = (0..other_count).map(|number| format!("other{number}.cedar")).collect();
        let mut files: Vec<(&str, &str)> = names.iter().map(|name| (name.as_str(), PERMIT_ALL)).collect();
        files.push(("wiki.cedarschema", SCHEMA));
        files.push(("wiki.cedar", r#"forbid (principal in Group::"guests", action, resource);"#));
        fixture.apply_change(&build_change(&files), &root()).unwrap();
        let patch = GroupPatch { name: Some("visitors".to_owned()), ..GroupPatch::default() };
        fixture.run_operation(|tx| group::update(tx, &vo(), guests, &patch, None, &root()));
        let before = fixture.memory_store.pairs_read();
        let policies = fixture.memory_store.with_view(|view| MembershipPolicies::load(view, &vo(), MIRA)).unwrap();
        assert!(!policies.groups_free_of_denials().contains(&guests));
        fixture.memory_store.pairs_read() - before
    };
    assert_eq!(measure(1), measure(5));
}

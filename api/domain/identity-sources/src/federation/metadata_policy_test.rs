//! Tests each operator on its own, merged with the same operator, and combined with the others.

use serde_json::{Value, json};

use super::metadata_policy::MetadataPolicy;

const ABSENT: Value = Value::Null;

/// Applies these policies, the trust anchor's first, to a parameter and returns the result.
fn apply_policies(parameter: &str, original: Value, superiors: &[Value]) -> Result<Value, String> {
    let mut policy = MetadataPolicy::default();
    let name = parameter.to_owned();
    for operators in superiors {
        policy.merge([(&name, operators.as_object().unwrap())], &[])?;
    }
    let metadata = (!original.is_null()).then_some((name, original)).into_iter().collect();
    Ok(policy.apply(metadata)?.remove(parameter).unwrap_or_default())
}

#[track_caller]
fn assert_resolves_to(original: Value, superiors: &[Value], expected: Value) {
    assert_eq!(apply_policies("p", original, superiors), Ok(expected));
}

#[track_caller]
fn assert_rejected(original: Value, superiors: &[Value], expected_message: &str) {
    let reason = apply_policies("p", original, superiors).unwrap_err();
    assert!(reason.starts_with("p: ") && reason.contains(expected_message), "{reason}");
}

#[test]
fn value_sets_or_removes_and_merges_only_with_its_equal() {
    assert_resolves_to(json!("own"), &[json!({"value": "set"})], json!("set"));
    assert_resolves_to(ABSENT, &[json!({"value": false})], json!(false));
    assert_resolves_to(json!("own"), &[json!({"value": null})], ABSENT);
    assert_resolves_to(ABSENT, &[json!({"value": ["a", "b"]}), json!({"value": ["b", "a"]})], json!(["a", "b"]));
    assert_rejected(ABSENT, &[json!({"value": "a"}), json!({"value": "b"})], "another value");
    assert_rejected(ABSENT, &[json!({"value": null}), json!({"value": "b"})], "another value");
}

#[test]
fn add_skips_duplicates_and_merges_to_the_union() {
    assert_resolves_to(json!(["a"]), &[json!({"add": ["a", "b"]}), json!({"add": ["c", "b"]})], json!(["a", "b", "c"]));
    assert_resolves_to(ABSENT, &[json!({"add": ["a"], "default": ["b"]})], json!(["a"]));
    assert_rejected(json!("a"), &[json!({"add": ["b"]})], "not a list");
    assert_rejected(ABSENT, &[json!({"add": "b"})], "wrong type");
}

#[test]
fn default_fills_in_and_merges_only_with_its_equal() {
    assert_resolves_to(ABSENT, &[json!({"default": 5}), json!({"default": 5})], json!(5));
    assert_resolves_to(json!(7), &[json!({"default": 5})], json!(7));
    assert_rejected(json!(7), &[json!({"default": 5}), json!({"default": 6})], "another default");
    assert_rejected(ABSENT, &[json!({"default": "a", "one_of": ["b"]})], "not in one_of");
}

#[test]
fn one_of_checks_and_merges_to_an_intersection_that_is_not_empty() {
    let policies = [json!({"one_of": ["a", "b"]}), json!({"one_of": ["b", "c"]})];
    assert_resolves_to(json!("b"), &policies, json!("b"));
    assert_resolves_to(ABSENT, &policies, ABSENT);
    assert_rejected(json!("a"), &policies, "not in one_of");
    assert_rejected(json!("c"), &policies, "not in one_of");
    assert_rejected(ABSENT, &[json!({"one_of": ["a"]}), json!({"one_of": ["c"]})], "one_of is empty");
}

#[test]
fn subset_of_filters_and_merges_to_the_intersection() {
    let policies = [json!({"subset_of": ["a", "b"]}), json!({"subset_of": ["b", "c"], "essential": false})];
    assert_resolves_to(json!(["a", "b", "c"]), &policies, json!(["b"]));
    assert_resolves_to(ABSENT, &policies, ABSENT);
    assert_resolves_to(json!(["z"]), &[json!({"subset_of": ["a"], "essential": true})], json!([]));
    assert_resolves_to(json!(["a"]), &[json!({"subset_of": ["a"]}), json!({"subset_of": ["b"]})], json!([]));
}

#[test]
fn superset_of_checks_and_merges_to_the_union() {
    let policies = [json!({"superset_of": ["a"]}), json!({"superset_of": ["b"]})];
    assert_resolves_to(json!(["c", "b", "a"]), &policies, json!(["c", "b", "a"]));
    assert_resolves_to(ABSENT, &policies, ABSENT);
    assert_rejected(json!(["a"]), &policies, "superset_of");
    assert_rejected(json!(["b"]), &policies, "superset_of");
}

#[test]
fn essential_requires_a_value_and_subordinates_cannot_relax_it() {
    assert_resolves_to(ABSENT, &[json!({"essential": false})], ABSENT);
    assert_resolves_to(ABSENT, &[json!({"essential": true}), json!({"default": "a"})], json!("a"));
    assert_rejected(ABSENT, &[json!({"essential": true}), json!({"essential": false})], "essential");
    assert_rejected(ABSENT, &[json!({"essential": false}), json!({"essential": true})], "essential");
}

#[test]
fn conflicting_operators_are_rejected_in_one_policy_and_across_two() {
    for (first_policy, other) in [
        (json!({"value": null}), json!({"essential": true})),
        (json!({"value": null}), json!({"default": "a"})),
        (json!({"value": ["a"]}), json!({"add": ["b"]})),
        (json!({"value": "a"}), json!({"one_of": ["b"]})),
        (json!({"value": "a"}), json!({"subset_of": ["a"]})),
        (json!({"value": ["a", "b"]}), json!({"subset_of": ["a"]})),
        (json!({"value": ["a"]}), json!({"superset_of": ["b"]})),
        (json!({"add": ["b"]}), json!({"subset_of": ["a"]})),
        (json!({"add": ["a"]}), json!({"one_of": ["a"]})),
        (json!({"subset_of": ["a"]}), json!({"superset_of": ["b"]})),
        (json!({"superset_of": ["a"]}), json!({"one_of": ["a"]})),
    ] {
        let merged_policy: Value =
            [&first_policy, &other].into_iter().flat_map(|value| value.as_object().unwrap().clone()).collect();
        for superiors in [vec![merged_policy], vec![first_policy.clone(), other.clone()], vec![other, first_policy]] {
            assert_rejected(ABSENT, &superiors, "");
        }
    }
}

#[test]
fn scope_is_a_list_for_operators_and_a_string_in_metadata() {
    let policy = [json!({"subset_of": ["openid", "email", "profile"], "add": ["profile"]})];
    assert_eq!(apply_policies("scope", json!("openid phone email"), &policy), Ok(json!("openid email profile")));
}

#[test]
fn an_unknown_operator_is_ignored_unless_it_is_critical() {
    assert_resolves_to(json!("a"), &[json!({"regexp": "^b$"})], json!("a"));
    assert!(MetadataPolicy::default().merge([], &["regexp".to_owned()]).unwrap_err().contains("regexp"));
}

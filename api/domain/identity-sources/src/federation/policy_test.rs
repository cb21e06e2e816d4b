//! Tests each operator on its own, merged with the same operator, and combined with the others.

use serde_json::{Value, json};

use super::policy::Policy;

const ABSENT: Value = Value::Null;

/// Applies these policies, the trust anchor's first, to a parameter and returns the result.
fn of(parameter: &str, had: Value, superiors: &[Value]) -> Result<Value, String> {
    let (mut policy, name) = (Policy::default(), parameter.to_owned());
    for operators in superiors {
        policy.merge([(&name, operators.as_object().unwrap())], &[])?;
    }
    let metadata = (!had.is_null()).then_some((name, had)).into_iter().collect();
    Ok(policy.apply(metadata)?.remove(parameter).unwrap_or_default())
}

#[track_caller]
fn gives(had: Value, superiors: &[Value], expected: Value) {
    assert_eq!(of("p", had, superiors), Ok(expected));
}

#[track_caller]
fn refuses(had: Value, superiors: &[Value], words: &str) {
    let why = of("p", had, superiors).unwrap_err();
    assert!(why.starts_with("p: ") && why.contains(words), "{why}");
}

#[test]
fn value_sets_or_removes_and_merges_only_with_its_equal() {
    gives(json!("own"), &[json!({"value": "set"})], json!("set"));
    gives(ABSENT, &[json!({"value": false})], json!(false));
    gives(json!("own"), &[json!({"value": null})], ABSENT);
    gives(ABSENT, &[json!({"value": ["a", "b"]}), json!({"value": ["b", "a"]})], json!(["a", "b"]));
    refuses(ABSENT, &[json!({"value": "a"}), json!({"value": "b"})], "another value");
    refuses(ABSENT, &[json!({"value": null}), json!({"value": "b"})], "another value");
}

#[test]
fn add_adds_once_and_merges_to_the_union() {
    gives(json!(["a"]), &[json!({"add": ["a", "b"]}), json!({"add": ["c", "b"]})], json!(["a", "b", "c"]));
    gives(ABSENT, &[json!({"add": ["a"], "default": ["b"]})], json!(["a"]));
    refuses(json!("a"), &[json!({"add": ["b"]})], "no list");
    refuses(ABSENT, &[json!({"add": "b"})], "wrong type");
}

#[test]
fn default_fills_in_and_merges_only_with_its_equal() {
    gives(ABSENT, &[json!({"default": 5}), json!({"default": 5})], json!(5));
    gives(json!(7), &[json!({"default": 5})], json!(7));
    refuses(json!(7), &[json!({"default": 5}), json!({"default": 6})], "another default");
    refuses(ABSENT, &[json!({"default": "a", "one_of": ["b"]})], "not in one_of");
}

#[test]
fn one_of_checks_and_merges_to_an_intersection_that_is_not_empty() {
    let both = [json!({"one_of": ["a", "b"]}), json!({"one_of": ["b", "c"]})];
    gives(json!("b"), &both, json!("b"));
    gives(ABSENT, &both, ABSENT);
    refuses(json!("a"), &both, "not in one_of");
    refuses(json!("c"), &both, "not in one_of");
    refuses(ABSENT, &[json!({"one_of": ["a"]}), json!({"one_of": ["c"]})], "leaves nothing");
}

#[test]
fn subset_of_cuts_and_merges_to_the_intersection() {
    let both = [json!({"subset_of": ["a", "b"]}), json!({"subset_of": ["b", "c"], "essential": false})];
    gives(json!(["a", "b", "c"]), &both, json!(["b"]));
    gives(ABSENT, &both, ABSENT);
    gives(json!(["z"]), &[json!({"subset_of": ["a"], "essential": true})], json!([]));
    gives(json!(["a"]), &[json!({"subset_of": ["a"]}), json!({"subset_of": ["b"]})], json!([]));
}

#[test]
fn superset_of_checks_and_merges_to_the_union() {
    let both = [json!({"superset_of": ["a"]}), json!({"superset_of": ["b"]})];
    gives(json!(["c", "b", "a"]), &both, json!(["c", "b", "a"]));
    gives(ABSENT, &both, ABSENT);
    refuses(json!(["a"]), &both, "superset_of");
    refuses(json!(["b"]), &both, "superset_of");
}

#[test]
fn essential_demands_and_no_subordinate_lifts_that() {
    gives(ABSENT, &[json!({"essential": false})], ABSENT);
    gives(ABSENT, &[json!({"essential": true}), json!({"default": "a"})], json!("a"));
    refuses(ABSENT, &[json!({"essential": true}), json!({"essential": false})], "essential");
    refuses(ABSENT, &[json!({"essential": false}), json!({"essential": true})], "essential");
}

#[test]
fn operators_that_contradict_each_other_are_refused_in_one_policy_and_across_two() {
    for (one, other) in [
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
        let both: Value = [&one, &other].into_iter().flat_map(|it| it.as_object().unwrap().clone()).collect();
        for superiors in [vec![both], vec![one.clone(), other.clone()], vec![other, one]] {
            refuses(ABSENT, &superiors, "");
        }
    }
}

#[test]
fn scope_is_a_list_to_operators_and_words_to_everybody_else() {
    let policy = [json!({"subset_of": ["openid", "email", "profile"], "add": ["profile"]})];
    assert_eq!(of("scope", json!("openid phone email"), &policy), Ok(json!("openid email profile")));
}

#[test]
fn an_unknown_operator_is_ignored_unless_it_is_critical() {
    gives(json!("a"), &[json!({"regexp": "^b$"})], json!("a"));
    assert!(Policy::default().merge([], &["regexp".to_owned()]).unwrap_err().contains("regexp"));
}

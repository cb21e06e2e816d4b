//! Expressions, their results and their limits.

use proptest::prelude::*;
use serde_json::{Value, json};

use super::literals::map_groups;
use super::names::RolesClaimPolicy;
use super::{
    ClaimDefinition, ClaimType, CompiledExpression, EvaluationFailure, ExpressionContext, SizeBudget, UserVariables,
};
use crate::ids::GroupId;

fn mira() -> UserVariables<'static> {
    UserVariables {
        username: "mira",
        attributes: vec![("level", "nonadmin"), ("uid", "1001"), ("staff", "False"), ("a.b", "{{ 1 + 1 }}")],
        groups: vec![(GroupId([1; 16]), "cms"), (GroupId([2; 16]), "cms/pilots")],
        roles: vec!["editor"],
        ..UserVariables::default()
    }
}

fn definition(expression: &str, value_type: &str) -> ClaimDefinition {
    ClaimDefinition { expression: expression.to_owned(), value_type: value_type.to_owned(), destinations: Vec::new() }
}

fn evaluate(text: &str, value_type: &str, user: &UserVariables<'_>) -> Result<Value, EvaluationFailure> {
    definition(text, value_type).parse("x", RolesClaimPolicy::Protected).unwrap();
    let compiled = CompiledExpression::from_stored(text)?;
    let context = ExpressionContext::build("wiki", &["openid"], user, |variable| compiled.uses(variable));
    let value = SizeBudget::new().convert(&compiled.evaluate(&context)?, ClaimType::parse(value_type).unwrap())?;
    Ok(value.unwrap_or_default())
}

#[test]
fn results_have_the_declared_type() {
    for (text, value_type, expected) in [
        ("roles", "string", json!("editor")),
        ("user.username | upper", "list", json!(["MIRA"])),
        ("attributes.uid", "number", json!(1001)),
        ("attributes.staff", "boolean", json!(false)),
        ("attributes['a.b']", "string", json!("{{ 1 + 1 }}")),
        ("attributes.missing", "string", Value::Null),
        ("attributes.missing | first", "string", Value::Null),
        ("attributes.missing", "list", json!([])),
        (
            "['missing' in attributes, 'uid' in attributes, 'admin' in attributes.level]",
            "list",
            json!([false, true, false]),
        ),
        ("user.email", "string", Value::Null),
        ("groups | map('basename')", "list", json!(["cms", "pilots"])),
        ("groups | select('matches', 'cm.')", "list", json!(["cms"])),
        ("groups[1:]", "list", json!(["cms/pilots"])),
        ("roles | map('prefix', 'a:') | map('suffix', ':b')", "list", json!(["a:editor:b"])),
        ("['a' if 'editor' in roles, 'b' if 'admin' in roles]", "list", json!(["a"])),
        ("{'app': {'id': client.id, 'mail': user.email}}", "object", json!({"app": {"id": "wiki"}})),
    ] {
        assert_eq!(evaluate(text, value_type, &mira()), Ok(expected), "{text}");
    }
}

#[test]
fn failures_that_depend_on_the_user_are_errors_and_are_warned_about() {
    for (text, expected) in [
        ("groups", EvaluationFailure::SeveralValues),
        ("'mailto:' ~ user.email", EvaluationFailure::MissingValue),
        ("attributes.missing | first | upper", EvaluationFailure::MissingValue),
    ] {
        assert_eq!(evaluate(text, "string", &mira()), Err(expected), "{text}");
        assert!(definition(text, "string").find_warning().is_some(), "{text}");
    }
    assert_eq!(definition("attributes.missing | map('upper')", "string").find_warning(), None);
}

#[test]
fn fuel_suffices_for_a_thousand_groups() {
    let names: Vec<String> = (0..1000).map(|number| format!("experiment/working-group-{number}")).collect();
    let user = UserVariables { groups: names.iter().map(|name| (GroupId([1; 16]), name.as_str())).collect(), ..mira() };
    let value = evaluate("groups | select('startingwith', 'experiment/') | map('basename')", "list", &user).unwrap();
    assert_eq!(value.as_array().unwrap().len(), 1000);
}

#[test]
fn invalid_expressions_are_rejected_with_their_cause() {
    for (text, cause) in [
        ("", "syntax error"),
        ("'open", "syntax error"),
        ("user.id }}", "syntax error"),
        ("{{ user.id }}", "not a template"),
        ("attributes.a != 'b'", "attributes.a is a list"),
        ("attributes['a'] | upper", "is a list"),
        ("'a' ~ roles", "roles is a list"),
        ("user.name is matches('(')", "pattern '(' is invalid"),
        ("physics", "no variable physics"),
        ("_group_ids", "no variable"),
        ("range(10)", "no variable range"),
        ("user.emial", "no user.emial"),
        ("attributes.a.b", "attributes['a.b']"),
        ("user.name.upper()", "no method upper"),
        ("'a' if true else 'b' | uper", "no filter uper"),
        ("groups | select('startswith', 'a')", "no test startswith"),
        ("'editor' in roles", "type string"),
        ("'x' * 99999999", "too many steps"),
        ("'x' * 40000", "larger than"),
        (&"(".repeat(100), "levels of brackets"),
        (&"1+".repeat(500), "at most 300"),
        (&"x".repeat(3000), "2048 bytes"),
    ] {
        let message = definition(text, "string").parse("x", RolesClaimPolicy::Protected).unwrap_err().to_string();
        assert!(message.contains(cause), "{text}: {message}");
    }
}

#[test]
fn longest_chains_do_not_overflow_the_stack() {
    for text in [format!("acr{}", "|trim".repeat(149)), format!("{}acr", "acr~".repeat(149))] {
        assert_eq!(evaluate(&text, "string", &mira()), Ok(json!("")));
    }
    for operator in ["-", "not "] {
        assert!(
            definition(&format!("{}1", operator.repeat(298)), "object")
                .parse("x", RolesClaimPolicy::Protected)
                .is_err()
        );
    }
}

#[test]
fn reserved_names_are_rejected_in_any_letter_case() {
    let in_access_token = ClaimDefinition { destinations: vec!["Access-Token".to_owned()], ..definition("'x'", "") };
    for name in ["sub", "Sub", "scope", "cnf", "wlcg.groups", "roles_of", "realm_access", "at_hash", "ſub", "a b", ""]
    {
        assert!(definition("'x'", "").parse(name, RolesClaimPolicy::Protected).is_err(), "{name}");
    }
    for name in ["groups", "Roles", "entitlements", "voperson_id"] {
        assert!(
            definition("'x'", "").parse(name, RolesClaimPolicy::Protected).is_ok()
                && in_access_token.parse(name, RolesClaimPolicy::Protected).is_err(),
            "{name}"
        );
    }
    assert!(in_access_token.parse("https://example.org/claims.v1", RolesClaimPolicy::Protected).is_ok());
}

#[test]
fn only_whole_operands_are_bound_to_groups() {
    let bind = |text| map_groups(text, |name| Ok::<_, ()>(format!("<{name}>"))).unwrap();
    assert_eq!(bind(r#"'a\'b' in groups or ("c" not in groups)"#), r#"'<a\'b>' in groups or ("<c>" not in groups)"#);
    for text in ["acr ~ 'a' in groups", "'a' in groups | map('basename')", r#""'a' in groups""#, "'a' in roles"] {
        assert_eq!(bind(text), text);
    }
}

proptest! {
    #[test]
    fn accepted_expressions_compile(text in r#"(groups|user|'a'| in | not | if |first|[-+*/%~|.,:()\[\]{}'"\\é01 ]){0,12}"#) {
        if let Ok(claim) = definition(&text, "list").parse("x", RolesClaimPolicy::Protected) {
            prop_assert!(CompiledExpression::from_stored(&claim.expression).is_ok());
        }
    }
}

//! Expressions that decide a question, such as the conditions of sign-in rules.

use minijinja::value::ValueKind;

use super::context::ExpressionContext;
use super::definition::typical_user;
use super::error::EvaluationFailure;
use super::expression::{self, CompiledExpression};
use super::literals::{find_tests, tokenize};

impl CompiledExpression {
    /// Evaluates a condition. Only a boolean is a result, because the text `"false"` would count as true.
    pub(crate) fn test(&self, context: &minijinja::Value) -> Result<bool, EvaluationFailure> {
        let value = self.evaluate(context)?;
        match value.kind() {
            ValueKind::Bool => Ok(value.is_true()),
            ValueKind::Undefined => Err(EvaluationFailure::MissingValue),
            _ => Err(EvaluationFailure::NotBoolean),
        }
    }
}

/// Whether a condition compares a whole attribute, `user` or `client` with a single value. Such a rule would apply to no
/// user, or to all.
fn compares_collection_with_value(tokens: &[&str]) -> bool {
    let is_value = |token: &str| {
        token.starts_with(['\'', '"'])
            || token.starts_with(|c: char| c.is_ascii_digit())
            || token.eq_ignore_ascii_case("true")
            || token.eq_ignore_ascii_case("false")
    };
    (0..tokens.len()).filter_map(|start| tokens.split_at_checked(start)).any(|(before, rest)| {
        let (["attributes", ".", _, after @ ..]
        | ["attributes", "[", _, "]", after @ ..]
        | ["user" | "client", after @ ..]) = rest
        else {
            return false;
        };
        let is_whole = !matches!(after.first(), Some(&("[" | "|" | "."))) && before.last() != Some(&".");
        let is_compared = match after {
            ["=" | "!", "=", value, ..] | ["in", "[" | "(", value, ..] | ["not", "in", "[" | "(", value, ..] => {
                is_value(value)
            }
            ["is", "eq" | "ne" | "equalto" | "in", ..] | ["is", "not", "eq" | "ne" | "equalto" | "in", ..] => true,
            _ => matches!(before, [.., value, "=" | "!", "="] if is_value(value)),
        };
        is_whole && is_compared
    })
}

/// Whether a condition may depend on the attribute with this name.
pub(crate) fn reads_attribute(expression: &str, name: &str) -> bool {
    let tokens: Vec<&str> = tokenize(expression).into_iter().map(|(_, token)| token).collect();
    (0..tokens.len()).filter_map(|start| tokens.get(start..)).any(|rest| match rest {
        ["attributes", ".", read, ..] => *read == name,
        ["attributes", "[", read, "]", ..] if read.starts_with(['\'', '"']) && !read.contains('\\') => {
            read.trim_matches(['\'', '"']) == name
        }
        ["attributes", ..] => true,
        _ => false,
    })
}

/// Checks a condition as an administrator wrote it, and describes its first error.
///
/// Groups and roles may only be tested by name, so that each is bound when the condition is saved. A pattern would also
/// match a group that one of its managers creates or renames later.
pub(crate) fn validate_condition(text: &str) -> Result<(), String> {
    expression::validate(text)?;
    let tokens = tokenize(text);
    for variable in ["groups", "roles", "realm_roles"] {
        let previous_tokens = std::iter::once("").chain(tokens.iter().map(|(_, token)| *token));
        let uses = previous_tokens.zip(&tokens).filter(|(previous, (_, token))| *token == variable && *previous != ".");
        if uses.count() != find_tests(text, variable).len() {
            return Err(format!("{variable} can only be tested for one name at a time, as in 'NAME' in {variable}"));
        }
    }
    let words: Vec<&str> = tokens.iter().map(|(_, token)| *token).collect();
    if compares_collection_with_value(&words) {
        return Err(
            "an attribute is a list, and user and client are objects, so they never equal a value: write 'VALUE' in \
                    attributes.NAME, user.username or client.id"
                .to_owned(),
        );
    }
    let tests_path = |rest: &[&str]| matches!(rest, [scope, "in", "scopes", ..] | [scope, "not", "in", "scopes", ..] if scope.contains(":/"));
    if (0..words.len()).filter_map(|start| words.get(start..)).any(tests_path) {
        return Err("a client could avoid a test for one path by requesting another: write, for example, \
                    scopes | select('startingwith', 'storage.modify:') | list | length > 0"
            .to_owned());
    }
    let context = ExpressionContext::build("1", &["openid"], &typical_user(), |_| true);
    match CompiledExpression::from_stored(text).and_then(|condition| condition.test(&context)) {
        Err(failure @ (EvaluationFailure::NotBoolean | EvaluationFailure::OutOfFuel)) => Err(failure.to_string()),
        // Other failures depend on a user's data.
        _ => Ok(()),
    }
}

/// Whether an expression only joins tests for groups and roles by `and` and `or`, all with this operator: `in`, or
/// `not in`.
pub(crate) fn has_only_tests(expression: &str, operator: &[&str]) -> bool {
    let tokens: Vec<&str> =
        tokenize(expression).into_iter().map(|(_, token)| token).filter(|token| !matches!(*token, "(" | ")")).collect();
    tokens
        .split(|token| matches!(*token, "and" | "or"))
        .all(|operand| matches!(operand, [_, middle @ .., "groups" | "roles" | "realm_roles"] if middle == operator))
}

//! Compiles, checks and evaluates expressions.

use std::collections::BTreeSet;
use std::sync::{Arc, LazyLock};

use minijinja::{Environment, Error, ErrorKind, Expression, UndefinedBehavior, Value};
use quick_cache::sync::Cache;

use super::context::{CLIENT_FIELDS, USER_FIELDS};
use super::error::EvaluationFailure;
use super::limits::{EXPRESSION_FUEL, MAX_EXPRESSION_BYTES};
use super::literals::{find_tests, tokenize};
use super::mistakes;
use crate::tokens::scope_policy::regex_cache;

/// Maximum number of words, strings and symbols. With [`MAX_NESTING`], it bounds the compiler's use of the stack.
const MAX_TOKENS: usize = 300;
const MAX_NESTING: usize = 10;

/// Maximum number of paths for the filter `without_ancestors`, which uses no fuel.
const MAX_PATHS: usize = 10_000;

const MAX_CACHED_EXPRESSIONS: usize = 4096;

/// The engine has no clock, files or network. It starts with the built-in filters, because the variants that charge
/// fuel cannot be added one by one.
static ENVIRONMENT: LazyLock<Environment<'static>> = LazyLock::new(|| {
    let mut environment = Environment::new();
    for name in environment.globals().map(|(name, _)| name.to_owned()).collect::<Vec<_>>() {
        environment.remove_global(&name);
    }
    environment.set_undefined_behavior(UndefinedBehavior::Strict);
    environment.set_fuel(Some(EXPRESSION_FUEL));
    environment.set_debug(false);
    environment.add_filter("basename", |path: &str| Value::from(path.rsplit('/').next().unwrap_or_default()));
    environment.add_filter("prefix", |text: &str, prefix: &str| format!("{prefix}{text}"));
    environment.add_filter("suffix", |text: &str, suffix: &str| format!("{text}{suffix}"));
    environment.add_filter("without_ancestors", remove_ancestors);
    environment.add_test("matches", |text: &str, pattern: &str| {
        regex_cache::get_or_compile(pattern)
            .map(|regex| regex.is_match(text))
            .map_err(|error| Error::new(ErrorKind::SyntaxError, error.to_string()))
    });
    environment
});

/// Removes each path that has another path of the list below it.
fn remove_ancestors(paths: &Value) -> Result<Value, Error> {
    let paths: Vec<Value> = paths.try_iter()?.take(MAX_PATHS + 1).collect();
    if paths.len() > MAX_PATHS {
        return Err(ErrorKind::OutOfFuel.into());
    }
    let ancestors: BTreeSet<&str> = paths
        .iter()
        .filter_map(Value::as_str)
        .flat_map(|path| path.rmatch_indices('/').filter_map(|(end, _)| path.get(..end)))
        .collect();
    Ok(paths.iter().filter(|path| path.as_str().is_none_or(|path| !ancestors.contains(path))).cloned().collect())
}

/// Compiled expressions by their stored text, so an entry is never stale.
static CACHE: LazyLock<Cache<String, Arc<CompiledExpression>>> = LazyLock::new(|| Cache::new(MAX_CACHED_EXPRESSIONS));

/// A variable that expressions can read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Variable {
    User,
    Attributes,
    Groups,
    /// Takes the place of `groups` in a test for a group, whose literal is stored as an ID.
    GroupIds,
    Roles,
    RealmRoles,
    Amr,
    Acr,
    Client,
    Scopes,
}

impl Variable {
    const GROUP_IDS: &str = "_group_ids";

    pub(super) fn from_name(name: &str) -> Option<Self> {
        Some(match name {
            "user" => Self::User,
            "attributes" => Self::Attributes,
            "groups" => Self::Groups,
            Self::GROUP_IDS => Self::GroupIds,
            "roles" => Self::Roles,
            "realm_roles" => Self::RealmRoles,
            "amr" => Self::Amr,
            "acr" => Self::Acr,
            "client" => Self::Client,
            "scopes" => Self::Scopes,
            _ => return None,
        })
    }
}

/// An expression that is ready to be evaluated.
pub(crate) struct CompiledExpression {
    expression: Expression<'static, 'static>,
    variables: Vec<Variable>,
}

impl CompiledExpression {
    /// Returns the compiled form of a stored expression.
    pub(crate) fn from_stored(text: &str) -> Result<Arc<Self>, EvaluationFailure> {
        if let Some(compiled) = CACHE.get(text) {
            return Ok(compiled);
        }
        let mut source = text.to_owned();
        for test in find_tests(text, "groups").into_iter().rev() {
            source.replace_range(test.variable_span, Variable::GROUP_IDS);
        }
        let variables = find_variables(&source);
        let expression = ENVIRONMENT.compile_expression_owned(source).map_err(|error| to_failure(&error))?;

        let compiled = Arc::new(Self { expression, variables });
        CACHE.insert(text.to_owned(), Arc::clone(&compiled));
        Ok(compiled)
    }

    pub(crate) fn uses(&self, variable: Variable) -> bool {
        self.variables.contains(&variable)
    }

    /// Whether the expression reads a variable that only a user's token has.
    pub(crate) fn needs_user(&self) -> bool {
        self.variables.iter().any(|variable| !matches!(variable, Variable::Client | Variable::Scopes))
    }

    pub(crate) fn evaluate(&self, context: &Value) -> Result<Value, EvaluationFailure> {
        self.expression.eval(context).map_err(|error| to_failure(&error))
    }
}

fn to_failure(error: &Error) -> EvaluationFailure {
    match error.kind() {
        ErrorKind::UndefinedError => EvaluationFailure::MissingValue,
        ErrorKind::OutOfFuel => EvaluationFailure::OutOfFuel,
        kind => EvaluationFailure::Engine(kind),
    }
}

/// Finds the variables that an expression reads. The engine's own analysis misses the operand of a slice.
fn find_variables(source: &str) -> Vec<Variable> {
    let tokens = tokenize(source);
    let words = || tokens.iter().map(|(_, token)| *token);
    std::iter::once("")
        .chain(words())
        .zip(words())
        .filter(|(previous, _)| *previous != ".")
        .filter_map(|(_, word)| Variable::from_name(word))
        .collect()
}

/// Checks an expression as an administrator wrote it, and describes its first error.
pub(super) fn validate(text: &str) -> Result<(), String> {
    if text.len() > MAX_EXPRESSION_BYTES {
        return Err(format!("must be at most {MAX_EXPRESSION_BYTES} bytes long"));
    }
    if text.starts_with("{{") || text.starts_with("{%") {
        return Err("must be an expression, not a template: remove the surrounding braces".to_owned());
    }
    let tokens: Vec<&str> = tokenize(text).into_iter().map(|(_, token)| token).collect();
    validate_size(&tokens)?;
    let expression = ENVIRONMENT
        .compile_expression_owned(text.to_owned())
        .map_err(|error| format!("{}: {}", error.kind(), error.detail().unwrap_or_default()))?;
    validate_callables(&tokens)?;
    mistakes::check_lists(&tokens)?;
    mistakes::check_patterns(&tokens, |literal| {
        ENVIRONMENT.compile_expression_owned(literal.to_owned()).ok()?.eval(()).ok()?.as_str().map(str::to_owned)
    })?;
    let with_fields = true;
    BTreeSet::from_iter(expression.undeclared_variables(with_fields))
        .iter()
        .try_for_each(|path| validate_variable(path))
}

fn validate_size(tokens: &[&str]) -> Result<(), String> {
    let mut depth = 0_usize;
    for token in tokens {
        match *token {
            "(" | "[" | "{" if depth == MAX_NESTING => {
                return Err(format!("must have at most {MAX_NESTING} levels of brackets"));
            }
            "(" | "[" | "{" => depth += 1,
            ")" | "]" | "}" => {
                depth = depth.checked_sub(1).ok_or_else(|| format!("syntax error: unexpected {token}"))?;
            }
            _ => {}
        }
    }
    if tokens.len() > MAX_TOKENS {
        return Err(format!("must have at most {MAX_TOKENS} words, strings and symbols"));
    }
    Ok(())
}

/// Checks filters, tests and methods, which the engine looks up only when it reaches them.
fn validate_callables(tokens: &[&str]) -> Result<(), String> {
    for rest in (0..tokens.len()).filter_map(|start| tokens.get(start..)) {
        let (kind, name) = match rest {
            [".", name, "(", ..] => return Err(format!("there is no method {name}: use a filter, as in `x | upper`")),
            ["|", name, ..] => ("filter", *name),
            ["is", "not", name, ..] | ["is", name, ..] => ("test", *name),
            ["map", "(", name, ..] if name.starts_with(['\'', '"']) => ("filter", *name),
            ["select" | "reject", "(", name, ..] if name.starts_with(['\'', '"']) => ("test", *name),
            _ => continue,
        };
        let name = name.trim_matches(['\'', '"']);
        if !ENVIRONMENT.empty_state().perform_test(kind, &[name.into()]).unwrap_or_default() {
            return Err(format!("there is no {kind} {name}"));
        }
    }
    Ok(())
}

fn validate_variable(path: &str) -> Result<(), String> {
    let (name, field) = path.split_once('.').map_or((path, None), |(name, field)| (name, Some(field)));
    let fields: &[&str] = match (Variable::from_name(name), field) {
        (None | Some(Variable::GroupIds), _) => {
            return Err(format!(
                "there is no variable {name}: use user, attributes, groups, roles, realm_roles, client, scopes, amr or \
                 acr, or put constant text in quotes"
            ));
        }
        (_, None) => return Ok(()),
        (Some(Variable::User), _) => &USER_FIELDS,
        (Some(Variable::Client), _) => &CLIENT_FIELDS,
        (Some(Variable::Attributes), Some(field)) if field.contains('.') => {
            return Err(format!("write an attribute whose name has a dot as attributes['{field}']"));
        }
        (Some(Variable::Attributes), _) => return Ok(()),
        (Some(_), _) => return Err(format!("{name} has no fields, so {path} has no value")),
    };
    if field.is_some_and(|field| fields.contains(&field)) {
        Ok(())
    } else {
        Err(format!("there is no {path}: the fields of {name} are {}", fields.join(", ")))
    }
}

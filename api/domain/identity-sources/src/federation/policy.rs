//! Metadata policies (§6.1): the seven standard operators, the merging of two superiors' policies, and their
//! application.

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer};
use serde_json::Value;
use woad_identity::text::one_line;

use super::Members;

const OPERATORS: [&str; 7] = ["value", "add", "default", "one_of", "subset_of", "superset_of", "essential"];
/// The parameter whose value is a space-separated string, which operators treat as a list.
const SCOPE: &str = "scope";
/// The maximum number of values in an operator or in the parameter that it applies to. Lists are compared pairwise.
const MAX_VALUES: usize = 256;

type List = Vec<Value>;

/// The policy operators for one parameter. Unknown operators are ignored unless a statement marks them as critical.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct Operators {
    /// A null value removes the parameter.
    #[serde(deserialize_with = "even_null")]
    value: Option<Value>,
    add: Option<List>,
    default: Option<Value>,
    one_of: Option<List>,
    subset_of: Option<List>,
    superset_of: Option<List>,
    essential: bool,
}

fn even_null<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Value>, D::Error> {
    Value::deserialize(from).map(Some)
}

fn is_subset(some: &[Value], of: &[Value]) -> bool {
    some.iter().all(|value| of.contains(value))
}

fn union(mut all: List, more: List) -> List {
    for value in more {
        if !all.contains(&value) {
            all.push(value);
        }
    }
    all
}

fn intersection(all: List, other: &[Value]) -> List {
    all.into_iter().filter(|value| other.contains(value)).collect()
}

fn is_too_long(value: &Value) -> bool {
    value.as_array().is_some_and(|all| all.len() > MAX_VALUES)
}

/// Converts a value to the form that operators work on: a `scope` string becomes a list.
fn listed(parameter: &str, value: Value) -> Value {
    match value {
        Value::String(words) if parameter == SCOPE => words.split_whitespace().collect(),
        other => other,
    }
}

fn merged<T>(upper: Option<T>, lower: Option<T>, both: impl FnOnce(T, T) -> T) -> Option<T> {
    match (upper, lower) {
        (Some(upper), Some(lower)) => Some(both(upper, lower)),
        (upper, lower) => upper.or(lower),
    }
}

fn same(upper: Option<Value>, lower: Option<Value>, why: &'static str) -> Result<Option<Value>, &'static str> {
    let differ = match (&upper, &lower) {
        (Some(Value::Array(one)), Some(Value::Array(other))) => !is_subset(one, other) || !is_subset(other, one),
        (Some(one), Some(other)) => one != other,
        _ => false,
    };
    if differ { Err(why) } else { Ok(upper.or(lower)) }
}

impl Operators {
    fn parse(parameter: &str, members: &Members) -> Result<Self, &'static str> {
        let read =
            Self::deserialize(Value::Object(members.clone())).ok().filter(|_| !members.values().any(is_too_long));
        let read = read.ok_or("an operator has a value of the wrong type, or more than 256 values")?;
        let [value, default] = [read.value, read.default].map(|value| value.map(|value| listed(parameter, value)));
        Self { value, default, ..read }.checked()
    }

    /// Rejects the operator combinations that the specification does not allow.
    fn checked(self) -> Result<Self, &'static str> {
        let within =
            |some: Option<&[Value]>, of: Option<&[Value]>| some.zip(of).is_none_or(|(some, of)| is_subset(some, of));
        let (add, subset_of, superset_of) =
            (self.add.as_deref(), self.subset_of.as_deref(), self.superset_of.as_deref());
        let is_about_lists = add.or(subset_of).or(superset_of).is_some();
        let values = self.value.as_ref().map(|value| value.as_array().map_or(&[][..], Vec::as_slice));
        let is_single = self.value.as_ref().is_some_and(|value| !value.is_array() && !value.is_null());
        let faults = [
            (
                self.value == Some(Value::Null) && (self.essential || self.default.is_some()),
                "value is null and is combined with essential or default",
            ),
            (
                is_about_lists && (is_single || self.one_of.is_some()),
                "list operators are combined with single-value operators",
            ),
            (self.one_of.as_ref().is_some_and(Vec::is_empty), "one_of is empty"),
            (!within(self.value.as_ref().map(std::slice::from_ref), self.one_of.as_deref()), "value is not in one_of"),
            (!within(add, values) || !within(superset_of, values), "value does not contain all of add and superset_of"),
            (
                ![values, add, superset_of].into_iter().all(|some| within(some, subset_of)),
                "subset_of does not contain all of value, add and superset_of",
            ),
        ];
        faults.into_iter().find_map(|(applies, why)| applies.then_some(why)).map_or(Ok(self), Err)
    }

    fn merge(self, lower: Self) -> Result<Self, &'static str> {
        let merged = Self {
            value: same(self.value, lower.value, "a superior sets another value")?,
            add: merged(self.add, lower.add, union),
            default: same(self.default, lower.default, "a superior sets another default")?,
            one_of: merged(self.one_of, lower.one_of, |one, other| intersection(one, &other)),
            subset_of: merged(self.subset_of, lower.subset_of, |one, other| intersection(one, &other)),
            superset_of: merged(self.superset_of, lower.superset_of, union),
            essential: self.essential || lower.essential,
        };
        merged.checked()
    }

    fn apply(self, had: Option<Value>) -> Result<Option<Value>, &'static str> {
        let list = |value: Value| match value {
            Value::Array(all) if all.len() <= MAX_VALUES => Ok(all),
            _ => Err("the value is not a list of at most 256 values"),
        };
        let mut now = self.value.or(had).filter(|value| !value.is_null());
        if let Some(add) = self.add {
            now = Some(union(now.map(list).transpose()?.unwrap_or_default(), add).into());
        }
        let Some(mut now) = now.or(self.default) else {
            return if self.essential { Err("the parameter is essential but missing") } else { Ok(None) };
        };
        if self.one_of.is_some_and(|all| !all.contains(&now)) {
            return Err("it is not in one_of");
        }
        if let Some(allowed) = self.subset_of {
            now = intersection(list(now)?, &allowed).into();
        }
        match self.superset_of {
            Some(needed) if !is_subset(&needed, &list(now.clone())?) => Err("the value does not contain all of superset_of"),
            _ => Ok(Some(now)),
        }
    }
}

/// A trust chain's merged policy for one entity type, keyed by parameter.
#[derive(Clone, Debug, Default)]
pub(super) struct Policy(BTreeMap<String, Operators>);

impl Policy {
    /// Merges in the policy of the next statement. Statements are merged from the trust anchor downwards.
    pub(super) fn merge<'a>(
        &mut self,
        lower: impl IntoIterator<Item = (&'a String, &'a Members)>,
        critical: &[String],
    ) -> Result<(), String> {
        if let Some(unknown) = critical.iter().find(|name| !OPERATORS.contains(&name.as_str())) {
            return Err(format!("the critical operator {} is not supported", one_line(unknown, 80)));
        }
        for (parameter, members) in lower {
            let upper = self.0.remove(parameter).unwrap_or_default();
            let both = Operators::parse(parameter, members).and_then(|lower| upper.merge(lower));
            self.0.insert(parameter.clone(), both.map_err(|why| format!("{}: {why}", one_line(parameter, 80)))?);
        }
        Ok(())
    }

    pub(super) fn apply(self, mut metadata: Members) -> Result<Members, String> {
        for (parameter, operators) in self.0 {
            let now = operators.apply(metadata.remove(&parameter).map(|had| listed(&parameter, had)));
            match now.map_err(|why| format!("{}: {why}", one_line(&parameter, 80)))? {
                Some(Value::Array(all)) if parameter == SCOPE => {
                    metadata
                        .insert(parameter, all.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(" ").into());
                }
                now => metadata.extend(now.map(|now| (parameter, now))),
            }
        }
        Ok(metadata)
    }
}

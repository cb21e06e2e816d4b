//! Metadata policies (OpenID Federation §6.1): the seven standard operators, the merging of two superiors' policies,
//! and their application.

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer};
use serde_json::Value;
use woad_identity::text::to_single_line;

use super::JsonObject;

const OPERATORS: [&str; 7] = ["value", "add", "default", "one_of", "subset_of", "superset_of", "essential"];
/// The parameter whose value is a space-separated string, which operators treat as a list.
const SCOPE: &str = "scope";
/// The maximum number of values in an operator or in the parameter that it applies to. Lists are compared pairwise.
const MAX_VALUES: usize = 256;

type ValueList = Vec<Value>;

/// The policy operators for one parameter. Unknown operators are ignored unless a statement marks them as critical.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct ParameterPolicy {
    /// A null value removes the parameter.
    #[serde(deserialize_with = "deserialize_keeping_null")]
    value: Option<Value>,
    add: Option<ValueList>,
    default: Option<Value>,
    one_of: Option<ValueList>,
    subset_of: Option<ValueList>,
    superset_of: Option<ValueList>,
    essential: bool,
}

fn deserialize_keeping_null<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Value>, D::Error> {
    Value::deserialize(from).map(Some)
}

fn is_subset(subset: &[Value], superset: &[Value]) -> bool {
    subset.iter().all(|value| superset.contains(value))
}

fn union(mut items: ValueList, additions: ValueList) -> ValueList {
    for value in additions {
        if !items.contains(&value) {
            items.push(value);
        }
    }
    items
}

fn intersection(items: ValueList, other: &[Value]) -> ValueList {
    items.into_iter().filter(|value| other.contains(value)).collect()
}

fn is_too_long(value: &Value) -> bool {
    value.as_array().is_some_and(|items| items.len() > MAX_VALUES)
}

/// Converts a value to the form that operators work on: a `scope` string becomes a list.
fn to_operator_value(parameter: &str, value: Value) -> Value {
    match value {
        Value::String(scopes) if parameter == SCOPE => scopes.split_whitespace().collect(),
        other => other,
    }
}

fn merge_options<T>(upper: Option<T>, lower: Option<T>, combine: impl FnOnce(T, T) -> T) -> Option<T> {
    match (upper, lower) {
        (Some(upper), Some(lower)) => Some(combine(upper, lower)),
        (upper, lower) => upper.or(lower),
    }
}

fn merge_equal(
    upper: Option<Value>,
    lower: Option<Value>,
    reason: &'static str,
) -> Result<Option<Value>, &'static str> {
    let differ = match (&upper, &lower) {
        (Some(Value::Array(left)), Some(Value::Array(other))) => !is_subset(left, other) || !is_subset(other, left),
        (Some(left), Some(other)) => left != other,
        _ => false,
    };
    if differ { Err(reason) } else { Ok(upper.or(lower)) }
}

impl ParameterPolicy {
    fn parse(parameter: &str, members: &JsonObject) -> Result<Self, &'static str> {
        let parsed =
            Self::deserialize(Value::Object(members.clone())).ok().filter(|_| !members.values().any(is_too_long));
        let parsed = parsed.ok_or("an operator has a value of the wrong type, or more than 256 values")?;
        let [value, default] =
            [parsed.value, parsed.default].map(|value| value.map(|value| to_operator_value(parameter, value)));
        Self { value, default, ..parsed }.validate()
    }

    /// Rejects the operator combinations that the specification does not allow.
    fn validate(self) -> Result<Self, &'static str> {
        let is_within = |subset: Option<&[Value]>, superset: Option<&[Value]>| {
            subset.zip(superset).is_none_or(|(subset, superset)| is_subset(subset, superset))
        };
        let add = self.add.as_deref();
        let subset_of = self.subset_of.as_deref();
        let superset_of = self.superset_of.as_deref();
        let is_about_lists = add.or(subset_of).or(superset_of).is_some();
        let values = self.value.as_ref().map(|value| value.as_array().map_or(&[][..], Vec::as_slice));
        let is_single = self.value.as_ref().is_some_and(|value| !value.is_array() && !value.is_null());
        let violations = [
            (
                self.value == Some(Value::Null) && (self.essential || self.default.is_some()),
                "value is null and is combined with essential or default",
            ),
            (
                is_about_lists && (is_single || self.one_of.is_some()),
                "list operators are combined with single-value operators",
            ),
            (self.one_of.as_ref().is_some_and(Vec::is_empty), "one_of is empty"),
            (
                !is_within(self.value.as_ref().map(std::slice::from_ref), self.one_of.as_deref()),
                "value is not in one_of",
            ),
            (
                !is_within(add, values) || !is_within(superset_of, values),
                "value does not contain all of add and superset_of",
            ),
            (
                ![values, add, superset_of].into_iter().all(|subset| is_within(subset, subset_of)),
                "subset_of does not contain all of value, add and superset_of",
            ),
        ];
        violations.into_iter().find_map(|(applies, reason)| applies.then_some(reason)).map_or(Ok(self), Err)
    }

    fn merge(self, lower: Self) -> Result<Self, &'static str> {
        let merged = Self {
            value: merge_equal(self.value, lower.value, "a superior sets another value")?,
            add: merge_options(self.add, lower.add, union),
            default: merge_equal(self.default, lower.default, "a superior sets another default")?,
            one_of: merge_options(self.one_of, lower.one_of, |left, other| intersection(left, &other)),
            subset_of: merge_options(self.subset_of, lower.subset_of, |left, other| intersection(left, &other)),
            superset_of: merge_options(self.superset_of, lower.superset_of, union),
            essential: self.essential || lower.essential,
        };
        merged.validate()
    }

    fn apply(self, original: Option<Value>) -> Result<Option<Value>, &'static str> {
        let to_list = |value: Value| match value {
            Value::Array(items) if items.len() <= MAX_VALUES => Ok(items),
            _ => Err("the value is not a list of at most 256 values"),
        };
        let mut current = self.value.or(original).filter(|value| !value.is_null());
        if let Some(add) = self.add {
            current = Some(union(current.map(to_list).transpose()?.unwrap_or_default(), add).into());
        }
        let Some(mut current) = current.or(self.default) else {
            return if self.essential { Err("the parameter is essential but missing") } else { Ok(None) };
        };
        if self.one_of.is_some_and(|items| !items.contains(&current)) {
            return Err("the value is not in one_of");
        }
        if let Some(allowed) = self.subset_of {
            current = intersection(to_list(current)?, &allowed).into();
        }
        match self.superset_of {
            Some(needed) if !is_subset(&needed, &to_list(current.clone())?) => {
                Err("the value does not contain all of superset_of")
            }
            _ => Ok(Some(current)),
        }
    }
}

/// A trust chain's merged policy for one entity type, keyed by parameter.
#[derive(Clone, Debug, Default)]
pub(super) struct MetadataPolicy(BTreeMap<String, ParameterPolicy>);

impl MetadataPolicy {
    /// Merges in the policy of the next statement. Statements are merged from the trust anchor downwards.
    pub(super) fn merge<'a>(
        &mut self,
        lower: impl IntoIterator<Item = (&'a String, &'a JsonObject)>,
        critical: &[String],
    ) -> Result<(), String> {
        if let Some(unknown) = critical.iter().find(|name| !OPERATORS.contains(&name.as_str())) {
            return Err(format!("the critical operator {} is not supported", to_single_line(unknown, 80)));
        }
        for (parameter, members) in lower {
            let upper = self.0.remove(parameter).unwrap_or_default();
            let combine = ParameterPolicy::parse(parameter, members).and_then(|lower| upper.merge(lower));
            self.0.insert(
                parameter.clone(),
                combine.map_err(|reason| format!("{}: {reason}", to_single_line(parameter, 80)))?,
            );
        }
        Ok(())
    }

    /// Returns the policy without the operators that remove a parameter, for parameters that need a value regardless.
    pub(super) fn without_removals(mut self) -> Self {
        for operators in self.0.values_mut() {
            operators.value.take_if(|value| value.is_null());
        }
        self
    }

    pub(super) fn apply(self, mut metadata: JsonObject) -> Result<JsonObject, String> {
        for (parameter, operators) in self.0 {
            let current =
                operators.apply(metadata.remove(&parameter).map(|original| to_operator_value(&parameter, original)));
            match current.map_err(|reason| format!("{}: {reason}", to_single_line(&parameter, 80)))? {
                Some(Value::Array(items)) if parameter == SCOPE => {
                    metadata
                        .insert(parameter, items.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(" ").into());
                }
                current => metadata.extend(current.map(|current| (parameter, current))),
            }
        }
        Ok(metadata)
    }
}

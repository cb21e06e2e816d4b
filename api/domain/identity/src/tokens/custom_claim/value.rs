//! Converts an expression's result to a JSON value of the claim's type.

use minijinja::value::ValueKind;
use serde_json::{Map, Number, Value};

use super::error::EvaluationFailure;
use super::kinds::ClaimType;
use super::limits::MAX_VALUE_BYTES;

const MAX_DEPTH: usize = 8;

/// The size of a value's quotes or brackets, and of its separator.
const PUNCTUATION_BYTES: usize = 3;

/// The remaining bytes for the custom claims of one request. Fuel does not bound them, because lists can be lazy.
pub(crate) struct SizeBudget(usize);

impl SizeBudget {
    pub(crate) const fn new() -> Self {
        Self(MAX_VALUE_BYTES)
    }

    /// Converts a result. Returns `None` if the claim is to be omitted.
    pub(crate) fn convert(
        &mut self,
        result: &minijinja::Value,
        value_type: ClaimType,
    ) -> Result<Option<Value>, EvaluationFailure> {
        self.encode(result, 0)?.map_or(Ok(None), |value| coerce(value, value_type))
    }

    fn charge(&mut self, bytes: usize) -> Result<(), EvaluationFailure> {
        self.0 = self.0.checked_sub(bytes + PUNCTUATION_BYTES).ok_or(EvaluationFailure::TooLarge)?;
        Ok(())
    }

    /// Converts a value to JSON. Missing values are omitted from lists and objects too.
    fn encode(&mut self, value: &minijinja::Value, depth: usize) -> Result<Option<Value>, EvaluationFailure> {
        self.charge(value.as_str().map_or(0, str::len))?;
        if depth > MAX_DEPTH {
            return Err(EvaluationFailure::TooLarge);
        }
        let not_json = EvaluationFailure::NotJson;
        Ok(Some(match value.kind() {
            ValueKind::Undefined | ValueKind::None => return Ok(None),
            ValueKind::Bool => value.is_true().into(),
            ValueKind::Number => {
                let text = value.to_string();
                self.charge(text.len())?;
                text.parse::<Number>().map_err(|_| not_json)?.into()
            }
            ValueKind::String => value.as_str().ok_or(not_json)?.into(),
            ValueKind::Seq | ValueKind::Iterable => {
                let mut items = Vec::new();
                for item in value.try_iter().map_err(|_| not_json)? {
                    items.extend(self.encode(&item, depth + 1)?);
                }
                items.into()
            }
            ValueKind::Map => {
                let mut members = Map::new();
                for key in value.try_iter().map_err(|_| not_json)? {
                    let name = key.as_str().ok_or(not_json)?;
                    self.charge(name.len())?;
                    let member = self.encode(&value.get_item(&key).map_err(|_| not_json)?, depth + 1)?;
                    members.extend(member.map(|member| (name.to_owned(), member)));
                }
                members.into()
            }
            _ => return Err(not_json),
        }))
    }
}

/// Applies the conversions that lose nothing. In particular, a list never becomes the text `[editor]`.
fn coerce(value: Value, value_type: ClaimType) -> Result<Option<Value>, EvaluationFailure> {
    let wrong_type = EvaluationFailure::WrongType(value_type.name());
    Ok(Some(match (value_type, value) {
        (ClaimType::String, value @ Value::String(_))
        | (ClaimType::Number, value @ Value::Number(_))
        | (ClaimType::Boolean, value @ Value::Bool(_))
        | (ClaimType::List, value @ Value::Array(_))
        | (ClaimType::Object, value @ Value::Object(_)) => value,
        (ClaimType::List, single) => vec![single].into(),
        (_, Value::Array(items)) if items.len() > 1 => return Err(EvaluationFailure::SeveralValues),
        (_, Value::Array(mut items)) => return items.pop().map_or(Ok(None), |only| coerce(only, value_type)),
        (ClaimType::String, Value::Number(number)) => number.to_string().into(),
        (ClaimType::Number, Value::String(text)) => text.trim().parse::<Number>().map_err(|_| wrong_type)?.into(),
        (ClaimType::Boolean, Value::String(text)) => {
            text.trim().to_ascii_lowercase().parse::<bool>().map_err(|_| wrong_type)?.into()
        }
        _ => return Err(wrong_type),
    }))
}

//! Labels and attributes in requests, validated by INDIGO IAM's rules, and its messages for unknown accounts and
//! groups.

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{Deserializer, Error, Unexpected, Visitor};
use serde::{Deserialize, Serialize};
use woad_http::IamError;
use woad_identity::user::{Attribute, Label, limits};
use woad_identity::{GroupId, UserId};

use crate::objects::LabelObject;
use crate::operation::MemberCall;

pub(crate) const NAME: &str = "^[a-zA-Z][a-zA-Z0-9\\-_.]*$";
const PREFIX: &str = "^((?!-)[A-Za-z0-9-]{1,63}(?<!-)\\.)+[A-Za-z]{2,6}$";

/// A string that may also be sent as a number, as the VOMS importer does for its IDs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Text(pub(crate) String);

struct Reader;

impl Visitor<'_> for Reader {
    type Value = Text;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("text")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Text, E> {
        Ok(Text(text.to_owned()))
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<Text, E> {
        Ok(Text(number.to_string()))
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<Text, E> {
        Ok(Text(number.to_string()))
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<Text, E> {
        if number.is_finite() {
            Ok(Text(number.to_string()))
        } else {
            Err(E::invalid_value(Unexpected::Float(number), &self))
        }
    }

    fn visit_unit<E: Error>(self) -> Result<Text, E> {
        Ok(Text::default())
    }
}

impl<'de> Deserialize<'de> for Text {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_any(Reader)
    }
}

impl JsonSchema for Text {
    fn schema_name() -> Cow<'static, str> {
        "Text".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": ["string", "number", "null"] })
    }
}

/// An attribute to set.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub(crate) struct NewAttribute {
    /// The attribute's name. It must begin with a letter.
    #[serde(default)]
    name: Text,
    /// The value, which replaces any existing one.
    #[serde(default)]
    value: Text,
}

/// A label to set.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub(crate) struct NewLabel {
    /// The label's namespace, as a domain name.
    #[serde(default)]
    prefix: Text,
    /// The label's name. It must begin with a letter.
    #[serde(default)]
    name: Text,
    /// The value, which replaces any existing one.
    #[serde(default)]
    value: Text,
}

/// A label. Unset fields are omitted.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct LabelView {
    #[serde(skip_serializing_if = "Option::is_none")]
    prefix: Option<String>,
    name: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    value: Option<String>,
}

impl From<LabelObject> for LabelView {
    fn from(label: LabelObject) -> Self {
        Self { prefix: label.prefix, name: label.name, value: label.value }
    }
}

pub(crate) fn is_name(text: &str) -> bool {
    let rest = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
    text.starts_with(|c: char| c.is_ascii_alphabetic()) && text.chars().all(rest)
}

/// Returns whether the text looks like a domain name whose last part has two to six letters.
fn is_prefix(text: &str) -> bool {
    let Some((labels, last)) = text.rsplit_once('.') else { return false };
    let label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    labels.split('.').all(label) && (2..=6).contains(&last.len()) && last.bytes().all(|byte| byte.is_ascii_alphabetic())
}

const ONE_LINE: &str = "The string must not contain any new line or carriage return";

impl NewAttribute {
    /// Validates the attribute as INDIGO IAM does.
    pub(crate) fn checked(self) -> Result<Attribute, IamError> {
        let Self { name: Text(name), value: Text(value) } = self;
        let fault = if name.trim().is_empty() {
            Some("must not be blank".to_owned())
        } else if name.chars().count() > limits::ATTRIBUTE_NAME {
            Some("name cannot be longer than 64 chars".to_owned())
        } else if !is_name(&name) {
            Some(format!("invalid name (does not match with regexp: '{NAME}')"))
        } else if value.chars().count() > limits::ATTRIBUTE_VALUE {
            Some("value cannot be longer than 256 chars".to_owned())
        } else {
            value.contains(['\n', '\r']).then(|| ONE_LINE.to_owned())
        };
        match fault {
            Some(fault) => Err(IamError::bad(format!("Invalid attribute: {fault}"))),
            None => Ok(Attribute { name, value, ..Attribute::default() }),
        }
    }
}

impl NewLabel {
    /// Validates the label as INDIGO IAM does.
    pub(crate) fn checked(self) -> Result<Label, IamError> {
        let Self { prefix: Text(prefix), name: Text(name), value: Text(value) } = self;
        let fault = if name.trim().is_empty() {
            Some("name is required".to_owned())
        } else if name.chars().count() > limits::ATTRIBUTE_NAME {
            Some("invalid name length".to_owned())
        } else if !is_name(&name) {
            Some(format!("invalid name (does not match with regexp: '{NAME}')"))
        } else if prefix.chars().count() > limits::LABEL_PREFIX {
            Some("invalid prefix length".to_owned())
        } else if !prefix.is_empty() && !is_prefix(&prefix) {
            Some(format!("invalid prefix (does not match with regexp: '{PREFIX}')"))
        } else if value.chars().count() > limits::LABEL_VALUE {
            Some("invalid value length".to_owned())
        } else {
            value.contains(['\n', '\r']).then(|| ONE_LINE.to_owned())
        };
        match fault {
            Some(fault) => Err(IamError::bad(format!("Invalid label: {fault}"))),
            None => Ok(Label { prefix, name, value }),
        }
    }

    /// Parses the label that the query or a form specifies.
    pub(crate) fn named(call: &MemberCall) -> Result<Label, IamError> {
        let text = |name: &str| Text(call.text(name).unwrap_or_default().to_owned());
        Self { prefix: text("prefix"), name: text("name"), value: Text::default() }.checked()
    }
}

impl NewAttribute {
    /// Parses the attribute that the query or a form specifies.
    pub(crate) fn named(call: &MemberCall) -> Result<Attribute, IamError> {
        let name = Text(call.text("name").unwrap_or_default().to_owned());
        Self { name, value: Text::default() }.checked()
    }
}

/// Returns the 404 error for an unknown user ID.
pub(crate) fn no_account(id: &str) -> IamError {
    IamError::not_found(format!("Account not found for id '{id}'"))
}

/// Returns the 404 error for an unknown group ID.
pub(crate) fn no_group(id: &str) -> IamError {
    IamError::not_found(format!("Group not found for uuid: {id}"))
}

/// Parses the user ID in a path parameter. A malformed ID is reported as not found.
pub(crate) fn account(call: &MemberCall, place: usize) -> Result<UserId, IamError> {
    let id = call.parameter(place);
    UserId::parse(id).map_err(|_| no_account(id))
}

/// Parses the group ID in a path parameter.
pub(crate) fn group(call: &MemberCall, place: usize) -> Result<GroupId, IamError> {
    let id = call.parameter(place);
    GroupId::parse(id).map_err(|_| no_group(id))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prefixes_look_like_domains() {
        for good in ["hr.cern", "indigo-iam.github.io", "a.b.museum"] {
            assert!(is_prefix(good), "{good}");
        }
        for bad in ["cern", "-a.cern", "a-.cern", "a..cern", "hr.c", "hr.toolongtld", "hr.cern/", ".cern"] {
            assert!(!is_prefix(bad), "{bad}");
        }
    }

    #[test]
    fn numbers_are_taken_as_text() {
        let label: NewLabel = serde_json::from_str(r#"{"name":"voms.test.id","value":123,"more":1}"#).unwrap();
        assert_eq!(
            label.checked().unwrap(),
            Label { prefix: String::new(), name: "voms.test.id".into(), value: "123".into() }
        );
    }
}

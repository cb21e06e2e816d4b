//! Labels and attributes in requests, validated by INDIGO IAM's rules, and its messages for unknown accounts and
//! groups.

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{Deserializer, Error, Unexpected, Visitor};
use serde::{Deserialize, Serialize};
use woad_http::IamError;
use woad_identity::users::user::{Attribute, Label, limits};
use woad_identity::{GroupId, UserId};

use crate::objects::LabelObject;
use crate::operation::AuthenticatedCall;

pub(crate) const NAME_PATTERN: &str = "^[a-zA-Z][a-zA-Z0-9\\-_.]*$";
const PREFIX_PATTERN: &str = "^((?!-)[A-Za-z0-9-]{1,63}(?<!-)\\.)+[A-Za-z]{2,6}$";

/// A string that may also be sent as a number, as the VOMS importer does for its IDs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct LenientString(pub(crate) String);

struct LenientStringVisitor;

impl Visitor<'_> for LenientStringVisitor {
    type Value = LenientString;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("text")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<LenientString, E> {
        Ok(LenientString(text.to_owned()))
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<LenientString, E> {
        Ok(LenientString(number.to_string()))
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<LenientString, E> {
        Ok(LenientString(number.to_string()))
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<LenientString, E> {
        if number.is_finite() {
            Ok(LenientString(number.to_string()))
        } else {
            Err(E::invalid_value(Unexpected::Float(number), &self))
        }
    }

    fn visit_unit<E: Error>(self) -> Result<LenientString, E> {
        Ok(LenientString::default())
    }
}

impl<'de> Deserialize<'de> for LenientString {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(LenientStringVisitor)
    }
}

impl JsonSchema for LenientString {
    fn schema_name() -> Cow<'static, str> {
        "Text".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": ["string", "number", "null"] })
    }
}

/// An attribute to set.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(rename = "NewAttribute")]
pub(crate) struct SetAttributeRequest {
    /// The attribute's name. It must begin with a letter.
    #[serde(default)]
    name: LenientString,
    /// The value, which replaces any existing one.
    #[serde(default)]
    value: LenientString,
}

/// A label to set.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(rename = "NewLabel")]
pub(crate) struct SetLabelRequest {
    /// The label's namespace, as a domain name.
    #[serde(default)]
    prefix: LenientString,
    /// The label's name. It must begin with a letter.
    #[serde(default)]
    name: LenientString,
    /// The value, which replaces any existing one.
    #[serde(default)]
    value: LenientString,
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

pub(crate) fn is_valid_name(text: &str) -> bool {
    let is_name_char = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
    text.starts_with(|c: char| c.is_ascii_alphabetic()) && text.chars().all(is_name_char)
}

/// Returns whether the text looks like a domain name whose last part has two to six letters.
fn is_valid_prefix(text: &str) -> bool {
    let Some((labels, last)) = text.rsplit_once('.') else { return false };
    let is_dns_label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    labels.split('.').all(is_dns_label)
        && (2..=6).contains(&last.len())
        && last.bytes().all(|byte| byte.is_ascii_alphabetic())
}

const NEWLINE_MESSAGE: &str = "The string must not contain any new line or carriage return";

impl SetAttributeRequest {
    /// Validates the attribute as INDIGO IAM does.
    pub(crate) fn validate(self) -> Result<Attribute, IamError> {
        let Self { name: LenientString(name), value: LenientString(value) } = self;
        let message = if name.trim().is_empty() {
            Some("must not be blank".to_owned())
        } else if name.chars().count() > limits::ATTRIBUTE_NAME {
            Some("name cannot be longer than 64 chars".to_owned())
        } else if !is_valid_name(&name) {
            Some(format!("invalid name (does not match with regexp: '{NAME_PATTERN}')"))
        } else if value.chars().count() > limits::ATTRIBUTE_VALUE {
            Some("value cannot be longer than 256 chars".to_owned())
        } else {
            value.contains(['\n', '\r']).then(|| NEWLINE_MESSAGE.to_owned())
        };
        match message {
            Some(message) => Err(IamError::bad_request(format!("Invalid attribute: {message}"))),
            None => Ok(Attribute { name, value, ..Attribute::default() }),
        }
    }
}

impl SetLabelRequest {
    /// Validates the label as INDIGO IAM does.
    pub(crate) fn validate(self) -> Result<Label, IamError> {
        let Self { prefix: LenientString(prefix), name: LenientString(name), value: LenientString(value) } = self;
        let message = if name.trim().is_empty() {
            Some("name is required".to_owned())
        } else if name.chars().count() > limits::ATTRIBUTE_NAME {
            Some("invalid name length".to_owned())
        } else if !is_valid_name(&name) {
            Some(format!("invalid name (does not match with regexp: '{NAME_PATTERN}')"))
        } else if prefix.chars().count() > limits::LABEL_PREFIX {
            Some("invalid prefix length".to_owned())
        } else if !prefix.is_empty() && !is_valid_prefix(&prefix) {
            Some(format!("invalid prefix (does not match with regexp: '{PREFIX_PATTERN}')"))
        } else if value.chars().count() > limits::LABEL_VALUE {
            Some("invalid value length".to_owned())
        } else {
            value.contains(['\n', '\r']).then(|| NEWLINE_MESSAGE.to_owned())
        };
        match message {
            Some(message) => Err(IamError::bad_request(format!("Invalid label: {message}"))),
            None => Ok(Label { prefix, name, value }),
        }
    }

    /// Parses the label that the query or a form specifies.
    pub(crate) fn parse_params(call: &AuthenticatedCall) -> Result<Label, IamError> {
        let string_param = |name: &str| LenientString(call.param(name).unwrap_or_default().to_owned());
        Self { prefix: string_param("prefix"), name: string_param("name"), value: LenientString::default() }.validate()
    }
}

impl SetAttributeRequest {
    /// Parses the attribute that the query or a form specifies.
    pub(crate) fn parse_params(call: &AuthenticatedCall) -> Result<Attribute, IamError> {
        let name = LenientString(call.param("name").unwrap_or_default().to_owned());
        Self { name, value: LenientString::default() }.validate()
    }
}

/// Returns the 404 error for an unknown user ID.
pub(crate) fn account_not_found(id: &str) -> IamError {
    IamError::not_found(format!("Account not found for id '{id}'"))
}

/// Returns the 404 error for an unknown group ID.
pub(crate) fn group_not_found(id: &str) -> IamError {
    IamError::not_found(format!("Group not found for uuid: {id}"))
}

/// Parses the user ID in a path parameter. A malformed ID is reported as not found.
pub(crate) fn parse_account_id(id: &str) -> Result<UserId, IamError> {
    UserId::parse(id).map_err(|_| account_not_found(id))
}

/// Parses the group ID in a path parameter.
pub(crate) fn parse_group_id(id: &str) -> Result<GroupId, IamError> {
    GroupId::parse(id).map_err(|_| group_not_found(id))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prefixes_look_like_domains() {
        for good in ["hr.cern", "indigo-iam.github.io", "a.b.museum"] {
            assert!(is_valid_prefix(good), "{good}");
        }
        for bad in ["cern", "-a.cern", "a-.cern", "a..cern", "hr.c", "hr.toolongtld", "hr.cern/", ".cern"] {
            assert!(!is_valid_prefix(bad), "{bad}");
        }
    }

    #[test]
    fn numbers_are_accepted_as_strings() {
        let label: SetLabelRequest = serde_json::from_str(r#"{"name":"voms.test.id","value":123,"more":1}"#).unwrap();
        assert_eq!(
            label.validate().unwrap(),
            Label { prefix: String::new(), name: "voms.test.id".into(), value: "123".into() }
        );
    }
}

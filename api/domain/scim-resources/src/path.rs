//! Attribute paths: `userName`, `name.givenName`, `urn:…:User:emails.value` (RFC 7644 §3.10).

use serde_json::{Map, Value};

use crate::limits::MAX_PATH_BYTES;
use crate::schema::{Attribute, ENTERPRISE_USER, ResourceType, Schema};

/// The maximum number of characters of a name that is echoed in a response or the log. The longest URN in use is half
/// as long.
const MAX_ECHOED_CHARS: usize = 128;

/// The reason that a path does not resolve to an attribute of a resource type.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PathError {
    /// The path is not a valid attribute name.
    #[error("malformed attribute name")]
    Malformed,
    /// The path is well-formed, but no such attribute exists.
    #[error("no such attribute")]
    Unknown,
}

/// An attribute and its location in a resource.
#[derive(Clone, Copy, Debug)]
pub struct AttributeSlot {
    /// The URN of the extension that contains the attribute; `None` for the top level.
    pub extension: Option<&'static str>,
    /// The attribute's definition.
    pub attribute: &'static Attribute,
}

impl PartialEq for AttributeSlot {
    fn eq(&self, other: &Self) -> bool {
        self.extension == other.extension && self.attribute.name == other.attribute.name
    }
}

impl AttributeSlot {
    /// Returns whether this is the core or common attribute with the given name.
    #[must_use]
    pub fn is_core(&self, name: &str) -> bool {
        self.extension.is_none() && self.attribute.name == name
    }

    /// Calls `change` on the object that contains this attribute: the resource itself, or its extension.
    ///
    /// # Errors
    /// When `change` fails.
    pub fn with_container<E>(
        &self,
        resource: &mut Map<String, Value>,
        change: impl FnOnce(&mut Map<String, Value>) -> Result<(), E>,
    ) -> Result<(), E> {
        let Some(id) = self.extension else { return change(resource) };
        let mut fields = match resource.remove(id) {
            Some(Value::Object(fields)) => fields,
            _ => Map::new(),
        };
        change(&mut fields)?;
        if !fields.is_empty() {
            resource.insert(id.to_owned(), fields.into());
        }
        Ok(())
    }
}

/// The attribute or extension that a path refers to.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ResolvedPath {
    /// An attribute, or a sub-attribute of it.
    Attribute {
        /// The attribute.
        slot: AttributeSlot,
        /// The sub-attribute, if the path names one.
        sub_attribute: Option<&'static Attribute>,
    },
    /// A whole extension, named by its bare URN.
    Extension(&'static str),
}

impl ResolvedPath {
    /// Returns the attribute, or `None` for a whole extension.
    pub(crate) const fn slot(&self) -> Option<&AttributeSlot> {
        match self {
            Self::Attribute { slot, .. } => Some(slot),
            Self::Extension(_) => None,
        }
    }
}

/// Finds the schema of a resource type by its URN. SCIM 1.1 URNs map to their 2.0 equivalents, because templates that
/// are still in use contain them.
#[must_use]
pub fn find_schema(kind: &ResourceType, id: &str) -> Option<&'static Schema> {
    let matches_id = |name: &str| id.eq_ignore_ascii_case(name);
    if matches_id(kind.core.id) || matches_id("urn:scim:schemas:core:1.0") {
        return Some(kind.core);
    }
    let id = if matches_id("urn:scim:schemas:extension:enterprise:1.0") { ENTERPRISE_USER.id } else { id };
    kind.extension(id)
}

/// Returns whether `text` is an attribute name as defined by RFC 7643 §2.1, also allowing the `$` of `$ref`.
pub(crate) fn is_attribute_name(text: &str) -> bool {
    let is_start_char = |c: char| c.is_ascii_alphabetic() || c == '$';
    let is_name_char = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '$');
    text.starts_with(is_start_char) && text.chars().all(is_name_char)
}

/// Truncates client input so that it is short enough to echo.
#[must_use]
pub fn truncate(text: &str) -> String {
    match text.char_indices().nth(MAX_ECHOED_CHARS) {
        Some((end, _)) => format!("{}…", text.get(..end).unwrap_or_default()),
        None => text.to_owned(),
    }
}

/// Resolves a path against a resource type.
///
/// # Errors
/// See [`PathError`].
pub fn resolve(kind: &ResourceType, text: &str) -> Result<ResolvedPath, PathError> {
    if text.is_empty() || text.len() > MAX_PATH_BYTES {
        return Err(PathError::Malformed);
    }
    let (extension, rest) = match split_urn(kind, text)? {
        UrnPrefix::Bare(extension) => return Ok(ResolvedPath::Extension(extension.id)),
        UrnPrefix::Attribute(extension, rest) => (extension, rest),
    };
    let (name, sub) = match rest.split_once('.') {
        Some((name, sub)) => (name, Some(sub)),
        None => (rest, None),
    };
    if !is_attribute_name(name) || sub.is_some_and(|sub| !is_attribute_name(sub)) {
        return Err(PathError::Malformed);
    }
    let attribute = match extension {
        Some(extension) => extension.attribute(name),
        None => kind.attribute(name),
    };
    let attribute = attribute.ok_or(PathError::Unknown)?;
    let sub = sub.map(|sub| attribute.sub_attribute(sub).ok_or(PathError::Unknown)).transpose()?;
    let extension = extension.map(|extension| extension.id);
    Ok(ResolvedPath::Attribute { slot: AttributeSlot { extension, attribute }, sub_attribute: sub })
}

/// Like [`resolve`], but also accepts the enterprise extension's attributes without their URN, as Entra ID sends them
/// in filters and PATCH paths.
///
/// # Errors
/// See [`PathError`].
pub fn resolve_abbreviated(kind: &ResourceType, text: &str) -> Result<ResolvedPath, PathError> {
    resolve(kind, text).or_else(|error| resolve(kind, &format!("{}:{text}", ENTERPRISE_USER.id)).map_err(|_| error))
}

enum UrnPrefix<'a> {
    Bare(&'static Schema),
    Attribute(Option<&'static Schema>, &'a str),
}

/// Splits off the schema's URN, which is required for extension attributes and optional for core attributes.
fn split_urn<'a>(kind: &ResourceType, text: &'a str) -> Result<UrnPrefix<'a>, PathError> {
    if !text.get(..4).is_some_and(|start| start.eq_ignore_ascii_case("urn:")) {
        return Ok(UrnPrefix::Attribute(None, text));
    }
    let strip_urn = |id: &str| {
        let (start, rest) = text.split_at_checked(id.len())?;
        start.eq_ignore_ascii_case(id).then_some(rest)
    };
    let extension_match =
        kind.extensions.iter().copied().find_map(|extension| Some((extension, strip_urn(extension.id)?)));
    let (extension, rest) = match (extension_match, strip_urn(kind.core.id)) {
        (Some((extension, "")), _) => return Ok(UrnPrefix::Bare(extension)),
        (Some((extension, rest)), _) => (Some(extension), rest),
        (None, Some(rest)) => (None, rest),
        (None, None) => return Err(PathError::Unknown),
    };
    // Some clients use a dot as the separator.
    rest.strip_prefix([':', '.']).map(|rest| UrnPrefix::Attribute(extension, rest)).ok_or(PathError::Unknown)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::schema::{GROUPS, USERS};

    const ENTERPRISE: &str = "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User";

    fn resolve_to_string(kind: &ResourceType, text: &str) -> Result<String, PathError> {
        Ok(match resolve(kind, text)? {
            ResolvedPath::Extension(id) => id.to_owned(),
            ResolvedPath::Attribute { slot, sub_attribute: sub } => {
                let sub = sub.map_or_default(|sub| format!(".{}", sub.name));
                format!("{}{}{sub}", slot.extension.map_or_default(|id| format!("{id}:")), slot.attribute.name)
            }
        })
    }

    #[test]
    fn names_resolve_case_insensitively_with_and_without_urn() {
        for (text, expected) in [
            ("userName", "userName"),
            ("USERNAME", "userName"),
            ("name.givenname", "name.givenName"),
            ("urn:ietf:params:scim:schemas:core:2.0:User:userName", "userName"),
            ("URN:IETF:params:scim:schemas:core:2.0:user:emails.VALUE", "emails.value"),
            ("groups.$ref", "groups.$ref"),
            ("externalid", "externalId"),
            ("meta.lastModified", "meta.lastModified"),
            ("urn:indigo-dc:scim:schemas:IndigoUser", "urn:indigo-dc:scim:schemas:IndigoUser"),
            (&format!("{ENTERPRISE}:manager.displayname"), &format!("{ENTERPRISE}:manager.displayName")),
            (&format!("{ENTERPRISE}.department"), &format!("{ENTERPRISE}:department")),
            (
                "urn:indigo-dc:scim:schemas:indigouser:sshKeys.value",
                "urn:indigo-dc:scim:schemas:IndigoUser:sshKeys.value",
            ),
        ] {
            assert_eq!(resolve_to_string(&USERS, text).unwrap(), expected, "{text}");
        }
    }

    #[test]
    fn malformed_and_unknown_names_are_distinguished() {
        let long = "a".repeat(MAX_PATH_BYTES + 1);
        for text in ["", ".", "name.", ".givenName", "name.given.x", "na me", "name[0]", "1a", "ä", &long] {
            assert_eq!(resolve_to_string(&USERS, text), Err(PathError::Malformed), "{text:.20}");
        }
        for text in [
            "displayname2",
            "name.value",
            "userName.value",
            "members",
            "sshKeys",
            "urn:x",
            "urn:ietf:params:scim:schemas:core:2.0:Group:displayName",
            "urn:ietf:params:scim:schemas:core:2.0:User",
            "urn:ietf:params:scim:schemas:core:2.0:Userx:userName",
            "urn:indigo-dc:scim:schemas:IndigoUser:userName",
        ] {
            assert_eq!(resolve_to_string(&USERS, text), Err(PathError::Unknown), "{text}");
        }
        assert_eq!(resolve_to_string(&GROUPS, "members.value").unwrap(), "members.value");
    }

    proptest! {
        #[test]
        fn arbitrary_input_does_not_panic(text in ".{0,60}|(urn:ietf:params:scim:schemas:core:2.0:User)?[:.a-z$]{0,20}") {
            let _ = resolve(&USERS, &text);
        }
    }
}

//! Selects the attributes that a response contains (RFC 7644 §3.9).

use serde_json::{Map, Value};

use crate::limits::MAX_ATTRIBUTES;
use crate::path::{self, Named, Place, cut};
use crate::schema::{Attribute, ResourceType, Returned};

/// The reason that `attributes` or `excludedAttributes` was rejected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProjectionError {
    /// Both `attributes` and `excludedAttributes` were given.
    #[error("attributes and excludedAttributes are mutually exclusive")]
    Both,
    /// Too many attributes were named.
    #[error("more than 100 attributes are named")]
    TooMany,
    /// No attribute has this name.
    #[error("attributes or excludedAttributes refers to the unknown attribute {0}")]
    Unknown(String),
}

/// The unresolved `attributes` and `excludedAttributes` parameters.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Names {
    /// `attributes`.
    pub only: Vec<String>,
    /// `excludedAttributes`.
    pub without: Vec<String>,
}

impl Names {
    /// Parses the comma-separated lists of a query string.
    #[must_use]
    pub fn of_query(only: Option<&str>, without: Option<&str>) -> Self {
        let split = |text: Option<&str>| {
            let names = text.unwrap_or_default().split(',').map(str::trim);
            names.filter(|name| !name.is_empty()).map(str::to_owned).collect()
        };
        Self { only: split(only), without: split(without) }
    }
}

/// The attributes of one resource type that a response contains.
#[derive(Clone, Debug)]
pub enum Projection {
    /// The attributes that are returned by default.
    Default,
    /// The named attributes, plus those that are always returned.
    Only(Vec<Named>),
    /// The attributes that are returned by default, except the named ones.
    Without(Vec<Named>),
}

impl Projection {
    /// Resolves the attribute names. A name that this type lacks is accepted if one of the types in `others` has it.
    ///
    /// # Errors
    /// See [`ProjectionError`].
    pub fn resolve(names: &Names, kind: &ResourceType, others: &[&ResourceType]) -> Result<Self, ProjectionError> {
        if !names.only.is_empty() && !names.without.is_empty() {
            return Err(ProjectionError::Both);
        }
        let find = |all: &[String]| {
            if all.len() > MAX_ATTRIBUTES {
                return Err(ProjectionError::TooMany);
            }
            let mut found = Vec::new();
            for name in all {
                match path::resolve(kind, name) {
                    Ok(one) => found.push(one),
                    Err(_) if others.iter().any(|other| path::resolve(other, name).is_ok()) => {}
                    Err(_) => return Err(ProjectionError::Unknown(cut(name))),
                }
            }
            Ok(found)
        };
        if !names.only.is_empty() {
            return find(&names.only).map(Self::Only);
        }
        if names.without.is_empty() { Ok(Self::Default) } else { find(&names.without).map(Self::Without) }
    }

    /// Returns whether any part of an attribute is in the response.
    pub(crate) fn wants(&self, place: &Place) -> bool {
        match (place.attribute.returned, self) {
            (Returned::Always, _) | (Returned::Default, Self::Default) => true,
            (Returned::Never, _) => false,
            (_, Self::Only(named)) => named.iter().any(|named| touches(named, place)),
            (Returned::Request, _) => false,
            (Returned::Default, Self::Without(named)) => !named.iter().any(|named| is_whole(named, place)),
        }
    }

    /// Returns whether an attribute was requested by name.
    pub(crate) fn names(&self, place: &Place) -> bool {
        matches!(self, Self::Only(named) if named.iter().any(|named| named.place() == Some(place)))
    }

    /// Returns whether a sub-attribute is in the response, given that its attribute is.
    pub(crate) fn wants_sub(&self, place: &Place, sub: &'static Attribute) -> bool {
        let is_sub = |named: &Named| matches!(named, Named::Attribute { place: of, sub: Some(named) } if of == place && named.name == sub.name);
        match (sub.returned, self) {
            (Returned::Request, Self::Only(named)) => named.iter().any(is_sub),
            (Returned::Never | Returned::Request, _) => false,
            (Returned::Always, _) | (Returned::Default, Self::Default) => true,
            (Returned::Default, Self::Without(named)) => !named.iter().any(is_sub),
            (Returned::Default, Self::Only(named)) => named.iter().any(|named| is_sub(named) || is_whole(named, place)),
        }
    }

    /// Removes from a resource everything that the response does not contain.
    pub fn apply(&self, kind: &'static ResourceType, resource: &mut Map<String, Value>) {
        resource.retain(|name, value| match kind.attribute(name) {
            Some(attribute) => self.keep(&Place { extension: None, attribute }, value),
            None => match value {
                Value::Object(fields) => {
                    let Some(extension) = kind.extension(name) else { return false };
                    fields.retain(|name, value| match extension.attribute(name) {
                        Some(attribute) => self.keep(&Place { extension: Some(extension.id), attribute }, value),
                        None => false,
                    });
                    !fields.is_empty()
                }
                _ => false,
            },
        });
        // List only the schemas whose attributes are present (RFC 7643 §3).
        let absent = |id: &&str| !resource.contains_key(*id);
        let absent: Vec<&str> = kind.extensions.iter().map(|extension| extension.id).filter(absent).collect();
        if let Some(Value::Array(schemas)) = resource.get_mut("schemas") {
            schemas.retain(|schema| schema.as_str().is_none_or(|id| !absent.contains(&id)));
        }
    }

    fn keep(&self, place: &Place, value: &mut Value) -> bool {
        if !self.wants(place) {
            return false;
        }
        let prune = |value: &mut Value| {
            if let Value::Object(fields) = value {
                fields.retain(|name, _| place.attribute.sub(name).is_some_and(|sub| self.wants_sub(place, sub)));
            }
        };
        match value {
            Value::Array(values) => values.iter_mut().for_each(prune),
            one => prune(one),
        }
        true
    }
}

/// Returns whether a path refers to this attribute, one of its sub-attributes or its extension.
fn touches(named: &Named, place: &Place) -> bool {
    match named {
        Named::Attribute { place: of, .. } => of == place,
        // A whole extension stands for its attributes that are returned by default.
        Named::Extension(id) => place.extension == Some(*id) && place.attribute.returned == Returned::Default,
    }
}

/// Returns whether a path refers to this whole attribute or to its extension.
fn is_whole(named: &Named, place: &Place) -> bool {
    match named {
        Named::Attribute { place: of, sub } => sub.is_none() && of == place,
        Named::Extension(id) => place.extension == Some(*id),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::schema::{GROUPS, TYPES};

    fn projected(only: &str, without: &str) -> Result<Value, ProjectionError> {
        let mut group = json!({
            "schemas": ["s"], "id": "1", "externalId": "x", "displayName": "a",
            "members": [{ "value": "u", "$ref": "r", "type": "User", "display": "Alice" }],
            "meta": { "version": "v", "location": "l" },
            "urn:indigo-dc:scim:schemas:IndigoGroup": {
                "description": "d", "fullName": "b/a", "parentGroup": { "value": "p", "display": "b" },
            },
        });
        let names = Names::of_query(Some(only), Some(without));
        Projection::resolve(&names, &GROUPS, &TYPES)?.apply(&GROUPS, group.as_object_mut().unwrap());
        Ok(group)
    }

    #[test]
    fn answers_hold_what_is_asked_for() {
        const INDIGO: &str = "urn:indigo-dc:scim:schemas:IndigoGroup";
        let member = json!([{ "value": "u", "$ref": "r", "type": "User" }]);
        for (only, without, expected) in [
            (
                "",
                "",
                json!({
                    "schemas": ["s"], "id": "1", "externalId": "x", "displayName": "a", "members": member,
                    "meta": { "version": "v", "location": "l" },
                    INDIGO: { "description": "d", "parentGroup": { "value": "p" } },
                }),
            ),
            ("displayname", "", json!({ "schemas": ["s"], "id": "1", "displayName": "a" })),
            (
                "members, meta.version",
                "",
                json!({ "schemas": ["s"], "id": "1", "members": member, "meta": { "version": "v" } }),
            ),
            (
                "members.value,members.display",
                "",
                json!({ "schemas": ["s"], "id": "1", "members": [{ "value": "u", "display": "Alice" }] }),
            ),
            (
                INDIGO,
                "",
                json!({ "schemas": ["s"], "id": "1", INDIGO: { "description": "d", "parentGroup": { "value": "p" } } }),
            ),
            (
                "urn:indigo-dc:scim:schemas:IndigoGroup:fullName",
                "",
                json!({ "schemas": ["s"], "id": "1", INDIGO: { "fullName": "b/a" } }),
            ),
            ("userName", "", json!({ "schemas": ["s"], "id": "1" })),
            (
                "",
                "id,schemas,members,meta.version,externalId,urn:indigo-dc:scim:schemas:IndigoGroup",
                json!({ "schemas": ["s"], "id": "1", "displayName": "a", "meta": { "location": "l" } }),
            ),
        ] {
            assert_eq!(projected(only, without), Ok(expected), "{only} {without}");
        }
        assert_eq!(projected("id", "meta"), Err(ProjectionError::Both));
        assert_eq!(projected("shoeSize", ""), Err(ProjectionError::Unknown("shoeSize".into())));
        assert_eq!(projected("", "a b"), Err(ProjectionError::Unknown("a b".into())));
        assert_eq!(projected(&"id,".repeat(101), ""), Err(ProjectionError::TooMany));
    }
}

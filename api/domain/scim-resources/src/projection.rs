//! Selects the attributes that a response contains (RFC 7644 §3.9).

use serde_json::{Map, Value};

use crate::limits::MAX_ATTRIBUTES;
use crate::path::{self, AttributeSlot, ResolvedPath, truncate};
use crate::schema::{Attribute, ResourceType, ReturnPolicy};

/// The reason that `attributes` or `excludedAttributes` was rejected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProjectionError {
    /// Both `attributes` and `excludedAttributes` were given.
    #[error("attributes and excludedAttributes are mutually exclusive")]
    ConflictingParameters,
    /// Too many attributes were named.
    #[error("more than 100 attributes are named")]
    TooMany,
    /// No attribute has this name.
    #[error("attributes or excludedAttributes refers to the unknown attribute {0}")]
    UnknownAttribute(String),
}

/// The unresolved `attributes` and `excludedAttributes` parameters.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProjectionParams {
    /// `attributes`.
    pub included: Vec<String>,
    /// `excludedAttributes`.
    pub excluded: Vec<String>,
}

impl ProjectionParams {
    /// Parses the comma-separated lists of a query string.
    #[must_use]
    pub fn from_query(included: Option<&str>, excluded: Option<&str>) -> Self {
        let split_names = |text: Option<&str>| {
            let names = text.unwrap_or_default().split(',').map(str::trim);
            names.filter(|name| !name.is_empty()).map(str::to_owned).collect()
        };
        Self { included: split_names(included), excluded: split_names(excluded) }
    }
}

/// The attributes of one resource type that a response contains.
#[derive(Clone, Debug)]
pub enum Projection {
    /// The attributes that are returned by default.
    Default,
    /// The named attributes, plus those that are always returned.
    Include(Vec<ResolvedPath>),
    /// The attributes that are returned by default, except the named ones.
    Exclude(Vec<ResolvedPath>),
}

impl Projection {
    /// Resolves the attribute names. A name that this type lacks is accepted if one of the types in `others` has it.
    ///
    /// # Errors
    /// See [`ProjectionError`].
    pub fn resolve(
        names: &ProjectionParams,
        kind: &ResourceType,
        others: &[&ResourceType],
    ) -> Result<Self, ProjectionError> {
        if !names.included.is_empty() && !names.excluded.is_empty() {
            return Err(ProjectionError::ConflictingParameters);
        }
        let find = |attribute_names: &[String]| {
            if attribute_names.len() > MAX_ATTRIBUTES {
                return Err(ProjectionError::TooMany);
            }
            let mut paths = Vec::new();
            for name in attribute_names {
                match path::resolve(kind, name) {
                    Ok(resolved) => paths.push(resolved),
                    Err(_) if others.iter().any(|other| path::resolve(other, name).is_ok()) => {}
                    Err(_) => return Err(ProjectionError::UnknownAttribute(truncate(name))),
                }
            }
            Ok(paths)
        };
        if !names.included.is_empty() {
            return find(&names.included).map(Self::Include);
        }
        if names.excluded.is_empty() { Ok(Self::Default) } else { find(&names.excluded).map(Self::Exclude) }
    }

    /// Returns whether any part of an attribute is in the response.
    pub(crate) fn includes(&self, slot: &AttributeSlot) -> bool {
        match (slot.attribute.returned, self) {
            (ReturnPolicy::Always, _) | (ReturnPolicy::Default, Self::Default) => true,
            (ReturnPolicy::Never, _) => false,
            (_, Self::Include(paths)) => paths.iter().any(|resolved| overlaps(resolved, slot)),
            (ReturnPolicy::Request, _) => false,
            (ReturnPolicy::Default, Self::Exclude(paths)) => !paths.iter().any(|resolved| covers(resolved, slot)),
        }
    }

    /// Returns whether an attribute was requested by name.
    pub(crate) fn is_explicitly_requested(&self, slot: &AttributeSlot) -> bool {
        matches!(self, Self::Include(named) if named.iter().any(|named| named.slot() == Some(slot)))
    }

    /// Returns whether a sub-attribute is in the response, given that its attribute is.
    pub(crate) fn includes_sub_attribute(&self, attribute_slot: &AttributeSlot, sub: &'static Attribute) -> bool {
        let is_sub = |resolved: &ResolvedPath| {
            matches!(resolved, ResolvedPath::Attribute { slot: other, sub_attribute: Some(other_sub) }
                if other == attribute_slot && other_sub.name == sub.name)
        };
        match (sub.returned, self) {
            (ReturnPolicy::Request, Self::Include(paths)) => paths.iter().any(is_sub),
            (ReturnPolicy::Never | ReturnPolicy::Request, _) => false,
            (ReturnPolicy::Always, _) | (ReturnPolicy::Default, Self::Default) => true,
            (ReturnPolicy::Default, Self::Exclude(paths)) => !paths.iter().any(is_sub),
            (ReturnPolicy::Default, Self::Include(paths)) => {
                paths.iter().any(|resolved| is_sub(resolved) || covers(resolved, attribute_slot))
            }
        }
    }

    /// Removes from a resource everything that the response does not contain.
    pub fn apply(&self, kind: &'static ResourceType, resource: &mut Map<String, Value>) {
        resource.retain(|name, value| match kind.attribute(name) {
            Some(attribute) => self.prune_attribute(&AttributeSlot { extension: None, attribute }, value),
            None => match value {
                Value::Object(fields) => {
                    let Some(extension) = kind.extension(name) else { return false };
                    fields.retain(|name, value| match extension.attribute(name) {
                        Some(attribute) => {
                            self.prune_attribute(&AttributeSlot { extension: Some(extension.id), attribute }, value)
                        }
                        None => false,
                    });
                    !fields.is_empty()
                }
                _ => false,
            },
        });
        // List only the schemas whose attributes are present (RFC 7643 §3).
        let is_absent = |id: &&str| !resource.contains_key(*id);
        let absent: Vec<&str> = kind.extensions.iter().map(|extension| extension.id).filter(is_absent).collect();
        if let Some(Value::Array(schemas)) = resource.get_mut("schemas") {
            schemas.retain(|schema| schema.as_str().is_none_or(|id| !absent.contains(&id)));
        }
    }

    fn prune_attribute(&self, slot: &AttributeSlot, value: &mut Value) -> bool {
        if !self.includes(slot) {
            return false;
        }
        let prune = |value: &mut Value| {
            if let Value::Object(fields) = value {
                fields.retain(|name, _| {
                    slot.attribute.sub_attribute(name).is_some_and(|sub| self.includes_sub_attribute(slot, sub))
                });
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
fn overlaps(resolved: &ResolvedPath, slot: &AttributeSlot) -> bool {
    match resolved {
        ResolvedPath::Attribute { slot: other, .. } => other == slot,
        // A whole extension stands for its attributes that are returned by default.
        ResolvedPath::Extension(id) => slot.extension == Some(*id) && slot.attribute.returned == ReturnPolicy::Default,
    }
}

/// Returns whether a path refers to this whole attribute or to its extension.
fn covers(resolved: &ResolvedPath, slot: &AttributeSlot) -> bool {
    match resolved {
        ResolvedPath::Attribute { slot: other, sub_attribute: sub } => sub.is_none() && other == slot,
        ResolvedPath::Extension(id) => slot.extension == Some(*id),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::schema::{GROUPS, RESOURCE_TYPES};

    fn project_group(included: &str, excluded: &str) -> Result<Value, ProjectionError> {
        let mut group = json!({
            "schemas": ["s"], "id": "1", "externalId": "x", "displayName": "a",
            "members": [{ "value": "u", "$ref": "r", "type": "User", "display": "Alice" }],
            "meta": { "version": "v", "location": "l" },
            "urn:indigo-dc:scim:schemas:IndigoGroup": {
                "description": "d", "fullName": "b/a", "parentGroup": { "value": "p", "display": "b" },
            },
        });
        let names = ProjectionParams::from_query(Some(included), Some(excluded));
        Projection::resolve(&names, &GROUPS, &RESOURCE_TYPES)?.apply(&GROUPS, group.as_object_mut().unwrap());
        Ok(group)
    }

    #[test]
    fn responses_contain_the_requested_attributes() {
        const INDIGO: &str = "urn:indigo-dc:scim:schemas:IndigoGroup";
        let member = json!([{ "value": "u", "$ref": "r", "type": "User" }]);
        for (included, excluded, expected) in [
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
            assert_eq!(project_group(included, excluded), Ok(expected), "{included} {excluded}");
        }
        assert_eq!(project_group("id", "meta"), Err(ProjectionError::ConflictingParameters));
        assert_eq!(project_group("shoeSize", ""), Err(ProjectionError::UnknownAttribute("shoeSize".into())));
        assert_eq!(project_group("", "a b"), Err(ProjectionError::UnknownAttribute("a b".into())));
        assert_eq!(project_group(&"id,".repeat(101), ""), Err(ProjectionError::TooMany));
    }
}

//! Converts request values to Cedar values. The schema determines each value's type, so no value can become an entity
//! merely through its form.

use std::collections::BTreeMap;
use std::str::FromStr as _;

use cedar_policy::{EntityId, EntityTypeName, EntityUid, RestrictedExpression};
use serde_json::{Map, Value};

/// Attribute types by attribute name.
pub(super) type RecordShape = BTreeMap<String, SchemaType>;

/// The `sub` of each user that a request specifies by user name.
pub(super) type UserAliases = BTreeMap<String, String>;

/// A type that a schema declares.
#[derive(Clone, Debug)]
pub(super) enum SchemaType {
    String,
    Long,
    Bool,
    Set(Box<SchemaType>),
    Record(RecordShape),
    /// An entity, specified by its ID.
    Entity(EntityTypeName),
    /// `ipaddr`, `decimal`, `datetime` or `duration`, specified as a string.
    Extension(fn(&str) -> RestrictedExpression),
}

pub(super) fn entity_uid(kind: &EntityTypeName, id: &str) -> EntityUid {
    EntityUid::from_type_name_and_id(kind.clone(), EntityId::new(id))
}

/// Returns the entity that a request means by this ID.
pub(super) fn resolve_uid(kind: &EntityTypeName, id: &str, aliases: &UserAliases) -> EntityUid {
    entity_uid(kind, aliases.get(id).filter(|_| kind.basename() == "User").map_or(id, String::as_str))
}

pub(super) fn parse_type_name(name: &str) -> Result<EntityTypeName, String> {
    EntityTypeName::from_str(name).map_err(|error| error.to_string())
}

impl SchemaType {
    /// Converts a JSON value to this type. Returns `None` if the value has a different type.
    fn convert_json(&self, value: &Value, aliases: &UserAliases) -> Option<RestrictedExpression> {
        Some(match self {
            Self::String => RestrictedExpression::new_string(value.as_str()?.to_owned()),
            Self::Long => RestrictedExpression::new_long(value.as_i64()?),
            Self::Bool => RestrictedExpression::new_bool(value.as_bool()?),
            Self::Set(element) => RestrictedExpression::new_set(
                value
                    .as_array()?
                    .iter()
                    .map(|member| element.convert_json(member, aliases))
                    .collect::<Option<Vec<_>>>()?,
            ),
            Self::Record(shape) => {
                RestrictedExpression::new_record(convert_attributes(shape, value.as_object()?, aliases).ok()?).ok()?
            }
            Self::Entity(kind) => RestrictedExpression::new_entity_uid(resolve_uid(kind, value.as_str()?, aliases)),
            Self::Extension(constructor) => constructor(value.as_str()?),
        })
    }

    /// Converts a user attribute, which is a string, to this type. The values of a set are separated by commas.
    pub(super) fn convert_text(&self, text: &str) -> Option<RestrictedExpression> {
        match self {
            Self::Long => text.trim().parse().ok().map(RestrictedExpression::new_long),
            Self::Bool => text.trim().to_ascii_lowercase().parse().ok().map(RestrictedExpression::new_bool),
            Self::Set(element) => {
                let items = text
                    .split(',')
                    .map(str::trim)
                    .filter(|member| !member.is_empty())
                    .map(|member| element.convert_text(member));
                items.collect::<Option<Vec<_>>>().map(RestrictedExpression::new_set)
            }
            Self::String | Self::Record(_) | Self::Entity(_) | Self::Extension(_) => {
                self.convert_json(&text.into(), &UserAliases::new())
            }
        }
    }
}

/// Converts the members that a shape declares, and ignores others as AuthZEN requires. The error is the name of a
/// member with the wrong type.
pub(super) fn convert_attributes<'a>(
    shape: &'a RecordShape,
    object: &Map<String, Value>,
    aliases: &UserAliases,
) -> Result<Vec<(String, RestrictedExpression)>, &'a str> {
    let present =
        shape.iter().filter_map(|(name, kind)| Some((name, kind, object.get(name).filter(|value| !value.is_null())?)));
    present
        .map(|(name, kind, value)| Ok((name.clone(), kind.convert_json(value, aliases).ok_or(name.as_str())?)))
        .collect()
}

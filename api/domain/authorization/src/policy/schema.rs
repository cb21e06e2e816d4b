//! An application's schema: its actions, and the attributes of its resources and of users.

use std::collections::{BTreeMap, BTreeSet};

use cedar_policy::{
    Entity, EntityTypeName, EntityUid, RestrictedExpression, SchemaFragment, schema_str_to_json_with_resolved_types,
};
use serde_json::{Map, Value};

use super::diagnostics::format_diagnostic;
use super::value::{RecordShape, SchemaType, entity_uid, parse_type_name};

/// The entity types that are added to a schema that does not declare them.
const BUILT_IN_ENTITIES: [(&str, &str); 3] = [
    ("Group", "entity Group;"),
    ("Role", "entity Role;"),
    ("User", "entity User in [Group, Role] { id: String, userName: String, email?: String };"),
];
/// Maximum nesting depth of types, because Cedar's parser recurses.
const MAX_DEPTH: usize = 16;

/// An action that requests can specify.
#[derive(Debug)]
pub(super) struct SchemaAction {
    pub(super) entity: Entity,
    /// The action itself and its ancestors.
    pub(super) anchors: Vec<EntityUid>,
    pub(super) resource_types: Vec<String>,
    pub(super) context: RecordShape,
}

impl SchemaAction {
    /// Returns whether a policy whose scope has these actions applies to this action. `None` means any action.
    pub(super) fn is_among(&self, referenced: &[Option<EntityUid>]) -> bool {
        referenced.iter().any(|action| action.as_ref().is_none_or(|action| self.anchors.contains(action)))
    }
}

/// The actions and entity types of one client.
#[derive(Debug)]
pub(super) struct PolicySchema {
    pub(super) actions: BTreeMap<String, SchemaAction>,
    pub(super) entities: BTreeMap<String, (EntityTypeName, RecordShape)>,
    pub(super) types_with_parents: BTreeSet<String>,
    pub(super) user: EntityTypeName,
    pub(super) group: EntityTypeName,
    pub(super) role: EntityTypeName,
}

fn object_members<'a>(object: &'a Value, name: &str) -> impl Iterator<Item = (&'a String, &'a Value)> + use<'a> {
    object.get(name).and_then(Value::as_object).into_iter().flatten()
}

fn is_too_deep(text: &str) -> bool {
    let code = text.lines().flat_map(|line| line.split("//").next().unwrap_or_default().chars());
    let mut depths = code.scan(0_usize, |depth, c| {
        *depth = match c {
            '{' | '<' => *depth + 1,
            '}' | '>' => depth.saturating_sub(1),
            _ => *depth,
        };
        Some(*depth)
    });
    depths.any(|depth| depth > MAX_DEPTH)
}

/// Parses a type in Cedar's JSON schema format. `common` has the schema's named types.
fn parse_type(declared: &Value, common: &Map<String, Value>, depth: usize) -> Result<SchemaType, String> {
    let string_field = |name| declared.get(name).and_then(Value::as_str).unwrap_or_default();
    let depth = depth.checked_sub(1).ok_or_else(|| format!("types are nested more than {MAX_DEPTH} deep"))?;
    let name = if matches!(string_field("type"), "Extension" | "EntityOrCommon") {
        string_field("name")
    } else {
        string_field("type")
    };
    if let Some(referenced) = common.get(name) {
        return parse_type(referenced, common, depth);
    }
    Ok(match name.trim_start_matches("__cedar::") {
        "String" => SchemaType::String,
        "Long" => SchemaType::Long,
        "Bool" | "Boolean" => SchemaType::Bool,
        "Set" => SchemaType::Set(Box::new(parse_type(declared.get("element").unwrap_or(&Value::Null), common, depth)?)),
        "Record" => {
            let attributes = object_members(declared, "attributes")
                .map(|(name, attribute)| Ok((name.clone(), parse_type(attribute, common, depth)?)));
            SchemaType::Record(attributes.collect::<Result<_, String>>()?)
        }
        "Entity" => SchemaType::Entity(parse_type_name(string_field("name"))?),
        "ipaddr" => SchemaType::Extension(|text| RestrictedExpression::new_ip(text)),
        "decimal" => SchemaType::Extension(|text| RestrictedExpression::new_decimal(text)),
        "datetime" => SchemaType::Extension(|text| RestrictedExpression::new_datetime(text)),
        "duration" => SchemaType::Extension(|text| RestrictedExpression::new_duration(text)),
        other => return Err(format!("the type {other} is unknown")),
    })
}

impl PolicySchema {
    /// Parses a schema in Cedar's own syntax. Also returns Cedar's representation, against which policies are
    /// validated.
    pub(super) fn parse(text: &str) -> Result<(Self, cedar_policy::Schema), String> {
        if is_too_deep(text) {
            return Err(format!("types are nested more than {MAX_DEPTH} deep"));
        }
        let (fragment, _) =
            SchemaFragment::from_cedarschema_str(text).map_err(|error| format_diagnostic(&error, text))?;
        let declared = fragment.to_json_value().map_err(|error| error.to_string())?;
        if declared.as_object().is_some_and(|namespaces| namespaces.keys().any(|name| !name.is_empty())) {
            return Err("a schema must not use a namespace: each application has its own schema".to_owned());
        }
        let missing =
            BUILT_IN_ENTITIES.iter().filter(|(name, _)| declared.pointer(&format!("//entityTypes/{name}")).is_none());
        let text = missing.fold(text.to_owned(), |text, (_, declaration)| format!("{text}\n{declaration}"));
        let (cedar, _) =
            cedar_policy::Schema::from_cedarschema_str(&text).map_err(|error| format_diagnostic(&error, &text))?;
        let (json, _) = schema_str_to_json_with_resolved_types(&text).map_err(|error| error.to_string())?;
        let json = json.get("").unwrap_or(&Value::Null);
        let common = json.get("commonTypes").and_then(Value::as_object).cloned().unwrap_or_default();
        let parse_shape = |declared: Option<&Value>| match declared
            .map(|declared| parse_type(declared, &common, MAX_DEPTH))
            .transpose()?
        {
            Some(SchemaType::Record(shape)) => Ok::<_, String>(shape),
            _ => Ok(RecordShape::new()),
        };
        let mut entities = BTreeMap::new();
        let mut types_with_parents = BTreeSet::new();
        for (name, declared) in object_members(json, "entityTypes") {
            entities.insert(name.clone(), (parse_type_name(name)?, parse_shape(declared.get("shape"))?));
            types_with_parents.extend(declared.pointer("/memberOfTypes/0").map(|_| name.clone()));
        }
        let action_entities = cedar.action_entities().map_err(|error| error.to_string())?;
        let kind = parse_type_name("Action")?;
        let mut actions = BTreeMap::new();
        for (name, declared) in object_members(json, "actions") {
            let action_uid = entity_uid(&kind, name);
            let (Some(entity), Some(types)) =
                (action_entities.get(&action_uid), cedar.resources_for_action(&action_uid))
            else {
                continue;
            };
            let anchors =
                action_entities.ancestors(&action_uid).into_iter().flatten().chain([&action_uid]).cloned().collect();
            let resource_types = types.map(ToString::to_string).collect();
            let context = parse_shape(declared.pointer("/appliesTo/context"))?;
            actions.insert(name.clone(), SchemaAction { entity: entity.clone(), anchors, resource_types, context });
        }
        Ok((
            Self {
                actions,
                entities,
                types_with_parents,
                user: parse_type_name("User")?,
                group: parse_type_name("Group")?,
                role: parse_type_name("Role")?,
            },
            cedar,
        ))
    }
}

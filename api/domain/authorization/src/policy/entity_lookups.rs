//! Finds the entities whose attributes or ancestors a policy reads.
//!
//! Cedar receives the principal, the action, the resource, and the users that the request or a policy refers to. For
//! any other entity, `in` and `has` are false without an error, so a `forbid` that relies on such an entity would deny
//! nothing.

use std::collections::BTreeSet;

use cedar_policy::{Policy, ResourceConstraint};
use serde_json::Value;

use super::index::scope_actions;
use super::schema::PolicySchema;
use super::value::{RecordShape, SchemaType};

/// The source of a value in an expression.
#[derive(Clone, Copy)]
enum ValueOrigin<'a> {
    /// `principal` or `resource`.
    Variable,
    /// A property or the context of the request.
    Request,
    /// An attribute of a user.
    UserAttribute,
    /// A literal with this ID.
    Literal(&'a str),
}

/// A possible value of an expression from which attributes or ancestors can be read.
#[derive(Clone, Copy)]
enum Operand<'a> {
    Entity(&'a str, ValueOrigin<'a>),
    Record(&'a RecordShape, ValueOrigin<'a>),
    RecordLiteral(&'a Value),
}

/// The entities that one policy reads.
#[derive(Default)]
pub(super) struct EntityLookups {
    /// The IDs of user literals.
    pub(super) users: BTreeSet<String>,
    /// Descriptions of the data that Woad cannot supply.
    pub(super) unavailable_data: BTreeSet<String>,
}

/// The possible values of a policy's variables.
struct VariableEnvironment<'a> {
    schema: &'a PolicySchema,
    resources: Vec<Operand<'a>>,
    contexts: Vec<Operand<'a>>,
}

fn string_at<'a>(node: &'a Value, pointer: &str) -> &'a str {
    node.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
}

impl<'a> VariableEnvironment<'a> {
    fn resolve_attribute(&self, operand: Operand<'a>, name: &str) -> Vec<Operand<'a>> {
        let (shape, origin) = match operand {
            Operand::RecordLiteral(record) => return self.resolve_operands(record.get(name)),
            Operand::Record(shape, origin) => (Some(shape), origin),
            Operand::Entity(kind, _) => (
                self.schema.entities.get(kind).map(|(_, shape)| shape),
                if kind == "User" { ValueOrigin::UserAttribute } else { ValueOrigin::Request },
            ),
        };
        match shape.and_then(|shape| shape.get(name)) {
            Some(SchemaType::Entity(kind)) => vec![Operand::Entity(kind.basename(), origin)],
            Some(SchemaType::Record(shape)) => vec![Operand::Record(shape, origin)],
            _ => Vec::new(),
        }
    }

    /// Returns the possible values of an expression in Cedar's JSON policy format.
    fn resolve_operands(&self, node: Option<&'a Value>) -> Vec<Operand<'a>> {
        let Some((operator, node)) = node.and_then(|node| node.as_object()?.iter().next()) else { return Vec::new() };
        match (operator.as_str(), node.as_str()) {
            ("Var", Some("principal")) => vec![Operand::Entity("User", ValueOrigin::Variable)],
            ("Var", Some("resource")) => self.resources.clone(),
            ("Var", Some("context")) => self.contexts.clone(),
            ("Value", _) if node.get("__entity").is_some() => {
                vec![Operand::Entity(
                    string_at(node, "/__entity/type"),
                    ValueOrigin::Literal(string_at(node, "/__entity/id")),
                )]
            }
            ("Record", _) => vec![Operand::RecordLiteral(node)],
            ("if-then-else", _) => {
                [self.resolve_operands(node.get("then")), self.resolve_operands(node.get("else"))].concat()
            }
            (".", _) => self
                .resolve_operands(node.get("left"))
                .into_iter()
                .flat_map(|left| self.resolve_attribute(left, string_at(node, "/attr")))
                .collect(),
            _ => Vec::new(),
        }
    }

    fn visit(&self, node: &'a Value, lookups: &mut EntityLookups) {
        for child in node.as_array().into_iter().flatten() {
            self.visit(child, lookups);
        }
        for (operator, child) in node.as_object().into_iter().flatten() {
            match operator.as_str() {
                "hasTag" | "getTag" if child.get("left").is_some() => {
                    lookups.unavailable_data.insert("tags".to_owned());
                }
                "in" | "is" if operator == "in" || child.get("in").is_some() => {
                    let mut left = self.resolve_operands(child.get("left"));
                    // For a type without parents, `in` only compares IDs.
                    left.retain(
                        |operand| matches!(operand, Operand::Entity(kind, _) if self.schema.types_with_parents.contains(*kind)),
                    );
                    lookups.add(&left, "parents");
                }
                "." | "has" => {
                    // `a has b.c` lists several attributes.
                    let attributes =
                        child.get("attr").map(|attr| attr.as_array().map_or(std::slice::from_ref(attr), Vec::as_slice));
                    let mut left = self.resolve_operands(child.get("left"));
                    for name in attributes.into_iter().flatten().filter_map(Value::as_str) {
                        lookups.add(&left, "attributes");
                        left = left.into_iter().flat_map(|operand| self.resolve_attribute(operand, name)).collect();
                    }
                }
                _ => {}
            }
            self.visit(child, lookups);
        }
    }
}

impl EntityLookups {
    fn add(&mut self, operands: &[Operand<'_>], part: &str) {
        for operand in operands {
            match *operand {
                Operand::Entity(_, ValueOrigin::Variable)
                | Operand::Entity("User", ValueOrigin::Request)
                | Operand::Record(..)
                | Operand::RecordLiteral(_) => false,
                Operand::Entity("User", ValueOrigin::Literal(id)) => self.users.insert(id.to_owned()),
                Operand::Entity("User", ValueOrigin::UserAttribute) => {
                    self.unavailable_data.insert(format!("the {part} of a user in another user's attribute"))
                }
                Operand::Entity(kind, _) => self
                    .unavailable_data
                    .insert(format!("the {part} of an entity of type {kind} other than `resource`")),
            };
        }
    }

    /// Analyses a policy that is valid for the schema.
    pub(super) fn analyse(policy: &Policy, schema: &PolicySchema) -> Result<Self, String> {
        let mut lookups = Self::default();
        if !policy.has_non_scope_constraint() {
            return Ok(lookups);
        }
        let json = policy.to_json().map_err(|error| error.to_string())?;
        let scoped = scope_actions(policy);
        let only_type = match policy.resource_constraint() {
            ResourceConstraint::Is(kind) | ResourceConstraint::IsIn(kind, _) => Some(kind.to_string()),
            ResourceConstraint::Eq(uid) => Some(uid.type_name().to_string()),
            ResourceConstraint::Any | ResourceConstraint::In(_) => None,
        };
        let actions = schema.actions.values().filter(|action| action.is_among(&scoped));
        let mut kinds: BTreeSet<&String> = actions.clone().flat_map(|action| &action.resource_types).collect();
        kinds.retain(|kind| only_type.as_ref().is_none_or(|only| only == *kind));
        let environment = VariableEnvironment {
            schema,
            resources: kinds.into_iter().map(|kind| Operand::Entity(kind, ValueOrigin::Variable)).collect(),
            contexts: actions.map(|action| Operand::Record(&action.context, ValueOrigin::Request)).collect(),
        };
        environment.visit(json.get("conditions").unwrap_or(&Value::Null), &mut lookups);
        Ok(lookups)
    }
}

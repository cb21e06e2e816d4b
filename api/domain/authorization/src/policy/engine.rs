//! Compiles a policy set and evaluates requests against it.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use cedar_policy::{
    Authorizer, Context, Decision, Effect, Entities, Entity, EntityUid, Policy, PolicyId, PolicySet, Request,
    RestrictedExpression, ValidationMode, ValidationWarning, Validator,
};
use serde_json::{Map, Value};
use woad_identity::clients::cedar_policies::{POLICY_EXTENSION, entity_literals};

use super::defects::PolicyDefect;
use super::diagnostics::format_diagnostic;
use super::entity_lookups::EntityLookups;
use super::index::{MAX_MENTIONED, PolicyBucket, PolicyIndex, scope_actions, scope_resource};
use super::referenced_users::ReferencedUsers;
use super::request_and_denial::{DenialReason, EvaluationRequest, PolicyDenial, PolicyResource};
use super::schema::{PolicySchema, SchemaAction};
use super::subject::PolicySubject;
use super::value::{UserAliases, convert_attributes, entity_uid, resolve_uid};
use crate::error::AuthorizationError;

/// The file extension of the schema file.
pub(super) const SCHEMA_EXTENSION: &str = ".cedarschema";
/// Maximum depth of an expression, because Cedar recurses. Each `&&` in a chain adds a level.
pub(super) const MAX_DEPTH: usize = 100;
/// The resource property that lists the resource's ancestors.
pub(super) const PARENTS: &str = "parents";
pub(super) const MAX_PARENTS: usize = 100;

/// The compiled policies of one client.
#[derive(Debug)]
pub struct PolicyEngine {
    pub(super) schema: PolicySchema,
    index: PolicyIndex,
    /// The policies by ID.
    policies: BTreeMap<String, Policy>,
    /// The IDs of all `User` literals.
    pub(super) user_literals: BTreeSet<String>,
    /// The IDs of the `User` literals whose attributes or groups a policy reads.
    pub(super) users_needing_attributes: BTreeSet<String>,
    /// The policies that read data that Woad cannot supply.
    pub(super) defects: Vec<PolicyDefect>,
}

/// A request in Cedar's form, with the policies that can apply, ready to be evaluated for any user.
pub(crate) struct PreparedRequest<'a> {
    engine: &'a PolicyEngine,
    action: &'a SchemaAction,
    resource: Entity,
    /// The other users that the request or a policy refers to.
    users: HashMap<EntityUid, Entity>,
    context: Context,
    buckets: Vec<&'a PolicyBucket>,
}

/// Parses and validates the policies in a file. Each is identified by its `@id`, or else by the file name and its
/// position in the file.
fn parse_policies(name: &str, text: &str, validator: &Validator) -> Result<Vec<Policy>, String> {
    let parsed =
        PolicySet::from_str_with_depth_limit(text, MAX_DEPTH).map_err(|errors| format_diagnostic(&errors, text))?;
    if parsed.templates().next().is_some() {
        return Err("templates (?principal, ?resource) are not supported".to_owned());
    }
    let validation = validator.validate(&parsed, ValidationMode::Strict);
    if let Some(error) = validation.validation_errors().next() {
        return Err(format_diagnostic(error, text));
    }
    // A `forbid` that can never apply is a mistake that would go unnoticed.
    if let Some(warning) =
        validation.validation_warnings().find(|warning| matches!(warning, ValidationWarning::ImpossiblePolicy(_)))
    {
        return Err(format_diagnostic(warning, text));
    }
    let assign_id = |(position, policy): (usize, &Policy)| {
        policy.new_id(PolicyId::new(
            policy.annotation("id").map_or_else(|| format!("{name}#{}", position + 1), str::to_owned),
        ))
    };
    Ok(parsed.policies().enumerate().map(assign_id).collect())
}

impl PolicyEngine {
    /// Compiles files, keyed by name, and validates each policy against the schema. Takes about a second for 10⁴
    /// policies.
    pub(super) fn compile(files: &BTreeMap<String, String>) -> Result<Self, AuthorizationError> {
        let mut schemas = files.iter().filter(|(name, _)| name.ends_with(SCHEMA_EXTENSION));
        let (name, text) = schemas.next().map_or(("schema", ""), |(name, text)| (name.as_str(), text.as_str()));
        if let Some((second, _)) = schemas.next() {
            return Err(AuthorizationError::InvalidPolicyFile(
                second.clone(),
                format!("a policy set can have only one schema, and it already has {name}"),
            ));
        }
        let (schema, cedar) = PolicySchema::parse(text)
            .map_err(|reason| AuthorizationError::InvalidPolicyFile(name.to_owned(), reason))?;
        let validator = Validator::new(cedar);
        let mut engine = Self {
            schema,
            index: PolicyIndex::default(),
            policies: BTreeMap::new(),
            user_literals: BTreeSet::new(),
            users_needing_attributes: BTreeSet::new(),
            defects: Vec::new(),
        };
        for (name, text) in files.iter().filter(|(name, _)| name.ends_with(POLICY_EXTENSION)) {
            engine.user_literals.extend(
                entity_literals(name, text)
                    .into_iter()
                    .filter(|literal| literal.kind == "User")
                    .map(|literal| literal.id),
            );
            for policy in parse_policies(name, text, &validator)
                .map_err(|reason| AuthorizationError::InvalidPolicyFile(name.clone(), reason))?
            {
                let mut mentioned =
                    if policy.effect() == Effect::Permit { policy.entity_literals() } else { Vec::new() };
                mentioned.retain(|uid| [&engine.schema.role, &engine.schema.group].contains(&uid.type_name()));
                engine.index.add(&policy, &mentioned);
                let id: &str = policy.id().as_ref();
                let lookups = EntityLookups::analyse(&policy, &engine.schema)
                    .map_err(|reason| AuthorizationError::InvalidPolicyFile(name.clone(), reason))?;
                engine.users_needing_attributes.extend(lookups.users);
                engine
                    .defects
                    .extend(lookups.unavailable_data.iter().map(|data| PolicyDefect::unavailable(name, id, data)));
                if let Some(other) = engine.policies.insert(id.to_owned(), policy.clone()) {
                    return Err(AuthorizationError::InvalidPolicyFile(
                        name.clone(),
                        format!("two policies have the id {}", other.id()),
                    ));
                }
            }
        }
        Ok(engine)
    }

    pub(super) fn policy_count(&self) -> usize {
        self.policies.len()
    }

    /// Lists each action of the schema with each resource type to which it applies.
    pub fn list_actions(&self) -> impl Iterator<Item = (&str, &str)> {
        let actions = self.schema.actions.iter();
        actions.flat_map(|(name, action)| action.resource_types.iter().map(move |kind| (name.as_str(), kind.as_str())))
    }

    /// Returns the actions that apply to resources of a type.
    pub(super) fn actions_for<'a>(&'a self, kind: &'a str) -> impl Iterator<Item = &'a str> {
        let matching = self
            .schema
            .actions
            .iter()
            .filter(move |(_, action)| action.resource_types.iter().any(|resource_type| resource_type == kind));
        matching.map(|(name, _)| name.as_str())
    }

    /// Builds requests for the actions and resources in the scope of each policy that `other` lacks. If the scope
    /// leaves the resource open, the request uses a resource called `any`, without properties.
    pub(crate) fn requests_for_new_policies(&self, other: Option<&Self>) -> Vec<EvaluationRequest> {
        let texts: HashSet<String> =
            other.iter().flat_map(|other| other.policies.values()).map(ToString::to_string).collect();
        let mut denying = BTreeSet::new();
        for policy in self.policies.values().filter(|policy| !texts.contains(&policy.to_string())) {
            let scoped = scope_actions(policy);
            let resource = scope_resource(policy);
            for (name, action) in self.schema.actions.iter().filter(|(_, action)| action.is_among(&scoped)) {
                let resource =
                    resource.as_ref().map(|uid| (uid.type_name().to_string(), uid.id().unescaped().to_owned()));
                denying.extend(action.resource_types.iter().map(|kind| (name, kind, resource.clone())));
            }
        }
        let build_request = |(action, kind, scoped): (&String, &String, Option<(String, String)>)| {
            let (id, properties) = match scoped {
                Some((scope_type, id)) if scope_type == *kind => (id, Map::new()),
                Some((scope_type, id)) => (
                    "any".to_owned(),
                    Map::from_iter([(PARENTS.to_owned(), serde_json::json!([{ "type": scope_type, "id": id }]))]),
                ),
                None => ("any".to_owned(), Map::new()),
            };
            EvaluationRequest {
                action: action.clone(),
                resource: PolicyResource { kind: kind.clone(), id, properties },
                context: Map::new(),
            }
        };
        denying.into_iter().map(build_request).collect()
    }

    fn parse_parents(&self, resource: &PolicyResource, aliases: &UserAliases) -> Option<Vec<EntityUid>> {
        let Some(parents) = resource.properties.get(PARENTS).filter(|parents| !parents.is_null()) else {
            return Some(Vec::new());
        };
        let parse_parent = |parent: &Value| {
            Some(resolve_uid(
                &self.schema.entities.get(parent.get("type")?.as_str()?)?.0,
                parent.get("id")?.as_str()?,
                aliases,
            ))
        };
        parents.as_array().filter(|items| items.len() <= MAX_PARENTS)?.iter().map(parse_parent).collect()
    }

    pub(crate) fn prepare(
        &self,
        action: &str,
        resource: &PolicyResource,
        context: &Map<String, Value>,
        ReferencedUsers { aliases, subjects, ambiguous_id }: &ReferencedUsers,
    ) -> Result<PreparedRequest<'_>, PolicyDenial> {
        if let Some(id) = ambiguous_id {
            return Err(PolicyDenial::invalid_value(format!(
                "{id} is the subject of one user and the name of another"
            )));
        }
        let action = self.schema.actions.get(action).ok_or(DenialReason::UnknownAction)?;
        let declared =
            self.schema.entities.get(&resource.kind).filter(|_| action.resource_types.contains(&resource.kind));
        let (kind, shape) = declared.ok_or(DenialReason::UnknownResourceType)?;
        let type_error = |position: &str, name: &str| {
            PolicyDenial::invalid_value(format!("{position}.{name} is not of the type that the schema declares"))
        };
        let mut properties = convert_attributes(shape, &resource.properties, aliases)
            .map_err(|name| type_error("resource.properties", name))?;
        let context =
            convert_attributes(&action.context, context, aliases).map_err(|name| type_error("context", name))?;
        let context = Context::from_pairs(context).map_err(|error| PolicyDenial::invalid_value(error.to_string()))?;
        let mut parents = self.parse_parents(resource, aliases).ok_or_else(|| {
            PolicyDenial::invalid_value(format!(
                "resource.properties.parents must list at most {MAX_PARENTS} entities, each with a \
                type from the schema and an id"
            ))
        })?;
        // The index would miss policies if a request made a group a member of a role.
        if [&self.schema.group, &self.schema.role].contains(&kind) && !parents.is_empty() {
            return Err(PolicyDenial::invalid_value("groups and roles have no parents".to_owned()));
        }
        let own_uid = resolve_uid(kind, &resource.id, aliases);
        let mut users = HashMap::new();
        for subject in subjects {
            let id = entity_uid(&self.schema.user, &subject.id);
            let stored = self.user_attributes(subject)?;
            let memberships = self.user_parents(subject);
            if id == own_uid {
                // Stored attributes replace the request's properties of the same name.
                properties.extend(stored);
                parents.extend(memberships);
            } else {
                // The index needs all ancestors of the resource.
                if parents.contains(&id) {
                    parents.extend(memberships.iter().cloned());
                }
                users.insert(
                    id.clone(),
                    Entity::new(id, stored, memberships)
                        .map_err(|error| PolicyDenial::invalid_value(error.to_string()))?,
                );
            }
        }
        let anchors: Vec<EntityUid> = parents.iter().chain([&own_uid]).cloned().collect();
        let resource = Entity::new(own_uid, properties.into_iter().collect(), parents.into_iter().collect());
        let resource = resource.map_err(|error| PolicyDenial::invalid_value(error.to_string()))?;
        Ok(PreparedRequest {
            engine: self,
            action,
            resource,
            users,
            context,
            buckets: self.index.find_buckets(&anchors, &action.anchors),
        })
    }

    /// Returns whether the policies permit a request.
    pub(crate) fn permits(
        &self,
        subject: &PolicySubject,
        request: &EvaluationRequest,
        users: &ReferencedUsers,
    ) -> bool {
        self.prepare(&request.action, &request.resource, &request.context, users)
            .is_ok_and(|prepared| prepared.decide(subject).is_ok())
    }

    fn user_attributes(&self, subject: &PolicySubject) -> Result<HashMap<String, RestrictedExpression>, PolicyDenial> {
        let mut values = HashMap::new();
        for (name, kind) in self.schema.entities.get("User").into_iter().flat_map(|(_, shape)| shape) {
            let Some(text) = (if name == "id" { Some(&subject.id) } else { subject.attributes.get(name) }) else {
                continue;
            };
            // Omitting the attribute would let the user past a `forbid` that tests whether they have it.
            let type_error = || {
                PolicyDenial::invalid_value(format!(
                    "the user's attribute {name} is not of the type that the schema declares"
                ))
            };
            values.insert(name.clone(), kind.convert_text(text).ok_or_else(type_error)?);
        }
        Ok(values)
    }

    fn user_parents(&self, subject: &PolicySubject) -> HashSet<EntityUid> {
        let groups = subject.groups.iter().map(|name| entity_uid(&self.schema.group, name));
        groups.chain(subject.roles.iter().map(|name| entity_uid(&self.schema.role, name))).collect()
    }
}

impl PreparedRequest<'_> {
    /// Builds the user's Cedar entity and returns it with its anchors.
    fn build_principal(
        &self,
        subject: &PolicySubject,
        extra_parent: Option<&EntityUid>,
    ) -> Result<(Entity, Vec<EntityUid>), PolicyDenial> {
        let values = self.engine.user_attributes(subject)?;
        let mut parents = self.engine.user_parents(subject);
        parents.extend(extra_parent.cloned());
        let own_uid = entity_uid(&self.engine.schema.user, &subject.id);
        let anchors = parents.iter().chain([&own_uid]).cloned().collect();
        Ok((
            Entity::new(own_uid, values, parents).map_err(|error| PolicyDenial::invalid_value(error.to_string()))?,
            anchors,
        ))
    }

    fn decide_with(&self, subject: &PolicySubject, extra_parent: Option<&EntityUid>) -> Result<(), PolicyDenial> {
        let (principal, anchors) = self.build_principal(subject, extra_parent)?;
        let principal_uid = principal.uid();
        let resource_uid = self.resource.uid();
        // If the user is also the resource, the resource has the user's stored attributes and groups.
        let own_buckets =
            (principal_uid == resource_uid).then(|| self.engine.index.find_buckets(&anchors, &self.action.anchors));
        let buckets = own_buckets.as_ref().unwrap_or(&self.buckets);
        let mut sets = buckets.iter().flat_map(|bucket| bucket.policies.matching(&anchors)).flatten().peekable();
        if sets.peek().is_none() {
            return Err(DenialReason::NotPermitted.into());
        }
        let entities = [principal, self.action.entity.clone()]
            .into_iter()
            .chain((principal_uid != resource_uid).then(|| self.resource.clone()));
        let others = self.users.iter().filter(|(id, _)| **id != principal_uid).map(|(_, user)| user.clone());
        let entities = Entities::from_entities(entities.chain(others), None)
            .map_err(|error| PolicyDenial::invalid_value(error.to_string()))?;
        let request = Request::new(principal_uid, self.action.entity.uid(), resource_uid, self.context.clone(), None);
        let request = request.map_err(|error| PolicyDenial::invalid_value(error.to_string()))?;
        let authorizer = Authorizer::new();
        let mut permitted = false;
        let mut forbids = BTreeSet::new();
        let mut failed = BTreeSet::new();
        for set in sets {
            let response = authorizer.is_authorized(&request, set, &entities);
            let policy_name = |id: &PolicyId| AsRef::<str>::as_ref(id).to_owned();
            match response.decision() {
                Decision::Allow => permitted = true,
                Decision::Deny => forbids.extend(response.diagnostics().reason().map(policy_name)),
            }
            failed.extend(
                response.diagnostics().errors().map(
                    |cedar_policy::AuthorizationError::PolicyEvaluationError(error)| policy_name(error.policy_id()),
                ),
            );
        }
        // Cedar skips a policy that fails to evaluate, so a faulty `forbid` would deny nothing.
        let is_permit =
            |id: &String| self.engine.policies.get(id).is_some_and(|policy| policy.effect() == Effect::Permit);
        let (failed_permits, failed_forbids): (Vec<String>, Vec<String>) = failed.into_iter().partition(is_permit);
        let (reason, policies) = match permitted {
            _ if !forbids.is_empty() => (DenialReason::Forbidden, forbids.into_iter().collect()),
            _ if !failed_forbids.is_empty() => (DenialReason::ForbidFailed, failed_forbids),
            true => return Ok(()),
            false => (DenialReason::NotPermitted, failed_permits),
        };
        Err(PolicyDenial { policies, ..reason.into() })
    }

    pub(crate) fn decide(&self, subject: &PolicySubject) -> Result<(), PolicyDenial> {
        self.decide_with(subject, None)
    }

    /// Returns the roles (`true`) and groups (`false`), by name, each of which would turn a denial into a permit.
    pub(super) fn find_remedies(&self, subject: &PolicySubject) -> Vec<(bool, String)> {
        let mentioned: BTreeSet<&EntityUid> =
            self.buckets.iter().flat_map(|bucket| &bucket.mentioned_entities).collect();
        let remedies =
            mentioned.into_iter().take(MAX_MENTIONED).filter(|uid| self.decide_with(subject, Some(uid)).is_ok());
        remedies.map(|uid| (*uid.type_name() == self.engine.schema.role, uid.id().unescaped().to_owned())).collect()
    }
}

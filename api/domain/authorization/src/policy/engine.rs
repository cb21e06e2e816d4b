//! Compiles a policy set and evaluates requests against it.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use cedar_policy::{
    AuthorizationError, Authorizer, Context, Decision, Effect, Entities, Entity, EntityUid, Policy, PolicyId,
    PolicySet, Request, RestrictedExpression, ValidationMode, ValidationWarning, Validator,
};
use serde_json::{Map, Value};
use woad_identity::policy_set::{POLICIES, entity_literals};

use super::defects::Defect;
use super::index::{Index, MOST_MENTIONED, Shelf, actions_of, resource_of};
use super::lookups::Lookups;
use super::named_users::NamedUsers;
use super::place::located;
use super::question::{No, Question, Reason, Resource};
use super::schema::{Action, Schema};
use super::subject::Subject;
use super::value::{Aliases, attributes, resolved_uid, uid};
use crate::refused::Refused;

/// The file extension of the schema file.
pub(super) const SCHEMA: &str = ".cedarschema";
/// Maximum depth of an expression, because Cedar recurses. Each `&&` in a chain adds a level.
pub(super) const MAX_DEPTH: usize = 100;
/// The resource property that lists the resource's ancestors.
pub(super) const PARENTS: &str = "parents";
pub(super) const MAX_PARENTS: usize = 100;

/// The compiled policies of one client.
#[derive(Debug)]
pub struct Engine {
    pub(super) schema: Schema,
    index: Index,
    /// The policies by ID.
    policies: BTreeMap<String, Policy>,
    /// The IDs of all `User` literals.
    pub(super) user_literals: BTreeSet<String>,
    /// The IDs of the `User` literals whose attributes or groups a policy reads.
    pub(super) read_users: BTreeSet<String>,
    /// The policies that read data that Woad cannot supply.
    pub(super) defects: Vec<Defect>,
}

/// A request in Cedar's form, with the policies that can apply, ready to be evaluated for any user.
pub(crate) struct Prepared<'a> {
    engine: &'a Engine,
    action: &'a Action,
    resource: Entity,
    /// The other users that the request or a policy refers to.
    users: HashMap<EntityUid, Entity>,
    context: Context,
    shelves: Vec<&'a Shelf>,
}

/// Parses and validates the policies in a file. Each is identified by its `@id`, or else by the file name and its
/// position in the file.
fn parse(name: &str, text: &str, validator: &Validator) -> Result<Vec<Policy>, String> {
    let parsed = PolicySet::from_str_with_depth_limit(text, MAX_DEPTH).map_err(|errors| located(&errors, text))?;
    if parsed.templates().next().is_some() {
        return Err("templates (?principal, ?resource) are not supported".to_owned());
    }
    let checked = validator.validate(&parsed, ValidationMode::Strict);
    if let Some(error) = checked.validation_errors().next() {
        return Err(located(error, text));
    }
    // A `forbid` that can never apply is a mistake that would go unnoticed.
    if let Some(warning) =
        checked.validation_warnings().find(|one| matches!(one, ValidationWarning::ImpossiblePolicy(_)))
    {
        return Err(located(warning, text));
    }
    let renamed = |(place, policy): (usize, &Policy)| {
        policy.new_id(PolicyId::new(
            policy.annotation("id").map_or_else(|| format!("{name}#{}", place + 1), str::to_owned),
        ))
    };
    Ok(parsed.policies().enumerate().map(renamed).collect())
}

impl Engine {
    /// Compiles files, keyed by name, and validates each policy against the schema. Takes about a second for 10⁴
    /// policies.
    pub(super) fn compile(files: &BTreeMap<String, String>) -> Result<Self, Refused> {
        let mut schemas = files.iter().filter(|(name, _)| name.ends_with(SCHEMA));
        let (name, text) = schemas.next().map_or(("schema", ""), |(name, text)| (name.as_str(), text.as_str()));
        if let Some((second, _)) = schemas.next() {
            return Err(Refused::Policies(second.clone(), format!("a policy set can have only one schema, and it already has {name}")));
        }
        let (schema, cedar) = Schema::parse(text).map_err(|why| Refused::Policies(name.to_owned(), why))?;
        let (validator, mut engine) = (
            Validator::new(cedar),
            Self {
                schema,
                index: Index::default(),
                policies: BTreeMap::new(),
                user_literals: BTreeSet::new(),
                read_users: BTreeSet::new(),
                defects: Vec::new(),
            },
        );
        for (name, text) in files.iter().filter(|(name, _)| name.ends_with(POLICIES)) {
            engine
                .user_literals
                .extend(entity_literals(name, text).into_iter().filter(|one| one.kind == "User").map(|one| one.id));
            for policy in parse(name, text, &validator).map_err(|why| Refused::Policies(name.clone(), why))? {
                let mut mentioned =
                    if policy.effect() == Effect::Permit { policy.entity_literals() } else { Vec::new() };
                mentioned.retain(|uid| [&engine.schema.role, &engine.schema.group].contains(&uid.type_name()));
                engine.index.add(&policy, &mentioned);
                let id: &str = policy.id().as_ref();
                let lookups =
                    Lookups::find(&policy, &engine.schema).map_err(|why| Refused::Policies(name.clone(), why))?;
                engine.read_users.extend(lookups.users);
                engine.defects.extend(lookups.unavailable.iter().map(|data| Defect::unavailable(name, id, data)));
                if let Some(other) = engine.policies.insert(id.to_owned(), policy.clone()) {
                    return Err(Refused::Policies(name.clone(), format!("two policies have the id {}", other.id())));
                }
            }
        }
        Ok(engine)
    }

    pub(super) fn count(&self) -> usize {
        self.policies.len()
    }

    /// Returns the actions that apply to resources of a type.
    pub(super) fn actions_for<'a>(&'a self, kind: &'a str) -> impl Iterator<Item = &'a str> {
        let fitting =
            self.schema.actions.iter().filter(move |(_, action)| action.resource_types.iter().any(|one| one == kind));
        fitting.map(|(name, _)| name.as_str())
    }

    /// Builds requests for the actions and resources in the scope of each policy that `other` lacks. If the scope
    /// leaves the resource open, the request uses a resource called `any`, without properties.
    pub(crate) fn questions_beyond(&self, other: Option<&Self>) -> Vec<Question> {
        let texts: HashSet<String> =
            other.iter().flat_map(|other| other.policies.values()).map(ToString::to_string).collect();
        let mut found = BTreeSet::new();
        for policy in self.policies.values().filter(|policy| !texts.contains(&policy.to_string())) {
            let (named, resource) = (actions_of(policy), resource_of(policy));
            for (name, action) in self.schema.actions.iter().filter(|(_, action)| action.is_among(&named)) {
                let resource =
                    resource.as_ref().map(|uid| (uid.type_name().to_string(), uid.id().unescaped().to_owned()));
                found.extend(action.resource_types.iter().map(|kind| (name, kind, resource.clone())));
            }
        }
        let question = |(action, kind, named): (&String, &String, Option<(String, String)>)| {
            let (id, properties) = match named {
                Some((of, id)) if of == *kind => (id, Map::new()),
                Some((of, id)) => (
                    "any".to_owned(),
                    Map::from_iter([(PARENTS.to_owned(), serde_json::json!([{ "type": of, "id": id }]))]),
                ),
                None => ("any".to_owned(), Map::new()),
            };
            Question {
                action: action.clone(),
                resource: Resource { kind: kind.clone(), id, properties },
                context: Map::new(),
            }
        };
        found.into_iter().map(question).collect()
    }

    fn parents(&self, resource: &Resource, aliases: &Aliases) -> Option<Vec<EntityUid>> {
        let Some(given) = resource.properties.get(PARENTS).filter(|given| !given.is_null()) else {
            return Some(Vec::new());
        };
        let parent = |one: &Value| {
            Some(resolved_uid(
                &self.schema.entities.get(one.get("type")?.as_str()?)?.0,
                one.get("id")?.as_str()?,
                aliases,
            ))
        };
        given.as_array().filter(|all| all.len() <= MAX_PARENTS)?.iter().map(parent).collect()
    }

    pub(crate) fn prepare(
        &self,
        action: &str,
        resource: &Resource,
        context: &Map<String, Value>,
        NamedUsers { aliases, subjects, ambiguous }: &NamedUsers,
    ) -> Result<Prepared<'_>, No> {
        if let Some(id) = ambiguous {
            return Err(No::invalid(format!("{id} is the subject of one user and the name of another")));
        }
        let action = self.schema.actions.get(action).ok_or(Reason::UnknownAction)?;
        let declared =
            self.schema.entities.get(&resource.kind).filter(|_| action.resource_types.contains(&resource.kind));
        let (kind, shape) = declared.ok_or(Reason::UnknownResourceType)?;
        let wrong = |place: &str, name: &str| {
            No::invalid(format!("{place}.{name} is not of the type that the schema declares"))
        };
        let mut properties =
            attributes(shape, &resource.properties, aliases).map_err(|name| wrong("resource.properties", name))?;
        let context = attributes(&action.context, context, aliases).map_err(|name| wrong("context", name))?;
        let context = Context::from_pairs(context).map_err(|error| No::invalid(error.to_string()))?;
        let mut parents = self.parents(resource, aliases).ok_or_else(|| {
            No::invalid(format!("resource.properties.parents must list at most {MAX_PARENTS} entities, each with a \
                type from the schema and an id"))
        })?;
        // The index would miss policies if a request made a group a member of a role.
        if [&self.schema.group, &self.schema.role].contains(&kind) && !parents.is_empty() {
            return Err(No::invalid("groups and roles have no parents".to_owned()));
        }
        let (own, mut users) = (resolved_uid(kind, &resource.id, aliases), HashMap::new());
        for subject in subjects {
            let (id, stored, memberships) =
                (uid(&self.schema.user, &subject.id), self.user_attributes(subject)?, self.user_parents(subject));
            if id == own {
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
                    Entity::new(id, stored, memberships).map_err(|error| No::invalid(error.to_string()))?,
                );
            }
        }
        let anchors: Vec<EntityUid> = parents.iter().chain([&own]).cloned().collect();
        let resource = Entity::new(own, properties.into_iter().collect(), parents.into_iter().collect());
        let resource = resource.map_err(|error| No::invalid(error.to_string()))?;
        Ok(Prepared {
            engine: self,
            action,
            resource,
            users,
            context,
            shelves: self.index.shelves(&anchors, &action.anchors),
        })
    }

    /// Returns whether the policies permit a request.
    pub(crate) fn permits(&self, subject: &Subject, question: &Question, users: &NamedUsers) -> bool {
        self.prepare(&question.action, &question.resource, &question.context, users)
            .is_ok_and(|ready| ready.decide(subject).is_ok())
    }

    fn user_attributes(&self, subject: &Subject) -> Result<HashMap<String, RestrictedExpression>, No> {
        let mut known = HashMap::new();
        for (name, kind) in self.schema.entities.get("User").into_iter().flat_map(|(_, shape)| shape) {
            let Some(text) = (if name == "id" { Some(&subject.id) } else { subject.attributes.get(name) }) else {
                continue;
            };
            // Omitting the attribute would let the user past a `forbid` that tests whether they have it.
            let wrong =
                || No::invalid(format!("the user's attribute {name} is not of the type that the schema declares"));
            known.insert(name.clone(), kind.of_text(text).ok_or_else(wrong)?);
        }
        Ok(known)
    }

    fn user_parents(&self, subject: &Subject) -> HashSet<EntityUid> {
        let groups = subject.groups.iter().map(|name| uid(&self.schema.group, name));
        groups.chain(subject.roles.iter().map(|name| uid(&self.schema.role, name))).collect()
    }
}

impl Prepared<'_> {
    /// Builds the user's Cedar entity and returns it with its anchors.
    fn principal(&self, subject: &Subject, also: Option<&EntityUid>) -> Result<(Entity, Vec<EntityUid>), No> {
        let (known, mut parents) = (self.engine.user_attributes(subject)?, self.engine.user_parents(subject));
        parents.extend(also.cloned());
        let own = uid(&self.engine.schema.user, &subject.id);
        let anchors = parents.iter().chain([&own]).cloned().collect();
        Ok((Entity::new(own, known, parents).map_err(|error| No::invalid(error.to_string()))?, anchors))
    }

    fn decide_with(&self, subject: &Subject, also: Option<&EntityUid>) -> Result<(), No> {
        let (principal, anchors) = self.principal(subject, also)?;
        let (who, what) = (principal.uid(), self.resource.uid());
        // If the user is also the resource, the resource has the user's stored attributes and groups.
        let own_shelves = (who == what).then(|| self.engine.index.shelves(&anchors, &self.action.anchors));
        let shelves = own_shelves.as_ref().unwrap_or(&self.shelves);
        let mut sets = shelves.iter().flat_map(|shelf| shelf.policies.under(&anchors)).flatten().peekable();
        if sets.peek().is_none() {
            return Err(Reason::NotPermitted.into());
        }
        let entities =
            [principal, self.action.entity.clone()].into_iter().chain((who != what).then(|| self.resource.clone()));
        let others = self.users.iter().filter(|(id, _)| **id != who).map(|(_, user)| user.clone());
        let entities =
            Entities::from_entities(entities.chain(others), None).map_err(|error| No::invalid(error.to_string()))?;
        let request = Request::new(who, self.action.entity.uid(), what, self.context.clone(), None);
        let (request, authorizer) = (request.map_err(|error| No::invalid(error.to_string()))?, Authorizer::new());
        let (mut permitted, mut forbids, mut failed) = (false, BTreeSet::new(), BTreeSet::new());
        for set in sets {
            let response = authorizer.is_authorized(&request, set, &entities);
            let name = |id: &PolicyId| AsRef::<str>::as_ref(id).to_owned();
            match response.decision() {
                Decision::Allow => permitted = true,
                Decision::Deny => forbids.extend(response.diagnostics().reason().map(name)),
            }
            failed.extend(
                response
                    .diagnostics()
                    .errors()
                    .map(|AuthorizationError::PolicyEvaluationError(error)| name(error.policy_id())),
            );
        }
        // Cedar skips a policy that fails to evaluate, so a faulty `forbid` would deny nothing.
        let is_permit =
            |id: &String| self.engine.policies.get(id).is_some_and(|policy| policy.effect() == Effect::Permit);
        let (failed_permits, failed_forbids): (Vec<String>, Vec<String>) = failed.into_iter().partition(is_permit);
        let (reason, policies) = match permitted {
            _ if !forbids.is_empty() => (Reason::Forbidden, forbids.into_iter().collect()),
            _ if !failed_forbids.is_empty() => (Reason::ForbidFailed, failed_forbids),
            true => return Ok(()),
            false => (Reason::NotPermitted, failed_permits),
        };
        Err(No { policies, ..reason.into() })
    }

    pub(crate) fn decide(&self, subject: &Subject) -> Result<(), No> {
        self.decide_with(subject, None)
    }

    /// Returns the roles (`true`) and groups (`false`), by name, each of which would turn a denial into a permit.
    pub(super) fn remedies(&self, subject: &Subject) -> Vec<(bool, String)> {
        let mentioned: BTreeSet<&EntityUid> = self.shelves.iter().flat_map(|shelf| &shelf.mentioned).collect();
        let helping =
            mentioned.into_iter().take(MOST_MENTIONED).filter(|uid| self.decide_with(subject, Some(uid)).is_ok());
        helping.map(|uid| (*uid.type_name() == self.engine.schema.role, uid.id().unescaped().to_owned())).collect()
    }
}

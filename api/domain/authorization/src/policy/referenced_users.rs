//! Loads the users other than the principal that a request or a policy refers to, such as a document's author.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, StoredRecord};
use serde_json::{Map, Value};
use woad_identity::clients::client::Clients;
use woad_identity::users::user::Users;
use woad_identity::{RecordKey as _, UserId, unchecked};

use super::engine::{MAX_PARENTS, PARENTS, PolicyEngine};
use super::request_and_denial::PolicyResource;
use super::subject::PolicySubject;
use super::value::{RecordShape, SchemaType, UserAliases};

/// The result of looking up a user by `sub` or user name.
pub(super) enum UserMatch {
    Found(Box<StoredRecord<Users>>),
    Unknown,
    /// The text is one user's `sub` and another user's name.
    Ambiguous,
}

/// Finds a user by the `sub` that the client knows. Unless the client's subjects are pairwise, the user name works too.
pub(super) fn find_user(read: &dyn Read, client: &StoredRecord<Clients>, id: &str) -> Result<UserMatch, AbortError> {
    let realm = client.realm_id();
    let by_name =
        if client.row.pairwise_sector.is_empty() { unchecked::user::find_by_name(read, realm, id)? } else { None };
    let by_subject = match UserId::parse(id) {
        Ok(subject) => unchecked::user::get(read, realm, unchecked::client::resolve_subject(read, client, subject)?)?,
        Err(_) => return Ok(by_name.map(Box::new).map_or(UserMatch::Unknown, UserMatch::Found)),
    };
    Ok(match (by_subject, by_name) {
        (Some(one), Some(other)) if one.key != other.key => UserMatch::Ambiguous,
        (user, _) => user.map(Box::new).map_or(UserMatch::Unknown, UserMatch::Found),
    })
}

/// Returns the entity ID of the user that was found by `id`. A policy from release 0.3 may compare a value with a user
/// name, and must still match.
fn resolve_entity_id(
    read: &dyn Read,
    client: &StoredRecord<Clients>,
    engine: &PolicyEngine,
    id: &str,
    user: &StoredRecord<Users>,
) -> Result<String, AbortError> {
    Ok(if engine.user_literals.contains(id) {
        id.to_owned()
    } else {
        unchecked::client::pairwise_subject(read, client, user.id())?.to_string()
    })
}

impl PolicySubject {
    /// Resolves attributes of type `User` or `Set<User>` in the same way as request values, because policies compare
    /// the two.
    pub(crate) fn with_resolved_users(
        mut self,
        read: &dyn Read,
        client: &StoredRecord<Clients>,
        engine: &PolicyEngine,
    ) -> Result<Self, AbortError> {
        let is_user = |kind: &SchemaType| matches!(kind, SchemaType::Entity(kind) if *kind == engine.schema.user);
        let resolve = |id: &str| match find_user(read, client, id)? {
            UserMatch::Found(user) => resolve_entity_id(read, client, engine, id, &user),
            UserMatch::Unknown | UserMatch::Ambiguous => Ok(id.to_owned()),
        };
        for (name, kind) in engine.schema.entities.get("User").into_iter().flat_map(|(_, shape)| shape) {
            match (self.attributes.get_mut(name), kind) {
                (Some(text), SchemaType::Set(element)) if is_user(element) => {
                    *text = text.split(',').map(str::trim).map(resolve).collect::<Result<Vec<_>, _>>()?.join(",");
                }
                (Some(text), kind) if is_user(kind) => *text = resolve(text)?,
                _ => {}
            }
        }
        Ok(self)
    }
}

/// The position of a value in a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ValuePosition {
    /// A policy can access the attributes of a user here.
    Direct,
    /// A policy can only compare a user here.
    InSet,
}

/// The user IDs in a request. The flag is set if a policy may access that user's attributes or groups. Cedar cannot
/// access the attributes of a set's members, so their attributes are not loaded.
#[derive(Default)]
struct UserMentions<'a>(BTreeMap<&'a str, bool>);

impl<'a> UserMentions<'a> {
    /// Adds users whose attributes or groups a policy may access.
    fn add_with_attributes(&mut self, ids: impl IntoIterator<Item = &'a str>) {
        self.0.extend(ids.into_iter().map(|id| (id, true)));
    }

    fn add_record(&mut self, shape: &RecordShape, record: &'a Map<String, Value>, position: ValuePosition) {
        for (kind, value) in shape.iter().filter_map(|(name, kind)| Some((kind, record.get(name)?))) {
            self.add_value(kind, value, position);
        }
    }

    fn add_value(&mut self, kind: &SchemaType, value: &'a Value, position: ValuePosition) {
        match (kind, value) {
            (SchemaType::Entity(kind), Value::String(id)) if kind.basename() == "User" => {
                *self.0.entry(id).or_default() |= position == ValuePosition::Direct;
            }
            (SchemaType::Set(kind), Value::Array(items)) => {
                for element in items {
                    self.add_value(kind, element, ValuePosition::InSet);
                }
            }
            (SchemaType::Record(shape), Value::Object(record)) => self.add_record(shape, record, position),
            _ => {}
        }
    }
}

/// The users that one request refers to. An unknown user has no groups, roles or attributes.
#[derive(Default)]
pub(crate) struct ReferencedUsers {
    pub(super) aliases: UserAliases,
    pub(super) subjects: Vec<PolicySubject>,
    /// An ID that matches two users.
    pub(super) ambiguous_id: Option<String>,
}

impl ReferencedUsers {
    /// Loads the users regardless of their status: a suspended author is still a member of their groups.
    pub(crate) fn load(
        read: &dyn Read,
        client: &StoredRecord<Clients>,
        engine: &PolicyEngine,
        action: &str,
        resource: &PolicyResource,
        context: &Map<String, Value>,
    ) -> Result<Self, AbortError> {
        let mut mentions = UserMentions::default();
        mentions.add_with_attributes(engine.users_needing_attributes.iter().map(String::as_str));
        if let (Some(action), Some((_, shape))) =
            (engine.schema.actions.get(action), engine.schema.entities.get(&resource.kind))
        {
            mentions.add_record(shape, &resource.properties, ValuePosition::Direct);
            mentions.add_record(&action.context, context, ValuePosition::Direct);
        }
        mentions.add_with_attributes((resource.kind == "User").then_some(resource.id.as_str()));
        let parents =
            resource.properties.get(PARENTS).and_then(Value::as_array).into_iter().flatten().take(MAX_PARENTS);
        let parents = parents.filter(|parent| parent.get("type").is_some_and(|kind| kind == "User"));
        mentions.add_with_attributes(parents.filter_map(|parent| parent.get("id")?.as_str()));
        let mut users = Self::default();
        for (id, needs_attributes) in mentions.0 {
            match find_user(read, client, id)? {
                UserMatch::Unknown => {}
                UserMatch::Ambiguous => users.ambiguous_id = Some(id.to_owned()),
                UserMatch::Found(user) => {
                    let subject = resolve_entity_id(read, client, engine, id, &user)?;
                    if needs_attributes {
                        let loaded =
                            PolicySubject::load(read, client, &user)?.with_resolved_users(read, client, engine)?;
                        users.subjects.push(PolicySubject { id: subject.clone(), ..loaded });
                    }
                    users.aliases.insert(id.to_owned(), subject);
                }
            }
        }
        Ok(users)
    }
}

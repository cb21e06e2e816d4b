//! Finds the groups that a user could leave to escape a Cedar policy.

use std::collections::BTreeSet;

use cedar_policy::{Effect, PolicySet};
use raft_store_core::{AbortError, Read as _, Table as _, View};
use serde_json::Value;
use woad_identity::clients::cedar_policies::{FileBindings, PolicySets};
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::app_role::CatalogueCache;
use woad_identity::{GroupId, RealmId, RecordKey, UserId, unchecked};

use super::engine::MAX_DEPTH;
use super::files::PolicySetFiles;

/// The type and ID of a Cedar entity.
type EntityName = (String, String);

/// How membership in an entity that an expression refers to can affect a decision.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Polarity {
    Grants,
    Denies,
    Either,
}

impl Polarity {
    const fn negated(self) -> Self {
        match self {
            Self::Grants => Self::Denies,
            Self::Denies => Self::Grants,
            Self::Either => Self::Either,
        }
    }
}

/// Collects the entities that can cause a denial from an expression in Cedar's JSON policy format.
fn collect_denying(node: &Value, polarity: Polarity, denying: &mut BTreeSet<EntityName>) {
    let string_field = |key| node.get(key).and_then(Value::as_str);
    if let (Some(kind), Some(id)) = (string_field("type"), string_field("id"))
        && polarity != Polarity::Grants
    {
        denying.insert((kind.to_owned(), id.to_owned()));
    }
    for child in node.as_array().into_iter().flatten() {
        collect_denying(child, polarity, denying);
    }
    for (key, child) in node.as_object().into_iter().flatten() {
        let polarity = match key.as_str() {
            "!" => polarity.negated(),
            "body" if string_field("kind") == Some("unless") => polarity.negated(),
            "principal" | "resource" | "conditions" | "body" | "entity" | "__entity" | "Value" | "Set" | "in"
            | "is" | "&&" | "||" | "left" | "right" | "arg" | "if-then-else" | "then" | "else" => polarity,
            _ => Polarity::Either,
        };
        collect_denying(child, polarity, denying);
    }
}

/// Returns the entities that can cause a denial in a policy file, or `None` if the file cannot be parsed.
fn find_denying_entities(text: &str) -> Option<BTreeSet<EntityName>> {
    let mut denying = BTreeSet::new();
    for policy in PolicySet::from_str_with_depth_limit(text, MAX_DEPTH).ok()?.policies() {
        let polarity = if policy.effect() == Effect::Permit { Polarity::Grants } else { Polarity::Denies };
        collect_denying(&policy.to_json().ok()?, polarity, &mut denying);
    }
    Some(denying)
}

/// Returns whether a file refers to one of these entities. A group's name in the file may be outdated if it is bound.
fn refers_to_any(bindings: &FileBindings, entities: &[(EntityName, GroupId)]) -> bool {
    entities.iter().any(|((kind, name), group)| match kind.as_str() {
        "Role" => bindings.roles.contains(name),
        _ => bindings.groups.contains_key(name) || bindings.groups.values().any(|id| id.as_slice() == group.0),
    })
}

/// A user's groups, and the policy files that may refer to them or to their roles.
#[derive(Debug, Default)]
pub struct MembershipPolicies {
    groups: BTreeSet<GroupId>,
    /// Each file's text, with the entities to look for and the group that puts the user into each.
    files: Vec<(String, Vec<(EntityName, GroupId)>)>,
}

impl MembershipPolicies {
    /// Loads a user's groups and the policy files that refer to them or to their roles, including memberships and
    /// roles that start later.
    pub fn load(view: &View<'_>, realm: &RealmId, user: UserId) -> Result<Self, AbortError> {
        let groups = unchecked::group::list_memberships(view, realm, user)?.iter().map(RecordKey::group_id).collect();
        let mut denying_groups = Self { groups, files: Vec::new() };
        if view.level() < PolicySets::SINCE {
            return Ok(denying_groups);
        }
        let mut catalogues = CatalogueCache::new(view, realm);
        let mut names = Vec::new();
        let mut roles = Vec::new();
        for group in denying_groups.groups.iter().copied() {
            names.extend(
                unchecked::group::full_name(view, realm, group)?.map(|name| (("Group".to_owned(), name), group)),
            );
            for assignment in unchecked::app_role::list_assignments(view, realm, RoleHolder::Group(group))? {
                let (_, _, assigned_role) = &assignment.key;
                let included = catalogues.expand(assigned_role, assignment.row.created_revision, &|_| true)?;
                roles.extend(included.into_iter().map(|role| (role, group)));
            }
        }
        for set in view.scan::<PolicySets>(realm, None, usize::MAX)? {
            let own_roles = roles.iter().filter(|(role, _)| role.application() == set.key.1.as_str());
            let own_roles = own_roles.map(|(role, group)| (("Role".to_owned(), role.name().to_owned()), *group));
            let entities: Vec<_> = names.iter().cloned().chain(own_roles).collect();
            let is_relevant = |bindings: &FileBindings| refers_to_any(bindings, &entities);
            let texts = PolicySetFiles::load_relevant_policies(view, realm, &set.key.1, set.row.version, is_relevant)?;
            denying_groups.files.extend(texts.into_iter().map(|text| (text, entities.clone())));
        }
        Ok(denying_groups)
    }

    /// Returns the groups through which no policy denies anything. This is slow: do not call it on a thread that serves
    /// requests.
    #[must_use]
    pub fn groups_free_of_denials(mut self) -> BTreeSet<GroupId> {
        for (text, mut entities) in self.files {
            // Parsing is expensive, and without an escape sequence a name appears literally.
            entities.retain(|((_, id), _)| text.contains('\\') || text.contains(&format!("\"{id}\"")));
            if entities.is_empty() {
                continue;
            }
            let denying = find_denying_entities(&text);
            for (entity, group) in entities {
                if denying.as_ref().is_none_or(|denying| denying.contains(&entity)) {
                    self.groups.remove(&group);
                }
            }
        }
        self.groups
    }
}

//! Finds policies that pass Cedar's validator but cannot have the intended effect. They are rejected in a changed file,
//! and reported in a stored one.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{AbortError, Read, StoredRecord, View};
use woad_identity::clients::cedar_policies::{POLICY_EXTENSION, entity_literals, find_exact_group};
use woad_identity::clients::client::Clients;
use woad_identity::users::app_role::CatalogueCache;
use woad_identity::{Caller, RealmId, RecordKey as _, unchecked};

use super::files::PolicySetFiles;
use super::referenced_users::{UserMatch, find_user};
use crate::error::{AuthorizationError, AuthorizationResult};
use crate::find;

/// The entity types whose literals must exist.
pub(super) const REALM_TYPES: &[&str] = &["Group", "Role", "User"];

/// A defect in a policy file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct PolicyDefect {
    pub(super) file: String,
    message: String,
}

impl PolicyDefect {
    pub(super) fn unavailable(file: &str, policy: &str, data: &str) -> Self {
        let message = format!(
            "the policy {policy} reads {data}, which Woad cannot supply: pass the value as a property of the resource"
        );
        Self { file: file.to_owned(), message }
    }
}

impl From<PolicyDefect> for AuthorizationError {
    fn from(PolicyDefect { file, message }: PolicyDefect) -> Self {
        Self::InvalidPolicyFile(file, message)
    }
}

/// Returns the ID that a policy must use for the entity that `id` appears to mean.
fn canonical_id(
    read: &dyn Read,
    client: &StoredRecord<Clients>,
    kind: &str,
    id: &str,
) -> Result<Option<String>, AbortError> {
    let view = read.unguarded();
    let (realm, application) = &client.key;
    match kind {
        "Group" if find_exact_group(view, realm, id)?.is_some() => Ok(Some(id.to_owned())),
        "Group" => unchecked::references::resolve_group(view, realm, id)?
            .map_or(Ok(None), |group| unchecked::group::full_name(view, realm, group)),
        "Role" => {
            let name = id.strip_prefix(&format!("{application}/")).unwrap_or(id);
            Ok(CatalogueCache::new(read, realm)
                .get(application.as_str())?
                .roles
                .contains_key(name)
                .then(|| name.to_owned()))
        }
        _ => match find_user(view, client, id)? {
            UserMatch::Found(user) => {
                Ok(Some(unchecked::client::pairwise_subject(view, client, user.id())?.to_string()))
            }
            UserMatch::Unknown | UserMatch::Ambiguous => Ok(None),
        },
    }
}

/// Finds the literals of these types in a file that match nothing in the realm. Reports at most 20.
pub(super) fn find_unknown_entities(
    read: &dyn Read,
    client: &StoredRecord<Clients>,
    file: &str,
    text: &str,
    kinds: &[&str],
) -> Result<Vec<PolicyDefect>, AbortError> {
    const MAX_REPORTED: usize = 20;
    let mut checked = BTreeSet::new();
    let mut defects = Vec::new();
    for literal in entity_literals(file, text)
        .into_iter()
        .filter(|literal| file.ends_with(POLICY_EXTENSION) && kinds.contains(&literal.kind))
    {
        let kind = literal.kind;
        let id = literal.id;
        if defects.len() == MAX_REPORTED || !checked.insert((kind, id.clone())) {
            continue;
        }
        let remedy = match canonical_id(read, client, kind, &id)? {
            Some(canonical) if canonical == id => continue,
            Some(canonical) => format!("write {kind}::{canonical:?}"),
            None if kind == "User" || id.starts_with('/') => "replace it, or remove it from the policy".to_owned(),
            None => "create it first, or remove it from the policy".to_owned(),
        };
        let line = text.bytes().take(literal.span.start).filter(|byte| *byte == b'\n').count() + 1;
        let message = format!("line {line}: {kind}::{:?} does not exist: {remedy}", find::truncate_for_error(&id));
        defects.push(PolicyDefect { file: file.to_owned(), message });
    }
    Ok(defects)
}

/// Returns whether the policies must be compiled to find what they read. Most large policy sets have no conditions.
fn has_conditions(files: &BTreeMap<String, String>) -> bool {
    files.iter().any(|(name, text)| name.ends_with(POLICY_EXTENSION) && text.contains('{'))
}

fn describe_defects(
    view: &View<'_>,
    client: &StoredRecord<Clients>,
    kinds: &[&str],
) -> Result<Vec<String>, AbortError> {
    let files = PolicySetFiles::load_active(view, client.realm_id(), client.client_id())?;
    let mut defects = match has_conditions(&files.files).then(|| files.compile()) {
        Some(Err(error)) => return Ok(vec![error.to_string()]),
        Some(Ok(engine)) => engine.defects,
        None => Vec::new(),
    };
    for (file, text) in &files.files {
        defects.extend(find_unknown_entities(view, client, file, text, kinds)?);
    }
    Ok(defects.into_iter().map(|defect| AuthorizationError::from(defect).to_string()).collect())
}

/// Lists the defects of a client's active policies. This is slow, because it may compile them.
pub fn list_stored_defects(
    view: &View<'_>,
    realm: &RealmId,
    client: &str,
    caller: &Caller,
) -> AuthorizationResult<Vec<String>> {
    find::authorize(view, realm, caller, woad_identity::access::Permission::ReadRealm)?;
    Ok(describe_defects(view, &find::client(view, realm, client)?, REALM_TYPES)?)
}

/// Like [`list_stored_defects`], but omits missing groups and roles, which are reported among the realm's unresolved
/// references.
pub(crate) fn list_ineffective_policies(
    view: &View<'_>,
    client: &StoredRecord<Clients>,
) -> Result<Vec<String>, AbortError> {
    describe_defects(view, client, &["User"])
}

//! Reads, validates and saves versions of a policy set's files.
//!
//! Validation can take seconds, so it runs between a view and the transaction. The transaction fails if another version
//! was saved in the meantime.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, Table as _, Tx, View};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use woad_identity::access::Permission;
use woad_identity::clients::cedar_policies::{
    self, BINDINGS_SINCE, FileBindings, KEPT_VERSIONS, POLICY_EXTENSION, PolicyFile, PolicyFiles, PolicySet,
    PolicySets, PolicyVersion, PolicyVersions,
};
use woad_identity::{Caller, ClientId, RealmId, unchecked};

use super::defects::{REALM_TYPES, find_unknown_entities};
use super::engine::{PolicyEngine, SCHEMA_EXTENSION};
use super::request_and_denial::EvaluationRequest;
use super::test_cases::{self, CASES_EXTENSION};
use crate::error::{AuthorizationError, AuthorizationResult};
use crate::find;

const MAX_FILES: usize = 64;
const MAX_NAME: usize = 64;
/// Maximum total size of all files.
const MAX_KIB: usize = 4096;
/// Maximum size of the files that one change writes. A transaction is limited to 1 MiB.
const MAX_CHANGE_KIB: usize = 768;

/// A version of an application's policy set.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "PolicyFiles")]
pub struct PolicySetFiles {
    /// The version number, starting at 1; zero if the application has no policies yet.
    pub version: u64,
    /// The file contents by file name.
    pub files: BTreeMap<String, String>,
    /// The version that wrote each file.
    #[serde(skip)]
    file_versions: BTreeMap<String, u64>,
    /// The bindings of the stored file contents. `files` has the current names of the bound groups.
    #[serde(skip)]
    bindings: BTreeMap<String, FileBindings>,
}

/// A change to a policy set.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "PolicyChange")]
pub struct PolicyChange {
    /// The file contents by file name: `*.cedar` for policies, `*.cedarschema` for the schema and `*.json` for test
    /// cases. `null` removes a file.
    pub files: BTreeMap<String, Option<String>>,
    /// Whether to remove the files that are not listed.
    #[serde(rename = "only")]
    pub remove_unlisted: bool,
    /// Start from the files of this earlier version.
    pub from_version: Option<u64>,
    /// Reject the change unless this version is active.
    pub if_version: Option<u64>,
}

/// A change whose policies match the schema and whose test cases pass.
#[derive(Debug)]
pub struct ValidatedPolicyChange {
    pub(crate) before: PolicySetFiles,
    after: PolicySetFiles,
    pub(crate) engine: PolicyEngine,
    /// The requests of the test cases.
    pub(crate) test_requests: Vec<EvaluationRequest>,
}

fn active_version(read: &dyn Read, realm: &RealmId, client: &ClientId) -> Result<u64, AbortError> {
    Ok(read.get::<PolicySets>(&(realm.clone(), client.clone()))?.map_or(0, |set| set.row.version))
}

fn is_valid_file_name(name: &str) -> bool {
    let is_plain = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'.'));
    is_plain
        && name.len() <= MAX_NAME
        && !name.starts_with('.')
        && [POLICY_EXTENSION, SCHEMA_EXTENSION, CASES_EXTENSION].iter().any(|extension| name.ends_with(extension))
}

impl PolicySetFiles {
    /// Loads a version without the text of its files.
    fn load_bindings(
        read: &dyn Read,
        realm: &RealmId,
        client: &ClientId,
        version: u64,
    ) -> Result<Option<Self>, AbortError> {
        let Some(stored_version) = read.get::<PolicyVersions>(&(realm.clone(), client.clone(), version))? else {
            return Ok(None);
        };
        let bindings = cedar_policies::load_bindings(read, &stored_version)?;
        Ok(Some(Self { version, files: BTreeMap::new(), file_versions: stored_version.row.files, bindings }))
    }

    pub(super) fn load_version(
        read: &dyn Read,
        realm: &RealmId,
        client: &ClientId,
        version: u64,
    ) -> Result<Option<Self>, AbortError> {
        let Some(mut policy_files) = Self::load_bindings(read, realm, client, version)? else { return Ok(None) };
        for name in policy_files.file_versions.keys() {
            let text = policy_files
                .render(read, realm, client, name)?
                .ok_or_else(|| AbortError::corrupt("file of a policy set"))?;
            policy_files.files.insert(name.clone(), text);
        }
        Ok(Some(policy_files))
    }

    /// Reads the text of those policy files of a version whose bindings are relevant, without reading the others.
    pub(super) fn load_relevant_policies(
        read: &dyn Read,
        realm: &RealmId,
        client: &ClientId,
        version: u64,
        is_relevant: impl Fn(&FileBindings) -> bool,
    ) -> Result<Vec<String>, AbortError> {
        let Some(policy_files) = Self::load_bindings(read, realm, client, version)? else { return Ok(Vec::new()) };
        let mut texts = Vec::new();
        for (name, bindings) in &policy_files.bindings {
            if name.ends_with(POLICY_EXTENSION) && is_relevant(bindings) {
                let text = policy_files.render(read, realm, client, name)?;
                texts.push(text.ok_or_else(|| AbortError::corrupt("file of a policy set"))?);
            }
        }
        Ok(texts)
    }

    /// Reads the stored text of a file, with the current names of its groups.
    fn render(
        &self,
        read: &dyn Read,
        realm: &RealmId,
        client: &ClientId,
        name: &str,
    ) -> Result<Option<String>, AbortError> {
        let (Some(written), Some(bindings)) = (self.file_versions.get(name), self.bindings.get(name)) else {
            return Ok(None);
        };
        let file = read.get::<PolicyFiles>(&(realm.clone(), client.clone(), name.to_owned(), *written))?;
        file.map(|file| bindings.render(read.unguarded(), realm, name, file.row.text)).transpose()
    }

    /// Loads the active version, which is empty if the client has no policies.
    pub(super) fn load_active(read: &dyn Read, realm: &RealmId, client: &ClientId) -> Result<Self, AbortError> {
        if read.level() < PolicySets::SINCE {
            return Ok(Self::default());
        }
        Ok(Self::load_version(read, realm, client, active_version(read, realm, client)?)?.unwrap_or_default())
    }

    /// Computes the bindings to store with these files.
    fn bind(&self, view: &View<'_>, realm: &RealmId) -> Result<BTreeMap<String, FileBindings>, AbortError> {
        let mut by_file = BTreeMap::new();
        for (name, text) in self.files.iter().filter(|_| view.level() >= BINDINGS_SINCE) {
            let stored = self.bindings.get(name).filter(|_| self.file_versions.contains_key(name));
            let mut bindings = stored.cloned().unwrap_or_else(|| FileBindings::unbound(name, text));
            bindings.bind(view, realm)?;
            by_file.insert(name.clone(), bindings);
        }
        Ok(by_file)
    }

    /// Reads a version of a client's policy set, or the active version if `version` is `None`.
    pub fn read(
        read: &dyn Read,
        realm: &RealmId,
        client: &str,
        version: Option<u64>,
        caller: &Caller,
    ) -> AuthorizationResult<Self> {
        find::authorize(read, realm, caller, Permission::ReadRealm)?;
        let client = find::client(read, realm, client)?.key.1;
        match version {
            Some(version) => Ok(Self::load_version(read, realm, &client, version)?
                .ok_or(AuthorizationError::VersionNotFound(version))?),
            None => Ok(Self::load_active(read, realm, &client)?),
        }
    }

    /// Reads the two inputs of a change: the active version, and the version that the change is based on.
    pub fn read_for_change(
        read: &dyn Read,
        realm: &RealmId,
        client: &str,
        change: &PolicyChange,
        caller: &Caller,
    ) -> AuthorizationResult<[Self; 2]> {
        let active = Self::read(read, realm, client, None, caller)?;
        if change.if_version.is_some_and(|expected| expected != active.version) {
            return AuthorizationError::VersionConflict(active.version).into_result();
        }
        let base = if change.from_version.is_some() {
            Self::read(read, realm, client, change.from_version, caller)?
        } else {
            active.clone()
        };
        Ok([active, base])
    }

    /// Compiles the policy set. This is slow: do not call it on a thread that serves requests.
    pub fn compile(&self) -> Result<PolicyEngine, AuthorizationError> {
        PolicyEngine::compile(&self.files)
    }
}

impl PolicyChange {
    /// Applies the change to the versions that [`PolicySetFiles::read_for_change`] has read, and validates the result.
    /// This is slow: do not call it on a thread that serves requests.
    pub fn validate(
        &self,
        [before, mut after]: [PolicySetFiles; 2],
    ) -> Result<ValidatedPolicyChange, AuthorizationError> {
        after.files.retain(|name, _| self.files.get(name).map_or(!self.remove_unlisted, Option::is_some));
        after.file_versions.retain(|name, _| after.files.contains_key(name));
        for (name, text) in self.files.iter().filter_map(|(name, text)| Some((name, text.as_ref()?))) {
            if !is_valid_file_name(name) {
                let reason = format!(
                    "a file name must have at most {MAX_NAME} letters, digits, - and _, and end with \
                     {POLICY_EXTENSION}, {SCHEMA_EXTENSION} or {CASES_EXTENSION}"
                );
                return Err(AuthorizationError::InvalidPolicyFile(find::truncate_for_error(name), reason));
            }
            let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
            if after.files.insert(name.clone(), text.clone()) != Some(text) {
                after.file_versions.remove(name);
            }
        }
        let changed_files = after.files.iter().filter(|(name, _)| !after.file_versions.contains_key(*name));
        let changed_bytes: usize = changed_files.map(|(_, text)| text.len()).sum();
        let total_bytes: usize = after.files.values().map(String::len).sum();
        let limits = [
            (after.files.len(), MAX_FILES, "files in a policy set"),
            (total_bytes.div_ceil(1024), MAX_KIB, "KiB in a policy set"),
            (changed_bytes.div_ceil(1024), MAX_CHANGE_KIB, "KiB of changed files in one request"),
        ];
        if let Some((_, limit, unit)) = limits.into_iter().find(|(count, limit, _)| count > limit) {
            return Err(AuthorizationError::LimitExceeded(limit, unit));
        }
        let engine = after.compile()?;
        if !engine.defects.is_empty() {
            let existing = before.compile().map_or_default(|engine| engine.defects);
            let is_changed = |file: &String| before.files.get(file) != after.files.get(file);
            if let Some(defect) =
                engine.defects.iter().find(|defect| is_changed(&defect.file) || !existing.contains(defect))
            {
                return Err(defect.clone().into());
            }
        }
        let test_requests = test_cases::run(&after.files, &engine)?;
        Ok(ValidatedPolicyChange { before, after, engine, test_requests })
    }
}

impl ValidatedPolicyChange {
    /// Checks that the groups, roles and users in the changed files exist. Saving repeats this check.
    pub fn validate_entities(&self, read: &dyn Read, realm: &RealmId, client: &str) -> AuthorizationResult<()> {
        let client = find::client(read, realm, client)?;
        for (file, text) in self.after.files.iter().filter(|(name, text)| self.before.files.get(*name) != Some(text)) {
            if let Some(defect) = find_unknown_entities(read, &client, file, text, REALM_TYPES)?.into_iter().next() {
                return AuthorizationError::from(defect).into_result();
            }
        }
        Ok(())
    }
}

/// Activates a change. Every node uses it from its next decision. Returns the active version number, which stays the
/// same if nothing changed.
pub fn save(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    client: &str,
    validated: &ValidatedPolicyChange,
    caller: &Caller,
) -> AuthorizationResult<u64> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    let client = find::client(tx, realm, client)?.key.1;
    let ValidatedPolicyChange { before, after, .. } = validated;
    let old = active_version(tx, realm, &client)?;
    // The version number is not enough: it does not change when a group is renamed, and may recur when the client is
    // deleted and created again.
    let is_unchanged =
        |name: &String| Ok::<_, AbortError>(after.render(tx, realm, &client, name)?.as_ref() == after.files.get(name));
    if old != before.version
        || after.file_versions.keys().map(is_unchanged).collect::<Result<Vec<_>, _>>()?.contains(&false)
    {
        return AuthorizationError::VersionConflict(old).into_result();
    }
    if before.files == after.files {
        return Ok(old);
    }
    validated.validate_entities(tx, realm, client.as_str())?;
    cedar_policies::guard_against_group_changes(tx, realm)?;
    let bindings = after.bind(tx.unguarded(), realm)?;
    let version = old + 1;
    let mut files = after.file_versions.clone();
    // None of these can fail with `DuplicateKeyError`: the tables have no unique index.
    for (name, text) in after.files.iter().filter(|(name, _)| !after.file_versions.contains_key(*name)) {
        let _ = tx.put::<PolicyFiles>(
            (realm.clone(), client.clone(), name.clone(), version),
            PolicyFile { text: text.clone() },
        )?;
        files.insert(name.clone(), version);
    }
    let policies = validated.engine.policy_count() as u64;
    let tests = validated.test_requests.len() as u64;
    let stored_version = PolicyVersion { files, saved_at_ms: tx.now().0, policies, tests, bindings };
    let _ = tx.put::<PolicyVersions>((realm.clone(), client.clone(), version), stored_version)?;
    let _ = tx.put::<PolicySets>((realm.clone(), client.clone()), PolicySet { version })?;
    tx.delete::<PolicyVersions>(&(realm.clone(), client.clone(), version.saturating_sub(KEPT_VERSIONS)))?;
    unchecked::record_event(
        tx,
        &write_access,
        "policy_set.save",
        client.as_str(),
        json!({ "version": version, "policies": policies }),
    )?;
    Ok(version)
}

/// Lists the clients that have policies, each with its active version.
pub fn list_applications(
    view: &View<'_>,
    realm: &RealmId,
    caller: &Caller,
) -> AuthorizationResult<Vec<(ClientId, u64)>> {
    find::authorize(view, realm, caller, Permission::ReadRealm)?;
    Ok(view.scan::<PolicySets>(realm, None, usize::MAX)?.into_iter().map(|set| (set.key.1, set.row.version)).collect())
}

/// A stored version of a policy set.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "PolicyVersion")]
pub struct PolicyVersionView {
    /// The version number.
    pub version: u64,
    /// The time at which the version was saved, in milliseconds since 1970.
    pub saved_ms: u64,
    /// The number of policies.
    pub policies: u64,
    /// The number of test cases.
    #[serde(rename = "tests")]
    pub test_count: u64,
    /// The file names.
    pub files: Vec<String>,
}

/// Lists the stored versions, starting with the active one.
pub fn list_versions(
    view: &View<'_>,
    realm: &RealmId,
    client: &str,
    caller: &Caller,
) -> AuthorizationResult<Vec<PolicyVersionView>> {
    find::authorize(view, realm, caller, Permission::ReadRealm)?;
    let versions = view.scan::<PolicyVersions>(&find::client(view, realm, client)?.key, None, usize::MAX)?;
    let views = versions.into_iter().rev().map(|stored_version| {
        let PolicyVersion { files, saved_at_ms: at_ms, policies, tests, .. } = stored_version.row;
        PolicyVersionView {
            version: stored_version.key.2,
            saved_ms: at_ms,
            policies,
            test_count: tests,
            files: files.into_keys().collect(),
        }
    });
    Ok(views.collect())
}

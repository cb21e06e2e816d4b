//! Binds the group names in policy files to IDs, and renders the files with the groups' current names (ADR 0062).

use std::collections::BTreeMap;

use raft_store_core::{AbortError, ClusterLevel, Marker, MarkerId, Read, StoredRecord, Table as _, Tx, View};

use super::literals::entity_literals;
use super::record::{FileBindings, PolicyFiles, PolicySets, PolicyVersions};
use crate::RecordKey as _;
use crate::ids::{GroupId, RealmId};
use crate::mutant::Mutant;
use crate::tables;
use crate::users::group;

/// Nodes of 0.3 interpret every group in a policy or in an identity source's settings as a name.
pub const BINDINGS_SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;

/// Touched when a group of the realm is renamed, moved or deleted, so that a concurrent saving of policies conflicts.
/// Policies may name more groups than a transaction can guard.
pub(crate) struct GroupNameMarker;

impl Marker for GroupNameMarker {
    type Key = RealmId;
    const ID: MarkerId = tables::GROUP_NAMES_CHANGED;
}

/// Touched when policies of the realm are saved, so that a concurrent change to a group conflicts.
struct PolicySaveMarker;

impl Marker for PolicySaveMarker {
    type Key = RealmId;
    const ID: MarkerId = tables::POLICIES_SAVED;
}

/// Makes a transaction that saves policies conflict with any that renames, moves or deletes a group.
///
/// # Errors
/// When storage fails.
pub fn guard_against_group_changes(tx: &mut Tx<'_>, realm: &RealmId) -> Result<(), AbortError> {
    if tx.level() >= BINDINGS_SINCE {
        tx.marker::<GroupNameMarker>(realm)?;
        tx.touch::<PolicySaveMarker>(realm);
    }
    Ok(())
}

/// Returns the current version of each client's policies, under one guard.
pub(crate) fn current_versions(
    read: &dyn Read,
    realm: &RealmId,
) -> Result<Vec<StoredRecord<PolicyVersions>>, AbortError> {
    if read.level() < PolicySets::SINCE {
        return Ok(Vec::new());
    }
    read.marker::<PolicySaveMarker>(realm)?;
    let view = read.unguarded();
    let sets = view.scan::<PolicySets>(realm, None, usize::MAX)?.into_iter();
    sets.filter_map(|set| view.get::<PolicyVersions>(&(set.key.0, set.key.1, set.row.version)).transpose()).collect()
}

/// Returns the group with exactly this full name. Cedar compares names byte by byte.
///
/// # Errors
/// When storage fails.
pub fn find_exact_group(view: &View<'_>, realm: &RealmId, name: &str) -> Result<Option<GroupId>, AbortError> {
    let Some(id) = group::find_by_full_name(view, realm, name)?.map(|group| group.id()) else { return Ok(None) };
    Ok(group::full_name(view, realm, id)?.is_some_and(|actual| actual == name).then_some(id))
}

/// Returns the bindings of each file of a version. Those of a version that is not migrated yet have no IDs.
///
/// # Errors
/// When storage fails.
pub fn load_bindings(
    read: &dyn Read,
    version: &StoredRecord<PolicyVersions>,
) -> Result<BTreeMap<String, FileBindings>, AbortError> {
    let (realm, client, _) = &version.key;
    let mut bindings_by_file = version.row.bindings.clone();
    for (name, written_in) in version.row.files.iter().filter(|(name, _)| !version.row.bindings.contains_key(*name)) {
        let file = read.get::<PolicyFiles>(&(realm.clone(), client.clone(), name.clone(), *written_in))?;
        let file = file.ok_or_else(|| AbortError::corrupt("file of a policy set"))?;
        bindings_by_file.insert(name.clone(), FileBindings::unbound(name, &file.row.text));
    }
    Ok(bindings_by_file)
}

impl FileBindings {
    /// Collects the names in a file, without IDs.
    #[must_use]
    pub fn unbound(file: &str, text: &str) -> Self {
        let mut bindings = Self::default();
        for literal in entity_literals(file, text) {
            match literal.kind {
                "Group" => drop(bindings.groups.insert(literal.id, Vec::new())),
                "Role" => bindings.roles.push(literal.id),
                _ => {}
            }
        }
        bindings.roles.sort();
        bindings.roles.dedup();
        bindings
    }

    /// Returns the group that a name in the stored text is bound to.
    pub(crate) fn group(&self, name: &str) -> Option<GroupId> {
        self.groups.get(name)?.as_slice().try_into().ok().map(GroupId)
    }

    /// Binds each unbound name to the group that has it now.
    ///
    /// # Errors
    /// When storage fails.
    pub fn bind(&mut self, view: &View<'_>, realm: &RealmId) -> Result<(), AbortError> {
        for (name, id) in self.groups.iter_mut().filter(|(_, id)| id.is_empty()) {
            id.extend(find_exact_group(view, realm, name)?.iter().flat_map(|group| group.0));
        }
        Ok(())
    }

    /// Renders the stored text with the groups' current names. A deleted group gets a name that no group can have.
    ///
    /// # Errors
    /// When storage fails.
    pub fn render(&self, view: &View<'_>, realm: &RealmId, file: &str, text: String) -> Result<String, AbortError> {
        let mut renamed = BTreeMap::new();
        for (name, id) in self.groups.keys().filter_map(|name| Some((name, self.group(name)?))) {
            let current = group::full_name(view, realm, id)?.unwrap_or_else(|| format!("/deleted/{name}"));
            if current != *name {
                // Names have no control characters, so JSON and Cedar quote them alike.
                renamed.insert(name, serde_json::Value::from(current).to_string());
            }
        }
        if renamed.is_empty() || Mutant::CedarKeepsGroupNames.is_active() {
            return Ok(text);
        }
        let mut rendered = String::new();
        let mut copied = 0;
        for literal in entity_literals(file, &text).into_iter().filter(|literal| literal.kind == "Group") {
            if let Some(quoted) = renamed.get(&literal.id) {
                rendered.extend([text.get(copied..literal.span.start).unwrap_or_default(), quoted]);
                copied = literal.span.end;
            }
        }
        Ok(rendered + text.get(copied..).unwrap_or_default())
    }
}

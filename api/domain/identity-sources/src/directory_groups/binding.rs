//! Reads and writes the bindings of directory groups. Until an upgrade from 0.3 is finalised, there are none.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read as _, Table as _, Tx};
use serde_json::json;
use woad_identity::references::parse_group_mapping;
use woad_identity::unchecked::references::resolve_group;
use woad_identity::users::identity_source::{
    self, BindingsOfDirectoryGroup, GroupBinding, GroupBindingKey, GroupBindings,
};
use woad_identity::{Caller, GroupId, unchecked};
use woad_settings::source_setting::{self, SourceKind};

use super::{DirectoryGroup, id_attribute};
use crate::source::SourceConfig;

/// The number of bindings deleted with their lines in one transaction. Any others have no effect without their line,
/// and are deleted if it returns.
const MAX_DELETED_WITH_LINES: usize = 100;

/// The directory group to which a group or a line of `group_map` is bound.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum BindingState {
    Unbound,
    ThisGroup,
    OtherGroup,
}

/// Reads and writes bindings on behalf of one directory group.
pub(super) struct GroupBinder<'a> {
    source: &'a SourceConfig,
    group: &'a DirectoryGroup,
    /// The record that binds something to the group.
    row: GroupBinding,
    /// The keys of the group's bindings.
    keys: Vec<GroupBindingKey>,
}

impl<'a> GroupBinder<'a> {
    pub(super) fn load(tx: &Tx<'_>, source: &'a SourceConfig, group: &'a DirectoryGroup) -> Result<Self, AbortError> {
        let stored = identity_source::get(tx, &source.realm, &source.id)?;
        let row = GroupBinding {
            external_id: group.id.clone(),
            id_attribute: id_attribute(source),
            source_created_ms: stored.map_or(0, |stored| stored.row.created_ms),
        };
        let mut keys = Vec::new();
        if tx.level() >= GroupBindings::SINCE {
            let bindings =
                tx.all::<BindingsOfDirectoryGroup>(&(source.realm.clone(), source.id.clone(), group.id.clone()))?;
            keys.extend(bindings.into_iter().filter(|binding| binding.row == row).map(|binding| binding.key));
        }
        Ok(Self { source, group, row, keys })
    }

    fn key(&self, target: GroupId, selector: Option<&str>) -> GroupBindingKey {
        GroupBindings::key(&self.source.realm, &self.source.id, target, selector)
    }

    /// Returns whether a line of `group_map` with this selector is bound to the group.
    pub(super) fn has_selector(&self, selector: &str) -> bool {
        self.keys.iter().any(|key @ (.., target, hash)| !hash.is_empty() && *key == self.key(*target, Some(selector)))
    }

    /// Returns the realm's groups that were created for the group. There is one for each `group_parent` used so far.
    pub(super) fn created_groups(&self) -> impl Iterator<Item = GroupId> {
        self.keys.iter().filter(|(.., hash)| hash.is_empty()).map(|(.., target, _)| *target)
    }

    pub(super) fn state(
        &self,
        tx: &Tx<'_>,
        target: GroupId,
        selector: Option<&str>,
    ) -> Result<BindingState, AbortError> {
        if tx.level() < GroupBindings::SINCE {
            return Ok(BindingState::Unbound);
        }
        let is_valid = |row: &GroupBinding| {
            row.id_attribute == self.row.id_attribute && row.source_created_ms == self.row.source_created_ms
        };
        Ok(match tx.get::<GroupBindings>(&self.key(target, selector))?.map(|stored| stored.row).filter(is_valid) {
            None => BindingState::Unbound,
            // The binding holds the DN if the ID was not readable at the time.
            Some(row) if [&self.group.id, &self.group.dn].contains(&&row.external_id) => BindingState::ThisGroup,
            Some(_) => BindingState::OtherGroup,
        })
    }

    /// Stores a binding to the group, unless it exists.
    pub(super) fn bind(
        &self,
        tx: &mut Tx<'_>,
        target: GroupId,
        selector: Option<&str>,
        caller: &Caller,
    ) -> Result<(), AbortError> {
        let key = self.key(target, selector);
        if tx.level() < GroupBindings::SINCE || self.keys.contains(&key) {
            return Ok(());
        }
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<GroupBindings>(key, self.row.clone())?;
        let actor = self.source.as_caller(caller);
        let changes = json!({ "group": target.to_string(), "external_id": self.group.id });
        let access = unchecked::unchecked_access(&self.source.realm, &actor);
        unchecked::record_event(tx, &access, "idm.bind_group", self.source.id.as_str(), changes)
    }
}

/// Deletes the bindings of the lines that a change removes from `group_map`. A new line with the selector of a bound
/// line stands for the same directory group; any other new line starts unbound.
pub(crate) fn release_changed_mappings(
    tx: &mut Tx<'_>,
    old: &SourceConfig,
    new: &SourceConfig,
) -> Result<(), AbortError> {
    if new.kind != SourceKind::Ldap || tx.level() < GroupBindings::SINCE {
        return Ok(());
    }
    // The reads need no guard: a transaction that binds a line conflicts with a change of the settings.
    let list_lines = |source: &SourceConfig| {
        let mut lines = BTreeMap::new();
        for (selector, target) in source.text(source_setting::GROUP_MAP).lines().filter_map(parse_group_mapping) {
            let Some(target) = resolve_group(tx.unguarded(), &source.realm, target)? else { continue };
            let key = GroupBindings::key(&source.realm, &source.id, target, Some(selector));
            let binding = tx.unguarded().get::<GroupBindings>(&key)?.map(|binding| binding.row);
            lines.insert(key, binding);
        }
        Ok::<_, AbortError>(lines)
    };
    let (old, new) = (list_lines(old)?, list_lines(new)?);
    let by_selector: BTreeMap<_, _> =
        old.iter().filter_map(|((.., hash), binding)| Some((hash, binding.as_ref()?))).collect();
    for (key @ (.., hash), leftover) in new.iter().filter(|(key, _)| !old.contains_key(*key)) {
        if let Some(&binding) = by_selector.get(hash) {
            // Cannot fail with `DuplicateKeyError`: the table has no unique index.
            let _ = tx.put::<GroupBindings>(key.clone(), binding.clone())?;
        } else if leftover.is_some() {
            tx.delete::<GroupBindings>(key)?;
        }
    }
    let removed = old.iter().filter(|(key, binding)| binding.is_some() && !new.contains_key(*key));
    for (key, _) in removed.take(MAX_DELETED_WITH_LINES) {
        tx.delete::<GroupBindings>(key)?;
    }
    Ok(())
}

//! Finds the realm's groups that the members of a directory group join.

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx};
use woad_identity::text::fold;
use woad_identity::unchecked::group as lookup;
use woad_identity::unchecked::references::resolve_group;
use woad_identity::users::group::{self, GroupByName, GroupPatch, Groups, ROOT};
use woad_identity::{Caller, GroupId, RecordKey as _};

use super::binding::{BindingState, GroupBinder};
use super::{DirectoryGroup, NameUniqueness, id_attribute};
use crate::group_map::SelectorKind;
use crate::groups::{self, GroupResolution, ResolvedGroup};
use crate::mapping::UserMapping;

struct GroupResolver<'a> {
    mapping: &'a UserMapping,
    group: &'a DirectoryGroup,
    binder: GroupBinder<'a>,
    caller: &'a Caller,
    resolution: GroupResolution,
}

/// Resolves a directory group through `group_map` or, if no line selects it, to the source's own group for it.
pub(crate) fn resolve(
    tx: &mut Tx<'_>,
    mapping: &UserMapping,
    group: &DirectoryGroup,
    seed: &[u8; 16],
    caller: &Caller,
) -> Result<GroupResolution, AbortError> {
    let binder = GroupBinder::load(tx, mapping.source(), group)?;
    let mut resolver = GroupResolver { mapping, group, binder, caller, resolution: GroupResolution::default() };
    if !resolver.resolve_mapped(tx)?
        && let Some([name]) = mapping.imported_path(&group.name, &mut resolver.resolution.notes).as_deref()
    {
        resolver.resolve_imported(tx, name, seed)?;
    }
    Ok(resolver.resolution)
}

impl GroupResolver<'_> {
    fn add_note(&mut self, note: &str) {
        self.resolution.notes.push(format!("the group {} {note}", self.group.dn));
    }

    /// Returns whether the name identifies the group. Otherwise notes the `consequence`.
    fn check_name(&mut self, consequence: &str) -> bool {
        match self.group.uniqueness {
            NameUniqueness::Unique => return true,
            NameUniqueness::Unchecked => self.resolution.needs_name_check = true,
            NameUniqueness::Unsearchable => self.add_note(&format!(
                "{consequence}: a search for its name does not find it; set group_base, or select it by its DN in \
                 group_map"
            )),
            NameUniqueness::Shared => self.add_note(&format!(
                "{consequence}: several directory groups have its name; \
                 rename one, or select it by its DN in group_map"
            )),
        }
        false
    }

    /// Reports that the group's name or DN is bound to another ID. If the group's own ID is hidden, that may be the same.
    fn report_conflict(&mut self, note: &str) {
        let attribute = id_attribute(self.mapping.source());
        if self.group.id != self.group.dn || attribute == "dn" {
            self.add_note(note);
        } else if self.check_name("was skipped") {
            self.resolution.error =
                Some(format!("the group {} has no {attribute}: allow the bind_dn account to read it", self.group.dn));
        }
    }

    /// Applies the lines of `group_map` that select the group or are bound to it. Returns whether there are any.
    fn resolve_mapped(&mut self, tx: &mut Tx<'_>) -> Result<bool, AbortError> {
        let source = self.mapping.source();
        let mut is_mapped = false;
        for line in self.mapping.group_map() {
            let selector = Some(line.selector.as_str());
            let selector_kind = line.match_group(self.group);
            if selector_kind.is_none() && !self.binder.has_selector(&line.selector) {
                continue;
            }
            let target = match groups::find_existing(tx, source, &line.target)? {
                Ok(target) => target,
                Err(reason) => {
                    is_mapped = true;
                    self.resolution.notes.push(reason);
                    continue;
                }
            };
            let applies = match (self.binder.state(tx, target.id, selector)?, selector_kind) {
                (BindingState::ThisGroup, _)
                | (_, Some(SelectorKind::Id))
                | (BindingState::Unbound, Some(SelectorKind::Dn)) => true,
                (_, None) => continue,
                (BindingState::Unbound, Some(SelectorKind::Name)) => self.check_name("was not mapped"),
                (BindingState::OtherGroup, Some(_)) => {
                    let id = &self.group.id;
                    self.report_conflict(&format!(
                        "was not mapped: the line in group_map is bound to another directory group; \
                 to select this one, use its ID {id}"
                    ));
                    false
                }
            };
            is_mapped = true;
            if applies {
                self.binder.bind(tx, target.id, selector, self.caller)?;
                self.resolution.groups.push(target);
            }
        }
        Ok(is_mapped)
    }

    /// Finds, renames, adopts or creates the source's own group.
    fn resolve_imported(&mut self, tx: &mut Tx<'_>, name: &str, seed: &[u8; 16]) -> Result<(), AbortError> {
        let source = self.mapping.source();
        let parent = match groups::find_or_create_parent(tx, source, seed, self.caller)? {
            Ok(parent) => parent,
            Err(reason) => {
                self.resolution.notes.push(reason);
                return Ok(());
            }
        };
        if let Some(bound) = self.find_created_group(tx, parent)? {
            if bound.row.name != name {
                self.rename(tx, &bound, name)?;
            }
            self.resolution.groups.extend(ResolvedGroup::load(tx, &source.realm, bound.id())?);
            return Ok(());
        }
        let existing =
            tx.find::<GroupByName>(&(source.realm.clone(), parent.unwrap_or(ROOT), fold::group_name(name)))?;
        match existing.map_or(Ok(BindingState::Unbound), |existing| self.state_of_existing(tx, existing.id()))? {
            BindingState::OtherGroup => self.report_conflict(&format!(
                "was skipped: {name} in Woad belongs to another directory group; \
                 select this one by its DN in group_map or, if the other one no longer exists, delete {name} in Woad"
            )),
            BindingState::Unbound if !self.check_name("was skipped") => {}
            BindingState::Unbound | BindingState::ThisGroup => {
                match groups::find_or_create(tx, source, &[name.to_owned()], seed, self.caller)? {
                    Ok(group) => {
                        self.binder.bind(tx, group.id, None, self.caller)?;
                        self.resolution.groups.push(group);
                    }
                    Err(reason) => self.resolution.notes.push(reason),
                }
            }
        }
        Ok(())
    }

    fn find_created_group(
        &self,
        tx: &Tx<'_>,
        parent: Option<GroupId>,
    ) -> Result<Option<StoredRecord<Groups>>, AbortError> {
        let source = self.mapping.source();
        for id in self.binder.created_groups() {
            if let Some(group) = lookup::get(tx, &source.realm, id)?
                && group.row.parent() == parent
                && group.row.source == source.id.as_str()
            {
                return Ok(Some(group));
            }
        }
        Ok(None)
    }

    /// Returns the binding of the realm's group with the same name. If an administrator has mapped a DN or ID to it,
    /// they have decided which directory group it stands for.
    fn state_of_existing(&self, tx: &Tx<'_>, id: GroupId) -> Result<BindingState, AbortError> {
        let state = self.binder.state(tx, id, None)?;
        if state == BindingState::Unbound {
            for line in self.mapping.group_map().iter().filter(|line| line.is_exact()) {
                if resolve_group(tx.unguarded(), &self.mapping.source().realm, &line.target)? == Some(id) {
                    return Ok(BindingState::OtherGroup);
                }
            }
        }
        Ok(state)
    }

    fn rename(&mut self, tx: &mut Tx<'_>, bound: &StoredRecord<Groups>, name: &str) -> Result<(), AbortError> {
        const CONSEQUENCE: &str = "keeps its previous name";
        let source = self.mapping.source();
        let patch = GroupPatch { name: Some(name.to_owned()), ..GroupPatch::default() };
        if self.check_name(CONSEQUENCE) {
            match group::update(tx, &source.realm, bound.id(), &patch, None, &source.as_caller(self.caller))?
                .into_inner()
            {
                Ok(_) => self.add_note(&format!("has a new name: {} becomes {name}", bound.row.name)),
                Err(error) => self.add_note(&format!("{CONSEQUENCE}: {error}")),
            }
        }
        Ok(())
    }
}

//! A sorted index of the full names of a realm's groups.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use memchr::memmem::Finder;

use super::ResourceId;
use super::collation::{dictionary_key, remove_accents};
use super::fields::{ListField, RowFields};
use super::list::ResourceList;
use super::slots::Slot;
use crate::users::group::MAX_DEPTH;

/// Terminates each name. This byte never occurs in UTF-8, so no match can span two names.
const TERMINATOR: u8 = 0xff;

/// All groups, sorted by folded full name (`a/b/c`).
#[derive(Debug, Default)]
pub(super) struct GroupNameIndex {
    slots: Vec<Slot>,
    /// The offset in `text` at which each name ends.
    end_offsets: Vec<usize>,
    text: Vec<u8>,
    /// The positions of the direct children, by the full name of their parent. Built on first use.
    children: OnceLock<BTreeMap<Vec<u8>, Vec<usize>>>,
}

impl GroupNameIndex {
    pub(super) fn build(groups: &ResourceList) -> Self {
        let mut cache = BTreeMap::new();
        let by_id = groups.by_id();
        let ids = by_id.rows(0..groups.len()).map(|(id, _)| id);
        let resolve_entry =
            |id: ResourceId| Some((resolve_full_name(groups, id, MAX_DEPTH, &mut cache)?, groups.slot(&id)?));
        Self::from_entries(ids.filter_map(resolve_entry).collect())
    }

    /// Builds an index of the same groups by their names without accents. These names are not unique.
    pub(super) fn without_accents(&self) -> Self {
        let to_entry = |(position, slot)| Some((remove_accents(&String::from_utf8_lossy(self.name(position)?)), slot));
        Self::from_entries(self.slots().enumerate().filter_map(to_entry).collect())
    }

    /// Sorts ascending positions into the dictionary order of their names.
    pub(super) fn in_dictionary_order(&self, positions: impl Iterator<Item = usize>) -> Vec<usize> {
        let name = |position: usize| self.name(position).unwrap_or_default();
        let mut positions: Vec<usize> = positions.collect();
        if !positions.iter().all(|position| name(*position).is_ascii()) {
            positions.sort_by_cached_key(|position| dictionary_key(&String::from_utf8_lossy(name(*position))));
        }
        positions
    }

    fn from_entries(mut entries: Vec<(String, Slot)>) -> Self {
        // Slots differ between replicas, so they must not break ties.
        entries.sort_by(|(left, _), (right, _)| left.cmp(right));
        let mut names = Self::default();
        for (name, slot) in entries {
            names.slots.push(slot);
            names.text.extend_from_slice(name.as_bytes());
            names.text.push(TERMINATOR);
            names.end_offsets.push(names.text.len());
        }
        names
    }

    /// Iterates in order over the groups whose full names contain the finder's text.
    pub(super) fn find_containing(&self, finder: &Finder<'static>) -> impl Iterator<Item = Slot> {
        let mut from: usize = 0;
        std::iter::from_fn(move || {
            let offset = from + finder.find(self.text.get(from..)?)?;
            let position = self.end_offsets.partition_point(|end| *end <= offset);
            from = *self.end_offsets.get(position)?;
            self.slot(position)
        })
    }

    /// Returns the positions of a group's direct children, in dictionary order. `parent` is the group's name followed
    /// by `/`, or empty for top-level groups.
    pub(super) fn children(&self, parent: &[u8]) -> &[usize] {
        let by_parent = self.children.get_or_init(|| {
            let mut by_parent: BTreeMap<Vec<u8>, Vec<usize>> = BTreeMap::new();
            for position in self.in_dictionary_order(0..self.slots.len()) {
                let name = self.name(position).unwrap_or_default();
                let prefix = memchr::memrchr(b'/', name).and_then(|slash| name.get(..=slash)).unwrap_or_default();
                by_parent.entry(prefix.to_vec()).or_default().push(position);
            }
            by_parent
        });
        by_parent.get(parent).map_or_default(Vec::as_slice)
    }

    /// Returns the folded full name at this position.
    pub(super) fn name(&self, position: usize) -> Option<&[u8]> {
        let start = position.checked_sub(1).map_or(Some(0), |before| self.end_offsets.get(before).copied())?;
        self.text.get(start..self.end_offsets.get(position)?.checked_sub(1)?)
    }

    /// Returns the slot of the group at this position.
    pub(super) fn slot(&self, position: usize) -> Option<Slot> {
        self.slots.get(position).copied()
    }

    /// Returns the position of the first name that does not sort before `text`.
    pub(super) fn lower_bound(&self, text: &[u8]) -> usize {
        let mut from = 0;
        let mut to = self.slots.len();
        while from < to {
            let middle = from.midpoint(to);
            if self.name(middle).is_some_and(|name| name < text) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        from
    }

    /// Iterates over the groups' slots in order of full name.
    pub(super) fn slots(&self) -> impl ExactSizeIterator<Item = Slot> {
        self.slots.iter().copied()
    }
}

/// Returns the folded full name of a group that is at most `depth` levels deep, counting itself.
fn resolve_full_name(
    groups: &ResourceList,
    id: ResourceId,
    depth: usize,
    cache: &mut BTreeMap<ResourceId, String>,
) -> Option<String> {
    if let Some(name) = cache.get(&id) {
        return Some(name.clone());
    }
    let row = groups.get(&id).filter(|_| depth > 0)?;
    let leaf = String::from_utf8_lossy(row.first(ListField::DisplayName)?);
    let name = match parent(row) {
        Some(parent) => format!("{}/{leaf}", resolve_full_name(groups, parent, depth - 1, cache)?),
        None => leaf.into_owned(),
    };
    cache.insert(id, name.clone());
    Some(name)
}

/// Returns a group's folded full name, or `None` if the group does not exist.
pub(super) fn folded_full_name(groups: &ResourceList, id: &ResourceId) -> Option<String> {
    resolve_full_name(groups, *id, MAX_DEPTH, &mut BTreeMap::new())
}

fn parent(row: RowFields<'_>) -> Option<ResourceId> {
    row.first(ListField::Parent)?.try_into().ok()
}

/// Returns a group's full name in its original spelling.
pub(super) fn original_full_name(groups: &ResourceList, id: &ResourceId) -> Option<String> {
    let mut names = Vec::new();
    let mut next = Some(*id);
    while let Some(id) = next {
        let row = groups.get(&id).filter(|_| names.len() < MAX_DEPTH)?;
        names.push(String::from_utf8_lossy(row.first(ListField::LeafName)?));
        next = parent(row);
    }
    names.reverse();
    Some(names.join("/"))
}

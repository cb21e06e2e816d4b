//! A sorted index of the full names of a realm's groups.

use std::collections::BTreeMap;

use memchr::memmem::Finder;

use super::Id;
use super::fields::{Field, Fields};
use super::list::List;
use super::slots::{Selection, Slot};
use crate::group::MAX_DEPTH;

/// Terminates each name. This byte never occurs in UTF-8, so no match can span two names.
const END: u8 = 0xff;

/// All groups, sorted by folded full name (`a/b/c`).
#[derive(Debug, Default)]
pub(super) struct FullNames {
    slots: Vec<Slot>,
    /// The offset in `text` at which each name ends.
    ends: Vec<usize>,
    text: Vec<u8>,
}

impl FullNames {
    pub(super) fn of(groups: &List) -> Self {
        let mut known = BTreeMap::new();
        let everybody = groups.by_id();
        let ids = everybody.rows(0..groups.len()).map(|(id, _)| id);
        let name = |id: Id| Some((full(groups, id, MAX_DEPTH, &mut known)?, groups.slot(&id)?));
        let mut all: Vec<(String, Slot)> = ids.filter_map(name).collect();
        all.sort_unstable();
        let mut names = Self::default();
        for (name, slot) in all {
            names.slots.push(slot);
            names.text.extend_from_slice(name.as_bytes());
            names.text.push(END);
            names.ends.push(names.text.len());
        }
        names
    }

    /// Returns the groups whose full names contain `text`.
    pub(super) fn with(&self, text: &[u8]) -> Selection {
        let (finder, mut found, mut from) = (Finder::new(text), Selection::default(), 0);
        while let Some(place) = self.text.get(from..).and_then(|rest| finder.find(rest)) {
            let at = self.ends.partition_point(|end| *end <= from + place);
            let (Some(slot), Some(end)) = (self.slots.get(at), self.ends.get(at)) else { break };
            found.set(*slot, true);
            from = *end;
        }
        found
    }

    /// Returns the folded full name at this position.
    pub(super) fn name(&self, place: usize) -> Option<&[u8]> {
        let start = place.checked_sub(1).map_or(Some(0), |before| self.ends.get(before).copied())?;
        self.text.get(start..self.ends.get(place)?.checked_sub(1)?)
    }

    /// Returns the slot of the group at this position.
    pub(super) fn slot(&self, place: usize) -> Option<Slot> {
        self.slots.get(place).copied()
    }

    /// Returns the position of the first name that does not sort before `text`.
    pub(super) fn place(&self, text: &[u8]) -> usize {
        let (mut from, mut to) = (0, self.slots.len());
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
    pub(super) fn slots(&self) -> impl Iterator<Item = Slot> {
        self.slots.iter().copied()
    }
}

/// Returns the folded full name of a group that is at most `depth` levels deep, counting itself.
fn full(groups: &List, id: Id, depth: usize, known: &mut BTreeMap<Id, String>) -> Option<String> {
    if let Some(name) = known.get(&id) {
        return Some(name.clone());
    }
    let row = groups.get(&id).filter(|_| depth > 0)?;
    let leaf = String::from_utf8_lossy(row.first(Field::DisplayName)?);
    let name = match parent(row) {
        Some(parent) => format!("{}/{leaf}", full(groups, parent, depth - 1, known)?),
        None => leaf.into_owned(),
    };
    known.insert(id, name.clone());
    Some(name)
}

/// Returns a group's folded full name, or `None` if the group does not exist.
pub(super) fn folded_name(groups: &List, id: &Id) -> Option<String> {
    full(groups, *id, MAX_DEPTH, &mut BTreeMap::new())
}

fn parent(row: Fields<'_>) -> Option<Id> {
    row.first(Field::Parent)?.try_into().ok()
}

/// Returns a group's full name in its original spelling.
pub(super) fn given(groups: &List, id: &Id) -> Option<String> {
    let (mut names, mut next) = (Vec::new(), Some(*id));
    while let Some(id) = next {
        let row = groups.get(&id).filter(|_| names.len() < MAX_DEPTH)?;
        names.push(String::from_utf8_lossy(row.first(Field::LeafName)?));
        next = parent(row);
    }
    names.reverse();
    Some(names.join("/"))
}

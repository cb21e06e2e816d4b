//! Queries over the group tree. A group's descendants are contiguous in the order of full names.

use std::collections::BTreeSet;
use std::ops::Range;

use super::full_names::{GroupNameIndex, folded_full_name};
use super::search::SearchResults;
use super::{RealmLists, ResourceId};

/// The character that follows `/`. Appended to a group's name, it gives the upper bound of its descendants' names.
const AFTER_SLASH: &[u8] = b"0";

impl GroupNameIndex {
    /// Returns the positions of a group's descendants at all levels.
    fn descendants(&self, name: &[u8]) -> Range<usize> {
        self.lower_bound(&[name, b"/"].concat())..self.lower_bound(&[name, AFTER_SLASH].concat())
    }
}

impl RealmLists {
    /// Returns a group's direct children, or the top-level groups for `None`, in dictionary order.
    #[must_use]
    pub fn child_groups(&self, parent: Option<&ResourceId>, positions: Range<usize>) -> SearchResults {
        let parent = match parent {
            Some(parent) => folded_full_name(&self.groups, parent).map(|name| name + "/"),
            None => Some(String::new()),
        };
        let Some(parent) = parent else { return SearchResults::default() };
        let names = self.groups.full_names();
        self.page_of_groups(names, names.children(parent.as_bytes()).iter().copied(), positions)
    }

    /// Returns a group's descendants at all levels. Each group comes before its own descendants.
    #[must_use]
    pub fn descendant_groups(&self, parent: &ResourceId, positions: Range<usize>) -> SearchResults {
        let Some(name) = folded_full_name(&self.groups, parent) else { return SearchResults::default() };
        let names = self.groups.full_names();
        self.page_of_groups(names, names.descendants(name.as_bytes()), positions)
    }

    /// Searches like [`search_groups`](Self::search_groups), but only among these groups and their descendants.
    #[must_use]
    pub fn search_groups_among(&self, roots: &[ResourceId], text: &str, positions: Range<usize>) -> SearchResults {
        let names = self.groups.full_names();
        let mut in_subtrees = BTreeSet::new();
        for name in roots.iter().filter_map(|top| folded_full_name(&self.groups, top)) {
            in_subtrees.insert(names.lower_bound(name.as_bytes()));
            in_subtrees.extend(names.descendants(name.as_bytes()));
        }
        let find_matches =
            |text| self.search_groups(text, 0..usize::MAX).ids.into_iter().collect::<BTreeSet<ResourceId>>();
        let matching = (!text.is_empty()).then(|| find_matches(text));
        let id_at = |position| names.slot(position).and_then(|slot| self.groups.id(slot));
        let group_ids = names
            .in_dictionary_order(in_subtrees.into_iter())
            .into_iter()
            .filter_map(id_at)
            .filter(|id| matching.as_ref().is_none_or(|matching| matching.contains(id)));
        let group_ids: Vec<ResourceId> = group_ids.collect();
        SearchResults {
            total: group_ids.len(),
            ids: group_ids.into_iter().skip(positions.start).take(positions.len()).collect(),
        }
    }

    /// Counts the groups at these positions in the order of full names, and returns one page of them.
    pub(super) fn page_of_groups(
        &self,
        names: &GroupNameIndex,
        group_positions: impl ExactSizeIterator<Item = usize>,
        positions: Range<usize>,
    ) -> SearchResults {
        let total = group_positions.len();
        let page = group_positions.skip(positions.start).take(positions.len());
        SearchResults { total, ids: page.filter_map(|position| self.groups.id(names.slot(position)?)).collect() }
    }
}

//! Queries over the group tree. A group's descendants are contiguous in the order of full names.

use std::collections::BTreeSet;
use std::iter;
use std::ops::Range;

use super::full_names::{FullNames, folded_name};
use super::search::Found;
use super::{Id, OfRealm};

/// The character that follows `/`. Appended to a group's name, it gives the upper bound of its descendants' names.
const BEHIND: &[u8] = b"0";

impl FullNames {
    /// Returns the positions of a group's descendants at all levels.
    fn below(&self, name: &[u8]) -> Range<usize> {
        self.place(&[name, b"/"].concat())..self.place(&[name, BEHIND].concat())
    }

    /// Iterates over the positions of a group's direct children. `above` is the group's name followed by `/`, or empty
    /// for top-level groups.
    fn right_below(&self, above: &[u8]) -> impl Iterator<Item = usize> {
        let mut next = self.place(above);
        iter::from_fn(move || {
            loop {
                let (place, leaf) = (next, self.name(next)?.strip_prefix(above)?);
                let Some(slash) = leaf.iter().position(|byte| *byte == b'/') else {
                    next += 1;
                    return Some(place);
                };
                // Skip all deeper groups in one step.
                let (child, _) = leaf.split_at(slash);
                next = self.place(&[above, child, BEHIND].concat());
            }
        })
    }
}

impl OfRealm {
    /// Returns a group's direct children, or the top-level groups for `None`, sorted by name.
    #[must_use]
    pub fn groups_right_below(&self, above: Option<&Id>, places: Range<usize>) -> Found {
        let above = match above {
            Some(above) => folded_name(&self.groups, above).map(|name| name + "/"),
            None => Some(String::new()),
        };
        let Some(above) = above else { return Found::default() };
        self.page(self.groups.full_names().right_below(above.as_bytes()), &places)
    }

    /// Returns a group's descendants at all levels. Each group comes before its own descendants.
    #[must_use]
    pub fn groups_below(&self, above: &Id, places: Range<usize>) -> Found {
        let Some(name) = folded_name(&self.groups, above) else { return Found::default() };
        let all = self.groups.full_names().below(name.as_bytes());
        let page = all.clone().skip(places.start).take(places.len());
        Found { total: all.len(), ids: self.page(page, &(0..usize::MAX)).ids }
    }

    /// Searches like [`search_groups`](Self::search_groups), but only among these groups and their descendants.
    #[must_use]
    pub fn search_groups_among(&self, tops: &[Id], text: &str, places: Range<usize>) -> Found {
        let (names, mut among) = (self.groups.full_names(), BTreeSet::new());
        for name in tops.iter().filter_map(|top| folded_name(&self.groups, top)) {
            among.insert(names.place(name.as_bytes()));
            among.extend(names.below(name.as_bytes()));
        }
        let held = |text| self.search_groups(text, 0..usize::MAX).ids.into_iter().collect::<BTreeSet<Id>>();
        let held = (!text.is_empty()).then(|| held(text));
        let id = |place| names.slot(place).and_then(|slot| self.groups.id(slot));
        let found = among.into_iter().filter_map(id).filter(|id| held.as_ref().is_none_or(|held| held.contains(id)));
        let found: Vec<Id> = found.collect();
        Found { total: found.len(), ids: found.into_iter().skip(places.start).take(places.len()).collect() }
    }

    /// Counts the groups at these positions in the order of full names, and returns one page of them.
    fn page(&self, all: impl Iterator<Item = usize>, places: &Range<usize>) -> Found {
        let (names, mut found) = (self.groups.full_names(), Found::default());
        for place in all {
            if places.contains(&found.total) {
                found.ids.extend(names.slot(place).and_then(|slot| self.groups.id(slot)));
            }
            found.total += 1;
        }
        found
    }
}

//! Groups by their places in the tree. Those below a group follow each other in the order of full names.

use std::collections::BTreeSet;
use std::iter;
use std::ops::Range;

use super::full_names::{FullNames, folded_name};
use super::search::Found;
use super::{Id, OfRealm};

/// Ends the names that begin with a group's and a `/`: the character behind it.
const BEHIND: &[u8] = b"0";

impl FullNames {
    /// Where the groups below one lie, on all levels.
    fn below(&self, name: &[u8]) -> Range<usize> {
        self.place(&[name, b"/"].concat())..self.place(&[name, BEHIND].concat())
    }

    /// Where those right below one lie. `above`: its name and a `/`, or nothing for those at the top.
    fn right_below(&self, above: &[u8]) -> impl Iterator<Item = usize> {
        let mut next = self.place(above);
        iter::from_fn(move || {
            loop {
                let (place, leaf) = (next, self.name(next)?.strip_prefix(above)?);
                let Some(slash) = leaf.iter().position(|byte| *byte == b'/') else {
                    next += 1;
                    return Some(place);
                };
                // All that lies deeper is left out in one step.
                let (child, _) = leaf.split_at(slash);
                next = self.place(&[above, child, BEHIND].concat());
            }
        })
    }
}

impl OfRealm {
    /// The groups right below one, by name; `None`: those that have none above them.
    #[must_use]
    pub fn groups_right_below(&self, above: Option<&Id>, places: Range<usize>) -> Found {
        let above = match above {
            Some(above) => folded_name(&self.groups, above).map(|name| name + "/"),
            None => Some(String::new()),
        };
        let Some(above) = above else { return Found::default() };
        self.page(self.groups.full_names().right_below(above.as_bytes()), &places)
    }

    /// The groups below one, on all levels: each comes before those below it.
    #[must_use]
    pub fn groups_below(&self, above: &Id, places: Range<usize>) -> Found {
        let Some(name) = folded_name(&self.groups, above) else { return Found::default() };
        let all = self.groups.full_names().below(name.as_bytes());
        let page = all.clone().skip(places.start).take(places.len());
        Found { total: all.len(), ids: self.page(page, &(0..usize::MAX)).ids }
    }

    /// The same search as [`search_groups`](Self::search_groups), among these groups and all below them.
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

    /// Counts the groups at these places of the order of full names, and gives those of a page.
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

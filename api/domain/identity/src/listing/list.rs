//! The in-memory list of one realm's users or groups.

use std::iter;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

use super::fields::{ACTIVE, Field, Fields};
use super::full_names::FullNames;
use super::in_order::InOrder;
use super::ordered::{By, Key, Ordered};
use super::remembered::{Answer, Remembered};
use super::rows::{PieceRows, Rows};
use super::signature::Clues;
use super::slots::{PieceSet, Selection, Slot, parts};
use super::{Changes, Id};

/// The number of rows that a search must scan for its result to be cached. Scanning that many takes about 100 µs.
const WORTH_REMEMBERING: usize = 1000;

/// A filter over the rows of a list.
pub struct Question<'a> {
    clues: Clues,
    holds: &'a dyn Fn(Fields<'_>) -> bool,
}

impl<'a> Question<'a> {
    /// Creates a filter that matches the rows for which `holds` returns true.
    #[must_use]
    pub fn new(holds: &'a dyn Fn(Fields<'_>) -> bool) -> Self {
        Self { clues: Clues::default(), holds }
    }

    /// Adds the hint that every matching row contains `text`, in its folded form, in one of its fields. This speeds up
    /// the search if the text has at least three bytes.
    #[must_use]
    pub fn with_text(mut self, text: &[u8]) -> Self {
        self.clues.add_text(text);
        self
    }

    pub(super) fn with_word(mut self, field: Field, word: &[u8]) -> Self {
        self.clues.add_word(field, word);
        self
    }
}

/// An update of one row.
struct Change<'a> {
    id: Id,
    /// The row's slot; `None` if the row is new or already removed.
    slot: Option<Slot>,
    /// The new row; `None` if the row is removed.
    new: Option<&'a [u8]>,
}

/// The users or the groups of one realm at one revision. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct List {
    rows: Rows,
    by_id: Ordered,
    pub(super) orders: Vec<Ordered>,
    remembered: Arc<Remembered>,
    full_names: Arc<OnceLock<FullNames>>,
}

impl List {
    /// Returns the number of rows.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.rows.len()
    }

    /// Returns whether the list is empty.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the list sorted by ID.
    #[must_use]
    pub fn by_id(&self) -> InOrder<'_> {
        InOrder::all(&self.rows, &self.by_id)
    }

    /// Returns the list sorted by a field's first value, then by ID, with rows that have no value last. Returns `None`
    /// if this sort index is not built.
    #[must_use]
    pub fn ordered(&self, by: Field) -> Option<InOrder<'_>> {
        self.sorted(&[by])
    }

    /// Returns the list sorted by several fields, or `None` if this sort index is not built.
    pub(super) fn sorted(&self, by: &[Field]) -> Option<InOrder<'_>> {
        self.orders.iter().find(|order| order.by() == by).map(|order| InOrder::all(&self.rows, order))
    }

    pub(super) fn slot(&self, id: &Id) -> Option<Slot> {
        self.by_id.get(&self.rows, &Key::at(None, *id))
    }

    pub(super) fn slot_and_row(&self, id: &Id) -> Option<(Slot, Fields<'_>)> {
        let slot = self.slot(id)?;
        Some((slot, self.rows.get(slot)?.1))
    }

    pub(super) fn id(&self, slot: Slot) -> Option<Id> {
        self.rows.get(slot).map(|(id, _)| id)
    }

    /// Counts the suspended users. Returns `None` if the sort index for that is not built.
    #[must_use]
    pub fn suspended(&self) -> Option<usize> {
        Some(self.ordered(Field::Active)?.before(Some(ACTIVE), [0; 16], false))
    }

    /// Returns the row of a user or group.
    #[must_use]
    pub fn get(&self, id: &Id) -> Option<Fields<'_>> {
        self.slot_and_row(id).map(|(_, row)| row)
    }

    /// Returns the index of the groups' full names, which is built on first use.
    pub(super) fn full_names(&self) -> &FullNames {
        self.full_names.get_or_init(|| FullNames::of(self))
    }

    /// Iterates over the selected rows, or over all rows for `None`, in no particular order.
    pub fn rows(&self, selection: Option<&Selection>) -> impl Iterator<Item = (Id, Fields<'_>)> {
        let all = selection.is_none().then(|| self.all());
        let slots: Vec<Slot> = selection.or(all.as_ref()).into_iter().flat_map(Selection::iter).collect();
        slots.into_iter().filter_map(|slot| self.rows.get(slot))
    }

    /// Selects all rows.
    pub(super) fn all(&self) -> Selection {
        Selection { pieces: self.rows.pieces().map(PieceRows::taken).collect() }
    }

    /// Selects the rows that match a filter. The result of an expensive search is cached under `name`, so that
    /// repeating it scans only the rows that have changed since. Two filters need different names if their results can
    /// differ.
    #[must_use]
    pub fn select(&self, name: &[u8], question: &Question<'_>) -> Selection {
        self.select_few(name, question, usize::MAX).unwrap_or_default()
    }

    /// Selects the rows that match a filter, but stops and returns `None` once more than `most` are found.
    #[must_use]
    pub fn select_few(&self, name: &[u8], question: &Question<'_>, most: usize) -> Option<Selection> {
        let (known, clues) = (self.remembered.get(name), self.rows.choose(&question.clues));
        let mut pieces = self.rows.candidates(&clues);
        let (mut looked_at, mut count, mut done) = (0, 0, 0);
        for (piece, found) in self.rows.pieces().zip(&mut pieces) {
            if let Some(known) = known.as_ref().and_then(|known| known.of(done, piece)) {
                *found = known;
            } else {
                looked_at += found.len();
                piece.narrow(found, &clues);
                for at in found.iter() {
                    if !piece.row(at).is_some_and(question.holds) {
                        found.set(at, false);
                    }
                }
            }
            (count, done) = (count + found.len(), done + 1);
            if count > most {
                break;
            }
        }
        pieces.truncate(done);
        if looked_at >= WORTH_REMEMBERING {
            let versions = self.rows.pieces().take(done).map(|piece| piece.version).collect();
            self.remembered.put(name, Answer { versions, found: pieces.clone() });
        }
        (count <= most).then_some(Selection { pieces })
    }

    /// Finds the first `count` matching rows at these positions of a sort order, and stops there. With `backward`,
    /// finds the last ones, in reverse order.
    #[must_use]
    pub fn first(
        &self,
        question: &Question<'_>,
        order: &InOrder<'_>,
        places: Range<usize>,
        (count, backward): (usize, bool),
    ) -> Vec<Id> {
        let clues = self.rows.choose(&question.clues);
        let mut candidates: Vec<Option<PieceSet>> = vec![None; self.rows.pieces().len()];
        let found = |slot: Slot| {
            let (piece, at) = parts(slot);
            let rows = self.rows.piece(piece)?;
            let may_hold = candidates.get_mut(piece)?.get_or_insert_with(|| rows.candidates(&clues)).has(at);
            let (id, row) = self.rows.get(slot).filter(|_| may_hold)?;
            (question.holds)(row).then_some(id)
        };
        let slots = order.slots(places);
        if backward {
            slots.rev().filter_map(found).take(count).collect()
        } else {
            slots.filter_map(found).take(count).collect()
        }
    }

    /// Applies changes to the rows and to the sort indexes built so far.
    pub(super) fn change(&mut self, changes: &Changes, orders: &'static [By]) {
        self.full_names = Arc::default();
        // A realm that gets its first user late lacks the sort indexes that the other realms have by then.
        for by in orders.iter().skip(self.orders.len()) {
            self.orders.push(Ordered::new(by));
        }
        let changes = changes.iter().map(|(id, row)| Change { id: *id, slot: self.slot(id), new: row.as_deref() });
        let mut changes: Vec<Change<'_>> = changes.collect();
        // First remove the rows that change position from the sort indexes: an index reads its values from the rows,
        // which change below.
        let mut moved = Vec::with_capacity(self.orders.len() + 1);
        for order in iter::once(&mut self.by_id).chain(&mut self.orders) {
            let is_moved = |change: &Change<'_>| {
                let old = change.slot.and_then(|slot| self.rows.row(slot));
                order.is_moved(old, change.new.map(Fields))
            };
            let those: Vec<bool> = changes.iter().map(is_moved).collect();
            for slot in changes.iter().zip(&those).filter(|(_, moved)| **moved).filter_map(|(change, _)| change.slot) {
                order.remove(&self.rows, slot);
            }
            moved.push(those);
        }
        for Change { id, slot, new } in &mut changes {
            match (*slot, *new) {
                (Some(old), Some(row)) => self.rows.replace(old, *id, row),
                (None, Some(row)) => *slot = Some(self.rows.insert(*id, row)),
                (Some(old), None) => {
                    self.rows.remove(old);
                    *slot = None;
                }
                (None, None) => {}
            }
        }
        for (order, those) in iter::once(&mut self.by_id).chain(&mut self.orders).zip(moved) {
            for slot in changes.iter().zip(those).filter(|(_, moved)| *moved).filter_map(|(change, _)| change.slot) {
                order.insert(&self.rows, slot);
            }
        }
    }

    /// Builds one more sort index.
    pub(super) fn order(&mut self, by: By) {
        self.orders.push(Ordered::of(by, &self.rows, &self.by_id));
    }
}

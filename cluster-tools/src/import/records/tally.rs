//! Totals of an import.

use serde_json::{Map, Value, json};

use super::line::{BadLine, Kind};

/// The outcome of importing one record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Made {
    /// The object was created.
    Now,
    /// The object already existed.
    Before,
    /// The record belongs to an erased user and is skipped silently, because the user's own line is already reported.
    Erased,
}

/// A record that was not imported, with the reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Trouble {
    /// The record's line number.
    pub(crate) line: usize,
    /// The record's kind, or `None` if the line is not a valid record.
    pub(crate) kind: Option<Kind>,
    /// The error message, usually from the node.
    pub(crate) why: String,
}

impl From<BadLine> for Trouble {
    fn from(bad: BadLine) -> Self {
        Self { line: bad.number, kind: None, why: bad.why }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Count {
    created: usize,
    existed: usize,
}

/// The counts and errors of an import.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Tally {
    counts: [Count; Kind::ALL.len()],
    pub(crate) troubles: Vec<Trouble>,
}

impl Tally {
    /// Creates totals that contain only the errors of the invalid lines.
    pub(crate) fn new(bad: Vec<BadLine>) -> Self {
        Self { troubles: bad.into_iter().map(Trouble::from).collect(), ..Self::default() }
    }

    pub(super) fn add(&mut self, line: usize, kind: Kind, outcome: Result<Made, String>) {
        let count = self.counts.get_mut(kind as usize);
        match (outcome, count) {
            (Ok(Made::Now), Some(count)) => count.created += 1,
            (Ok(Made::Before), Some(count)) => count.existed += 1,
            (Ok(Made::Erased), _) | (Ok(_), None) => {}
            (Err(why), _) => self.troubles.push(Trouble { line, kind: Some(kind), why }),
        }
    }

    /// Returns how many records of a kind were created, and how many already existed.
    pub(crate) fn of(&self, kind: Kind) -> (usize, usize) {
        self.counts.get(kind as usize).map_or((0, 0), |count| (count.created, count.existed))
    }

    /// Converts the totals to JSON.
    pub(crate) fn to_json(&self) -> Value {
        let kinds = Kind::ALL.into_iter().map(|kind| {
            let (created, existed) = self.of(kind);
            (kind.name().to_owned(), json!({ "created": created, "existed": existed }))
        });
        let trouble = |trouble: &Trouble| {
            let kind = trouble.kind.map(Kind::name);
            json!({ "line": trouble.line, "kind": kind, "why": trouble.why })
        };
        let errors: Vec<Value> = self.troubles.iter().map(trouble).collect();
        let mut all: Map<String, Value> = kinds.collect();
        all.insert("errors".to_owned(), errors.into());
        Value::Object(all)
    }
}

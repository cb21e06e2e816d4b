//! Totals of an import.

use serde_json::{Map, Value, json};

use super::record_line::{InvalidLine, RecordKind};

/// The outcome of importing one record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RecordOutcome {
    /// The object was created.
    Created,
    /// The object already existed.
    AlreadyExisted,
    /// The record belongs to an erased user and is skipped silently, because the user's own line is already reported.
    UserErased,
}

/// A record that was not imported, with the reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RecordError {
    /// The record's line number.
    pub(crate) line: usize,
    /// The record's kind, or `None` if the line is not a valid record.
    pub(crate) kind: Option<RecordKind>,
    /// The error message, usually from the node.
    pub(crate) reason: String,
}

impl From<InvalidLine> for RecordError {
    fn from(invalid: InvalidLine) -> Self {
        Self { line: invalid.number, kind: None, reason: invalid.reason }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct KindTotals {
    created: usize,
    existed: usize,
}

/// The counts and errors of an import.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ImportTotals {
    counts: [KindTotals; RecordKind::ALL.len()],
    pub(crate) errors: Vec<RecordError>,
}

impl ImportTotals {
    /// Creates totals that contain only the errors of the invalid lines.
    pub(crate) fn new(invalid: Vec<InvalidLine>) -> Self {
        Self { errors: invalid.into_iter().map(RecordError::from).collect(), ..Self::default() }
    }

    pub(super) fn record(&mut self, line: usize, kind: RecordKind, outcome: Result<RecordOutcome, String>) {
        let count = self.counts.get_mut(kind as usize);
        match (outcome, count) {
            (Ok(RecordOutcome::Created), Some(count)) => count.created += 1,
            (Ok(RecordOutcome::AlreadyExisted), Some(count)) => count.existed += 1,
            (Ok(RecordOutcome::UserErased), _) | (Ok(_), None) => {}
            (Err(reason), _) => self.errors.push(RecordError { line, kind: Some(kind), reason }),
        }
    }

    /// Returns how many records of a kind were created, and how many already existed.
    pub(crate) fn counts_for(&self, kind: RecordKind) -> (usize, usize) {
        self.counts.get(kind as usize).map_or((0, 0), |count| (count.created, count.existed))
    }

    /// Converts the totals to JSON.
    pub(crate) fn to_json(&self) -> Value {
        let kinds = RecordKind::ALL.into_iter().map(|kind| {
            let (created, existed) = self.counts_for(kind);
            (kind.name().to_owned(), json!({ "created": created, "existed": existed }))
        });
        let record_error = |record_error: &RecordError| {
            let kind = record_error.kind.map(RecordKind::name);
            json!({ "line": record_error.line, "kind": kind, "why": record_error.reason })
        };
        let errors: Vec<Value> = self.errors.iter().map(record_error).collect();
        let mut fields: Map<String, Value> = kinds.collect();
        fields.insert("errors".to_owned(), errors.into());
        Value::Object(fields)
    }
}

//! Estimates the memory that the parts of a cached result own, beyond their own size.

use raft_store_core::{StoredRecord, Table};
use serde_json::{Map, Value};

/// The allocator's overhead per allocation.
const ALLOCATION_OVERHEAD: usize = 16;
/// How many times larger a decoded record is than its encoding: each string adds a pointer, a length and a capacity.
const DECODED_RECORD_FACTOR: usize = 4;

/// Estimates the memory of a list of strings.
pub fn of_strings<'a>(strings: impl IntoIterator<Item = &'a str>) -> usize {
    strings.into_iter().map(|text| size_of::<String>() + ALLOCATION_OVERHEAD + text.len()).sum()
}

/// Estimates the memory of a decoded record.
#[must_use]
pub fn of_record<T: Table<Row: prost::Message>>(record: &StoredRecord<T>) -> usize {
    size_of_val(record) + of_message(&record.row)
}

/// Estimates the memory that a decoded message owns.
#[must_use]
pub fn of_message(message: &impl prost::Message) -> usize {
    DECODED_RECORD_FACTOR * message.encoded_len()
}

/// Estimates the memory of a JSON object.
#[must_use]
pub fn of_object(members: &Map<String, Value>) -> usize {
    of_strings(members.keys().map(String::as_str)) + members.values().map(of_json).sum::<usize>()
}

/// Estimates the memory of a JSON value.
#[must_use]
pub fn of_json(value: &Value) -> usize {
    let owned = match value {
        Value::String(text) => ALLOCATION_OVERHEAD + text.len(),
        Value::Array(items) => items.iter().map(of_json).sum(),
        Value::Object(members) => of_object(members),
        Value::Null | Value::Bool(_) | Value::Number(_) => 0,
    };
    size_of::<Value>() + owned
}

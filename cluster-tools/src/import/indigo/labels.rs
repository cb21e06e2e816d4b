//! Maps labels and attributes to the form that the admin API accepts.

use serde_json::{Value, json};

use super::super::dump::{DumpRow, RowIndex};

/// Maps the labels of a user, group or registration request. INDIGO IAM distinguishes a missing prefix from an empty
/// one; Woad does not.
pub(super) fn map_labels(index: &RowIndex<'_>, owner: &str) -> Value {
    let to_label =
        |row: &DumpRow<'_>| json!({ "prefix": row.text("prefix"), "name": row.text("name"), "value": row.text("val") });
    index.find_all(owner).iter().map(to_label).collect()
}

pub(super) fn map_attributes(index: &RowIndex<'_>, owner: &str) -> Value {
    index.find_all(owner).iter().map(|row| json!({ "name": row.text("name"), "value": row.text("val") })).collect()
}

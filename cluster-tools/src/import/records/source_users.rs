//! Users who belonged to an identity source in the realm that was exported. An export has neither the source nor the
//! user's ID there, so they are imported as local users.

use std::collections::BTreeMap;

use serde_json::Value;

use super::record_line::{RecordKind, RecordLine};
use crate::units::pluralise;

/// Removes the fields that tie users to an identity source, and suspends the users whom their source no longer listed.
/// Returns a warning for each source.
pub(crate) fn detach_from_sources(lines: &mut [RecordLine]) -> Vec<String> {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for line in lines.iter_mut().filter(|line| line.kind == RecordKind::User) {
        let mut record = line.record();
        let Some(Value::String(source)) = record.shift_remove("identity_manager") else { continue };
        record.shift_remove("managed_fields");
        if record.shift_remove("missing_at_source").is_some_and(|is_missing| is_missing != false) {
            record.insert("active".to_owned(), false.into());
        }
        *line = RecordLine::new(line.number, line.kind, record);
        *counts.entry(source).or_default() += 1;
    }
    let to_warning = |(source, count)| {
        format!(
            "the identity source {source:?} managed {} in this file; an import creates local users, whom no source \
             updates or suspends",
            pluralise(count, "user")
        )
    };
    counts.into_iter().map(to_warning).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::read_json_lines;
    use super::*;

    #[test]
    fn user_who_is_missing_at_the_source_stays_blocked() {
        let text = r#"{"kind":"user","user_name":"kai","identity_manager":"hr","missing_at_source":true}"#;
        let (mut lines, _) = read_json_lines(text.as_bytes()).unwrap();
        assert!(detach_from_sources(&mut lines).concat().contains("\"hr\" managed 1 user"));
        assert_eq!(Value::Object(lines[0].record()), json!({ "user_name": "kai", "active": false }));
    }
}

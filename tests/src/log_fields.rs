//! Checks that each log field has the same type in all lines. Log stores infer the type from the day's first line with
//! that field, and drop every line in which it has a different type.
//!
//! Each node's lines are compared with those of all earlier tests of the same program, including tests of earlier runs.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::fs::File;
use std::io::{Read as _, Seek as _, Write as _};
use std::os::unix::fs::MetadataExt as _;

use anyhow::{Result, bail};
use rustix::fs::{FlockOperation, flock};
use serde::de::{DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Serialize};

use crate::external_program::create_artifacts_dir;
use crate::program::find_program;

/// Log targets that produce thousands of lines, each from a single call site.
const HIGH_VOLUME_TARGETS: [&str; 2] = ["\"target\":\"woad::access\"", "\"target\":\"woad::issued\""];
/// The number of lines of high-volume targets that are checked.
const HIGH_VOLUME_SAMPLE_LINES: usize = 200;

/// The log fields that tests have observed for one build of the program.
#[derive(Default, Serialize, Deserialize)]
struct LogSchema {
    program: String,
    fields: BTreeMap<String, ObservedField>,
}

/// A field's type, and the first line that had it.
#[derive(Serialize, Deserialize)]
struct ObservedField {
    kind: String,
    line: String,
}

/// A visitor that records the type of a JSON value and of all values nested in it.
struct TypeCollector<'a> {
    path: String,
    field_types: &'a mut Vec<(String, &'static str)>,
}

impl TypeCollector<'_> {
    fn record(self, kind: &'static str) {
        self.field_types.push((self.path, kind));
    }
}

impl<'de> DeserializeSeed<'de> for TypeCollector<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, value: D) -> Result<(), D::Error> {
        value.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for TypeCollector<'_> {
    type Value = ();

    fn expecting(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("JSON")
    }

    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }

    fn visit_bool<E>(self, _: bool) -> Result<(), E> {
        self.record("true or false");
        Ok(())
    }

    fn visit_i64<E>(self, _: i64) -> Result<(), E> {
        self.record("a number");
        Ok(())
    }

    fn visit_u64<E>(self, _: u64) -> Result<(), E> {
        self.record("a number");
        Ok(())
    }

    fn visit_f64<E>(self, _: f64) -> Result<(), E> {
        self.record("a number");
        Ok(())
    }

    fn visit_str<E>(self, _: &str) -> Result<(), E> {
        self.record("text");
        Ok(())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<(), A::Error> {
        let path = format!("{}[]", self.path);
        while list.next_element_seed(TypeCollector { path: path.clone(), field_types: self.field_types })?.is_some() {}
        self.record("a list");
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut object: A) -> Result<(), A::Error> {
        let mut names = BTreeSet::new();
        while let Some(name) = object.next_key::<String>()? {
            let path = format!("{}.{name}", self.path);
            if !names.insert(name) {
                self.field_types.push((path.clone(), "twice in a line"));
            }
            object.next_value_seed(TypeCollector { path, field_types: self.field_types })?;
        }
        self.record("an object");
        Ok(())
    }
}

impl LogSchema {
    /// Adds the fields of these lines.
    fn add_lines<'a>(&mut self, lines: impl Iterator<Item = &'a str>) -> Result<()> {
        let mut found = Vec::new();
        for line in lines {
            let collector = TypeCollector { path: String::new(), field_types: &mut found };
            // The last line of a killed node may be truncated.
            let parsed = collector.deserialize(&mut serde_json::Deserializer::from_str(line));
            for (path, kind) in found.drain(..).filter(|_| parsed.is_ok()) {
                match self.fields.entry(path) {
                    Entry::Vacant(new) => {
                        new.insert(ObservedField { kind: kind.to_owned(), line: line.to_owned() });
                    }
                    Entry::Occupied(existing) if existing.get().kind == kind => {}
                    Entry::Occupied(existing) => {
                        let path = existing.key();
                        let ObservedField { kind: before, line: other } = existing.get();
                        bail!(
                            "the log's field {path} is {kind} here, and {before} there; give one of them another name\n\
                             {line}\n{other}"
                        );
                    }
                }
            }
        }
        Ok(())
    }
}

/// Checks the field types in a node's log.
///
/// # Errors
/// When a field has different types in two lines. The error includes both lines.
pub(crate) fn assert_consistent_types(log: &str) -> Result<()> {
    let program_id =
        find_program("woad")?.metadata().map(|metadata| format!("{} {}", metadata.ino(), metadata.ctime()))?;
    let path = create_artifacts_dir("log")?.join("fields.json");
    let mut file = File::options().create(true).truncate(false).read(true).write(true).open(path)?;
    flock(&file, FlockOperation::LockExclusive)?;
    let mut text = String::new();
    file.read_to_string(&mut text)?;
    let mut recorded: LogSchema = serde_json::from_str(&text).unwrap_or_default();
    if recorded.program != program_id {
        recorded = LogSchema { program: program_id, ..LogSchema::default() };
    }
    let before = recorded.fields.len();
    let mut high_volume_lines = 0;
    recorded.add_lines(log.lines().filter(|line| {
        let is_high_volume = HIGH_VOLUME_TARGETS.iter().any(|target| line.contains(target));
        high_volume_lines += usize::from(is_high_volume);
        line.starts_with('{') && (!is_high_volume || high_volume_lines <= HIGH_VOLUME_SAMPLE_LINES)
    }))?;
    if recorded.fields.len() > before {
        file.set_len(0)?;
        file.rewind()?;
        file.write_all(&serde_json::to_vec(&recorded)?)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn field_with_two_types_is_detected() {
        let check =
            |lines: &[&str]| LogSchema::default().add_lines(lines.iter().copied()).map_err(|error| error.to_string());
        let consistent =
            [r#"{"a":1,"b":{"a":"x"},"c":null,"d":[]}"#, r#"{"a":-2.5,"c":[1],"d":["x"]}"#, r#"{"a":"x","b"#];
        assert_eq!(check(&consistent), Ok(()));
        for (lines, message) in [
            ([r#"{"a":1}"#, r#"{"a":"1"}"#], "field .a is text here, and a number there"),
            ([r#"{"a":{"b":[1]}}"#, r#"{"a":{"b":[true]}}"#], "field .a.b[] is true or false here, and a number"),
            ([r#"{"a":"x"}"#, r#"{"a":["x"]}"#], "field .a is a list here, and text there"),
            (["{}", r#"{"level":"INFO","level":"debug"}"#], "field .level is twice in a line here"),
        ] {
            let check_error = check(&lines).unwrap_err();
            assert!(check_error.contains(message), "{check_error}");
        }
    }
}

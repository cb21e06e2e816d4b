//! Reads records from JSON lines.

use std::io::{self, BufRead, BufReader, Read};

use serde_json::{Map, Value};
use woad_text_file::BYTE_ORDER_MARK;

use super::strict_json::StrictJson;

/// Maximum line length in bytes. The node accepts no larger request.
const MAX_LINE_BYTES: u64 = 1024 * 1024;

/// The message for a file that is rejected as a whole.
const NO_RECORDS_MESSAGE: &str = "contains no records. Expected one JSON object per line, each with its kind \
    (docs/administer/users.md, \"Bulk import and export\"); convert indented JSON with `jq -c .`, and an array with `jq -c '.[]'`";

/// The kind of a record. Kinds are imported in this order, since each depends on those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum RecordKind {
    Group,
    User,
    Membership,
    Manager,
}

impl RecordKind {
    pub(crate) const ALL: [Self; 4] = [Self::Group, Self::User, Self::Membership, Self::Manager];

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Group => "group",
            Self::User => "user",
            Self::Membership => "membership",
            Self::Manager => "manager",
        }
    }

    /// Returns the plural name for progress output.
    pub(crate) const fn plural(self) -> &'static str {
        match self {
            Self::Group => "groups",
            Self::User => "users",
            Self::Membership => "memberships",
            Self::Manager => "managers",
        }
    }

    fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.name() == name)
    }
}

/// A record with its line number. Stored as JSON text, which takes a tenth of the memory. Does not implement `Debug`,
/// because it may hold a password.
pub(crate) struct RecordLine {
    pub(crate) number: usize,
    pub(crate) kind: RecordKind,
    /// The record as JSON text, without its `kind` field.
    json: Box<str>,
}

impl RecordLine {
    /// Creates a line from a record that has no `kind` field.
    pub(crate) fn new(number: usize, kind: RecordKind, record: Map<String, Value>) -> Self {
        Self { number, kind, json: Value::Object(record).to_string().into() }
    }

    /// Parses the record's fields.
    pub(crate) fn record(&self) -> Map<String, Value> {
        // The text was serialized from an object, so parsing cannot fail.
        serde_json::from_str(&self.json).unwrap_or_default()
    }

    /// Returns a string field of the record, or an empty string if it is missing.
    pub(crate) fn string_field(&self, name: &str) -> String {
        self.record().get(name).and_then(Value::as_str).unwrap_or_default().to_owned()
    }
}

/// A line that is not a valid record. The reason never quotes the line, because it may hold a password.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct InvalidLine {
    pub(crate) number: usize,
    pub(crate) reason: String,
}

/// Reads all lines. Empty lines are skipped, but count towards the line numbers.
///
/// # Errors
/// When the file cannot be read, or is in another format. One error for the file is more helpful than one per line.
pub(crate) fn read_json_lines(reader: impl Read) -> io::Result<(Vec<RecordLine>, Vec<InvalidLine>)> {
    let mut reader = BufReader::new(reader);
    let mut lines = Vec::new();
    let mut invalid = Vec::new();
    // Whether no line has been a JSON object so far.
    let mut no_object_yet = true;
    for number in 1.. {
        let mut bytes = Vec::new();
        if (&mut reader).take(MAX_LINE_BYTES + 1).read_until(b'\n', &mut bytes)? == 0 {
            break;
        }
        let has_newline = bytes.last() == Some(&b'\n');
        if !has_newline && bytes.len() as u64 > MAX_LINE_BYTES {
            invalid.push(InvalidLine { number, reason: format!("longer than {MAX_LINE_BYTES} bytes") });
            skip_line(&mut reader)?;
            continue;
        }
        // Concatenated files have a byte order mark at the start of each part.
        let bytes = bytes.strip_prefix(BYTE_ORDER_MARK).unwrap_or(&bytes).trim_ascii();
        if bytes.is_empty() {
            continue;
        }
        if no_object_yet && bytes.starts_with(b"[") {
            return Err(io::Error::new(io::ErrorKind::InvalidData, NO_RECORDS_MESSAGE));
        }
        match parse_object(bytes) {
            Ok(record) => {
                no_object_yet = false;
                match take_kind(record) {
                    Ok((kind, record)) => lines.push(RecordLine::new(number, kind, record)),
                    Err(reason) => invalid.push(InvalidLine { number, reason }),
                }
            }
            Err(reason) => invalid.push(InvalidLine { number, reason }),
        }
    }
    if no_object_yet && invalid.len() > 1 {
        return Err(io::Error::new(io::ErrorKind::InvalidData, NO_RECORDS_MESSAGE));
    }
    Ok((lines, invalid))
}

fn skip_line(reader: &mut impl BufRead) -> io::Result<()> {
    loop {
        let (used, is_complete) = {
            let buffer = reader.fill_buf()?;
            match buffer.iter().position(|byte| *byte == b'\n') {
                Some(end) => (end + 1, true),
                None => (buffer.len(), buffer.is_empty()),
            }
        };
        reader.consume(used);
        if is_complete {
            return Ok(());
        }
    }
}

fn parse_object(bytes: &[u8]) -> Result<Map<String, Value>, String> {
    let text = woad_text_file::decode_utf8(bytes).map_err(|_| "is not UTF-8; save the file as UTF-8".to_owned())?;
    let parsed = serde_json::from_str::<StrictJson>(text);
    let parsed =
        parsed.map_err(|error| format!("{} (column {})", StrictJson::describe_error(&error), error.column()))?;
    if let StrictJson(Value::Object(record)) = parsed { Ok(record) } else { Err("not a JSON object".to_owned()) }
}

fn take_kind(mut record: Map<String, Value>) -> Result<(RecordKind, Map<String, Value>), String> {
    let kind = record.shift_remove("kind");
    let kind = kind.as_ref().and_then(Value::as_str).and_then(RecordKind::from_name);
    let names = RecordKind::ALL.map(RecordKind::name).join(", ");
    Ok((kind.ok_or_else(|| format!("its kind must be one of {names}"))?, record))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_numbered_as_in_an_editor() {
        let text = "{\"kind\":\"user\",\"user_name\":\"a\"}\r\n\n  \n{\"kind\":\"group\",\"full_name\":\"g\"}";
        let (lines, invalid) = read_json_lines(text.as_bytes()).unwrap();
        assert_eq!(invalid, []);
        let parsed: Vec<_> =
            lines.iter().map(|line| (line.number, line.kind, line.string_field("user_name"))).collect();
        assert_eq!(parsed, [(1, RecordKind::User, "a".to_owned()), (4, RecordKind::Group, String::new())]);
    }

    #[test]
    fn files_with_a_byte_order_mark_can_be_concatenated() {
        let line = "\u{feff}{\"kind\":\"user\"}\r\n";
        let (lines, invalid) = read_json_lines(line.repeat(2).as_bytes()).unwrap();
        assert_eq!((lines.len(), invalid), (2, Vec::new()));
    }

    #[test]
    fn file_in_another_format_is_rejected_with_one_error() {
        for text in [
            "[{\"kind\":\"user\"},\n{\"kind\":\"user\"}]",
            "[\n  {\"kind\":\"user\"},\n  {\"kind\":\"user\"}\n]\n",
            "{\n  \"kind\": \"user\"\n}\n",
            "kind,user_name\nuser,a\n",
        ] {
            let error = read_json_lines(text.as_bytes()).map(|_| ()).unwrap_err().to_string();
            assert!(error.starts_with("contains no records. Expected one JSON object per line"), "{text}: {error}");
        }
    }

    #[test]
    fn line_in_another_encoding_is_reported_as_not_utf8() {
        let (lines, invalid) =
            read_json_lines(&b"{\"kind\":\"user\"}\n{\"kind\":\"user\",\"user_name\":\"Zo\xeb\"}\n"[..]).unwrap();
        let reason = "is not UTF-8; save the file as UTF-8".to_owned();
        assert_eq!((lines.len(), invalid), (1, vec![InvalidLine { number: 2, reason }]));
    }

    #[test]
    fn longest_line_is_accepted_and_a_longer_one_affects_no_other_line() {
        let max_bytes = usize::try_from(MAX_LINE_BYTES).unwrap();
        let line_of_length = |length: usize| {
            let before = r#"{"kind":"user","x":""#;
            let after = r#""}"#;
            format!("{before}{}{after}", "x".repeat(length - before.len() - after.len()))
        };
        for (length, is_accepted) in
            [(max_bytes - 1, true), (max_bytes, true), (max_bytes + 1, false), (max_bytes * 10, false)]
        {
            let text = format!("{}\n{{\"kind\":\"user\"}}\n", line_of_length(length));
            let (lines, invalid) = read_json_lines(text.as_bytes()).unwrap();
            let numbers: Vec<_> = lines.iter().map(|line| line.number).collect();
            assert_eq!(numbers, if is_accepted { vec![1, 2] } else { vec![2] }, "{length}: {invalid:?}");
            assert_eq!(invalid.len(), usize::from(!is_accepted));
        }
    }

    #[test]
    fn duplicate_keys_are_rejected() {
        for text in [
            r#"{"kind":"user","user_name":"a","user_name":"b"}"#,
            r#"{"kind":"user","kind":"group"}"#,
            r#"{"kind":"user","name":{"given":"a","given":"b"}}"#,
            r#"{"kind":"user","emails":[{"value":"a","value":"b"}]}"#,
        ] {
            let (lines, invalid) = read_json_lines(text.as_bytes()).unwrap();
            assert!(
                lines.is_empty() && invalid[0].reason.starts_with("an object has a duplicate key (column"),
                "{invalid:?}"
            );
        }
        let (lines, _) = read_json_lines(r#"{"kind":"user","x":[null,true,-1,1,1.5,"\u0041",{}]}"#.as_bytes()).unwrap();
        assert_eq!(Value::Object(lines[0].record()).to_string(), r#"{"x":[null,true,-1,1,1.5,"A",{}]}"#);
    }

    #[test]
    fn invalid_line_is_reported_by_number_and_not_quoted() {
        let long = format!("{{\"kind\":\"user\",\"x\":\"{}\"}}", "s3cret".repeat(200_000));
        for invalid in
            ["s3cret", "[\"s3cret\"]", "{\"password\":\"s3cret\"", "{\"kind\":\"s3cret\"}", "{}", "{\"kind\":1}", &long]
        {
            let text = format!("{{\"kind\":\"user\"}}\n{invalid}\n{{\"kind\":\"user\"}}\n");
            let (lines, invalid) = read_json_lines(text.as_bytes()).unwrap();
            assert_eq!(lines.iter().map(|line| line.number).collect::<Vec<_>>(), [1, 3], "{text:.80}");
            assert_eq!(invalid.len(), 1);
            assert!(invalid[0].number == 2 && !invalid[0].reason.contains("s3cret"), "{invalid:?}");
        }
    }
}

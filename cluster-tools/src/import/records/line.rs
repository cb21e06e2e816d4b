//! Reads records from JSON lines.

use std::io::{self, BufRead, BufReader, Read};

use serde_json::{Map, Value};
use woad_text_file::BYTE_ORDER_MARK;

use super::strict::Strict;

/// Maximum line length in bytes. The node accepts no larger request.
const MAX_LINE: u64 = 1024 * 1024;

/// The message for a file that is rejected as a whole.
const NO_RECORDS: &str = "contains no records. Expected one JSON object per line, each with its kind \
    (docs/people.md, \"Many at once\"); convert indented JSON with `jq -c .`, and an array with `jq -c '.[]'`";

/// The kind of a record. Kinds are imported in this order, since each depends on those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    Group,
    User,
    Membership,
    Manager,
}

impl Kind {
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
            Self::User => "people",
            Self::Membership => "memberships",
            Self::Manager => "managers",
        }
    }

    fn by_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.name() == name)
    }
}

/// A record with its line number. Stored as JSON text, which takes a tenth of the memory. Does not implement `Debug`,
/// because it may hold a password.
pub(crate) struct Line {
    pub(crate) number: usize,
    pub(crate) kind: Kind,
    /// The record as JSON text, without its `kind` field.
    text: Box<str>,
}

impl Line {
    /// Creates a line from a record that has no `kind` field.
    pub(crate) fn new(number: usize, kind: Kind, record: Map<String, Value>) -> Self {
        Self { number, kind, text: Value::Object(record).to_string().into() }
    }

    /// Parses the record's fields.
    pub(crate) fn record(&self) -> Map<String, Value> {
        // The text was serialized from an object, so parsing cannot fail.
        serde_json::from_str(&self.text).unwrap_or_default()
    }

    /// Returns a string field of the record, or an empty string if it is missing.
    pub(crate) fn text(&self, name: &str) -> String {
        self.record().get(name).and_then(Value::as_str).unwrap_or_default().to_owned()
    }
}

/// A line that is not a valid record. The reason never quotes the line, because it may hold a password.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct BadLine {
    pub(crate) number: usize,
    pub(crate) why: String,
}

/// Reads all lines. Empty lines are skipped, but count towards the line numbers.
///
/// # Errors
/// When the file can't be read, or is in another format. One error for the file is more helpful than one for each line.
pub(crate) fn read(from: impl Read) -> io::Result<(Vec<Line>, Vec<BadLine>)> {
    let mut from = BufReader::new(from);
    let (mut lines, mut bad) = (Vec::new(), Vec::new());
    // Whether no line has been a JSON object so far.
    let mut formless = true;
    for number in 1.. {
        let mut bytes = Vec::new();
        if (&mut from).take(MAX_LINE + 1).read_until(b'\n', &mut bytes)? == 0 {
            break;
        }
        let ended = bytes.last() == Some(&b'\n');
        if !ended && bytes.len() as u64 > MAX_LINE {
            bad.push(BadLine { number, why: format!("longer than {MAX_LINE} bytes") });
            skip_line(&mut from)?;
            continue;
        }
        // Concatenated files have a byte order mark at the start of each part.
        let bytes = bytes.strip_prefix(BYTE_ORDER_MARK).unwrap_or(&bytes).trim_ascii();
        if bytes.is_empty() {
            continue;
        }
        if formless && bytes.starts_with(b"[") {
            return Err(io::Error::new(io::ErrorKind::InvalidData, NO_RECORDS));
        }
        match object(bytes) {
            Ok(record) => {
                formless = false;
                match kind_of(record) {
                    Ok((kind, record)) => lines.push(Line::new(number, kind, record)),
                    Err(why) => bad.push(BadLine { number, why }),
                }
            }
            Err(why) => bad.push(BadLine { number, why }),
        }
    }
    if formless && bad.len() > 1 {
        return Err(io::Error::new(io::ErrorKind::InvalidData, NO_RECORDS));
    }
    Ok((lines, bad))
}

fn skip_line(from: &mut impl BufRead) -> io::Result<()> {
    loop {
        let (used, done) = {
            let buffer = from.fill_buf()?;
            match buffer.iter().position(|byte| *byte == b'\n') {
                Some(end) => (end + 1, true),
                None => (buffer.len(), buffer.is_empty()),
            }
        };
        from.consume(used);
        if done {
            return Ok(());
        }
    }
}

fn object(bytes: &[u8]) -> Result<Map<String, Value>, String> {
    let text = woad_text_file::text(bytes).map_err(|_| "is not UTF-8; save the file as UTF-8".to_owned())?;
    let parsed = serde_json::from_str::<Strict>(text);
    let parsed = parsed.map_err(|error| format!("{} (column {})", Strict::why(&error), error.column()))?;
    if let Strict(Value::Object(record)) = parsed { Ok(record) } else { Err("not a JSON object".to_owned()) }
}

fn kind_of(mut record: Map<String, Value>) -> Result<(Kind, Map<String, Value>), String> {
    let kind = record.shift_remove("kind");
    let kind = kind.as_ref().and_then(Value::as_str).and_then(Kind::by_name);
    let names = Kind::ALL.map(Kind::name).join(", ");
    Ok((kind.ok_or_else(|| format!("its kind must be one of {names}"))?, record))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_numbered_as_an_editor_does() {
        let text = "{\"kind\":\"user\",\"user_name\":\"a\"}\r\n\n  \n{\"kind\":\"group\",\"full_name\":\"g\"}";
        let (lines, bad) = read(text.as_bytes()).unwrap();
        assert_eq!(bad, []);
        let seen: Vec<_> = lines.iter().map(|line| (line.number, line.kind, line.text("user_name"))).collect();
        assert_eq!(seen, [(1, Kind::User, "a".to_owned()), (4, Kind::Group, String::new())]);
    }

    #[test]
    fn files_with_a_byte_order_mark_may_be_put_together() {
        let line = "\u{feff}{\"kind\":\"user\"}\r\n";
        let (lines, bad) = read(line.repeat(2).as_bytes()).unwrap();
        assert_eq!((lines.len(), bad), (2, Vec::new()));
    }

    #[test]
    fn a_file_of_another_form_is_refused_once() {
        for text in [
            "[{\"kind\":\"user\"},\n{\"kind\":\"user\"}]",
            "[\n  {\"kind\":\"user\"},\n  {\"kind\":\"user\"}\n]\n",
            "{\n  \"kind\": \"user\"\n}\n",
            "kind,user_name\nuser,a\n",
        ] {
            let error = read(text.as_bytes()).map(|_| ()).unwrap_err().to_string();
            assert!(error.starts_with("holds no records. One a line is wanted"), "{text}: {error}");
        }
    }

    #[test]
    fn a_line_in_another_encoding_says_so() {
        let (lines, bad) = read(&b"{\"kind\":\"user\"}\n{\"kind\":\"user\",\"user_name\":\"Zo\xeb\"}\n"[..]).unwrap();
        let why = "is not UTF-8; save the file as UTF-8".to_owned();
        assert_eq!((lines.len(), bad), (1, vec![BadLine { number: 2, why }]));
    }

    #[test]
    fn the_longest_line_is_taken_and_a_longer_one_takes_no_other_with_it() {
        let most = usize::try_from(MAX_LINE).unwrap();
        let of = |length: usize| {
            let (before, after) = (r#"{"kind":"user","x":""#, r#""}"#);
            format!("{before}{}{after}", "x".repeat(length - before.len() - after.len()))
        };
        for (length, taken) in [(most - 1, true), (most, true), (most + 1, false), (most * 10, false)] {
            let text = format!("{}\n{{\"kind\":\"user\"}}\n", of(length));
            let (lines, bad) = read(text.as_bytes()).unwrap();
            let numbers: Vec<_> = lines.iter().map(|line| line.number).collect();
            assert_eq!(numbers, if taken { vec![1, 2] } else { vec![2] }, "{length}: {bad:?}");
            assert_eq!(bad.len(), usize::from(!taken));
        }
    }

    #[test]
    fn what_is_named_twice_is_refused() {
        for text in [
            r#"{"kind":"user","user_name":"a","user_name":"b"}"#,
            r#"{"kind":"user","kind":"group"}"#,
            r#"{"kind":"user","name":{"given":"a","given":"b"}}"#,
            r#"{"kind":"user","emails":[{"value":"a","value":"b"}]}"#,
        ] {
            let (lines, bad) = read(text.as_bytes()).unwrap();
            assert!(lines.is_empty() && bad[0].why.starts_with("a member is named twice (column"), "{bad:?}");
        }
        let (lines, _) = read(r#"{"kind":"user","x":[null,true,-1,1,1.5,"\u0041",{}]}"#.as_bytes()).unwrap();
        assert_eq!(Value::Object(lines[0].record()).to_string(), r#"{"x":[null,true,-1,1,1.5,"A",{}]}"#);
    }

    #[test]
    fn what_is_no_record_is_told_by_its_line_and_not_quoted() {
        let long = format!("{{\"kind\":\"user\",\"x\":\"{}\"}}", "s3cret".repeat(200_000));
        for bad in
            ["s3cret", "[\"s3cret\"]", "{\"password\":\"s3cret\"", "{\"kind\":\"s3cret\"}", "{}", "{\"kind\":1}", &long]
        {
            let text = format!("{{\"kind\":\"user\"}}\n{bad}\n{{\"kind\":\"user\"}}\n");
            let (lines, bad) = read(text.as_bytes()).unwrap();
            assert_eq!(lines.iter().map(|line| line.number).collect::<Vec<_>>(), [1, 3], "{text:.80}");
            assert_eq!(bad.len(), 1);
            assert!(bad[0].number == 2 && !bad[0].why.contains("s3cret"), "{bad:?}");
        }
    }
}

//! Reads the input of commands from files and standard input.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde::{Serialize, Serializer};
use serde_json::{Map, Value};
use woad_text_file::Utf8Reader;
use zeroize::Zeroizing;

use crate::error::CliError;
use crate::strict_json::StrictJson;

/// The maximum size of a text or JSON input file. The node accepts no larger request.
const MAX_TEXT_BYTES: u64 = 1024 * 1024;

/// The path that means standard input.
const STANDARD_INPUT: &str = "-";

pub(crate) fn open_raw(path: &Path) -> Result<Box<dyn Read>, CliError> {
    if path == Path::new(STANDARD_INPUT) {
        return Ok(Box::new(io::stdin()));
    }
    let file = File::open(path).map_err(|source| CliError::File { path: path.to_owned(), source })?;
    Ok(Box::new(file))
}

/// Opens a text file, converting it to UTF-8 if it was saved as UTF-16. `-` is standard input.
pub(crate) fn open(path: &Path) -> Result<Utf8Reader<Box<dyn Read>>, CliError> {
    open_raw(path).map(Utf8Reader::new)
}

/// Reads a binary file of at most `limit` bytes. `-` is standard input.
pub(crate) fn read_bytes(path: &Path, limit: u64) -> Result<Vec<u8>, CliError> {
    let file_error = |source| CliError::File { path: path.to_owned(), source };
    let mut bytes = Vec::new();
    open_raw(path)?.take(limit + 1).read_to_end(&mut bytes).map_err(file_error)?;
    if bytes.len() as u64 > limit {
        return Err(file_error(io::Error::other(format!("is larger than {} KiB", limit / 1024))));
    }
    Ok(bytes)
}

/// Reads a logo and encodes it in Base64.
pub(crate) fn read_logo(path: &Path) -> Result<String, CliError> {
    /// The limit that nodes enforce.
    const MAX_BYTES: u64 = 64 * 1024;
    Ok(BASE64_STANDARD.encode(read_bytes(path, MAX_BYTES)?))
}

/// Reads a text file, which may contain a secret. `-` is standard input.
pub(crate) fn read_text(path: &Path) -> Result<Zeroizing<String>, CliError> {
    let bytes = woad_text_file::read(open_raw(path)?, MAX_TEXT_BYTES);
    let bytes = bytes.map_err(|source| CliError::File { path: path.to_owned(), source })?;
    let text = woad_text_file::decode_utf8(&bytes);
    text.map(|text| text.to_owned().into()).map_err(|error| CliError::Usage(format!("{}: {error}", path.display())))
}

/// Reads a JSON object from a file. `-` is standard input.
pub(crate) fn read_json_object(path: &Path) -> Result<Map<String, Value>, CliError> {
    let parsed = serde_json::from_str::<StrictJson>(&read_text(path)?);
    let invalid = |reason: String| CliError::Usage(format!("{}: {reason}", path.display()));
    match parsed {
        Ok(StrictJson(Value::Object(fields))) => Ok(fields),
        Ok(_) => Err(invalid("not a JSON object".to_owned())),
        Err(error) => Err(invalid(format!(
            "{} (line {}, column {})",
            StrictJson::describe_error(&error),
            error.line(),
            error.column()
        ))),
    }
}

/// Returns the fields of a JSON file, overridden by those of the options. An option that serializes to null was not
/// given.
pub(crate) fn merge_fields(from: Option<&Path>, options: &impl Serialize) -> Result<Map<String, Value>, CliError> {
    let mut fields = from.map(read_json_object).transpose()?.unwrap_or_default();
    let Ok(Value::Object(options)) = serde_json::to_value(options) else { return Ok(fields) };
    for (name, value) in options {
        match value {
            Value::Null => {}
            Value::Object(parts) => {
                let parts: Map<String, Value> = parts.into_iter().filter(|(_, part)| !part.is_null()).collect();
                if !parts.is_empty() {
                    let nested = fields.entry(name.as_str()).or_insert_with(|| Map::new().into()).as_object_mut();
                    let invalid = || CliError::Usage(format!("--file: {name} is not an object"));
                    nested.ok_or_else(invalid)?.extend(parts);
                }
            }
            value => drop(fields.insert(name, value)),
        }
    }
    Ok(fields)
}

/// Serializes a repeatable option, as null if it was not given. A single empty value becomes the empty list, which
/// removes all existing values.
pub(crate) fn serialize_repeated<S: Serializer>(values: &[String], serializer: S) -> Result<S::Ok, S::Error> {
    match values {
        [] => serializer.serialize_none(),
        [none] if none.is_empty() => Vec::<String>::new().serialize(serializer),
        values => values.serialize(serializer),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use serde_json::json;

    use super::*;

    #[test]
    fn fields_do_not_depend_on_the_file_encoding() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("client.json");
        let text = "{\r\n  \"client_name\": \"Zo\u{eb}\"\r\n}\r\n";
        let utf16 = format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
        for content in [text.as_bytes().to_vec(), format!("\u{feff}{text}").into_bytes(), utf16] {
            fs::write(&path, content).unwrap();
            assert_eq!(Value::Object(read_json_object(&path).unwrap()), json!({"client_name": "Zo\u{eb}"}));
        }
    }

    #[test]
    fn lossy_input_is_rejected_and_not_quoted() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("client.json");
        let long = format!("{{\"s3cret\": \"{}\"}}", "x".repeat(1024 * 1024));
        for (content, reason) in [
            (&b"{\"s3cret\": 1,\n\"s3cret\": 2}"[..], "an object has a duplicate key (line 2, column "),
            (b"[{\"s3cret\": 1}]", "not a JSON object"),
            (b"{\"s3cret\": }", "not a JSON object (line 1, column 12)"),
            (b"{}\n{\"s3cret\": 1}", "not a JSON object (line 2, column 1)"),
            (b"{\"a\":\n\"s3cret \xeb\"}", "is not UTF-8 (line 2); save it as UTF-8"),
            (long.as_bytes(), "is larger than 1 MiB"),
        ] {
            fs::write(&path, content).unwrap();
            let text = read_json_object(&path).unwrap_err().to_string();
            assert!(text.contains(reason) && !text.contains("s3cret"), "{text}");
        }
        assert!(read_bytes(&path, 1024).unwrap_err().to_string().ends_with("is larger than 1 KiB"));
    }
}

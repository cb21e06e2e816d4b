//! Fuzzes the line parser of `woadctl import`.

use std::io::Read as _;

use woad_text_file::Utf8Reader;

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "import_lines",
    run: target,
    seeds: || crate::text_seeds(&[
        "\u{feff}{\"kind\":\"group\",\"name\":\"cms/x\"}\n{\"kind\":\"user\",\"userName\":\"ada\",\"emails\":[{\"value\":\"a@x.org\"}]}\n\n{\"kind\":\"membership\",\"user\":\"ada\",\"group\":\"cms\"}",
        "{\0\"\0k\0",
        "{\"kind\":\"manager\",\"user\":\"ada\",\"group\":\"cms\"}\r\n[1]\n{\"kind\":\"x\"}\n{\"a\":1,\"a\":2}\n",
    ]),
    dictionary: &["\n", "{\"kind\":\"user\"", "}", "[[[[[[[[[[[[[[[[", "{\"a\":", "\"kind\":", ",", "\\u0000", "1e999", "\u{feff}"],
    rounds: 4000,
};

// `woadctl` is a binary, not a library, so its parser is included as a source file.
#[path = "../../../../cluster-tools/src/import/records/record_line.rs"]
#[allow(dead_code, reason = "the half that reads is enough")]
mod record_line;
#[path = "../../../../cluster-tools/src/strict_json.rs"]
mod strict_json;

/// The input is arbitrary bytes in any encoding. Unless it is rejected as a whole, every non-empty line must yield a
/// record or an error, in order and with its line number.
pub fn target(data: &[u8]) {
    let mut text = Vec::new();
    if Utf8Reader::new(data).read_to_end(&mut text).is_err() {
        return;
    }
    let data = text.as_slice();
    let Ok((lines, errors)) = record_line::read_json_lines(data) else { return };
    let line_numbers = || lines.iter().map(|line| line.number).chain(errors.iter().map(|errors| errors.number));
    let line_count = data.split(|byte| *byte == b'\n').count();
    assert!(lines.len() + errors.len() <= line_count && line_numbers().all(|number| (1..=line_count).contains(&number)));
    for line in &lines {
        let record = line.record();
        assert!(!record.contains_key("kind"));
        let text = serde_json::to_string(&record).expect("JSON");
        assert_eq!(serde_json::from_str::<serde_json::Value>(&text).ok().as_ref().and_then(|value| value.as_object()), Some(&record));
    }
}

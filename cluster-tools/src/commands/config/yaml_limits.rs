//! Checks the nesting and the expanded size of YAML before it is parsed. The parser that builds the values needs
//! quadratic time for deep nesting, and copies the content of each alias, so a streaming parser measures it first.

use std::collections::HashMap;

use granit_parser::{ErrorKind, Event, Parser};

const MAX_DEPTH: usize = 64;
/// The maximum number of scalars, lists and mappings, with aliases expanded.
const MAX_VALUES: usize = 2_000_000;
/// The maximum size of all scalars, with aliases expanded.
const MAX_TEXT_BYTES: usize = 64 << 20;

/// The reason why a text is not parsed. It never quotes the text, which may contain a secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum YamlLimitError {
    #[error("is not valid YAML at line {line} column {column}")]
    Syntax { line: usize, column: usize },
    #[error("line {0} is nested more than {MAX_DEPTH} levels deep")]
    TooDeep(usize),
    #[error("has more than 2,000,000 values by line {0}, counting the content of each alias")]
    TooManyValues(usize),
    #[error("has more than 64 MiB of text by line {0}, counting the content of each alias")]
    TooMuchText(usize),
}

/// The size of a value or of the text so far, with aliases expanded.
#[derive(Clone, Copy, Default)]
struct ExpandedSize {
    values: usize,
    text_bytes: usize,
}

/// Returns whether a text cannot be expensive to parse, whatever its syntax: it is short, has few brackets, and cannot
/// have both an anchor and an alias.
fn is_obviously_small(text: &str) -> bool {
    text.len() <= 1 << 20 && text.matches(['[', '{']).count() <= 4096 && !(text.contains('&') && text.contains('*'))
}

/// Checks all documents of a text.
pub(super) fn check(text: &str) -> Result<(), YamlLimitError> {
    match measure(text) {
        // The other parser is more lenient, and explains its errors better.
        Err(YamlLimitError::Syntax { .. }) if is_obviously_small(text) => Ok(()),
        result => result,
    }
}

fn measure(text: &str) -> Result<(), YamlLimitError> {
    let options = granit_parser::options! {
        bom_inside_document_as_content: true,
        flow_nesting_limit: MAX_DEPTH,
        block_nesting_limit: MAX_DEPTH,
    };
    let mut total = ExpandedSize::default();
    let mut anchors: HashMap<usize, ExpandedSize> = HashMap::new();
    // The anchor of each open collection, or 0, and the total at its start.
    let mut open: Vec<(usize, ExpandedSize)> = Vec::new();
    for event in Parser::new_from_str_with_options(text, options) {
        let (event, span) = event.map_err(|error| match error.kind() {
            ErrorKind::RecursionLimitExceeded => YamlLimitError::TooDeep(error.marker().line()),
            _ => YamlLimitError::Syntax { line: error.marker().line(), column: error.marker().col() + 1 },
        })?;
        let line = span.start.line();
        let (anchor_id, size) = match event {
            Event::Scalar { value, anchor_id, .. } => (anchor_id, ExpandedSize { values: 1, text_bytes: value.len() }),
            // An alias within its own anchor has no finite size.
            Event::Alias { anchor_id, .. } => (0, *anchors.get(&anchor_id).ok_or(YamlLimitError::TooDeep(line))?),
            Event::SequenceStart { anchor_id, .. } | Event::MappingStart { anchor_id, .. } => {
                open.push((anchor_id, total));
                (0, ExpandedSize { values: 1, text_bytes: 0 })
            }
            Event::SequenceEnd { .. } | Event::MappingEnd { .. } => {
                if let Some((anchor_id, start)) = open.pop().filter(|(anchor_id, _)| *anchor_id != 0) {
                    let size = ExpandedSize {
                        values: total.values - start.values,
                        text_bytes: total.text_bytes - start.text_bytes,
                    };
                    anchors.insert(anchor_id, size);
                }
                continue;
            }
            _ => continue,
        };
        anchors.extend((anchor_id != 0).then_some((anchor_id, size)));
        total.values += size.values;
        total.text_bytes += size.text_bytes;
        if open.len() > MAX_DEPTH {
            return Err(YamlLimitError::TooDeep(line));
        } else if total.values > MAX_VALUES {
            return Err(YamlLimitError::TooManyValues(line));
        } else if total.text_bytes > MAX_TEXT_BYTES {
            return Err(YamlLimitError::TooMuchText(line));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nesting_is_limited_in_both_styles() {
        for (open, close) in [("[", "]"), ("{a: ", "}"), ("- ", "")] {
            let nested = |depth| check(&format!("{}1{}", open.repeat(depth), close.repeat(depth)));
            assert_eq!(nested(MAX_DEPTH), Ok(()));
            assert_eq!(nested(MAX_DEPTH + 1), Err(YamlLimitError::TooDeep(1)));
        }
        assert_eq!(check("a: &a [*a]"), Err(YamlLimitError::TooDeep(1)));
    }

    #[test]
    fn syntax_error_hides_nothing_expensive() {
        assert_eq!(check("a: [-, b]"), Ok(()));
        for rest in ["b: &b [1]\nc: *b".to_owned(), format!("b: {}", "[".repeat(5000))] {
            assert!(matches!(check(&format!("a: [-, b]\n{rest}")), Err(YamlLimitError::Syntax { line: 1, .. })));
        }
    }

    #[test]
    fn each_alias_counts_with_its_content() {
        let with_aliases = |count| format!("- &a {{b: {}}}\n{}", "x".repeat(1 << 16), "- *a\n".repeat(count));
        assert_eq!(check(&with_aliases(1000)), Ok(()));
        assert_eq!(check(&with_aliases(2000)), Err(YamlLimitError::TooMuchText(1024)));
        let levels = (1..30).map(|level| format!("- &a{level} [*a{0}, *a{0}]\n", level - 1));
        let doubling: Vec<String> = std::iter::once("- &a0 []\n".to_owned()).chain(levels).collect();
        assert_eq!(check(&doubling.concat()), Err(YamlLimitError::TooManyValues(20)));
    }
}

//! Writes YAML that parsers for version 1.1, such as `PyYAML`, read like those for 1.2.
//!
//! The serialiser quotes only what YAML 1.2 would misread, and has no way to request quotes. So the other strings are
//! wrapped in a marker, which is then replaced by quotation marks.

use std::sync::LazyLock;

use regex::Regex;
use serde_json::Value;

/// The booleans, numbers and timestamps of YAML 1.1 that are strings in 1.2.
static AMBIGUOUS: LazyLock<Option<Regex>> = LazyLock::new(|| {
    let time = r"[0-9]{1,2}:[0-9]{2}:[0-9]{2}(\.[0-9]*)?( *(Z|[-+][0-9]{1,2}(:[0-9]{2})?))?";
    let timestamp = format!("[0-9]{{4}}-[0-9]{{1,2}}-[0-9]{{1,2}}(([Tt]| +){time})?");
    let number = r"[-+]?(0[xb][0-9a-fA-F_]+|\.?[0-9][0-9_]*(:[0-9]{1,2})*(\.[0-9_]*)?([eE][-+][0-9]+)?)";
    Regex::new(&format!("^((?i-u:y|n|yes|no|on|off)|=|<<|{timestamp}|{number})$")).ok()
});

fn mark_text(text: &str, marker: &str) -> String {
    let is_ambiguous = AMBIGUOUS.as_ref().is_some_and(|pattern| pattern.is_match(text));
    if is_ambiguous { format!("{marker}{text}{marker}") } else { text.to_owned() }
}

fn mark(value: &Value, marker: &str) -> Value {
    match value {
        Value::String(text) => mark_text(text, marker).into(),
        Value::Array(items) => items.iter().map(|item| mark(item, marker)).collect(),
        Value::Object(members) => {
            members.iter().map(|(name, value)| (mark_text(name, marker), mark(value, marker))).collect()
        }
        other => other.clone(),
    }
}

pub(super) fn to_string(value: &Value) -> Result<String, yaml_serde::Error> {
    let content = value.to_string();
    let marker = (0..=u64::MAX)
        .map(|number| format!("Quote{number}x"))
        .find(|marker| !content.contains(marker))
        .unwrap_or_default();
    Ok(yaml_serde::to_string(&mark(value, &marker))?.replace(&marker, "'"))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn strings_that_yaml_1_1_misreads_are_quoted() {
        let value = json!({ "no": ["off", "12:30", "2040-03-14", "0x1_F", "office", "Quote0x", "7", 7] });
        let text = to_string(&value).unwrap();
        assert_eq!(text, "'no':\n- 'off'\n- '12:30'\n- '2040-03-14'\n- '0x1_F'\n- office\n- Quote0x\n- '7'\n- 7\n");
    }
}

//! References to users and groups in request paths, by ID or by name.

use uuid::Uuid;

/// The length of a hyphenated UUID. The shorter form without hyphens is treated as a name.
const UUID_LENGTH: usize = 36;

/// Returns whether the text is an ID in the format of the API.
pub(crate) fn is_id(text: &str) -> bool {
    text.len() == UUID_LENGTH && Uuid::try_parse(text).is_ok()
}

/// Formats an ID or a name so that the node can distinguish them: a name gets the prefix `name:`.
pub(crate) fn format_reference(text: &str) -> String {
    if is_id(text) { text.to_owned() } else { format!("name:{text}") }
}

#[cfg(test)]
mod tests {
    use super::format_reference;

    #[test]
    fn anything_but_a_hyphenated_uuid_is_a_name() {
        let id = "6f1d2c3b-0a9e-4d57-8c11-000000000001";
        assert_eq!(format_reference(id), id);
        assert_eq!(format_reference("a/b"), "name:a/b");
        assert_eq!(format_reference("6f1d2c3b0a9e4d578c11000000000001"), "name:6f1d2c3b0a9e4d578c11000000000001");
    }
}

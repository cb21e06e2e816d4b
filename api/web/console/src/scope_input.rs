//! Splits typed or pasted text into scopes. A scope may contain a comma or a semicolon, so not every one is a separator.

use woad_admin_api::scope_list::has_separating_comma;

/// Returns the scopes in a text. A word that is one of the `stored` scopes is never split, so that saving a form does
/// not change a scope that the user did not edit.
pub(crate) fn split_scopes<'a>(text: &'a str, stored: &[impl AsRef<str>]) -> Vec<&'a str> {
    let is_stored = |word: &str| stored.iter().any(|scope| scope.as_ref() == word);
    let split =
        |word: &'a str| if is_stored(word) { vec![word] } else { split_word(word.trim_end_matches([',', ';'])) };
    text.split_whitespace().flat_map(split).filter(|scope| !scope.is_empty()).collect()
}

/// Splits a word at its commas, except at those that continue a path.
fn split_word(word: &str) -> Vec<&str> {
    let mut scopes = Vec::new();
    let mut start = 0;
    for (position, _) in word.match_indices(',') {
        let scope = word.get(start..position).unwrap_or_default();
        let next = word.get(position + 1..).and_then(|rest| rest.split(',').next()).unwrap_or_default();
        if !scope.contains(":/") || next.contains(":/") || has_separating_comma(&format!(",{next}")) {
            scopes.push(scope);
            start = position + 1;
        }
    }
    scopes.extend(word.get(start..));
    scopes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commas_separate_scopes_except_in_paths_and_stored_scopes() {
        for (text, expected) in [
            ("a,b; c,\r\nd", "a b c d"),
            ("storage.read:/a,b", "storage.read:/a,b"),
            ("storage.read:/a,b,storage.modify:/a,b,openid", "storage.read:/a,b storage.modify:/a,b openid"),
            ("beam:/north,beam:/south", "beam:/north beam:/south"),
            ("storage.read:/a,email storage.read:/b,email", "storage.read:/a,email storage.read:/b email"),
        ] {
            assert_eq!(split_scopes(text, &["storage.read:/a,email"]).join(" "), expected);
        }
    }
}

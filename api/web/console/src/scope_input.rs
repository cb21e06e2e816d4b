//! Splits typed or pasted text into scopes. A scope may contain a comma or a semicolon, so not every one is a separator.

const SEPARATORS: [char; 2] = [',', ';'];

/// Returns the scopes in a text. A word that is one of the `stored` scopes is never split, so that saving a form does
/// not change a scope that the user did not edit.
///
/// Returns `None` if a separator could also belong to a path, as in `storage.read:/a,b`. A wrong guess would either
/// widen the path or lose a scope.
pub(crate) fn split_scopes<'a>(text: &'a str, stored: &[impl AsRef<str>]) -> Option<Vec<&'a str>> {
    let has_path = |scope: &&str| scope.contains(":/");
    let mut scopes = Vec::new();
    for word in text.split_whitespace() {
        if stored.iter().any(|scope| scope.as_ref() == word) {
            scopes.push(word);
            continue;
        }
        let parts = word.split(SEPARATORS).filter(|part| !part.is_empty());
        if !parts.clone().skip_while(|part| !has_path(part)).all(|part| has_path(&part)) {
            return None;
        }
        scopes.extend(parts);
    }
    Some(scopes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn separators_split_new_words_unless_they_may_belong_to_a_path() {
        for (text, expected) in [
            ("a,b; c;d,\r\ne", Some("a b c d e")),
            ("openid,beam:/north;beam:/south, email", Some("openid beam:/north beam:/south email")),
            ("storage.read:/a,email", Some("storage.read:/a,email")),
            ("storage.read:/b,email", None),
            ("storage.read:/a,,b", None),
        ] {
            let scopes = split_scopes(text, &["storage.read:/a,email"]);
            assert_eq!(scopes.map(|scopes| scopes.join(" ")).as_deref(), expected, "{text}");
        }
    }
}

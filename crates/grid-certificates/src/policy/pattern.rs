//! Wildcard patterns for names in slash format.

/// A name with wildcards.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SubjectPattern(Vec<PatternToken>);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PatternToken {
    /// Matches exactly this character.
    Literal(char),
    /// Matches any single character.
    AnyChar,
    /// Matches any sequence of characters, including an empty one.
    AnySequence,
}

impl SubjectPattern {
    /// Parses a pattern in which `*` matches any text and `?` matches any single character.
    pub(super) fn from_glob(name: &str) -> Self {
        let to_token = |c| match c {
            '*' => PatternToken::AnySequence,
            '?' => PatternToken::AnyChar,
            c => PatternToken::Literal(c),
        };
        Self(name.chars().map(to_token).collect())
    }

    /// Parses a pattern in which only `.*` is a wildcard. The format specifies regular expressions, but CAs write names
    /// with dots, brackets and parentheses that are meant literally.
    pub(super) fn from_namespaces_syntax(name: &str) -> Self {
        let mut tokens = Vec::new();
        for (position, part) in name.split(".*").enumerate() {
            if position > 0 {
                tokens.push(PatternToken::AnySequence);
            }
            tokens.extend(part.chars().map(PatternToken::Literal));
        }
        Self(tokens)
    }

    /// Returns whether the pattern matches all of `name`.
    pub(super) fn matches(&self, name: &str) -> bool {
        let name: Vec<char> = name.chars().collect();
        let mut token = 0;
        let mut position = 0;
        // The backtracking point: the token after the last wildcard, and the end of the text that the wildcard covers.
        // The wildcard is extended when the rest does not match.
        let mut backtrack = None;
        while position < name.len() {
            match (self.0.get(token), name.get(position)) {
                (Some(PatternToken::AnySequence), _) => {
                    token += 1;
                    backtrack = Some((token, position));
                    continue;
                }
                (Some(PatternToken::AnyChar), _) => {}
                (Some(PatternToken::Literal(expected)), Some(actual)) if expected == actual => {}
                _ => {
                    let Some((next_token, matched_up_to)) = backtrack else { return false };
                    token = next_token;
                    position = matched_up_to + 1;
                    backtrack = Some((token, position));
                    continue;
                }
            }
            token += 1;
            position += 1;
        }
        self.0.iter().skip(token).all(|rest| *rest == PatternToken::AnySequence)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn wildcards_match() {
        for (pattern, name, expected_match) in [
            ("", "", true),
            ("", "a", false),
            ("*", "", true),
            ("*", "/cn=a", true),
            ("/c=it/*", "/c=it/cn=a", true),
            ("/c=it/*", "/c=it", false),
            ("/c=it/*", "/x/c=it/", false),
            ("*/cn=?", "/cn=ab/cn=c", true),
            ("*/cn=?", "/cn=c/cn=ab", false),
            ("a*b*c", "aXbXbXc", true),
            ("a*b*c", "aXbXbX", false),
            ("a**", "a", true),
            ("?", "", false),
        ] {
            assert_eq!(SubjectPattern::from_glob(pattern).matches(name), expected_match, "{pattern} {name}");
        }
        assert!(SubjectPattern::from_namespaces_syntax("/cn=a.b [c]/.*").matches("/cn=a.b [c]/x"));
        assert!(!SubjectPattern::from_namespaces_syntax("/cn=a.b").matches("/cn=axb"));
        assert!(!SubjectPattern::from_namespaces_syntax("/cn=*").matches("/cn=x"));
    }

    proptest! {
        #[test]
        fn matching_agrees_with_regular_expressions(pattern in "[ab*?]{0,8}", name in "[ab]{0,8}") {
            let expression = format!("^{}$", pattern.replace('*', ".*").replace('?', "."));
            let expected = regex::Regex::new(&expression).unwrap().is_match(&name);
            prop_assert_eq!(SubjectPattern::from_glob(&pattern).matches(&name), expected);
        }
    }
}

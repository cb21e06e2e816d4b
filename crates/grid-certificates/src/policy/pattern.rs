//! Wildcard patterns for names in slash format.

/// A name with wildcards.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Pattern(Vec<Piece>);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Piece {
    /// Matches exactly this character.
    This(char),
    /// Matches any single character.
    One,
    /// Matches any sequence of characters, including an empty one.
    Any,
}

impl Pattern {
    /// Parses a pattern in which `*` matches any text and `?` matches any single character.
    pub(super) fn with_stars(name: &str) -> Self {
        let piece = |c| match c {
            '*' => Piece::Any,
            '?' => Piece::One,
            c => Piece::This(c),
        };
        Self(name.chars().map(piece).collect())
    }

    /// Parses a pattern in which only `.*` is a wildcard. The format specifies regular expressions, but CAs write names
    /// with dots, brackets and parentheses that are meant literally.
    pub(super) fn with_dots(name: &str) -> Self {
        let mut pieces = Vec::new();
        for (place, part) in name.split(".*").enumerate() {
            if place > 0 {
                pieces.push(Piece::Any);
            }
            pieces.extend(part.chars().map(Piece::This));
        }
        Self(pieces)
    }

    /// Returns whether the pattern matches all of `name`.
    pub(super) fn fits(&self, name: &str) -> bool {
        let name: Vec<char> = name.chars().collect();
        let (mut piece, mut place) = (0, 0);
        // The backtracking point: the token after the last wildcard, and the end of the text that the wildcard covers.
        // The wildcard is extended when the rest does not match.
        let mut open = None;
        while place < name.len() {
            match (self.0.get(piece), name.get(place)) {
                (Some(Piece::Any), _) => {
                    piece += 1;
                    open = Some((piece, place));
                    continue;
                }
                (Some(Piece::One), _) => {}
                (Some(Piece::This(wanted)), Some(found)) if wanted == found => {}
                _ => {
                    let Some((behind, reached)) = open else { return false };
                    (piece, place) = (behind, reached + 1);
                    open = Some((piece, place));
                    continue;
                }
            }
            (piece, place) = (piece + 1, place + 1);
        }
        self.0.iter().skip(piece).all(|rest| *rest == Piece::Any)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn open_places_are_filled() {
        for (pattern, name, fits) in [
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
            assert_eq!(Pattern::with_stars(pattern).fits(name), fits, "{pattern} {name}");
        }
        assert!(Pattern::with_dots("/cn=a.b [c]/.*").fits("/cn=a.b [c]/x"));
        assert!(!Pattern::with_dots("/cn=a.b").fits("/cn=axb"));
        assert!(!Pattern::with_dots("/cn=*").fits("/cn=x"));
    }

    proptest! {
        #[test]
        fn it_agrees_with_regular_expressions(pattern in "[ab*?]{0,8}", name in "[ab]{0,8}") {
            let expression = format!("^{}$", pattern.replace('*', ".*").replace('?', "."));
            let expected = regex::Regex::new(&expression).unwrap().is_match(&name);
            prop_assert_eq!(Pattern::with_stars(&pattern).fits(&name), expected);
        }
    }
}

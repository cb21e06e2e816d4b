//! The initials and colour that represent a user or an application.

/// The number of `hue-*` classes in the style sheet.
const HUES: u32 = 6;

/// Returns the first letters of a name's first and last words, in upper case.
#[must_use]
pub fn initials(name: impl AsRef<str>) -> String {
    let words = without_qualifier(name.as_ref()).split_whitespace();
    let mut letters = words.filter_map(|word| word.chars().find(|c| c.is_alphanumeric()));
    [letters.next(), letters.next_back()].into_iter().flatten().flat_map(char::to_uppercase).collect()
}

/// Returns the number of a name's `hue-*` class, which is the same on every page.
#[must_use]
pub fn hue(name: impl AsRef<str>) -> u32 {
    without_qualifier(name.as_ref()).chars().fold(0, |sum, c| (sum + u32::from(c)) % HUES) + 1
}

/// Removes what follows a name in parentheses, such as the username in "Mira Okafor (mira)".
fn without_qualifier(name: &str) -> &str {
    name.split_once(" (").map_or(name, |(name, _)| name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn initials_skip_middle_names_and_punctuation() {
        assert_eq!(["émile van Dijk", "wiki", "<b> & co", ""].map(initials), ["ÉD", "W", "BC", ""]);
    }

    #[test]
    fn a_qualifier_in_parentheses_does_not_change_the_avatar() {
        assert_eq!(initials("Mira Okafor (mira)"), "MO");
        assert_eq!(hue("Mira Okafor (mira)"), hue("Mira Okafor"));
    }
}

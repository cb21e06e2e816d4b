//! Validation and normalisation of human-readable names and descriptions.

pub mod fold;
pub mod mailbox;
mod multiline;
pub mod user_agent;
pub(crate) mod uuids;

pub use multiline::normalise_multiline;

/// The reason why human-readable text was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidTextError {
    /// The text has fewer or more characters than allowed.
    #[error("invalid length")]
    InvalidLength,
    /// The text contains a control character, a change of writing direction, or an invisible character.
    #[error("character not allowed")]
    InvalidCharacter,
}

/// Validates that the text has `min` to `max` characters, none of which can disguise its content.
///
/// # Errors
/// See [`InvalidTextError`].
pub fn validate(text: &str, min: usize, max: usize) -> Result<(), InvalidTextError> {
    if !(min..=max).contains(&text.chars().count()) {
        return Err(InvalidTextError::InvalidLength);
    }
    if text.chars().any(is_deceptive) { Err(InvalidTextError::InvalidCharacter) } else { Ok(()) }
}

/// Trims the stray characters that typing or copying adds to a name or an address, neither of which begins or ends with
/// whitespace or an invisible character.
#[must_use]
pub fn trim(text: &str) -> &str {
    // The joiners are part of words in some scripts.
    text.trim_matches(|c: char| c.is_whitespace() || (is_deceptive(c) && !matches!(c, '\u{200c}' | '\u{200d}')))
}

/// Converts text to a single line of at most `max` characters, without invisible or deceptive characters, for example
/// for an email subject.
#[must_use]
pub fn to_single_line(text: &str, max: usize) -> String {
    let words: Vec<String> = text
        .split_whitespace()
        .map(|word| word.chars().filter(|c| !is_deceptive(*c) || matches!(c, '\u{200c}' | '\u{200d}')).collect())
        .collect();
    let line = words.join(" ");
    if line.chars().count() <= max { line } else { line.chars().take(max.saturating_sub(1)).chain(['…']).collect() }
}

/// Returns whether a character is a control character, a bidirectional control, or default-ignorable according to
/// Unicode.
fn is_deceptive(c: char) -> bool {
    c.is_control()
        || matches!(c,
            '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{115f}' | '\u{1160}' | '\u{17b4}' | '\u{17b5}'
            | '\u{180b}'..='\u{180f}' | '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}'
            | '\u{3164}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}' | '\u{ffa0}' | '\u{fff0}'..='\u{fffb}'
            | '\u{1bca0}'..='\u{1bca3}' | '\u{1d173}'..='\u{1d17a}' | '\u{e0000}'..='\u{e0fff}')
}

/// Encodes bytes as lower-case hexadecimal digits.
pub(crate) fn hex(bytes: impl AsRef<[u8]>) -> String {
    let digits = bytes.as_ref().iter().flat_map(|byte| [byte >> 4, byte & 15]);
    digits.filter_map(|digit| char::from_digit(digit.into(), 16)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whitespace_and_invisible_characters_around_a_name_are_trimmed() {
        for entered_text in
            ["mira ", " mira", "\tmira\u{a0}", "\u{200b}mira\u{feff}", "\u{202a}mira\u{202c}", "\u{3000}mira"]
        {
            assert_eq!(trim(entered_text), "mira", "{entered_text:?}");
        }
        assert_eq!(trim("mira miller"), "mira miller");
        assert_eq!(trim(" \u{200b} "), "");
    }

    #[test]
    fn deceptive_text_is_rejected() {
        assert_eq!(validate("Grüße, 世界", 1, 20), Ok(()));
        for bad in ["a\0", "a\u{202e}gpj", "a\u{200b}b", "a\nb", "\u{feff}a", "a\u{e0041}"] {
            assert_eq!(validate(bad, 1, 20), Err(InvalidTextError::InvalidCharacter), "{bad:?}");
        }
        assert_eq!(validate("", 1, 20), Err(InvalidTextError::InvalidLength));
        assert_eq!(validate("ääää", 1, 3), Err(InvalidTextError::InvalidLength));
    }
}

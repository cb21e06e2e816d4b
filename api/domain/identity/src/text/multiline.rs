//! Multi-line text that users enter into a form.

use super::{InvalidTextError, trim, validate};

/// Normalises multi-line text: unifies line endings, and trims stray characters at both ends. The result may be empty.
///
/// # Errors
/// When the text has more than `max` characters, or a deceptive character.
pub fn normalise_multiline(text: &str, max: usize) -> Result<String, InvalidTextError> {
    let text = trim(text).replace("\r\n", "\n").replace('\r', "\n").replace('\t', " ");
    if text.chars().count() > max {
        return Err(InvalidTextError::InvalidLength);
    }
    text.lines().try_for_each(|line| validate(line, 0, max))?;
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn line_breaks_are_kept_and_deceptive_characters_are_rejected() {
        assert_eq!(normalise_multiline(" I work\r\non ATLAS.\n\n", 20), Ok("I work\non ATLAS.".to_owned()));
        assert_eq!(normalise_multiline(" \n", 1), Ok(String::new()));
        assert_eq!(normalise_multiline("four", 3), Err(InvalidTextError::InvalidLength));
        assert_eq!(normalise_multiline("a\n\u{202e}b", 9), Err(InvalidTextError::InvalidCharacter));
    }
}

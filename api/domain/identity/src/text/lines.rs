//! Multi-line text that users enter into a form.

use super::{TextFault, check, trimmed};

/// Normalises multi-line text: unifies line endings, and trims stray characters at both ends. The result may be empty.
///
/// # Errors
/// When the text has more than `max` characters, or a deceptive character.
pub fn lines(text: &str, max: usize) -> Result<String, TextFault> {
    let text = trimmed(text).replace("\r\n", "\n").replace('\r', "\n").replace('\t', " ");
    if text.chars().count() > max {
        return Err(TextFault::Length);
    }
    text.lines().try_for_each(|line| check(line, 0, max))?;
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_stay_and_what_deceives_is_refused() {
        assert_eq!(lines(" I work\r\non ATLAS.\n\n", 20), Ok("I work\non ATLAS.".to_owned()));
        assert_eq!(lines(" \n", 1), Ok(String::new()));
        assert_eq!(lines("four", 3), Err(TextFault::Length));
        assert_eq!(lines("a\n\u{202e}b", 9), Err(TextFault::Character));
    }
}

//! Selects an email's template: the realm's custom one or the built-in one, in the recipient's language.

use raft_store_core::{Abort, Read, Stored};
use serde_json::{Map, Value};
use woad_identity::letter_text;
use woad_identity::realm::Realms;

use super::kind::Letter;
use super::template::{Written, render};

/// The maximum number of a user's languages that are considered.
const MAX_LANGUAGES: usize = 4;
/// The language used when there is no template in any preferred language.
const LAST: &str = "en";

impl Letter {
    /// Returns the built-in template in this language.
    pub(super) fn own_text(self, language: &str) -> Option<&'static str> {
        self.texts().into_iter().find_map(|(of, text)| (of == language).then_some(text))
    }
}

/// Parses a user's languages, most preferred first: `de-CH, fr;q=0.8` gives `de` and `fr`.
fn languages(chosen: &str) -> Vec<String> {
    let tags = chosen.split([',', ' ']).filter_map(|range| range.split([';', '-', '_']).next());
    let tags = tags.map(|tag| tag.trim().to_ascii_lowercase()).filter(|tag| letter_text::is_language(tag));
    tags.take(MAX_LANGUAGES).collect()
}

/// Renders an email in the first of the recipient's languages that has a template, falling back to the realm's language
/// and then to English.
pub(super) fn write(
    read: &impl Read,
    realm: &Stored<Realms>,
    letter: Letter,
    chosen: &str,
    values: &Map<String, Value>,
) -> Result<Written, Abort> {
    let mut wanted = languages(chosen);
    wanted.extend([realm.row.mail_language.clone(), LAST.to_owned()].into_iter().filter(|tag| !tag.is_empty()));
    for language in wanted {
        let replaced = letter_text::get(read, &realm.key, letter.name(), &language)?;
        // The custom template rendered when it was saved, but a later release may have removed a variable. The built-in
        // template is then better than no email.
        if let Some(written) = replaced.and_then(|text| render(&text.row.source, values).ok()) {
            return Ok(written);
        }
        if let Some(text) = letter.own_text(&language) {
            // The tests render every built-in template, so this can fail only if the sender omitted a variable.
            return render(text, values).map_err(|fault| Abort::corrupt(&format!("email {}: {fault}", letter.name())));
        }
    }
    Err(Abort::corrupt("an email without an English template"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn languages_are_read_however_they_are_written() {
        for (chosen, expected) in [
            ("", &[][..]),
            ("de", &["de"]),
            ("de-CH, fr;q=0.8,*", &["de", "fr"]),
            ("DE_at", &["de"]),
            ("Deutsch", &[]),
            (" en-GB ,de", &["en", "de"]),
        ] {
            assert_eq!(languages(chosen), expected, "{chosen}");
        }
    }
}

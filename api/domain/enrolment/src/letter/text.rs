//! Which text a mail has: the realm's own or Woad's, in the language of its reader.

use raft_store_core::{Abort, Read, Stored};
use serde_json::{Map, Value};
use woad_identity::letter_text;
use woad_identity::realm::Realms;

use super::kind::Letter;
use super::template::{Written, render};

/// Languages of one person that are looked at.
const MAX_LANGUAGES: usize = 4;
/// What everybody reads who has chosen no other language that there is a text in.
const LAST: &str = "en";

impl Letter {
    /// Woad's own text in this language.
    pub(super) fn own_text(self, language: &str) -> Option<&'static str> {
        self.texts().into_iter().find_map(|(of, text)| (of == language).then_some(text))
    }
}

/// The languages of a person, the dearest first: `de-CH, fr;q=0.8` are `de` and `fr`.
fn languages(chosen: &str) -> Vec<String> {
    let tags = chosen.split([',', ' ']).filter_map(|range| range.split([';', '-', '_']).next());
    let tags = tags.map(|tag| tag.trim().to_ascii_lowercase()).filter(|tag| letter_text::is_language(tag));
    tags.take(MAX_LANGUAGES).collect()
}

/// Writes a mail in the first of the reader's languages that there is a text in, else in the realm's, else in English.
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
        // It rendered when it was set. A later release may have taken a value away; then Woad's own text is better than no mail.
        if let Some(written) = replaced.and_then(|text| render(&text.row.source, values).ok()) {
            return Ok(written);
        }
        if let Some(text) = letter.own_text(&language) {
            // The tests render all of them: this can only fail if the sender left out a value.
            return render(text, values).map_err(|fault| Abort::corrupt(&format!("mail {}: {fault}", letter.name())));
        }
    }
    Err(Abort::corrupt("a mail without an English text"))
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

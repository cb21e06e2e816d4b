//! Accent-insensitive comparison, for the lists that people read.

use unicode_normalization::UnicodeNormalization as _;

use super::fields::fold_text;

/// The rules by which a query compares text. Both ignore case, width and Unicode normal form.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Collation {
    /// An accented letter matches its base letter and sorts with it, as in English, German, French and Italian
    /// dictionaries.
    #[default]
    Dictionary,
    /// Accents are significant, and text sorts by code point. The APIs use this.
    CodePoint,
}

impl Collation {
    /// Splits search text into terms in the form that this collation compares.
    #[must_use]
    pub fn parse_terms(self, text: &str) -> Vec<String> {
        let fold = if self == Self::Dictionary { fold_accents } else { fold_text };
        text.split_whitespace().map(fold).collect()
    }
}

/// Folds text like [`fold_text`], and also removes its accents.
#[must_use]
pub fn fold_accents(text: &str) -> String {
    remove_accents(&fold_text(text))
}

/// Removes the accents from folded text, and replaces the Latin letters that Unicode does not decompose. The marks of
/// Indic and East Asian scripts are kept, because they distinguish letters.
pub(super) fn remove_accents(folded: &str) -> String {
    if folded.is_ascii() {
        return folded.to_owned();
    }
    let mut plain = String::with_capacity(folded.len());
    for letter in folded.nfd().filter(|mark| !('\u{300}'..='\u{36f}').contains(mark)).nfc() {
        match letter {
            'æ' => plain.push_str("ae"),
            'œ' => plain.push_str("oe"),
            'þ' => plain.push_str("th"),
            'đ' | 'ð' => plain.push('d'),
            'ħ' => plain.push('h'),
            'ı' => plain.push('i'),
            'ł' => plain.push('l'),
            'ø' => plain.push('o'),
            '’' => plain.push('\''),
            other => plain.push(other),
        }
    }
    plain
}

/// Returns a key whose byte order is the dictionary order of folded text. Accents only break ties, so different texts
/// have different keys. Text without accents is its own key.
pub(super) fn dictionary_key(folded: &str) -> String {
    let plain = remove_accents(folded);
    if plain == folded { plain } else { format!("{plain}\u{1}{folded}") }
}

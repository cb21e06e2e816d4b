//! Selects an email's template: the realm's custom one or the built-in one, in the recipient's language.

use raft_store_core::{AbortError, Read, StoredRecord};
use serde_json::{Map, Value};
use woad_identity::lifecycle::email_template;
use woad_identity::realms::realm::Realms;

use super::kind::EmailKind;
use super::template::{RenderedEmail, render};

/// The maximum number of a user's languages that are considered.
const MAX_LANGUAGES: usize = 4;
/// The language used when there is no template in any preferred language.
const FALLBACK_LANGUAGE: &str = "en";

/// A rendered email, with the template that was selected for it.
pub(super) struct LocalisedEmail {
    pub(super) rendered: RenderedEmail,
    pub(super) language: String,
    pub(super) source: String,
    /// Whether the template is the realm's own.
    pub(super) is_custom: bool,
}

impl EmailKind {
    /// Returns the built-in template in this language.
    pub(super) fn built_in_template(self, language: &str) -> Option<&'static str> {
        self.built_in_templates().into_iter().find_map(|(tag, template)| (tag == language).then_some(template))
    }
}

/// Parses a user's languages, most preferred first: `de-CH, fr;q=0.8` gives `de` and `fr`.
fn parse_languages(preference: &str) -> Vec<String> {
    let tags = preference.split([',', ' ']).filter_map(|range| range.split([';', '-', '_']).next());
    let tags = tags.map(|tag| tag.trim().to_ascii_lowercase()).filter(|tag| email_template::is_language(tag));
    tags.take(MAX_LANGUAGES).collect()
}

/// Renders an email in the first of the recipient's languages that has a template, falling back to the realm's language
/// and then to English.
pub(super) fn render_localised(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    kind: EmailKind,
    preference: &str,
    values: &Map<String, Value>,
) -> Result<LocalisedEmail, AbortError> {
    let mut candidates = parse_languages(preference);
    candidates.extend(
        [realm.row.mail_language.clone(), FALLBACK_LANGUAGE.to_owned()].into_iter().filter(|tag| !tag.is_empty()),
    );
    for language in candidates {
        let custom = email_template::get(read, &realm.key, kind.name(), &language)?;
        // The custom template rendered when it was saved, but a later release may have removed a variable. The built-in
        // template is then better than no email.
        if let Some(template) = custom
            && let Ok(rendered) = render(&template.row.source, values)
        {
            return Ok(LocalisedEmail { rendered, language, source: template.row.source, is_custom: true });
        }
        if let Some(template) = kind.built_in_template(&language) {
            // The tests render every built-in template, so this can fail only if the sender omitted a variable.
            let rendered = render(template, values)
                .map_err(|error| AbortError::corrupt(&format!("email {}: {error}", kind.name())))?;
            return Ok(LocalisedEmail { rendered, language, source: template.to_owned(), is_custom: false });
        }
    }
    Err(AbortError::corrupt("an email without an English template"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn languages_are_parsed_in_any_notation() {
        for (preference, expected) in [
            ("", &[][..]),
            ("de", &["de"]),
            ("de-CH, fr;q=0.8,*", &["de", "fr"]),
            ("DE_at", &["de"]),
            ("Deutsch", &[]),
            (" en-GB ,de", &["en", "de"]),
        ] {
            assert_eq!(parse_languages(preference), expected, "{preference}");
        }
    }
}

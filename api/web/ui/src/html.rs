//! Converts text and localised messages to safe HTML.

use askama::filters::{Html, Safe, escape};

use fluent_bundle::FluentArgs;

use crate::text::Lang;

/// Placeholders for arguments while a message is formatted. None of Woad's messages contains them.
const PLACES: [char; 2] = ['\u{e000}', '\u{e001}'];

/// Escapes text for use in an element's content or a quoted attribute.
#[must_use]
pub fn escaped(text: &str) -> String {
    escape(text, Html).map_or_else(|_| String::new(), |safe| safe.to_string())
}

/// Converts plain text to safe HTML.
#[must_use]
pub fn plain(text: &str) -> Safe<String> {
    Safe(escaped(text))
}

/// Wraps user-supplied text in its own element, so that its writing direction does not affect the surrounding text.
#[must_use]
pub fn isolated(text: &str) -> String {
    format!("<bdi dir=\"auto\">{}</bdi>", escaped(text))
}

/// Renders a message with one user-supplied text argument.
#[must_use]
pub fn around(lang: Lang, key: &str, name: &'static str, value: &str) -> Safe<String> {
    fill(lang, key, &[(name, isolated(value))])
}

/// Renders a link to another page of Woad.
#[must_use]
pub fn inner_link(href: &str, words: &str) -> Safe<String> {
    Safe(format!("<a href=\"{}\">{}</a>", escaped(href), escaped(words)))
}

/// Renders a link to another site or an email address. A site opens in a new tab, so that form input is not lost.
#[must_use]
pub fn link(href: &str, words: &str) -> Safe<String> {
    let beside = if href.starts_with("mailto:") { "" } else { " target=\"_blank\" rel=\"noopener noreferrer\"" };
    Safe(format!("<a href=\"{}\"{beside}>{}</a>", escaped(href), isolated(words)))
}

/// Renders the statement that submitting the form accepts the acceptable use policy. The policy opens in a new tab, so
/// that form input is not lost.
#[must_use]
pub fn rules_link(lang: Lang) -> Safe<String> {
    let words = escaped(&lang.text("register-rules-link"));
    let link = format!("<a href=\"/rules\" target=\"_blank\" rel=\"noopener\">{words}</a>");
    fill(lang, "register-rules", &[("rules", link)])
}

/// Renders a message whose argument is a link rendered by [`link`].
#[must_use]
pub fn around_link(lang: Lang, key: &str, name: &'static str, href: &str, words: &str) -> Safe<String> {
    fill(lang, key, &[(name, link(href, words).0)])
}

/// Renders a message with two user-supplied text arguments.
#[must_use]
pub fn around_two(lang: Lang, key: &str, one: (&'static str, &str), other: (&'static str, &str)) -> Safe<String> {
    fill(lang, key, &[one, other].map(|(name, value)| (name, isolated(value))))
}

/// Renders a message with at most two arguments, which are already HTML.
#[must_use]
pub fn fill(lang: Lang, key: &str, values: &[(&'static str, String)]) -> Safe<String> {
    let mut args = FluentArgs::new();
    for ((name, _), place) in values.iter().zip(PLACES) {
        args.set(*name, place.to_string());
    }
    let mut out = escaped(&lang.format(key, &args));
    // Find all placeholders before inserting any value, so that a value that contains a placeholder character stays
    // unchanged.
    let mut parts = vec![(String::new(), None)];
    for c in out.drain(..) {
        match PLACES.iter().zip(values).find(|(place, _)| **place == c) {
            Some((_, (_, value))) => parts.push((String::new(), Some(value.as_str()))),
            None => parts.last_mut().into_iter().for_each(|(text, _)| text.push(c)),
        }
    }
    Safe(parts.into_iter().flat_map(|(text, value)| [value.unwrap_or_default().to_owned(), text]).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_in_a_message_is_escaped_and_isolated() {
        let said = around(Lang::En, "login-for", "client", "<b>\u{202e}x");
        assert_eq!(said.0, "to continue to <bdi dir=\"auto\">&#60;b&#62;\u{202e}x</bdi>");
        let both = around_two(Lang::En, "link-words", ("user", "\u{e001}<"), ("organisation", "b"));
        let start = "The account <bdi dir=\"auto\">\u{e001}&#60;</bdi> at <bdi dir=\"auto\">b</bdi> gets";
        assert!(both.0.starts_with(start), "{}", both.0);
    }
}

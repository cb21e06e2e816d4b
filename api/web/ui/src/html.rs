//! Converts text and localised messages to safe HTML.

use askama::filters::{Html, Safe, escape};

use fluent_bundle::FluentArgs;

use crate::i18n::Lang;

/// Placeholders for arguments while a message is formatted. None of Woad's messages contains them.
const PLACEHOLDERS: [char; 2] = ['\u{e000}', '\u{e001}'];

/// Escapes text for use in an element's content or a quoted attribute.
#[must_use]
pub fn escape_text(text: &str) -> String {
    escape(text, Html).map_or_else(|_| String::new(), |safe| safe.to_string())
}

/// Converts plain text to safe HTML.
#[must_use]
pub fn plain(text: &str) -> Safe<String> {
    Safe(escape_text(text))
}

/// Wraps user-supplied text in its own element, so that its writing direction does not affect the surrounding text.
#[must_use]
pub fn isolate(text: &str) -> String {
    format!("<bdi dir=\"auto\">{}</bdi>", escape_text(text))
}

/// Renders a message with one user-supplied text argument.
#[must_use]
pub fn message_with_text(lang: Lang, key: &str, name: &'static str, value: &str) -> Safe<String> {
    message_with_html(lang, key, &[(name, isolate(value))])
}

/// Renders a link to another page of Woad.
#[must_use]
pub fn internal_link(href: &str, label: &str) -> Safe<String> {
    Safe(format!("<a href=\"{}\">{}</a>", escape_text(href), escape_text(label)))
}

/// Renders a link to another site or an email address. A site opens in a new tab, so that form input is not lost.
#[must_use]
pub fn external_link(href: &str, label: &str) -> Safe<String> {
    let target_attributes =
        if href.starts_with("mailto:") { "" } else { " target=\"_blank\" rel=\"noopener noreferrer\"" };
    Safe(format!("<a href=\"{}\"{target_attributes}>{}</a>", escape_text(href), isolate(label)))
}

/// Renders the statement that submitting the form accepts the acceptable use policy. The policy opens in a new tab, so
/// that form input is not lost.
#[must_use]
pub fn aup_acceptance(lang: Lang) -> Safe<String> {
    let label = escape_text(&lang.text("register-aup-link"));
    let link = format!("<a href=\"/rules\" target=\"_blank\" rel=\"noopener\">{label}</a>");
    message_with_html(lang, "register-aup", &[("rules", link)])
}

/// Renders a message whose argument is a link rendered by [`external_link`].
#[must_use]
pub fn message_with_link(lang: Lang, key: &str, name: &'static str, href: &str, label: &str) -> Safe<String> {
    message_with_html(lang, key, &[(name, external_link(href, label).0)])
}

/// Renders a message with two user-supplied text arguments.
#[must_use]
pub fn message_with_two_texts(
    lang: Lang,
    key: &str,
    first: (&'static str, &str),
    second: (&'static str, &str),
) -> Safe<String> {
    message_with_html(lang, key, &[first, second].map(|(name, value)| (name, isolate(value))))
}

/// Renders a message with at most two arguments, which are already HTML.
#[must_use]
pub fn message_with_html(lang: Lang, key: &str, values: &[(&'static str, String)]) -> Safe<String> {
    let mut args = FluentArgs::new();
    for ((name, _), placeholder) in values.iter().zip(PLACEHOLDERS) {
        args.set(*name, placeholder.to_string());
    }
    let mut out = escape_text(&lang.format(key, &args));
    // Find all placeholders before inserting any value, so that a value that contains a placeholder character stays
    // unchanged.
    let mut parts = vec![(String::new(), None)];
    for c in out.drain(..) {
        match PLACEHOLDERS.iter().zip(values).find(|(placeholder, _)| **placeholder == c) {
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
        let rendered = message_with_text(Lang::En, "login-for", "client", "<b>\u{202e}x");
        assert_eq!(rendered.0, "to continue to <bdi dir=\"auto\">&#60;b&#62;\u{202e}x</bdi>");
        let message = message_with_two_texts(Lang::En, "link-text", ("user", "\u{e001}<"), ("organisation", "b"));
        let start =
            "Choose a password for the account <bdi dir=\"auto\">\u{e001}&#60;</bdi> at <bdi dir=\"auto\">b</bdi>.";
        assert!(message.0.starts_with(start), "{}", message.0);
    }
}

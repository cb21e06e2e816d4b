//! Formats scopes for use in sentences. All strings here are HTML; [`strip_html`] converts them to plain text.

use woad_identity::text::to_single_line;
use woad_identity::tokens::scope_policy::{MatchingPolicy, PolicyRule};
use woad_ui::html::{escape_text, isolate, message_with_html};
use woad_ui::i18n::Lang;

/// The maximum number of scopes listed in a sentence. The policy's page shows all of them.
const MAX_LISTED_SCOPES: usize = 5;
/// The total length in bytes up to which a sentence lists more than one scope.
const MAX_LISTED_BYTES: usize = 200;
/// The number of characters of a policy's note that a list shows.
const MAX_NOTE_CHARS: usize = 120;

/// Which of a policy's scopes a sentence lists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ListedScopes {
    First,
    All,
}

/// Formats a machine-readable value, such as a scope, as a `code` element.
pub(super) fn code_html(text: &str) -> String {
    format!("<code dir=\"auto\">{}</code>", escape_text(text))
}

/// Formats user-supplied text as HTML. Empty text stays empty.
pub(super) fn user_text_html(text: &str) -> String {
    if text.is_empty() { String::new() } else { isolate(text) }
}

/// Formats the start of a policy's note as HTML.
pub(super) fn short_note_html(note: &str) -> String {
    user_text_html(&to_single_line(note, MAX_NOTE_CHARS))
}

/// Removes the markup from HTML that we generated, for use in CSV files, searches, titles and outcome messages.
pub(super) fn strip_html(html: &str) -> String {
    // All user-supplied text is escaped, so every `<` starts an element.
    let mut parts = html.split('<');
    let first = parts.next().unwrap_or_default().to_owned();
    let text = parts.fold(first, |text, part| text + part.split_once('>').map_or("", |(_, after)| after));
    let escapes = [("&#60;", "<"), ("&#62;", ">"), ("&#34;", "\""), ("&#39;", "'"), ("&#38;", "&")];
    escapes.into_iter().fold(text, |text, (escaped, character)| text.replace(escaped, character))
}

/// Joins items as "a, b and c" for a permit rule, or as "a, b or c" for a deny rule.
fn join_items(lang: Lang, rule: PolicyRule, items: &[String]) -> String {
    let [first @ .., last] = items else { return String::new() };
    if first.is_empty() {
        return last.clone();
    }
    let key = if rule == PolicyRule::Permit { "list" } else { "policy-or" };
    message_with_html(lang, key, &[("items", first.join(", ")), ("last", last.clone())]).0
}

/// Formats a policy's scopes, each according to its matching mode.
pub(super) fn format_scopes<'a>(
    lang: Lang,
    rule: PolicyRule,
    scopes: impl ExactSizeIterator<Item = (MatchingPolicy, &'a str)>,
    listed: ListedScopes,
) -> String {
    let total = scopes.len();
    let mut items = Vec::new();
    let mut bytes = 0;
    for (matching, text) in scopes {
        bytes += text.len();
        let is_full = items.len() == MAX_LISTED_SCOPES || (bytes > MAX_LISTED_BYTES && !items.is_empty());
        if is_full && listed == ListedScopes::First {
            break;
        }
        items.push(format_scope(lang, matching, text));
    }
    let hidden_count = total - items.len();
    if hidden_count > 0 {
        items.push(escape_text(&lang.with("policy-more-scopes", "number", lang.format_number(hidden_count))));
    }
    join_items(lang, rule, &items)
}

fn format_scope(lang: Lang, matching: MatchingPolicy, scope: &str) -> String {
    match (matching, scope.split_once(":/")) {
        (MatchingPolicy::Path, Some((name, ""))) => {
            message_with_html(lang, "policy-any-path", &[("scope", code_html(name))]).0
        }
        (MatchingPolicy::Path, Some((name, path))) => {
            let path = code_html(&format!("/{path}"));
            message_with_html(lang, "policy-below", &[("scope", code_html(name)), ("path", path)]).0
        }
        (MatchingPolicy::Regexp, _) => message_with_html(lang, "policy-like", &[("pattern", code_html(scope))]).0,
        (MatchingPolicy::Equal | MatchingPolicy::Path, _) => code_html(scope),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stripping_markup_restores_original_text() {
        for text in ["a <b> & \"c\" 'd'", "&#60;", "a<", "", ">"] {
            assert_eq!(strip_html(&format!("x {} y", isolate(text))), format!("x {text} y"));
        }
    }
}

//! Formats scopes for use in sentences. All strings here are HTML; [`plain`] converts them to plain text.

use woad_identity::policy::{Matching, Rule};
use woad_ui::html::{escaped, fill, isolated};
use woad_ui::text::Lang;

/// The maximum number of scopes listed in a sentence. The policy's page shows all of them.
const SHORT: usize = 5;

/// Formats a machine-readable value, such as a scope, as a `code` element.
pub(super) fn code(text: &str) -> String {
    format!("<code dir=\"auto\">{}</code>", escaped(text))
}

/// Formats user-supplied text as HTML. Empty text stays empty.
pub(super) fn written(text: &str) -> String {
    if text.is_empty() { String::new() } else { isolated(text) }
}

/// Removes the markup from HTML that we generated, for use in CSV files, searches, titles and outcome messages.
pub(super) fn plain(html: &str) -> String {
    // All user-supplied text is escaped, so every `<` starts an element.
    let mut parts = html.split('<');
    let first = parts.next().unwrap_or_default().to_owned();
    let text = parts.fold(first, |text, part| text + part.split_once('>').map_or("", |(_, after)| after));
    let escapes = [("&#60;", "<"), ("&#62;", ">"), ("&#34;", "\""), ("&#39;", "'"), ("&#38;", "&")];
    escapes.into_iter().fold(text, |text, (escaped, character)| text.replace(escaped, character))
}

/// Joins items as "a, b and c" for a permit rule, or as "a, b or c" for a deny rule.
fn list(lang: Lang, rule: Rule, items: &[String]) -> String {
    let [first @ .., last] = items else { return String::new() };
    if first.is_empty() {
        return last.clone();
    }
    let key = if rule == Rule::Permit { "list" } else { "rules-of-access-or" };
    fill(lang, key, &[("items", first.join(", ")), ("last", last.clone())]).0
}

/// Formats a policy's scopes, each according to its matching mode.
pub(super) fn scopes<'a>(lang: Lang, rule: Rule, scopes: impl ExactSizeIterator<Item = (Matching, &'a str)>) -> String {
    let more = scopes.len().saturating_sub(SHORT);
    let mut items: Vec<String> = scopes.take(SHORT).map(|(matching, text)| scope(lang, matching, text)).collect();
    if more > 0 {
        items.push(escaped(&lang.with("rules-of-access-more-scopes", "number", lang.number(more))));
    }
    list(lang, rule, &items)
}

fn scope(lang: Lang, matching: Matching, scope: &str) -> String {
    match (matching, scope.split_once(":/")) {
        (Matching::Path, Some((name, ""))) => fill(lang, "rules-of-access-any-path", &[("scope", code(name))]).0,
        (Matching::Path, Some((name, path))) => {
            let path = code(&format!("/{path}"));
            fill(lang, "rules-of-access-below", &[("scope", code(name)), ("path", path)]).0
        }
        (Matching::Regexp, _) => fill(lang, "rules-of-access-like", &[("pattern", code(scope))]).0,
        (Matching::Equal | Matching::Path, _) => code(scope),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_without_its_markup_is_what_somebody_wrote() {
        for text in ["a <b> & \"c\" 'd'", "&#60;", "a<", "", ">"] {
            assert_eq!(plain(&format!("x {} y", isolated(text))), format!("x {text} y"));
        }
    }
}

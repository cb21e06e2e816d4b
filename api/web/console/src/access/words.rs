//! Scopes inside sentences. All texts here are HTML; [`plain`] makes plain text of them.

use woad_identity::policy::{Matching, Rule};
use woad_ui::html::{escaped, fill, isolated};
use woad_ui::text::Lang;

/// Scopes that a sentence names; the page about its rule has them all.
const SHORT: usize = 5;

/// What programs read, such as a scope.
pub(super) fn code(text: &str) -> String {
    format!("<code dir=\"auto\">{}</code>", escaped(text))
}

/// What somebody wrote; empty: nothing.
pub(super) fn written(text: &str) -> String {
    if text.is_empty() { String::new() } else { isolated(text) }
}

/// A text of ours without its markup: for files, searches, titles and outcomes.
pub(super) fn plain(html: &str) -> String {
    // Whatever somebody else wrote is escaped, so that each `<` begins an element.
    let mut parts = html.split('<');
    let first = parts.next().unwrap_or_default().to_owned();
    let text = parts.fold(first, |text, part| text + part.split_once('>').map_or("", |(_, after)| after));
    let escapes = [("&#60;", "<"), ("&#62;", ">"), ("&#34;", "\""), ("&#39;", "'"), ("&#38;", "&")];
    escapes.into_iter().fold(text, |text, (escaped, character)| text.replace(escaped, character))
}

/// "a, b and c"; what is forbidden is "a, b or c".
fn list(lang: Lang, rule: Rule, items: &[String]) -> String {
    let [first @ .., last] = items else { return String::new() };
    if first.is_empty() {
        return last.clone();
    }
    let key = if rule == Rule::Permit { "list" } else { "rules-of-access-or" };
    fill(lang, key, &[("items", first.join(", ")), ("last", last.clone())]).0
}

/// The scopes of a policy, each with how it is compared.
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

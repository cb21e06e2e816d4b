//! Colours comments, keys and quoted values in settings and JSON, and the values of options in commands.

use askama::filters::Safe;
use woad_ui::html::escape_text;

/// Longer texts stay plain, to limit the size of the page.
const MAX_BYTES: usize = 2000;

fn span(class: &str, text: &str) -> String {
    format!("<span class=\"{class}\">{}</span>", escape_text(text))
}

fn highlight_line(mut line: &str) -> String {
    if line.starts_with('#') {
        return span("c", line);
    }
    let mut html = String::new();
    while let Some((before, rest)) = line.split_once('"')
        && let Some((quoted, after)) = rest.split_once('"')
    {
        html.push_str(&escape_text(before));
        html.push_str(&span(if after.starts_with(':') { "k" } else { "v" }, &format!("\"{quoted}\"")));
        line = after;
    }
    html.push_str(&escape_text(line));
    html
}

/// Returns the escaped text with markup for its colours.
pub(crate) fn highlight(text: impl AsRef<str>) -> Safe<String> {
    let text = text.as_ref();
    let lines = text.lines().map(|line| if text.len() > MAX_BYTES { escape_text(line) } else { highlight_line(line) });
    Safe(lines.collect::<Vec<_>>().join("\n"))
}

/// Like [`highlight`], for a shell command in which a value extends from `=` to the end of its line.
pub(crate) fn highlight_command(text: impl AsRef<str>) -> Safe<String> {
    let lines = text.as_ref().lines().map(|line| match line.split_once('=') {
        Some((name, value)) => format!("{}={}", escape_text(name), span("v", value)),
        None => escape_text(line),
    });
    Safe(lines.collect::<Vec<_>>().join("\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_of_a_command_are_coloured_and_escaped() {
        let expected = format!("{0}=<span class=\"v\">{0}</span>\n{0}", escape_text("<a>"));
        assert_eq!(highlight_command("<a>=<a>\n<a>").0, expected);
    }

    #[test]
    fn all_text_is_kept_and_escaped() {
        let text = "# <a>\n<b> \"<key>\": \"<value>\" \"<open";
        let tags = ["<span class=\"c\">", "<span class=\"k\">", "<span class=\"v\">", "</span>"];
        let plain = tags.iter().fold(highlight(text).0, |html, tag| html.replace(tag, ""));
        assert!(!plain.contains('<'));
        assert_eq!(woad_test_realm::markup::unescape(&plain), text);
    }
}

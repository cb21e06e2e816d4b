//! Renders an administrator's Markdown as safe HTML, for an element with the class `prose`.
//!
//! Raw HTML is shown as text, images are replaced by their descriptions, and links are limited to `http`, `https` and
//! `mailto`. Text that was not written as Markdown keeps its line breaks and clause numbers, and its addresses become
//! links.

use askama::filters::Safe;
use linkify::{LinkFinder, LinkKind};
use pulldown_cmark::{Event, HeadingLevel, LinkType, Parser, Tag, TagEnd, TextMergeWithOffset, html};
use url::Url;

use crate::html::escape_text;

/// The part of a page's 100 KiB that a document may take.
const MAX_HTML_BYTES: usize = 80 * 1024;

/// Renders a document. Its headings start at `h2`, because the page has the `h1`. If the markup would make the page too
/// large, the whole document is shown as plain text. Returns `None` if even that is too large.
#[must_use]
pub fn render(source: &str) -> Option<Safe<String>> {
    let fits = |html: &String| html.len() <= MAX_HTML_BYTES;
    let as_plain_text = || Some(format!("<pre>{}</pre>", escape_text(source))).filter(fits);
    Some(to_html(source)).filter(fits).or_else(as_plain_text).map(Safe)
}

/// Renders as much of a document as fits on a page that also contains its source. If that is only the beginning, it is
/// followed by `truncation_note`.
#[must_use]
pub fn render_preview(source: &str, truncation_note: &str) -> Safe<String> {
    // Browsers submit each line break as two bytes.
    let room = MAX_HTML_BYTES.saturating_sub(escape_text(source).len() + source.lines().count());
    let mut output = to_html(source);
    let mut length = source.chars().count();
    while output.len() > room && length != 0 {
        length /= 2;
        let beginning: String = source.chars().take(length).chain(['…']).collect();
        output = format!("{}<p class=\"muted\">{}</p>", to_html(&beginning), escape_text(truncation_note));
    }
    Safe(output)
}

fn to_html(source: &str) -> String {
    let mut sanitiser = Sanitiser::default();
    for (event, range) in TextMergeWithOffset::new(Parser::new(source).into_offset_iter()) {
        sanitiser.push(event, source.get(range).unwrap_or_default());
    }
    let mut output = String::new();
    html::push_html(&mut output, sanitiser.events.into_iter());
    output
}

#[derive(Default)]
struct Sanitiser<'a> {
    events: Vec<Event<'a>>,
    /// The written levels of the current heading and of those above it.
    outline: Vec<HeadingLevel>,
    is_in_link: bool,
}

impl<'a> Sanitiser<'a> {
    /// Adds the safe equivalent of an event that was parsed from `source`.
    fn push(&mut self, event: Event<'a>, source: &str) {
        match event {
            Event::Text(text) | Event::Html(text) | Event::InlineHtml(text) => self.push_text(&text),
            Event::SoftBreak | Event::HardBreak => self.push_markup("<br>".to_owned()),
            Event::Start(Tag::HtmlBlock) => self.events.push(Event::Start(Tag::Paragraph)),
            Event::End(TagEnd::HtmlBlock) => self.events.push(Event::End(TagEnd::Paragraph)),
            // A fence's language would become a class name.
            Event::Start(Tag::CodeBlock(_)) => self.push_markup("<pre><code>".to_owned()),
            Event::Start(Tag::Image { .. }) | Event::End(TagEnd::Image) => {}
            Event::Start(Tag::Link { link_type, dest_url, .. }) => {
                self.open_link(&dest_url, link_type == LinkType::Email);
            }
            Event::End(TagEnd::Link) => self.close_link(),
            Event::Start(Tag::Heading { level, .. }) => {
                self.outline.retain(|above| *above < level);
                self.outline.push(level);
                self.push_markup(format!("<h{}>", self.heading_level()));
            }
            Event::End(TagEnd::Heading(_)) => self.push_markup(format!("</h{}>", self.heading_level())),
            Event::Start(Tag::Item) => {
                // Markdown numbers items consecutively, which would renumber a policy that skips a clause.
                let number = source.split(['.', ')']).next().and_then(|marker| marker.trim().parse::<u32>().ok());
                let value = number.filter(|number| *number > 1).map(|number| format!(" value=\"{number}\""));
                self.push_markup(format!("<li{}>", value.unwrap_or_default()));
            }
            other => self.events.push(other),
        }
    }

    /// Returns the level of the current heading in the page, where no level is skipped.
    fn heading_level(&self) -> usize {
        (self.outline.len() + 1).min(6)
    }

    fn push_markup(&mut self, markup: String) {
        self.events.push(Event::Html(markup.into()));
    }

    fn push_text(&mut self, text: &str) {
        for span in LinkFinder::new().spans(text) {
            let link_kind = span.kind().filter(|_| !self.is_in_link);
            if let Some(kind) = link_kind {
                self.open_link(span.as_str(), *kind == LinkKind::Email);
            }
            self.push_markup(escape_text(span.as_str()).replace('\n', "<br>"));
            if link_kind.is_some() {
                self.close_link();
            }
        }
    }

    /// Starts a link, unless its target is not allowed. It opens in a new tab, so that a sign-in is not interrupted.
    fn open_link(&mut self, target: &str, is_email_address: bool) {
        self.close_link();
        let url = if is_email_address { Url::parse(&format!("mailto:{target}")) } else { Url::parse(target) };
        let Ok(url) = url else { return };
        let attributes = match url.scheme() {
            "http" | "https" => " target=\"_blank\" rel=\"noopener noreferrer\"",
            "mailto" => "",
            _ => return,
        };
        self.push_markup(format!("<a href=\"{}\"{attributes}>", escape_text(url.as_str())));
        self.is_in_link = true;
    }

    fn close_link(&mut self) {
        if std::mem::take(&mut self.is_in_link) {
            self.push_markup("</a>".to_owned());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn render_compactly(source: &str) -> String {
        render(source).unwrap().0.replace('\n', "").replace(" target=\"_blank\" rel=\"noopener noreferrer\"", "")
    }

    #[test]
    fn markdown_and_plain_text_are_rendered() {
        for (source, expected) in [
            ("a\nb\n\n**c**", "<p>a<br>b</p><p><strong>c</strong></p>"),
            ("# a\n#### b\n# c", "<h2>a</h2><h3>b</h3><h2>c</h2>"),
            ("1. a\n3. b", "<ol><li>a</li><li value=\"3\">b</li></ol>"),
            ("(https://a.example/b_c).", "<p>(<a href=\"https://a.example/b_c\">https://a.example/b_c</a>).</p>"),
            ("a@b.example", "<p><a href=\"mailto:a@b.example\">a@b.example</a></p>"),
            ("<a@b.example>", "<p><a href=\"mailto:a@b.example\">a@b.example</a></p>"),
            ("[a](HTTPS://a.example)", "<p><a href=\"https://a.example/\">a</a></p>"),
        ] {
            assert_eq!(render_compactly(source), expected);
        }
    }

    #[test]
    fn document_with_too_much_markup_is_plain_text() {
        let source = "https://a.example\n".repeat(2_000);
        assert_eq!(render(&source).unwrap().0, format!("<pre>{source}</pre>"));
    }

    #[test]
    fn html_images_and_other_schemes_are_only_text() {
        for source in [
            "<script>a</script>",
            "a <img src=b onerror=c>",
            "<!-- a -->",
            "![a](https://a.example/b.png)",
            "[a](javascript:b) [a](JaVa&#x09;script:b) <javascript:b> javascript://a.example/b",
            "[a](data:text/html,b) [a](/logout) [a](//a.example) [c]\n\n[c]: file:///d",
        ] {
            let html = render_compactly(source).replace("<p>", "").replace("</p>", "");
            assert!(html.contains('a') && !html.contains('<'), "{html}");
        }
    }
}

//! Icons. A page refers to them by name, and carries the shape of each icon that it uses once, at its end.

use std::collections::BTreeSet;

use askama::filters::Safe;

use crate::html::escape_text;

/// One icon per line: its name, a space, and an SVG path on a grid of 20 by 20.
const SHAPES: &str = include_str!("../assets/icons.txt");
/// The markup that precedes an icon's name. Escaped text cannot contain it.
const REFERENCE: &str = "<use href=\"#i-";

/// Renders a decorative icon.
#[must_use]
pub fn icon(name: impl AsRef<str>) -> Safe<String> {
    Safe(format!("<svg class=\"icon\" aria-hidden=\"true\">{REFERENCE}{}\"/></svg>", escape_text(name.as_ref())))
}

/// Renders the icon of a tone: `good`, `warn`, `bad` or `info`.
#[must_use]
pub fn tone_icon(tone: impl AsRef<str>) -> Safe<String> {
    icon(match tone.as_ref() {
        "good" => "ok",
        "warn" => "alert",
        "bad" => "stop",
        _ => "info",
    })
}

/// Adds the shapes of the icons that a page uses.
pub(crate) fn embed_shapes(mut html: String) -> String {
    let used: BTreeSet<&str> = html.split(REFERENCE).skip(1).filter_map(|rest| rest.split('"').next()).collect();
    let shapes = SHAPES.lines().filter_map(|line| line.split_once(' ')).filter(|(name, _)| used.contains(name));
    let symbols: Vec<String> = shapes
        .map(|(name, path)| format!("<symbol id=\"i-{name}\" viewBox=\"0 0 20 20\"><path d=\"{path}\"/></symbol>"))
        .collect();
    if let Some(end) = html.rfind("</body>").filter(|_| !symbols.is_empty()) {
        html.insert_str(end, &format!("<svg class=\"unseen\" aria-hidden=\"true\">{}</svg>\n", symbols.concat()));
    }
    html
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_carries_each_used_shape_once() {
        let page = embed_shapes(format!("<body>{0}{0}{1}</body>", icon("user").0, escape_text(&icon("key").0)));
        assert_eq!(page.matches("<symbol").count(), 1);
        assert!(page.contains("<symbol id=\"i-user\""), "{page}");
    }
}

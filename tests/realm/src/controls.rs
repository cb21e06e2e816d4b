//! Checks the accessible names of a page's controls: each name must say what its control does, and controls that do
//! different things must have different names.

use std::collections::BTreeMap;

/// Returns the text of an HTML fragment without its tags.
fn plain(html: &str) -> String {
    let mut parts = html.split('<');
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| text + part.split_once('>').map_or("", |(_, after)| after))
}

/// Returns the value of an attribute in a start tag.
fn attribute<'a>(start: &'a str, name: &str) -> Option<&'a str> {
    start.split_once(&format!(" {name}=\"")).and_then(|(_, rest)| rest.split('"').next())
}

/// Returns the start tag and the content of each element with this name. Such elements must not be nested.
fn elements<'a>(html: &'a str, name: &str) -> Vec<(&'a str, &'a str)> {
    let (begin, end) = (format!("<{name}"), format!("</{name}>"));
    let parts = html.split(begin.as_str()).skip(1).filter(|part| part.starts_with([' ', '>']));
    parts
        .filter_map(|part| part.split_once('>').map(|(start, rest)| (start, rest.split(end.as_str()).next().unwrap())))
        .collect()
}

/// Returns the accessible name of an element.
fn name(html: &str, start: &str, content: &str) -> String {
    let by_id = |id: &str| {
        let rest = html.split_once(&format!("id=\"{id}\"")).map_or("", |(_, rest)| rest);
        plain(rest.split_once('>').map_or("", |(_, rest)| rest.split("</").next().unwrap()))
    };
    let labelled =
        attribute(start, "aria-labelledby").map(|ids| ids.split(' ').map(by_id).collect::<Vec<_>>().join(" "));
    let name = labelled.or_else(|| attribute(start, "aria-label").map(plain)).unwrap_or_else(|| plain(content));
    name.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Returns the accessible names of links, buttons and fields that are empty, or shared by controls that do different
/// things.
pub fn unclear(html: &str) -> Vec<String> {
    let mut all: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let mut add = |name: String, does: String| {
        let known = all.entry(name).or_default();
        if !known.contains(&does) {
            known.push(does);
        }
    };
    for (start, content) in elements(html, "a") {
        add(name(html, start, content), attribute(start, "href").unwrap().to_owned());
    }
    for (place, (start, content)) in elements(html, "summary").into_iter().enumerate() {
        add(name(html, start, content), format!("opens {place}"));
    }
    for (form, within) in elements(html, "form") {
        let mut sends = attribute(form, "action").unwrap_or_default().to_owned();
        for input in within.split("<input ").skip(1).filter(|input| input.starts_with("type=\"hidden\"")) {
            let (name, value) =
                (attribute(&format!(" {input}"), "name").unwrap().to_owned(), attribute(input, "value"));
            if !["csrf", "by"].contains(&name.as_str()) {
                sends += " ";
                sends += &name;
                sends += "=";
                sends += value.unwrap();
            }
        }
        for (start, content) in elements(within, "button") {
            let own = [attribute(start, "name"), attribute(start, "value"), attribute(start, "data-copy")];
            add(name(html, start, content), format!("sends {sends} {own:?}"));
        }
        for (start, content) in elements(within, "label") {
            if let Some(field) = attribute(start, "for") {
                add(name(html, start, content), format!("is {sends} {field}"));
            }
        }
    }
    all.into_iter().filter(|(name, does)| name.is_empty() || does.len() > 1).map(|one| format!("{one:?}")).collect()
}

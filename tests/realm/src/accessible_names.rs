//! Checks the accessible names of a page's controls: each name must say what its control does, and controls that do
//! different things must have different names.

use std::collections::BTreeMap;

/// Returns the text of an HTML fragment without its tags.
fn strip_tags(html: &str) -> String {
    let mut parts = html.split('<');
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| text + part.split_once('>').map_or("", |(_, after)| after))
}

/// Returns the value of an attribute in a start tag.
fn attribute_value<'a>(start_tag: &'a str, name: &str) -> Option<&'a str> {
    start_tag.split_once(&format!(" {name}=\"")).and_then(|(_, rest)| rest.split('"').next())
}

/// Returns the start tag and the content of each element with this name. Such elements must not be nested.
fn find_elements<'a>(html: &'a str, name: &str) -> Vec<(&'a str, &'a str)> {
    let begin = format!("<{name}");
    let end = format!("</{name}>");
    let parts = html.split(begin.as_str()).skip(1).filter(|part| part.starts_with([' ', '>']));
    parts
        .filter_map(|part| {
            part.split_once('>').map(|(start_tag, rest)| (start_tag, rest.split(end.as_str()).next().unwrap()))
        })
        .collect()
}

/// Returns the accessible name of an element.
fn accessible_name(html: &str, start_tag: &str, content: &str) -> String {
    let text_by_id = |id: &str| {
        let rest = html.split_once(&format!("id=\"{id}\"")).map_or("", |(_, rest)| rest);
        strip_tags(rest.split_once('>').map_or("", |(_, rest)| rest.split("</").next().unwrap()))
    };
    let labelled = attribute_value(start_tag, "aria-labelledby")
        .map(|ids| ids.split(' ').map(text_by_id).collect::<Vec<_>>().join(" "));
    let name = labelled
        .or_else(|| attribute_value(start_tag, "aria-label").map(strip_tags))
        .unwrap_or_else(|| strip_tags(content));
    name.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Returns the accessible names of links, buttons and fields that are empty, or shared by controls that do different
/// things.
pub fn find_ambiguous_names(html: &str) -> Vec<String> {
    let mut by_name: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let mut add = |name: String, action: String| {
        let actions = by_name.entry(name).or_default();
        if !actions.contains(&action) {
            actions.push(action);
        }
    };
    for (start_tag, content) in find_elements(html, "a") {
        add(accessible_name(html, start_tag, content), attribute_value(start_tag, "href").unwrap().to_owned());
    }
    for (index, (start_tag, content)) in find_elements(html, "summary").into_iter().enumerate() {
        add(accessible_name(html, start_tag, content), format!("opens {index}"));
    }
    for (form, form_content) in find_elements(html, "form") {
        let mut submission = attribute_value(form, "action").unwrap_or_default().to_owned();
        for input in form_content.split("<input ").skip(1).filter(|input| input.starts_with("type=\"hidden\"")) {
            let name = attribute_value(&format!(" {input}"), "name").unwrap().to_owned();
            let value = attribute_value(input, "value");
            if !["csrf", "by"].contains(&name.as_str()) {
                submission += " ";
                submission += &name;
                submission += "=";
                submission += value.unwrap();
            }
        }
        for (start_tag, content) in find_elements(form_content, "button") {
            let button_attributes = [
                attribute_value(start_tag, "name"),
                attribute_value(start_tag, "value"),
                attribute_value(start_tag, "data-copy"),
            ];
            add(accessible_name(html, start_tag, content), format!("sends {submission} {button_attributes:?}"));
        }
        for (start_tag, content) in find_elements(form_content, "label") {
            if let Some(field) = attribute_value(start_tag, "for") {
                add(accessible_name(html, start_tag, content), format!("is {submission} {field}"));
            }
        }
    }
    by_name
        .into_iter()
        .filter(|(name, action)| name.is_empty() || action.len() > 1)
        .map(|control| format!("{control:?}"))
        .collect()
}

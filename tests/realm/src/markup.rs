//! A strict checker for Woad's own HTML, which must be well-formed, labelled, and free of inline scripts and styles.

use std::collections::BTreeSet;

/// The start tag of an element, for tests to inspect.
#[derive(Clone, Debug)]
pub struct HtmlElement {
    /// The tag name.
    pub name: String,
    /// The attributes, in document order.
    pub attributes: Vec<(String, String)>,
}

impl HtmlElement {
    /// Returns the value of an attribute.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.attributes.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str())
    }
}

const VOID_ELEMENTS: [&str; 6] = ["meta", "link", "img", "input", "br", "hr"];
/// The SVG elements, which may close themselves.
const SVG_ELEMENTS: [&str; 10] = ["svg", "symbol", "use", "g", "path", "polyline", "rect", "line", "circle", "text"];
/// All other elements that the templates use.
const ALLOWED_ELEMENTS: &[&str] = &[
    "html",
    "head",
    "meta",
    "title",
    "link",
    "body",
    "header",
    "img",
    "span",
    "main",
    "h1",
    "h2",
    "p",
    "a",
    "div",
    "ul",
    "li",
    "form",
    "input",
    "label",
    "button",
    "select",
    "option",
    "dl",
    "dt",
    "dd",
    "code",
    "strong",
    "bdi",
    "br",
    "script",
    "table",
    "thead",
    "tbody",
    "tr",
    "th",
    "td",
    "time",
    "section",
    "nav",
    "footer",
    "details",
    "summary",
    "textarea",
    "fieldset",
    "legend",
    "h3",
    "h4",
    "b",
    "em",
    "small",
    "ol",
    "pre",
    "hr",
    "progress",
    "template",
    "blockquote",
];

/// Resolves the character references in a text.
pub fn unescape(text: &str) -> String {
    text.replace("&#60;", "<").replace("&#62;", ">").replace("&#34;", "\"").replace("&#39;", "'").replace("&#38;", "&")
}

/// Parses a page into its elements.
///
/// # Panics
/// If the page is not well-formed, or contains markup that Woad's pages do not use.
pub fn parse(html: &str) -> Vec<HtmlElement> {
    let mut rest = html.strip_prefix("<!DOCTYPE html>").expect("a doctype");
    let mut open = Vec::new();
    let mut out = Vec::new();
    while let Some(start) = rest.find('<') {
        let text = &rest[..start];
        assert!(!text.contains('>'), "a stray '>' in {text:?}");
        for reference in text.split('&').skip(1) {
            assert!(reference.starts_with('#') && reference.contains(';'), "a stray '&' before {reference:?}");
        }
        rest = &rest[start + 1..];
        if let Some(after) = rest.strip_prefix('/') {
            let (name, after) = after.split_once('>').expect("an end tag is not closed");
            assert_eq!(open.pop().as_deref(), Some(name), "end tags must match their start tags");
            rest = after;
            continue;
        }
        let (element, after) = parse_start_tag(rest);
        let name = element.name.as_str();
        let is_svg = SVG_ELEMENTS.contains(&name);
        assert!(is_svg || ALLOWED_ELEMENTS.contains(&name), "<{name}> is not an allowed element");
        let closes_itself = is_svg && rest[..rest.len() - after.len()].ends_with("/>");
        if !closes_itself && !VOID_ELEMENTS.contains(&name) {
            open.push(element.name.clone());
        }
        out.push(element);
        rest = after;
    }
    assert!(open.is_empty(), "unclosed elements: {open:?}");
    assert!(rest.trim().is_empty(), "text after the last tag: {rest:?}");
    out
}

fn parse_start_tag(text: &str) -> (HtmlElement, &str) {
    let end = text.find(|c: char| c.is_ascii_whitespace() || c == '>').expect("a start tag is not closed");
    let name = text[..end].to_owned();
    let mut attributes = Vec::<(String, String)>::new();
    let mut rest = &text[end..];
    loop {
        rest = rest.trim_start();
        if let Some(after) = rest.strip_prefix('>').or_else(|| rest.strip_prefix("/>")) {
            return (HtmlElement { name, attributes }, after);
        }
        let end = rest
            .find(|c: char| c.is_ascii_whitespace() || matches!(c, '=' | '>'))
            .expect("an attribute is not terminated");
        let attribute = rest[..end].to_owned();
        let is_name = ["viewBox", "preserveAspectRatio", "x1", "x2", "y1", "y2"].contains(&attribute.as_str())
            || attribute.chars().all(|c| c.is_ascii_lowercase() || c == '-');
        assert!(!attribute.is_empty() && is_name, "{attribute}");
        assert!(!attributes.iter().any(|(key, _)| *key == attribute), "{attribute} occurs twice");
        assert!(!attribute.starts_with("on") && attribute != "style", "{attribute} acts");
        rest = &rest[end..];
        let value = rest.strip_prefix("=\"").map_or(String::new(), |after| {
            let (value, after) = after.split_once('"').expect("an attribute value has no closing quote");
            assert!(!value.contains('<'), "an unescaped '<' in {value:?}");
            rest = after;
            unescape(value)
        });
        attributes.push((attribute, value));
    }
}

/// Checks the rules that apply to every page, and returns its elements.
pub fn check(html: &str) -> Vec<HtmlElement> {
    let elements = parse(html);
    let elements_named = |name: &'static str| elements.iter().filter(move |element| element.name == name);
    assert_eq!(elements_named("h1").count(), 1, "a page must have exactly one h1");
    assert_eq!(elements_named("main").count(), 1, "a page must have exactly one main");
    assert_eq!(elements_named("title").count(), 1, "a page must have exactly one title");
    assert!(!html.contains("<title></title>") && !html.contains("<title> "), "the title must not be empty");
    let lang = elements_named("html").next().and_then(|html| html.get("lang").map(str::to_owned));
    assert!(matches!(lang.as_deref(), Some("en" | "de" | "fr" | "it")), "a language: {lang:?}");
    for script in elements_named("script") {
        assert!(script.get("src").is_some_and(|src| src.starts_with("/woad/")), "scripts must be served from /woad/");
    }
    assert!(!html.contains("<script>"), "inline scripts are not allowed");
    let ids: Vec<&str> = elements.iter().filter_map(|element| element.get("id")).collect();
    assert_eq!(ids.iter().collect::<BTreeSet<_>>().len(), ids.len(), "IDs must be unique: {ids:?}");
    let labelled: Vec<&str> = elements_named("label").filter_map(|label| label.get("for")).collect();
    for field in elements_named("select").chain(elements_named("textarea")) {
        assert!(field.get("id").is_some_and(|id| labelled.contains(&id)), "a select or textarea must have a label");
    }
    for input in elements_named("input") {
        let kind = input.get("type").expect("an input must have a type");
        let is_visible = !matches!(kind, "hidden" | "radio") && input.get("hidden").is_none();
        if is_visible {
            let id = input.get("id").expect("a visible input must have an ID");
            assert!(labelled.contains(&id), "{id} must have a label");
            assert!(input.get("autocomplete").is_some(), "{id} must have an autocomplete attribute");
        }
    }
    for element in &elements {
        for attribute in ["aria-describedby", "aria-labelledby"] {
            for id in element.get(attribute).unwrap_or_default().split_ascii_whitespace() {
                assert!(ids.contains(&id), "{attribute} names {id}");
            }
        }
        for url in ["src", "href", "action"].into_iter().filter_map(|name| element.get(name)) {
            let is_local = url.starts_with('/') && !url.starts_with("//") || url.starts_with('#');
            let external_schemes = ["https://", "http://", "mailto:"];
            let link = element.name == "a" && external_schemes.iter().any(|scheme| url.starts_with(scheme));
            assert!(is_local || link, "{url} must be local, or the target of a link");
        }
        if let Some(fragment) = element.get("href").and_then(|href| href.strip_prefix('#')) {
            assert!(ids.contains(&fragment), "#{fragment} must exist in the page");
        }
        if element.name == "img" {
            assert!(element.get("alt").is_some_and(|alt| !alt.is_empty()), "images must have alt text");
        }
    }
    elements
}

/// Returns the value of the input with this name, whether hidden or not.
pub fn input_value(elements: &[HtmlElement], name: &str) -> Option<String> {
    let input_element = elements.iter().find(|element| element.name == "input" && element.get("name") == Some(name))?;
    Some(input_element.get("value").unwrap_or_default().to_owned())
}

//! A minimal HTML form parser, sufficient for a client that fills in and submits forms.

use std::sync::LazyLock;

use regex::Regex;

/// A form, with the fields that a browser would send if it were submitted unchanged.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HtmlForm {
    /// The URL to post to. If empty, the page's own URL is used.
    pub action: String,
    /// The names and values of inputs, of named buttons, and of selects that have a selected option.
    pub fields: Vec<(String, String)>,
}

impl HtmlForm {
    /// Returns whether the form has an input or button with this name.
    #[must_use]
    pub fn has_field(&self, name: &str) -> bool {
        self.fields.iter().any(|(field, _)| field == name)
    }

    /// Returns the value of an input, or an empty string if there is none.
    #[must_use]
    pub fn value(&self, name: &str) -> &str {
        self.fields.iter().find(|(field, _)| field == name).map_or("", |(_, value)| value)
    }

    /// Sets the value of an input, adding the input if the form lacks it.
    #[must_use]
    pub fn with(mut self, name: &str, value: &str) -> Self {
        self = self.without(name);
        self.fields.push((name.to_owned(), value.to_owned()));
        self
    }

    /// Removes an input or button.
    #[must_use]
    pub fn without(mut self, name: &str) -> Self {
        self.fields.retain(|(field, _)| field != name);
        self
    }
}

fn compile_regex(text: &str) -> Regex {
    Regex::new(text).unwrap()
}

static FORMS: LazyLock<Regex> = LazyLock::new(|| compile_regex(r"(?is)<form\b([^>]*)>(.*?)</form>"));
static INPUTS: LazyLock<Regex> = LazyLock::new(|| compile_regex(r"(?is)<(input|button|textarea)\b([^>]*)>"));
static SELECTS: LazyLock<Regex> = LazyLock::new(|| compile_regex(r"(?is)<select\b([^>]*)>(.*?)</select>"));
static OPTIONS: LazyLock<Regex> = LazyLock::new(|| compile_regex(r"(?is)<option\b([^>]*)>"));
static ATTRIBUTES: LazyLock<Regex> =
    LazyLock::new(|| compile_regex(r#"(?is)([a-z-]+)(?:\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s"'>]+)))?"#));
static ENTITIES: LazyLock<Regex> = LazyLock::new(|| compile_regex(r"&(?:#(\d+)|#[xX]([0-9a-fA-F]+)|([a-z]+));"));

/// Replaces the character references in HTML text.
#[must_use]
pub fn unescape_html(text: &str) -> String {
    let parse_char = |number: &str, radix| u32::from_str_radix(number, radix).ok().and_then(char::from_u32);
    let replaced = ENTITIES.replace_all(text, |captures: &regex::Captures<'_>| {
        let decoded = match (captures.get(1), captures.get(2), captures.get(3).map(|name| name.as_str())) {
            (Some(decimal), _, _) => parse_char(decimal.as_str(), 10),
            (_, Some(hex), _) => parse_char(hex.as_str(), 16),
            (_, _, Some("amp")) => Some('&'),
            (_, _, Some("lt")) => Some('<'),
            (_, _, Some("gt")) => Some('>'),
            (_, _, Some("quot")) => Some('"'),
            (_, _, Some("apos")) => Some('\''),
            _ => None,
        };
        decoded.map_or_else(|| captures.get(0).map_or("", |whole| whole.as_str()).to_owned(), String::from)
    });
    replaced.into_owned()
}

fn parse_attributes(tag: &str) -> Vec<(String, String)> {
    let attribute_value = |captures: &regex::Captures<'_>| {
        (2..=4).find_map(|group| captures.get(group)).map_or("", |group_match| group_match.as_str()).to_owned()
    };
    let matches = ATTRIBUTES.captures_iter(tag);
    matches
        .filter_map(|captures| {
            Some((captures.get(1)?.as_str().to_ascii_lowercase(), unescape_html(&attribute_value(&captures))))
        })
        .collect()
}

fn find_attribute<'a>(attributes: &'a [(String, String)], name: &str) -> Option<&'a str> {
    attributes.iter().find(|(attribute, _)| attribute == name).map(|(_, value)| value.as_str())
}

/// Returns the name and value that an input submits, if any.
fn parse_input(tag_name: &str, attributes: &[(String, String)]) -> Option<(String, String)> {
    let name = find_attribute(attributes, "name").filter(|name| !name.is_empty())?;
    let choice = tag_name == "input" && matches!(find_attribute(attributes, "type"), Some("checkbox" | "radio"));
    if choice && find_attribute(attributes, "checked").is_none() {
        return None;
    }
    let default = if choice { "on" } else { "" };
    Some((name.to_owned(), find_attribute(attributes, "value").unwrap_or(default).to_owned()))
}

/// Returns the name and value that a select submits, or `None` if no option is preselected.
fn parse_select(select: &str, options: &str) -> Option<(String, String)> {
    let mut options =
        OPTIONS.captures_iter(options).filter_map(|option| Some(parse_attributes(option.get(1)?.as_str())));
    let selected = options.find(|option| find_attribute(option, "selected").is_some())?;
    Some((
        find_attribute(&parse_attributes(select), "name")?.to_owned(),
        find_attribute(&selected, "value")?.to_owned(),
    ))
}

/// Parses all POST forms of a page.
#[must_use]
pub fn parse_forms(page: &str) -> Vec<HtmlForm> {
    let mut forms = Vec::new();
    for captures in FORMS.captures_iter(page) {
        let (Some(tag), Some(inner)) = (captures.get(1), captures.get(2)) else { continue };
        let tag = parse_attributes(tag.as_str());
        if !find_attribute(&tag, "method").is_some_and(|method| method.eq_ignore_ascii_case("post")) {
            continue;
        }
        let inputs = INPUTS.captures_iter(inner.as_str());
        let fields = inputs.filter_map(|input| {
            parse_input(&input.get(1)?.as_str().to_ascii_lowercase(), &parse_attributes(input.get(2)?.as_str()))
        });
        let choices = SELECTS.captures_iter(inner.as_str());
        let choices = choices.filter_map(|select| parse_select(select.get(1)?.as_str(), select.get(2)?.as_str()));
        let action = find_attribute(&tag, "action").unwrap_or_default().to_owned();
        forms.push(HtmlForm { action, fields: fields.chain(choices).collect() });
    }
    forms
}

#[cfg(test)]
mod tests {
    use super::{parse_forms, unescape_html};

    #[test]
    fn parsed_form_has_the_fields_that_a_browser_would_send() {
        let page = r#"<form action="/search"><input name=q></form>
            <FORM method=post action="/login?continue=a&amp;b&#61;c">
            <input type="hidden" name="csrf" value="x&quot;y"><input name='username' value=''>
            <input type=checkbox name=off><input type="radio" name="remember" value="none" checked>
            <select name="ask"><option value="a">A</option><option value="b" selected>B</option></select>
            <button type="submit" name="abort" value="1">No</button><button>Yes</button></FORM>"#;
        let forms = parse_forms(page);
        assert_eq!(forms.len(), 1);
        assert_eq!(forms[0].action, "/login?continue=a&b=c");
        let fields: Vec<(&str, &str)> = forms[0].fields.iter().map(|(a, b)| (a.as_str(), b.as_str())).collect();
        assert_eq!(fields, [("csrf", "x\"y"), ("username", ""), ("remember", "none"), ("abort", "1"), ("ask", "b")]);
        assert_eq!(forms[0].clone().with("username", "a").without("abort").value("username"), "a");
    }

    #[test]
    fn character_references_are_replaced_once() {
        assert_eq!(unescape_html("&lt;&#x27;&#39;&amp;lt;&unknown;&"), "<''&lt;&unknown;&");
    }
}

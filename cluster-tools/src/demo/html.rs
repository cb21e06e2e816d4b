//! Just enough HTML parsing to fill in the forms of Woad's own pages, which are well-formed.

/// A form with the method POST.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct HtmlForm {
    /// The target URL; empty for the page itself.
    pub(super) action: String,
    /// The named inputs and buttons with their initial values, in document order.
    pub(super) fields: Vec<(String, String)>,
}

/// Returns the first POST form of a page.
pub(super) fn find_post_form(page: &str) -> Option<HtmlForm> {
    let mut rest = page;
    while let Some((tag, after)) = next_tag(rest, &["form"]) {
        let content = after.split("</form>").next().unwrap_or_default();
        if find_attribute(tag, "method").is_some_and(|method| method.eq_ignore_ascii_case("post")) {
            return Some(HtmlForm {
                action: find_attribute(tag, "action").unwrap_or_default(),
                fields: parse_fields(content),
            });
        }
        rest = after;
    }
    None
}

fn parse_fields(form: &str) -> Vec<(String, String)> {
    let mut fields: Vec<(String, String)> = Vec::new();
    let mut rest = form;
    while let Some((tag, after)) = next_tag(rest, &["input", "button"]) {
        rest = after;
        let kind = find_attribute(tag, "type").unwrap_or_default();
        let is_choice = kind == "radio" || kind == "checkbox";
        if let Some(name) = find_attribute(tag, "name")
            && (!is_choice || has_boolean_attribute(tag, "checked"))
        {
            fields.push((name, find_attribute(tag, "value").unwrap_or_default()));
        }
    }
    fields
}

/// Returns the content of the next tag with one of these names, and the text after it.
fn next_tag<'a>(text: &'a str, names: &[&str]) -> Option<(&'a str, &'a str)> {
    let mut rest = text;
    loop {
        rest = rest.split_once('<')?.1;
        let (tag, after) = rest.split_once('>')?;
        let name = tag.split([' ', '\n', '/']).next().unwrap_or_default();
        if names.contains(&name) {
            return Some((tag, after));
        }
    }
}

/// Returns whether a tag has this attribute without a value.
fn has_boolean_attribute(tag: &str, name: &str) -> bool {
    tag.split([' ', '\n']).any(|part| part == name)
}

/// Returns the decoded value of an attribute.
fn find_attribute(tag: &str, name: &str) -> Option<String> {
    let mut rest = tag;
    loop {
        let (before, after) = rest.split_once("=\"")?;
        let (value, next) = after.split_once('"')?;
        if before.rsplit([' ', '\n']).next() == Some(name) {
            return Some(decode_entities(value));
        }
        rest = next;
    }
}

/// Decodes the named and numeric references of the five characters that HTML escapes.
fn decode_entities(text: &str) -> String {
    let mut out = text.to_owned();
    for (entity, character) in
        [("&quot;", "\""), ("&#34;", "\""), ("&#39;", "'"), ("&#x27;", "'"), ("&lt;", "<"), ("&#60;", "<")]
    {
        out = out.replace(entity, character);
    }
    for (entity, character) in [("&gt;", ">"), ("&#62;", ">"), ("&#38;", "&"), ("&amp;", "&")] {
        out = out.replace(entity, character);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn form_is_parsed_as_a_browser_would_submit_it() {
        let page = r#"<!doctype html><form action="/search"><input name="q"></form>
            <form method="post" action="/consent?a=1&amp;b=2">
            <input type="hidden" name="csrf" value="a&#34;b&#38;lt;">
            <input type="text" name="username" value="" required>
            <input type="radio" name="remember" value="always" checked><input type="radio" name="remember" value="none">
            <input type="submit" value="unnamed"><button type="submit" name="abort" value="true">No</button>
            </form><form method="post"><input name="other"></form>"#;
        let form = find_post_form(page).unwrap();
        assert_eq!(form.action, "/consent?a=1&b=2");
        let fields: Vec<(&str, &str)> =
            form.fields.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
        let expected = [("csrf", "a\"b&lt;"), ("username", ""), ("remember", "always"), ("abort", "true")];
        assert_eq!(fields, expected);
        assert_eq!(find_post_form("<p>no form</p><form><input name=\"a\">"), None);
    }
}

//! Parses variable references in the syntax of the programs that pass variables to INDIGO IAM: `${NAME}` (supported by
//! all these programs), `${NAME:default}` (Spring), `$NAME`, `${NAME:-default}` and its variants (shells, Docker
//! Compose), and `$(NAME)` (Kubernetes). `$$` is a literal `$`.

/// A part of a value: literal text or a reference.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum ValuePart<'a> {
    Text(&'a str),
    Reference(VariableReference<'a>),
}

/// A reference to a variable.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct VariableReference<'a> {
    pub(super) name: &'a str,
    /// Whether an empty value is treated as unset.
    pub(super) empty_is_unset: bool,
    pub(super) fallback: Fallback<'a>,
}

/// The text that a reference expands to instead of the variable's value. It may contain further references.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fallback<'a> {
    None,
    /// Used if the variable is unset.
    Default(&'a str),
    /// Used if the variable is set. If it is unset, the reference expands to nothing.
    Alternative(&'a str),
}

/// Splits a value into text and references, in order.
pub(super) fn split_value(value: &str) -> Vec<ValuePart<'_>> {
    let mut parts = Vec::new();
    let mut rest = value;
    while let Some((before, input)) = rest.split_once('$') {
        parts.push(ValuePart::Text(before));
        let (part, after) = parse_reference(input)
            .map_or((ValuePart::Text("$"), input.strip_prefix('$').unwrap_or(input)), |parsed| {
                (ValuePart::Reference(parsed.0), parsed.1)
            });
        parts.push(part);
        rest = after;
    }
    parts.push(ValuePart::Text(rest));
    parts.retain(|part| *part != ValuePart::Text(""));
    parts
}

/// Returns whether a value refers to this variable.
pub(super) fn refers_to(value: &str, name: &str) -> bool {
    split_value(value).into_iter().any(|part| match part {
        ValuePart::Reference(reference) if reference.name == name => true,
        ValuePart::Reference(VariableReference {
            fallback: Fallback::Default(text) | Fallback::Alternative(text),
            ..
        }) => refers_to(text, name),
        ValuePart::Text(_) | ValuePart::Reference(_) => false,
    })
}

/// Escapes `$` in a literal value. `${…}` is left as it is, because INDIGO IAM (Spring) expands it itself.
pub(super) fn escape_literal(text: &str) -> String {
    text.replace('$', "$$").replace("$${", "${")
}

/// Parses the reference after a `$`, and returns it with the remaining text. Returns `None` if the `$` is literal.
fn parse_reference(input: &str) -> Option<(VariableReference<'_>, &str)> {
    let plain_reference =
        |name, after| (VariableReference { name, empty_is_unset: false, fallback: Fallback::None }, after);
    if let Some(after_opener) = input.strip_prefix('{') {
        let (content, after) = after_opener.split_at(find_closing_brace(after_opener)?);
        return Some((parse_braced(content), after.strip_prefix('}')?));
    }
    if let Some(after_opener) = input.strip_prefix('(') {
        return after_opener.split_once(')').map(|(name, after)| plain_reference(name, after));
    }
    let (name, after) = input.split_at(name_length(input));
    (!name.is_empty() && !name.starts_with(|first: char| first.is_ascii_digit())).then(|| plain_reference(name, after))
}

/// Returns the position of the matching `}`. `text` starts just after the opening `{`.
fn find_closing_brace(text: &str) -> Option<usize> {
    let mut depth = 0_usize;
    for (offset, ch) in text.char_indices() {
        match ch {
            '{' => depth += 1,
            '}' if depth == 0 => return Some(offset),
            '}' => depth -= 1,
            _ => {}
        }
    }
    None
}

/// Returns the length of the variable name at the start of a text.
fn name_length(text: &str) -> usize {
    text.find(|ch: char| !(ch.is_ascii_alphanumeric() || ch == '_')).unwrap_or(text.len())
}

/// Parses the text between the braces of a reference.
fn parse_braced(content: &str) -> VariableReference<'_> {
    // YAML property names contain dots and hyphens, and start with a lower-case letter.
    let is_property = |name: &str| name.contains('.') && name.starts_with(|first: char| first.is_ascii_lowercase());
    let before = content.split(':').next().unwrap_or_default();
    let (name, operator) = content.split_at(if is_property(before) { before.len() } else { name_length(content) });
    let (has_colon, text) = operator.strip_prefix(':').map_or((false, operator), |text| (true, text));
    let (empty_is_unset, fallback) = match (text.chars().next(), text.get(1..).unwrap_or_default()) {
        (None, _) if !has_colon => (false, Fallback::None),
        (Some('-' | '='), default) => (has_colon, Fallback::Default(default)),
        (Some('+'), alternative) => (has_colon, Fallback::Alternative(alternative)),
        (Some('?'), _) => (has_colon, Fallback::None),
        _ if has_colon => (false, Fallback::Default(text)),
        // A shell would trim or rewrite the value. Use the whole text as the name, which no variable has, so it stays
        // unresolved.
        _ => return VariableReference { name: content, empty_is_unset: has_colon, fallback: Fallback::None },
    };
    VariableReference { name, empty_is_unset, fallback }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_reference_syntax_is_parsed() {
        let parse_single_reference = |text| match split_value(text).as_slice() {
            [ValuePart::Reference(reference)] => (reference.name, reference.empty_is_unset, reference.fallback),
            parts => panic!("{text}: {parts:?}"),
        };
        for (text, parsed) in [
            ("$IAM_HOST", ("IAM_HOST", false, Fallback::None)),
            ("$(IAM_HOST)", ("IAM_HOST", false, Fallback::None)),
            ("${IAM_HOST}", ("IAM_HOST", false, Fallback::None)),
            ("${iam.base-url}", ("iam.base-url", false, Fallback::None)),
            ("${iam.base-url:x-y}", ("iam.base-url", false, Fallback::Default("x-y"))),
            ("${A:https://${B:-c}}", ("A", false, Fallback::Default("https://${B:-c}"))),
            ("${A:}", ("A", false, Fallback::Default(""))),
            ("${A:-a.b}", ("A", true, Fallback::Default("a.b"))),
            ("${A-a.b}", ("A", false, Fallback::Default("a.b"))),
            ("${A:=b}", ("A", true, Fallback::Default("b"))),
            ("${A:?name it}", ("A", true, Fallback::None)),
            ("${A?}", ("A", false, Fallback::None)),
            ("${A:+b}", ("A", true, Fallback::Alternative("b"))),
            ("${A%/}", ("A%/", false, Fallback::None)),
        ] {
            assert_eq!(parse_single_reference(text), parsed, "{text}");
        }
    }

    #[test]
    fn other_dollar_signs_are_literal() {
        let literal_text = |value| {
            let parts = split_value(value).into_iter();
            parts.map(|part| if let ValuePart::Text(text) = part { text } else { "?" }).collect::<String>()
        };
        for (value, expected) in
            [("a$", "a$"), ("US$ 5", "US$ 5"), ("$$A", "$A"), ("$5", "$5"), ("${A", "${A"), ("$A-$B", "?-?")]
        {
            assert_eq!(literal_text(value), expected, "{value}");
        }
        assert_eq!(
            (literal_text(&escape_literal("US$A$$")), literal_text(&escape_literal("${A}"))),
            ("US$A$$".to_owned(), "?".to_owned())
        );
        assert!(refers_to("x${A:-$B}", "B") && !refers_to("x$BB", "B"));
    }
}

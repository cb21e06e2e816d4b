//! Parses variable references in the syntax of the programs that pass variables to INDIGO IAM: `${NAME}` (all of them),
//! `${NAME:default}` (Spring), `$NAME`, `${NAME:-default}` and its variants (shells, Docker Compose), and `$(NAME)`
//! (Kubernetes). `$$` is a literal `$`.

/// A part of a value: literal text or a reference.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Part<'a> {
    Text(&'a str),
    Reference(Reference<'a>),
}

/// A reference to a variable.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Reference<'a> {
    pub(super) name: &'a str,
    /// Whether an empty value is treated as unset.
    pub(super) filled: bool,
    pub(super) or: Or<'a>,
}

/// The text that a reference expands to instead of the variable's value. It may contain further references.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Or<'a> {
    Nothing,
    /// Used if the variable is unset.
    Default(&'a str),
    /// Used if the variable is set. If it is unset, the reference expands to nothing.
    Instead(&'a str),
}

/// Splits a value into text and references, in order.
pub(super) fn parts(value: &str) -> Vec<Part<'_>> {
    let (mut parts, mut rest) = (Vec::new(), value);
    while let Some((before, from)) = rest.split_once('$') {
        parts.push(Part::Text(before));
        let (part, after) = reference(from)
            .map_or((Part::Text("$"), from.strip_prefix('$').unwrap_or(from)), |found| {
                (Part::Reference(found.0), found.1)
            });
        parts.push(part);
        rest = after;
    }
    parts.push(Part::Text(rest));
    parts.retain(|part| *part != Part::Text(""));
    parts
}

/// Returns whether a value refers to this variable.
pub(super) fn refers(value: &str, name: &str) -> bool {
    parts(value).into_iter().any(|part| match part {
        Part::Reference(reference) if reference.name == name => true,
        Part::Reference(Reference { or: Or::Default(text) | Or::Instead(text), .. }) => refers(text, name),
        Part::Text(_) | Part::Reference(_) => false,
    })
}

/// Escapes a literal text. Only Spring's references stay active, because INDIGO IAM itself expands those.
pub(super) fn literal(text: &str) -> String {
    text.replace('$', "$$").replace("$${", "${")
}

/// Parses the reference after a `$`, and returns it with the remaining text. Returns `None` if the `$` is literal.
fn reference(from: &str) -> Option<(Reference<'_>, &str)> {
    let plain = |name, after| (Reference { name, filled: false, or: Or::Nothing }, after);
    if let Some(inside) = from.strip_prefix('{') {
        let (inside, after) = inside.split_at(closing(inside)?);
        return Some((braced(inside), after.strip_prefix('}')?));
    }
    if let Some(inside) = from.strip_prefix('(') {
        return inside.split_once(')').map(|(name, after)| plain(name, after));
    }
    let (name, after) = from.split_at(word(from));
    (!name.is_empty() && !name.starts_with(|first: char| first.is_ascii_digit())).then(|| plain(name, after))
}

/// Returns the position of the brace that closes the one opened before this text.
fn closing(text: &str) -> Option<usize> {
    let mut open = 0_usize;
    for (at, letter) in text.char_indices() {
        match letter {
            '{' => open += 1,
            '}' if open == 0 => return Some(at),
            '}' => open -= 1,
            _ => {}
        }
    }
    None
}

/// Returns the length of the variable name at the start of a text.
fn word(text: &str) -> usize {
    text.find(|letter: char| !(letter.is_ascii_alphanumeric() || letter == '_')).unwrap_or(text.len())
}

/// Parses the text between the braces of a reference.
fn braced(inside: &str) -> Reference<'_> {
    // YAML property names contain dots and hyphens, and start with a lower-case letter.
    let is_property = |name: &str| name.contains('.') && name.starts_with(|first: char| first.is_ascii_lowercase());
    let before = inside.split(':').next().unwrap_or_default();
    let (name, operator) = inside.split_at(if is_property(before) { before.len() } else { word(inside) });
    let (filled, text) = operator.strip_prefix(':').map_or((false, operator), |text| (true, text));
    let (filled, or) = match (text.chars().next(), text.get(1..).unwrap_or_default()) {
        (None, _) if !filled => (false, Or::Nothing),
        (Some('-' | '='), default) => (filled, Or::Default(default)),
        (Some('+'), instead) => (filled, Or::Instead(instead)),
        (Some('?'), _) => (filled, Or::Nothing),
        _ if filled => (false, Or::Default(text)),
        // A shell would trim or rewrite the value. Use the whole text as the name, which no variable has, so it stays
        // unresolved.
        _ => return Reference { name: inside, filled, or: Or::Nothing },
    };
    Reference { name, filled, or }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn references_are_found_as_they_are_written() {
        let one = |text| match parts(text).as_slice() {
            [Part::Reference(reference)] => (reference.name, reference.filled, reference.or),
            parts => panic!("{text}: {parts:?}"),
        };
        for (text, found) in [
            ("$IAM_HOST", ("IAM_HOST", false, Or::Nothing)),
            ("$(IAM_HOST)", ("IAM_HOST", false, Or::Nothing)),
            ("${IAM_HOST}", ("IAM_HOST", false, Or::Nothing)),
            ("${iam.base-url}", ("iam.base-url", false, Or::Nothing)),
            ("${iam.base-url:x-y}", ("iam.base-url", false, Or::Default("x-y"))),
            ("${A:https://${B:-c}}", ("A", false, Or::Default("https://${B:-c}"))),
            ("${A:}", ("A", false, Or::Default(""))),
            ("${A:-a.b}", ("A", true, Or::Default("a.b"))),
            ("${A-a.b}", ("A", false, Or::Default("a.b"))),
            ("${A:=b}", ("A", true, Or::Default("b"))),
            ("${A:?name it}", ("A", true, Or::Nothing)),
            ("${A?}", ("A", false, Or::Nothing)),
            ("${A:+b}", ("A", true, Or::Instead("b"))),
            ("${A%/}", ("A%/", false, Or::Nothing)),
        ] {
            assert_eq!(one(text), found, "{text}");
        }
    }

    #[test]
    fn other_dollars_mean_themselves() {
        let text = |value| {
            let parts = parts(value).into_iter();
            parts.map(|part| if let Part::Text(text) = part { text } else { "?" }).collect::<String>()
        };
        for (value, meant) in
            [("a$", "a$"), ("US$ 5", "US$ 5"), ("$$A", "$A"), ("$5", "$5"), ("${A", "${A"), ("$A-$B", "?-?")]
        {
            assert_eq!(text(value), meant, "{value}");
        }
        assert_eq!((text(&literal("US$A$$")), text(&literal("${A}"))), ("US$A$$".to_owned(), "?".to_owned()));
        assert!(refers("x${A:-$B}", "B") && !refers("x$BB", "B"));
    }
}

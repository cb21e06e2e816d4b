//! Finds the entities that the files of a policy set name. Cedar's own printer would lose comments and layout.

use std::ops::Range;

/// The extension of Cedar policy files.
pub const POLICY_EXTENSION: &str = ".cedar";
const JSON_EXTENSION: &str = ".json";

/// An entity in a file, such as `Group::"cms"`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EntityLiteral<'a> {
    /// The entity type.
    pub kind: &'a str,
    /// The entity ID, unescaped.
    pub id: String,
    /// The position of the quoted ID, in bytes.
    pub span: Range<usize>,
}

/// Splits text into identifiers, quoted strings and single characters, without comments and whitespace.
fn tokenize(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let mut rest = text;
    std::iter::from_fn(move || {
        rest = rest.trim_start();
        while rest.starts_with("//") {
            rest = rest.trim_start_matches(|c| c != '\n' && c != '\r').trim_start();
        }
        let is_word = |c: char| c.is_ascii_alphanumeric() || c == '_';
        let length = match rest.chars().next()? {
            '"' => {
                let mut is_escaped = true;
                let end = rest.bytes().position(|byte| {
                    let is_end = byte == b'"' && !is_escaped;
                    is_escaped = byte == b'\\' && !is_escaped;
                    is_end
                });
                end? + 1
            }
            first if is_word(first) => rest.find(|c| !is_word(c)).unwrap_or(rest.len()),
            first => first.len_utf8(),
        };
        let start = text.len() - rest.len();
        let (token, tail) = rest.split_at(length);
        rest = tail;
        Some((start, token))
    })
}

/// Returns the value of a quoted Cedar string, which has Rust's escape sequences.
fn unescape(token: &str) -> Option<String> {
    let mut chars = token.strip_prefix('"')?.strip_suffix('"')?.chars();
    let mut value = String::new();
    let from_hex = |digits: String| char::from_u32(u32::from_str_radix(&digits, 16).ok()?);
    while let Some(next) = chars.next() {
        value.push(match next {
            '\\' => match chars.next()? {
                'n' => '\n',
                'r' => '\r',
                't' => '\t',
                '0' => '\0',
                'x' => from_hex(chars.by_ref().take(2).collect())?,
                'u' => from_hex(chars.by_ref().take_while(|c| *c != '}').filter(char::is_ascii_hexdigit).collect())?,
                escaped => escaped,
            },
            plain => plain,
        });
    }
    Some(value)
}

/// Returns the entity literals of a policy file, the `groups` of the users in test cases, or the groups that a schema
/// enumerates.
#[must_use]
pub fn entity_literals<'a>(file: &str, text: &'a str) -> Vec<EntityLiteral<'a>> {
    let mut previous = [""; 3];
    let mut is_in_list = false;
    let mut literals = Vec::new();
    let mut depth = 0_usize;
    let mut case_field = "";
    for (start, token) in tokenize(text) {
        match token {
            "{" => depth += 1,
            "}" => depth = depth.saturating_sub(1),
            ":" if depth == 1 => case_field = previous[2],
            _ => {}
        }
        let starts_list = matches!(
            (case_field, previous),
            ("\"subject\"" | "\"users\"", ["\"groups\"", ":", "["]) | (_, ["Group", "enum", "["])
        );
        is_in_list = (is_in_list || starts_list) && token != "]" && !file.ends_with(POLICY_EXTENSION);
        let kind = match previous {
            [kind, ":", ":"] => Some(kind),
            _ => is_in_list.then_some("Group"),
        };
        if let Some(kind) = kind
            && let Some(id) =
                if file.ends_with(JSON_EXTENSION) { serde_json::from_str(token).ok() } else { unescape(token) }
        {
            literals.push(EntityLiteral { kind, id, span: start..start + token.len() });
        }
        previous = [previous[1], previous[2], token];
    }
    literals
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn literals_are_found_outside_comments_and_strings() {
        for (file, text, expected) in [
            ("a.cedar", r#"[Group::"a", Role::"b"]"#, "Group:a Role:b"),
            ("a.cedar", "// Group::\"a\"\rGroup // \"\n :: \"é\"", "Group:é"),
            ("a.cedar", r#""Group::\"a\"" "//\\" MyGroup::"b""#, "MyGroup:b"),
            ("a.cedar", r#"Group::"\u{6_1}\x62\"\\" Group::"open"#, r#"Group:ab"\"#),
            ("a.cedar", r#"{"groups": ["a"]}"#, ""),
            (
                "a.json",
                r#"[{"subject": {"groups": ["\u0061"], "roles": ["c"]}, "users": [{"groups": ["b"]}]}]"#,
                "Group:a Group:b",
            ),
            ("a.json", r#"[{"context": {"groups": ["a"], "subject": {"groups": ["b"]}}}]"#, ""),
            ("a.cedarschema", r#"entity Group enum ["a"]; entity Size enum ["b"];"#, "Group:a"),
        ] {
            let literals: Vec<_> =
                entity_literals(file, text).iter().map(|literal| format!("{}:{}", literal.kind, literal.id)).collect();
            assert_eq!(literals.join(" "), expected, "{text}");
        }
    }
}

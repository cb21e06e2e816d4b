//! Finds the groups and roles that an expression tests for. `MiniJinja` has no stable API for its syntax tree.

use std::ops::Range;

/// A test such as `'cms' in groups` or `'editor' not in roles`.
pub(super) struct MembershipTest<'a> {
    /// The string literal, with its quotes.
    pub(super) literal: &'a str,
    pub(super) literal_span: Range<usize>,
    pub(super) variable_span: Range<usize>,
}

/// Splits an expression into words, quoted strings and single characters, each with its offset.
pub(super) fn tokenize(text: &str) -> Vec<(usize, &str)> {
    let is_word = |c: char| c.is_alphanumeric() || c == '_';
    let mut tokens = Vec::new();
    let mut rest = text.trim_start();
    while let Some(first) = rest.chars().next() {
        let length = match first {
            '\'' | '"' => quoted_length(rest, first),
            _ if is_word(first) => rest.find(|c| !is_word(c)).unwrap_or(rest.len()),
            _ => first.len_utf8(),
        };
        let (token, tail) = rest.split_at(length);
        tokens.push((text.len() - rest.len(), token));
        rest = tail.trim_start();
    }
    tokens
}

fn quoted_length(text: &str, quote: char) -> usize {
    let mut chars = text.char_indices().skip(1);
    while let Some((offset, next)) = chars.next() {
        if next == quote {
            return offset + 1;
        }
        if next == '\\' {
            chars.next();
        }
    }
    text.len()
}

/// Returns the tests whose operands are exactly one string literal and `variable`.
pub(super) fn find_tests<'a>(text: &'a str, variable: &str) -> Vec<MembershipTest<'a>> {
    const BEFORE: [&str; 12] = ["", "(", "[", "{", ",", ":", "=", "if", "else", "and", "or", "not"];
    const AFTER: [&str; 10] = ["", ")", "]", "}", ",", ":", "if", "else", "and", "or"];
    let tokens = tokenize(text);
    let token_at = |index: usize| tokens.get(index).map_or("", |(_, token)| *token);
    let mut tests = Vec::new();
    for (index, &(start, literal)) in tokens.iter().enumerate() {
        let operator = index + if token_at(index + 1) == "not" { 2 } else { 1 };
        if let Some(&(variable_start, name)) = tokens.get(operator + 1)
            && literal.starts_with(['\'', '"'])
            && token_at(operator) == "in"
            && name == variable
            && BEFORE.contains(&index.checked_sub(1).map_or("", token_at))
            && AFTER.contains(&token_at(operator + 2))
        {
            tests.push(MembershipTest {
                literal,
                literal_span: start..start + literal.len(),
                variable_span: variable_start..variable_start + name.len(),
            });
        }
    }
    tests
}

impl MembershipTest<'_> {
    /// Returns the literal's value. Names of groups and roles need no escapes except for quotes and backslashes.
    pub(super) fn value(&self) -> String {
        let mut chars = self.literal.get(1..self.literal.len() - 1).unwrap_or_default().chars();
        std::iter::from_fn(|| chars.next().and_then(|next| if next == '\\' { chars.next() } else { Some(next) }))
            .collect()
    }

    /// Returns a literal for another value, with the same kind of quotes.
    pub(super) fn quote(&self, value: &str) -> String {
        let quote = if self.literal.starts_with('"') { '"' } else { '\'' };
        let escaped = value.replace('\\', r"\\").replace(quote, &format!("\\{quote}"));
        format!("{quote}{escaped}{quote}")
    }
}

/// Replaces the literal of each group test by the result of `convert`.
pub(super) fn map_groups<E>(text: &str, mut convert: impl FnMut(String) -> Result<String, E>) -> Result<String, E> {
    let mut result = text.to_owned();
    for test in find_tests(text, "groups").iter().rev() {
        result.replace_range(test.literal_span.clone(), &test.quote(&convert(test.value())?));
    }
    Ok(result)
}

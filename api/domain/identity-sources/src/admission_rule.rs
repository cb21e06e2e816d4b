//! Admission rules: conditions on a source's claims that decide which users may sign in, such as
//! `and(has(email), not(matches(affiliation, "guest")))`.
//!
//! INDIGO IAM's equivalent function names are accepted: `hasClaim`, `hasAttr`, `claimValueMatches` and
//! `attrValueMatches`.

use regex::{Regex, RegexBuilder};

use crate::claims::Claims;

/// The maximum nesting depth of rules.
const MAX_DEPTH: usize = 16;
/// The maximum size of a compiled regular expression, in bytes.
const MAX_REGEX_BYTES: usize = 1 << 20;

/// A parsed admission rule.
#[derive(Clone, Debug)]
pub(crate) enum AdmissionRule {
    And(Vec<Self>),
    Or(Vec<Self>),
    Not(Box<Self>),
    /// The claim has a value.
    Has(String),
    /// One of the claim's values matches the pattern in full.
    Matches(String, Regex),
}

/// Compiles a regular expression that must match the entire text.
pub(crate) fn compile_full_match(pattern: &str) -> Result<Regex, String> {
    let compile = |pattern: &str| RegexBuilder::new(pattern).size_limit(MAX_REGEX_BYTES).build();
    // Compile the pattern on its own first, so that a stray bracket cannot close the enclosing group.
    let compiled = compile(pattern).and_then(|_| compile(&format!("^(?:{pattern})$")));
    compiled.map_err(|error| {
        format!("invalid regular expression: {}", error.to_string().lines().last().unwrap_or_default())
    })
}

impl AdmissionRule {
    /// Parses a rule. The error says what was expected and where.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let mut parser = RuleParser { rest: text };
        let rule = parser.parse_rule(0)?;
        if parser.rest.trim().is_empty() { Ok(rule) } else { Err(parser.format_expected("the end")) }
    }

    pub(crate) fn evaluate(&self, claims: &Claims) -> bool {
        match self {
            Self::And(rules) => rules.iter().all(|rule| rule.evaluate(claims)),
            Self::Or(rules) => rules.iter().any(|rule| rule.evaluate(claims)),
            Self::Not(rule) => !rule.evaluate(claims),
            Self::Has(name) => claims.first(name).is_some(),
            Self::Matches(name, pattern) => {
                claims.get_all(name).unwrap_or_default().iter().any(|value| pattern.is_match(value))
            }
        }
    }

    /// Returns the names of the claims that the rule reads.
    pub(crate) fn referenced_names(&self) -> Vec<&str> {
        match self {
            Self::And(rules) | Self::Or(rules) => rules.iter().flat_map(Self::referenced_names).collect(),
            Self::Not(rule) => rule.referenced_names(),
            Self::Has(name) | Self::Matches(name, _) => vec![name],
        }
    }
}

struct RuleParser<'a> {
    rest: &'a str,
}

impl<'a> RuleParser<'a> {
    fn format_expected(&self, expected: &str) -> String {
        match self.rest.trim() {
            "" => format!("{expected} is expected at the end"),
            rest => format!("{expected} is expected before {}", rest.chars().take(20).collect::<String>()),
        }
    }

    fn consume(&mut self, symbol: char) -> bool {
        self.rest.trim_start().strip_prefix(symbol).map(|rest| self.rest = rest).is_some()
    }

    fn expect_char(&mut self, symbol: char) -> Result<(), String> {
        if self.consume(symbol) { Ok(()) } else { Err(self.format_expected(&symbol.to_string())) }
    }

    /// Parses a word, or a string in single or double quotes.
    fn parse_text(&mut self) -> Result<&'a str, String> {
        if let Some(quote) = ['"', '\''].into_iter().find(|quote| self.consume(*quote)) {
            let (text, rest) = self.rest.split_once(quote).ok_or("a quote is not closed")?;
            self.rest = rest;
            return Ok(text);
        }
        let start = self.rest.trim_start();
        let (word, rest) =
            start.split_at(start.find(|c: char| c.is_whitespace() || "(),".contains(c)).unwrap_or(start.len()));
        if word.is_empty() {
            return Err(self.format_expected("a name"));
        }
        self.rest = rest;
        Ok(word)
    }

    fn parse_rule(&mut self, depth: usize) -> Result<AdmissionRule, String> {
        if depth == MAX_DEPTH {
            return Err(format!("rules can be nested at most {MAX_DEPTH} deep"));
        }
        let name = self.parse_text()?.to_ascii_lowercase();
        self.expect_char('(')?;
        let rule = match name.as_str() {
            "and" | "or" => {
                let mut rules = vec![self.parse_rule(depth + 1)?];
                while self.consume(',') {
                    rules.push(self.parse_rule(depth + 1)?);
                }
                if name == "and" { AdmissionRule::And(rules) } else { AdmissionRule::Or(rules) }
            }
            "not" => AdmissionRule::Not(Box::new(self.parse_rule(depth + 1)?)),
            "has" | "hasclaim" | "hasattr" => AdmissionRule::Has(self.parse_text()?.to_owned()),
            "matches" | "claimvaluematches" | "attrvaluematches" => {
                let name = self.parse_text()?.to_owned();
                self.expect_char(',')?;
                AdmissionRule::Matches(name, compile_full_match(self.parse_text()?)?)
            }
            _ => return Err(format!("and, or, not, has or matches is expected instead of {name}")),
        };
        self.expect_char(')')?;
        Ok(rule)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use serde_json::json;

    use super::*;

    #[test]
    fn rule_matches_whole_values() {
        let claims = json!({"email": "a@lab.org", "aff": ["staff", "member"], "org": {"id": 7}, "blank": " "});
        let claims = Claims::from_json(claims.as_object().unwrap());
        for (rule, expected) in [
            ("has(email)", true),
            ("has(Email)", false),
            ("has(blank)", false),
            ("matches(aff, member)", true),
            ("matches(aff, 'mem|aff')", false),
            (r#"claimValueMatches(email, ".*@lab\.org")"#, true),
            ("AND( hasAttr(org.id), not(matches(org.id, 8)) )", true),
            ("or(has(x), has(y))", false),
        ] {
            assert_eq!(AdmissionRule::parse(rule).unwrap().evaluate(&claims), expected, "{rule}");
        }
    }

    #[test]
    fn invalid_rule_reports_what_is_expected() {
        let deep = "not(".repeat(1000);
        for (rule, reason) in [
            ("has(a", ") is expected at the end"),
            ("has(a) x", "the end is expected before x"),
            ("and()", "a name is expected"),
            ("is(a)", "instead of is"),
            ("matches(a, 'x)|(.*')", "invalid regular expression"),
            ("matches(a, \"b)", "a quote is not closed"),
            (&deep, "at most 16"),
        ] {
            assert!(AdmissionRule::parse(rule).unwrap_err().contains(reason), "{rule}");
        }
    }

    proptest! {
        #[test]
        fn parsing_never_panics(text in "(and|not|has|matches|[(),'\" ä.]){0,20}") {
            let _ = AdmissionRule::parse(&text);
        }
    }
}

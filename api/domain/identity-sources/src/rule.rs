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
const MAX_COMPILED: usize = 1 << 20;

/// A parsed admission rule.
#[derive(Clone, Debug)]
pub(crate) enum Rule {
    And(Vec<Self>),
    Or(Vec<Self>),
    Not(Box<Self>),
    /// The claim has a value.
    Has(String),
    /// One of the claim's values matches the pattern in full.
    Matches(String, Regex),
}

/// Compiles a regular expression that must match the entire text.
pub(crate) fn whole(pattern: &str) -> Result<Regex, String> {
    let compile = |pattern: &str| RegexBuilder::new(pattern).size_limit(MAX_COMPILED).build();
    // Compile the pattern on its own first, so that a stray bracket cannot close the enclosing group.
    let compiled = compile(pattern).and_then(|_| compile(&format!("^(?:{pattern})$")));
    compiled.map_err(|error| format!("invalid regular expression: {}", error.to_string().lines().last().unwrap_or_default()))
}

impl Rule {
    /// Parses a rule. The error says what was expected and where.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let mut reader = Reader { rest: text };
        let rule = reader.rule(0)?;
        if reader.rest.trim().is_empty() { Ok(rule) } else { Err(reader.expected("the end")) }
    }

    pub(crate) fn holds(&self, claims: &Claims) -> bool {
        match self {
            Self::And(all) => all.iter().all(|rule| rule.holds(claims)),
            Self::Or(all) => all.iter().any(|rule| rule.holds(claims)),
            Self::Not(rule) => !rule.holds(claims),
            Self::Has(name) => claims.first(name).is_some(),
            Self::Matches(name, pattern) => {
                claims.all(name).unwrap_or_default().iter().any(|one| pattern.is_match(one))
            }
        }
    }

    /// Returns the names of the claims that the rule reads.
    pub(crate) fn names(&self) -> Vec<&str> {
        match self {
            Self::And(all) | Self::Or(all) => all.iter().flat_map(Self::names).collect(),
            Self::Not(rule) => rule.names(),
            Self::Has(name) | Self::Matches(name, _) => vec![name],
        }
    }
}

struct Reader<'a> {
    rest: &'a str,
}

impl<'a> Reader<'a> {
    fn expected(&self, what: &str) -> String {
        match self.rest.trim() {
            "" => format!("{what} is expected at the end"),
            rest => format!("{what} is expected before {}", rest.chars().take(20).collect::<String>()),
        }
    }

    fn takes(&mut self, mark: char) -> bool {
        self.rest.trim_start().strip_prefix(mark).map(|rest| self.rest = rest).is_some()
    }

    fn mark(&mut self, mark: char) -> Result<(), String> {
        if self.takes(mark) { Ok(()) } else { Err(self.expected(&mark.to_string())) }
    }

    /// Parses a word, or a string in single or double quotes.
    fn text(&mut self) -> Result<&'a str, String> {
        if let Some(quote) = ['"', '\''].into_iter().find(|quote| self.takes(*quote)) {
            let (text, rest) = self.rest.split_once(quote).ok_or("a quote is not closed")?;
            self.rest = rest;
            return Ok(text);
        }
        let start = self.rest.trim_start();
        let (word, rest) =
            start.split_at(start.find(|c: char| c.is_whitespace() || "(),".contains(c)).unwrap_or(start.len()));
        if word.is_empty() {
            return Err(self.expected("a name"));
        }
        self.rest = rest;
        Ok(word)
    }

    fn rule(&mut self, depth: usize) -> Result<Rule, String> {
        if depth == MAX_DEPTH {
            return Err(format!("rules can be nested at most {MAX_DEPTH} deep"));
        }
        let name = self.text()?.to_ascii_lowercase();
        self.mark('(')?;
        let rule = match name.as_str() {
            "and" | "or" => {
                let mut all = vec![self.rule(depth + 1)?];
                while self.takes(',') {
                    all.push(self.rule(depth + 1)?);
                }
                if name == "and" { Rule::And(all) } else { Rule::Or(all) }
            }
            "not" => Rule::Not(Box::new(self.rule(depth + 1)?)),
            "has" | "hasclaim" | "hasattr" => Rule::Has(self.text()?.to_owned()),
            "matches" | "claimvaluematches" | "attrvaluematches" => {
                let name = self.text()?.to_owned();
                self.mark(',')?;
                Rule::Matches(name, whole(self.text()?)?)
            }
            _ => return Err(format!("and, or, not, has or matches is expected instead of {name}")),
        };
        self.mark(')')?;
        Ok(rule)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use serde_json::json;

    use super::*;

    #[test]
    fn a_rule_holds_of_whole_values() {
        let claims = json!({"email": "a@lab.org", "aff": ["staff", "member"], "org": {"id": 7}, "blank": " "});
        let claims = Claims::of_json(claims.as_object().unwrap());
        for (rule, holds) in [
            ("has(email)", true),
            ("has(Email)", false),
            ("has(blank)", false),
            ("matches(aff, member)", true),
            ("matches(aff, 'mem|aff')", false),
            (r#"claimValueMatches(email, ".*@lab\.org")"#, true),
            ("AND( hasAttr(org.id), not(matches(org.id, 8)) )", true),
            ("or(has(x), has(y))", false),
        ] {
            assert_eq!(Rule::parse(rule).unwrap().holds(&claims), holds, "{rule}");
        }
    }

    #[test]
    fn a_wrong_rule_says_what_is_expected() {
        let deep = "not(".repeat(1000);
        for (rule, why) in [
            ("has(a", ") is expected at the end"),
            ("has(a) x", "the end is expected before x"),
            ("and()", "a name is expected"),
            ("is(a)", "in place of is"),
            ("matches(a, 'x)|(.*')", "no regular expression"),
            ("matches(a, \"b)", "a quote is not closed"),
            (&deep, "at most 16"),
        ] {
            assert!(Rule::parse(rule).unwrap_err().contains(why), "{rule}");
        }
    }

    proptest! {
        #[test]
        fn no_text_panics(text in "(and|not|has|matches|[(),'\" ä.]){0,20}") {
            let _ = Rule::parse(&text);
        }
    }
}

//! Matches a requested scope against a policy's scopes.

use std::sync::Arc;

use raft_store_core::Abort;
use regex::{Regex, RegexBuilder};

use super::compiled::compiled;
use super::kinds::{Matching, Rule};
use super::limits::{MAX_COMPILED_PATTERN, MAX_PATTERN_DEPTH, MAX_POLICY_SCOPE};
use super::record::ScopePolicy;
use crate::scope::{Scope, ScopeFault, ScopePath, canonical};

/// The reason a regular expression is invalid. It does not repeat the expression's text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidPattern {
    /// The syntax is invalid. Look-around and backreferences are not supported.
    #[error("invalid regular expression (look-around and backreferences are not supported)")]
    Syntax,
    /// The compiled expression would be too large.
    #[error("regular expression too large")]
    TooLarge,
}

/// The reason a policy's scope is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PolicyScopeFault {
    /// The scope is longer than [`MAX_POLICY_SCOPE`].
    #[error("longer than {MAX_POLICY_SCOPE} bytes")]
    TooLong,
    /// The scope is empty.
    #[error("empty")]
    Empty,
    /// A `PATH` scope lacks `:` followed by a path that begins with `/`.
    #[error("a PATH scope must be a name, `:` and an absolute path")]
    NoPath,
    /// The text is not a valid scope.
    #[error(transparent)]
    Scope(#[from] ScopeFault),
    /// The text is not a valid regular expression.
    #[error(transparent)]
    Pattern(#[from] InvalidPattern),
}

/// Converts a policy's scope to the canonical form in which it is stored and compared.
pub(crate) fn stored_form(matching: Matching, text: &str) -> Result<String, PolicyScopeFault> {
    if text.is_empty() {
        return Err(PolicyScopeFault::Empty);
    }
    match matching {
        Matching::Equal => Ok(canonical(&Scope::parse(text)?, &[])?.as_str().to_owned()),
        Matching::Path => {
            let scope = Scope::parse(text)?;
            let (prefix, path) = split(scope.as_str()).ok_or(PolicyScopeFault::NoPath)?;
            Ok(format!("{prefix}:{}", ScopePath::parse(path)?.as_str()))
        }
        Matching::Regexp => {
            pattern(text)?;
            Ok(text.to_owned())
        }
    }
}

/// Compiles a regular expression that matches a whole scope.
pub(super) fn pattern(text: &str) -> Result<Regex, InvalidPattern> {
    let compiled = |text: &str| {
        RegexBuilder::new(text)
            .size_limit(MAX_COMPILED_PATTERN)
            .dfa_size_limit(MAX_COMPILED_PATTERN)
            .nest_limit(MAX_PATTERN_DEPTH)
            .build()
            .map_err(|error| match error {
                regex::Error::CompiledTooBig(_) => InvalidPattern::TooLarge,
                _ => InvalidPattern::Syntax,
            })
    };
    // Compile without the anchors first: `a)|(b` is invalid, but would be valid inside the anchoring group.
    compiled(text)?;
    compiled(&format!(r"\A(?:{text})\z"))
}

/// Splits a scope into its name and path. Returns `None` if it has no absolute path.
fn split(scope: &str) -> Option<(&str, &str)> {
    let colon = scope.find(":/")?;
    let (prefix, path) = scope.split_at(colon);
    (!prefix.is_empty()).then(|| (prefix, path.trim_start_matches(':')))
}

/// Parses a scope into its name and normalised path. Returns `None` if it has no valid path.
fn parse_path_scope(scope: &str) -> Option<(&str, ScopePath)> {
    let (prefix, path) = split(scope)?;
    Some((prefix, ScopePath::parse(path).ok()?))
}

/// Returns whether two scopes are equal once their paths are percent-decoded.
fn is_same_scope(one: &str, other: &str) -> bool {
    if !one.contains('%') && !other.contains('%') {
        return one == other;
    }
    match (parse_path_scope(one), parse_path_scope(other)) {
        (Some(one), Some(other)) => one.0 == other.0 && one.1.decoded() == other.1.decoded(),
        _ => one == other,
    }
}

/// Returns the scope as read by a server that removes path parameters: `/secret;x/a` is `/secret/a`. Returns `None` if
/// it has none.
fn without_path_parameters(scope: &Scope) -> Option<Scope> {
    let (name, path) = split(scope.as_str()).filter(|(_, path)| path.contains(';'))?;
    let segments: Vec<&str> = path.split('/').filter_map(|segment| segment.split(';').next()).collect();
    Scope::parse(&format!("{name}:{}", segments.join("/"))).ok()
}

/// A policy's scopes, prepared for matching.
pub(super) enum Matcher {
    All,
    Equal(Vec<String>),
    Path { paths: Vec<(String, ScopePath)>, block_parents: bool },
    Regexp(Vec<Arc<Regex>>),
}

impl Matcher {
    /// Builds the matcher. A pattern that can't be parsed is an error and is not skipped, because it may belong to a
    /// denial.
    pub(super) fn of(row: &ScopePolicy) -> Result<Self, Abort> {
        let corrupt = || Abort::corrupt("policy scope");
        if row.all_scopes {
            return Ok(Self::All);
        }
        Ok(match row.matching()? {
            Matching::Equal => Self::Equal(row.scopes.clone()),
            Matching::Path => {
                let parsed = row.scopes.iter().map(|scope| {
                    parse_path_scope(scope).map(|(prefix, path)| (prefix.to_owned(), path)).ok_or_else(corrupt)
                });
                Self::Path { paths: parsed.collect::<Result<_, Abort>>()?, block_parents: row.block_parents }
            }
            Matching::Regexp => {
                let compiled = row.scopes.iter().map(|scope| compiled(scope).map_err(|_| corrupt()));
                Self::Regexp(compiled.collect::<Result<_, Abort>>()?)
            }
        })
    }

    /// Returns the scopes that the policy names explicitly.
    pub(super) fn named(&self) -> Vec<Scope> {
        match self {
            Self::Equal(scopes) => scopes.iter().flat_map(|scope| Scope::parse(scope)).collect(),
            Self::Path { paths, .. } => {
                paths.iter().flat_map(|(name, path)| Scope::parse(&format!("{name}:{}", path.as_str()))).collect()
            }
            Self::All | Self::Regexp(_) => Vec::new(),
        }
    }

    /// Returns whether the policy matches a canonical scope. A path that is not in normal form is below no permitted
    /// path, and is assumed to be below every denied path.
    pub(super) fn matches(&self, rule: Rule, asked: &Scope) -> bool {
        self.matches_as_written(rule, asked)
            || (rule == Rule::Deny
                && without_path_parameters(asked).is_some_and(|scope| self.matches_as_written(rule, &scope)))
    }

    fn matches_as_written(&self, rule: Rule, asked: &Scope) -> bool {
        match self {
            Self::All => true,
            Self::Equal(scopes) => scopes.iter().any(|scope| is_same_scope(scope, asked.as_str())),
            Self::Path { paths, block_parents } => split(asked.as_str()).is_some_and(|(prefix, path)| {
                let mut same = paths.iter().filter(|(held, _)| held == prefix);
                match ScopePath::parse(path) {
                    Ok(path) => same.any(|(_, held)| held.holds(&path) || (*block_parents && path.holds(held))),
                    Err(_) => rule == Rule::Deny && same.next().is_some(),
                }
            }),
            Self::Regexp(patterns) => {
                let is_match = |scope: &str| patterns.iter().any(|pattern| pattern.is_match(scope));
                is_match(asked.as_str())
                    || parse_path_scope(asked.as_str()).is_some_and(|(prefix, path)| {
                        path.spellings().iter().any(|path| is_match(&format!("{prefix}:{path}")))
                    })
            }
        }
    }
}

/// Returns whether a policy with this single scope matches `asked`, or `None` if such a policy would be invalid.
pub(crate) fn scope_matches(matching: Matching, rule: Rule, scope: &str, asked: &Scope) -> Option<bool> {
    let scopes = vec![stored_form(matching, scope).ok()?];
    let row = ScopePolicy { matching: matching.stored(), scopes, ..ScopePolicy::default() };
    Matcher::of(&row).ok().map(|matcher| matcher.matches(rule, asked))
}

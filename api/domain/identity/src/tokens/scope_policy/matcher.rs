//! Matches a requested scope against a policy's scopes.

use std::sync::Arc;

use raft_store_core::AbortError;
use regex::{Regex, RegexBuilder};

use super::kinds::{MatchingPolicy, PolicyRule};
use super::limits::{MAX_COMPILED_PATTERN_BYTES, MAX_PATTERN_DEPTH, MAX_POLICY_SCOPE_BYTES};
use super::record::ScopePolicy;
use super::regex_cache::get_or_compile;
use crate::tokens::scope::{InvalidScopeError, Scope, ScopePath, canonicalise};

/// The reason a regular expression is invalid. It does not repeat the expression's text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidPatternError {
    /// The syntax is invalid. Look-around and backreferences are not supported.
    #[error("invalid regular expression (look-around and backreferences are not supported)")]
    Syntax,
    /// The compiled expression would be too large.
    #[error("regular expression too large")]
    TooLarge,
}

/// The reason a policy's scope is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PolicyScopeError {
    /// The scope is longer than [`MAX_POLICY_SCOPE_BYTES`].
    #[error("longer than {MAX_POLICY_SCOPE_BYTES} bytes")]
    TooLong,
    /// The scope is empty.
    #[error("empty")]
    Empty,
    /// A `PATH` scope lacks `:` followed by a path that begins with `/`.
    #[error("a PATH scope must be a name, `:` and an absolute path")]
    MissingPath,
    /// The text is not a valid scope.
    #[error(transparent)]
    Scope(#[from] InvalidScopeError),
    /// The text is not a valid regular expression.
    #[error(transparent)]
    Pattern(#[from] InvalidPatternError),
}

/// Converts a policy's scope to the canonical form in which it is stored and compared.
pub(crate) fn to_stored_form(matching: MatchingPolicy, text: &str) -> Result<String, PolicyScopeError> {
    if text.is_empty() {
        return Err(PolicyScopeError::Empty);
    }
    match matching {
        MatchingPolicy::Equal => Ok(canonicalise(&Scope::parse(text)?, &[])?.as_str().to_owned()),
        MatchingPolicy::Path => {
            let scope = Scope::parse(text)?;
            let (prefix, path) = split_path_scope(scope.as_str()).ok_or(PolicyScopeError::MissingPath)?;
            Ok(format!("{prefix}:{}", ScopePath::parse(path)?))
        }
        MatchingPolicy::Regexp => {
            compile_pattern(text)?;
            Ok(text.to_owned())
        }
    }
}

/// Compiles a regular expression that matches a whole scope.
pub(super) fn compile_pattern(text: &str) -> Result<Regex, InvalidPatternError> {
    let compile = |text: &str| {
        RegexBuilder::new(text)
            .size_limit(MAX_COMPILED_PATTERN_BYTES)
            .dfa_size_limit(MAX_COMPILED_PATTERN_BYTES)
            .nest_limit(MAX_PATTERN_DEPTH)
            .build()
            .map_err(|error| match error {
                regex::Error::CompiledTooBig(_) => InvalidPatternError::TooLarge,
                _ => InvalidPatternError::Syntax,
            })
    };
    // Compile without the anchors first: `a)|(b` is invalid, but would be valid inside the anchoring group.
    compile(text)?;
    compile(&format!(r"\A(?:{text})\z"))
}

/// Splits a scope into its name and path. Returns `None` if it has no absolute path.
fn split_path_scope(scope: &str) -> Option<(&str, &str)> {
    let colon = scope.find(":/")?;
    let (prefix, path) = scope.split_at(colon);
    (!prefix.is_empty()).then(|| (prefix, path.trim_start_matches(':')))
}

/// Parses a scope into its name and normalised path. Returns `None` if it has no valid path.
fn parse_path_scope(scope: &str) -> Option<(&str, ScopePath)> {
    let (prefix, path) = split_path_scope(scope)?;
    Some((prefix, ScopePath::parse(path).ok()?))
}

/// Returns whether a policy's path applies to a requested one. A denial ignores a final `/`.
fn applies_to(rule: PolicyRule, listed: &ScopePath, requested: &ScopePath) -> bool {
    if rule == PolicyRule::Deny { listed.contains(requested) } else { listed.covers(requested) }
}

/// Returns whether a policy's scope is the requested one, in any spelling of its path.
fn is_same_scope(rule: PolicyRule, listed: &str, requested: &str) -> bool {
    if ![listed, requested].iter().any(|scope| scope.contains('%') || scope.ends_with('/')) {
        return listed == requested;
    }
    match (parse_path_scope(listed), parse_path_scope(requested)) {
        (Some((name, listed)), Some((requested_name, requested))) => {
            name == requested_name && requested.contains(&listed) && applies_to(rule, &listed, &requested)
        }
        _ => listed == requested,
    }
}

/// Returns a scope without the final `/` of its path, unless that is the root.
fn strip_final_slash(scope: &str) -> &str {
    scope.strip_suffix('/').filter(|stripped| parse_path_scope(stripped).is_some()).unwrap_or(scope)
}

/// Returns the scope as read by a server that removes path parameters: `/secret;x/a` is `/secret/a`. Returns `None` if
/// the scope has no path parameters.
fn strip_path_parameters(scope: &Scope) -> Option<Scope> {
    let (name, path) = split_path_scope(scope.as_str()).filter(|(_, path)| path.contains(';'))?;
    let segments: Vec<&str> = path.split('/').filter_map(|segment| segment.split(';').next()).collect();
    Scope::parse(&format!("{name}:{}", segments.join("/"))).ok()
}

/// Returns the weaker scope that storage services grant along with this one (WLCG Common JWT Profiles 1.3, §2.2.1).
fn find_implied_scope(scope: &Scope) -> Option<Scope> {
    let (name, path) = split_path_scope(scope.as_str())?;
    let implied = match name {
        "storage.modify" => "storage.create",
        "storage.stage" => "storage.poll",
        _ => return None,
    };
    Scope::parse(&format!("{implied}:{path}")).ok()
}

/// A policy's scopes, prepared for matching.
pub(super) enum ScopeMatcher {
    All,
    Equal(Vec<String>),
    Path { paths: Vec<(String, ScopePath)>, block_parents: bool },
    Regexp(Vec<Arc<Regex>>),
}

impl ScopeMatcher {
    /// Builds the matcher. A pattern that cannot be parsed is an error and is not skipped, because it may belong to a
    /// denial.
    pub(super) fn from_policy(row: &ScopePolicy) -> Result<Self, AbortError> {
        let corrupt_scope = || AbortError::corrupt("policy scope");
        if row.all_scopes {
            return Ok(Self::All);
        }
        Ok(match row.matching()? {
            MatchingPolicy::Equal => Self::Equal(row.scopes.clone()),
            MatchingPolicy::Path => {
                let parsed = row.scopes.iter().map(|scope| {
                    parse_path_scope(scope).map(|(prefix, path)| (prefix.to_owned(), path)).ok_or_else(corrupt_scope)
                });
                Self::Path { paths: parsed.collect::<Result<_, AbortError>>()?, block_parents: row.block_parents }
            }
            MatchingPolicy::Regexp => {
                let compiled = row.scopes.iter().map(|scope| get_or_compile(scope).map_err(|_| corrupt_scope()));
                Self::Regexp(compiled.collect::<Result<_, AbortError>>()?)
            }
        })
    }

    /// Returns the scopes that the policy names explicitly.
    pub(super) fn named_scopes(&self) -> Vec<Scope> {
        match self {
            Self::Equal(scopes) => scopes.iter().flat_map(|scope| Scope::parse(scope)).collect(),
            Self::Path { paths, .. } => {
                paths.iter().flat_map(|(name, path)| Scope::parse(&format!("{name}:{path}"))).collect()
            }
            Self::All | Self::Regexp(_) => Vec::new(),
        }
    }

    /// Returns whether the policy matches a canonical scope. A path that is not in normal form is below no permitted
    /// path, and is assumed to be below every denied path. A denial also matches a scope that implies a denied one.
    pub(super) fn matches(&self, rule: PolicyRule, requested: &Scope) -> bool {
        self.matches_directly(rule, requested)
            || (rule == PolicyRule::Deny
                && find_implied_scope(requested).is_some_and(|scope| self.matches_directly(rule, &scope)))
    }

    fn matches_directly(&self, rule: PolicyRule, requested: &Scope) -> bool {
        self.matches_as_written(rule, requested)
            || (rule == PolicyRule::Deny
                && strip_path_parameters(requested).is_some_and(|scope| self.matches_as_written(rule, &scope)))
    }

    fn matches_as_written(&self, rule: PolicyRule, requested: &Scope) -> bool {
        match self {
            Self::All => true,
            Self::Equal(scopes) => scopes.iter().any(|scope| is_same_scope(rule, scope, requested.as_str())),
            Self::Path { paths, block_parents } => {
                split_path_scope(requested.as_str()).is_some_and(|(prefix, path)| {
                    let mut same_prefix = paths.iter().filter(|(held, _)| held == prefix);
                    match ScopePath::parse(path) {
                        Ok(path) => same_prefix
                            .any(|(_, held)| applies_to(rule, held, &path) || (*block_parents && path.contains(held))),
                        Err(_) => rule == PolicyRule::Deny && same_prefix.next().is_some(),
                    }
                })
            }
            Self::Regexp(patterns) => {
                let is_match = |scope: &str| patterns.iter().any(|pattern| pattern.is_match(scope));
                // A permit for `/home/.*` must not match `/home/`, which is the whole directory.
                is_match(strip_final_slash(requested.as_str()))
                    || (rule == PolicyRule::Deny && is_match(requested.as_str()))
                    || parse_path_scope(requested.as_str()).is_some_and(|(prefix, path)| {
                        path.spellings().iter().any(|path| is_match(&format!("{prefix}:{path}")))
                    })
            }
        }
    }
}

/// Returns whether a policy with this single scope matches `requested`, or `None` if such a policy would be invalid.
pub(crate) fn scope_matches(
    matching: MatchingPolicy,
    rule: PolicyRule,
    scope: &str,
    requested: &Scope,
) -> Option<bool> {
    let scopes = vec![to_stored_form(matching, scope).ok()?];
    let row = ScopePolicy { matching: matching.stored(), scopes, ..ScopePolicy::default() };
    ScopeMatcher::from_policy(&row).ok().map(|matcher| matcher.matches(rule, requested))
}

//! A cache of the policies' compiled regular expressions. Every token for a user evaluates all expressions that apply
//! to that user.
//!
//! Entries are keyed only by the pattern's text. The same text always compiles to the same expression, however a policy
//! changes, so an entry can never be stale.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::RwLock;
use regex::Regex;

use super::limits::MAX_CACHED_PATTERNS;
use super::matcher::{InvalidPatternError, compile_pattern};

static CACHE: RegexCache = RegexCache::new();

/// Returns the compiled form of a policy's regular expression.
pub(crate) fn get_or_compile(text: &str) -> Result<Arc<Regex>, InvalidPatternError> {
    CACHE.get(text)
}

struct RegexCache(RwLock<BTreeMap<String, Arc<Regex>>>);

impl RegexCache {
    const fn new() -> Self {
        Self(RwLock::new(BTreeMap::new()))
    }

    fn get(&self, text: &str) -> Result<Arc<Regex>, InvalidPatternError> {
        if let Some(cached) = self.0.read().get(text) {
            return Ok(Arc::clone(cached));
        }
        let compiled = Arc::new(compile_pattern(text)?);
        let mut cache = self.0.write();
        if cache.len() >= MAX_CACHED_PATTERNS {
            cache.clear();
        }
        cache.insert(text.to_owned(), Arc::clone(&compiled));
        Ok(compiled)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_pattern_is_compiled_once() {
        let cache = RegexCache::new();
        let first = cache.get("a.*").unwrap();
        assert!(Arc::ptr_eq(&first, &cache.get("a.*").unwrap()));
        let other = cache.get("b.*").unwrap();
        assert!(first.is_match("ab") && !first.is_match("ba") && other.is_match("ba") && !other.is_match("ab"));
    }

    #[test]
    fn invalid_pattern_is_not_cached() {
        let cache = RegexCache::new();
        assert_eq!(cache.get("a)|(b").unwrap_err(), InvalidPatternError::Syntax);
        assert!(cache.0.read().is_empty());
    }

    #[test]
    fn cache_size_is_bounded() {
        let cache = RegexCache::new();
        for number in 0..3 * MAX_CACHED_PATTERNS {
            let regex = cache.get(&format!("scope{number}")).unwrap();
            assert!(regex.is_match(&format!("scope{number}")));
            assert!(cache.0.read().len() <= MAX_CACHED_PATTERNS);
        }
    }
}

//! Scope lists (RFC 6749 §3.3).

use std::fmt;

use super::matcher::HeldScopes;

/// Maximum number of scopes in a list.
pub const MAX_SCOPES: usize = 512;
/// Maximum size of a scope in bytes.
pub const MAX_SCOPE_LEN: usize = 2048;

/// The reason a scope or a list of scopes is malformed. It never repeats any of the input.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidScopeError {
    /// The scope contains a character that RFC 6749 does not allow.
    #[error("scope contains a character that is not allowed")]
    Character,
    /// The scope is longer than [`MAX_SCOPE_LEN`].
    #[error("scope too long")]
    TooLong,
    /// There are more than [`MAX_SCOPES`] scopes.
    #[error("too many scopes")]
    TooMany,
    /// The path of a path scope is missing, relative or not in normal form.
    #[error("scope path is missing, relative or not normalised")]
    Path,
    /// A WLCG group scope is malformed.
    #[error("invalid WLCG group scope")]
    Group,
}

/// One scope: `1*( %x21 / %x23-5B / %x5D-7E )`, at most [`MAX_SCOPE_LEN`] bytes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Scope(String);

impl Scope {
    /// Checks a scope's length and characters. Its structure is checked by [`super::canonicalise`].
    ///
    /// # Errors
    /// [`InvalidScopeError::Character`], [`InvalidScopeError::TooLong`].
    pub fn parse(text: &str) -> Result<Self, InvalidScopeError> {
        if text.len() > MAX_SCOPE_LEN {
            return Err(InvalidScopeError::TooLong);
        }
        let is_scope_byte = |byte: u8| byte.is_ascii_graphic() && byte != b'"' && byte != b'\\';
        if text.is_empty() || !text.bytes().all(is_scope_byte) {
            return Err(InvalidScopeError::Character);
        }
        Ok(Self(text.to_owned()))
    }

    /// Returns the scope's text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for Scope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// An ordered list of scopes without duplicates.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ScopeList(Vec<Scope>);

impl ScopeList {
    /// Parses scopes separated by spaces. Duplicates are dropped, and text without scopes yields an empty list.
    ///
    /// # Errors
    /// See [`InvalidScopeError`].
    pub fn parse(text: &str) -> Result<Self, InvalidScopeError> {
        let parts = text.split(' ').filter(|part| !part.is_empty());
        if parts.clone().take(MAX_SCOPES + 1).count() > MAX_SCOPES {
            return Err(InvalidScopeError::TooMany);
        }
        parts.map(Scope::parse).collect()
    }

    /// Returns whether the list is empty.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the number of scopes.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.0.len()
    }

    /// Iterates over the scopes in order.
    pub fn iter(&self) -> std::slice::Iter<'_, Scope> {
        self.0.iter()
    }

    /// Returns whether a scope in the list covers `scope`, which must not be one of a realm's custom path scopes.
    #[must_use]
    pub fn allows(&self, scope: &str) -> bool {
        Scope::parse(scope).is_ok_and(|scope| HeldScopes::new(self, &[]).allows(&scope))
    }

    /// Returns whether the list contains exactly this scope.
    #[must_use]
    pub fn has(&self, scope: &str) -> bool {
        self.0.iter().any(|held| held.as_str() == scope)
    }
}

impl FromIterator<Scope> for ScopeList {
    fn from_iter<I: IntoIterator<Item = Scope>>(scopes: I) -> Self {
        let mut seen = std::collections::BTreeSet::new();
        Self(scopes.into_iter().filter(|scope| seen.insert(scope.clone())).collect())
    }
}

impl<'a> IntoIterator for &'a ScopeList {
    type Item = &'a Scope;
    type IntoIter = std::slice::Iter<'a, Scope>;
    fn into_iter(self) -> Self::IntoIter {
        self.0.iter()
    }
}

impl fmt::Display for ScopeList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, scope) in self.0.iter().enumerate() {
            let space = if index == 0 { "" } else { " " };
            write!(f, "{space}{scope}")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn order_is_kept_and_duplicates_are_dropped() {
        let list = ScopeList::parse(" b a  b c a ").unwrap();
        assert_eq!(list.to_string(), "b a c");
        assert!(ScopeList::parse("").unwrap().is_empty());
    }

    #[test]
    fn characters_outside_the_grammar_are_rejected() {
        for bad in ["a\"", "a\\b", "a\tb", "a\nb", "ä", "a\0", "a\u{a0}b", "\u{7f}"] {
            assert_eq!(ScopeList::parse(bad), Err(InvalidScopeError::Character), "{bad:?}");
        }
    }

    #[test]
    fn limits_are_enforced() {
        let numbered_scopes = |n: usize| (0..n).map(|i| i.to_string()).collect::<Vec<_>>().join(" ");
        assert_eq!(ScopeList::parse(&numbered_scopes(MAX_SCOPES)).unwrap().len(), MAX_SCOPES);
        assert_eq!(ScopeList::parse(&numbered_scopes(MAX_SCOPES + 1)), Err(InvalidScopeError::TooMany));
        assert!(ScopeList::parse(&"a".repeat(MAX_SCOPE_LEN)).is_ok());
        assert_eq!(ScopeList::parse(&"a".repeat(MAX_SCOPE_LEN + 1)), Err(InvalidScopeError::TooLong));
    }

    proptest! {
        #[test]
        fn a_list_parses_from_its_own_text(text in "[!-~ ]{0,200}") {
            if let Ok(list) = ScopeList::parse(&text) {
                prop_assert_eq!(ScopeList::parse(&list.to_string()), Ok(list));
            }
        }

        #[test]
        fn parsing_never_panics(text in ".*") {
            let _ = ScopeList::parse(&text);
        }
    }
}

//! The namespaces in scope at an element.

use std::sync::Arc;

/// A prefix and its namespace. The default namespace has the empty prefix.
pub(super) type Binding = (Arc<str>, Arc<str>);

#[derive(Debug)]
struct Declarations {
    own: Vec<Binding>,
    outer: Scope,
}

/// The namespaces in scope at an element. An element stores only its own declarations and shares the rest, because a
/// copy per element would multiply a message's size.
#[derive(Clone, Debug, Default)]
pub(crate) struct Scope(Option<Arc<Declarations>>);

impl Scope {
    /// Returns the scope extended with these declarations.
    pub(super) fn with(self, own: Vec<Binding>) -> Self {
        if own.is_empty() { self } else { Self(Some(Arc::new(Declarations { own, outer: self }))) }
    }

    /// Returns all declarations, innermost first, including those that are shadowed.
    pub(super) fn all(&self) -> impl Iterator<Item = &Binding> {
        std::iter::successors(self.0.as_deref(), |inner| inner.outer.0.as_deref()).flat_map(|one| &one.own)
    }

    pub(super) fn get(&self, prefix: &str) -> Option<&Binding> {
        self.all().find(|(known, _)| &**known == prefix)
    }
}

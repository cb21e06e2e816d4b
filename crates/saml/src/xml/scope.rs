//! The namespaces in scope at an element.

use std::sync::Arc;

/// A prefix and its namespace. The default namespace has the empty prefix.
pub(super) type NamespaceBinding = (Arc<str>, Arc<str>);

#[derive(Debug)]
struct Declarations {
    bindings: Vec<NamespaceBinding>,
    outer: NamespaceScope,
}

/// The namespaces in scope at an element. An element stores only its own declarations and shares the rest, because a
/// copy per element would multiply a message's size.
#[derive(Clone, Debug, Default)]
pub(crate) struct NamespaceScope(Option<Arc<Declarations>>);

impl NamespaceScope {
    /// Returns the scope extended with these declarations.
    pub(super) fn with_bindings(self, bindings: Vec<NamespaceBinding>) -> Self {
        if bindings.is_empty() { self } else { Self(Some(Arc::new(Declarations { bindings, outer: self }))) }
    }

    /// Returns all declarations, innermost first, including those that are shadowed.
    pub(super) fn bindings(&self) -> impl Iterator<Item = &NamespaceBinding> {
        std::iter::successors(self.0.as_deref(), |inner| inner.outer.0.as_deref())
            .flat_map(|declarations| &declarations.bindings)
    }

    pub(super) fn get(&self, prefix: &str) -> Option<&NamespaceBinding> {
        self.bindings().find(|(declared, _)| &**declared == prefix)
    }
}

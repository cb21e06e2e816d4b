//! The namespaces that hold at an element.

use std::sync::Arc;

/// A prefix and its namespace. The default namespace has the empty prefix.
pub(super) type Binding = (Arc<str>, Arc<str>);

#[derive(Debug)]
struct Declarations {
    own: Vec<Binding>,
    outer: Scope,
}

/// Each element that declares anything holds only that, and shares the rest: a copy at each would multiply a message's size.
#[derive(Clone, Debug, Default)]
pub(crate) struct Scope(Option<Arc<Declarations>>);

impl Scope {
    /// With these declared as well.
    pub(super) fn with(self, own: Vec<Binding>) -> Self {
        if own.is_empty() { self } else { Self(Some(Arc::new(Declarations { own, outer: self }))) }
    }

    /// All declarations, the innermost first; those that are hidden by one of these too.
    pub(super) fn all(&self) -> impl Iterator<Item = &Binding> {
        std::iter::successors(self.0.as_deref(), |inner| inner.outer.0.as_deref()).flat_map(|one| &one.own)
    }

    pub(super) fn get(&self, prefix: &str) -> Option<&Binding> {
        self.all().find(|(known, _)| &**known == prefix)
    }
}

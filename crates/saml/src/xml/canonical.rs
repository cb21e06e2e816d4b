//! Streaming Exclusive XML Canonicalization 1.0, without comments.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::element::{Element, Name, Node};
use super::reader::Token;

/// The prefixes that are declared even where they are not used.
#[derive(Clone, Debug)]
pub(crate) enum Prefixes {
    /// The prefixes of a `PrefixList`. The empty prefix stands for the default namespace.
    Listed(BTreeSet<String>),
    /// All prefixes. This yields Canonical XML 1.0 for elements that inherit no `xml:` attribute.
    All,
}

impl Prefixes {
    fn has(&self, prefix: &str) -> bool {
        match self {
            Self::Listed(all) => all.contains(prefix),
            Self::All => true,
        }
    }
}

impl Default for Prefixes {
    fn default() -> Self {
        Self::Listed(BTreeSet::new())
    }
}

/// An element whose end tag has not been written yet.
struct Open {
    name: Name,
    /// The prefixes that the element declared, each with its previous namespace.
    shadowed: Vec<(Arc<str>, Arc<str>)>,
}

/// Writes the canonical form to `out`.
pub(crate) struct Canonical<'a, F> {
    out: F,
    inclusive: &'a Prefixes,
    /// The namespaces declared in the output so far. An absent prefix stands for the empty namespace.
    declared: BTreeMap<Arc<str>, Arc<str>>,
    open: Vec<Open>,
}

/// Writes text, escaping the characters that must be escaped in an attribute value or in element content.
pub(super) fn escape(text: &str, in_attribute: bool, out: &mut impl FnMut(&str)) {
    let mut written = 0;
    for (at, byte) in text.bytes().enumerate() {
        let reference = match (byte, in_attribute) {
            (b'&', _) => "&amp;",
            (b'<', _) => "&lt;",
            (b'\r', _) => "&#xD;",
            (b'>', false) => "&gt;",
            (b'"', true) => "&quot;",
            (b'\t', true) => "&#x9;",
            (b'\n', true) => "&#xA;",
            _ => continue,
        };
        out(&text[written..at]);
        out(reference);
        written = at + 1;
    }
    out(&text[written..]);
}

impl<'a, F: FnMut(&str)> Canonical<'a, F> {
    pub(crate) const fn new(inclusive: &'a Prefixes, out: F) -> Self {
        Self { out, inclusive, declared: BTreeMap::new(), open: Vec::new() }
    }

    fn name(&mut self, before: &str, prefix: &str, local: &str) {
        let colon = if prefix.is_empty() || local.is_empty() { "" } else { ":" };
        [before, prefix, colon, local].into_iter().for_each(&mut self.out);
    }

    fn value(&mut self, value: &str) {
        (self.out)("=\"");
        escape(value, true, &mut self.out);
        (self.out)("\"");
    }

    /// Writes an element's start tag.
    pub(crate) fn start(&mut self, element: &Element) {
        let qualified =
            element.attributes.iter().map(|(name, _)| name).filter(|name| !["", "xml"].contains(&&*name.prefix));
        let mut needed: BTreeMap<&Arc<str>, &Arc<str>> =
            qualified.chain([&element.name]).map(|name| (&name.prefix, &name.namespace)).collect();
        // Below the top element, an inclusive prefix is new only on the element that declares it.
        let new = element.scope.all().take(if self.open.is_empty() { usize::MAX } else { element.declares });
        for (prefix, namespace) in new.filter(|(prefix, _)| self.inclusive.has(prefix)) {
            needed.entry(prefix).or_insert(namespace);
        }
        self.name("<", &element.name.prefix, &element.name.local);
        let mut shadowed = Vec::new();
        for (prefix, namespace) in needed {
            let before = self.declared.get(prefix).cloned().unwrap_or_default();
            if before != *namespace {
                self.name(" ", "xmlns", prefix);
                self.value(namespace);
                self.declared.insert(Arc::clone(prefix), Arc::clone(namespace));
                shadowed.push((Arc::clone(prefix), before));
            }
        }
        for (name, value) in &element.attributes {
            self.name(" ", &name.prefix, &name.local);
            self.value(value);
        }
        (self.out)(">");
        self.open.push(Open { name: element.name.clone(), shadowed });
    }

    fn end(&mut self) {
        let Some(Open { name, shadowed }) = self.open.pop() else { return };
        self.name("</", &name.prefix, &name.local);
        (self.out)(">");
        for (prefix, before) in shadowed {
            if before.is_empty() {
                self.declared.remove(&prefix)
            } else {
                self.declared.insert(prefix, before)
            };
        }
    }

    /// Writes one token of a stream.
    pub(crate) fn token(&mut self, token: &Token) {
        match token {
            Token::Start(element) => self.start(element),
            Token::Text(text) => escape(text, false, &mut self.out),
            Token::Instruction(text) => (self.out)(text),
            Token::End => self.end(),
        }
    }

    /// Returns whether every started element has ended.
    pub(crate) const fn is_complete(&self) -> bool {
        self.open.is_empty()
    }

    /// Writes an element with all its content, optionally excluding one child.
    pub(crate) fn tree(&mut self, element: &Element, without: Option<&Element>) {
        self.start(element);
        for node in &element.nodes {
            match node {
                Node::Element(child) if without.is_some_and(|without| std::ptr::eq(child, without)) => {}
                Node::Element(child) => self.tree(child, None),
                Node::Text(text) => escape(text, false, &mut self.out),
                Node::Instruction(text) => (self.out)(text),
            }
        }
        self.end();
    }
}

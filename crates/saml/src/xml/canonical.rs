//! Streaming Exclusive XML Canonicalization 1.0, without comments.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::element::{Element, Node, QualifiedName};
use super::reader::XmlToken;

/// The prefixes that are declared even where they are not used.
#[derive(Clone, Debug)]
pub(crate) enum InclusivePrefixes {
    /// The prefixes of a `PrefixList`. The empty prefix stands for the default namespace.
    Listed(BTreeSet<String>),
    /// All prefixes. This yields Canonical XML 1.0 for elements that inherit no `xml:` attribute.
    All,
}

impl InclusivePrefixes {
    fn contains(&self, prefix: &str) -> bool {
        match self {
            Self::Listed(prefixes) => prefixes.contains(prefix),
            Self::All => true,
        }
    }
}

impl Default for InclusivePrefixes {
    fn default() -> Self {
        Self::Listed(BTreeSet::new())
    }
}

/// An element whose end tag has not been written yet.
struct OpenElement {
    name: QualifiedName,
    /// The prefixes that the element declared, each with its previous namespace.
    shadowed: Vec<(Arc<str>, Arc<str>)>,
}

/// Writes the canonical form to `out`.
pub(crate) struct Canonicalizer<'a, F> {
    out: F,
    inclusive: &'a InclusivePrefixes,
    /// The namespaces declared in the output so far. An absent prefix stands for the empty namespace.
    declared: BTreeMap<Arc<str>, Arc<str>>,
    open: Vec<OpenElement>,
}

/// The place in a document where text is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EscapeContext {
    Attribute,
    Content,
}

/// Writes text, escaping the characters that must be escaped in an attribute value or in element content.
pub(super) fn escape(text: &str, context: EscapeContext, out: &mut impl FnMut(&str)) {
    let mut written = 0;
    for (index, byte) in text.bytes().enumerate() {
        let reference = match (byte, context) {
            (b'&', _) => "&amp;",
            (b'<', _) => "&lt;",
            (b'\r', _) => "&#xD;",
            (b'>', EscapeContext::Content) => "&gt;",
            (b'"', EscapeContext::Attribute) => "&quot;",
            (b'\t', EscapeContext::Attribute) => "&#x9;",
            (b'\n', EscapeContext::Attribute) => "&#xA;",
            _ => continue,
        };
        out(&text[written..index]);
        out(reference);
        written = index + 1;
    }
    out(&text[written..]);
}

impl<'a, F: FnMut(&str)> Canonicalizer<'a, F> {
    pub(crate) const fn new(inclusive: &'a InclusivePrefixes, out: F) -> Self {
        Self { out, inclusive, declared: BTreeMap::new(), open: Vec::new() }
    }

    fn write_name(&mut self, before: &str, prefix: &str, local: &str) {
        let colon = if prefix.is_empty() || local.is_empty() { "" } else { ":" };
        [before, prefix, colon, local].into_iter().for_each(&mut self.out);
    }

    fn write_value(&mut self, value: &str) {
        (self.out)("=\"");
        escape(value, EscapeContext::Attribute, &mut self.out);
        (self.out)("\"");
    }

    /// Writes an element's start tag.
    pub(crate) fn write_start(&mut self, element: &Element) {
        let qualified =
            element.attributes.iter().map(|(name, _)| name).filter(|name| !["", "xml"].contains(&&*name.prefix));
        let mut needed: BTreeMap<&Arc<str>, &Arc<str>> =
            qualified.chain([&element.name]).map(|name| (&name.prefix, &name.namespace)).collect();
        // Below the top element, an inclusive prefix is new only on the element that declares it.
        let new =
            element.scope.bindings().take(if self.open.is_empty() { usize::MAX } else { element.own_declarations });
        for (prefix, namespace) in new.filter(|(prefix, _)| self.inclusive.contains(prefix)) {
            needed.entry(prefix).or_insert(namespace);
        }
        self.write_name("<", &element.name.prefix, &element.name.local);
        let mut shadowed = Vec::new();
        for (prefix, namespace) in needed {
            let before = self.declared.get(prefix).cloned().unwrap_or_default();
            if before != *namespace {
                self.write_name(" ", "xmlns", prefix);
                self.write_value(namespace);
                self.declared.insert(Arc::clone(prefix), Arc::clone(namespace));
                shadowed.push((Arc::clone(prefix), before));
            }
        }
        for (name, value) in &element.attributes {
            self.write_name(" ", &name.prefix, &name.local);
            self.write_value(value);
        }
        (self.out)(">");
        self.open.push(OpenElement { name: element.name.clone(), shadowed });
    }

    fn write_end(&mut self) {
        let Some(OpenElement { name, shadowed }) = self.open.pop() else { return };
        self.write_name("</", &name.prefix, &name.local);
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
    pub(crate) fn write_token(&mut self, token: &XmlToken) {
        match token {
            XmlToken::Start(element) => self.write_start(element),
            XmlToken::Text(text) => escape(text, EscapeContext::Content, &mut self.out),
            XmlToken::Instruction(text) => (self.out)(text),
            XmlToken::End => self.write_end(),
        }
    }

    /// Returns whether every started element has ended.
    pub(crate) const fn is_complete(&self) -> bool {
        self.open.is_empty()
    }

    /// Writes an element with all its content, optionally excluding one child.
    pub(crate) fn write_tree(&mut self, element: &Element, excluded: Option<&Element>) {
        self.write_start(element);
        for node in &element.nodes {
            match node {
                Node::Element(child) if excluded.is_some_and(|excluded| std::ptr::eq(child, excluded)) => {}
                Node::Element(child) => self.write_tree(child, None),
                Node::Text(text) => escape(text, EscapeContext::Content, &mut self.out),
                Node::Instruction(text) => (self.out)(text),
            }
        }
        self.write_end();
    }
}

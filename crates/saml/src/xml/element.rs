//! An element with all that is in it.

use std::sync::Arc;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use super::scope::Scope;
use crate::fault::Fault;

/// The name of an element or an attribute. Names sort as canonical XML wants attributes sorted.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Name {
    pub(super) namespace: Arc<str>,
    pub(super) local: String,
    pub(super) prefix: Arc<str>,
}

/// What an element holds. Comments are not kept, so they can't cut a text in two.
#[derive(Clone, Debug)]
pub(super) enum Node {
    Element(Element),
    Text(String),
    Instruction(String),
}

/// See the module.
#[derive(Clone, Debug)]
pub(crate) struct Element {
    pub(super) name: Name,
    pub(crate) scope: Scope,
    /// How many of the scope's declarations are its own.
    pub(super) declares: usize,
    /// Sorted.
    pub(super) attributes: Vec<(Name, String)>,
    pub(super) nodes: Vec<Node>,
}

impl Element {
    pub(crate) fn is(&self, namespace: &str, local: &str) -> bool {
        self.name.local == local && &*self.name.namespace == namespace
    }

    /// Its name without a prefix.
    pub(crate) fn local_name(&self) -> &str {
        &self.name.local
    }

    /// An attribute without a namespace.
    pub(crate) fn attribute(&self, local: &str) -> Option<&str> {
        self.attribute_in("", local)
    }

    pub(crate) fn attribute_in(&self, namespace: &str, local: &str) -> Option<&str> {
        let found = self.attributes.iter().find(|(name, _)| name.local == local && &*name.namespace == namespace);
        found.map(|(_, value)| value.as_str())
    }

    /// The same, empty if it is absent.
    pub(crate) fn value(&self, local: &str) -> &str {
        self.attribute(local).unwrap_or_default()
    }

    /// The elements directly in it.
    pub(crate) fn children(&self) -> impl Iterator<Item = &Self> {
        self.nodes.iter().filter_map(|node| if let Node::Element(child) = node { Some(child) } else { None })
    }

    /// Those of them with this name.
    pub(crate) fn all(&self, namespace: &'static str, local: &'static str) -> impl Iterator<Item = &Self> {
        self.children().filter(move |child| child.is(namespace, local))
    }

    /// The child with this name, if there is one. Two are a fault.
    pub(crate) fn optional(&self, namespace: &'static str, local: &'static str) -> Result<Option<&Self>, Fault> {
        let mut all = self.all(namespace, local);
        match (all.next(), all.next()) {
            (found, None) => Ok(found),
            _ => Err(Fault::NotOne(local)),
        }
    }

    /// The one child with this name.
    pub(crate) fn one(&self, namespace: &'static str, local: &'static str) -> Result<&Self, Fault> {
        self.optional(namespace, local)?.ok_or(Fault::NotOne(local))
    }

    /// Itself, and every element at any depth in it.
    pub(crate) fn descendants(&self) -> impl Iterator<Item = &Self> {
        let mut waiting = vec![self];
        std::iter::from_fn(move || waiting.pop().inspect(|element| waiting.extend(element.children())))
    }

    /// All text directly in it, without blanks around it.
    pub(crate) fn text(&self) -> String {
        let texts =
            self.nodes.iter().filter_map(|node| if let Node::Text(text) = node { Some(text.as_str()) } else { None });
        texts.collect::<String>().trim_matches([' ', '\t', '\n', '\r']).to_owned()
    }

    /// Its text as `xs:base64Binary`.
    pub(crate) fn bytes(&self) -> Result<Vec<u8>, Fault> {
        let mut text = self.text();
        text.retain(|c| !c.is_ascii_whitespace());
        BASE64_STANDARD.decode(text).map_err(|_| Fault::Xml(format!("{} is no base64", self.name.local)))
    }
}

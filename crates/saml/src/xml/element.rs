//! A parsed XML element tree.

use std::sync::Arc;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use super::scope::NamespaceScope;
use crate::error::SamlError;

/// The name of an element or an attribute. Names sort in the order that canonical XML requires for attributes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct QualifiedName {
    pub(super) namespace: Arc<str>,
    pub(super) local: String,
    pub(super) prefix: Arc<str>,
}

/// A child node of an element. Comments are dropped, so they cannot split a text node in two.
#[derive(Clone, Debug)]
pub(super) enum Node {
    Element(Element),
    Text(String),
    Instruction(String),
}

/// An XML element with its attributes, its namespaces and all its content.
#[derive(Clone, Debug)]
pub(crate) struct Element {
    pub(super) name: QualifiedName,
    pub(crate) scope: NamespaceScope,
    /// The number of declarations in `scope` that this element made itself.
    pub(super) own_declarations: usize,
    /// The attributes, sorted by name.
    pub(super) attributes: Vec<(QualifiedName, String)>,
    pub(super) nodes: Vec<Node>,
}

impl Element {
    pub(crate) fn is(&self, namespace: &str, local: &str) -> bool {
        self.name.local == local && &*self.name.namespace == namespace
    }

    /// Returns the element's name without its prefix.
    pub(crate) fn local_name(&self) -> &str {
        &self.name.local
    }

    /// Returns the value of an attribute that has no namespace.
    pub(crate) fn attribute(&self, local: &str) -> Option<&str> {
        self.attribute_in("", local)
    }

    pub(crate) fn attribute_in(&self, namespace: &str, local: &str) -> Option<&str> {
        let found = self.attributes.iter().find(|(name, _)| name.local == local && &*name.namespace == namespace);
        found.map(|(_, value)| value.as_str())
    }

    /// Returns the value of an attribute that has no namespace, or an empty string if it is absent.
    pub(crate) fn attribute_or_empty(&self, local: &str) -> &str {
        self.attribute(local).unwrap_or_default()
    }

    /// Returns the child elements.
    pub(crate) fn children(&self) -> impl Iterator<Item = &Self> {
        self.nodes.iter().filter_map(|node| if let Node::Element(child) = node { Some(child) } else { None })
    }

    /// Returns the child elements with this name.
    pub(crate) fn children_named(&self, namespace: &'static str, local: &'static str) -> impl Iterator<Item = &Self> {
        self.children().filter(move |child| child.is(namespace, local))
    }

    /// Returns the child with this name, if there is one. More than one is an error.
    pub(crate) fn optional_child(
        &self,
        namespace: &'static str,
        local: &'static str,
    ) -> Result<Option<&Self>, SamlError> {
        let mut children = self.children_named(namespace, local);
        match (children.next(), children.next()) {
            (found, None) => Ok(found),
            _ => Err(SamlError::NotExactlyOne(local)),
        }
    }

    /// Returns the single child with this name.
    pub(crate) fn required_child(&self, namespace: &'static str, local: &'static str) -> Result<&Self, SamlError> {
        self.optional_child(namespace, local)?.ok_or(SamlError::NotExactlyOne(local))
    }

    /// Returns this element and all its descendants.
    pub(crate) fn descendants(&self) -> impl Iterator<Item = &Self> {
        let mut stack = vec![self];
        std::iter::from_fn(move || stack.pop().inspect(|element| stack.extend(element.children())))
    }

    /// Returns the element's direct text content, with surrounding whitespace trimmed.
    pub(crate) fn text(&self) -> String {
        let texts =
            self.nodes.iter().filter_map(|node| if let Node::Text(text) = node { Some(text.as_str()) } else { None });
        texts.collect::<String>().trim_matches([' ', '\t', '\n', '\r']).to_owned()
    }

    /// Decodes the text content as `xs:base64Binary`.
    pub(crate) fn decode_base64(&self) -> Result<Vec<u8>, SamlError> {
        let mut text = self.text();
        text.retain(|c| !c.is_ascii_whitespace());
        BASE64_STANDARD
            .decode(text)
            .map_err(|_| SamlError::InvalidXml(format!("{} is not valid base64", self.name.local)))
    }
}

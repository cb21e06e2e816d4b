//! XML without document type declarations: a streaming and tree parser, and a writer for the canonical form.

mod builder;
mod canonical;
mod element;
mod reader;
mod scope;

#[cfg(test)]
mod tests;

pub(crate) use builder::ElementBuilder;
pub(crate) use canonical::{Canonicalizer, InclusivePrefixes};
pub(crate) use element::Element;
pub(crate) use reader::{StreamLimits, XmlReader, XmlToken, check_text, parse};
pub(crate) use scope::NamespaceScope;

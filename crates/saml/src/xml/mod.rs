//! XML without document type declarations: a streaming and tree parser, and a writer for the canonical form.

mod canonical;
mod element;
mod reader;
mod scope;
mod tag;

#[cfg(test)]
mod tests;

pub(crate) use canonical::{Canonical, Prefixes};
pub(crate) use element::Element;
pub(crate) use reader::{Reader, Token, parse};
pub(crate) use scope::Scope;
pub(crate) use tag::Tag;

//! XML without document types: reading it as a stream or as a tree, and writing it in its canonical form.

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

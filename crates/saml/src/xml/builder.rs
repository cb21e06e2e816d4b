//! Builds outgoing XML documents. Attribute values and text are always escaped.

use std::fmt::{self, Write as _};

use super::canonical::{EscapeContext, escape};

/// An XML element under construction.
#[derive(Clone, Debug)]
#[must_use]
pub(crate) struct ElementBuilder {
    name: &'static str,
    attributes: String,
    content: String,
}

/// Removes the characters that XML 1.0 cannot represent.
fn strip_invalid_chars(text: &str) -> String {
    text.chars().filter(|c| (*c >= ' ' && !matches!(c, '\u{fffe}' | '\u{ffff}')) || "\t\n\r".contains(*c)).collect()
}

impl ElementBuilder {
    pub(crate) const fn new(name: &'static str) -> Self {
        Self { name, attributes: String::new(), content: String::new() }
    }

    /// Adds an attribute, unless its value is empty.
    pub(crate) fn attribute(mut self, name: &'static str, value: &str) -> Self {
        if !value.is_empty() {
            let _ = write!(self.attributes, " {name}=\"");
            escape(&strip_invalid_chars(value), EscapeContext::Attribute, &mut |chunk| self.attributes.push_str(chunk));
            self.attributes.push('"');
        }
        self
    }

    pub(crate) fn text(mut self, text: &str) -> Self {
        escape(&strip_invalid_chars(text), EscapeContext::Content, &mut |chunk| self.content.push_str(chunk));
        self
    }

    pub(crate) fn child(self, child: Self) -> Self {
        self.children([child])
    }

    pub(crate) fn children(mut self, children: impl IntoIterator<Item = Self>) -> Self {
        for child in children {
            let _ = write!(self.content, "{child}");
        }
        self
    }
}

impl fmt::Display for ElementBuilder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { name, attributes, content } = self;
        if content.is_empty() {
            write!(f, "<{name}{attributes}/>")
        } else {
            write!(f, "<{name}{attributes}>{content}</{name}>")
        }
    }
}

//! A streaming parser for UTF-8 XML, with resource limits.

use std::borrow::Cow;
use std::io::{BufRead, Take};
use std::sync::Arc;

use quick_xml::escape::unescape;
use quick_xml::events::{BytesStart, Event};

use super::element::{Element, Node, QualifiedName};
use super::scope::NamespaceScope;
use crate::error::{SamlError, sanitize};
use crate::namespaces::XML;

/// Maximum size of an element that is read as a tree. It is large because identity providers embed their logos in their
/// metadata.
const MAX_ELEMENT_BYTES: u64 = 4 * 1024 * 1024;
/// Maximum number of tags and text nodes in an element that is read as a tree.
const MAX_NODES: usize = 20_000;

/// The limits beyond which a document cannot be read any further.
#[derive(Clone, Copy)]
pub(crate) struct StreamLimits {
    depth: usize,
    attributes: usize,
    /// The number of namespaces in scope at one element.
    namespaces: usize,
    /// The size of a namespace URI, which the canonical form may repeat on every element.
    namespace_bytes: usize,
    token_bytes: u64,
    /// Descriptions of these limits for errors.
    depth_label: &'static str,
    attributes_label: &'static str,
    namespace_label: &'static str,
    token_label: &'static str,
}

impl StreamLimits {
    /// The limits for input that anyone can send.
    pub(crate) const MESSAGE: Self = Self {
        depth: 64,
        attributes: 64,
        namespaces: 128,
        namespace_bytes: 256,
        token_bytes: MAX_ELEMENT_BYTES,
        depth_label: "64 levels of elements",
        attributes_label: "64 attributes and 128 namespaces per element",
        namespace_label: "256 bytes in a namespace",
        token_label: "4 MiB per tag or text",
    };
    /// The limits for a metadata feed. They are higher, because one member that exceeds them stops the whole feed, and
    /// because a federation declares the namespaces of all its members on the root.
    pub(crate) const FEED: Self = Self {
        depth: 256,
        attributes: 1024,
        namespaces: 1024,
        namespace_bytes: 1024,
        token_bytes: 32 * 1024 * 1024,
        depth_label: "256 levels of elements",
        attributes_label: "1,024 attributes and 1,024 namespaces per element",
        namespace_label: "1,024 bytes in a namespace",
        token_label: "32 MiB per tag or text",
    };
}

/// A token of an XML document.
pub(crate) enum XmlToken {
    /// A start tag, as an element that has no content yet.
    Start(Element),
    Text(String),
    /// A processing instruction, in its canonical form.
    Instruction(String),
    /// The end of the most recently started element.
    End,
}

/// A streaming XML parser that enforces limits on size, depth and namespaces.
pub(crate) struct XmlReader<R> {
    inner: quick_xml::Reader<Take<R>>,
    buffer: Vec<u8>,
    limits: StreamLimits,
    /// The namespaces in scope outside the document.
    outer: NamespaceScope,
    /// The namespaces in scope at each open element.
    scopes: Vec<NamespaceScope>,
}

fn malformed(reason: impl std::fmt::Display) -> SamlError {
    SamlError::InvalidXml(sanitize(&reason.to_string()))
}

fn not_utf8() -> SamlError {
    malformed("the document is not in UTF-8")
}

/// Checks that bytes are UTF-8 without control characters.
pub(crate) fn check_text(bytes: &[u8]) -> Result<(), SamlError> {
    normalise_text(str::from_utf8(bytes).map_err(|_| not_utf8())?).map(drop)
}

/// Rejects control characters, and normalises line endings according to XML 1.0 §2.11.
fn normalise_text(text: &str) -> Result<Cow<'_, str>, SamlError> {
    if text.bytes().any(|byte| byte < b' ' && !b"\t\n\r".contains(&byte)) {
        return Err(malformed("the document has control characters, or is not in UTF-8"));
    }
    Ok(if text.contains('\r') { text.replace("\r\n", "\n").replace('\r', "\n").into() } else { text.into() })
}

/// The kind of node that a name belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum NameKind {
    Element,
    Attribute,
}

/// Resolves a qualified name. A name without a prefix is in the default namespace, unless it is an attribute's.
fn resolve_name(scope: &NamespaceScope, raw_name: &str, kind: NameKind) -> Result<QualifiedName, SamlError> {
    let (prefix, local) = raw_name.split_once(':').unwrap_or(("", raw_name));
    let is_name_char = |c: char| c.is_alphanumeric() || "-._".contains(c);
    if local.is_empty() || raw_name.starts_with(':') || !local.chars().chain(prefix.chars()).all(is_name_char) {
        return Err(malformed(format_args!("{raw_name} is not a valid name")));
    }
    let (prefix, namespace) = match scope.get(prefix) {
        Some((declared, namespace)) if kind == NameKind::Element || !prefix.is_empty() => {
            (Arc::clone(declared), Arc::clone(namespace))
        }
        _ if prefix.is_empty() => (Arc::default(), Arc::default()),
        _ if prefix == "xml" => (prefix.into(), XML.into()),
        _ => return Err(malformed(format_args!("the prefix {prefix} is not declared"))),
    };
    Ok(QualifiedName { namespace, local: local.to_owned(), prefix })
}

fn parse_start_tag(start: &BytesStart<'_>, outer: NamespaceScope, limits: StreamLimits) -> Result<Element, SamlError> {
    let mut raw_attributes = Vec::new();
    let mut declared = Vec::new();
    for (count, attribute) in start.attributes().enumerate() {
        if count == limits.attributes + limits.namespaces {
            return Err(SamlError::TooLarge(limits.attributes_label));
        }
        let attribute = attribute.map_err(malformed)?;
        let name = normalise_text(attribute.key.0)?;
        // XML 1.0 §3.3.3: whitespace is normalised before references are replaced.
        let value =
            unescape(&normalise_text(&attribute.value)?.replace(['\t', '\n'], " ")).map_err(malformed)?.into_owned();
        match if name == "xmlns" { Some("") } else { name.strip_prefix("xmlns:") } {
            Some("xml") if value == XML => {}
            Some(prefix) if prefix == "xml" || (name != "xmlns" && (prefix.is_empty() || value.is_empty())) => {
                return Err(malformed(format_args!("{name} is not a valid namespace declaration")));
            }
            Some(_) if value.len() > limits.namespace_bytes => {
                return Err(SamlError::TooLarge(limits.namespace_label));
            }
            Some(prefix) if outer.get(prefix).is_some_and(|(_, known)| **known == value) => {}
            Some(prefix) => declared.push((prefix.into(), value.into())),
            None => raw_attributes.push((name, value)),
        }
    }
    if raw_attributes.len() > limits.attributes
        || (!declared.is_empty() && declared.len() + outer.bindings().count() > limits.namespaces)
    {
        return Err(SamlError::TooLarge(limits.attributes_label));
    }
    let own_declarations = declared.len();
    let scope = outer.with_bindings(declared);
    let resolved =
        raw_attributes.into_iter().map(|(name, value)| Ok((resolve_name(&scope, &name, NameKind::Attribute)?, value)));
    let mut attributes = resolved.collect::<Result<Vec<_>, SamlError>>()?;
    attributes.sort();
    let is_duplicate = |pair: &[(QualifiedName, String)]| matches!(pair, [(a, _), (b, _)] if a.local == b.local && a.namespace == b.namespace);
    if attributes.windows(2).any(is_duplicate) {
        return Err(malformed("an attribute is duplicated"));
    }
    let name = resolve_name(&scope, &normalise_text(start.name().0)?, NameKind::Element)?;
    Ok(Element { name, scope, own_declarations, attributes, nodes: Vec::new() })
}

impl<R: BufRead> XmlReader<R> {
    /// Creates a reader. For a decrypted element, `outer` holds the namespaces in scope at its original position; for a
    /// document it is empty.
    pub(crate) fn new(input: R, outer: NamespaceScope, limits: StreamLimits) -> Self {
        let mut inner = quick_xml::Reader::from_reader(input.take(limits.token_bytes));
        inner.config_mut().expand_empty_elements = true;
        Self { inner, buffer: Vec::new(), limits, outer, scopes: Vec::new() }
    }

    /// Reads the next token, or returns `None` at the end of the input.
    fn read_token(&mut self) -> Result<Option<XmlToken>, SamlError> {
        loop {
            self.buffer.clear();
            let event = self.inner.read_event_into(&mut self.buffer);
            if self.inner.get_ref().limit() == 0 {
                return Err(SamlError::TooLarge(self.limits.token_label));
            }
            let event = event.map_err(|error| match error {
                quick_xml::Error::Encoding(_) => not_utf8(),
                error => malformed(error),
            })?;
            return Ok(Some(match event {
                Event::Start(_) if self.scopes.len() == self.limits.depth => {
                    return Err(SamlError::TooLarge(self.limits.depth_label));
                }
                Event::Start(start) => {
                    let element =
                        parse_start_tag(&start, self.scopes.last().unwrap_or(&self.outer).clone(), self.limits)?;
                    self.scopes.push(element.scope.clone());
                    XmlToken::Start(element)
                }
                Event::End(_) => {
                    self.scopes.pop();
                    XmlToken::End
                }
                Event::Text(text) => XmlToken::Text(normalise_text(&text)?.into_owned()),
                Event::CData(text) => XmlToken::Text(normalise_text(&text)?.into_owned()),
                Event::GeneralRef(name) => {
                    XmlToken::Text(unescape(&format!("&{};", normalise_text(&name)?)).map_err(malformed)?.into_owned())
                }
                Event::PI(instruction) => {
                    let target = normalise_text(instruction.target())?;
                    let data = normalise_text(instruction.content())?;
                    let data = data.trim_start_matches([' ', '\t', '\n']);
                    XmlToken::Instruction(format!("<?{target}{}{data}?>", if data.is_empty() { "" } else { " " }))
                }
                Event::DocType(_) => return Err(SamlError::Doctype),
                Event::Eof => return Ok(None),
                // The encoding in the declaration is ignored, because anything other than UTF-8 is rejected anyway.
                Event::Comment(_) | Event::Decl(_) => continue,
                Event::Empty(_) => return Err(malformed("an empty element was not expanded")),
            }));
        }
    }

    /// Reads the next top-level start tag.
    fn next_top_level_element(&mut self) -> Result<Option<Element>, SamlError> {
        loop {
            match self.read_token()? {
                None => return Ok(None),
                Some(XmlToken::Start(element)) => return Ok(Some(element)),
                Some(XmlToken::Instruction(_)) => {}
                Some(XmlToken::Text(text)) if text.trim_ascii().is_empty() => {}
                Some(_) => return Err(malformed("there is text outside the root element")),
            }
        }
    }

    /// Reads the start tag of the root element.
    pub(crate) fn read_root(&mut self) -> Result<Element, SamlError> {
        self.next_top_level_element()?.ok_or_else(|| malformed("the document is empty"))
    }

    /// Checks that nothing follows the root element.
    pub(crate) fn finish(mut self) -> Result<(), SamlError> {
        self.next_top_level_element()?.map_or(Ok(()), |_| Err(malformed("the document has more than one root element")))
    }

    /// Reads the next token inside an element.
    pub(crate) fn next_token(&mut self) -> Result<XmlToken, SamlError> {
        self.inner.get_mut().set_limit(self.limits.token_bytes);
        self.read_token()?.ok_or_else(|| malformed("the document is truncated"))
    }

    /// Reads the rest of the element whose start tag was read last.
    pub(crate) fn read_element(&mut self, start: Element) -> Result<Element, SamlError> {
        self.try_read_element(start)?
    }

    /// Like [`Self::read_element`], but an element that is too large is skipped and reported as the inner error, so
    /// that the rest of the document can be read.
    pub(crate) fn read_or_skip_element(&mut self, start: Element) -> Result<Result<Element, SamlError>, SamlError> {
        let depth = self.scopes.len();
        let element = self.try_read_element(start)?;
        while self.scopes.len() >= depth {
            self.next_token()?;
        }
        Ok(element)
    }

    /// The inner error is that the element is too large, in which case the reader may still be inside it.
    fn try_read_element(&mut self, mut current: Element) -> Result<Result<Element, SamlError>, SamlError> {
        let start = self.inner.buffer_position();
        let mut parents = Vec::new();
        for _ in 0..MAX_NODES {
            let token = self.next_token()?;
            if self.inner.buffer_position() - start > MAX_ELEMENT_BYTES {
                return Ok(Err(SamlError::TooLarge("4 MiB per entity")));
            }
            match token {
                XmlToken::Start(child) => parents.push(std::mem::replace(&mut current, child)),
                XmlToken::Text(text) => match current.nodes.last_mut() {
                    Some(Node::Text(before)) => before.push_str(&text),
                    _ => current.nodes.push(Node::Text(text)),
                },
                XmlToken::Instruction(text) => current.nodes.push(Node::Instruction(text)),
                XmlToken::End => match parents.pop() {
                    Some(parent) => {
                        let child = std::mem::replace(&mut current, parent);
                        current.nodes.push(Node::Element(child));
                    }
                    None => return Ok(Ok(current)),
                },
            }
        }
        Ok(Err(SamlError::TooLarge("20,000 tags and texts in a message or an entity")))
    }
}

/// Parses a whole document. See [`XmlReader::new`] for `outer`.
pub(crate) fn parse(bytes: &[u8], outer: NamespaceScope) -> Result<Element, SamlError> {
    let mut reader = XmlReader::new(bytes, outer, StreamLimits::MESSAGE);
    let root = reader.read_root()?;
    let root = reader.read_element(root)?;
    reader.finish().map(|()| root)
}

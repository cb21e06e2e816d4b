//! Parses the small XML documents that clients send into elements and their text. Document types and custom entities
//! are rejected.

use quick_xml::Reader;
use quick_xml::events::{BytesRef, Event};

/// The maximum nesting depth of elements. SOAP requests have four levels.
const MAX_DEPTH: usize = 16;
/// The encodings in which the characters used by the protocols have the same bytes.
const ENCODINGS: [&str; 5] = ["us-ascii", "ascii", "utf-8", "iso-8859-1", "iso-8859-15"];

/// An element of a document. It precedes its children in the parsed list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct XmlElement {
    /// The nesting depth; zero for the root.
    pub(crate) depth: usize,
    /// The local name, without the namespace prefix.
    pub(crate) name: String,
    /// The element's own text, trimmed.
    pub(crate) text: String,
}

/// Returns all elements in document order, or a description of the error.
pub(crate) fn parse(bytes: &[u8]) -> Result<Vec<XmlElement>, String> {
    let text = std::str::from_utf8(bytes).map_err(|_| "the XML is not in US-ASCII or UTF-8".to_owned())?;
    let mut reader = Reader::from_str(text);
    reader.config_mut().expand_empty_elements = true;
    let mut elements: Vec<XmlElement> = Vec::new();
    // The indexes of the currently open elements.
    let mut open: Vec<usize> = Vec::new();
    loop {
        let text = match reader.read_event().map_err(|error| format!("the XML is malformed: {error}"))? {
            Event::Start(element) => {
                if (open.is_empty() && !elements.is_empty()) || open.len() == MAX_DEPTH {
                    return Err(format!("the XML must have a single root element and at most {MAX_DEPTH} levels"));
                }
                let name = element.local_name().into_inner().to_owned();
                open.push(elements.len());
                elements.push(XmlElement { depth: open.len() - 1, name, text: String::new() });
                continue;
            }
            Event::End(_) => {
                if let Some(closed) = open.pop().and_then(|index| elements.get_mut(index)) {
                    closed.text = closed.text.trim().to_owned();
                }
                continue;
            }
            Event::Decl(declaration) => {
                let encoding = declaration.encoding().and_then(Result::ok).unwrap_or_default().to_ascii_lowercase();
                if !encoding.is_empty() && !ENCODINGS.contains(&encoding.as_str()) {
                    return Err(format!("the XML is declared to be {encoding}; send US-ASCII or UTF-8"));
                }
                continue;
            }
            Event::DocType(_) => return Err("XML with a document type (<!DOCTYPE) is not accepted".to_owned()),
            // An empty element is reported as a start and an end.
            Event::Comment(_) | Event::PI(_) | Event::Empty(_) => continue,
            Event::Text(text) => text.into_inner().into_owned(),
            Event::CData(text) => text.into_inner().into_owned(),
            Event::GeneralRef(reference) => resolve_reference(&reference)?.to_string(),
            Event::Eof => break,
        };
        match open.last().and_then(|index| elements.get_mut(*index)) {
            Some(element) => element.text.push_str(&text),
            None if text.trim().is_empty() => {}
            None => return Err("the XML has text outside the root element".to_owned()),
        }
    }
    if open.is_empty() && !elements.is_empty() { Ok(elements) } else { Err("the XML is truncated".to_owned()) }
}

/// Resolves a reference such as `&lt;` or `&#60;` to its character.
fn resolve_reference(reference: &BytesRef<'_>) -> Result<char, String> {
    let unknown_entity = || format!("the XML has the entity &{};, which is not accepted", &**reference);
    if let Some(c) = reference.resolve_char_ref().map_err(|_| unknown_entity())? {
        return Ok(c);
    }
    match &**reference {
        "lt" => Ok('<'),
        "gt" => Ok('>'),
        "amp" => Ok('&'),
        "quot" => Ok('"'),
        "apos" => Ok('\''),
        _ => Err(unknown_entity()),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn elements_are_parsed_with_their_own_text() {
        let document = "<?xml version=\"1.0\" encoding = \"US-ASCII\"?>\n<a:x y='1'> 1 <!-- - --><b>&lt;&#65;<![CDATA[&]]></b>2<c/></a:x>\n";
        let element =
            |depth, name: &str, text: &str| XmlElement { depth, name: name.to_owned(), text: text.to_owned() };
        assert_eq!(
            parse(document.as_bytes()).unwrap(),
            [element(0, "x", "1 2"), element(1, "b", "<A&"), element(1, "c", "")]
        );
    }

    #[test]
    fn unsafe_or_malformed_documents_are_rejected() {
        let deep = "<a>".repeat(17) + &"</a>".repeat(17);
        for (document, reason) in [
            ("<!DOCTYPE a [<!ENTITY b SYSTEM \"file:///etc/passwd\">]><a>&b;</a>", "document type"),
            ("<a>&b;</a>", "the entity &b;"),
            ("<a>&#0;</a>", "the entity &#0;"),
            ("<?xml version=\"1.0\" encoding=\"UTF-16\"?><a/>", "declared to be utf-16; send"),
            ("<a><b></a></b>", "malformed"),
            ("<a><b></b>", "truncated"),
            ("", "truncated"),
            ("<a/><a/>", "single root element"),
            ("<a/>x", "outside"),
            (&deep, "levels"),
        ] {
            let error = parse(document.as_bytes()).unwrap_err();
            assert!(error.contains(reason), "{document}: {error}");
        }
        assert!(parse(b"<a>\xff</a>").unwrap_err().contains("UTF-8"));
    }

    proptest! {
        #[test]
        fn arbitrary_input_does_not_panic(text in r#"(<[/!?]?[ab:]{0,2}( a="1")?/?>|&[a-z#0-9]{0,3};?|[ a\]-]|<!\[CDATA\[){0,12}"#) {
            let _ = parse(text.as_bytes());
        }
    }
}

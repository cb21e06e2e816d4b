use std::fmt::Write as _;

use super::*;
use crate::error::SamlError;

fn parse_str(xml: &str) -> Result<Element, SamlError> {
    parse(xml.as_bytes(), NamespaceScope::default())
}

fn canonicalize(element: &Element, prefixes: &InclusivePrefixes) -> String {
    let mut out = String::new();
    Canonicalizer::new(prefixes, |chunk| out.push_str(chunk)).write_tree(element, None);
    out
}

#[test]
fn equivalent_documents_have_the_same_canonical_form() {
    for (input, expected) in [
        ("\u{feff}<?xml version='1.0'?>\n<a  z='1' b = \"2\"/>\n", r#"<a b="2" z="1"></a>"#),
        ("<a>x<!-- c -->y<![CDATA[<&>]]>&#65;&apos;\r\n&#13;</a>", "<a>xy&lt;&amp;&gt;A'\n&#xD;</a>"),
        ("<a b='1\r\n2\t3&#10;\"&gt;'/>", r#"<a b="1 2 3&#xA;&quot;>"></a>"#),
        ("<a><?p   d ?><?q?></a>", "<a><?p d ?><?q?></a>"),
        (
            "<a xmlns:u='unused' xmlns:p='2' xmlns:q='1' p:x='' q:y='' xml:lang='de' z=''><p:b xmlns:p='2'/></a>",
            r#"<a xmlns:p="2" xmlns:q="1" z="" q:y="" p:x="" xml:lang="de"><p:b></p:b></a>"#,
        ),
        ("<a xmlns='1'><b xmlns=''><c xmlns=''/></b><d/></a>", r#"<a xmlns="1"><b xmlns=""><c></c></b><d></d></a>"#),
        ("<a xmlns:p='1'><p:b/><p:c/></a>", r#"<a><p:b xmlns:p="1"></p:b><p:c xmlns:p="1"></p:c></a>"#),
    ] {
        assert_eq!(canonicalize(&parse_str(input).unwrap(), &InclusivePrefixes::default()), expected);
    }
}

#[test]
fn inclusive_prefixes_are_declared_where_they_come_into_scope() {
    let document = parse_str("<a xmlns='0' xmlns:p='1' xmlns:q='2' xmlns:r='3'><r:b><c/></r:b></a>").unwrap();
    let inner = document.children().next().unwrap();
    let listed = InclusivePrefixes::Listed(["p".to_owned(), "absent".to_owned()].into());
    assert_eq!(canonicalize(inner, &listed), r#"<r:b xmlns:p="1" xmlns:r="3"><c xmlns="0"></c></r:b>"#);
    assert_eq!(
        canonicalize(inner, &InclusivePrefixes::All),
        r#"<r:b xmlns="0" xmlns:p="1" xmlns:q="2" xmlns:r="3"><c></c></r:b>"#
    );
}

#[test]
fn malformed_xml_is_rejected() {
    for input in [
        "",
        "text",
        "<a>",
        "<a></b>",
        "<a/><a/>",
        "<a/>x",
        "<p:a/>",
        "<a:b:c xmlns:a='1'/>",
        "<a b='1' b='2'/>",
        "<a xmlns:p='1' xmlns:q='1' p:b='' q:b=''/>",
        "<a xmlns:p=''/>",
        "<a xmlns:xml='1'/>",
        "<a>&e;</a>",
        "<a>\0</a>",
    ] {
        assert!(matches!(parse_str(input), Err(SamlError::InvalidXml(_))), "{input}");
    }
    let utf16: Vec<u8> = "\u{feff}<a/>".encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert!(parse(&utf16, NamespaceScope::default()).unwrap_err().to_string().contains("UTF-8"));
}

#[test]
fn xml_that_exceeds_a_limit_is_rejected() {
    let many_attributes =
        |name: &str| (0..200).fold(String::new(), |mut all, n| write!(all, " {name}{n}='1'").map(|()| all).unwrap());
    for input in [
        "<a>".repeat(65),
        format!("<a{}/>", many_attributes("b")),
        format!("<a{}/>", many_attributes("xmlns:b")),
        format!("<a xmlns='{}'/>", "x".repeat(257)),
        format!("<a>{}</a>", "<b/>".repeat(10_001)),
        format!("<a>{}</a>", "x".repeat(5 << 20)),
    ] {
        assert!(matches!(parse_str(&input), Err(SamlError::TooLarge(_))), "{input:.40}");
    }
}

#[test]
fn written_text_round_trips() {
    let text = "<b>\"&'\t\r\n]]>";
    let input = ElementBuilder::new("a").attribute("v", text).text(&format!("{text}\0")).to_string();
    let element = parse_str(&input).unwrap();
    assert_eq!((element.attribute_or_empty("v"), element.text().as_str(), element.children().count()), (text, text, 0));
}

use std::fmt::Write as _;

use super::*;
use crate::fault::Fault;

fn read(xml: &str) -> Result<Element, Fault> {
    parse(xml.as_bytes(), Scope::default())
}

fn canonical(element: &Element, prefixes: &Prefixes) -> String {
    let mut out = String::new();
    Canonical::new(prefixes, |piece| out.push_str(piece)).tree(element, None);
    out
}

#[test]
fn the_canonical_form_is_the_same_however_a_document_is_written() {
    for (written, expected) in [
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
        assert_eq!(canonical(&read(written).unwrap(), &Prefixes::default()), expected);
    }
}

#[test]
fn listed_prefixes_are_declared_where_they_begin_to_hold() {
    let document = read("<a xmlns='0' xmlns:p='1' xmlns:q='2' xmlns:r='3'><r:b><c/></r:b></a>").unwrap();
    let inner = document.children().next().unwrap();
    let listed = Prefixes::Listed(["p".to_owned(), "absent".to_owned()].into());
    assert_eq!(canonical(inner, &listed), r#"<r:b xmlns:p="1" xmlns:r="3"><c xmlns="0"></c></r:b>"#);
    assert_eq!(canonical(inner, &Prefixes::All), r#"<r:b xmlns="0" xmlns:p="1" xmlns:q="2" xmlns:r="3"><c></c></r:b>"#);
}

#[test]
fn what_is_not_well_formed_is_refused() {
    for written in [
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
        assert!(matches!(read(written), Err(Fault::Xml(_))), "{written}");
    }
    let utf16: Vec<u8> = "\u{feff}<a/>".encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert!(parse(&utf16, Scope::default()).unwrap_err().to_string().contains("UTF-8"));
}

#[test]
fn what_is_past_a_limit_is_refused() {
    let many =
        |name: &str| (0..200).fold(String::new(), |mut all, n| write!(all, " {name}{n}='1'").map(|()| all).unwrap());
    for written in [
        "<a>".repeat(65),
        format!("<a{}/>", many("b")),
        format!("<a{}/>", many("xmlns:b")),
        format!("<a xmlns='{}'/>", "x".repeat(257)),
        format!("<a>{}</a>", "<b/>".repeat(10_001)),
        format!("<a>{}</a>", "x".repeat(5 << 20)),
    ] {
        assert!(matches!(read(&written), Err(Fault::TooLarge(_))), "{written:.40}");
    }
}

#[test]
fn what_we_write_comes_back_as_text() {
    let text = "<b>\"&'\t\r\n]]>";
    let written = Tag::new("a").with("v", text).text(&format!("{text}\0")).to_string();
    let element = read(&written).unwrap();
    assert_eq!((element.value("v"), element.text().as_str(), element.children().count()), (text, text, 0));
}

use proptest::prelude::*;
use woad_identity::protocols::voms::FqanRequest;

use super::*;
use crate::{Base64Alphabet, VomsErrorCode};

const XML: Dialect = Dialect::Xml { base64: Base64Alphabet::Standard, warnings: true };

/// Parses bytes that arrive in chunks of the given size.
fn parse_in_chunks(bytes: &[u8], chunk_size: usize) -> Result<VomsRequest, RequestParseError> {
    let mut parser = RequestParser::new();
    for part in bytes.chunks(chunk_size) {
        if let Some(request) = parser.push(part)? {
            return Ok(request);
        }
    }
    Err(parser.incomplete_error())
}

fn parse_attribute_request(bytes: &[u8]) -> AttributeRequest {
    match parse_in_chunks(bytes, bytes.len()) {
        Ok(VomsRequest::Attributes(params)) => params,
        other => panic!("{}: {other:?}", String::from_utf8_lossy(bytes)),
    }
}

fn expect_error(bytes: &[u8]) -> RequestParseError {
    parse_in_chunks(bytes, 1000).expect_err(&String::from_utf8_lossy(bytes))
}

fn sample(name: &str) -> Vec<u8> {
    std::fs::read(format!("{}/testdata/{name}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

fn to_strings(items: &[&str]) -> Vec<String> {
    items.iter().map(|text| (*text).to_owned()).collect()
}

/// Builds a request for groups and roles in a given order.
fn fqan_request(fqans: &[&str], order: &[&str]) -> FqanRequest {
    FqanRequest { fqans: to_strings(fqans), order: to_strings(order), ..FqanRequest::default() }
}

/// Builds a request for all groups and roles.
fn all_fqans_request() -> FqanRequest {
    FqanRequest { all: true, ..FqanRequest::default() }
}

/// Builds an HTTP GET request for this target.
fn http_get(target: &str) -> Vec<u8> {
    format!("GET {target} HTTP/1.1\r\nHost: voms.lab.example\r\n\r\n").into_bytes()
}

#[test]
fn requests_of_real_clients_are_parsed() {
    let build_request = |fqans: &[&str], lifetime, dialect| AttributeRequest {
        fqans: fqan_request(fqans, &[]),
        lifetime_seconds: lifetime,
        ..AttributeRequest::empty(dialect)
    };
    let day = Some(43_200);
    let years = Some(473_040_000);
    for (name, expected) in [
        (
            "rest_request_cpp_client.bin",
            build_request(&["/test.vo/production/Role=production"], day, Dialect::RestForCpp),
        ),
        ("rest_request_java_client.bin", build_request(&["/test.vo"], day, Dialect::Rest)),
        ("rest_request_arcproxy.bin", build_request(&[], day, Dialect::Rest)),
        ("legacy_cserver_groups_short.request.xml", build_request(&["/test.vo"], years, XML)),
        (
            "legacy_cserver_role_long.request.xml",
            build_request(&["/test.vo/production:production", "/test.vo"], years, XML),
        ),
        ("legacy_shortened.request.xml", build_request(&["/test.vo"], Some(700_000_000), XML)),
        (
            "legacy_bad_order_warning.request.xml",
            AttributeRequest {
                fqans: fqan_request(&["/test.vo"], &["/test.vo/production:production"]),
                ..build_request(&[], day, XML)
            },
        ),
        (
            "legacy_list_N.request.xml",
            AttributeRequest { list_only: true, fqans: all_fqans_request(), ..build_request(&[], day, XML) },
        ),
        (
            "legacy_no_base64_flag.request.xml",
            build_request(&["/test.vo"], day, Dialect::Xml { base64: Base64Alphabet::Voms, warnings: true }),
        ),
    ] {
        let bytes = sample(name);
        for chunk_size in [1, 7, bytes.len()] {
            assert_eq!(
                parse_in_chunks(&bytes, chunk_size),
                Ok(VomsRequest::Attributes(expected.clone())),
                "{name} by {chunk_size}"
            );
        }
    }
}

#[test]
fn arc_uses_the_legacy_protocol_without_a_version() {
    let request = b"<?xml version=\"1.0\" encoding = \"US-ASCII\"?><voms><command>Rpilot</command><order></order>\
        <lifetime>43200</lifetime></voms>";
    let dialect = Dialect::Xml { base64: Base64Alphabet::Voms, warnings: false };
    assert_eq!(
        parse_attribute_request(request),
        AttributeRequest {
            fqans: fqan_request(&["/Role=pilot"], &[]),
            lifetime_seconds: Some(43_200),
            ..AttributeRequest::empty(dialect)
        }
    );
}

#[test]
fn parameters_are_parsed_in_every_spelling() {
    for (query, expected) in [
        ("", AttributeRequest::empty(Dialect::Rest)),
        ("?principal=x&unknown", AttributeRequest::empty(Dialect::Rest)),
        ("?fqans=ALL", AttributeRequest { fqans: all_fqans_request(), ..AttributeRequest::empty(Dialect::Rest) }),
        (
            "?fqans=/lab,,/lab/a/Role=x/Capability=NULL&fqans=%2Flab%2Fb",
            AttributeRequest {
                fqans: fqan_request(&["/lab", "/lab/a/Role=x/Capability=NULL", "/lab/b"], &[]),
                ..AttributeRequest::empty(Dialect::Rest)
            },
        ),
        (
            "?order=/lab/a:x,/lab&targets=se.lab.example,",
            AttributeRequest {
                fqans: fqan_request(&[], &["/lab/a:x", "/lab"]),
                targets: to_strings(&["se.lab.example"]),
                ..AttributeRequest::empty(Dialect::Rest)
            },
        ),
    ] {
        assert_eq!(parse_attribute_request(&http_get(&format!("/generate-ac{query}"))), expected, "{query}");
        assert_eq!(
            parse_attribute_request(&http_get(&format!("https://voms.lab.example:15000/generate-ac{query}"))),
            expected,
            "{query}"
        );
    }
    for (lifetime, seconds) in [
        ("600", Some(600)),
        ("1000000000", Some(1_000_000_000)),
        ("99999999999999999999999", Some(u64::MAX)),
        ("0", None),
        ("-1", None),
        ("abc", None),
        ("+5", None),
        ("", None),
    ] {
        assert_eq!(
            parse_attribute_request(&http_get(&format!("/generate-ac?lifetime={lifetime}"))).lifetime_seconds,
            seconds,
            "{lifetime}"
        );
    }
}

#[test]
fn invalid_requests_are_rejected_with_the_cause() {
    let many_fqans = "/a,".repeat(10_000);
    let hundred = "/a,".repeat(101);
    let long = format!("/generate-ac?targets={}", "a".repeat(5000));
    let fqans_request = |fqans: &str| http_get(&format!("/generate-ac?fqans={fqans}"));
    for (bytes, reason) in [
        (fqans_request("/lab/%22x%22"), "\"/lab/\"x\"\" is not an FQAN"),
        (fqans_request("<b>/lab</b>"), "is not an FQAN"),
        (fqans_request("/lab/*"), "is not an FQAN"),
        (fqans_request("lab"), "is not an FQAN"),
        (fqans_request("/lab/Role="), "is not an FQAN"),
        (fqans_request("/lab/Role=a/Role=b"), "is not an FQAN"),
        (fqans_request("/lab/Role=a/Capability=x"), "is not an FQAN"),
        (fqans_request(&format!("/{}", "a".repeat(255))), "is not an FQAN"),
        (fqans_request(&hundred), "more than 100 groups"),
        (fqans_request(&many_fqans), "more than 16384 bytes"),
        (fqans_request(&"/a,".repeat(1400)), "fqans has 4200 bytes"),
        (http_get(&long), "targets has 5000 bytes"),
        (http_get("/generate-ac?targets=https://se.lab.example"), "is not a valid host name"),
        (http_get("/generate-ac?fqans=%ff"), "not UTF-8"),
        (b"GET /generate-ac\r\n\r\n".to_vec(), "not HTTP"),
        (b"HELO x\r\n\r\n".to_vec(), "not HTTP"),
        (b"POST /generate-ac HTTP/1.1\r\nContent-Length: 0\r\n\r\n".to_vec(), "supports only GET"),
        (b"POST /generate-ac HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n".to_vec(), "Content-Length"),
        (b"GET /generate-ac HTTP/1.1\r\n".to_vec(), "incomplete"),
        (vec![b' '; 100], "request is empty"),
        (vec![b'a'; 20_000], "more than 16384 bytes"),
    ] {
        let error = expect_error(&bytes);
        let dialect = (error.dialect, error.error.code);
        assert_eq!(dialect, (Dialect::Rest, VomsErrorCode::BadRequest), "{error:?}");
        assert!(error.error.message.contains(reason), "{reason}: {}", error.error.message);
    }
    assert_eq!(expect_error(&http_get("/")).error.code, VomsErrorCode::UnknownPath);
    let cpp = b"0GET /generate-ac?fqans=x HTTP/1.0\nUser-Agent: voms APIs 2.0\n\n";
    assert_eq!(expect_error(cpp).dialect, Dialect::RestForCpp);
}

#[test]
fn invalid_xml_is_rejected_in_the_legacy_protocol() {
    let xml_request =
        |content: &str| format!("<voms>{content}<base64>1</base64><version>4</version></voms>").into_bytes();
    let utf16: Vec<u8> = "<voms>".encode_utf16().flat_map(u16::to_le_bytes).collect();
    for (bytes, reason) in [
        (xml_request(""), "no <voms> with a <command>"),
        (xml_request("<command>X</command>"), "\"X\" is unknown"),
        (xml_request("<command>Glab</command>"), "is not an FQAN"),
        (xml_request("<command>&lab;</command>"), "the entity &lab;"),
        (b"<!DOCTYPE voms><voms><command>A</command></voms>".to_vec(), "document type"),
        (b"<?xml version=\"1.0\" encoding=\"UTF-7\"?><voms><command>A</command></voms>".to_vec(), "utf-7"),
        (b"<voms><command>A</commands></voms>".to_vec(), "malformed"),
        (utf16.clone(), "UTF-16"),
        ([&[0xff, 0xfe][..], &utf16].concat(), "UTF-16"),
        (b"<voms><command>A</command>".to_vec(), "incomplete"),
        (format!("<voms>{}", " ".repeat(70_000)).into_bytes(), "more than 65536 bytes"),
        (format!("<voms></voms{}", " ".repeat(100)).into_bytes(), "is not terminated"),
    ] {
        let error = expect_error(&bytes);
        assert!(matches!(error.dialect, Dialect::Xml { .. }), "{error:?}");
        assert!(error.error.message.contains(reason), "{reason}: {}", error.error.message);
        assert!(error.to_response().starts_with(b"<?xml"));
    }
}

#[test]
fn members_can_be_requested_by_soap_and_by_get() {
    let path = "/voms/test.vo/services/VOMSCompatibility";
    let soap_request = |call: &str| {
        let body = format!(
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?><soap:Envelope xmlns:soap=\"http://schemas.xmlsoap.org/soap/envelope/\">\
             <soap:Header/><soap:Body>{call}</soap:Body></soap:Envelope>"
        );
        format!("POST {path} HTTP/1.1\r\nSOAPAction: \"#x\"\r\nContent-Length: {}\r\n\r\n{body}", body.len())
            .into_bytes()
    };
    let members_request = |group: Option<&str>| {
        Ok(VomsRequest::Members(ListMembersRequest { vo: "test.vo".to_owned(), group: group.map(str::to_owned) }))
    };
    let group = "<getGridmapUsers><c-gensym3 xsi:type=\"xsd:string\">/test.vo/a</c-gensym3></getGridmapUsers>";
    for (bytes, expected) in [
        (sample("soap_request_nordugridmap.bin"), members_request(None)),
        (soap_request("<getGridmapUsers xsi:nil=\"true\"/>"), members_request(None)),
        (soap_request(group), members_request(Some("/test.vo/a"))),
        (http_get(&format!("{path}?method=getGridmapUsers")), members_request(None)),
        (
            http_get(&format!("{path}?method=getGridmapUsers&container=%2Ftest.vo%2Fa")),
            members_request(Some("/test.vo/a")),
        ),
    ] {
        assert_eq!(parse_in_chunks(&bytes, 100), expected);
    }
    for (bytes, reason) in [
        (soap_request("<getVersion/>"), "\"getVersion\" is not supported"),
        (soap_request(""), "\"\" is not supported"),
        (http_get(path), "\"\" is not supported"),
        (format!("POST {path} HTTP/1.1\r\nContent-Length: 70000\r\n\r\n").into_bytes(), "more than 65536"),
    ] {
        let error = expect_error(&bytes);
        assert_eq!(error.dialect, Dialect::Soap);
        assert!(error.error.message.contains(reason), "{}", error.error.message);
    }
}

proptest! {
    /// The result is the same for any bytes, however they are split.
    #[test]
    fn chunking_does_not_affect_the_result(
        chunk_size in 1_usize..40,
        bytes in prop_oneof![
            proptest::collection::vec(any::<u8>(), 0..60),
            r"0?(GET|POST) /(generate-ac|voms/a/services/VOMSCompatibility)?[?a-z=/,&%0-9]{0,20} HTTP/1.[01]\r?\n([a-zA-Z-]{1,8}: ?[0-9a-z]{0,3}\r?\n){0,2}\r?\n"
                .prop_map(String::into_bytes),
            r#"0? ?(<\?xml [a-z="]{0,9}\?>)?<voms>(<(command|order|targets)>[AGNR/a:,<&;]{0,8}</(command|order)>){0,3}</voms ?>?"#
                .prop_map(String::into_bytes),
        ],
    ) {
        prop_assert_eq!(parse_in_chunks(&bytes, chunk_size), parse_in_chunks(&bytes, 1000));
    }
}

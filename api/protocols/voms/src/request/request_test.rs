use proptest::prelude::*;
use woad_identity::voms::Asked;

use super::*;
use crate::{Alphabet, Reason};

const XML: Dialect = Dialect::Xml { base64: Alphabet::Standard, warnings: true };

/// Parses bytes that arrive in chunks of the given size.
fn received(bytes: &[u8], piece: usize) -> Result<Request, Refusal> {
    let mut incoming = Incoming::new();
    for part in bytes.chunks(piece) {
        if let Some(request) = incoming.push(part)? {
            return Ok(request);
        }
    }
    Err(incoming.cut())
}

fn ask(bytes: &[u8]) -> Ask {
    match received(bytes, bytes.len()) {
        Ok(Request::Attributes(ask)) => ask,
        other => panic!("{}: {other:?}", String::from_utf8_lossy(bytes)),
    }
}

fn refused(bytes: &[u8]) -> Refusal {
    received(bytes, 1000).expect_err(&String::from_utf8_lossy(bytes))
}

fn sample(name: &str) -> Vec<u8> {
    std::fs::read(format!("{}/testdata/{name}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

fn texts(of: &[&str]) -> Vec<String> {
    of.iter().map(|text| (*text).to_owned()).collect()
}

/// Builds a request for groups and roles in a given order.
fn asked(fqans: &[&str], all: bool, order: &[&str]) -> Asked {
    Asked { fqans: texts(fqans), all, order: texts(order), ..Asked::default() }
}

/// Builds an HTTP GET request for this target.
fn get(target: &str) -> Vec<u8> {
    format!("GET {target} HTTP/1.1\r\nHost: voms.lab.example\r\n\r\n").into_bytes()
}

#[test]
fn requests_of_real_clients_are_understood() {
    let asks =
        |fqans: &[&str], lifetime, dialect| Ask { asked: asked(fqans, false, &[]), lifetime, ..Ask::nothing(dialect) };
    let day = Some(43_200);
    let years = Some(473_040_000);
    for (name, expected) in [
        ("rest_request_cpp_client.bin", asks(&["/test.vo/production/Role=production"], day, Dialect::RestOfCpp)),
        ("rest_request_java_client.bin", asks(&["/test.vo"], day, Dialect::Rest)),
        ("rest_request_arcproxy.bin", asks(&[], day, Dialect::Rest)),
        ("legacy_cserver_groups_short.request.xml", asks(&["/test.vo"], years, XML)),
        ("legacy_cserver_role_long.request.xml", asks(&["/test.vo/production:production", "/test.vo"], years, XML)),
        ("legacy_shortened.request.xml", asks(&["/test.vo"], Some(700_000_000), XML)),
        (
            "legacy_bad_order_warning.request.xml",
            Ask { asked: asked(&["/test.vo"], false, &["/test.vo/production:production"]), ..asks(&[], day, XML) },
        ),
        ("legacy_list_N.request.xml", Ask { list: true, asked: asked(&[], true, &[]), ..asks(&[], day, XML) }),
        (
            "legacy_no_base64_flag.request.xml",
            asks(&["/test.vo"], day, Dialect::Xml { base64: Alphabet::Voms, warnings: true }),
        ),
    ] {
        let bytes = sample(name);
        for piece in [1, 7, bytes.len()] {
            assert_eq!(received(&bytes, piece), Ok(Request::Attributes(expected.clone())), "{name} by {piece}");
        }
    }
}

#[test]
fn arc_asks_by_the_older_protocol_without_a_version() {
    let request = b"<?xml version=\"1.0\" encoding = \"US-ASCII\"?><voms><command>Rpilot</command><order></order>\
        <lifetime>43200</lifetime></voms>";
    let dialect = Dialect::Xml { base64: Alphabet::Voms, warnings: false };
    assert_eq!(
        ask(request),
        Ask { asked: asked(&["/Role=pilot"], false, &[]), lifetime: Some(43_200), ..Ask::nothing(dialect) }
    );
}

#[test]
fn parameters_are_read_however_they_are_written() {
    for (query, expected) in [
        ("", Ask::nothing(Dialect::Rest)),
        ("?principal=x&unknown", Ask::nothing(Dialect::Rest)),
        ("?fqans=ALL", Ask { asked: asked(&[], true, &[]), ..Ask::nothing(Dialect::Rest) }),
        (
            "?fqans=/lab,,/lab/a/Role=x/Capability=NULL&fqans=%2Flab%2Fb",
            Ask {
                asked: asked(&["/lab", "/lab/a/Role=x/Capability=NULL", "/lab/b"], false, &[]),
                ..Ask::nothing(Dialect::Rest)
            },
        ),
        (
            "?order=/lab/a:x,/lab&targets=se.lab.example,",
            Ask {
                asked: asked(&[], false, &["/lab/a:x", "/lab"]),
                targets: texts(&["se.lab.example"]),
                ..Ask::nothing(Dialect::Rest)
            },
        ),
    ] {
        assert_eq!(ask(&get(&format!("/generate-ac{query}"))), expected, "{query}");
        assert_eq!(ask(&get(&format!("https://voms.lab.example:15000/generate-ac{query}"))), expected, "{query}");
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
        assert_eq!(ask(&get(&format!("/generate-ac?lifetime={lifetime}"))).lifetime, seconds, "{lifetime}");
    }
}

#[test]
fn what_is_no_request_is_refused_with_the_cause() {
    let many = "/a,".repeat(10_000);
    let hundred = "/a,".repeat(101);
    let long = format!("/generate-ac?targets={}", "a".repeat(5000));
    let query = |fqans: &str| get(&format!("/generate-ac?fqans={fqans}"));
    for (bytes, why) in [
        (query("/lab/%22x%22"), "\"/lab/\"x\"\" is not an FQAN"),
        (query("<b>/lab</b>"), "is not an FQAN"),
        (query("/lab/*"), "is not an FQAN"),
        (query("lab"), "is not an FQAN"),
        (query("/lab/Role="), "is not an FQAN"),
        (query("/lab/Role=a/Role=b"), "is not an FQAN"),
        (query("/lab/Role=a/Capability=x"), "is not an FQAN"),
        (query(&format!("/{}", "a".repeat(255))), "is not an FQAN"),
        (query(&hundred), "more than 100 groups"),
        (query(&many), "more than 16384 bytes"),
        (query(&"/a,".repeat(1400)), "fqans has 4200 bytes"),
        (get(&long), "targets has 5000 bytes"),
        (get("/generate-ac?targets=https://se.lab.example"), "is no host name"),
        (get("/generate-ac?fqans=%ff"), "not UTF-8"),
        (b"GET /generate-ac\r\n\r\n".to_vec(), "not HTTP"),
        (b"HELO x\r\n\r\n".to_vec(), "not HTTP"),
        (b"POST /generate-ac HTTP/1.1\r\nContent-Length: 0\r\n\r\n".to_vec(), "asked by GET"),
        (b"POST /generate-ac HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n".to_vec(), "Content-Length"),
        (b"GET /generate-ac HTTP/1.1\r\n".to_vec(), "not whole"),
        (vec![b' '; 100], "no request"),
        (vec![b'a'; 20_000], "more than 16384 bytes"),
    ] {
        let refusal = refused(&bytes);
        let dialect = (refusal.dialect, refusal.fault.reason);
        assert_eq!(dialect, (Dialect::Rest, Reason::BadRequest), "{refusal:?}");
        assert!(refusal.fault.message.contains(why), "{why}: {}", refusal.fault.message);
    }
    assert_eq!(refused(&get("/")).fault.reason, Reason::UnknownPath);
    let cpp = b"0GET /generate-ac?fqans=x HTTP/1.0\nUser-Agent: voms APIs 2.0\n\n";
    assert_eq!(refused(cpp).dialect, Dialect::RestOfCpp);
}

#[test]
fn xml_that_is_no_request_is_refused_in_its_protocol() {
    let request = |inside: &str| format!("<voms>{inside}<base64>1</base64><version>4</version></voms>").into_bytes();
    let utf16: Vec<u8> = "<voms>".encode_utf16().flat_map(u16::to_le_bytes).collect();
    for (bytes, why) in [
        (request(""), "no <voms> with a <command>"),
        (request("<command>X</command>"), "\"X\" is unknown"),
        (request("<command>Glab</command>"), "is not an FQAN"),
        (request("<command>&lab;</command>"), "the entity &lab;"),
        (b"<!DOCTYPE voms><voms><command>A</command></voms>".to_vec(), "document type"),
        (b"<?xml version=\"1.0\" encoding=\"UTF-7\"?><voms><command>A</command></voms>".to_vec(), "utf-7"),
        (b"<voms><command>A</commands></voms>".to_vec(), "damaged"),
        (utf16.clone(), "UTF-16"),
        ([&[0xff, 0xfe][..], &utf16].concat(), "UTF-16"),
        (b"<voms><command>A</command>".to_vec(), "not whole"),
        (format!("<voms>{}", " ".repeat(70_000)).into_bytes(), "more than 65536 bytes"),
        (format!("<voms></voms{}", " ".repeat(100)).into_bytes(), "does not end"),
    ] {
        let refusal = refused(&bytes);
        assert!(matches!(refusal.dialect, Dialect::Xml { .. }), "{refusal:?}");
        assert!(refusal.fault.message.contains(why), "{why}: {}", refusal.fault.message);
        assert!(refusal.reply().starts_with(b"<?xml"));
    }
}

#[test]
fn scripts_ask_for_members_by_soap_and_by_get() {
    let path = "/voms/test.vo/services/VOMSCompatibility";
    let soap = |call: &str| {
        let body = format!(
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?><soap:Envelope xmlns:soap=\"http://schemas.xmlsoap.org/soap/envelope/\">\
             <soap:Header/><soap:Body>{call}</soap:Body></soap:Envelope>"
        );
        format!("POST {path} HTTP/1.1\r\nSOAPAction: \"#x\"\r\nContent-Length: {}\r\n\r\n{body}", body.len())
            .into_bytes()
    };
    let members = |group: Option<&str>| {
        Ok(Request::Members(MembersAsk { vo: "test.vo".to_owned(), group: group.map(str::to_owned) }))
    };
    let group = "<getGridmapUsers><c-gensym3 xsi:type=\"xsd:string\">/test.vo/a</c-gensym3></getGridmapUsers>";
    for (bytes, expected) in [
        (sample("soap_request_nordugridmap.bin"), members(None)),
        (soap("<getGridmapUsers xsi:nil=\"true\"/>"), members(None)),
        (soap(group), members(Some("/test.vo/a"))),
        (get(&format!("{path}?method=getGridmapUsers")), members(None)),
        (get(&format!("{path}?method=getGridmapUsers&container=%2Ftest.vo%2Fa")), members(Some("/test.vo/a"))),
    ] {
        assert_eq!(received(&bytes, 100), expected);
    }
    for (bytes, why) in [
        (soap("<getVersion/>"), "\"getVersion\" is not offered"),
        (soap(""), "\"\" is not offered"),
        (get(path), "\"\" is not offered"),
        (format!("POST {path} HTTP/1.1\r\nContent-Length: 70000\r\n\r\n").into_bytes(), "more than 65536"),
    ] {
        let refusal = refused(&bytes);
        assert_eq!(refusal.dialect, Dialect::Soap);
        assert!(refusal.fault.message.contains(why), "{}", refusal.fault.message);
    }
}

proptest! {
    /// The result is the same for any bytes, however they are split.
    #[test]
    fn pieces_make_no_difference(
        piece in 1_usize..40,
        bytes in prop_oneof![
            proptest::collection::vec(any::<u8>(), 0..60),
            r"0?(GET|POST) /(generate-ac|voms/a/services/VOMSCompatibility)?[?a-z=/,&%0-9]{0,20} HTTP/1.[01]\r?\n([a-zA-Z-]{1,8}: ?[0-9a-z]{0,3}\r?\n){0,2}\r?\n"
                .prop_map(String::into_bytes),
            r#"0? ?(<\?xml [a-z="]{0,9}\?>)?<voms>(<(command|order|targets)>[AGNR/a:,<&;]{0,8}</(command|order)>){0,3}</voms ?>?"#
                .prop_map(String::into_bytes),
        ],
    ) {
        prop_assert_eq!(received(&bytes, piece), received(&bytes, 1000));
    }
}

//! Fuzzes the requests that VOMS clients send after the handshake: HTTP, bare XML and SOAP.

use woad_voms::{RequestParseError, RequestParser, VomsRequest};

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "voms_request",
    run: target,
    seeds: || {
        crate::text_seeds(&[
            "0GET /generate-ac?fqans=/lab/Role=pilot&lifetime=43200 HTTP/1.0\nUser-Agent: voms APIs 2.0\n\n",
            "GET /generate-ac?fqans=all&order=/lab/a:x,/lab&targets=se.lab.example, HTTP/1.1\r\nHost: a\r\n\r\n",
            "<?xml version=\"1.0\" encoding=\"US-ASCII\"?><voms><command>B/lab/a:x</command><command>N</command><order>/lab</order><base64>1</base64><version>4</version><lifetime>1</lifetime></voms>",
            "POST /voms/lab/services/VOMSCompatibility HTTP/1.1\r\nContent-Length: 58\r\n\r\n<E><Body><getGridmapUsers><a>/lab</a></getGridmapUsers></Body></E>",
        ])
    },
    dictionary: &[
        "\n\n",
        "\r\n\r\n",
        "</voms>",
        "<command>",
        "</command>",
        "&lt;",
        "&#60;",
        "<![CDATA[",
        "<!DOCTYPE",
        "%2F",
        "/Role=",
        "Content-Length: ",
        "0",
    ],
    rounds: 10_000,
};

fn parse_chunks(chunks: impl Iterator<Item = impl AsRef<[u8]>>) -> Result<VomsRequest, RequestParseError> {
    let mut incoming = RequestParser::new();
    for chunk in chunks {
        if let Some(request) = incoming.push(chunk.as_ref())? {
            return Ok(request);
        }
    }
    Err(incoming.incomplete_error())
}

/// Checks that arbitrary bytes parse to the same request however they are split, and that every error has a response
/// that clients can read.
pub fn target(data: &[u8]) {
    let result = parse_chunks(std::iter::once(data));
    assert_eq!(parse_chunks(data.chunks(7)), result, "the result must not depend on chunk boundaries");
    match result {
        Ok(VomsRequest::Attributes(attribute_request)) => {
            let lists = [&attribute_request.fqans.fqans, &attribute_request.fqans.order, &attribute_request.targets];
            assert!(lists.iter().all(|list| list.len() <= woad_voms::limits::MAX_LIST_ITEMS), "{attribute_request:?}");
        }
        Ok(VomsRequest::Members(_)) => {}
        Err(error) => {
            let reply = error.to_response();
            assert!(reply.starts_with(b"HTTP/1.1 ") || reply.starts_with(b"<?xml"), "{error:?}");
            assert!(reply.is_ascii(), "{error:?}");
        }
    }
}

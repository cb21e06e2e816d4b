//! Fuzzes the requests that VOMS clients send after the handshake: HTTP, bare XML and SOAP.

use woad_voms::{Incoming, Refusal, Request};

use crate::Target;

/// The fuzz target that runs [`target`] on each input.
pub const TARGET: Target = Target {
    name: "voms_request",
    run: target,
    seeds: || crate::texts(&[
        "0GET /generate-ac?fqans=/lab/Role=pilot&lifetime=43200 HTTP/1.0\nUser-Agent: voms APIs 2.0\n\n",
        "GET /generate-ac?fqans=all&order=/lab/a:x,/lab&targets=se.lab.example, HTTP/1.1\r\nHost: a\r\n\r\n",
        "<?xml version=\"1.0\" encoding=\"US-ASCII\"?><voms><command>B/lab/a:x</command><command>N</command><order>/lab</order><base64>1</base64><version>4</version><lifetime>1</lifetime></voms>",
        "POST /voms/lab/services/VOMSCompatibility HTTP/1.1\r\nContent-Length: 58\r\n\r\n<E><Body><getGridmapUsers><a>/lab</a></getGridmapUsers></Body></E>",
    ]),
    words: &["\n\n", "\r\n\r\n", "</voms>", "<command>", "</command>", "&lt;", "&#60;", "<![CDATA[", "<!DOCTYPE", "%2F", "/Role=", "Content-Length: ", "0"],
    rounds: 10_000,
};

fn received(pieces: impl Iterator<Item = impl AsRef<[u8]>>) -> Result<Request, Refusal> {
    let mut incoming = Incoming::new();
    for piece in pieces {
        if let Some(request) = incoming.push(piece.as_ref())? {
            return Ok(request);
        }
    }
    Err(incoming.cut())
}

/// Checks that arbitrary bytes parse to the same request however they are split, and that every error has a response
/// that clients can read.
pub fn target(data: &[u8]) {
    let whole = received(std::iter::once(data));
    assert_eq!(received(data.chunks(7)), whole, "pieces make no difference");
    match whole {
        Ok(Request::Attributes(ask)) => {
            let lists = [&ask.asked.fqans, &ask.asked.order, &ask.targets];
            assert!(lists.iter().all(|list| list.len() <= woad_voms::limits::ITEMS), "{ask:?}");
        }
        Ok(Request::Members(_)) => {}
        Err(refusal) => {
            let reply = refusal.reply();
            assert!(reply.starts_with(b"HTTP/1.1 ") || reply.starts_with(b"<?xml"), "{refusal:?}");
            assert!(reply.is_ascii(), "{refusal:?}");
        }
    }
}

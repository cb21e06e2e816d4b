//! The request line and headers of an HTTP request.

use percent_encoding::percent_decode_str;

use super::{Refusal, members};
use crate::{Dialect, Fault, Reason};

/// The maximum number of headers in a request. Clients send five.
const MAX_HEADERS: usize = 64;
/// The `User-Agent` of the C++ client.
const CPP: &str = "voms APIs 2.0";

/// The parts of a request's head that are used here.
#[derive(Clone, Debug)]
pub(super) struct Head {
    pub(super) method: String,
    pub(super) path: String,
    /// The decoded query parameters. Clients do not encode `/` and `=`.
    pub(super) query: Vec<(String, String)>,
    pub(super) dialect: Dialect,
    /// The length of the body in bytes.
    pub(super) body: usize,
}

impl Head {
    /// Parses a request head. `bytes` must end with the empty line.
    pub(super) fn read(bytes: &[u8]) -> Result<Self, Refusal> {
        let mut headers = [httparse::EMPTY_HEADER; MAX_HEADERS];
        let mut request = httparse::Request::new(&mut headers);
        let parsed = request.parse(bytes);
        let header = |name: &str| {
            let mut found = request.headers.iter().filter(|header| header.name.eq_ignore_ascii_case(name));
            found.next().map(|header| String::from_utf8_lossy(header.value).trim().to_owned())
        };
        let mut dialect = if header("user-agent").as_deref() == Some(CPP) { Dialect::RestOfCpp } else { Dialect::Rest };
        let refused = |dialect, message: &str| Refusal::bad_request(dialect, message);
        if let Err(error) = parsed {
            return Err(refused(dialect, &format!("the request is not HTTP: {error}")));
        }
        let target = request.path.unwrap_or_default();
        // A client may send an absolute URL.
        let target = match target.split_once("://") {
            Some(("https" | "http", rest)) => rest.find('/').and_then(|at| rest.get(at..)).unwrap_or("/"),
            _ => target,
        };
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let path = decoded(path).ok_or_else(|| refused(dialect, "the path is not UTF-8"))?;
        if members::vo(&path).is_some() {
            dialect = Dialect::Soap;
        }
        let query = query.split('&').filter(|part| !part.is_empty()).map(|part| {
            let (name, value) = part.split_once('=').unwrap_or((part, ""));
            Some((decoded(name)?, decoded(value)?))
        });
        let query = query.collect::<Option<Vec<_>>>().ok_or_else(|| refused(dialect, "a parameter is not UTF-8"))?;
        let method = request.method.unwrap_or_default().to_owned();
        let body = match (method.as_str(), header("transfer-encoding"), header("content-length")) {
            ("POST", None, Some(length)) => {
                length.parse().map_err(|_| refused(dialect, "Content-Length is no number"))?
            }
            ("POST", ..) => return Err(refused(dialect, "a POST needs a Content-Length, and no Transfer-Encoding")),
            _ => 0,
        };
        Ok(Self { method, path, query, dialect, body })
    }

    /// Rejects an unsupported path or method.
    pub(super) fn check(&self) -> Result<(), Refusal> {
        let (reason, message) = match (self.path.as_str(), self.method.as_str()) {
            ("/generate-ac", "GET") => return Ok(()),
            (path, "GET" | "POST") if members::vo(path).is_some() => return Ok(()),
            ("/generate-ac", _) => (Reason::BadRequest, "/generate-ac is asked by GET"),
            _ => (Reason::UnknownPath, "nothing is here; attribute certificates are at /generate-ac"),
        };
        Err(Refusal { dialect: self.dialect, fault: Fault::new(reason, message) })
    }
}

fn decoded(text: &str) -> Option<String> {
    percent_decode_str(text).decode_utf8().ok().map(std::borrow::Cow::into_owned)
}

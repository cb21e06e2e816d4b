//! The request line and headers of an HTTP request.

use percent_encoding::percent_decode_str;

use super::{RequestParseError, members};
use crate::{Dialect, VomsError, VomsErrorCode};

/// The maximum number of headers in a request. Clients send five.
const MAX_HEADERS: usize = 64;
/// The `User-Agent` of the C++ client.
const CPP_USER_AGENT: &str = "voms APIs 2.0";

/// The parts of a request's head that are used here.
#[derive(Clone, Debug)]
pub(super) struct RequestHead {
    pub(super) method: String,
    pub(super) path: String,
    /// The decoded query parameters. Clients do not encode `/` and `=`.
    pub(super) query: Vec<(String, String)>,
    pub(super) dialect: Dialect,
    /// The length of the body in bytes.
    pub(super) content_length: usize,
}

impl RequestHead {
    /// Parses a request head. `bytes` must end with the empty line.
    pub(super) fn parse(bytes: &[u8]) -> Result<Self, RequestParseError> {
        let mut headers = [httparse::EMPTY_HEADER; MAX_HEADERS];
        let mut request = httparse::Request::new(&mut headers);
        let parsed = request.parse(bytes);
        let header = |name: &str| {
            let mut found = request.headers.iter().filter(|header| header.name.eq_ignore_ascii_case(name));
            found.next().map(|header| String::from_utf8_lossy(header.value).trim().to_owned())
        };
        let mut dialect =
            if header("user-agent").as_deref() == Some(CPP_USER_AGENT) { Dialect::RestForCpp } else { Dialect::Rest };
        let reject = |dialect, message: &str| RequestParseError::bad_request(dialect, message);
        if let Err(error) = parsed {
            return Err(reject(dialect, &format!("the request is not HTTP: {error}")));
        }
        let target = request.path.unwrap_or_default();
        // A client may send an absolute URL.
        let target = match target.split_once("://") {
            Some(("https" | "http", rest)) => rest.find('/').and_then(|offset| rest.get(offset..)).unwrap_or("/"),
            _ => target,
        };
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let path = percent_decode(path).ok_or_else(|| reject(dialect, "the path is not UTF-8"))?;
        if members::vo_from_path(&path).is_some() {
            dialect = Dialect::Soap;
        }
        let query = query.split('&').filter(|part| !part.is_empty()).map(|part| {
            let (name, value) = part.split_once('=').unwrap_or((part, ""));
            Some((percent_decode(name)?, percent_decode(value)?))
        });
        let query = query.collect::<Option<Vec<_>>>().ok_or_else(|| reject(dialect, "a parameter is not UTF-8"))?;
        let method = request.method.unwrap_or_default().to_owned();
        let content_length = match (method.as_str(), header("transfer-encoding"), header("content-length")) {
            ("POST", None, Some(length)) => {
                length.parse().map_err(|_| reject(dialect, "Content-Length is not a number"))?
            }
            ("POST", ..) => return Err(reject(dialect, "a POST must have a Content-Length and no Transfer-Encoding")),
            _ => 0,
        };
        Ok(Self { method, path, query, dialect, content_length })
    }

    /// Rejects an unsupported path or method.
    pub(super) fn check_route(&self) -> Result<(), RequestParseError> {
        let (reason, message) = match (self.path.as_str(), self.method.as_str()) {
            ("/generate-ac", "GET") => return Ok(()),
            (path, "GET" | "POST") if members::vo_from_path(path).is_some() => return Ok(()),
            ("/generate-ac", _) => (VomsErrorCode::BadRequest, "/generate-ac supports only GET"),
            _ => (VomsErrorCode::UnknownPath, "unknown path; attribute certificates are at /generate-ac"),
        };
        Err(RequestParseError { dialect: self.dialect, error: VomsError::new(reason, message) })
    }
}

fn percent_decode(text: &str) -> Option<String> {
    percent_decode_str(text).decode_utf8().ok().map(std::borrow::Cow::into_owned)
}

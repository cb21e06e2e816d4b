//! Parsing of VOMS server responses.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use quick_xml::escape::unescape;

use crate::table::sanitise_text;

/// The response to a request for an attribute certificate.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum VomsResponse {
    /// The attribute certificate in DER, with the server's warnings.
    Certificate { der: Vec<u8>, warnings: Vec<String> },
    /// The server's error code and message.
    Rejected { code: String, message: String },
    /// Any other response. Holds its first line, if it has one.
    Unrecognised(String),
}

impl VomsResponse {
    pub(super) fn parse(bytes: &[u8]) -> Self {
        let text = String::from_utf8_lossy(bytes);
        let unrecognised_response =
            || Self::Unrecognised(sanitise_text(text.lines().next().unwrap_or_default()).chars().take(80).collect());
        let Some((_, body)) = text.split_once("\r\n\r\n") else { return unrecognised_response() };
        if let Some(message) = find_elements(body, "message").next() {
            let code = find_elements(body, "code").chain(find_elements(body, "number")).next().unwrap_or_default();
            return Self::Rejected { code, message: sanitise_text(&message) };
        }
        let ac: Option<String> = find_elements(body, "ac").next().map(|ac| ac.split_whitespace().collect());
        match ac.and_then(|ac| BASE64_STANDARD.decode(ac).ok()) {
            Some(der) => Self::Certificate {
                der,
                warnings: find_elements(body, "warning").map(|text| sanitise_text(&text)).collect(),
            },
            None => unrecognised_response(),
        }
    }
}

/// Returns the text of every XML element with this name. Elements in VOMS responses have no attributes and are never
/// nested in themselves.
fn find_elements<'a>(body: &'a str, name: &str) -> impl Iterator<Item = String> + use<'a> {
    let open_tag = format!("<{name}>");
    let close_tag = format!("</{name}>");
    let mut rest = body;
    std::iter::from_fn(move || {
        let (_, after) = rest.split_once(&open_tag)?;
        let (content, after) = after.split_once(&close_tag)?;
        rest = after;
        Some(unescape(content).map_or_else(|_| content.to_owned(), std::borrow::Cow::into_owned))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn server_responses_are_classified() {
        let http_response =
            |body: &str| format!("HTTP/1.1 200 OK\r\nContent-Type: text/xml\r\n\r\n{body}").into_bytes();
        let to_strings = |texts: &[&str]| texts.iter().map(|text| (*text).to_owned()).collect();
        for (bytes, expected) in [
            (
                http_response(
                    "<?xml version=\"1.0\"?>\n<voms><ac>QU\nM=\n</ac><warning>a &lt; b</warning><warning>c</warning></voms>",
                ),
                VomsResponse::Certificate { der: b"AC".to_vec(), warnings: to_strings(&["a < b", "c"]) },
            ),
            (
                http_response("<voms><error><code>NoSuchUser</code><message>User &#269;</message></error></voms>"),
                VomsResponse::Rejected { code: "NoSuchUser".to_owned(), message: "User č".to_owned() },
            ),
            (
                http_response(
                    "<vomsans><error><item><number>1001</number><message>x</message></item></error><ac>QQ==</ac></vomsans>",
                ),
                VomsResponse::Rejected { code: "1001".to_owned(), message: "x".to_owned() },
            ),
            (http_response("<html>"), VomsResponse::Unrecognised("HTTP/1.1 200 OK".to_owned())),
            (http_response("<ac>?</ac>"), VomsResponse::Unrecognised("HTTP/1.1 200 OK".to_owned())),
            (b"SSH-2.0".to_vec(), VomsResponse::Unrecognised("SSH-2.0".to_owned())),
            (Vec::new(), VomsResponse::Unrecognised(String::new())),
        ] {
            assert_eq!(VomsResponse::parse(&bytes), expected);
        }
    }
}

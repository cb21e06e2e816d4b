//! Parsing of VOMS server responses.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use quick_xml::escape::unescape;

use crate::table::printable;

/// The response to a request for an attribute certificate.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Answer {
    /// The attribute certificate in DER, with the server's warnings.
    Certificate { der: Vec<u8>, warnings: Vec<String> },
    /// The server's error code and message.
    Refusal { code: String, message: String },
    /// Any other response. Holds its first line, if it has one.
    Other(String),
}

impl Answer {
    pub(super) fn read(bytes: &[u8]) -> Self {
        let text = String::from_utf8_lossy(bytes);
        let first = || Self::Other(printable(text.lines().next().unwrap_or_default()).chars().take(80).collect());
        let Some((_, body)) = text.split_once("\r\n\r\n") else { return first() };
        if let Some(message) = elements(body, "message").next() {
            let code = elements(body, "code").chain(elements(body, "number")).next().unwrap_or_default();
            return Self::Refusal { code, message: printable(&message) };
        }
        let ac: Option<String> = elements(body, "ac").next().map(|ac| ac.split_whitespace().collect());
        match ac.and_then(|ac| BASE64_STANDARD.decode(ac).ok()) {
            Some(der) => {
                Self::Certificate { der, warnings: elements(body, "warning").map(|text| printable(&text)).collect() }
            }
            None => first(),
        }
    }
}

/// Returns the text of every XML element with this name. Elements in VOMS responses have no attributes and are never
/// nested in themselves.
fn elements<'a>(body: &'a str, name: &str) -> impl Iterator<Item = String> + use<'a> {
    let (begin, end) = (format!("<{name}>"), format!("</{name}>"));
    let mut rest = body;
    std::iter::from_fn(move || {
        let (_, after) = rest.split_once(&begin)?;
        let (inside, after) = after.split_once(&end)?;
        rest = after;
        Some(unescape(inside).map_or_else(|_| inside.to_owned(), std::borrow::Cow::into_owned))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answers_of_servers_are_told_apart() {
        let http = |body: &str| format!("HTTP/1.1 200 OK\r\nContent-Type: text/xml\r\n\r\n{body}").into_bytes();
        let texts = |texts: &[&str]| texts.iter().map(|text| (*text).to_owned()).collect();
        for (bytes, expected) in [
            (
                http(
                    "<?xml version=\"1.0\"?>\n<voms><ac>QU\nM=\n</ac><warning>a &lt; b</warning><warning>c</warning></voms>",
                ),
                Answer::Certificate { der: b"AC".to_vec(), warnings: texts(&["a < b", "c"]) },
            ),
            (
                http("<voms><error><code>NoSuchUser</code><message>User &#269;</message></error></voms>"),
                Answer::Refusal { code: "NoSuchUser".to_owned(), message: "User č".to_owned() },
            ),
            (
                http(
                    "<vomsans><error><item><number>1001</number><message>x</message></item></error><ac>QQ==</ac></vomsans>",
                ),
                Answer::Refusal { code: "1001".to_owned(), message: "x".to_owned() },
            ),
            (http("<html>"), Answer::Other("HTTP/1.1 200 OK".to_owned())),
            (http("<ac>?</ac>"), Answer::Other("HTTP/1.1 200 OK".to_owned())),
            (b"SSH-2.0".to_vec(), Answer::Other("SSH-2.0".to_owned())),
            (Vec::new(), Answer::Other(String::new())),
        ] {
            assert_eq!(Answer::read(&bytes), expected);
        }
    }
}

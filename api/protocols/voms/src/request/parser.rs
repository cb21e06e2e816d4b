//! Parses a request incrementally as its bytes arrive.

use super::head::RequestHead;
use super::{AttributeRequest, RequestParseError, VomsRequest, legacy, limits, members};
use crate::Dialect;

const XML_END: &[u8] = b"</voms";
const UTF8_BOM: &[u8] = b"\xef\xbb\xbf";
/// The maximum whitespace before a request or inside its closing tag: more than any client sends.
const MAX_WHITESPACE: usize = 64;

/// Collects the bytes that a client sends after the TLS handshake until they form a request.
#[derive(Debug, Default)]
pub struct RequestParser {
    bytes: Vec<u8>,
    /// The number of bytes already scanned for the end of the request.
    scanned: usize,
    state: ParserState,
}

#[derive(Debug, Default)]
enum ParserState {
    /// The protocol is not known yet.
    #[default]
    Start,
    Http,
    /// The head has been parsed, and the body follows.
    Body(RequestHead),
    Xml,
}

impl RequestParser {
    /// Creates a parser that has received no bytes.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Appends bytes, which may be split anywhere. Returns `None` if the request is not complete yet.
    ///
    /// # Errors
    /// When the request is malformed or too long. The remaining bytes need not be read.
    pub fn push(&mut self, bytes: &[u8]) -> Result<Option<VomsRequest>, RequestParseError> {
        self.bytes.extend_from_slice(bytes);
        if matches!(self.state, ParserState::Start) {
            self.detect_protocol()?;
        }
        if matches!(self.state, ParserState::Http)
            && let Some(end) = self.find_end_of_head()?
        {
            let head = RequestHead::parse(self.bytes.get(..end).unwrap_or_default())?;
            head.check_route()?;
            if head.content_length > limits::MAX_XML_BYTES {
                return Err(RequestParseError::bad_request(
                    head.dialect,
                    format!("the body has more than {} bytes", limits::MAX_XML_BYTES),
                ));
            }
            self.bytes.drain(..end);
            self.state = ParserState::Body(head);
        }
        match &self.state {
            ParserState::Body(head) => {
                self.bytes.get(..head.content_length).map(|body| parse_http_request(head, body)).transpose()
            }
            ParserState::Xml => self.try_parse_xml(),
            ParserState::Start | ParserState::Http => Ok(None),
        }
    }

    /// Returns the error to send when no more bytes arrive, because the client stopped sending or timed out.
    #[must_use]
    pub fn incomplete_error(&self) -> RequestParseError {
        let dialect = match &self.state {
            ParserState::Start | ParserState::Http => Dialect::Rest,
            ParserState::Body(head) => head.dialect,
            ParserState::Xml => legacy::DEFAULT_DIALECT,
        };
        RequestParseError::bad_request(dialect, "the request is incomplete")
    }

    /// Detects the protocol from the first bytes.
    fn detect_protocol(&mut self) -> Result<(), RequestParseError> {
        let count_whitespace = |bytes: &[u8]| bytes.iter().take_while(|byte| byte.is_ascii_whitespace()).count();
        let mut skipped = count_whitespace(&self.bytes);
        // C++ clients begin with the byte that meant "no delegation" in GSI.
        if self.bytes.get(skipped) == Some(&b'0') {
            skipped += 1;
            skipped += count_whitespace(self.bytes.get(skipped..).unwrap_or_default());
        }
        let rest = self.bytes.get(skipped..).unwrap_or_default();
        if rest.starts_with(UTF8_BOM) {
            skipped += UTF8_BOM.len();
        } else if UTF8_BOM.starts_with(rest) {
            return if skipped > MAX_WHITESPACE {
                Err(RequestParseError::bad_request(Dialect::Rest, "the request is empty"))
            } else {
                Ok(())
            };
        }
        self.state = match self.bytes.get(skipped..).unwrap_or_default() {
            [] => return Ok(()),
            [0 | 0xfe | 0xff, ..] | [_, 0, ..] => {
                return Err(RequestParseError::bad_request(
                    legacy::DEFAULT_DIALECT,
                    "the request is in UTF-16 or UTF-32; send US-ASCII or UTF-8",
                ));
            }
            [b'<', ..] => ParserState::Xml,
            _ => ParserState::Http,
        };
        self.bytes.drain(..skipped);
        Ok(())
    }

    /// Returns the offset after the empty line that ends the head. Lines may end in LF or CR LF.
    fn find_end_of_head(&mut self) -> Result<Option<usize>, RequestParseError> {
        let from = self.scanned.saturating_sub(2);
        let new = self.bytes.get(from..).unwrap_or_default();
        let after_line = new.iter().enumerate().filter(|(_, byte)| **byte == b'\n').map(|(index, _)| index + 1);
        let end = after_line.into_iter().find_map(|index| match new.get(index..) {
            Some([b'\n', ..]) => Some(from + index + 1),
            Some([b'\r', b'\n', ..]) => Some(from + index + 2),
            _ => None,
        });
        self.scanned = self.bytes.len();
        if end.unwrap_or(self.scanned) > limits::MAX_HEAD_BYTES {
            Err(too_long(Dialect::Rest, limits::MAX_HEAD_BYTES))
        } else {
            Ok(end)
        }
    }

    /// Parses the XML document once its closing tag has arrived.
    fn try_parse_xml(&mut self) -> Result<Option<VomsRequest>, RequestParseError> {
        let from = self.scanned.saturating_sub(XML_END.len() - 1);
        let new = self.bytes.get(from..).unwrap_or_default();
        let Some(tag) = new.windows(XML_END.len()).position(|part| part == XML_END).map(|index| from + index) else {
            self.scanned = self.bytes.len();
            let is_too_long = self.scanned > limits::MAX_XML_BYTES;
            return if is_too_long { Err(too_long(legacy::DEFAULT_DIALECT, limits::MAX_XML_BYTES)) } else { Ok(None) };
        };
        // Resume scanning at the tag for as long as its final character is missing.
        self.scanned = tag;
        let last = self.bytes.get(tag..).unwrap_or_default();
        let end = last.iter().take(MAX_WHITESPACE).position(|byte| *byte == b'>').map(|index| tag + index + 1);
        match end {
            None if last.len() < MAX_WHITESPACE => Ok(None),
            None => Err(RequestParseError::bad_request(legacy::DEFAULT_DIALECT, "the last XML tag is not terminated")),
            Some(end) if end > limits::MAX_XML_BYTES => Err(too_long(legacy::DEFAULT_DIALECT, limits::MAX_XML_BYTES)),
            Some(end) => legacy::parse(self.bytes.get(..end).unwrap_or_default())
                .map(|params| Some(VomsRequest::Attributes(params))),
        }
    }
}

fn too_long(dialect: Dialect, limit: usize) -> RequestParseError {
    RequestParseError::bad_request(dialect, format!("the request has more than {limit} bytes"))
}

/// Builds the request from an HTTP head and body.
fn parse_http_request(head: &RequestHead, body: &[u8]) -> Result<VomsRequest, RequestParseError> {
    let reject = |error: String| RequestParseError::bad_request(head.dialect, error);
    if let Some(vo) = members::vo_from_path(&head.path) {
        return members::parse(head, vo, body).map(VomsRequest::Members).map_err(reject);
    }
    let mut params = AttributeRequest::empty(head.dialect);
    for (name, value) in &head.query {
        match name.as_str() {
            "fqans" => params.add_fqans(value).map_err(reject)?,
            "order" => params.add_order(value).map_err(reject)?,
            "targets" => params.add_targets(value).map_err(reject)?,
            "lifetime" => params.set_lifetime(value),
            // Ignore unknown parameters, as other servers do. ARC's library sends `principal`.
            _ => {}
        }
    }
    Ok(VomsRequest::Attributes(params))
}

//! Parses a request incrementally as its bytes arrive.

use super::head::Head;
use super::{Ask, Refusal, Request, limits, members, old};
use crate::Dialect;

const XML_END: &[u8] = b"</voms";
const MARK: &[u8] = b"\xef\xbb\xbf";
/// The maximum whitespace before a request or inside its closing tag: more than any client sends.
const MAX_SPACE: usize = 64;

/// Collects the bytes that a client sends after the TLS handshake until they form a request.
#[derive(Debug, Default)]
pub struct Incoming {
    bytes: Vec<u8>,
    /// The number of bytes already scanned for the end of the request.
    seen: usize,
    stage: Stage,
}

#[derive(Debug, Default)]
enum Stage {
    /// The protocol is not known yet.
    #[default]
    Start,
    Http,
    /// The head has been parsed, and the body follows.
    Body(Head),
    Xml,
}

impl Incoming {
    /// Creates a parser that has received no bytes.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Appends bytes, which may be split anywhere. Returns `None` if the request is not complete yet.
    ///
    /// # Errors
    /// When the request is malformed or too long. The remaining bytes need not be read.
    pub fn push(&mut self, bytes: &[u8]) -> Result<Option<Request>, Refusal> {
        self.bytes.extend_from_slice(bytes);
        if matches!(self.stage, Stage::Start) {
            self.begin()?;
        }
        if matches!(self.stage, Stage::Http)
            && let Some(end) = self.end_of_head()?
        {
            let head = Head::read(self.bytes.get(..end).unwrap_or_default())?;
            head.check()?;
            if head.body > limits::XML {
                return Err(Refusal::bad_request(
                    head.dialect,
                    format!("the body has more than {} bytes", limits::XML),
                ));
            }
            self.bytes.drain(..end);
            self.stage = Stage::Body(head);
        }
        match &self.stage {
            Stage::Body(head) => self.bytes.get(..head.body).map(|body| rest(head, body)).transpose(),
            Stage::Xml => self.document(),
            Stage::Start | Stage::Http => Ok(None),
        }
    }

    /// Returns the error to send when no more bytes arrive, because the client stopped sending or timed out.
    #[must_use]
    pub fn cut(&self) -> Refusal {
        let dialect = match &self.stage {
            Stage::Start | Stage::Http => Dialect::Rest,
            Stage::Body(head) => head.dialect,
            Stage::Xml => old::DIALECT,
        };
        Refusal::bad_request(dialect, "the request is not whole")
    }

    /// Detects the protocol from the first bytes.
    fn begin(&mut self) -> Result<(), Refusal> {
        let spaces = |bytes: &[u8]| bytes.iter().take_while(|byte| byte.is_ascii_whitespace()).count();
        let mut before = spaces(&self.bytes);
        // C++ clients begin with the byte that meant "no delegation" in GSI.
        if self.bytes.get(before) == Some(&b'0') {
            before += 1;
            before += spaces(self.bytes.get(before..).unwrap_or_default());
        }
        let rest = self.bytes.get(before..).unwrap_or_default();
        if rest.starts_with(MARK) {
            before += MARK.len();
        } else if MARK.starts_with(rest) {
            return if before > MAX_SPACE {
                Err(Refusal::bad_request(Dialect::Rest, "there is no request"))
            } else {
                Ok(())
            };
        }
        self.stage = match self.bytes.get(before..).unwrap_or_default() {
            [] => return Ok(()),
            [0 | 0xfe | 0xff, ..] | [_, 0, ..] => {
                return Err(Refusal::bad_request(
                    old::DIALECT,
                    "the request is in UTF-16 or UTF-32; send US-ASCII or UTF-8",
                ));
            }
            [b'<', ..] => Stage::Xml,
            _ => Stage::Http,
        };
        self.bytes.drain(..before);
        Ok(())
    }

    /// Returns the offset after the empty line that ends the head. Lines may end in LF or CR LF.
    fn end_of_head(&mut self) -> Result<Option<usize>, Refusal> {
        let from = self.seen.saturating_sub(2);
        let new = self.bytes.get(from..).unwrap_or_default();
        let after_line = new.iter().enumerate().filter(|(_, byte)| **byte == b'\n').map(|(place, _)| place + 1);
        let end = after_line.into_iter().find_map(|place| match new.get(place..) {
            Some([b'\n', ..]) => Some(from + place + 1),
            Some([b'\r', b'\n', ..]) => Some(from + place + 2),
            _ => None,
        });
        self.seen = self.bytes.len();
        if end.unwrap_or(self.seen) > limits::HEAD { Err(too_long(Dialect::Rest, limits::HEAD)) } else { Ok(end) }
    }

    /// Parses the XML document once its closing tag has arrived.
    fn document(&mut self) -> Result<Option<Request>, Refusal> {
        let from = self.seen.saturating_sub(XML_END.len() - 1);
        let new = self.bytes.get(from..).unwrap_or_default();
        let Some(tag) = new.windows(XML_END.len()).position(|part| part == XML_END).map(|place| from + place) else {
            self.seen = self.bytes.len();
            let long = self.seen > limits::XML;
            return if long { Err(too_long(old::DIALECT, limits::XML)) } else { Ok(None) };
        };
        // Resume scanning at the tag for as long as its final character is missing.
        self.seen = tag;
        let last = self.bytes.get(tag..).unwrap_or_default();
        let end = last.iter().take(MAX_SPACE).position(|byte| *byte == b'>').map(|place| tag + place + 1);
        match end {
            None if last.len() < MAX_SPACE => Ok(None),
            None => Err(Refusal::bad_request(old::DIALECT, "the last tag of the XML does not end")),
            Some(end) if end > limits::XML => Err(too_long(old::DIALECT, limits::XML)),
            Some(end) => old::read(self.bytes.get(..end).unwrap_or_default()).map(|ask| Some(Request::Attributes(ask))),
        }
    }
}

fn too_long(dialect: Dialect, limit: usize) -> Refusal {
    Refusal::bad_request(dialect, format!("the request has more than {limit} bytes"))
}

/// Builds the request from an HTTP head and body.
fn rest(head: &Head, body: &[u8]) -> Result<Request, Refusal> {
    let refused = |fault: String| Refusal::bad_request(head.dialect, fault);
    if let Some(vo) = members::vo(&head.path) {
        return members::read(head, vo, body).map(Request::Members).map_err(refused);
    }
    let mut ask = Ask::nothing(head.dialect);
    for (name, value) in &head.query {
        match name.as_str() {
            "fqans" => ask.want(value).map_err(refused)?,
            "order" => ask.put_first(value).map_err(refused)?,
            "targets" => ask.aim(value).map_err(refused)?,
            "lifetime" => ask.last(value),
            // Ignore unknown parameters, as other servers do. ARC's library sends `principal`.
            _ => {}
        }
    }
    Ok(Request::Attributes(ask))
}

//! A request while it arrives.

use super::head::Head;
use super::{Ask, Refusal, Request, limits, members, old};
use crate::Dialect;

const XML_END: &[u8] = b"</voms";
const MARK: &[u8] = b"\xef\xbb\xbf";
/// White space before a request, or inside its last tag: more than anybody sends.
const MAX_SPACE: usize = 64;

/// Collects the bytes that a client sends after the handshake, until they are a request.
#[derive(Debug, Default)]
pub struct Incoming {
    bytes: Vec<u8>,
    /// How many of them were looked through for the end.
    seen: usize,
    stage: Stage,
}

#[derive(Debug, Default)]
enum Stage {
    /// Nothing that tells the protocol.
    #[default]
    Start,
    Http,
    /// The head was read; its body follows.
    Body(Head),
    Xml,
}

impl Incoming {
    /// Nothing has arrived.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Takes more bytes, however they are cut. `None`: the request is not whole yet.
    ///
    /// # Errors
    /// When it is no request, or too long. The rest need not be read.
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

    /// The answer when no more bytes come, because the client stopped or took too long.
    #[must_use]
    pub fn cut(&self) -> Refusal {
        let dialect = match &self.stage {
            Stage::Start | Stage::Http => Dialect::Rest,
            Stage::Body(head) => head.dialect,
            Stage::Xml => old::DIALECT,
        };
        Refusal::bad_request(dialect, "the request is not whole")
    }

    /// Finds out which protocol it is.
    fn begin(&mut self) -> Result<(), Refusal> {
        let spaces = |bytes: &[u8]| bytes.iter().take_while(|byte| byte.is_ascii_whitespace()).count();
        let mut before = spaces(&self.bytes);
        // C++ clients begin with the byte by which GSI said "no delegation".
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

    /// Where the empty line ends. Line ends are LF or CR LF.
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

    /// The XML document, once its last tag has arrived.
    fn document(&mut self) -> Result<Option<Request>, Refusal> {
        let from = self.seen.saturating_sub(XML_END.len() - 1);
        let new = self.bytes.get(from..).unwrap_or_default();
        let Some(tag) = new.windows(XML_END.len()).position(|part| part == XML_END).map(|place| from + place) else {
            self.seen = self.bytes.len();
            let long = self.seen > limits::XML;
            return if long { Err(too_long(old::DIALECT, limits::XML)) } else { Ok(None) };
        };
        // Stay before the tag as long as its last character is missing.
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

/// The request of a head with its body.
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
            // ARC's library sends `principal`, and other servers ignore what they don't know, too.
            _ => {}
        }
    }
    Ok(Request::Attributes(ask))
}

//! The browser bindings: HTTP-Redirect (SAML Bindings §3.4) and HTTP-POST (§3.5).

use std::io::{Read as _, Write as _};

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use flate2::Compression;
use flate2::read::DeflateDecoder;
use flate2::write::DeflateEncoder;
use url::form_urlencoded::{self, Serializer};

use crate::certificate::any_signed;
use crate::fault::Fault;
use crate::key_pair::KeyPairs;
use crate::names::ASSERTION;
use crate::signature::{self, RSA_SHA256};
use crate::xml::{self, Element, Scope, Tag};

/// Maximum size of a decoded message.
pub const MAX_MESSAGE: usize = 256 * 1024;

pub(crate) const REQUEST: &str = "SAMLRequest";
pub(crate) const RESPONSE: &str = "SAMLResponse";
const RELAY_STATE: &str = "RelayState";

/// The signature of a message in a query string.
struct QuerySignature {
    /// The signed parameters, encoded exactly as they were sent.
    covered: String,
    algorithm: String,
    value: Vec<u8>,
}

/// An incoming SAML message. Nothing in it has been verified.
pub struct Received {
    pub(crate) root: Element,
    signature: Option<QuerySignature>,
    /// The value that the sender wants returned with the response.
    pub relay_state: String,
}

fn from_base64(text: &str) -> Result<Vec<u8>, Fault> {
    let compact: Vec<u8> = text.bytes().filter(|byte| !byte.is_ascii_whitespace()).collect();
    BASE64_STANDARD.decode(compact).map_err(|_| Fault::Encoding("invalid base64"))
}

fn parsed(bytes: &[u8]) -> Result<Element, Fault> {
    if bytes.len() > MAX_MESSAGE {
        Err(Fault::TooLarge("256 KiB per message"))
    } else {
        xml::parse(bytes, Scope::default())
    }
}

/// Returns the raw `name=value` pair from a query string.
fn pair<'a>(query: &'a str, name: &'static str) -> Result<Option<&'a str>, Fault> {
    let mut all = query.split('&').filter(|pair| pair.split('=').next() == Some(name));
    match (all.next(), all.next()) {
        (found, None) => Ok(found),
        _ => Err(Fault::NotOne(name)),
    }
}

fn value_of(pair: Option<&str>) -> String {
    let decoded = form_urlencoded::parse(pair.unwrap_or_default().as_bytes()).next();
    decoded.map(|(_, value)| value.into_owned()).unwrap_or_default()
}

impl Received {
    /// Decodes a message from the form fields of the HTTP-POST binding.
    ///
    /// # Errors
    /// When the message [is malformed](Fault::is_malformed).
    pub fn posted(message: &str, relay_state: &str) -> Result<Self, Fault> {
        Ok(Self { root: parsed(&from_base64(message)?)?, signature: None, relay_state: relay_state.to_owned() })
    }

    /// Decodes a request from the raw query string of the HTTP-Redirect binding.
    ///
    /// # Errors
    /// When the request is malformed or a parameter is repeated.
    pub fn redirected(query: &str) -> Result<Self, Fault> {
        let pairs = [pair(query, REQUEST)?, pair(query, RELAY_STATE)?, pair(query, "SigAlg")?];
        let [message, relay_state, algorithm] = pairs.map(value_of);
        let mut bytes = Vec::new();
        let inflated =
            DeflateDecoder::new(&from_base64(&message)?[..]).take(MAX_MESSAGE as u64 + 1).read_to_end(&mut bytes);
        inflated.map_err(|_| Fault::Encoding("not compressed with DEFLATE"))?;
        let covered = pairs.into_iter().flatten().collect::<Vec<_>>().join("&");
        let value = pair(query, "Signature")?.map(|pair| from_base64(&value_of(Some(pair)))).transpose()?;
        let signature = value.map(|value| QuerySignature { covered, algorithm, value });
        Ok(Self { root: parsed(&bytes)?, signature, relay_state })
    }

    /// Returns the claimed issuer, which determines the keys to verify the message with.
    #[must_use]
    pub fn issuer(&self) -> String {
        let holders = [&self.root].into_iter().chain(self.root.all(ASSERTION, "Assertion"));
        holders.flat_map(|holder| holder.all(ASSERTION, "Issuer")).next().map(Element::text).unwrap_or_default()
    }

    /// Returns the ID of the request that the message claims to respond to, or an empty string.
    #[must_use]
    pub fn in_response_to(&self) -> &str {
        self.root.value("InResponseTo")
    }

    /// Returns whether the whole message is signed, in the way its binding defines. An invalid signature is an error.
    pub(crate) fn is_signed(&self, certificates: &[Vec<u8>]) -> Result<bool, Fault> {
        let Some(QuerySignature { covered, algorithm, value }) = &self.signature else {
            return signature::is_signed(&self.root, certificates);
        };
        let holds = any_signed(certificates, signature::algorithm(algorithm)?, covered.as_bytes(), value);
        if holds { Ok(true) } else { Err(Fault::Signature) }
    }
}

/// Builds the signed URL that carries a message to an endpoint. `parameter` is [`REQUEST`] or [`RESPONSE`].
pub(crate) fn redirect(
    endpoint: &str,
    (parameter, message): (&str, &Tag),
    relay_state: &str,
    keys: &KeyPairs,
) -> String {
    let mut deflating = DeflateEncoder::new(Vec::new(), Compression::default());
    // Writing to memory cannot fail.
    let deflated =
        deflating.write_all(message.to_string().as_bytes()).and_then(|()| deflating.finish()).unwrap_or_default();
    let covered = Serializer::new(String::new())
        .append_pair(parameter, &BASE64_STANDARD.encode(deflated))
        .extend_pairs((!relay_state.is_empty()).then_some((RELAY_STATE, relay_state)))
        .append_pair("SigAlg", RSA_SHA256)
        .finish();
    let signature = BASE64_STANDARD.encode(keys.sign(covered.as_bytes()));
    let signature = Serializer::new(String::new()).append_pair("Signature", &signature).finish();
    format!("{endpoint}{}{covered}&{signature}", if endpoint.contains('?') { '&' } else { '?' })
}

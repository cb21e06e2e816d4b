//! The browser bindings: HTTP-Redirect (SAML Bindings §3.4) and HTTP-POST (§3.5).

use std::io::{Read as _, Write as _};

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use flate2::Compression;
use flate2::read::DeflateDecoder;
use flate2::write::DeflateEncoder;
use url::form_urlencoded::{self, Serializer};

use crate::certificate::is_signed_by_any;
use crate::error::SamlError;
use crate::key_pair::SamlKeyPairs;
use crate::namespaces::ASSERTION;
use crate::signature::{self, RSA_SHA256};
use crate::xml::{self, Element, ElementBuilder, NamespaceScope};

/// Maximum size of a decoded message.
pub const MAX_MESSAGE_BYTES: usize = 256 * 1024;

pub(crate) const REQUEST: &str = "SAMLRequest";
pub(crate) const RESPONSE: &str = "SAMLResponse";
pub(crate) const RELAY_STATE: &str = "RelayState";

/// The signature of a message in a query string.
struct QuerySignature {
    /// The signed parameters, encoded exactly as they were sent.
    signed_query: String,
    algorithm: String,
    value: Vec<u8>,
}

/// An incoming SAML message. Nothing in it has been verified.
pub struct ReceivedMessage {
    pub(crate) root: Element,
    signature: Option<QuerySignature>,
    /// The value that the sender wants returned with the response.
    pub relay_state: String,
}

fn decode_base64(text: &str) -> Result<Vec<u8>, SamlError> {
    let compact: Vec<u8> = text.bytes().filter(|byte| !byte.is_ascii_whitespace()).collect();
    BASE64_STANDARD.decode(compact).map_err(|_| SamlError::InvalidEncoding("invalid base64"))
}

fn parse_message(bytes: &[u8]) -> Result<Element, SamlError> {
    if bytes.len() > MAX_MESSAGE_BYTES {
        Err(SamlError::TooLarge("256 KiB per message"))
    } else {
        xml::parse(bytes, NamespaceScope::default())
    }
}

/// Returns the raw `name=value` pair from a query string.
fn find_parameter<'a>(query: &'a str, name: &'static str) -> Result<Option<&'a str>, SamlError> {
    let mut pairs = query.split('&').filter(|pair| pair.split('=').next() == Some(name));
    match (pairs.next(), pairs.next()) {
        (found, None) => Ok(found),
        _ => Err(SamlError::NotExactlyOne(name)),
    }
}

fn decode_value(pair: Option<&str>) -> String {
    let decoded = form_urlencoded::parse(pair.unwrap_or_default().as_bytes()).next();
    decoded.map_or_default(|(_, value)| value.into_owned())
}

impl ReceivedMessage {
    /// Decodes a message from the form fields of the HTTP-POST binding.
    ///
    /// # Errors
    /// When the message [is malformed](SamlError::is_malformed).
    pub fn from_post(message: &str, relay_state: &str) -> Result<Self, SamlError> {
        Ok(Self {
            root: parse_message(&decode_base64(message)?)?,
            signature: None,
            relay_state: relay_state.to_owned(),
        })
    }

    /// Decodes a request from the raw query string of the HTTP-Redirect binding.
    ///
    /// # Errors
    /// When the request is malformed or a parameter is repeated.
    pub fn from_redirect(query: &str) -> Result<Self, SamlError> {
        let pairs =
            [find_parameter(query, REQUEST)?, find_parameter(query, RELAY_STATE)?, find_parameter(query, "SigAlg")?];
        let [message, relay_state, algorithm] = pairs.map(decode_value);
        let mut bytes = Vec::new();
        let inflated = DeflateDecoder::new(&decode_base64(&message)?[..])
            .take(MAX_MESSAGE_BYTES as u64 + 1)
            .read_to_end(&mut bytes);
        inflated.map_err(|_| SamlError::InvalidEncoding("not compressed with DEFLATE"))?;
        let covered = pairs.into_iter().flatten().collect::<Vec<_>>().join("&");
        let value =
            find_parameter(query, "Signature")?.map(|pair| decode_base64(&decode_value(Some(pair)))).transpose()?;
        let signature = value.map(|value| QuerySignature { signed_query: covered, algorithm, value });
        Ok(Self { root: parse_message(&bytes)?, signature, relay_state })
    }

    /// Returns the claimed issuer, which determines the keys to verify the message with.
    #[must_use]
    pub fn issuer(&self) -> String {
        let elements = [&self.root].into_iter().chain(self.root.children_named(ASSERTION, "Assertion"));
        elements.flat_map(|element| element.children_named(ASSERTION, "Issuer")).next().map_or_default(Element::text)
    }

    /// Returns whether the message claims to be a successful sign-in for which no request was sent.
    #[must_use]
    pub fn is_unsolicited_sign_in(&self) -> bool {
        let has_assertion = |name| self.root.children_named(ASSERTION, name).next().is_some();
        self.in_response_to().is_empty() && ["Assertion", "EncryptedAssertion"].into_iter().any(has_assertion)
    }

    /// Returns the ID of the request that the message claims to respond to, or an empty string.
    #[must_use]
    pub fn in_response_to(&self) -> &str {
        self.root.attribute_or_empty("InResponseTo")
    }

    /// Returns whether the whole message is signed, in the way its binding defines. An invalid signature is an error.
    pub(crate) fn verify_signature(&self, certificates: &[Vec<u8>]) -> Result<bool, SamlError> {
        let Some(QuerySignature { signed_query: covered, algorithm, value }) = &self.signature else {
            return signature::verify_enveloped(&self.root, certificates);
        };
        let is_valid =
            is_signed_by_any(certificates, signature::parse_algorithm(algorithm)?, covered.as_bytes(), value);
        if is_valid { Ok(true) } else { Err(SamlError::InvalidSignature) }
    }
}

/// Builds the signed URL that carries a message to an endpoint. `parameter` is [`REQUEST`] or [`RESPONSE`].
pub(crate) fn build_redirect_url(
    endpoint: &str,
    parameter: &str,
    message: &ElementBuilder,
    relay_state: &str,
    keys: &SamlKeyPairs,
) -> String {
    let mut encoder = DeflateEncoder::new(Vec::new(), Compression::default());
    // Writing to memory cannot fail.
    let deflated =
        encoder.write_all(message.to_string().as_bytes()).and_then(|()| encoder.finish()).unwrap_or_default();
    let covered = Serializer::new(String::new())
        .append_pair(parameter, &BASE64_STANDARD.encode(deflated))
        .extend_pairs((!relay_state.is_empty()).then_some((RELAY_STATE, relay_state)))
        .append_pair("SigAlg", RSA_SHA256)
        .finish();
    let signature = BASE64_STANDARD.encode(keys.sign(covered.as_bytes()));
    let signature = Serializer::new(String::new()).append_pair("Signature", &signature).finish();
    format!("{endpoint}{}{covered}&{signature}", if endpoint.contains('?') { '&' } else { '?' })
}

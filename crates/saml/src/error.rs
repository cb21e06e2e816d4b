//! The reasons for rejecting a SAML message or document.

/// Maximum number of characters of untrusted text that an error repeats.
const MAX_QUOTED_CHARS: usize = 200;

/// The reason a SAML message or document was rejected. Its message may be shown to the sender.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SamlError {
    /// The input is not XML that this crate can parse.
    #[error("invalid XML: {0}")]
    InvalidXml(String),
    /// The input has a document type declaration, which could define entities.
    #[error("a DOCTYPE is not allowed; is this an HTML page?")]
    Doctype,
    /// The input exceeds a limit.
    #[error("too large: at most {0}")]
    TooLarge(&'static str),
    /// A metadata feed cannot be read beyond this entity.
    #[error("{1}, in or after the entity {0}")]
    NearEntity(String, Box<Self>),
    /// The message is not encoded as its binding requires.
    #[error("not encoded as the SAML binding requires: {0}")]
    InvalidEncoding(&'static str),
    /// This element or attribute is missing or occurs more than once.
    #[error("exactly one {0} is required")]
    NotExactlyOne(&'static str),
    /// This element or attribute is missing.
    #[error("{0} is required")]
    Missing(&'static str),
    /// The input uses this unsupported algorithm or feature.
    #[error("{0} is not accepted")]
    Unsupported(String),
    /// A required signature is missing.
    #[error("the document is not signed")]
    Unsigned,
    /// The signature refers to a different element.
    #[error("the signature does not refer to the element that contains it")]
    InvalidReference,
    /// The signature was not made with any of the known keys.
    #[error("the document is not signed by a known key (RSA of at least 2048 bits, P-256 or P-384)")]
    InvalidSignature,
    /// The content differs from what was signed.
    #[error("the document was modified after it was signed")]
    DigestMismatch,
    /// None of Woad's keys can decrypt the data.
    #[error("the document is not encrypted for one of our keys, or is damaged")]
    DecryptionFailed,
    /// Encrypted content was rejected before it was known to be the sender's own. The message is the same for every
    /// cause, because the causes would let the sender decrypt a ciphertext that it has captured (XML Encryption 1.1
    /// §6.1). Only [`Self::log_detail`] reveals the cause.
    #[error(
        "the encrypted content is damaged, is not encrypted for one of our keys, or was not issued and signed by the \
        sender; this service's log has the details"
    )]
    EncryptedContentRejected(Box<Self>),
    /// AES-CBC was used without a signature. An attacker who can modify the ciphertext could then recover the
    /// plaintext.
    #[error(
        "AES-CBC is accepted only in a signed response: configure the identity provider to use AES-GCM or to \
        sign its responses, or ask this service's administrator to list it in unsigned_cbc_idps"
    )]
    UnsignedCbc,
    /// The identity provider reports that the sign-in failed, with these status codes and, after a colon, its message.
    #[error("the identity provider returned the status {0}")]
    FailureStatus(String),
    /// The response does not belong to any request.
    #[error("the message is not a response to any of our requests")]
    Unsolicited,
    /// This value differs from the expected one.
    #[error("{0} is {1}, which is not the expected value")]
    Mismatch(&'static str, String),
    /// The validity period has ended.
    #[error("the document has expired")]
    Expired,
    /// The session that the assertion describes has expired.
    #[error("the session at the identity provider has expired (SessionNotOnOrAfter)")]
    SessionExpired,
    /// The validity period has not started.
    #[error("the document is not valid yet: is the sender's clock ahead?")]
    NotYetValid,
}

/// Makes untrusted text safe for a log by replacing control characters and truncating it.
pub(crate) fn sanitize(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { ' ' } else { c }).take(MAX_QUOTED_CHARS).collect()
}

impl SamlError {
    /// Returns whether the input could not even be parsed.
    #[must_use]
    pub const fn is_malformed(&self) -> bool {
        matches!(self, Self::InvalidXml(_) | Self::Doctype | Self::TooLarge(_) | Self::InvalidEncoding(_))
    }

    /// Returns the error to write to the log. It may quote decrypted text, and must never reach the sender.
    #[must_use]
    pub fn log_detail(&self) -> &Self {
        if let Self::EncryptedContentRejected(cause) = self { cause } else { self }
    }

    /// Adds the ID of the entity that was read last, unless it is empty.
    pub(crate) fn near_entity(self, entity_id: &str) -> Self {
        if entity_id.is_empty() { self } else { Self::NearEntity(sanitize(entity_id), Box::new(self)) }
    }

    pub(crate) fn unsupported(feature: &str) -> Self {
        Self::Unsupported(sanitize(feature))
    }

    /// Fails unless the value with this name equals the expected one.
    pub(crate) fn ensure_equal(name: &'static str, actual: &str, expected: &str) -> Result<(), Self> {
        if actual == expected { Ok(()) } else { Err(Self::Mismatch(name, format!("\"{}\"", sanitize(actual)))) }
    }
}

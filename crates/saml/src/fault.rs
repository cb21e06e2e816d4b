//! Why a message or a document counts for nothing.

/// Characters of a stranger's text that a fault repeats.
const QUOTED: usize = 200;

/// For logs and administrators.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Fault {
    /// It is no XML that we read.
    #[error("no XML that can be read: {0}")]
    Xml(String),
    /// It has a document type declaration, and so could have entities.
    #[error("a DOCTYPE is not allowed; is this an HTML page?")]
    Doctype,
    /// It is past a limit.
    #[error("too large: at most {0}")]
    TooLarge(&'static str),
    /// It is not encoded as its binding says.
    #[error("not encoded as SAML's binding says: {0}")]
    Encoding(&'static str),
    /// This element or attribute is missing, or is there more than once.
    #[error("exactly one {0} is needed")]
    NotOne(&'static str),
    /// It uses this algorithm or feature.
    #[error("{0} is not accepted")]
    Unsupported(String),
    /// Nothing signs it.
    #[error("it is not signed")]
    Unsigned,
    /// Its signature is about something else.
    #[error("the signature does not refer to the element that holds it")]
    Reference,
    /// None of the keys has made its signature.
    #[error("it is not signed by a known key (RSA of at least 2048 bits, P-256 or P-384)")]
    Signature,
    /// It is not what was signed.
    #[error("it was changed after it was signed")]
    Digest,
    /// None of our keys opens it.
    #[error("it is not encrypted for one of our keys, or is damaged")]
    Decryption,
    /// AES-CBC lets whoever changes a ciphertext learn what is in it.
    #[error("AES-CBC is accepted only in a signed response: have the institute use AES-GCM, or sign its responses")]
    UnsignedCbc,
    /// The institute says that nobody signed in.
    #[error("the institute answers {0}")]
    Status(String),
    /// It answers no request.
    #[error("it answers no request of ours")]
    Unsolicited,
    /// This value is not the expected one.
    #[error("{0} is {1}, which is not the expected one")]
    Mismatch(&'static str, String),
    /// Its time is over.
    #[error("it has expired")]
    Expired,
    /// Its time has not come.
    #[error("it is not valid yet: is the sender's clock ahead?")]
    Early,
}

/// A stranger's text, fit for a log.
pub(crate) fn quoted(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { ' ' } else { c }).take(QUOTED).collect()
}

impl Fault {
    /// Whether it could not even be read.
    #[must_use]
    pub const fn is_malformed(&self) -> bool {
        matches!(self, Self::Xml(_) | Self::Doctype | Self::TooLarge(_) | Self::Encoding(_))
    }

    pub(crate) fn unsupported(what: &str) -> Self {
        Self::Unsupported(quoted(what))
    }

    /// Fails unless the value with this name is the expected one.
    pub(crate) fn unless_equal(name: &'static str, found: &str, expected: &str) -> Result<(), Self> {
        if found == expected { Ok(()) } else { Err(Self::Mismatch(name, format!("\"{}\"", quoted(found)))) }
    }
}

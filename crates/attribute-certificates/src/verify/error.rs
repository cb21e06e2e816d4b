//! The reasons a site rejects an attribute certificate, and their remedies.

/// The two libraries that verify attribute certificates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VomsLibrary {
    /// The VOMS C++ library, used by XRootD, HTCondor and GridFTP, for example.
    Cpp,
    /// The VOMS Java library, used by dCache and StoRM, for example.
    Java,
}

/// A reason for a site to reject an attribute certificate.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SiteVerificationError {
    /// The site's clock is behind the VO's. Holds the difference in seconds.
    #[error("it is not valid for another {0} s: compare the clocks of both machines")]
    NotYetValid(i64),
    /// The certificate has expired. Holds the seconds since its expiry.
    #[error("it expired {0} s ago: request a new one")]
    Expired(i64),
    /// The certificate was issued to a different user.
    #[error("it was issued to {certificate}, not to {user}")]
    HolderMismatch {
        /// The holder name in the attribute certificate.
        certificate: String,
        /// The subject of the user's certificate.
        user: String,
    },
    /// The certificate was issued to the same user, but for a different user certificate.
    #[error("it was issued for another certificate of the same user: request it again with the current certificate")]
    HolderSerialMismatch,
    /// A required extension is missing.
    #[error("the extension {0} is missing")]
    MissingExtension(&'static str),
    /// An extension that sites do not recognise is marked critical.
    #[error("the extension {0} is critical, but sites do not recognise it")]
    UnknownCriticalExtension(String),
    /// The certificate is restricted to other hosts.
    #[error("it is restricted to other hosts: {0}")]
    TargetMismatch(String),
    /// The policy authority URI does not contain a VO and a host.
    #[error("its URI is \"{0}\", not VO://HOST:PORT")]
    InvalidPolicyAuthority(String),
    /// A group or role belongs to another VO.
    #[error("it contains the group or role \"{0}\" of another VO")]
    ForeignFqan(String),
    /// The site has no `.lsc` file for the VO's signer.
    #[error("the file {file} is missing: create it in the vomsdir directory with these lines:\n{lines}")]
    MissingLsc {
        /// The path of the file, relative to the `vomsdir` directory.
        file: String,
        /// The expected contents of the file.
        lines: String,
    },
    /// The site's `.lsc` file lists a different signer.
    #[error("the .lsc file lists a different signer; it should contain these lines:\n{lines}")]
    LscMismatch {
        /// The expected contents of the file.
        lines: String,
    },
    /// The serial number exceeds the 20 bytes that C++ software accepts.
    #[error("its serial number is longer than 20 bytes")]
    SerialTooLong,
    /// The signer's certificate is not embedded.
    #[error("it does not include its signer's certificate")]
    MissingSigner,
    /// The subject of the embedded signer's certificate differs from the issuer of the attribute certificate.
    #[error("its issuer is not the subject of the signer's certificate")]
    IssuerMismatch,
    /// The key identifier belongs to another key, or differs from the one that the library computes.
    #[error(
        "its key identifier does not match the signer's certificate: the signer needs a certificate with a \
         standard subject key identifier"
    )]
    KeyIdentifierMismatch,
    /// The signer's key is not an RSA key, the only type that Java software verifies.
    #[error("its signer's key is not an RSA key: the VO needs a certificate with an RSA key")]
    NotRsa,
    /// The signature is invalid.
    #[error("its signature was not made with the key of the signer's certificate")]
    InvalidSignature,
}

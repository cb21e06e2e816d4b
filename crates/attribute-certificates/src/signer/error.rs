//! The reasons a certificate cannot sign for a VO, each with advice on what to order instead.

/// A problem that makes a certificate or key unusable for a signer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SignerError {
    /// The input contains no certificate.
    #[error("no PEM certificate found (-----BEGIN CERTIFICATE-----)")]
    NoCertificate,
    /// A certificate cannot be parsed.
    #[error("cannot parse a certificate: copy the complete file again")]
    InvalidCertificate,
    /// The input contains no private key.
    #[error("no PEM private key found (-----BEGIN PRIVATE KEY-----)")]
    NoKey,
    /// The key is encrypted with a password.
    #[error("the private key is encrypted; save it without a password (openssl pkey -in KEY -out NEW), with mode 0600")]
    EncryptedKey,
    /// The key cannot be parsed.
    #[error("cannot parse the private key: copy the complete file again")]
    InvalidKey,
    /// The key is not an RSA key (an elliptic-curve key, for example).
    #[error(
        "the key is not an RSA key, and Java software at sites accepts only RSA signatures: order a \
         certificate with a 2048-bit RSA key"
    )]
    NotRsa,
    /// The RSA key is too small for sites to trust.
    #[error("the key has {0} bits, but sites require 2048: order a certificate with a new 2048-bit RSA key")]
    KeyTooSmall(usize),
    /// None of the certificates matches the key.
    #[error("the private key does not belong to the certificate {0}")]
    KeyMismatch(String),
    /// The subject is empty, so it cannot be listed in a `.lsc` file.
    #[error(
        "the certificate has no subject, so sites cannot list it in a .lsc file: order one with a common name \
         (for Let's Encrypt: the profile \"classic\"), or from a grid CA"
    )]
    NoSubject,
    /// The subject key identifier is missing. Java software at sites fails without it.
    #[error(
        "the certificate has no subject key identifier, which Java software at sites requires: order one with \
         that extension (for Let's Encrypt: the profile \"classic\"), or from a grid CA"
    )]
    NoKeyIdentifier,
    /// The subject key identifier is not the SHA-1 of the key, so C++ and Java software at sites would expect different
    /// key identifiers in the attribute certificate.
    #[error(
        "the subject key identifier is not the SHA-1 of the public key, which C++ software at sites uses to \
         find the signer: order a certificate from a CA that follows RFC 5280 §4.2.1.2 (1)"
    )]
    NonStandardKeyIdentifier,
    /// The certificate is for a different host.
    #[error("the certificate is for {names}, not for {host}: order one that includes {host}")]
    HostMismatch {
        /// The host name that sites know.
        host: String,
        /// The host names in the certificate.
        names: String,
    },
    /// The certificate has expired.
    #[error("the certificate expired on {0}: order a new one")]
    Expired(String),
}

/// A concern about a signer that does not prevent its use.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SignerWarning {
    /// Site software formats the name in two different ways.
    #[error(
        "the name contains a slash or plus sign, which site software formats in two ways, and no .lsc file \
         matches both: {openssl3} (C++ with OpenSSL 3) and {legacy} (Java, and C++ with older OpenSSL); order a \
         certificate without that character"
    )]
    AmbiguousName {
        /// The name with backslash escapes.
        openssl3: String,
        /// The name without backslash escapes.
        legacy: String,
    },
    /// The key is so large that signing is slow.
    #[error("the key has {0} bits: signing is many times slower than with 2048 bits, which sites accept")]
    SlowKey(usize),
}

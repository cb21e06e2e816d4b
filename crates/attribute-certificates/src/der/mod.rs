//! The subset of DER that attribute certificates need, and the OIDs they use.

mod object_id;
mod writer;

pub(crate) use object_id::{decode_oid, encode_oid};
pub use woad_der::DerError;
pub(crate) use woad_der::DerReader;
pub(crate) use woad_der::tag::{
    BIT_STRING, BOOLEAN, CONTEXT_0, GENERALIZED_TIME, INTEGER, OBJECT_ID, OCTET_STRING, SEQUENCE, SET, UTC_TIME,
};
pub(crate) use writer::{
    bit_string, certificate_time, element, generalized_time, object_id, octet_string, sequence, sequence_of,
};

/// Constructed tag `[3]`: the extensions of a certificate.
pub(crate) const CONTEXT_3: u8 = 0xa3;
/// Primitive tag `[0]`: the key identifier in an authority key identifier.
pub(crate) const KEY_ID: u8 = 0x80;
/// A `GeneralName` that is a directory name.
pub(crate) const DIRECTORY_NAME: u8 = 0xa4;
/// A `GeneralName` that is a URI.
pub(crate) const URI: u8 = 0x86;

/// `sha256WithRSAEncryption`, as an `AlgorithmIdentifier`.
pub(crate) const RSA_SHA256: &[u8] = b"\x30\x0d\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x01\x0b\x05\x00";
/// `rsaEncryption`, as an `AlgorithmIdentifier`: the algorithm of a public key.
pub(crate) const RSA_KEY: &[u8] = b"\x30\x0d\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x01\x01\x05\x00";

/// Encoded OIDs.
pub(crate) mod id {
    /// The attribute with the FQANs: 1.3.6.1.4.1.8005.100.100.4.
    pub(crate) const FQANS: &[u8] = b"\x2b\x06\x01\x04\x01\xbe\x45\x64\x64\x04";
    /// The extension with the signer's certificate.
    pub(crate) const SIGNERS: &[u8] = b"\x2b\x06\x01\x04\x01\xbe\x45\x64\x64\x0a";
    /// The extension with generic attributes.
    pub(crate) const GENERIC_ATTRIBUTES: &[u8] = b"\x2b\x06\x01\x04\x01\xbe\x45\x64\x64\x0b";
    /// The RSA key algorithm: 1.2.840.113549.1.1.1.
    pub(crate) const RSA: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x01\x01";
    /// The proxy extension that carries attribute certificates.
    pub(crate) const CERTIFICATES_IN_PROXY: &[u8] = b"\x2b\x06\x01\x04\x01\xbe\x45\x64\x64\x05";
    /// The extension that marks a certificate as a proxy: 1.3.6.1.5.5.7.1.14.
    pub(crate) const PROXY: &[u8] = b"\x2b\x06\x01\x05\x05\x07\x01\x0e";
    /// The policy of a proxy that inherits all permissions of its issuer: 1.3.6.1.5.5.7.21.1.
    pub(crate) const INHERIT_ALL: &[u8] = b"\x2b\x06\x01\x05\x05\x07\x15\x01";
    /// 2.5.29.15
    pub(crate) const KEY_USAGE: &[u8] = b"\x55\x1d\x0f";
    /// The subject alternative names: 2.5.29.17.
    pub(crate) const ALTERNATIVE_NAMES: &[u8] = b"\x55\x1d\x11";
    /// The extensions requested in a certificate signing request: 1.2.840.113549.1.9.14.
    pub(crate) const EXTENSION_REQUEST: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x09\x0e";
    /// 2.5.29.55
    pub(crate) const TARGETS: &[u8] = b"\x55\x1d\x37";
    /// 2.5.29.56
    pub(crate) const NO_REVOCATION_AVAILABLE: &[u8] = b"\x55\x1d\x38";
    /// 2.5.29.35
    pub(crate) const AUTHORITY_KEY: &[u8] = b"\x55\x1d\x23";
}

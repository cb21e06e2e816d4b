//! Mutual-TLS client authentication (RFC 8705 §2).

use std::net::IpAddr;

use raft_store_core::AbortError;
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{FromDer, X509Certificate};

use super::field_enums::CertificateName;
use super::key_set::KeySet;
use super::patch::InvalidClientError;
use super::public_key::PublicKey;
use super::record::Client;
use crate::users::user::DistinguishedName;

/// Maximum length of a registered name, in bytes.
const MAX_NAME_BYTES: usize = 1024;
/// Maximum number of a certificate's alternative names that are examined.
const MAX_ALT_NAMES: usize = 128;

/// A certificate whose private key the client proved possession of in the TLS handshake.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientCertificate {
    /// Not verified against a CA, so only its key identifies the client.
    SelfSigned(SelfSignedKey),
    /// Verified against a CA, so its names are trusted.
    CaIssued(VerifiedNames),
}

/// The public key of a self-signed certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SelfSignedKey(PublicKey);

/// The subject and the subject alternative names of a CA-issued certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VerifiedNames {
    subject: Option<DistinguishedName>,
    alt_names: Vec<(CertificateName, String)>,
}

impl ClientCertificate {
    /// Extracts the key of a DER certificate. Returns `None` if there is no acceptable key.
    #[must_use]
    pub fn from_self_signed(der: &[u8]) -> Option<Self> {
        let (_, certificate) = X509Certificate::from_der(der).ok()?;
        PublicKey::from_spki(certificate.public_key()).ok().map(SelfSignedKey).map(Self::SelfSigned)
    }

    /// Whether the certificate is self-signed and its key is in the set.
    #[must_use]
    pub fn has_key_in(&self, keys: &KeySet) -> bool {
        matches!(self, Self::SelfSigned(self_signed) if keys.contains(self_signed.key()))
    }

    /// Extracts the names of a DER certificate that the caller has already verified against a CA.
    #[must_use]
    pub fn from_ca_issued(der: &[u8]) -> Option<Self> {
        let (_, certificate) = X509Certificate::from_der(der).ok()?;
        let alternative = certificate.subject_alternative_name().ok()?;
        let names = alternative.map_or(&[][..], |names| &names.value.general_names);
        let alt_names = names.iter().take(MAX_ALT_NAMES).filter_map(|name| match name {
            GeneralName::DNSName(name) => Some((CertificateName::Dns, (*name).to_owned())),
            GeneralName::URI(uri) => Some((CertificateName::Uri, (*uri).to_owned())),
            GeneralName::RFC822Name(address) => Some((CertificateName::Email, (*address).to_owned())),
            GeneralName::IPAddress(bytes) => parse_ip(bytes).map(|ip| (CertificateName::Ip, ip.to_string())),
            _ => None,
        });
        let subject = DistinguishedName::from_x509(certificate.subject()).ok();
        Some(Self::CaIssued(VerifiedNames { subject, alt_names: alt_names.collect() }))
    }
}

fn parse_ip(bytes: &[u8]) -> Option<IpAddr> {
    let ipv4 = <[u8; 4]>::try_from(bytes).map(IpAddr::from);
    ipv4.or_else(|_| <[u8; 16]>::try_from(bytes).map(IpAddr::from)).ok()
}

impl SelfSignedKey {
    pub(super) const fn key(&self) -> &PublicKey {
        &self.0
    }
}

impl VerifiedNames {
    /// Whether the certificate has the name that is registered for the client.
    pub(super) fn matches_client(&self, client: &Client) -> Result<bool, AbortError> {
        let Some((kind, registered)) = client.certificate_name()? else { return Ok(false) };
        if kind == CertificateName::Subject {
            let registered =
                DistinguishedName::parse(registered).map_err(|_| AbortError::corrupt("subject of a client"))?;
            return Ok(self.subject.as_ref().is_some_and(|subject| subject.normalised() == registered.normalised()));
        }
        Ok(self.alt_names.iter().any(|(name_kind, name)| *name_kind == kind && is_same_name(kind, name, registered)))
    }
}

fn is_same_name(kind: CertificateName, left: &str, right: &str) -> bool {
    match kind {
        // Only the part before the @ is case-sensitive (RFC 5280 §7.5).
        CertificateName::Email => match (left.rsplit_once('@'), right.rsplit_once('@')) {
            (Some((left, left_host)), Some((right, right_host))) => {
                left == right && left_host.eq_ignore_ascii_case(right_host)
            }
            _ => false,
        },
        CertificateName::Dns => left.eq_ignore_ascii_case(right),
        _ => left == right,
    }
}

/// Converts a name to its stored form, or returns an error that describes the expected format.
pub(super) fn normalise_name(kind: CertificateName, text: &str) -> Result<String, InvalidClientError> {
    let invalid = |reason| InvalidClientError { field: kind.name(), reason };
    if text.len() > MAX_NAME_BYTES || text.chars().any(char::is_control) {
        return Err(invalid("must be at most 1024 bytes, without control characters"));
    }
    match kind {
        CertificateName::Subject => DistinguishedName::parse_lenient(text).map(String::from).map_err(|_| {
            invalid(
                "must be a distinguished name, such as CN=fts.example.org,O=Lab,C=IT or /C=IT/O=Lab/CN=fts.example.org",
            )
        }),
        CertificateName::Ip => text
            .parse::<IpAddr>()
            .map(|ip| ip.to_string())
            .map_err(|_| invalid("must be an IP address, such as 192.0.2.7")),
        CertificateName::Dns => {
            let is_host_char = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_');
            let name = !text.is_empty() && text.bytes().all(is_host_char);
            if name {
                Ok(text.to_ascii_lowercase())
            } else {
                Err(invalid("must be a host name, such as fts.example.org"))
            }
        }
        CertificateName::Uri => {
            let uri = url::Url::parse(text).is_ok();
            if uri { Ok(text.to_owned()) } else { Err(invalid("must be a URI, such as spiffe://example.org/fts")) }
        }
        CertificateName::Email => {
            let address = text.split_once('@').is_some_and(|(local, host)| !local.is_empty() && !host.is_empty());
            if address { Ok(text.to_owned()) } else { Err(invalid("must be an email address")) }
        }
    }
}

//! Mutual-TLS client authentication (RFC 8705 §2).

use std::net::IpAddr;

use raft_store_core::Abort;
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{FromDer, X509Certificate};

use super::key_set::KeySet;
use super::kinds::CertificateName;
use super::patch::InvalidClient;
use super::public_key::PublicKey;
use super::record::Client;
use crate::user::DistinguishedName;

/// Maximum length of a registered name, in bytes.
const MAX_NAME: usize = 1024;
/// Maximum number of a certificate's alternative names that are examined.
const MAX_NAMES: usize = 128;

/// A certificate whose private key the client proved possession of in the TLS handshake.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientCertificate {
    /// Not verified against a CA, so only its key identifies the client.
    Own(OwnKey),
    /// Verified against a CA, so its names are trusted.
    Vouched(VouchedNames),
}

/// The public key of a self-signed certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnKey(PublicKey);

/// The subject and the subject alternative names of a CA-issued certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VouchedNames {
    subject: Option<DistinguishedName>,
    others: Vec<(CertificateName, String)>,
}

impl ClientCertificate {
    /// Extracts the key of a DER certificate. Returns `None` if there is no acceptable key.
    #[must_use]
    pub fn own(der: &[u8]) -> Option<Self> {
        let (_, certificate) = X509Certificate::from_der(der).ok()?;
        PublicKey::of_info(certificate.public_key()).ok().map(OwnKey).map(Self::Own)
    }

    /// Whether the certificate is self-signed and its key is in the set.
    #[must_use]
    pub fn is_among(&self, keys: &KeySet) -> bool {
        matches!(self, Self::Own(own) if keys.has(own.key()))
    }

    /// Extracts the names of a DER certificate that the caller has already verified against a CA.
    #[must_use]
    pub fn vouched(der: &[u8]) -> Option<Self> {
        let (_, certificate) = X509Certificate::from_der(der).ok()?;
        let alternative = certificate.subject_alternative_name().ok()?;
        let names = alternative.map_or(&[][..], |names| &names.value.general_names);
        let others = names.iter().take(MAX_NAMES).filter_map(|name| match name {
            GeneralName::DNSName(name) => Some((CertificateName::Dns, (*name).to_owned())),
            GeneralName::URI(uri) => Some((CertificateName::Uri, (*uri).to_owned())),
            GeneralName::RFC822Name(address) => Some((CertificateName::Email, (*address).to_owned())),
            GeneralName::IPAddress(bytes) => address(bytes).map(|ip| (CertificateName::Ip, ip.to_string())),
            _ => None,
        });
        let subject = DistinguishedName::of(certificate.subject()).ok();
        Some(Self::Vouched(VouchedNames { subject, others: others.collect() }))
    }
}

fn address(bytes: &[u8]) -> Option<IpAddr> {
    let four = <[u8; 4]>::try_from(bytes).map(IpAddr::from);
    four.or_else(|_| <[u8; 16]>::try_from(bytes).map(IpAddr::from)).ok()
}

impl OwnKey {
    pub(super) const fn key(&self) -> &PublicKey {
        &self.0
    }
}

impl VouchedNames {
    /// Whether the certificate has the name that is registered for the client.
    pub(super) fn are_of(&self, client: &Client) -> Result<bool, Abort> {
        let Some((kind, registered)) = client.certificate_name()? else { return Ok(false) };
        if kind == CertificateName::Subject {
            let registered = DistinguishedName::parse(registered).map_err(|_| Abort::corrupt("subject of a client"))?;
            return Ok(self.subject.as_ref().is_some_and(|subject| subject.usual() == registered.usual()));
        }
        Ok(self.others.iter().any(|(of, name)| *of == kind && same(kind, name, registered)))
    }
}

fn same(kind: CertificateName, one: &str, other: &str) -> bool {
    match kind {
        // Only the part before the @ is case-sensitive (RFC 5280 §7.5).
        CertificateName::Email => match (one.rsplit_once('@'), other.rsplit_once('@')) {
            (Some((one, here)), Some((other, there))) => one == other && here.eq_ignore_ascii_case(there),
            _ => false,
        },
        CertificateName::Dns => one.eq_ignore_ascii_case(other),
        _ => one == other,
    }
}

/// Converts a name to its stored form, or returns an error that describes the expected format.
pub(super) fn name(kind: CertificateName, text: &str) -> Result<String, InvalidClient> {
    let wrong = |why| InvalidClient { field: kind.name(), why };
    if text.len() > MAX_NAME || text.chars().any(char::is_control) {
        return Err(wrong("at most 1024 bytes without control characters"));
    }
    match kind {
        CertificateName::Subject => DistinguishedName::read(text).map(String::from).map_err(|_| {
            wrong("a distinguished name, such as CN=fts.example.org,O=Lab,C=IT or /C=IT/O=Lab/CN=fts.example.org")
        }),
        CertificateName::Ip => {
            text.parse::<IpAddr>().map(|ip| ip.to_string()).map_err(|_| wrong("an IP address, such as 192.0.2.7"))
        }
        CertificateName::Dns => {
            let plain = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_');
            let name = !text.is_empty() && text.bytes().all(plain);
            if name { Ok(text.to_ascii_lowercase()) } else { Err(wrong("a host name, such as fts.example.org")) }
        }
        CertificateName::Uri => {
            let uri = url::Url::parse(text).is_ok();
            if uri { Ok(text.to_owned()) } else { Err(wrong("a URI, such as spiffe://example.org/fts")) }
        }
        CertificateName::Email => {
            let address = text.split_once('@').is_some_and(|(local, host)| !local.is_empty() && !host.is_empty());
            if address { Ok(text.to_owned()) } else { Err(wrong("an email address")) }
        }
    }
}

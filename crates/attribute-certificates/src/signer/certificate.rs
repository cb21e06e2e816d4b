//! Validates that a signer's certificate is acceptable to site software.

use aws_lc_rs::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use x509_parser::extensions::{GeneralName, ParsedExtension};
use x509_parser::prelude::{FromDer as _, X509Certificate};
use x509_parser::public_key::PublicKey;

use super::SignerError;
use crate::X500Name;

/// The parts of a signer's certificate that are used later.
#[derive(Clone, Debug)]
pub(super) struct SignerCertificate {
    pub(super) subject: Vec<u8>,
    pub(super) issuer: Vec<u8>,
    pub(super) key_id: Vec<u8>,
    pub(super) key_bits: usize,
    pub(super) hosts: Vec<String>,
    pub(super) not_after: i64,
}

impl SignerCertificate {
    /// Parses and validates a certificate, which must contain `public_key` (an `RSAPublicKey` in DER).
    pub(super) fn parse(der: &[u8], public_key: &[u8]) -> Result<Self, SignerError> {
        let (_, certificate) = X509Certificate::from_der(der).map_err(|_| SignerError::InvalidCertificate)?;
        let spki = certificate.public_key();
        let Ok(PublicKey::RSA(key)) = spki.parsed() else { return Err(SignerError::NotRsa) };
        let key_bits = bit_length(key.modulus);
        let parse_name = |raw| X500Name::from_der(raw).map_err(|_| SignerError::InvalidCertificate);
        let subject = parse_name(certificate.subject().as_raw())?;
        if spki.subject_public_key.data.as_ref() != public_key {
            return Err(SignerError::KeyMismatch(subject.to_openssl()));
        }
        if key_bits < super::MIN_KEY_BITS {
            return Err(SignerError::KeyTooSmall(key_bits));
        }
        if subject.is_empty() {
            return Err(SignerError::NoSubject);
        }
        let key_id = certificate.extensions().iter().find_map(|extension| match extension.parsed_extension() {
            ParsedExtension::SubjectKeyIdentifier(id) => Some(id.0),
            _ => None,
        });
        let key_id = key_id.ok_or(SignerError::NoKeyIdentifier)?;
        if key_id != digest(&SHA1_FOR_LEGACY_USE_ONLY, public_key).as_ref() {
            return Err(SignerError::NonStandardKeyIdentifier);
        }
        Ok(Self {
            subject: certificate.subject().as_raw().to_vec(),
            issuer: certificate.issuer().as_raw().to_vec(),
            key_id: key_id.to_vec(),
            key_bits,
            hosts: list_host_names(&certificate),
            not_after: certificate.validity().not_after.timestamp(),
        })
    }

    /// Returns whether a client that connects to this host would accept the certificate.
    pub(super) fn matches_host(&self, host: &str) -> bool {
        self.hosts.iter().any(|name| match name.strip_prefix("*.") {
            Some(domain) => host.split_once('.').is_some_and(|(_, rest)| rest.eq_ignore_ascii_case(domain)),
            None => name.eq_ignore_ascii_case(host),
        })
    }
}

/// Returns the host names in a certificate. As in clients, the common name is used only if there is no DNS subject
/// alternative name.
fn list_host_names(certificate: &X509Certificate<'_>) -> Vec<String> {
    let alternative = certificate.subject_alternative_name().ok().flatten();
    let names = alternative.iter().flat_map(|names| &names.value.general_names);
    let names: Vec<String> = names
        .filter_map(|name| match name {
            GeneralName::DNSName(host) => Some((*host).to_owned()),
            _ => None,
        })
        .collect();
    if names.is_empty() {
        let common = certificate.subject().iter_common_name().filter_map(|name| name.as_str().ok());
        return common.map(str::to_owned).collect();
    }
    names
}

/// Returns the bit length of a big-endian number, ignoring leading zeros.
pub(super) fn bit_length(number: &[u8]) -> usize {
    let mut digits = number.iter().skip_while(|byte| **byte == 0);
    digits.next().map_or(0, |first| 8 - first.leading_zeros() as usize + 8 * digits.count())
}

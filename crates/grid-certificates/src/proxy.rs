//! Proxy certificates (RFC 3820), which a user signs for a program that acts on their behalf.

use woad_der::{DerError, DerReader, tag};
use x509_parser::prelude::X509Extension;

use crate::certificate::{Certificate, MalformedCertificateError};
use crate::error::{CertificateRole, CertificateValidationError, InvalidProxyError};
use crate::limits::MAX_PROXIES;
use crate::name::{COMMON_NAME, CertificateName};

/// `id-ppl-inheritAll`: the proxy has all permissions of its issuer.
const INHERIT_ALL: &[u8] = b"\x2b\x06\x01\x05\x05\x07\x15\x01";
/// `id-ppl-independent`: the proxy has none of its issuer's permissions.
const INDEPENDENT: &[u8] = b"\x2b\x06\x01\x05\x05\x07\x15\x02";
/// The Globus limited proxy, which may do everything except start jobs.
const LIMITED: &[u8] = b"\x2b\x06\x01\x04\x01\x9b\x50\x01\x01\x01\x09";

/// The `proxyCertInfo` extension.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ProxyCertInfo {
    critical: bool,
    /// The maximum number of proxies below this one.
    path_length: Option<u64>,
    language: PolicyLanguage,
    has_policy: bool,
}

/// The policy language of a proxy. In most cases it defines the policy on its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PolicyLanguage {
    InheritAll,
    Limited,
    Independent,
    Other,
}

/// The validated proxies of a chain and the end entity that they belong to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ProxyChain {
    /// The index of the end-entity certificate in the chain.
    pub(crate) end_entity_index: usize,
    /// The indexes of the proxies, starting with the presented one.
    pub(crate) proxy_indexes: Vec<usize>,
    pub(crate) limited: bool,
}

impl ProxyCertInfo {
    pub(crate) fn new(extension: &X509Extension<'_>) -> Result<Self, MalformedCertificateError> {
        Self::parse(extension.critical, extension.value)
            .map_err(|_| MalformedCertificateError("its proxy information cannot be parsed"))
    }

    fn parse(critical: bool, value: &[u8]) -> Result<Self, DerError> {
        let mut outer = DerReader::lenient(value);
        let mut inner = outer.read_sequence()?;
        outer.expect_end()?;
        let path_length = inner.read_optional(tag::INTEGER)?.map(parse_path_length).transpose()?;
        let mut policy = inner.read_sequence()?;
        inner.expect_end()?;
        let language = match policy.read_tagged(tag::OBJECT_ID)?.content {
            INHERIT_ALL => PolicyLanguage::InheritAll,
            LIMITED => PolicyLanguage::Limited,
            INDEPENDENT => PolicyLanguage::Independent,
            _ => PolicyLanguage::Other,
        };
        let has_policy = policy.read_optional(tag::OCTET_STRING)?.is_some();
        policy.expect_end()?;
        Ok(Self { critical, path_length, language, has_policy })
    }
}

/// Parses a path length. A value too large for `u64` means no limit.
fn parse_path_length(content: &[u8]) -> Result<u64, DerError> {
    match woad_der::normalise_integer(content) {
        [] | [0x80..=0xff, ..] => Err(DerError),
        digits if digits.len() > 8 => Ok(u64::MAX),
        digits => Ok(digits.iter().fold(0, |number, digit| number << 8 | u64::from(*digit))),
    }
}

/// Parses the attribute certificates that a VOMS client stored in this extension.
pub(crate) fn parse_attribute_certificates(value: &[u8]) -> Result<Vec<Vec<u8>>, MalformedCertificateError> {
    let read = || {
        let mut outer = DerReader::lenient(value);
        let mut certificates = outer.read_sequence()?.read_sequence()?;
        outer.expect_end()?;
        let mut encodings = Vec::new();
        while !certificates.is_empty() {
            encodings.push(certificates.read_tagged(tag::SEQUENCE)?.encoded.to_vec());
        }
        Ok(encodings)
    };
    read().map_err(|DerError| MalformedCertificateError("its VOMS attributes cannot be parsed"))
}

/// Validates the proxies from the presented certificate, the first of `chain`, up to the certificate of the user or
/// host.
pub(crate) fn validate_chain(chain: &[Certificate], now_secs: i64) -> Result<ProxyChain, CertificateValidationError> {
    let mut current = chain.first().ok_or(CertificateValidationError::NoCertificate)?;
    let mut proxy_chain = ProxyChain { end_entity_index: 0, proxy_indexes: Vec::new(), limited: false };
    while let Some(info) = &current.proxy {
        let proxy_count = proxy_chain.proxy_indexes.len();
        let invalid_proxy =
            |error| CertificateValidationError::InvalidProxy { subject: current.subject.clone(), cause: error };
        if proxy_count == MAX_PROXIES {
            return Err(invalid_proxy(InvalidProxyError::TooMany));
        }
        current.check_validity(CertificateRole::Proxy, now_secs)?;
        if let Some(error) = current.key.unusable_reason() {
            return Err(CertificateValidationError::UnusableKey { role: CertificateRole::Proxy, cause: error });
        }
        check_form(current, info).map_err(invalid_proxy)?;
        if info.path_length.is_some_and(|max| (proxy_count as u64) > max) {
            return Err(invalid_proxy(InvalidProxyError::PathTooLong));
        }
        let (index, issuer) = find_issuer(chain, current, &proxy_chain.proxy_indexes)?;
        check_issuer(issuer).map_err(invalid_proxy)?;
        if !is_proxy_subject(&current.subject, &issuer.subject) {
            return Err(invalid_proxy(InvalidProxyError::SubjectMismatch { issuer: issuer.subject.clone() }));
        }
        proxy_chain.limited |= info.language == PolicyLanguage::Limited;
        proxy_chain.proxy_indexes.push(proxy_chain.end_entity_index);
        proxy_chain.end_entity_index = index;
        current = issuer;
    }
    Ok(proxy_chain)
}

/// Checks the form of a proxy certificate (RFC 3820 §3).
fn check_form(proxy: &Certificate, info: &ProxyCertInfo) -> Result<(), InvalidProxyError> {
    let has_valid_usage = proxy.key_usage.is_none_or(|usage| usage.digital_signature && !usage.key_cert_sign);
    match info.language {
        _ if !proxy.is_v3 || !info.critical => {
            Err(InvalidProxyError::Malformed("the proxy information is not critical"))
        }
        _ if proxy.has_alternative_names => Err(InvalidProxyError::Malformed("it has alternative names")),
        _ if proxy.is_ca == Some(true) => Err(InvalidProxyError::Malformed("it is marked as a CA certificate")),
        _ if !has_valid_usage => Err(InvalidProxyError::Malformed("its key usage is not valid for a proxy")),
        _ if proxy.extended_key_usage.is_some_and(|purposes| !purposes.client) => {
            Err(InvalidProxyError::Malformed("it is not valid for client authentication"))
        }
        _ if proxy.unknown_critical_extension.is_some() => {
            Err(InvalidProxyError::Malformed("it has an unknown critical extension"))
        }
        PolicyLanguage::InheritAll if info.has_policy => {
            Err(InvalidProxyError::Malformed("it has a policy although its policy language allows none"))
        }
        PolicyLanguage::InheritAll | PolicyLanguage::Limited => Ok(()),
        PolicyLanguage::Independent => Err(InvalidProxyError::Independent),
        PolicyLanguage::Other => Err(InvalidProxyError::UnknownPolicyLanguage),
    }
}

/// Checks that the holder of this certificate may issue proxies.
fn check_issuer(issuer: &Certificate) -> Result<(), InvalidProxyError> {
    if issuer.is_ca == Some(true) {
        return Err(InvalidProxyError::IssuedByCa);
    }
    if issuer.key_usage.is_some_and(|usage| !usage.digital_signature) {
        return Err(InvalidProxyError::Malformed("its issuer's key may not sign"));
    }
    Ok(())
}

/// Returns the certificate that signed `proxy`, with its index in the chain.
fn find_issuer<'c>(
    chain: &'c [Certificate],
    proxy: &Certificate,
    visited_indexes: &[usize],
) -> Result<(usize, &'c Certificate), CertificateValidationError> {
    let other_certificates = || {
        let is_other = |(index, certificate): &(usize, &Certificate)| {
            !visited_indexes.contains(index) && !std::ptr::eq(*certificate, proxy)
        };
        chain.iter().enumerate().filter(is_other)
    };
    let mut rejection = None;
    for (index, candidate) in other_certificates().filter(|(_, certificate)| proxy.has_issuer_name_of(certificate)) {
        match proxy.verify_signed_by(candidate) {
            Ok(()) => return Ok((index, candidate)),
            Err(error) => {
                rejection = Some(CertificateValidationError::from_signature_error(
                    CertificateRole::Proxy,
                    proxy,
                    candidate,
                    error,
                ));
            }
        }
    }
    let diagnose_issuer = || {
        // The proxy may have been signed by a certificate other than its stated issuer. Reporting both names shows what
        // went wrong.
        let signer = other_certificates().find(|(_, certificate)| proxy.verify_signed_by(certificate).is_ok());
        match signer {
            Some((_, signer)) => {
                InvalidProxyError::IssuerMismatch { stated: proxy.issuer.clone(), signer: signer.subject.clone() }
            }
            None => InvalidProxyError::IssuerNotSent { stated: proxy.issuer.clone() },
        }
    };
    Err(rejection.unwrap_or_else(|| CertificateValidationError::InvalidProxy {
        subject: proxy.subject.clone(),
        cause: diagnose_issuer(),
    }))
}

/// Returns whether `proxy` equals `issuer` with one common name appended.
fn is_proxy_subject(proxy: &CertificateName, issuer: &CertificateName) -> bool {
    let Some((last, before)) = proxy.rdns().split_last() else { return false };
    before == issuer.rdns() && matches!(last.as_slice(), [only] if only.oid == COMMON_NAME)
}

/// Returns whether the certificate is a Globus Toolkit 2 proxy, which has no extension and is recognised only by its
/// name.
pub(crate) fn is_legacy(certificate: &Certificate) -> bool {
    let last = certificate.subject.rdns().last().and_then(|part| part.first()).and_then(|last| last.text());
    matches!(last, Some("proxy" | "limited proxy")) && is_proxy_subject(&certificate.subject, &certificate.issuer)
}

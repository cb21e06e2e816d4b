//! Proxy certificates (RFC 3820), which a user signs for a program that acts on their behalf.

use x509_parser::prelude::X509Extension;

use crate::certificate::{Certificate, Malformed};
use crate::der::{BadDer, Reader, tag};
use crate::limits::MAX_PROXIES;
use crate::name::{COMMON_NAME, Name};
use crate::refused::{ProxyFault, Refused, Whose};

/// `id-ppl-inheritAll`: the proxy has all permissions of its issuer.
const INHERIT_ALL: &[u8] = b"\x2b\x06\x01\x05\x05\x07\x15\x01";
/// `id-ppl-independent`: the proxy has none of its issuer's permissions.
const INDEPENDENT: &[u8] = b"\x2b\x06\x01\x05\x05\x07\x15\x02";
/// The Globus limited proxy, which may do everything except start jobs.
const LIMITED: &[u8] = b"\x2b\x06\x01\x04\x01\x9b\x50\x01\x01\x01\x09";

/// The `proxyCertInfo` extension.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ProxyInformation {
    critical: bool,
    /// The maximum number of proxies below this one.
    path_length: Option<u64>,
    language: Language,
    has_policy: bool,
}

/// The policy language of a proxy. In most cases it defines the policy on its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Language {
    InheritAll,
    Limited,
    Independent,
    Other,
}

/// The validated proxies of a chain and the end entity that they belong to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Behind {
    /// The index of the end-entity certificate in the chain.
    pub(crate) end_entity: usize,
    /// The indexes of the proxies, starting with the presented one.
    pub(crate) proxies: Vec<usize>,
    pub(crate) limited: bool,
}

impl ProxyInformation {
    pub(crate) fn new(extension: &X509Extension<'_>) -> Result<Self, Malformed> {
        Self::read(extension.critical, extension.value)
            .map_err(|_| Malformed("its proxy information cannot be parsed"))
    }

    fn read(critical: bool, value: &[u8]) -> Result<Self, BadDer> {
        let mut outer = Reader::new(value);
        let mut inner = outer.sequence()?;
        outer.end()?;
        let path_length = inner.optional(tag::INTEGER)?.map(|length| number(length.content)).transpose()?;
        let mut policy = inner.sequence()?;
        inner.end()?;
        let language = match policy.expect(tag::OBJECT_ID)?.content {
            INHERIT_ALL => Language::InheritAll,
            LIMITED => Language::Limited,
            INDEPENDENT => Language::Independent,
            _ => Language::Other,
        };
        let has_policy = policy.optional(tag::OCTET_STRING)?.is_some();
        policy.end()?;
        Ok(Self { critical, path_length, language, has_policy })
    }
}

/// Parses a path length. A value too large for `u64` means no limit.
fn number(content: &[u8]) -> Result<u64, BadDer> {
    match crate::der::integer(content) {
        [] | [0x80..=0xff, ..] => Err(BadDer),
        digits if digits.len() > 8 => Ok(u64::MAX),
        digits => Ok(digits.iter().fold(0, |number, digit| number << 8 | u64::from(*digit))),
    }
}

/// Parses the attribute certificates that a VOMS client stored in this extension.
pub(crate) fn attribute_certificates(value: &[u8]) -> Result<Vec<Vec<u8>>, Malformed> {
    let read = || {
        let mut outer = Reader::new(value);
        let mut certificates = outer.sequence()?.sequence()?;
        outer.end()?;
        let mut found = Vec::new();
        while !certificates.is_empty() {
            found.push(certificates.expect(tag::SEQUENCE)?.whole.to_vec());
        }
        Ok(found)
    };
    read().map_err(|BadDer| Malformed("its VOMS attributes cannot be parsed"))
}

/// Validates the proxies from the presented certificate, the first of `chain`, up to the certificate of the user or
/// host.
pub(crate) fn walk(chain: &[Certificate], now: i64) -> Result<Behind, Refused> {
    let mut current = chain.first().ok_or(Refused::NoCertificate)?;
    let mut behind = Behind { end_entity: 0, proxies: Vec::new(), limited: false };
    while let Some(information) = &current.proxy {
        let below = behind.proxies.len();
        let fault = |fault| Refused::Proxy { subject: current.subject.clone(), fault };
        if below == MAX_PROXIES {
            return Err(fault(ProxyFault::TooMany));
        }
        current.check_time(Whose::Proxy, now)?;
        if let Some(fault) = current.key.fault() {
            return Err(Refused::Key { whose: Whose::Proxy, fault });
        }
        check_form(current, information).map_err(fault)?;
        if information.path_length.is_some_and(|most| (below as u64) > most) {
            return Err(fault(ProxyFault::PathLength));
        }
        let (place, issuer) = issuer(chain, current, &behind.proxies)?;
        check_issuer(issuer).map_err(fault)?;
        if !extends(&current.subject, &issuer.subject) {
            return Err(fault(ProxyFault::Subject { issuer: issuer.subject.clone() }));
        }
        behind.limited |= information.language == Language::Limited;
        behind.proxies.push(behind.end_entity);
        behind.end_entity = place;
        current = issuer;
    }
    Ok(behind)
}

/// Checks the form of a proxy certificate (RFC 3820 §3).
fn check_form(proxy: &Certificate, information: &ProxyInformation) -> Result<(), ProxyFault> {
    let signs = proxy.usage.is_none_or(|usage| usage.digital_signature && !usage.certificates);
    match information.language {
        _ if !proxy.is_v3 || !information.critical => Err(ProxyFault::Form("the proxy information is not critical")),
        _ if proxy.has_alternative_names => Err(ProxyFault::Form("it has alternative names")),
        _ if proxy.authority == Some(true) => Err(ProxyFault::Form("it is marked as a CA certificate")),
        _ if !signs => Err(ProxyFault::Form("its key usage is not valid for a proxy")),
        _ if proxy.purposes.is_some_and(|purposes| !purposes.client) => Err(ProxyFault::Form("it is not valid for client authentication")),
        _ if proxy.not_understood.is_some() => Err(ProxyFault::Form("it has an unknown critical extension")),
        Language::InheritAll if information.has_policy => Err(ProxyFault::Form("it has a policy although its policy language allows none")),
        Language::InheritAll | Language::Limited => Ok(()),
        Language::Independent => Err(ProxyFault::Independent),
        Language::Other => Err(ProxyFault::Policy),
    }
}

/// Checks that the holder of this certificate may issue proxies.
fn check_issuer(issuer: &Certificate) -> Result<(), ProxyFault> {
    if issuer.authority == Some(true) {
        return Err(ProxyFault::OfAuthority);
    }
    if issuer.usage.is_some_and(|usage| !usage.digital_signature) {
        return Err(ProxyFault::Form("its issuer's key may not sign"));
    }
    Ok(())
}

/// Returns the certificate that signed `proxy`, with its index in the chain.
fn issuer<'c>(
    chain: &'c [Certificate],
    proxy: &Certificate,
    below: &[usize],
) -> Result<(usize, &'c Certificate), Refused> {
    let others = || {
        let is_other = |(place, one): &(usize, &Certificate)| !below.contains(place) && !std::ptr::eq(*one, proxy);
        chain.iter().enumerate().filter(is_other)
    };
    let mut refused = None;
    for (place, candidate) in others().filter(|(_, one)| proxy.names_as_issuer(one)) {
        match proxy.is_signed_by(candidate) {
            Ok(()) => return Ok((place, candidate)),
            Err(fault) => refused = Some(Refused::signature(Whose::Proxy, proxy, candidate, fault)),
        }
    }
    let fault = || {
        // The proxy may have been signed by a certificate other than its stated issuer. Reporting both names shows what
        // went wrong.
        let signer = others().find(|(_, one)| proxy.is_signed_by(one).is_ok());
        match signer {
            Some((_, signer)) => ProxyFault::Issuer { named: proxy.issuer.clone(), signer: signer.subject.clone() },
            None => ProxyFault::NoIssuer { named: proxy.issuer.clone() },
        }
    };
    Err(refused.unwrap_or_else(|| Refused::Proxy { subject: proxy.subject.clone(), fault: fault() }))
}

/// Returns whether `proxy` equals `issuer` with one common name appended.
fn extends(proxy: &Name, issuer: &Name) -> bool {
    let Some((last, before)) = proxy.parts().split_last() else { return false };
    before == issuer.parts() && matches!(last.as_slice(), [only] if only.kind == COMMON_NAME)
}

/// Returns whether the certificate is a Globus Toolkit 2 proxy, which has no extension and is recognised only by its
/// name.
pub(crate) fn is_legacy(certificate: &Certificate) -> bool {
    let last = certificate.subject.parts().last().and_then(|part| part.first()).and_then(|last| last.text());
    matches!(last, Some("proxy" | "limited proxy")) && extends(&certificate.subject, &certificate.issuer)
}

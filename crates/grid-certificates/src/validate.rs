//! Validates the certificate chain that a client presents.

use rustls_pki_types::{CertificateDer, UnixTime};

use crate::certificate::Certificate;
use crate::error::{CertificateRole, CertificateValidationError, InvalidProxyError};
use crate::key::SignatureError;
use crate::limits::{MAX_CERTIFICATES, MAX_CHAIN_BYTES};
use crate::name::CertificateName;
use crate::proxy::{self, ProxyChain};
use crate::time::{to_seconds, to_unix_time};
use crate::trusted_cas::{TrustedCa, TrustedCas};

/// A user or host whose certificate chains to an installed CA. Possession of the key must be proved by TLS: see
/// [`crate::KeyPossessionVerifier`].
#[derive(Clone, Debug)]
pub struct ValidatedChain {
    /// The end-entity certificate of the user or host, behind all proxies.
    pub certificate: CertificateDer<'static>,
    /// The subject of the end-entity certificate.
    pub subject: CertificateName,
    /// The issuer, as encoded in the end-entity certificate.
    pub issuer: CertificateName,
    /// The DER content of its serial number: big-endian, possibly with a leading zero.
    pub serial: Vec<u8>,
    /// The last second in which the end-entity certificate is valid.
    pub not_after: UnixTime,
    /// The last second in which all certificates from the presented one up to the CA are valid.
    pub chain_not_after: UnixTime,
    /// The number of proxies in the chain.
    pub proxy_count: usize,
    /// Whether any of the proxies is limited. Each service decides what a limited proxy may not do.
    pub limited: bool,
    /// The unverified, DER-encoded attribute certificates that a VOMS client put into the proxies: one list for each
    /// proxy that has any, starting with the presented proxy.
    pub attribute_certificates: Vec<Vec<Vec<u8>>>,
}

/// The kind of caller that a certificate must have been issued for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CallerKind {
    Client,
    /// Many hosts have only a server certificate, and also use it when they call other services.
    Host,
}

impl TrustedCas {
    /// Validates the certificates that a client presented, in TLS order with its own first. Certificates that are not
    /// part of the path are ignored.
    ///
    /// # Errors
    /// See [`CertificateValidationError`].
    pub fn validate_client(
        &self,
        chain: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ValidatedChain, CertificateValidationError> {
        self.validate_for(chain, CallerKind::Client, now)
    }

    /// Like [`Self::validate_client`], but also accepts server certificates, which public CAs issue to hosts.
    ///
    /// # Errors
    /// See [`CertificateValidationError`].
    pub fn validate_host(
        &self,
        chain: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ValidatedChain, CertificateValidationError> {
        self.validate_for(chain, CallerKind::Host, now)
    }

    fn validate_for(
        &self,
        chain: &[CertificateDer<'_>],
        caller_kind: CallerKind,
        now: UnixTime,
    ) -> Result<ValidatedChain, CertificateValidationError> {
        let (chain, unreadable) = parse_chain(chain)?;
        self.validate_parsed(&chain, caller_kind, to_seconds(now)).map_err(|error| match error {
            // The missing certificate may be the one that could not be parsed.
            CertificateValidationError::UnknownCa(_)
            | CertificateValidationError::InvalidProxy { cause: InvalidProxyError::IssuerNotSent { .. }, .. } => {
                unreadable.unwrap_or(error)
            }
            error => error,
        })
    }

    fn validate_parsed(
        &self,
        chain: &[Certificate],
        caller_kind: CallerKind,
        now_secs: i64,
    ) -> Result<ValidatedChain, CertificateValidationError> {
        let proxy_chain = proxy::validate_chain(chain, now_secs)?;
        let ProxyChain { end_entity_index: end_entity, proxy_indexes: proxies, limited } = &proxy_chain;
        let proxies: Vec<_> = proxies.iter().filter_map(|index| chain.get(*index)).collect();
        let leaf = chain.get(*end_entity).ok_or(CertificateValidationError::NoCertificate)?;
        check_end_entity(leaf, caller_kind, now_secs)?;
        let path = self.build_path(leaf, chain, caller_kind, now_secs)?;
        path.validate(self, now_secs)?;
        let chain_not_after =
            proxies.iter().chain(&path.certificates()).map(|certificate| certificate.validity.1).min();
        Ok(ValidatedChain {
            certificate: leaf.der.clone(),
            subject: leaf.subject.clone(),
            issuer: leaf.issuer.clone(),
            serial: leaf.serial.clone(),
            not_after: to_unix_time(leaf.validity.1),
            chain_not_after: to_unix_time(chain_not_after.unwrap_or(leaf.validity.1)),
            proxy_count: proxies.len(),
            limited: *limited,
            attribute_certificates: proxies
                .iter()
                .map(|proxy| proxy.attribute_certificates.clone())
                .filter(|certificates| !certificates.is_empty())
                .collect(),
        })
    }

    /// Builds the path from an end-entity certificate to the first installed CA. Each certificate is visited once, so
    /// CAs that signed each other cost no more than others.
    fn build_path<'a>(
        &'a self,
        leaf: &'a Certificate,
        sent: &'a [Certificate],
        caller_kind: CallerKind,
        now_secs: i64,
    ) -> Result<CertificationPath<'a>, CertificateValidationError> {
        let mut visited = vec![false; sent.len()];
        let mut pending = vec![vec![leaf]];
        // Keep the first error: the one closest to the end entity is the most informative.
        let mut first_error = None;
        while let Some(partial_path) = pending.pop() {
            let Some(last) = partial_path.last().copied() else { continue };
            let role = certificate_role(last, partial_path.len());
            match self.find_issuer(last) {
                Ok(ca) => return Ok(CertificationPath { chain: partial_path, trusted_ca: ca }),
                Err(Some((ca, error))) => {
                    first_error.get_or_insert_with(|| {
                        CertificateValidationError::from_signature_error(role, last, &ca.certificate, error)
                    });
                    // Only an installed CA may sign under its name, because users are identified by the name of their
                    // issuer.
                    continue;
                }
                Err(None) => {}
            }
            for (candidate, visited) in sent.iter().zip(&mut visited) {
                if *visited || std::ptr::eq(candidate, leaf) || !last.has_issuer_name_of(candidate) {
                    continue;
                }
                let result = match last.verify_signed_by(candidate) {
                    Ok(()) => check_intermediate_ca(candidate, last, caller_kind, now_secs),
                    // Another certificate with the same name may have signed it.
                    Err(SignatureError::Mismatch) => continue,
                    Err(error) => {
                        Err(CertificateValidationError::from_signature_error(role.clone(), last, candidate, error))
                    }
                };
                *visited = true;
                match result {
                    Ok(()) => pending.push(partial_path.iter().copied().chain([candidate]).collect()),
                    Err(error) => first_error = first_error.or(Some(error)),
                }
            }
            if first_error.is_none() && pending.is_empty() {
                first_error = Some(CertificateValidationError::UnknownCa(last.issuer.clone()));
            }
        }
        Err(first_error.unwrap_or_else(|| CertificateValidationError::UnknownCa(leaf.issuer.clone())))
    }
}

/// A certification path from a user or host to an installed CA.
struct CertificationPath<'a> {
    /// The end-entity certificate, followed by the intermediate CA certificates that the client sent.
    chain: Vec<&'a Certificate>,
    trusted_ca: &'a TrustedCa,
}

impl<'a> CertificationPath<'a> {
    fn certificates(&self) -> Vec<&'a Certificate> {
        self.chain.iter().copied().chain([&self.trusted_ca.certificate]).collect()
    }

    /// Checks the restrictions that CAs place on the certificates below them, for the installed CA and for the
    /// installed CAs above it.
    fn validate(&self, cas: &TrustedCas, now_secs: i64) -> Result<(), CertificateValidationError> {
        let Some(nearest) = self.chain.last() else { return Ok(()) };
        if !self.trusted_ca.can_certify(&nearest.subject) {
            let ca = self.trusted_ca.certificate.subject.clone();
            return Err(CertificateValidationError::SigningPolicyViolation { subject: nearest.subject.clone(), ca });
        }
        let mut full_chain = self.chain.clone();
        for ca in [self.trusted_ca].into_iter().chain(cas.ancestors(self.trusted_ca)) {
            let certificate = &ca.certificate;
            certificate.check_validity(CertificateRole::Ca(certificate.subject.clone()), now_secs)?;
            if let Some(nearest) = full_chain.last() {
                cas.check_revocation(ca, nearest, certificate_role(nearest, full_chain.len()), now_secs)?;
            }
            full_chain.push(certificate);
        }
        for (index, certificate) in full_chain.iter().enumerate() {
            let (subordinates, _) = full_chain.split_at_checked(index).unwrap_or_default();
            check_ca_constraints(certificate, subordinates)?;
        }
        Ok(())
    }
}

/// Returns the role of the last certificate in a path of the given length.
fn certificate_role(last: &Certificate, length: usize) -> CertificateRole {
    if length == 1 { CertificateRole::EndEntity } else { CertificateRole::Ca(last.subject.clone()) }
}

/// Parses the presented certificates, within the size limits. The first must be parsable; a parse error in another one
/// is returned alongside the result.
fn parse_chain(
    chain: &[CertificateDer<'_>],
) -> Result<(Vec<Certificate>, Option<CertificateValidationError>), CertificateValidationError> {
    if chain.len() > MAX_CERTIFICATES
        || chain.iter().map(|certificate| certificate.len()).sum::<usize>() > MAX_CHAIN_BYTES
    {
        return Err(CertificateValidationError::TooLarge);
    }
    let mut certificates = Vec::new();
    let mut unreadable = None;
    for (index, der) in chain.iter().enumerate() {
        match Certificate::from_der(der)
            .map_err(|error| CertificateValidationError::Malformed { position: index + 1, cause: error })
        {
            Ok(certificate) => certificates.push(certificate),
            Err(parse_error) if index == 0 => return Err(parse_error),
            Err(parse_error) => unreadable = Some(parse_error),
        }
    }
    Ok((certificates, unreadable))
}

/// Checks the requirements that an end-entity certificate must meet on its own.
fn check_end_entity(
    leaf: &Certificate,
    caller_kind: CallerKind,
    now_secs: i64,
) -> Result<(), CertificateValidationError> {
    if leaf.is_draft_proxy {
        return Err(CertificateValidationError::InvalidProxy {
            subject: leaf.subject.clone(),
            cause: InvalidProxyError::Legacy,
        });
    }
    leaf.check_validity(CertificateRole::EndEntity, now_secs)?;
    if let Some(error) = leaf.key.unusable_reason() {
        return Err(CertificateValidationError::UnusableKey { role: CertificateRole::EndEntity, cause: error });
    }
    check_extensions(leaf, CertificateRole::EndEntity)?;
    let can_sign = leaf.key_usage.is_none_or(|usage| usage.digital_signature);
    if leaf.is_ca == Some(true) || !can_sign || !has_purpose(leaf, caller_kind) {
        return Err(CertificateValidationError::WrongPurpose(CertificateRole::EndEntity));
    }
    Ok(())
}

/// Checks an intermediate CA certificate that the client sent and that is not installed.
fn check_intermediate_ca(
    ca: &Certificate,
    issued_certificate: &Certificate,
    caller_kind: CallerKind,
    now_secs: i64,
) -> Result<(), CertificateValidationError> {
    if ca.is_ca != Some(true) || ca.key_usage.is_some_and(|usage| !usage.key_cert_sign) {
        let subject = issued_certificate.subject.clone();
        let issuer = ca.subject.clone();
        return Err(if proxy::is_legacy(issued_certificate) {
            CertificateValidationError::InvalidProxy { subject, cause: InvalidProxyError::Legacy }
        } else {
            CertificateValidationError::IssuerNotCa { subject, issuer }
        });
    }
    let ca_role = || CertificateRole::Ca(ca.subject.clone());
    ca.check_validity(ca_role(), now_secs)?;
    check_extensions(ca, ca_role())?;
    if has_purpose(ca, caller_kind) { Ok(()) } else { Err(CertificateValidationError::WrongPurpose(ca_role())) }
}

fn check_extensions(certificate: &Certificate, role: CertificateRole) -> Result<(), CertificateValidationError> {
    match &certificate.unknown_critical_extension {
        Some(id) => Err(CertificateValidationError::UnknownCriticalExtension { role, id: id.clone() }),
        None => Ok(()),
    }
}

fn has_purpose(certificate: &Certificate, caller_kind: CallerKind) -> bool {
    certificate
        .extended_key_usage
        .is_none_or(|purposes| purposes.client || (caller_kind == CallerKind::Host && purposes.server))
}

/// Checks a CA's path length and name constraints against the certificates below it, which are ordered with the nearest
/// last.
fn check_ca_constraints(ca: &Certificate, subordinates: &[&Certificate]) -> Result<(), CertificateValidationError> {
    // Self-issued intermediate certificates are exempt from both constraints.
    let is_constrained = |index: usize, certificate: &&Certificate| index == 0 || !certificate.is_self_issued();
    let constrained_certificates = || {
        subordinates
            .iter()
            .enumerate()
            .filter(|(index, certificate)| is_constrained(*index, certificate))
            .map(|(_, certificate)| *certificate)
    };
    if ca.path_length.is_some_and(|max| constrained_certificates().count().saturating_sub(1) > max as usize) {
        return Err(CertificateValidationError::PathTooLong(ca.subject.clone()));
    }
    let Some(constraints) = &ca.constraints else { return Ok(()) };
    match constrained_certificates().find(|certificate| !constraints.allows(certificate)) {
        Some(certificate) => Err(CertificateValidationError::NameConstraintViolation {
            subject: certificate.subject.clone(),
            ca: ca.subject.clone(),
        }),
        None => Ok(()),
    }
}

//! Validates the certificate chain that a client presents.

use rustls_pki_types::{CertificateDer, UnixTime};

use crate::authorities::{Authorities, Authority};
use crate::certificate::Certificate;
use crate::key::SignatureFault;
use crate::limits::{MAX_CERTIFICATES, MAX_CHAIN_BYTES};
use crate::name::Name;
use crate::proxy::{self, Behind};
use crate::refused::{ProxyFault, Refused, Whose};
use crate::time::{seconds, unix_time};

/// A user or host whose certificate chains to an installed CA. Possession of the key must be proved by TLS: see
/// [`crate::ProvenKey`].
#[derive(Clone, Debug)]
pub struct Presented {
    /// The end-entity certificate of the user or host, behind all proxies.
    pub certificate: CertificateDer<'static>,
    /// The subject of the end-entity certificate.
    pub subject: Name,
    /// The issuer, as encoded in the end-entity certificate.
    pub issuer: Name,
    /// The DER content of its serial number: big-endian, possibly with a leading zero.
    pub serial: Vec<u8>,
    /// The last second in which the end-entity certificate is valid.
    pub not_after: UnixTime,
    /// The last second in which all certificates from the presented one up to the CA are valid.
    pub ends: UnixTime,
    /// The number of proxies in the chain.
    pub proxies: usize,
    /// Whether any of the proxies is limited. Each service decides what a limited proxy may not do.
    pub limited: bool,
    /// The unverified, DER-encoded attribute certificates that a VOMS client put into the proxies: one list for each
    /// proxy that has any, starting with the presented proxy.
    pub attribute_certificates: Vec<Vec<Vec<u8>>>,
}

/// The kind of caller that a certificate must have been issued for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Callers {
    Clients,
    /// Many hosts have only a server certificate, and also use it when they call other services.
    Hosts,
}

impl Authorities {
    /// Validates the certificates that a client presented, in TLS order with its own first. Certificates that are not
    /// part of the path are ignored.
    ///
    /// # Errors
    /// See [`Refused`].
    pub fn judge(&self, chain: &[CertificateDer<'_>], now: UnixTime) -> Result<Presented, Refused> {
        self.judge_for(chain, Callers::Clients, now)
    }

    /// Like [`Self::judge`], but also accepts server certificates, which public CAs issue to hosts.
    ///
    /// # Errors
    /// See [`Refused`].
    pub fn judge_host(&self, chain: &[CertificateDer<'_>], now: UnixTime) -> Result<Presented, Refused> {
        self.judge_for(chain, Callers::Hosts, now)
    }

    fn judge_for(&self, chain: &[CertificateDer<'_>], callers: Callers, now: UnixTime) -> Result<Presented, Refused> {
        let (chain, unreadable) = read(chain)?;
        self.judge_read(&chain, callers, seconds(now)).map_err(|refused| match refused {
            // The missing certificate may be the one that could not be parsed.
            Refused::UnknownAuthority(_) | Refused::Proxy { fault: ProxyFault::NoIssuer { .. }, .. } => {
                unreadable.unwrap_or(refused)
            }
            refused => refused,
        })
    }

    fn judge_read(&self, chain: &[Certificate], callers: Callers, now: i64) -> Result<Presented, Refused> {
        let behind = proxy::walk(chain, now)?;
        let Behind { end_entity, proxies, limited } = &behind;
        let proxies: Vec<_> = proxies.iter().filter_map(|place| chain.get(*place)).collect();
        let person = chain.get(*end_entity).ok_or(Refused::NoCertificate)?;
        check_end_entity(person, callers, now)?;
        let path = self.path(person, chain, callers, now)?;
        path.check(self, now)?;
        let ends = proxies.iter().chain(&path.certificates()).map(|one| one.valid.1).min();
        Ok(Presented {
            certificate: person.der.clone(),
            subject: person.subject.clone(),
            issuer: person.issuer.clone(),
            serial: person.serial.clone(),
            not_after: unix_time(person.valid.1),
            ends: unix_time(ends.unwrap_or(person.valid.1)),
            proxies: proxies.len(),
            limited: *limited,
            attribute_certificates: proxies
                .iter()
                .map(|one| one.attribute_certificates.clone())
                .filter(|certificates| !certificates.is_empty())
                .collect(),
        })
    }

    /// Builds the path from an end-entity certificate to the first installed CA. Each certificate is visited once, so
    /// CAs that signed each other cost no more than others.
    fn path<'a>(
        &'a self,
        person: &'a Certificate,
        sent: &'a [Certificate],
        callers: Callers,
        now: i64,
    ) -> Result<Path<'a>, Refused> {
        let mut seen = vec![false; sent.len()];
        let mut ways = vec![vec![person]];
        // Keep the first error: the one closest to the end entity is the most informative.
        let mut refused = None;
        while let Some(way) = ways.pop() {
            let Some(last) = way.last().copied() else { continue };
            let whose = whose(last, way.len());
            match self.issuer_of(last) {
                Ok(authority) => return Ok(Path { way, authority }),
                Err(Some((authority, fault))) => {
                    refused.get_or_insert_with(|| Refused::signature(whose, last, &authority.certificate, fault));
                    // Only an installed CA may sign under its name, because users are identified by the name of their
                    // issuer.
                    continue;
                }
                Err(None) => {}
            }
            for (candidate, seen) in sent.iter().zip(&mut seen) {
                if *seen || std::ptr::eq(candidate, person) || !last.names_as_issuer(candidate) {
                    continue;
                }
                let fit = match last.is_signed_by(candidate) {
                    Ok(()) => check_sent_authority(candidate, last, callers, now),
                    // Another certificate with the same name may have signed it.
                    Err(SignatureFault::Wrong) => continue,
                    Err(fault) => Err(Refused::signature(whose.clone(), last, candidate, fault)),
                };
                *seen = true;
                match fit {
                    Ok(()) => ways.push(way.iter().copied().chain([candidate]).collect()),
                    Err(fault) => refused = refused.or(Some(fault)),
                }
            }
            if refused.is_none() && ways.is_empty() {
                refused = Some(Refused::UnknownAuthority(last.issuer.clone()));
            }
        }
        Err(refused.unwrap_or_else(|| Refused::UnknownAuthority(person.issuer.clone())))
    }
}

/// A certification path from a user or host to an installed CA.
struct Path<'a> {
    /// The end-entity certificate, followed by the intermediate CA certificates that the client sent.
    way: Vec<&'a Certificate>,
    authority: &'a Authority,
}

impl<'a> Path<'a> {
    fn certificates(&self) -> Vec<&'a Certificate> {
        self.way.iter().copied().chain([&self.authority.certificate]).collect()
    }

    /// Checks the restrictions that CAs place on the certificates below them, for the installed CA and for the
    /// installed CAs above it.
    fn check(&self, authorities: &Authorities, now: i64) -> Result<(), Refused> {
        let Some(nearest) = self.way.last() else { return Ok(()) };
        if !self.authority.may_name(&nearest.subject) {
            let authority = self.authority.certificate.subject.clone();
            return Err(Refused::Policy { subject: nearest.subject.clone(), authority });
        }
        let mut below = self.way.clone();
        for authority in [self.authority].into_iter().chain(authorities.above(self.authority)) {
            let certificate = &authority.certificate;
            certificate.check_time(Whose::Authority(certificate.subject.clone()), now)?;
            if let Some(nearest) = below.last() {
                authorities.check_revocation(authority, nearest, whose(nearest, below.len()), now)?;
            }
            below.push(certificate);
        }
        for (place, certificate) in below.iter().enumerate() {
            let (under, _) = below.split_at_checked(place).unwrap_or_default();
            check_below(certificate, under)?;
        }
        Ok(())
    }
}

/// Returns the role of the last certificate in a path of the given length.
fn whose(last: &Certificate, length: usize) -> Whose {
    if length == 1 { Whose::EndEntity } else { Whose::Authority(last.subject.clone()) }
}

/// Parses the presented certificates, within the size limits. The first must be parsable; a parse error in another one
/// is returned alongside the result.
fn read(chain: &[CertificateDer<'_>]) -> Result<(Vec<Certificate>, Option<Refused>), Refused> {
    if chain.len() > MAX_CERTIFICATES || chain.iter().map(|one| one.len()).sum::<usize>() > MAX_CHAIN_BYTES {
        return Err(Refused::TooLarge);
    }
    let mut certificates = Vec::new();
    let mut unreadable = None;
    for (place, der) in chain.iter().enumerate() {
        match Certificate::new(der).map_err(|fault| Refused::Malformed { place: place + 1, fault }) {
            Ok(certificate) => certificates.push(certificate),
            Err(refused) if place == 0 => return Err(refused),
            Err(refused) => unreadable = Some(refused),
        }
    }
    Ok((certificates, unreadable))
}

/// Checks the requirements that an end-entity certificate must meet on its own.
fn check_end_entity(person: &Certificate, callers: Callers, now: i64) -> Result<(), Refused> {
    if person.is_draft_proxy {
        return Err(Refused::Proxy { subject: person.subject.clone(), fault: ProxyFault::Legacy });
    }
    person.check_time(Whose::EndEntity, now)?;
    if let Some(fault) = person.key.fault() {
        return Err(Refused::Key { whose: Whose::EndEntity, fault });
    }
    check_extensions(person, Whose::EndEntity)?;
    let signs = person.usage.is_none_or(|usage| usage.digital_signature);
    if person.authority == Some(true) || !signs || !is_for(person, callers) {
        return Err(Refused::Purpose(Whose::EndEntity));
    }
    Ok(())
}

/// Checks an intermediate CA certificate that the client sent and that is not installed.
fn check_sent_authority(
    authority: &Certificate,
    below: &Certificate,
    callers: Callers,
    now: i64,
) -> Result<(), Refused> {
    if authority.authority != Some(true) || authority.usage.is_some_and(|usage| !usage.certificates) {
        let (subject, issuer) = (below.subject.clone(), authority.subject.clone());
        return Err(if proxy::is_legacy(below) {
            Refused::Proxy { subject, fault: ProxyFault::Legacy }
        } else {
            Refused::NoAuthority { subject, issuer }
        });
    }
    let whose = || Whose::Authority(authority.subject.clone());
    authority.check_time(whose(), now)?;
    check_extensions(authority, whose())?;
    if is_for(authority, callers) { Ok(()) } else { Err(Refused::Purpose(whose())) }
}

fn check_extensions(certificate: &Certificate, whose: Whose) -> Result<(), Refused> {
    match &certificate.not_understood {
        Some(id) => Err(Refused::Extension { whose, id: id.clone() }),
        None => Ok(()),
    }
}

fn is_for(certificate: &Certificate, callers: Callers) -> bool {
    certificate.purposes.is_none_or(|purposes| purposes.client || (callers == Callers::Hosts && purposes.server))
}

/// Checks a CA's path length and name constraints against the certificates below it, which are ordered with the nearest
/// last.
fn check_below(authority: &Certificate, under: &[&Certificate]) -> Result<(), Refused> {
    // Self-issued intermediate certificates are exempt from both constraints.
    let counted = |place: usize, one: &&Certificate| place == 0 || !one.is_self_issued();
    let under = || under.iter().enumerate().filter(|(place, one)| counted(*place, one)).map(|(_, one)| *one);
    if authority.path_length.is_some_and(|most| under().count().saturating_sub(1) > most as usize) {
        return Err(Refused::PathLength(authority.subject.clone()));
    }
    let Some(constraints) = &authority.constraints else { return Ok(()) };
    match under().find(|one| !constraints.allow(one)) {
        Some(one) => Err(Refused::Constraints { subject: one.subject.clone(), authority: authority.subject.clone() }),
        None => Ok(()),
    }
}

//! Loads CA certificates.

use std::collections::HashMap;

use super::folder::{Kind, blocks, stem};
use super::load::{Loader, STILL};
use super::{Authority, Revocation};
use crate::certificate::Certificate;
use crate::limits::MAX_FILE_BYTES;
use crate::name::Name;
use crate::refused::Day;

impl Loader<'_> {
    /// Loads the CAs, as yet without their revocation lists and policies.
    pub(super) fn certificates(&mut self) -> Vec<Authority> {
        let mut all: Vec<Authority> = Vec::new();
        let mut known: HashMap<Name, Vec<usize>> = HashMap::new();
        for (_, names) in self.folder.of_kind(Kind::Certificates) {
            let file = names.first().copied().unwrap_or_default();
            for certificate in self.certificates_in(file) {
                if let Some(fault) = no_authority(&certificate) {
                    self.find(file, format!("{} {fault}, so it is not used as a CA", certificate.subject));
                    continue;
                }
                let stems = names.iter().map(|name| stem(name).to_owned());
                let places = known.entry(certificate.subject.clone()).or_default();
                let same = places
                    .iter()
                    .copied()
                    .find(|place| all.get(*place).is_some_and(|other| other.certificate.key == certificate.key));
                // A renewed certificate replaces the old one, even if both are installed.
                if let Some(other) = same.and_then(|place| all.get_mut(place)) {
                    other.stems.extend(stems);
                    if self.rank(&certificate) > self.rank(&other.certificate) {
                        other.certificate = certificate;
                    }
                } else {
                    places.push(all.len());
                    let stems = stems.collect();
                    let revocation = Revocation::Unknown;
                    all.push(Authority { certificate, stems, rules: None, revocation, issuer: None });
                }
            }
        }
        for authority in &all {
            self.report(authority);
        }
        all
    }

    /// Ranks certificates for the same key: a currently valid one wins, then the one with the later start date.
    fn rank(&self, certificate: &Certificate) -> (bool, i64) {
        let (from, until) = certificate.valid;
        ((from..=until).contains(&self.now), from)
    }

    fn report(&mut self, authority: &Authority) {
        let Certificate { subject, valid: (from, until), key, .. } = &authority.certificate;
        let file = authority.stems.first().map(String::as_str).unwrap_or_default();
        self.changes_after(*from);
        self.changes_after(*until);
        if *until < self.now {
            self.find(file, format!("the certificate of {subject} expired on {}: its users are rejected", Day(*until)));
        }
        if let Some(fault) = key.fault() {
            self.find(file, format!("{subject} has a {fault}: its users are rejected"));
        }
    }

    fn certificates_in(&mut self, file: &str) -> Vec<Certificate> {
        let (mut found, faults) = self.read_certificates(file);
        let before = self.before.certificates.get(file).filter(|_| !faults.is_empty());
        if let Some(before) = before {
            found.clone_from(before);
            self.find(file, format!("{}; {STILL}", faults.join("; ")));
        } else {
            for fault in &faults {
                self.find(file, fault);
            }
        }
        if faults.is_empty() || before.is_some() {
            self.known.certificates.insert(file.to_owned(), found.clone());
        }
        found
    }

    /// Reads a file and returns its certificates and its errors.
    fn read_certificates(&self, file: &str) -> (Vec<Certificate>, Vec<String>) {
        let bytes = match self.folder.read(file, MAX_FILE_BYTES) {
            Ok(bytes) => bytes,
            Err(error) => return (Vec::new(), vec![format!("cannot be read: {error}")]),
        };
        let (mut found, mut faults) = (Vec::new(), Vec::new());
        for block in blocks(&bytes, "CERTIFICATE") {
            let certificate = block.map_err(str::to_owned).and_then(|der| {
                // In a "trusted certificate", OpenSSL appends trust settings after the certificate.
                Certificate::read(&der).map(|(_, certificate)| certificate).map_err(|fault| fault.to_string())
            });
            match certificate {
                Ok(certificate) => found.push(certificate),
                Err(fault) => faults.push(format!("a certificate is ignored: {fault}")),
            }
        }
        if found.is_empty() {
            faults.push("contains no usable certificate; the supported formats are PEM and DER".to_owned());
        }
        (found, faults)
    }
}

/// Returns the reason why a certificate is not a CA certificate, if there is one. Version 1 roots have no extension to
/// mark them as CAs.
fn no_authority(certificate: &Certificate) -> Option<&'static str> {
    let signs = certificate.usage.map(|usage| usage.certificates);
    match (certificate.authority, signs) {
        (Some(false), _) => Some("is not a CA"),
        (_, Some(false)) => Some("may not sign certificates"),
        (Some(true), _) | (None, Some(true)) => None,
        (None, None) if !certificate.is_v3 && certificate.is_self_issued() => None,
        (None, None) => Some("is not marked as a CA"),
    }
}

//! Loads CA certificates.

use std::collections::HashMap;

use super::directory::{FileKind, der_blocks, file_stem};
use super::load::{CaLoader, PREVIOUS_CONTENTS_KEPT};
use super::{RevocationState, TrustedCa};
use crate::certificate::Certificate;
use crate::error::DisplayTime;
use crate::limits::MAX_FILE_BYTES;
use crate::name::CertificateName;

impl CaLoader<'_> {
    /// Loads the CAs, as yet without their revocation lists and policies.
    pub(super) fn load_cas(&mut self) -> Vec<TrustedCa> {
        let mut cas: Vec<TrustedCa> = Vec::new();
        let mut by_name: HashMap<CertificateName, Vec<usize>> = HashMap::new();
        for (_, names) in self.dir.files_of_kind(FileKind::Certificates) {
            let file = names.first().copied().unwrap_or_default();
            for certificate in self.load_certificate_file(file) {
                if let Some(error) = non_ca_reason(&certificate) {
                    self.add_finding(file, format!("{} {error}, so it is not used as a CA", certificate.subject));
                    continue;
                }
                let stems = names.iter().map(|name| file_stem(name).to_owned());
                let indexes = by_name.entry(certificate.subject.clone()).or_default();
                let same_key_index = indexes
                    .iter()
                    .copied()
                    .find(|index| cas.get(*index).is_some_and(|other| other.certificate.key == certificate.key));
                // A renewed certificate replaces the old one, even if both are installed.
                if let Some(other) = same_key_index.and_then(|index| cas.get_mut(index)) {
                    other.file_stems.extend(stems);
                    if self.rank(&certificate) > self.rank(&other.certificate) {
                        other.certificate = certificate;
                    }
                } else {
                    indexes.push(cas.len());
                    let stems = stems.collect();
                    let revocation = RevocationState::Missing;
                    cas.push(TrustedCa { certificate, file_stems: stems, rules: None, revocation, issuer_index: None });
                }
            }
        }
        for ca in &cas {
            self.report_problems(ca);
        }
        cas
    }

    /// Ranks certificates for the same key: a currently valid one wins, then the one with the later start date.
    fn rank(&self, certificate: &Certificate) -> (bool, i64) {
        let (from, until) = certificate.validity;
        ((from..=until).contains(&self.now_secs), from)
    }

    fn report_problems(&mut self, ca: &TrustedCa) {
        let Certificate { subject, validity: (from, until), key, .. } = &ca.certificate;
        let file = ca.file_stems.first().map_or_default(String::as_str);
        self.schedule_reload_after(*from);
        self.schedule_reload_after(*until);
        if *until < self.now_secs {
            self.add_finding(
                file,
                format!("the certificate of {subject} expired on {}: its users are rejected", DisplayTime(*until)),
            );
        }
        if let Some(error) = key.unusable_reason() {
            self.add_finding(file, format!("{subject} has a {error}: its users are rejected"));
        }
    }

    fn load_certificate_file(&mut self, file: &str) -> Vec<Certificate> {
        let (mut found, errors) = self.read_certificates(file);
        let previous = self.previous.certificates.get(file).filter(|_| !errors.is_empty());
        if let Some(previous) = previous {
            found.clone_from(previous);
            self.add_finding(file, format!("{}; {PREVIOUS_CONTENTS_KEPT}", errors.join("; ")));
        } else {
            for error in &errors {
                self.add_finding(file, error);
            }
        }
        if errors.is_empty() || previous.is_some() {
            self.last_good.certificates.insert(file.to_owned(), found.clone());
        }
        found
    }

    /// Reads a file and returns its certificates and its errors.
    fn read_certificates(&self, file: &str) -> (Vec<Certificate>, Vec<String>) {
        let bytes = match self.dir.read(file, MAX_FILE_BYTES) {
            Ok(bytes) => bytes,
            Err(error) => return (Vec::new(), vec![format!("cannot be read: {error}")]),
        };
        let mut found = Vec::new();
        let mut errors = Vec::new();
        for block in der_blocks(&bytes, "CERTIFICATE") {
            let certificate = block.map_err(str::to_owned).and_then(|der| {
                // In a "trusted certificate", OpenSSL appends trust settings after the certificate.
                Certificate::parse_prefix(&der).map(|(_, certificate)| certificate).map_err(|cause| cause.to_string())
            });
            match certificate {
                Ok(certificate) => found.push(certificate),
                Err(cause) => errors.push(format!("a certificate is ignored: {cause}")),
            }
        }
        if found.is_empty() {
            errors.push("contains no usable certificate; the supported formats are PEM and DER".to_owned());
        }
        (found, errors)
    }
}

/// Returns the reason why a certificate is not a CA certificate, if there is one. Version 1 roots have no extension to
/// mark them as CAs.
fn non_ca_reason(certificate: &Certificate) -> Option<&'static str> {
    let can_sign = certificate.key_usage.map(|usage| usage.key_cert_sign);
    match (certificate.is_ca, can_sign) {
        (Some(false), _) => Some("is not a CA"),
        (_, Some(false)) => Some("may not sign certificates"),
        (Some(true), _) | (None, Some(true)) => None,
        (None, None) if !certificate.is_v3 && certificate.is_self_issued() => None,
        (None, None) => Some("is not marked as a CA"),
    }
}

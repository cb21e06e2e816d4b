//! Loads the CAs from the files of a directory.

use std::collections::HashMap;
use std::io;
use std::path::Path;

use rustls_pki_types::UnixTime;

use super::directory::{CaDirectory, FileKind};
use super::{CaFinding, ExpiredCrlPolicy, LastGoodFiles, TrustedCa, TrustedCas};
use crate::certificate::Certificate;
use crate::key::SignatureError;
use crate::name::CertificateName;
use crate::policy;
use crate::time::to_seconds;

impl TrustedCas {
    /// Loads a directory as the IGTF packages and `fetch-crl` populate it: certificates in `*.0`, `*.pem` or `*.crt`,
    /// revocation lists in `*.r0`, and the permitted subjects in `*.signing_policy` and `*.namespaces`.
    ///
    /// Anything unusable is skipped and reported in [`TrustedCas::findings`].
    ///
    /// # Errors
    /// When the directory cannot be listed.
    pub fn load(dir: &Path, expired_crl_policy: ExpiredCrlPolicy, now: UnixTime) -> io::Result<Self> {
        Ok(Self::from_directory(&CaDirectory::scan(dir)?, expired_crl_policy, now, &LastGoodFiles::default()))
    }

    /// Reads the files of `dir`. `previous` holds the contents kept from the previous load.
    pub(crate) fn from_directory(
        dir: &CaDirectory,
        expired_crl_policy: ExpiredCrlPolicy,
        now: UnixTime,
        previous: &LastGoodFiles,
    ) -> Self {
        let mut loader = CaLoader {
            dir,
            now_secs: to_seconds(now),
            previous,
            last_good: LastGoodFiles::default(),
            findings: Vec::new(),
            next_change: None,
            without_crl: Vec::new(),
        };
        let mut cas = loader.load_cas();
        let unusable_crls = loader.load_crls(&cas);
        let namespaces = loader.load_policy_files(FileKind::Namespaces, policy::parse_namespaces);
        let signing_policies = loader.load_policy_files(FileKind::SigningPolicy, policy::parse_signing_policy);
        let mut by_name: HashMap<CertificateName, Vec<usize>> = HashMap::new();
        for (index, ca) in cas.iter_mut().enumerate() {
            ca.revocation = loader.select_crl(ca, &unusable_crls);
            ca.rules = loader.select_rules(ca, &namespaces, &signing_policies);
            by_name.entry(ca.certificate.subject.clone()).or_default().push(index);
        }
        loader.report_missing_crls(cas.len());
        let issuers: Vec<_> = cas.iter().map(|ca| find_issuer_index(&ca.certificate, &cas, &by_name)).collect();
        for (ca, issuer) in cas.iter_mut().zip(issuers) {
            ca.issuer_index = issuer;
        }
        let CaLoader { mut findings, next_change, last_good, .. } = loader;
        if cas.is_empty() {
            let text = "contains no CA certificate: all clients are rejected".to_owned();
            findings.push(CaFinding { file: dir.path.display().to_string(), text });
        }
        findings.sort();
        findings.dedup();
        Self { cas, by_name, expired_crl_policy, findings, next_change, last_good }
    }
}

/// Returns the index in `cas` of the CA that signed a CA certificate, unless the certificate is self-issued.
fn find_issuer_index(
    certificate: &Certificate,
    cas: &[TrustedCa],
    by_name: &HashMap<CertificateName, Vec<usize>>,
) -> Option<usize> {
    if certificate.is_self_issued() {
        return None;
    }
    let has_signed = |index: &&usize| {
        let issuer = cas.get(**index).map(|issuer| &issuer.certificate.key);
        // Having a parent CA only adds restrictions, so a signature with an unsupported algorithm is accepted here.
        issuer.is_some_and(|key| {
            matches!(
                key.verify_allowing_sha1(certificate.signed_data()),
                Ok(()) | Err(SignatureError::UnsupportedAlgorithm)
            )
        })
    };
    by_name.get(&certificate.issuer)?.iter().find(has_signed).copied()
}

/// The end of the finding for an unusable file whose last contents are kept in [`LastGoodFiles`].
pub(super) const PREVIOUS_CONTENTS_KEPT: &str = "its previous contents remain in effect";

/// The working state while a CA directory is loaded.
pub(super) struct CaLoader<'f> {
    pub(super) dir: &'f CaDirectory,
    pub(super) now_secs: i64,
    pub(super) previous: &'f LastGoodFiles,
    pub(super) last_good: LastGoodFiles,
    findings: Vec<CaFinding>,
    next_change: Option<i64>,
    /// The CAs that have no revocation list, each with the stem of its files.
    pub(super) without_crl: Vec<(String, CertificateName)>,
}

impl CaLoader<'_> {
    /// Records a finding about a file for the operator.
    pub(super) fn add_finding(&mut self, file: &str, text: impl Into<String>) {
        self.findings.push(CaFinding { file: file.to_owned(), text: text.into() });
    }

    /// Requests a reload once the given second has passed.
    pub(super) fn schedule_reload_after(&mut self, timestamp: i64) {
        if timestamp >= self.now_secs {
            self.next_change = Some(self.next_change.map_or(timestamp, |next| next.min(timestamp)));
        }
    }
}

impl TrustedCa {
    /// Returns whether one of the CA's certificate files has this stem.
    pub(super) fn has_stem(&self, stem: &str) -> bool {
        self.file_stems.iter().any(|candidate| candidate == stem)
    }
}

//! Loads the CAs from the files of a directory.

use std::collections::HashMap;
use std::io;
use std::path::Path;

use rustls_pki_types::UnixTime;

use super::folder::{Folder, Kind};
use super::{Authorities, Authority, EndedLists, Finding, Known};
use crate::certificate::Certificate;
use crate::key::SignatureFault;
use crate::name::Name;
use crate::policy;
use crate::time::seconds;

impl Authorities {
    /// Loads a directory as the IGTF packages and `fetch-crl` populate it: certificates in `*.0`, `*.pem` or `*.crt`,
    /// revocation lists in `*.r0`, and the permitted subjects in `*.signing_policy` and `*.namespaces`.
    ///
    /// Anything unusable is skipped and reported in [`Authorities::findings`].
    ///
    /// # Errors
    /// When the directory cannot be listed.
    pub fn load(folder: &Path, ended_lists: EndedLists, now: UnixTime) -> io::Result<Self> {
        Ok(Self::read(&Folder::look(folder)?, ended_lists, now, &Known::default()))
    }

    /// Reads the files of `folder`. `before` holds the contents kept from the previous load.
    pub(crate) fn read(folder: &Folder, ended_lists: EndedLists, now: UnixTime, before: &Known) -> Self {
        let mut loader = Loader {
            folder,
            now: seconds(now),
            before,
            known: Known::default(),
            findings: Vec::new(),
            next_change: None,
            without_list: Vec::new(),
        };
        let mut all = loader.certificates();
        let bad_lists = loader.lists(&all);
        let namespaces = loader.policies(Kind::Namespaces, policy::namespaces);
        let signing_policies = loader.policies(Kind::SigningPolicy, policy::signing_policy);
        let mut by_name: HashMap<Name, Vec<usize>> = HashMap::new();
        for (place, authority) in all.iter_mut().enumerate() {
            authority.revocation = loader.revocation(authority, &bad_lists);
            authority.rules = loader.rules(authority, &namespaces, &signing_policies);
            by_name.entry(authority.certificate.subject.clone()).or_default().push(place);
        }
        loader.tell_without_list(all.len());
        let issuers: Vec<_> = all.iter().map(|authority| issuer(&authority.certificate, &all, &by_name)).collect();
        for (authority, issuer) in all.iter_mut().zip(issuers) {
            authority.issuer = issuer;
        }
        let Loader { mut findings, next_change, known, .. } = loader;
        if all.is_empty() {
            let text = "contains no CA certificate: all clients are rejected".to_owned();
            findings.push(Finding { file: folder.path.display().to_string(), text });
        }
        findings.sort();
        findings.dedup();
        Self { all, by_name, ended_lists, findings, next_change, known }
    }
}

/// Returns the index in `all` of the CA that signed a CA certificate, unless the certificate is self-issued.
fn issuer(certificate: &Certificate, all: &[Authority], by_name: &HashMap<Name, Vec<usize>>) -> Option<usize> {
    if certificate.is_self_issued() {
        return None;
    }
    let has_signed = |place: &&usize| {
        let issuer = all.get(**place).map(|issuer| &issuer.certificate.key);
        // Having a parent CA only adds restrictions, so a signature with an unsupported algorithm is accepted here.
        issuer.is_some_and(|key| {
            matches!(key.verify_installed(certificate.signed()), Ok(()) | Err(SignatureFault::Algorithm))
        })
    };
    by_name.get(&certificate.issuer)?.iter().find(has_signed).copied()
}

/// The end of the finding for an unusable file whose last contents are kept in [`Known`].
pub(super) const STILL: &str = "its previous contents remain in effect";

/// The working state while a CA directory is loaded.
pub(super) struct Loader<'f> {
    pub(super) folder: &'f Folder,
    pub(super) now: i64,
    pub(super) before: &'f Known,
    pub(super) known: Known,
    findings: Vec<Finding>,
    next_change: Option<i64>,
    /// The CAs that have no revocation list, each with the stem of its files.
    pub(super) without_list: Vec<(String, Name)>,
}

impl Loader<'_> {
    /// Records a finding about a file for the operator.
    pub(super) fn find(&mut self, file: &str, text: impl Into<String>) {
        self.findings.push(Finding { file: file.to_owned(), text: text.into() });
    }

    /// Requests a reload once the given second has passed.
    pub(super) fn changes_after(&mut self, at: i64) {
        if at >= self.now {
            self.next_change = Some(self.next_change.map_or(at, |next| next.min(at)));
        }
    }
}

impl Authority {
    /// Returns whether one of the CA's certificate files has this stem.
    pub(super) fn has_stem(&self, stem: &str) -> bool {
        self.stems.iter().any(|own| own == stem)
    }
}

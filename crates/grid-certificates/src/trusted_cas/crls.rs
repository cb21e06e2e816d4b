//! Loads revocation lists and selects the one that applies to each CA.

use std::sync::Arc;

use super::directory::{FileKind, FileStamp, der_blocks, file_stem};
use super::load::{CaLoader, PREVIOUS_CONTENTS_KEPT};
use super::{RevocationState, TrustedCa};
use crate::certificate::Certificate;
use crate::error::DisplayTime;
use crate::limits::MAX_CRL_BYTES;
use crate::revocation::{CrlLoadError, RevocationList};

/// If more than this many CAs are installed and none has a revocation list, one finding covers them all.
const MAX_INDIVIDUAL_FINDINGS: usize = 3;

/// The unusable revocation lists, each with the names of its file.
pub(super) type UnusableCrls<'f> = Vec<(Vec<&'f str>, CrlLoadError)>;

impl<'f> CaLoader<'f> {
    /// Loads the revocation lists of these CAs and returns the files that cannot be used.
    pub(super) fn load_crls(&mut self, cas: &[TrustedCa]) -> UnusableCrls<'f> {
        let certificates = || cas.iter().map(|ca| &ca.certificate);
        let mut unusable = Vec::new();
        for (stamp, names) in self.dir.files_of_kind(FileKind::RevocationList) {
            let file = names.first().copied().unwrap_or_default();
            let is_signer = |list: &&Arc<RevocationList>| {
                certificates().any(|ca| ca.subject == list.issuer && ca.key == list.signer)
            };
            if let Some(list) = self.previous.crls.get(&stamp).filter(is_signer) {
                self.keep_crl(file, stamp, Arc::clone(list));
                continue;
            }
            let previous = self.previous.crl_stamps.get(file).and_then(|stamp| self.previous.crls.get_key_value(stamp));
            match (self.read_crl(file, certificates()), previous.filter(|(_, list)| is_signer(list))) {
                (Ok(list), _) => {
                    // `fetch-crl` can write each list under two names.
                    let cached_crl = self.last_good.crls.values().find(|other| other.is_same(&list)).cloned();
                    self.keep_crl(file, stamp, cached_crl.unwrap_or_else(|| Arc::new(list)));
                }
                (Err(error), Some((stamp, list))) => {
                    self.add_finding(
                        file,
                        format!("is not used as a revocation list: {error}; {PREVIOUS_CONTENTS_KEPT}"),
                    );
                    self.keep_crl(file, *stamp, Arc::clone(list));
                }
                (Err(error), None) => {
                    self.add_finding(file, format!("is not used as a revocation list: {error}"));
                    unusable.push((names, error));
                }
            }
        }
        unusable
    }

    fn keep_crl(&mut self, file: &str, stamp: FileStamp, list: Arc<RevocationList>) {
        self.last_good.crls.insert(stamp, list);
        self.last_good.crl_stamps.insert(file.to_owned(), stamp);
    }

    fn read_crl<'c>(
        &mut self,
        file: &str,
        cas: impl Iterator<Item = &'c Certificate>,
    ) -> Result<RevocationList, CrlLoadError> {
        let bytes = self.dir.read(file, MAX_CRL_BYTES).map_err(|error| {
            self.add_finding(file, format!("cannot be read: {error}"));
            CrlLoadError::Unreadable
        })?;
        let der = der_blocks(&bytes, "CRL").next().and_then(Result::ok).ok_or(CrlLoadError::Unreadable)?;
        RevocationList::parse_and_verify(&der, cas)
    }

    /// Selects the newest list signed with the CA's key, or failing that, with another key of the same subject.
    pub(super) fn select_crl(&mut self, ca: &TrustedCa, unusable: &UnusableCrls<'_>) -> RevocationState {
        let Certificate { subject, key, .. } = &ca.certificate;
        let file = ca.file_stems.first().map_or_default(String::as_str);
        let candidates = self.last_good.crls.values().filter(|list| list.issuer == *subject);
        if let Some(list) = candidates.max_by_key(|list| (list.signer == *key, list.this_update)).cloned() {
            if let Some(next) = list.next_update {
                self.schedule_reload_after(next);
                if next < self.now_secs {
                    self.add_finding(
                        file,
                        format!(
                            "the revocation list of {subject} expired on {}; is fetch-crl running?",
                            DisplayTime(next)
                        ),
                    );
                }
            }
            return RevocationState::List(list);
        }
        let error = unusable.iter().find(|(names, error)| match error {
            CrlLoadError::Invalid(name, _) => name == subject,
            CrlLoadError::Unreadable => names.iter().any(|name| ca.has_stem(file_stem(name))),
            CrlLoadError::UnknownIssuer(_) => false,
        });
        if let Some((_, error)) = error {
            self.add_finding(file, format!("{subject} has no usable revocation list: its users are rejected"));
            return RevocationState::Unusable(error.to_string());
        }
        self.without_crl.push((file.to_owned(), subject.clone()));
        RevocationState::Missing
    }

    /// Reports the CAs that have no revocation list, in a single finding if there are many CAs and none has one.
    pub(super) fn report_missing_crls(&mut self, cas: usize) {
        let missing = std::mem::take(&mut self.without_crl);
        if missing.len() == cas && cas > MAX_INDIVIDUAL_FINDINGS {
            let consequence = "certificates that they have revoked are accepted; is fetch-crl running?";
            let text = format!("none of the {cas} CAs has a revocation list: {consequence}");
            self.add_finding(&self.dir.path.display().to_string(), text);
            return;
        }
        for (file, subject) in missing {
            self.add_finding(
                &file,
                format!("{subject} has no revocation list: certificates that it has revoked are accepted"),
            );
        }
    }
}

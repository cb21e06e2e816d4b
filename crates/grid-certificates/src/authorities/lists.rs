//! Loads revocation lists and selects the one that applies to each CA.

use std::sync::Arc;

use super::folder::{Kind, Stamp, blocks, stem};
use super::load::{Loader, STILL};
use super::{Authority, Revocation};
use crate::certificate::Certificate;
use crate::limits::MAX_LIST_BYTES;
use crate::refused::Day;
use crate::revocation::{BadList, RevocationList};

/// If more than this many CAs are installed and none has a revocation list, one finding covers them all.
const MANY: usize = 3;

/// The unusable revocation lists, each with the names of its file.
pub(super) type BadLists<'f> = Vec<(Vec<&'f str>, BadList)>;

impl<'f> Loader<'f> {
    /// Loads the revocation lists of these CAs and returns the files that cannot be used.
    pub(super) fn lists(&mut self, authorities: &[Authority]) -> BadLists<'f> {
        let certificates = || authorities.iter().map(|authority| &authority.certificate);
        let mut bad = Vec::new();
        for (stamp, names) in self.folder.of_kind(Kind::RevocationList) {
            let file = names.first().copied().unwrap_or_default();
            let is_signer = |list: &&Arc<RevocationList>| {
                certificates().any(|authority| authority.subject == list.issuer && authority.key == list.signer)
            };
            if let Some(list) = self.before.lists.get(&stamp).filter(is_signer) {
                self.keep(file, stamp, Arc::clone(list));
                continue;
            }
            let before = self.before.list_files.get(file).and_then(|stamp| self.before.lists.get_key_value(stamp));
            match (self.list_in(file, certificates()), before.filter(|(_, list)| is_signer(list))) {
                (Ok(list), _) => {
                    // `fetch-crl` can write each list under two names.
                    let same = self.known.lists.values().find(|other| other.is_same(&list)).cloned();
                    self.keep(file, stamp, same.unwrap_or_else(|| Arc::new(list)));
                }
                (Err(fault), Some((stamp, list))) => {
                    self.find(file, format!("is not used as a revocation list: {fault}; {STILL}"));
                    self.keep(file, *stamp, Arc::clone(list));
                }
                (Err(fault), None) => {
                    self.find(file, format!("is not used as a revocation list: {fault}"));
                    bad.push((names, fault));
                }
            }
        }
        bad
    }

    fn keep(&mut self, file: &str, stamp: Stamp, list: Arc<RevocationList>) {
        self.known.lists.insert(stamp, list);
        self.known.list_files.insert(file.to_owned(), stamp);
    }

    fn list_in<'c>(
        &mut self,
        file: &str,
        authorities: impl Iterator<Item = &'c Certificate>,
    ) -> Result<RevocationList, BadList> {
        let bytes = self.folder.read(file, MAX_LIST_BYTES).map_err(|error| {
            self.find(file, format!("cannot be read: {error}"));
            BadList::Unreadable
        })?;
        let der = blocks(&bytes, "CRL").next().and_then(Result::ok).ok_or(BadList::Unreadable)?;
        RevocationList::new(&der, authorities)
    }

    /// Selects the newest list signed with the CA's key, or failing that, with another key of the same subject.
    pub(super) fn revocation(&mut self, authority: &Authority, bad: &BadLists<'_>) -> Revocation {
        let Certificate { subject, key, .. } = &authority.certificate;
        let file = authority.stems.first().map(String::as_str).unwrap_or_default();
        let own = self.known.lists.values().filter(|list| list.issuer == *subject);
        if let Some(list) = own.max_by_key(|list| (list.signer == *key, list.issued)).cloned() {
            if let Some(next) = list.next {
                self.changes_after(next);
                if next < self.now {
                    self.find(
                        file,
                        format!("the revocation list of {subject} expired on {}; is fetch-crl running?", Day(next)),
                    );
                }
            }
            return Revocation::List(list);
        }
        let fault = bad.iter().find(|(names, fault)| match fault {
            BadList::Of(name, _) => name == subject,
            BadList::Unreadable => names.iter().any(|name| authority.has_stem(stem(name))),
            BadList::Stranger(_) => false,
        });
        if let Some((_, fault)) = fault {
            self.find(file, format!("{subject} has no usable revocation list: its users are rejected"));
            return Revocation::Unusable(fault.to_string());
        }
        self.without_list.push((file.to_owned(), subject.clone()));
        Revocation::Unknown
    }

    /// Reports the CAs that have no revocation list, in a single finding if there are many CAs and none has one.
    pub(super) fn tell_without_list(&mut self, authorities: usize) {
        let without = std::mem::take(&mut self.without_list);
        if without.len() == authorities && authorities > MANY {
            let follows = "certificates that they have revoked are accepted; is fetch-crl running?";
            let text = format!("none of the {authorities} CAs has a revocation list: {follows}");
            self.find(&self.folder.path.display().to_string(), text);
            return;
        }
        for (file, subject) in without {
            self.find(
                &file,
                format!("{subject} has no revocation list: certificates that it has revoked are accepted"),
            );
        }
    }
}

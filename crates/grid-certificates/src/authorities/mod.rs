//! The CAs that an operator has installed, with their revocation lists and signing policies.

mod certificates;
mod folder;
mod known;
mod lists;
mod load;
mod policies;
mod report;

use std::collections::HashMap;
use std::sync::Arc;

use crate::certificate::Certificate;
use crate::key::SignatureFault;
use crate::name::Name;
use crate::policy::{self, Rule};
use crate::refused::{ListFault, Refused, Whose};
use crate::revocation::RevocationList;

pub(crate) use folder::Folder;
pub(crate) use known::Known;
pub use report::{AuthorityReport, Finding, ListReport};

/// The treatment of certificates whose CA's revocation list has expired without being replaced.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum EndedLists {
    /// Reject them, as grid sites do.
    #[default]
    Refuse,
    /// Keep using the expired list.
    Use,
}

/// An immutable snapshot of all installed CAs. [`crate::Trust`] replaces it when the files change.
#[derive(Debug)]
pub struct Authorities {
    all: Vec<Authority>,
    /// The indexes of the CAs with each subject name.
    by_name: HashMap<Name, Vec<usize>>,
    ended_lists: EndedLists,
    findings: Vec<Finding>,
    /// The next time something expires or becomes valid, so that a reload is needed although no file has changed.
    pub(crate) next_change: Option<i64>,
    pub(crate) known: Known,
}

/// An installed CA.
#[derive(Debug)]
pub(crate) struct Authority {
    pub(crate) certificate: Certificate,
    /// The names of the CA's files, without their extensions.
    stems: Vec<String>,
    /// The rules for the subjects that the CA may certify, if it has a policy file.
    rules: Option<Vec<Rule>>,
    revocation: Revocation,
    /// The index of the CA's issuer, if that is installed too.
    issuer: Option<usize>,
}

/// The revocation information available for a CA.
#[derive(Clone, Debug)]
enum Revocation {
    /// There is no revocation list. This alone does not cause a rejection.
    Unknown,
    List(Arc<RevocationList>),
    /// There is a revocation list, but it cannot be used.
    Unusable(String),
}

impl Authorities {
    /// Returns the installed CA that signed `certificate`.
    ///
    /// `Err` holds the CA whose signature check failed and the reason, or `None` if no CA with the issuer's name is
    /// installed.
    pub(crate) fn issuer_of(
        &self,
        certificate: &Certificate,
    ) -> Result<&Authority, Option<(&Authority, SignatureFault)>> {
        let mut refused = None;
        for place in self.by_name.get(&certificate.issuer).into_iter().flatten() {
            let Some(authority) = self.all.get(*place) else { continue };
            match certificate.is_signed_by(&authority.certificate) {
                Ok(()) => return Ok(authority),
                Err(fault) => refused = Some((authority, fault)),
            }
        }
        Err(refused)
    }

    /// Returns the installed CAs above this one, nearest first.
    pub(crate) fn above<'a>(&'a self, authority: &'a Authority) -> impl Iterator<Item = &'a Authority> {
        let next = |one: &&'a Authority| one.issuer.and_then(|place| self.all.get(place));
        // Bound the walk, because two CAs that signed each other form a loop.
        std::iter::successors(next(&authority), next).take(self.all.len())
    }

    /// Rejects a certificate that `authority` has revoked, or whose revocation status cannot be determined.
    pub(crate) fn check_revocation(
        &self,
        authority: &Authority,
        of: &Certificate,
        whose: Whose,
        now: i64,
    ) -> Result<(), Refused> {
        let name = || authority.certificate.subject.clone();
        let list = match &authority.revocation {
            Revocation::Unknown => return Ok(()),
            Revocation::Unusable(fault) => {
                let fault = ListFault::Unusable(fault.clone());
                return Err(Refused::RevocationList { authority: name(), fault });
            }
            Revocation::List(list) => list,
        };
        if list.has(&of.serial) {
            return Err(Refused::Revoked { whose, authority: name() });
        }
        match list.next {
            Some(next) if next < now && self.ended_lists == EndedLists::Refuse => {
                Err(Refused::RevocationList { authority: name(), fault: ListFault::Expired(next) })
            }
            _ => Ok(()),
        }
    }
}

impl Authority {
    /// Returns whether the CA's policy files allow it to certify `subject`.
    pub(crate) fn may_name(&self, subject: &Name) -> bool {
        self.rules.as_ref().is_none_or(|rules| policy::allow(rules, subject))
    }
}

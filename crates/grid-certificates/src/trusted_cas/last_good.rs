//! The last usable contents of the files in a CA directory.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::directory::FileStamp;
use crate::certificate::Certificate;
use crate::policy::PolicyRule;
use crate::revocation::RevocationList;

/// File contents kept for the next reload. A file that is unusable then may be only half written, so its previous
/// contents stay in effect until it is complete or removed.
#[derive(Debug, Default)]
pub(crate) struct LastGoodFiles {
    /// Revocation lists by the stamp of their file. An unchanged file is not read again.
    pub(crate) crls: BTreeMap<FileStamp, Arc<RevocationList>>,
    /// The stamp of each file in `lists`, by file name.
    pub(super) crl_stamps: BTreeMap<String, FileStamp>,
    /// Certificates by file name.
    pub(super) certificates: BTreeMap<String, Vec<Certificate>>,
    /// Policy rules by file name.
    pub(super) rules: BTreeMap<String, Vec<PolicyRule>>,
}

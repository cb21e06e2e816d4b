//! The reasons why a VO issues no attribute certificates, now or soon.

use raft_store_core::{AbortError, DAY_MS, Read, StoredRecord};

use super::record::{SignerSlot, Vos};
use super::signer::get_signer;
use crate::access::ReadAccess;

/// How long before a certificate expires it is reported, in milliseconds.
const EXPIRY_WARNING_MS: u64 = 30 * DAY_MS;

/// A problem of a VO that needs attention.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VoProblem {
    /// The realm has no top-level group with the VO's name.
    GroupMissing,
    /// The VO's group has this name, which differs from the VO's in case.
    GroupMisnamed(String),
    /// No certificate has been imported.
    CertificateMissing,
    /// The signer's certificate has expired.
    CertificateExpired,
    /// The signer's certificate expires after this many whole days.
    CertificateExpiring(u64),
}

/// Lists the problems of a VO.
///
/// # Errors
/// When storage fails.
pub fn list_problems<R: Read>(
    read: &R,
    access: ReadAccess<'_, R>,
    vo: &StoredRecord<Vos>,
) -> Result<Vec<VoProblem>, AbortError> {
    let name = vo.key.1.as_str();
    let group_problem = match access.group_by_full_name(name)? {
        None => Some(VoProblem::GroupMissing),
        Some(group) => (group.row.name != name).then_some(VoProblem::GroupMisnamed(group.row.name)),
    };
    let signer = get_signer(read, vo, SignerSlot::Current)?;
    let certificate = signer.map(|signer| signer.row.certificate_info()).transpose()?.flatten();
    let certificate_problem = match certificate.map(|info| info.not_after_ms.saturating_sub(read.now().0)) {
        None => Some(VoProblem::CertificateMissing),
        Some(0) => Some(VoProblem::CertificateExpired),
        Some(left_ms) => (left_ms < EXPIRY_WARNING_MS).then_some(VoProblem::CertificateExpiring(left_ms / DAY_MS)),
    };
    Ok(group_problem.into_iter().chain(certificate_problem).collect())
}

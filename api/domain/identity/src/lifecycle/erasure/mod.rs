//! Right to erasure: deletes everything that a realm holds about a user, and keeps their user name from being reused.
//!
//! [`erase`] makes the user absent immediately, as a deletion does. A job then uses an [`ErasureScan`] to remove each
//! trace: records, queued messages, mentions in the audit log, and the keys of the user's sets. The audit log still
//! shows what others did to the user, and the user to others, under a pseudonym that leads nowhere.
//!
//! Only an [`ErasedUser`] remains: a summary of what was removed, and hashes under a secret of the realm by which the
//! user can be recognised. As a result, no import brings them back, and a restore from an older backup erases them
//! again ([`list_erased_since`]). An administrator can let them return with [`readmit()`].

mod after_restore;
mod apply;
mod audit_scan;
mod fingerprint;
mod identifiers;
mod in_progress;
mod lookup;
mod manager_attribute;
mod mention_index;
mod notice;
mod readmit;
mod recognise;
mod record;
mod redact;
mod restored_emails;
mod scan;
mod sets;
mod start;
mod table_scanner;

#[cfg(test)]
mod after_restore_test;
#[cfg(test)]
mod archive_test;
#[cfg(test)]
mod recognise_test;
#[cfg(test)]
mod scan_test;
#[cfg(test)]
mod tests;

pub use after_restore::{ReappliedErasure, erase_again, list_erased_since};
pub use apply::{StepOutcome, apply_part_rewrite, apply_step};
pub(crate) use in_progress::{gains_address_being_erased, users_being_erased};
pub use in_progress::{list_in_progress, list_in_progress_in_realm};
pub use lookup::{get, list};
pub use notice::{ErasureNotices, load_original_id};
pub use readmit::{ReadmitError, readmit};
pub(crate) use recognise::{ErasureStatus, erasure_status, is_erased, is_identity_of_erased, is_name_of_erased};
pub use record::{
    ErasedByFingerprint, ErasedOfRealm, ErasedUser, ErasedUsers, ErasedWithFingerprint, ErasuresInProgress,
    RemovalCount, UserTraces,
};
pub use scan::{ErasureScan, ErasureStep, ScanOutcome};
pub use start::erase;
pub(crate) use table_scanner::TraceScanner;

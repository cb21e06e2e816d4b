//! Tokens, sessions, users and clients after a restore.
//!
//! A restore rebuilds the state as it was at a point in time, and starts a new incarnation of the cluster with it. Two
//! states are then available: the one at the *restore point*, which the cluster continues from, and the *last* known
//! state of the old incarnation.
//!
//! # Tokens
//!
//! A token carries the revision of the state from which it was issued. Tokens issued up to the restore point stay
//! valid, and later ones are revoked ([`begin_incarnation`]). Because a revision is not a time, these gaps remain:
//!
//! - A token that was issued after the restore point from a state no newer than the point stays valid. That happens
//!   while nothing was written, or on a node that lagged behind or had lost the quorum, for at most the realm's grace
//!   period.
//! - If the restore point was specified as a time, tokens issued within that last second may fall on either side of it:
//!   the revision decides, not `iat`.
//! - ID tokens, and the values that a browser carries during a sign-in, have no revision. They grant no access, and
//!   expire on their own. Tokens of another issuer, if they are ever accepted, would have to be checked by comparing
//!   `iat` with [`PastIncarnation::point_ms`].
//! - Services that verify tokens offline do not learn of these revocations.
//!
//! # Revoked access
//!
//! [`revocations_since`] reads the audit events after the restore point, [`summarise_revocations`] lists the
//! revocations that are still in effect, and [`Revocations::without_author`] excludes the changes of one author. A
//! [`RestorePlan`] adds what each table declares in [`tables`](mod@crate::tables): the restrictions that are reverted,
//! the deadlines that are put on hold, and the records that come from the last state. All of this happens before
//! anything is written; [`RestorePlan::steps`] are the transactions of the new incarnation.
//!
//! The state at the restore point must be viewed at the time of that point, and the last state at its own time.
//! Otherwise records that have expired since would not be visible.

mod audit_chains;
mod begin;
mod collect_revocations;
mod deleted_realms;
mod diff;
mod distrusted_credentials;
mod end_time_record;
mod end_time_search;
mod end_times;
mod extract_warnings;
pub(crate) mod hold_deadlines;
mod incarnation_tag;
mod inherited_end_times;
mod inventory;
pub(crate) mod keep_latest;
mod lost_access;
mod paged_scan;
mod plan;
mod pre_restore;
mod reapply;
mod refresh_tokens;
pub(crate) mod restriction;
mod retention;
mod revocation;
mod revocation_kind;
mod role_end_times;
mod scrub;
mod scrub_filter;
pub(crate) mod scrub_records;
mod scrub_secrets;
mod signing_check;
mod signing_keys;
pub mod single_realm;
mod summary;
pub(crate) mod table_lifecycle;
mod user_tokens;

#[cfg(test)]
mod credentials_test;
#[cfg(test)]
mod deleted_realms_test;
#[cfg(test)]
mod end_times_test;
#[cfg(test)]
mod incarnation_test;
#[cfg(test)]
mod inventory_test;
#[cfg(test)]
mod plan_test;
#[cfg(test)]
mod realm_issuer_test;
#[cfg(test)]
mod reapply_test;
#[cfg(test)]
mod scrub_test;
#[cfg(test)]
mod shortened_access_test;
#[cfg(test)]
mod suspensions_test;
#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod workload_issuers_test;

pub use audit_chains::revocations_since;
pub use begin::{RestoreInfo, begin_incarnation};
pub use collect_revocations::{RawAuditEvent, RevocationCollector, collect_revocations};
pub use deleted_realms::DeletedRealm;
pub use end_time_record::{HeldDatesOfUser, HeldEndTime, HeldEndTimes};
pub(crate) use end_time_record::{delete_held_date, purge as purge_held};
pub use end_time_search::{EndTimeScanner, FutureEndTime, hold_end_times};
pub use end_times::{
    HeldEndTimeError, HeldEndTimeStatus, apply_held_end_time, count_held_end_times, drop_held_end_time,
};
pub use extract_warnings::{ExtractOmissions, LaterRestriction, extract_omissions, later_restrictions};
pub use incarnation_tag::{IncarnationTag, IncarnationTags, tag_incarnation};
pub(crate) use inherited_end_times::{InheritedEnd, copy_held_date, keep_held_dates, pending_held_date};
pub use inventory::{Inventory, build_inventory};
pub use plan::{HeldDeadlines, RestorePlan};
pub(crate) use pre_restore::{INCARNATION_SHIFT, lost_revision_range};
pub use pre_restore::{PastIncarnation, PastIncarnations, incarnation_of};
pub use reapply::reapply_revocation;
pub use refresh_tokens::{UsedFamilyScanner, copy_refresh_families};
pub use restriction::{
    ExtractScope, NamedRestriction, Restriction, RevertedKey, RevertedRestriction, RevertedRestrictions,
    acknowledge_reverted, count_reverted, list_reverted,
};
pub use retention::keep_longer_retention;
pub use revocation::{AuthorLookupError, Revocation, RevocationTarget, Revocations};
pub use revocation_kind::{RevocationKind, event_names, restricting_events};
pub use role_end_times::{HeldRoleEnd, HeldRoleEnds, HeldRoleKey, apply_held_role_end, drop_held_role_end};
pub use scrub::{ScrubCounts, ScrubSummary, scrub_steps, summarise_scrub};
pub use scrub_filter::ScrubFilter;
pub use scrub_records::SCRUBBED_USER_NAME_PREFIX;
pub use scrub_secrets::{
    GeneratedRealmSecrets, audit_scrub, generate_realm_secrets, list_password_batches, set_shared_password,
    store_realm_secrets,
};
pub use signing_check::check_signing;
pub use signing_keys::copy_signing_keys;
pub use summary::{RevocationSummary, RevocationSummaryLine, summarise_revocations};
pub use table_lifecycle::RestoreStep;

pub(crate) use end_times::{held_end_time_status, list_held_end_times};
pub(crate) use incarnation_tag::{current_tag, is_from_other_cluster};
pub(crate) use pre_restore::{is_pre_restore, is_revision_retained, is_session_retained, restored_at};
pub(crate) use role_end_times::{held_role_end_status, list_held_role_ends};

//! Tokens, sessions, users and clients after a restore.
//!
//! A restore rebuilds the state as it was at a point in time, and starts a new incarnation of the cluster with it. Two
//! states are then available: the one at the *restore point*, which the cluster continues from, and the *last* known
//! state of the old incarnation.
//!
//! # Tokens
//!
//! A token carries the revision of the state from which it was issued. Tokens issued up to the restore point stay
//! valid, and later ones are revoked ([`begin_life`]). Because a revision is not a time, these gaps remain:
//!
//! - A token that was issued after the restore point from a state no newer than the point stays valid. That happens
//!   while nothing was written, or on a node that lagged behind or had lost the quorum, for at most the realm's grace
//!   period.
//! - If the restore point was specified as a time, tokens issued within that last second may fall on either side of it:
//!   the revision decides, not `iat`.
//! - ID tokens, and the values that a browser carries during a sign-in, have no revision. They grant no access, and
//!   expire on their own. Tokens of another issuer, if they are ever accepted, would have to be checked by comparing
//!   `iat` with [`PastLife::point_ms`].
//! - Programs that verify tokens offline know nothing about any of this.
//!
//! # Revoked access
//!
//! [`withdrawals_since`] reads the audit events after the restore point, [`summary`] lists the revocations that are
//! still in effect, and [`Withdrawals::without_author`] excludes the changes of one author. A [`RestorePlan`] adds what
//! each table declares in [`tables`](mod@crate::tables): the restrictions that are reverted, the deadlines that are put
//! on hold, and the records that come from the last state. All of this happens before anything is written;
//! [`RestorePlan::steps`] are the transactions of the new incarnation.
//!
//! The state at the restore point must be viewed at the time of that point, and the last state at its own time.
//! Otherwise records that have expired since would not be visible.

mod begin;
mod chains;
mod collect;
mod compare;
mod diff;
mod distrust;
mod end_date_search;
mod end_dates;
mod extract;
mod held_end_date;
pub(crate) mod hold;
mod incarnation_tag;
mod inherited_ends;
mod inventory;
mod kind;
pub(crate) mod latest;
pub(crate) mod lifecycle;
mod past_life;
mod plan;
mod refresh_tokens;
mod repeat;
pub(crate) mod restriction;
mod retention;
pub(crate) mod rewrite;
mod role_ends;
mod scrub;
mod scrub_renew;
mod scrub_stays;
mod signing_keys;
mod signs;
mod summary;
mod user_tokens;
mod walk;
mod withdrawal;

#[cfg(test)]
pub(crate) use kind::events;

#[cfg(test)]
mod credentials_test;
#[cfg(test)]
mod end_dates_test;
#[cfg(test)]
mod ends_test;
#[cfg(test)]
mod inventory_test;
#[cfg(test)]
mod life_test;
#[cfg(test)]
mod plan_test;
#[cfg(test)]
mod repeat_test;
#[cfg(test)]
mod scrub_test;
#[cfg(test)]
mod suspensions_test;
#[cfg(test)]
pub(crate) mod testing;

pub use begin::{Restored, begin_life};
pub use chains::withdrawals_since;
pub use collect::{Collector, ShippedEvent, withdrawals};
pub use end_date_search::{EndDate, EndDates, hold_end_dates};
pub use end_dates::{HeldError, HeldStatus, apply_held, count_held, drop_held};
pub use extract::{ExtractOmissions, LaterRestriction, extract_omissions, later_restrictions};
pub use held_end_date::{HeldDatesOfUser, HeldEndDate, HeldEndDates};
pub(crate) use held_end_date::{delete_held_date, purge as purge_held};
pub use incarnation_tag::{IncarnationTag, IncarnationTags, tag_incarnation};
pub(crate) use inherited_ends::{InheritedEnd, copy_held_date, keep_held_dates, pending_held_date};
pub use inventory::{Inventory, inventory};
pub use kind::{Kind, restricting_events};
pub use lifecycle::RestoreStep;
pub(crate) use past_life::lost;
pub use past_life::{PastLife, PastLives, life_of};
pub use plan::{HeldDeadlines, RestorePlan};
pub use refresh_tokens::{UsedFamilies, take_refresh_families};
pub use repeat::repeat;
pub use restriction::{
    ExtractScope, NamedRestriction, Restriction, RevertedKey, RevertedRestriction, RevertedRestrictions,
    acknowledge_reverted, count_reverted, list_reverted,
};
pub use retention::keep_audit_events;
pub use rewrite::LOGIN;
pub use role_ends::{HeldRoleEnd, HeldRoleEnds, HeldRoleKey, apply_held_role_end, drop_held_role_end};
pub use scrub::{ScrubSummary, Scrubbed, scrub_steps, scrub_summary};
pub use scrub_renew::{FreshSecrets, fresh_secrets, give_password, note_scrub, password_steps, renew};
pub use scrub_stays::Stays;
pub use signing_keys::take_signing_keys;
pub use signs::signing_faults;
pub use summary::{Line, Summary, summary};
pub use withdrawal::{AuthorError, Object, Withdrawal, Withdrawals};

pub(crate) use end_dates::{held_end_date_status, held_end_dates};
pub(crate) use incarnation_tag::{current_tag, is_of_other_cluster};
pub(crate) use past_life::{began, counts, is_of_past_life, session_counts};
pub(crate) use role_ends::{held_role_end_status, held_role_ends};

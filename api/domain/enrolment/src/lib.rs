//! How users join, remain in and leave an organisation: registration, the acceptable use policy (AUP), group membership
//! requests, the stages of account expiry, and the related emails.
//!
//! This crate contains pure functions over a transaction or a view, like [`woad_identity`], on which it builds. That
//! crate defines the records (such as `woad_identity::lifecycle::registration`) and the state that tokens depend on; this crate
//! implements the workflows that produce them. Emails are written to the [outbox](woad_identity::events::outbox) in the
//! transaction that causes them.

pub mod account_expiry;
pub mod approver_digest;
pub mod aup;
pub mod certificate_request;
mod dates;
pub mod deletion_request;
pub mod email;
pub mod email_change;
pub mod forgotten_password;
pub mod group_request;
pub mod invitation;
pub mod membership_expiry;
mod message_id;
pub mod mfa_setup_email;
pub mod notice;
pub mod password_link;
mod pending_counts;
mod recipients;
pub mod registration;
mod registration_groups;

pub use pending_counts::PendingCounts;
pub use registration_groups::{OfferedGroup, list_offered_groups};

pub use recipients::{MAX_APPROVERS_PER_GROUP, administrator_recipients};

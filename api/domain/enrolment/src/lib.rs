//! How users join, remain in and leave an organisation: registration, the acceptable use policy (AUP), group membership
//! requests, the stages of account expiry, and the related emails.
//!
//! This crate contains pure functions over a transaction or a view, like [`woad_identity`], on which it builds. That
//! crate defines the records (`woad_identity::joining`) and the state that tokens depend on; this crate implements the
//! workflows that produce them. Emails are written to the [outbox](woad_identity::outbox) in the transaction that
//! causes them.

mod day;
pub mod digest;
pub mod ending_membership;
pub mod first_factor;
pub mod forgotten_password;
pub mod group_request;
pub mod invitation;
pub mod letter;
pub mod lifecycle;
pub mod new_address;
pub mod notice;
mod offered;
pub mod password_link;
mod receivers;
pub mod registration;
pub mod rules;
mod several;
mod waiting;

pub use offered::{OfferedGroup, offered_groups};
pub use waiting::Waiting;

pub use receivers::receivers;

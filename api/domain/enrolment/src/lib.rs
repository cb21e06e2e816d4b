//! How people join an organisation, stay in it, and leave: registration, rules of use, requests to join groups, the stages of a
//! membership's end, and the mails about all that.
//!
//! Pure functions over a transaction or a view, as in [`woad_identity`], on which this crate builds: it has the records
//! (`woad_identity::joining`) and what tokens rest on, this crate has the flows that lead there. What is sent goes by the
//! [outbox](woad_identity::outbox), in the transaction of what causes it.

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

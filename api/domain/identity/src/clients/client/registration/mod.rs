//! Clients that programs and people register themselves (RFC 7591, RFC 7592, INDIGO IAM's client registration).
//!
//! The realm says who may register ([`Registrants`](crate::realm::Registrants)). What is registered by a person who is
//! signed in belongs to that person. Whoever holds a client's registration access token can manage it, too.
//!
//! | registered by | never used | used |
//! |---|---|---|
//! | nobody who is signed in | goes after [`UNUSED_MS`] | goes after [`IDLE_MS`] without use, and not before its last refresh token has ended |
//! | a person | goes after [`IDLE_MS`] | stays until its owner deletes it |

mod assign;
mod claim;
mod federated;
mod life;
mod locked_values;
mod manage;
mod metadata;
mod owner;
mod provenance;
mod rate;
mod record;
mod register;
mod renew;
mod scopes;
mod sector;

#[cfg(test)]
mod life_test;
#[cfg(test)]
mod owner_test;
#[cfg(test)]
mod power_test;
#[cfg(test)]
mod tests;

pub use assign::{OwnerError, add_owner, remove_owner, set_token};
pub use federated::{Member, is_chain_due, register_member};
pub use life::{due, expire, note_use, use_is_due};
pub use manage::{Managed, is_token, look, redeem, remove, replace};
pub use metadata::Metadata;
pub use owner::{MAX_CLIENTS_OF_PERSON, MAX_OWNERS};
pub use rate::REGISTRATIONS_PER_HOUR;
pub use record::{ClientOwner, ClientOwners, Registration, RegistrationRate, RegistrationRates, Registrations};
pub use register::{Fresh, Registered, RegistrationError, register};
pub use renew::renew_secret;

pub(crate) use claim::claim;
pub(crate) use owner::{accountable_owners, clients_of, owners, purge, release};
pub(crate) use record::{ClientsOfOwner, registration};
pub(crate) use scopes::offerable;

pub(super) use life::forget;
pub(super) use provenance::record_administrator_update;

/// A day.
const DAY_MS: u64 = 24 * 3600 * 1000;
/// How long a client is kept that registered itself and was never used: programs that register at every start leave one
/// each time.
pub const UNUSED_MS: u64 = DAY_MS;
/// How long a client is kept without being used: a month, so that a program that runs once a month finds it again.
pub const IDLE_MS: u64 = 31 * DAY_MS;

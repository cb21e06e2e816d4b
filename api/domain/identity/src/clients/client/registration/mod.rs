//! Dynamic client registration (RFC 7591, RFC 7592, INDIGO IAM's client registration).
//!
//! The realm decides who may register ([`Registrants`](crate::realm::Registrants)). A client that a signed-in user
//! registers belongs to that user. The holder of a client's registration access token can also manage it.
//!
//! | registered by | never used | used |
//! |---|---|---|
//! | an anonymous caller | deleted after [`UNUSED_MS`] | deleted after [`IDLE_MS`] without use, but not before its last refresh token expires |
//! | a user | deleted after [`IDLE_MS`] | kept until its owner deletes it |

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

const DAY_MS: u64 = 24 * 3600 * 1000;
/// Lifetime of an anonymously registered client that is never used. Programs that register at every start leave one
/// behind each time.
pub const UNUSED_MS: u64 = DAY_MS;
/// Lifetime of an idle client: a month, so that a program that runs once a month keeps its client.
pub const IDLE_MS: u64 = 31 * DAY_MS;

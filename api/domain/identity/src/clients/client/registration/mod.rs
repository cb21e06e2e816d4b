//! Dynamic client registration (RFC 7591, RFC 7592, INDIGO IAM's client registration).
//!
//! The realm decides who may register ([`ClientRegistrationPolicy`](crate::realms::realm::ClientRegistrationPolicy)). A client
//! that a signed-in user registers belongs to that user. The holder of a client's registration access token can also
//! manage it.
//!
//! | registered by | never used | used |
//! |---|---|---|
//! | an anonymous caller | deleted after [`UNUSED_LIFETIME_MS`] | deleted after [`IDLE_LIFETIME_MS`] without use, but not before its last refresh token expires |
//! | a user | deleted after [`IDLE_LIFETIME_MS`] | kept until its owner deletes it |

use raft_store_core::DAY_MS;

mod assign_owner;
mod claim;
pub mod document;
mod expiry;
mod expiry_index;
mod federated;
mod form_client_id;
mod locked_values;
mod manage;
mod metadata;
mod owner;
mod provenance;
mod rate_limit;
mod record;
mod register;
mod renew_secret;
mod scopes;
mod sector;
mod set_token;
mod unusable_document;

#[cfg(test)]
mod expiry_test;
#[cfg(test)]
mod owner_test;
#[cfg(test)]
mod privileged_test;
#[cfg(test)]
mod tests;

pub use assign_owner::{OwnerError, add_owner, remove_owner};
pub use claim::redeem;
pub use expiry::{expire, has_administrator_decision, record_use, should_record_use};
pub use expiry_index::{RegistrationsByRealmExpiry, list_expired};
pub use federated::{
    ChainStatus, FederationMember, ResolutionCause, build_member_defaults, load_chain_status, register_member,
};
pub use form_client_id::{FormClientId, derive_form_client_id};
pub use manage::{ManagementRequest, is_registration_token, load_authorized, remove, replace};
pub use metadata::ClientMetadata;
pub use owner::{MAX_CLIENTS_PER_USER, MAX_OWNERS};
pub use rate_limit::REGISTRATIONS_PER_HOUR;
pub use record::{ClientOwner, ClientOwners, ClientRegistration, RegistrationRate, RegistrationRates, Registrations};
pub use register::{NewCredentials, RegisteredClient, RegistrationError, register};
pub use renew_secret::renew_secret;
pub use set_token::set_token;
pub use unusable_document::{UnusableDocumentError, find_document_error};

pub(crate) use claim::claim;
pub(crate) use owner::{list_accountable_owners, list_owned_clients, list_owners, purge_ownerships, release_ownership};
pub(crate) use record::{ClientsOfOwner, load_registration};
pub(crate) use scopes::is_offerable;

pub(super) use expiry::delete_registration;
pub(super) use provenance::record_administrator_update;

/// Lifetime of an anonymously registered client that is never used. Programs that register at every start leave one
/// behind each time.
pub const UNUSED_LIFETIME_MS: u64 = DAY_MS;
/// Lifetime of an idle client: a month, so that a program that runs once a month keeps its client.
pub const IDLE_LIFETIME_MS: u64 = 31 * DAY_MS;

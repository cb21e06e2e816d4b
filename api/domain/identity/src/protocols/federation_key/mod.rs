//! The keys by which a realm is known to federations and SAML applications, and their rollover.
//!
//! These keys are not rotated with the token signing keys, because other parties register them by hand or fetch them
//! rarely. An entity has one active key and, during a rollover, one standby key. A rollover has three steps, between
//! which the other parties must fetch the metadata: [`add_key`], [`promote_key`] and [`retire_key`].

mod entity;
mod key_ring;
mod record;
mod rollover;
mod view;

pub use entity::FederationEntity;
pub use key_ring::KeyRing;
pub use record::SamlSpKeys;
pub use rollover::{KeyRolloverError, add_key, authorize_new_key, promote_key, retire_key, store_first_key};
pub use view::{FederationKeyView, KeyState, find_active_key, list_keys};

pub(crate) use record::{FederationKeys, SamlKeys};

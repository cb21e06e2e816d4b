//! The model: the access rules of the manual, restated over plain data.
//!
//! [`Facts`] are read from the store's records. Everything that follows from them is computed here, without
//! `woad_identity::access` or the product's code for effective groups, roles, scopes and policies.

mod authority;
mod decisions;
mod facts;
mod load;
mod load_rules;
mod roles;
mod rule;

pub(crate) use authority::Authority;
pub(crate) use decisions::{Access, Decisions, PERMISSIONS, SCOPES, Subject};
pub(crate) use facts::{ClientFacts, Facts, Period, UserFacts};
pub(crate) use rule::{Condition, Object, Rule};

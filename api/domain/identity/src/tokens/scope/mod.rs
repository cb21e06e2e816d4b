//! Scopes: their syntax, the scopes that a client holds, and those that it is granted.
//!
//! Scopes remain an ordered list throughout, because relying parties give the order a meaning (WLCG groups).

mod claim;
mod destinations;
mod list;
mod matcher;
mod path;
mod request;
pub mod system;

pub use claim::{SINGLE_CLAIMS, parse_single_claim};
pub use destinations::ClaimDestinations;
pub use list::{InvalidScopeError, MAX_SCOPE_LEN, MAX_SCOPES, Scope, ScopeList};
pub(crate) use matcher::capability_set_group;
pub use matcher::{HeldScopes, canonicalise};
pub use request::{CheckedScope, ScopeRequestError, check_requested};

pub(crate) use claim::{governing_scope, scope_for_claim};
pub(crate) use path::ScopePath;
pub(crate) use request::GrantedScopes;

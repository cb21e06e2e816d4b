//! Scopes: their syntax, the scopes that a client holds, and those that it is granted.
//!
//! Scopes remain an ordered list throughout, because relying parties give the order a meaning (WLCG groups).

mod claim;
mod destinations;
mod grant;
mod list;
mod matcher;
mod path;
pub mod system;

pub use claim::{SINGLE_CLAIMS, single_claim};
pub use destinations::ClaimDestinations;
pub use grant::{Offered, ScopeRefused, offer};
pub use list::{MAX_SCOPE_LEN, MAX_SCOPES, Scope, ScopeFault, ScopeList};
pub(crate) use matcher::capability_set;
pub use matcher::{Held, canonical};

pub(crate) use claim::{decided_by, telling};
pub(crate) use grant::Granted;
pub(crate) use path::ScopePath;

//! Scopes: what they are, which a client holds, which it gets.
//!
//! Scopes stay an ordered list from end to end: relying parties read a meaning from the order (WLCG groups).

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

//! Determines the desired state of users and groups at a SCIM target. The target receives their current state, whatever
//! the event was.
//!
//! The users, groups and memberships that a target has, or may have, are recorded before they are sent. A user who
//! leaves the selection is therefore deactivated there, even if the response to their creation was lost.

mod groups;
mod reconcile;
mod users;

pub use groups::{GroupTask, MembershipTask, RemoteGroups};
pub use reconcile::ReconcileCursor;
pub use users::{DesiredScimUser, ProvisioningOutcome, ProvisioningTask};

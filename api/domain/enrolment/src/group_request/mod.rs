//! Group membership requests: a member asks to join a group, and a user with the permission to add them decides.
//!
//! Joining a group also joins all its ancestors. The approvers are therefore those who may add members to the topmost
//! group that the user is not in yet: its managers, the managers of its ancestors, and callers who provision users.

mod approvers;
mod create;
mod decide;
mod join_path;
mod leave;
mod list;
mod remind;
mod withdraw;

#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;

pub use approvers::list_approvers;
pub(crate) use approvers::{find_approving_group, list_responsible_users};
pub use create::{CreateGroupRequestError, MAX_NOTES, MAX_PENDING, create_request, import_request};
pub use decide::{DecideGroupRequestError, GroupRequestDecision, decide};
pub use leave::{LeaveGroupError, leave};
pub(crate) use list::list_oldest_pending;
pub use list::{
    GroupRequestFilter, MAX_LISTED, ResolvedGroupRequest, TooManyGroupRequestsError, find_request, list, list_own,
    list_pending, resolve,
};
pub use remind::{REMINDER_AGE, ReminderScan, send_reminders};
pub use withdraw::withdraw;

use raft_store_core::{AbortError, Read, Table as _};
use woad_identity::lifecycle::group_request::GroupRequests;
use woad_identity::users::user::User;
use woad_identity::{ClassifiedError, ErrorClass, fail};

use crate::email;

/// The request does not exist, or no longer exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such group membership request")]
pub struct GroupRequestNotFoundError;

impl ClassifiedError for GroupRequestNotFoundError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::NotFound, "no-such-request")
    }
}

/// Unwraps a record that this transaction has just written.
fn expect_written<T>(record: Option<T>) -> Result<T, AbortError> {
    record.ok_or_else(|| AbortError::corrupt("group membership request"))
}

/// Returns a member's full name, or their user name if they have none.
#[must_use]
pub fn display_name(user: &User) -> String {
    Some(email::full_name(user)).filter(|name| !name.is_empty()).unwrap_or_else(|| user.user_name.clone())
}

/// Returns whether every node supports group membership requests.
fn is_supported(read: &dyn Read) -> bool {
    read.level() >= GroupRequests::SINCE
}

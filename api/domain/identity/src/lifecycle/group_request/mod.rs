//! Members' requests to join groups, and the progress of notices about expiring memberships.
//!
//! The decisions on them, and their emails, are in `woad-enrolment`.

mod expiry_notice;
mod lookup;
mod record;

pub use expiry_notice::{ExpiryNotice, ExpiryNotices, load_expiry_notice};
pub(crate) use lookup::purge;
pub use lookup::{get, list_for_user, list_page, list_pending};
pub use record::{
    GroupRequest, GroupRequestState, GroupRequests, GroupRequestsByUser, GroupRequestsOfUser, PendingByAge,
};

//! Members' requests to join groups.
//!
//! The decisions on them, and their emails, are in `woad-enrolment`.

mod lookup;
mod record;

pub(crate) use lookup::purge;
pub use lookup::{get, list_for_user, list_page, list_pending, list_pending_page};
pub use record::{
    GroupRequest, GroupRequestState, GroupRequests, GroupRequestsByUser, GroupRequestsOfUser, PendingByAge,
};

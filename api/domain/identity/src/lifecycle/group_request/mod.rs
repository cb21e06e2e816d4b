//! Members' requests to join groups, and the progress of notices about expiring memberships.
//!
//! The decisions on them, and their emails, are in `woad-enrolment`.

mod lookup;
mod notice;
mod record;

pub(crate) use lookup::purge;
pub use lookup::{get, of_person, page, pending};
pub use notice::{EndNotice, EndNotices, end_notice};
pub use record::{
    GroupRequest, GroupRequestState, GroupRequests, GroupRequestsByPerson, GroupRequestsOfPerson, PendingByAge,
};

//! Members' requests to join groups, and whom the members of a group were told that their membership ends.
//!
//! Who decides on them, and what is mailed about them, is in `woad-enrolment`.

mod lookup;
mod notice;
mod record;

pub(crate) use lookup::purge;
pub use lookup::{get, of_person, page, pending};
pub use notice::{EndNotice, EndNotices, end_notice};
pub use record::{
    GroupRequest, GroupRequestState, GroupRequests, GroupRequestsByPerson, GroupRequestsOfPerson, PendingByAge,
};

//! Applications for an account: registration requests, as INDIGO IAM calls them.
//!
//! An application is no account: it blocks neither its user name nor its address, and nobody can sign in with it. The account is
//! made when somebody approves it. The flow is in `woad-enrolment`.

mod lookup;
mod record;

pub(crate) use lookup::purge;
pub use lookup::{by_link, get, list, of_account, with_address};
pub use record::{
    GivenValue, RegistrationRequest, RegistrationRequests, RequestByLink, RequestStatus, RequestsByAccount,
    RequestsByAddress, RequestsByStatus, RequestsOfAccount, RequestsWithAddress,
};

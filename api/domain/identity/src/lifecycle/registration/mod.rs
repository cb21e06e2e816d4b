//! Registration requests: requests for an account, as INDIGO IAM calls them.
//!
//! A registration request is not an account: it reserves neither its user name nor its email address, and cannot be
//! used to sign in. The account is created when the request is approved. The workflow is in `woad-enrolment`.

mod lookup;
mod record;

pub(crate) use lookup::purge;
pub use lookup::{find_by_link, get, list, list_by_account, list_by_email, list_page};
pub use record::{
    ProfileFieldValue, RegistrationRequest, RegistrationRequests, RequestByLink, RequestStatus, RequestsByAccount,
    RequestsByEmail, RequestsByStatus, RequestsOfAccount, RequestsWithEmail,
};

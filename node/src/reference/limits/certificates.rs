//! Limits on certificate link requests and stored proxies.

use woad_enrolment::certificate_request::MAX_PER_USER;
use woad_identity::users::user::stored_proxy::MAX_PROXY_BYTES;

use super::LimitRow;
use super::units::format_bytes;

pub(super) fn list_limits() -> Vec<LimitRow> {
    vec![
        ("Pending link requests of a user", MAX_PER_USER.to_string(), "an administrator must review each"),
        ("Size of a stored proxy file", format_bytes(MAX_PROXY_BYTES), "a user's proxies share one record"),
    ]
}

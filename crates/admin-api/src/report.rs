//! Reports about a realm, such as who has which access.

use crate::endpoint::endpoints;

endpoints! {
    /// Generate a report, or its next page.
    REPORT: Get "/v1/realms/{realm}/reports/{report}" {"user" "group" "application" "role" "scope" "at_ms" "days" "review" "receiver" "after"};
}

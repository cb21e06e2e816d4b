//! Erasure of a realm's users. Nothing that identifies an erased user is kept, and no other user can take their user
//! name.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// The erased user to readmit.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Readmit")]
pub struct ReadmitUserRequest {
    /// The user's former user name, or one of their email addresses.
    pub login: String,
}

endpoints! {
    /// List a realm's erasures in pages, ordered by ID. They show what was removed, but never whose data it was.
    LIST: Get "/v1/realms/{realm}/erasures" {"count" "after"};
    /// Show the progress of an erasure, and what was removed.
    SHOW: Get "/v1/realms/{realm}/erasures/{erasure}";
    /// Allow an erased user to use their former user name again.
    READMIT: Post "/v1/realms/{realm}/readmissions" [Required ReadmitUserRequest];
}

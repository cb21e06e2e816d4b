//! Users' requests to delete their own account.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// The rejection of a deletion request.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RejectDeletionRequest {
    /// The reason, which is shown to the user.
    pub reason: String,
}

endpoints! {
    /// List the oldest pending requests of users to delete their account.
    LIST: Get "/v1/realms/{realm}/deletion-requests" {"stale"};
    /// Approve a user's deletion request, which deletes the user.
    APPROVE: Post "/v1/realms/{realm}/deletion-requests/{user}/approve";
    /// Reject a user's deletion request.
    REJECT: Post "/v1/realms/{realm}/deletion-requests/{user}/reject" [Required RejectDeletionRequest];
}

//! Expiry of accounts and clients, by end time or through inactivity.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// The user or client to exempt. Specify exactly one.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Spare")]
pub struct ExemptRequest {
    /// A user, by ID or user name. The user stays exempt as long as they have the label `lifecycle.ignore`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// A client, by ID. Its inactivity period restarts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
}

endpoints! {
    /// List the accounts and clients whose expiry has been announced, with the stage each has reached.
    LIST: Get "/v1/realms/{realm}/lifecycle" {"after" "count" "stale"};
    /// Approve the suspensions and removals that await approval on one page of the lifecycle list.
    APPROVE: Post "/v1/realms/{realm}/lifecycle/go-on" {"after" "count"};
    /// Exempt a user from expiry, or restart a client's inactivity period. Lifts a suspension for either reason.
    EXEMPT: Post "/v1/realms/{realm}/lifecycle/spare" [Required ExemptRequest];
}

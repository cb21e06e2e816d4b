//! Accounts and clients that end: by their end date, or because nobody uses them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// Who is to be exempt: one of the two.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Spare {
    /// A person, by id or user name. They stay exempt as long as they have the label `lifecycle.ignore`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// A client, by id. Its days without use begin anew.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
}

endpoints! {
    /// List whose end was announced, and how far it has come.
    LIST: Get "/v1/realms/{realm}/lifecycle" {"after" "count" "stale"};
    /// Agree to those suspensions and removals of a page of that list that wait for it.
    GO_ON: Post "/v1/realms/{realm}/lifecycle/go-on" {"after" "count"};
    /// Exempt somebody. Whoever was suspended is let in again.
    SPARE: Post "/v1/realms/{realm}/lifecycle/spare" [Required Spare];
}

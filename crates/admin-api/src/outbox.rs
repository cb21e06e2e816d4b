//! Messages that Woad sends: mails and webhooks.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;
use crate::secret::Secret;

/// A message by which an operator tries whether messages arrive.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TestMessage {
    /// `mail` or `webhook`.
    pub kind: String,
    /// A mail address, or the https address of a webhook.
    pub to: String,
    /// The secret that a webhook is signed with, as its receiver knows it: `whsec_` and base64. Without it, it is not signed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret: Option<Secret>,
}

endpoints! {
    /// Write a message that tests whether messages arrive.
    TEST: Post "/v1/cluster/messages" [Required TestMessage];
    /// List the newest messages of a kind, without what they say.
    LIST: Get "/v1/cluster/messages" {"kind" "state" "count" "stale"};
    /// Show a message with what it says, as long as that is kept: until it is delivered.
    SHOW: Get "/v1/cluster/messages/{message}" {"stale"};
    /// Send a message now that waits, failed or is in doubt. In the last case its receiver may get it twice.
    RETRY: Post "/v1/cluster/messages/{message}/retry";
    /// Drop a message that waits, failed or is in doubt.
    DROP: Delete "/v1/cluster/messages/{message}";
}

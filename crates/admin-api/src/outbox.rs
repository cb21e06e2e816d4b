//! The outbox: emails and webhooks that Woad sends.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;
use crate::secret::Secret;

/// A message with which an operator tests delivery.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "TestMessage")]
pub struct SendTestMessageRequest {
    /// `mail` or `webhook`.
    pub kind: String,
    /// An email address, or the HTTPS URL of a webhook.
    pub to: String,
    /// The webhook signing secret, as the receiving endpoint knows it: `whsec_` followed by base64. Without it, the
    /// webhook is not signed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret: Option<Secret>,
}

endpoints! {
    /// Queue a message that tests delivery.
    TEST: Post "/v1/cluster/messages" [Required SendTestMessageRequest];
    /// List the latest messages of a kind, without their content.
    LIST: Get "/v1/cluster/messages" {"kind" "state" "count" "stale"};
    /// Show a message with its content, which is kept only until the message is delivered.
    SHOW: Get "/v1/cluster/messages/{message}" {"stale"};
    /// Send a pending, failed or in-doubt message now. An in-doubt message may be delivered twice.
    RETRY: Post "/v1/cluster/messages/{message}/retry";
    /// Drop a pending, failed or in-doubt message.
    DROP: Delete "/v1/cluster/messages/{message}";
}

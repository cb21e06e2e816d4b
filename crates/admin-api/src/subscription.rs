//! Event subscriptions: webhooks, Shared Signals streams and SCIM targets.

use serde_json::Value;

use crate::endpoint::endpoints;

// Bodies declared as `Value` here are domain types, which the OpenAPI document describes.
endpoints! {
    /// List event subscriptions with their delivery status.
    SUBSCRIPTIONS: Get "/v1/realms/{realm}/receivers" {"stale"};
    /// Create an event subscription or replace its settings.
    SET_SUBSCRIPTION: Put "/v1/realms/{realm}/receivers/{receiver}" [Required Value];
    /// Delete an event subscription.
    DELETE_SUBSCRIPTION: Delete "/v1/realms/{realm}/receivers/{receiver}";
    /// Resume delivery for an event subscription, from where it stopped or from another position.
    ENABLE_SUBSCRIPTION: Post "/v1/realms/{realm}/receivers/{receiver}/on" [Optional Value];
    /// Stop delivery for an event subscription.
    DISABLE_SUBSCRIPTION: Post "/v1/realms/{realm}/receivers/{receiver}/off";
    /// Queue a test event for a webhook. Its result appears among the deliveries.
    TEST_SUBSCRIPTION: Post "/v1/realms/{realm}/receivers/{receiver}/test";
    /// List the recent deliveries to a webhook or Shared Signals stream, newest first.
    DELIVERIES: Get "/v1/realms/{realm}/receivers/{receiver}/deliveries" {"stale"};
}

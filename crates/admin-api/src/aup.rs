//! The acceptable use policy (AUP), which every user of a realm signs.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;
use crate::optional_fields::fields;

fields! {
    /// A new acceptable use policy, or changes to it. Omitted fields are left unchanged; an empty string clears a
    /// field.
    #[schemars(rename = "SetRules")]
    SetAupRequest {
        /// The URL at which the policy is published.
        url: String,
        /// The policy itself, as plain text.
        text: String,
        /// A one-line description of the policy.
        description: String,
        /// The number of days for which a signature is valid. 0: until there is a new version.
        validity_days: u32,
        /// The numbers of days before a signature expires at which the user receives a reminder email.
        reminder_days: Vec<u32>,
        /// The deadline by which all users must sign again, in ms since the Unix epoch. 0: users must sign before they
        /// can continue. Default: in 14 days if the URL or text changes; otherwise signatures stay valid.
        sign_by_ms: u64,
        /// Whether signatures stay valid even though the URL or text changes.
        keep_signatures: bool,
    }
}

/// A signature to record on a user's behalf.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "SignFor")]
pub struct RecordSignatureRequest {
    /// The time at which the user signed, in ms since the Unix epoch. Default: now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub signed_ms: Option<u64>,
}

endpoints! {
    /// Show the acceptable use policy.
    SHOW: Get "/v1/realms/{realm}/rules" {"stale"};
    /// Create or update a realm's acceptable use policy.
    SET: Patch "/v1/realms/{realm}/rules" [Required SetAupRequest];
    /// Show how many users a change to the acceptable use policy would block, and when. Changes nothing.
    PREVIEW_EFFECT: Post "/v1/realms/{realm}/rules/effect" [Required SetAupRequest];
    /// Remove the acceptable use policy. Users no longer have to sign.
    REMOVE: Delete "/v1/realms/{realm}/rules";
    /// List users' signatures and when each user is blocked: all users, or only those who have to sign.
    SIGNATURES: Get "/v1/realms/{realm}/rules/signatures" {"count" "after" "unsigned" "stale"};
    /// Record that a user has signed the acceptable use policy.
    SIGN: Put "/v1/realms/{realm}/users/{user}/rules-signature" [Optional RecordSignatureRequest];
    /// Require a user to sign again. The user receives an email and is blocked until they sign.
    REQUEST_SIGNATURE: Delete "/v1/realms/{realm}/users/{user}/rules-signature";
}

//! Rules of use: what everybody in a realm signs.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;
use crate::fields::fields;

fields! {
    /// Rules to be, or what changes of them. What is left out stays; an empty text unsets.
    SetRules {
        /// The address where the rules stand.
        url: String,
        /// The rules themselves, as plain text.
        text: String,
        /// What they are about, in a line.
        description: String,
        /// For how many days a signature counts; 0: until there is a new version.
        validity_days: u32,
        /// How many days before a signature ends its person gets a mail.
        reminder_days: Vec<u32>,
        /// By when everybody signs again, ms since 1970; 0: nobody goes on without. Default: in 14 days where address or text change,
        /// otherwise signatures stay.
        sign_by_ms: u64,
        /// Whether signatures stay although address or text change.
        keep_signatures: bool,
    }
}

/// Somebody's signature.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SignFor {
    /// When they signed, ms since 1970; without it, now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub signed_ms: Option<u64>,
}

endpoints! {
    /// Show the rules of use.
    SHOW: Get "/v1/realms/{realm}/rules" {"stale"};
    /// Give a realm rules of use, or change them.
    SET: Patch "/v1/realms/{realm}/rules" [Required SetRules];
    /// Say how many people a change of the rules would stop, and when. Changes nothing.
    EFFECT: Post "/v1/realms/{realm}/rules/effect" [Required SetRules];
    /// Take the rules away: nobody has to sign any more.
    REMOVE: Delete "/v1/realms/{realm}/rules";
    /// List who signed, and when they are stopped; all, or those who have to sign.
    SIGNATURES: Get "/v1/realms/{realm}/rules/signatures" {"count" "after" "unsigned" "stale"};
    /// Note that a person signed.
    SIGN: Put "/v1/realms/{realm}/users/{user}/rules-signature" [Optional SignFor];
    /// Ask a person to sign again. They are stopped until then, and get a mail.
    ASK: Delete "/v1/realms/{realm}/users/{user}/rules-signature";
}

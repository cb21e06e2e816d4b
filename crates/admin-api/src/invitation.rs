//! Invitations to a realm.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// Somebody to be invited.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Invite {
    /// The e-mail address.
    pub email: String,
    /// The name, for the mail's greeting.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub name: String,
    /// The language of the mail, as `de`. Without it, the realm's.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub language: String,
    /// The groups that they join, each by id or full name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<String>,
}

endpoints! {
    /// Invite somebody by mail.
    INVITE: Post "/v1/realms/{realm}/invitations" [Required Invite];
    /// List the invitations that nobody has accepted yet.
    LIST: Get "/v1/realms/{realm}/invitations" {"stale"};
    /// Send an invitation again. The earlier link ends.
    RESEND: Post "/v1/realms/{realm}/invitations/{invitation}/resend";
    /// Let a member use an invitation that was sent to another address.
    APPROVE: Post "/v1/realms/{realm}/invitations/{invitation}/approve";
    /// Don't let them.
    REFUSE: Post "/v1/realms/{realm}/invitations/{invitation}/refuse";
    /// Withdraw an invitation.
    WITHDRAW: Delete "/v1/realms/{realm}/invitations/{invitation}";
}

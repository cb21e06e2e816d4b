//! Invitations to a realm.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// An invitation to send.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Invite")]
pub struct CreateInvitationRequest {
    /// The invitee's email address.
    pub email: String,
    /// The invitee's name, for the greeting in the email.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub name: String,
    /// The language of the email, such as `de`. Default: the realm's language.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub language: String,
    /// The groups that the invitee joins, each by ID or full name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<String>,
}

endpoints! {
    /// Send an invitation by email.
    INVITE: Post "/v1/realms/{realm}/invitations" [Required CreateInvitationRequest];
    /// List the invitations that have not been accepted yet.
    LIST: Get "/v1/realms/{realm}/invitations" {"stale"};
    /// Resend an invitation. The previous link stops working.
    RESEND: Post "/v1/realms/{realm}/invitations/{invitation}/resend";
    /// Allow a member to use an invitation that was sent to another email address.
    APPROVE: Post "/v1/realms/{realm}/invitations/{invitation}/approve";
    /// Reject a member's use of an invitation that was sent to another email address.
    REJECT: Post "/v1/realms/{realm}/invitations/{invitation}/refuse";
    /// Revoke an invitation.
    REVOKE: Delete "/v1/realms/{realm}/invitations/{invitation}";
}

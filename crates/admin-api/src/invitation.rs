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

/// An invitation link to create.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateInvitationLinkRequest {
    /// The link's purpose, such as the title of a course. Its holders see it.
    pub name: String,
    /// The number of users who may join through the link.
    pub max_uses: u32,
    /// The expiry, in milliseconds since the Unix epoch. Default: in 14 days.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_ms: Option<u64>,
    /// The groups that its users join, each by ID or full name.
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
    /// Create an invitation link that several people can use. Its URL is returned only once.
    CREATE_LINK: Post "/v1/realms/{realm}/invitation-links" [Required CreateInvitationLinkRequest];
    /// List the invitation links that have not expired.
    LIST_LINKS: Get "/v1/realms/{realm}/invitation-links" {"stale"};
    /// Revoke an invitation link, and the invitations that were requested through it.
    REVOKE_LINK: Delete "/v1/realms/{realm}/invitation-links/{invitation}";
}

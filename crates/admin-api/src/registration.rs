//! Registration requests. A path identifies a request by its ID, or by the user name or email address in it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;
use crate::object::JsonObject;
use crate::user::Label;

/// Options for approving a registration request.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ApproveRegistration")]
pub struct ApproveRegistrationRequest {
    /// The labels for the new account.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub labels: Vec<JsonObject<Label>>,
}

/// Options for rejecting a registration request.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "RefuseRegistration")]
pub struct RejectRegistrationRequest {
    /// The reason for the rejection.
    pub reason: String,
    /// Whether to reject without sending the applicant an email.
    pub silent: bool,
}

/// Options for resending the applicant's email.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ResendRegistration")]
pub struct ResendRegistrationRequest {
    /// The correct email address, if the original one was wrong.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
}

/// An existing account that may belong to the applicant.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "OfferRegistration")]
pub struct OfferAccountRequest {
    /// The member, by ID or user name.
    pub user: String,
}

endpoints! {
    /// List pending registration requests, or those with a status: `new`, `confirmed`, `approved` or `refused`.
    LIST: Get "/v1/realms/{realm}/registrations" {"status" "stale"};
    /// Show a registration request, the delivery status of its email, and members who may be the applicant.
    SHOW: Get "/v1/realms/{realm}/registrations/{registration}" {"stale"};
    /// Approve a registration request. The applicant receives an email with a link to set a password.
    APPROVE: Post "/v1/realms/{realm}/registrations/{registration}/approve" [Optional ApproveRegistrationRequest];
    /// Reject a registration request.
    REJECT: Post "/v1/realms/{realm}/registrations/{registration}/refuse" [Optional RejectRegistrationRequest];
    /// Resend the applicant's link. An earlier link to confirm the email address stops working.
    RESEND: Post "/v1/realms/{realm}/registrations/{registration}/resend" [Optional ResendRegistrationRequest];
    /// Ask an applicant whether an existing account is theirs. They confirm it while signed in to that account.
    OFFER: Post "/v1/realms/{realm}/registrations/{registration}/offer" [Required OfferAccountRequest];
}

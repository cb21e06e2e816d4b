//! People who apply for an account. A path names a registration by id, or by the user name or e-mail address in it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;
use crate::object::Object;
use crate::user::Label;

/// How somebody gets an account.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ApproveRegistration {
    /// Labels of the account.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub labels: Vec<Object<Label>>,
}

/// Why somebody gets no account.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct RefuseRegistration {
    /// The reason.
    pub reason: String,
    /// Whether the person gets no mail.
    pub silent: bool,
}

/// Where a mail is sent again.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ResendRegistration {
    /// The right address, if the first one was wrong.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
}

/// Whose account a registration may belong to.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OfferRegistration {
    /// The member, by id or user name.
    pub user: String,
}

endpoints! {
    /// List the registrations that wait, or those with a status: new, confirmed, approved or refused.
    LIST: Get "/v1/realms/{realm}/registrations" {"status" "stale"};
    /// Show a registration, what became of its mail, and members who may be the same person.
    SHOW: Get "/v1/realms/{realm}/registrations/{registration}" {"stale"};
    /// Give an applicant an account. They get a mail with a link to choose a password.
    APPROVE: Post "/v1/realms/{realm}/registrations/{registration}/approve" [Optional ApproveRegistration];
    /// Give an applicant no account.
    REFUSE: Post "/v1/realms/{realm}/registrations/{registration}/refuse" [Optional RefuseRegistration];
    /// Send the applicant's link again. An earlier link to confirm the address ends.
    RESEND: Post "/v1/realms/{realm}/registrations/{registration}/resend" [Optional ResendRegistration];
    /// Ask an applicant whether a member's account is theirs. They say so themselves, signed in to it.
    OFFER: Post "/v1/realms/{realm}/registrations/{registration}/offer" [Required OfferRegistration];
}

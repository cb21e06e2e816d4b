//! Users' requests to link a certificate to their account.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// The rejection of a certificate link request.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RejectCertificateRequest {
    /// The reason, which is sent to the user.
    pub reason: String,
}

endpoints! {
    /// List the pending requests of users to link a certificate.
    LIST: Get "/v1/realms/{realm}/certificate-requests" {"stale"};
    /// Approve a request, which links the certificate.
    APPROVE: Post "/v1/realms/{realm}/certificate-requests/{id}/approve";
    /// Reject a request.
    REJECT: Post "/v1/realms/{realm}/certificate-requests/{id}/reject" [Required RejectCertificateRequest];
}

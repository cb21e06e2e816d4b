//! The platforms whose tokens can authenticate a realm's clients.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// The settings of a workload issuer.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetWorkloadIssuerRequest {
    /// The exact `iss` claim of the platform's tokens.
    pub issuer: String,
    /// The public keys, as the text of a JSON Web Key Set or in PEM. Default: found by OpenID Connect discovery.
    #[serde(default)]
    pub jwks: String,
    /// The longest token lifetime that is accepted. Default: one hour.
    #[serde(default)]
    pub max_lifetime_seconds: u32,
}

endpoints! {
    /// List a realm's workload issuers.
    LIST: Get "/v1/realms/{realm}/workload-issuers" {"stale"};
    /// Create or replace a workload issuer.
    SET: Put "/v1/realms/{realm}/workload-issuers/{name}" [Required SetWorkloadIssuerRequest];
    /// Delete a workload issuer that no client uses.
    DELETE: Delete "/v1/realms/{realm}/workload-issuers/{name}";
}

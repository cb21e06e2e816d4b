//! The requirements of the FAPI 2.0 Security Profile (§5.3.2 and §5.4) on a client's settings.

use raft_store_core::AbortError;

use super::field_enums::{AssertionAlg, AuthMethod, CodeChallengeMethod, GrantType, IdTokenAlg};
use super::patch::{ClientPatch, InvalidClientError};
use super::record::Client;

const MUST_BE_TRUE: &str = "must be true for FAPI 2.0";
const ALGORITHMS: &str = "must be PS256, ES256 or EdDSA for FAPI 2.0";

impl Client {
    /// Whether the client may sign assertions, request objects and DPoP proofs with this algorithm.
    pub(crate) const fn may_sign_with(&self, alg: AssertionAlg) -> bool {
        !self.fapi2
            || matches!(alg, AssertionAlg::Ps256 | AssertionAlg::Es256 | AssertionAlg::EdDsa | AssertionAlg::Ed25519)
    }

    /// Whether the client has the FAPI switch on, but misses a requirement.
    pub(crate) fn violates_fapi(&self) -> Result<bool, AbortError> {
        Ok(self.fapi2 && validate(self)?.is_err())
    }
}

fn is_allowed_response_alg(stored: i32) -> bool {
    [IdTokenAlg::Ps256, IdTokenAlg::Es256, IdTokenAlg::EdDsa].iter().any(|alg| alg.stored() == stored)
}

impl ClientPatch {
    /// Gives a FAPI client the required values in the fields that this patch leaves open, and checks all requirements.
    pub(super) fn enforce_fapi(&self, row: &mut Client) -> Result<Result<(), InvalidClientError>, AbortError> {
        if !row.fapi2 {
            return Ok(Ok(()));
        }
        let is_open = |field: &Option<String>| field.as_deref().is_none_or(str::is_empty);
        row.require_pushed_authorization_requests |= self.require_pushed_authorization_requests.is_none();
        row.reuse_refresh_token |= self.reuse_refresh_token.is_none();
        if self.dpop_bound_access_tokens.is_none() {
            row.dpop_bound_access_tokens = !row.tls_client_certificate_bound_access_tokens;
        }
        if is_open(&self.code_challenge_method) {
            row.code_challenge_method = CodeChallengeMethod::S256.stored();
        }
        if is_open(&self.id_token_signed_response_alg) && !is_allowed_response_alg(row.id_token_signed_response_alg) {
            row.id_token_signed_response_alg = IdTokenAlg::Ps256.stored();
        }
        validate(row)
    }
}

fn validate(row: &Client) -> Result<Result<(), InvalidClientError>, AbortError> {
    let method = row.auth_method()?;
    let userinfo_alg = row.userinfo_signed_response_alg;
    let requirements = [
        (
            method == AuthMethod::PrivateKeyJwt || method.needs_certificate(),
            "token_endpoint_auth_method",
            "must be private_key_jwt, tls_client_auth or self_signed_tls_client_auth for FAPI 2.0",
        ),
        (
            !row.allows_grant(GrantType::Password) && !row.allows_grant(GrantType::Implicit),
            "grant_types",
            "must not include password or implicit for FAPI 2.0",
        ),
        (row.require_pushed_authorization_requests, "require_pushed_authorization_requests", MUST_BE_TRUE),
        (row.reuse_refresh_token, "reuse_refresh_token", MUST_BE_TRUE),
        (
            row.dpop_bound_access_tokens != row.tls_client_certificate_bound_access_tokens,
            "dpop_bound_access_tokens",
            "either this or tls_client_certificate_bound_access_tokens must be true for FAPI 2.0, but not both",
        ),
        (
            row.code_challenge_method == CodeChallengeMethod::S256.stored(),
            "code_challenge_method",
            "must be S256 for FAPI 2.0",
        ),
        (is_allowed_response_alg(row.id_token_signed_response_alg), "id_token_signed_response_alg", ALGORITHMS),
        (userinfo_alg == 0 || is_allowed_response_alg(userinfo_alg), "userinfo_signed_response_alg", ALGORITHMS),
        (row.assertion_alg()?.is_none_or(|alg| row.may_sign_with(alg)), "token_endpoint_auth_signing_alg", ALGORITHMS),
    ];
    let violation = requirements.into_iter().find(|(is_met, ..)| !is_met);
    Ok(violation.map_or(Ok(()), |(_, field, reason)| Err(InvalidClientError { field, reason })))
}

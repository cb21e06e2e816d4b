//! Access tokens, ID tokens, userinfo, introspection and revocation. Access tokens are signed JWTs and are not stored.
//!
//! An access token's lifecycle: [`decide()`] determines whether it may be issued, [`issue()`] builds its claims, and
//! they are signed. Later, [`verify`] checks its signature and [`check_active`] checks that it is still active.
//! [`explain()`] gives the reasons for a decision.

mod aarc_claims;
mod access_token;
mod act;
mod active;
mod cached_permit;
mod client_and_user_checks;
mod client_profile;
mod custom_claims;
mod effective_scopes;
mod explain;
mod expression_user;
mod group_limit;
mod id_token;
mod introspect;
mod issuance_decision;
mod issuance_error;
pub mod jti;
mod owner_limits;
pub(crate) mod pairwise;
mod preview;
mod profile;
mod released_identity;
mod revocation_list;
mod revoke;
mod revoked_grant;
pub mod revoked_token;
mod roles;
mod rule_checks;
mod scope_evaluation;
mod scope_policy_simulation;
mod size;
mod staleness;
mod subject;
mod user_claims;
mod userinfo;
mod verify;
mod wlcg_claims;

#[cfg(test)]
mod capability_set_test;
#[cfg(test)]
mod custom_claims_test;
#[cfg(test)]
mod explain_test;
#[cfg(test)]
mod forged_test;
#[cfg(test)]
mod pairwise_test;
#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod user_test;
#[cfg(test)]
mod userinfo_test;

pub(crate) use aarc_claims::AARC_CLAIMS;
pub use access_token::{PreparedToken, issue};
pub use act::{MAX_ACTORS, parse_actors};
pub use active::{ActiveToken, ConsentNotBefore, InactiveTokenReason, check_active};
pub use cached_permit::CachedPermit;
pub(crate) use custom_claims::CustomClaimValues;
pub use effective_scopes::effective_scopes;
pub use explain::{PreviewRequest, ScopeExplanation, TokenExplanation, explain, preview_scopes};
pub(crate) use expression_user::ExpressionUser;
pub use expression_user::UserAuthentication;
pub use group_limit::GroupLimit;
pub(crate) use id_token::MAX_ID_TOKEN_BYTES;
pub use id_token::{IdTokenClaims, IdTokenError, IdTokenRequest, issue_id_token, verify_id_token};
pub use introspect::{Introspection, IntrospectionDenial, IntrospectionInactiveReason, introspect};
pub use issuance_decision::{InvalidExpiresInError, IssueTokenRequest, TokenPermit, decide, parse_expires_in};
pub use issuance_error::IssueTokenError;
pub use jti::{GrantId, Jti};
pub(crate) use owner_limits::list_blocked_owners;
pub use preview::{TokenPreview, preview_request, preview_tokens};
pub use profile::{JwtProfile, WLCG_ANY_AUDIENCE};
pub(crate) use released_identity::{ReleasedIdentity, release_identity};
pub(crate) use revocation_list::record_erased_user;
pub use revocation_list::{ErasedSubjects, RevocationListError, build_revocation_page};
pub use revoke::{RevocationOutcome, TokenNotFoundError, revoke, revoke_all, revoke_by_id};
pub(crate) use revoked_grant::revoke_grant_tokens;
pub use revoked_grant::{RevokedGrant, RevokedGrants};
pub(crate) use rule_checks::check_user_rules;
pub use scope_evaluation::{ScopeDropReason, ScopeGrantReason, ScopeVerdict};
pub use scope_policy_simulation::{ScopePolicySimulation, list_permitted_scopes, list_scopes_in_use};
pub use size::{LARGE_TOKEN_BYTES, TokenSizeEstimate, estimate_size};
pub use staleness::{needs_current_state, peek_client_id};
pub use subject::{DelegatedSubject, ExchangedSubject, TokenSubject, UserSubject};
pub(crate) use user_claims::USER_CLAIMS;
pub(crate) use userinfo::build_claims_without_token;
pub use userinfo::{UserinfoDenial, UserinfoResponse, build_userinfo};
pub use verify::{AccessClaims, OneOrMany, VerifiedToken, verify};

//! Access tokens: signed JWTs that are never stored.
//!
//! A token's lifecycle: [`decide`] determines whether it may be issued, [`issue`] builds its claims, and they are
//! signed. Later, [`verify`] checks its signature and [`active`] checks that it is still active. [`explain`] gives the
//! reasons for a decision.

mod act;
mod affiliation;
mod claims;
mod decide;
mod revoked_grant;
mod explain;
mod group_limit;
mod groups;
mod id_token;
mod introspect;
mod issue;
pub mod jti;
mod evaluate;
mod active;
mod owner_limits;
pub(crate) mod pairwise;
mod user_claims;
mod effective_scopes;
mod profile;
mod preview;
mod revocation_list;
mod revoke;
pub mod revoked;
mod roles;
mod size;
mod simulation;
mod userinfo;

#[cfg(test)]
mod capability_set_test;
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

pub use act::{MAX_ACTORS, parse_actors};
pub(crate) use affiliation::CLAIMS as AFFILIATION_CLAIMS;
pub use claims::{AccessClaims, OneOrMany, VerifiedToken, verify};
pub use decide::{
    DelegatedSubject, IssueTokenRequest, ExchangedSubject, InvalidExpiresInError, IssueTokenError, TokenPermit, TokenSubject, UserSubject, decide,
    parse_expires_in,
};
pub(crate) use revoked_grant::revoke_grant_tokens;
pub use revoked_grant::{RevokedGrant, RevokedGrants};
pub use explain::{TokenExplanation, PreviewRequest, ScopeExplanation, explain, preview_scopes};
pub use group_limit::GroupLimit;
pub(crate) use id_token::MAX_ID_TOKEN_BYTES;
pub use id_token::{IdTokenRequest, IdTokenClaims, IdTokenError, issue_id_token, verify_id_token};
pub use introspect::{IntrospectionInactiveReason, IntrospectionDenial, Introspection, introspect};
pub use issue::{PreparedToken, issue};
pub use jti::{GrantId, Jti};
pub use evaluate::{ScopeDropReason, ScopeGrantReason, ScopeVerdict};
pub use active::{ConsentNotBefore, InactiveTokenReason, ActiveToken, check_active};
pub(crate) use owner_limits::list_blocked_owners;
pub(crate) use user_claims::CLAIMS as PERSON_CLAIMS;
pub use effective_scopes::effective_scopes;
pub use profile::{JwtProfile, WLCG_ANY_AUDIENCE};
pub use preview::{TokenPreview, preview_tokens};
pub(crate) use revocation_list::record_erased_user;
pub use revocation_list::{ErasedSubjects, RevocationListError, build_revocation_page};
pub use revoke::{TokenNotFoundError, RevocationOutcome, revoke_all, revoke, revoke_by_id};
pub use size::{TokenSizeEstimate, LARGE_TOKEN_BYTES, estimate_size};
pub use simulation::{ScopePolicySimulation, list_permitted_scopes, list_scopes_in_use};
pub(crate) use userinfo::build_claims_without_token;
pub use userinfo::{UserinfoResponse, UserinfoDenial, build_userinfo};

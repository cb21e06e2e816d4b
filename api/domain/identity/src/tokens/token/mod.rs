//! Access tokens: signed JWTs that are never stored.
//!
//! A token's lifecycle: [`decide`] determines whether it may be issued, [`issue`] builds its claims, and they are
//! signed. Later, [`verify`] checks its signature and [`live`] checks that it is still active. [`explain`] gives the
//! reasons for a decision.

mod act;
mod affiliation;
mod claims;
mod decide;
mod ended_grant;
mod explain;
mod group_limit;
mod groups;
mod id_token;
mod introspect;
mod issue;
pub mod jti;
mod judge;
mod live;
mod owner_limits;
pub(crate) mod pairwise;
mod person;
mod present;
mod profile;
mod rehearse;
mod revocations;
mod revoke;
pub mod revoked;
mod roles;
mod size;
mod trial;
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
pub(crate) mod scene;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod user_test;
#[cfg(test)]
mod userinfo_test;

pub use act::{MAX_ACTORS, actors};
pub(crate) use affiliation::CLAIMS as AFFILIATION_CLAIMS;
pub use claims::{AccessClaims, OneOrMany, VerifiedToken, verify};
pub use decide::{
    About, Ask, ExchangedSubject, InvalidExpiresIn, IssueRefused, Permit, Subject, UserSubject, decide,
    parse_expires_in,
};
pub(crate) use ended_grant::end_tokens;
pub use ended_grant::{EndedGrant, EndedGrants};
pub use explain::{Explanation, Preview, ScopeExplained, explain, preview};
pub use group_limit::GroupLimit;
pub(crate) use id_token::MAX_ID_TOKEN_BYTES;
pub use id_token::{IdTokenAsk, IdTokenClaims, IdTokenError, id_token, verify_id_token};
pub use introspect::{InactiveBecause, IntrospectRefused, Introspection, introspect};
pub use issue::{PreparedToken, issue};
pub use jti::{GrantId, Jti};
pub use judge::{DroppedBecause, GivenBecause, Verdict};
pub use live::{ConsentNotBefore, Inactive, Live, live};
pub(crate) use owner_limits::blocked_owners;
pub(crate) use person::CLAIMS as PERSON_CLAIMS;
pub use present::present_scopes;
pub use profile::{Profile, WLCG_ANY_AUDIENCE};
pub use rehearse::{Rehearsal, rehearse};
pub(crate) use revocations::keep_erased;
pub use revocations::{ErasedSubjects, NoRevocations, revocations};
pub use revoke::{NoSuchToken, Revocation, end_all, revoke, revoke_by_id};
pub use size::{Foreseen, LARGE_TOKEN_BYTES, foresee};
pub use trial::{ScopeTrial, permitted, scopes_in_use};
pub(crate) use userinfo::claims_without_token;
pub use userinfo::{Userinfo, UserinfoRefused, userinfo};

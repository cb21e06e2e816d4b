//! Tokens and the rules for issuing them: grants, consent, scopes, scope policies, signing keys and discovery. The
//! OAuth flows are in `protocols::oauth`.

pub mod audience;
pub mod consent;
pub mod credential_holder;
pub mod custom_claim;
pub mod discovery;
pub(crate) mod endpoints;
pub mod grant;
pub mod keys;
pub mod realm_scope;
pub mod scope;
pub mod scope_policy;
pub mod sender_constraint;
pub mod token;

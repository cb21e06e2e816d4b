//! Policy decisions on whether a user may perform an action on a resource.
//!
//! An application has a *policy set*: files with Cedar policies, a schema and test cases, saved as numbered versions. A
//! node compiles the active version into an [`PolicyEngine`]. Users, groups and roles come from the replicated state;
//! resources come with the request.

mod cases;
mod decide;
mod defects;
mod denials;
mod engine;
mod files;
mod index;
mod lookups;
mod named_users;
mod diagnostics;
mod evaluation;
mod schema;
mod subject;
mod value;

#[cfg(test)]
mod references_test;
#[cfg(test)]
mod tests;

pub use decide::{DecisionClient, AccessDenial, SuggestedGrant};
pub(crate) use defects::list_ineffective_policies;
pub use defects::list_stored_defects;
pub use denials::MembershipPolicies;
pub use engine::PolicyEngine;
pub use files::{PolicyChange, ValidatedPolicyChange, PolicySetFiles, PolicyVersionView, list_applications, save, list_versions};
pub(crate) use named_users::NamedUsers;
pub use evaluation::{EvaluationRequest, DenialReason, PolicyResource};
pub(crate) use subject::PolicySubject;

//! Policy decisions on whether a user may perform an action on a resource.
//!
//! An application has a *policy set*: files with Cedar policies, a schema and test cases, saved as numbered versions. A
//! node compiles the active version into an [`PolicyEngine`]. Users, groups and roles come from the replicated state;
//! resources come with the request.

mod decide;
mod defects;
mod denying_groups;
mod diagnostics;
mod engine;
mod entity_lookups;
mod files;
mod index;
mod referenced_users;
mod request_and_denial;
mod schema;
mod subject;
mod test_cases;
mod value;

#[cfg(test)]
mod references_test;
#[cfg(test)]
mod tests;

pub use decide::{AccessDenial, DecisionClient, SuggestedGrant, preview_decision};
pub(crate) use defects::list_ineffective_policies;
pub use defects::list_stored_defects;
pub use denying_groups::MembershipPolicies;
pub use engine::PolicyEngine;
pub use files::{
    PolicyChange, PolicySetFiles, PolicyVersionView, ValidatedPolicyChange, list_applications, list_versions, save,
};
pub(crate) use referenced_users::ReferencedUsers;
pub use request_and_denial::{DenialReason, EvaluationRequest, PolicyResource};
pub(crate) use subject::PolicySubject;

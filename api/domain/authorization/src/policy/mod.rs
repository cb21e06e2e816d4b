//! Policy decisions on whether a user may perform an action on a resource.
//!
//! An application has a *policy set*: files with Cedar policies, a schema and test cases, saved as numbered versions. A
//! node compiles the active version into an [`Engine`]. Users, groups and roles come from the replicated state;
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
mod place;
mod question;
mod schema;
mod subject;
mod value;

#[cfg(test)]
mod references_test;
#[cfg(test)]
mod tests;

pub use decide::{Asker, Denial, Grant};
pub(crate) use defects::ineffective_policies;
pub use defects::stored_defects;
pub use denials::MembershipPolicies;
pub use engine::Engine;
pub use files::{Change, Checked, Files, VersionView, applications, save, versions};
pub(crate) use named_users::NamedUsers;
pub use question::{Question, Reason, Resource};
pub(crate) use subject::Subject;

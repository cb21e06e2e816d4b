//! Access reviews, in which a reviewer confirms or revokes each role assignment of an application, or each membership
//! of a group.
//!
//! A job first builds the list of items, and the review opens only when that list is complete. At the review's end, the
//! job revokes unconfirmed access if the review is configured to. If that would revoke a lot, or a restore may have
//! lost decisions, the review is held until an administrator approves, extends or cancels it. The `review` report shows
//! the list with its decisions.

mod campaign;
mod decision;
mod extend_cancel_approve;
mod job;
mod unanswered;

#[cfg(test)]
mod tests;

pub(crate) use campaign::load_for_reader;
pub use campaign::{AccessReviewView, CreateAccessReviewRequest, create, list};
pub use decision::{ReviewDecision, submit_decision};
pub use extend_cancel_approve::{approve, cancel, extend};
pub use job::{DueReviews, ReviewProgress, find_due, run_step};

//! Review campaigns: somebody confirms or withdraws each role of an application, or each membership of a group.
//!
//! A job makes the list first, and the campaign opens only when that is complete. At its end the job withdraws what nobody has
//! confirmed, if the campaign says so. If that is a lot, or a restore may have lost answers, the campaign is held until an
//! administrator approves, extends or cancels it. The list with its answers is the report `review`.

mod answer;
mod campaign;
mod control;
mod unanswered;
mod upkeep;

#[cfg(test)]
mod tests;

pub use answer::answer;
pub(crate) use campaign::readable;
pub use campaign::{NewReview, ReviewView, create, list};
pub use control::{approve, cancel, extend};
pub use upkeep::{DueReviews, Progress, due, step};

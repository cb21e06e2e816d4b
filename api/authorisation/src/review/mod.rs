//! Review campaigns: somebody confirms or withdraws each role of an application, or each membership of a group.
//!
//! A job makes the list first, and the campaign opens only when that is complete. At its end the job withdraws what nobody has
//! confirmed, if the campaign says so. The list with its answers is the report `review`.

mod answer;
mod campaign;
mod upkeep;

#[cfg(test)]
mod tests;

pub use answer::answer;
pub(crate) use campaign::readable;
pub use campaign::{NewReview, ReviewView, create, list};
pub use upkeep::{Cursor, due, step};

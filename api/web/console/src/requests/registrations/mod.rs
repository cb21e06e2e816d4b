//! `/requests` and `/requests/{id}`: approvers decide registration requests, individually or in bulk.

pub(super) mod approve_reject;
pub(super) mod detail;
pub(super) mod list;
mod outcome;
mod row;

/// The number of registration requests on a page, which is also how many can be decided at once.
const PAGE_SIZE: usize = 50;

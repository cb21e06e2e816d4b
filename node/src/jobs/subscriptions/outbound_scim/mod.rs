//! Outbound SCIM provisioning: when users are sent to a target, and the requests that send them.

mod requests;
mod schedule;

pub(super) use schedule::{ReconciliationState, run_turn};

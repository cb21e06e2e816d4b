//! Outbound SCIM provisioning: when users and groups are sent to a target, and the requests that send them.

mod client;
mod group_requests;
mod groups;
mod schedule;
mod state;
mod turn;
mod user_requests;

pub(super) use schedule::run_turn;
pub(super) use state::ReconciliationState;

//! How much waits for somebody's decision.

use raft_store_core::{Abort, Stored, View};
use woad_identity::access::Caller;
use woad_identity::realm::Realms;
use woad_identity::registration::RequestStatus;

use crate::{group_request, invitation, registration};

/// What waits for the decisions of one caller.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Waiting {
    /// People who ask for an account, and have confirmed their address.
    pub registrations: usize,
    /// Requests to join groups.
    pub group_requests: usize,
    /// Members who want to use an invitation that went to another address.
    pub claims: usize,
    /// Since when the first of the people waits who ask for an account, cluster time in ms.
    pub first_registration_ms: Option<u64>,
    /// The same for requests to join groups.
    pub first_group_request_ms: Option<u64>,
}

impl Waiting {
    /// Counts what this caller may decide on.
    ///
    /// # Errors
    /// When storage fails, or what the caller presented does not count any more.
    pub fn of(view: &View<'_>, realm: &Stored<Realms>, caller: &Caller) -> Result<Self, Abort> {
        let confirmed = u32::from(RequestStatus::Confirmed.stored());
        let mut registrations = registration::waiting(view, realm, caller)?;
        registrations.retain(|request| request.row.status == confirmed);
        let group_requests = group_request::waiting(view, realm, caller)?;
        Ok(Self {
            registrations: registrations.len(),
            group_requests: group_requests.len(),
            first_registration_ms: registrations.iter().map(|request| request.row.changed_ms).min(),
            first_group_request_ms: group_requests.iter().map(|request| request.row.created_ms).min(),
            claims: invitation::list(view, realm, caller)?.iter().filter(|open| open.claimant.is_some()).count(),
        })
    }
}

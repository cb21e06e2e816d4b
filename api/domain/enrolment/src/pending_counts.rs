//! Counts the requests that await a decision.

use raft_store_core::{AbortError, StoredRecord, View};
use woad_identity::access::Caller;
use woad_identity::lifecycle::registration::RequestStatus;
use woad_identity::realms::realm::Realms;

use crate::{certificate_request, deletion_request, group_request, invitation, registration};

/// The numbers of requests that await one caller's decision.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PendingCounts {
    /// Registration requests with a confirmed email address.
    pub registrations: usize,
    /// Group membership requests.
    pub group_requests: usize,
    /// Members who want to use an invitation that was sent to another address.
    pub claims: usize,
    /// Requests of users to delete their account.
    pub deletions: usize,
    /// Requests of users to link a certificate.
    pub certificates: usize,
    /// The time since which the oldest registration request has been pending, in cluster time in ms.
    pub oldest_registration_at_ms: Option<u64>,
    /// The time since which the oldest group membership request has been pending, in cluster time in ms.
    pub oldest_group_request_at_ms: Option<u64>,
}

impl PendingCounts {
    /// Counts the requests that this caller may decide.
    ///
    /// # Errors
    /// When storage fails, or the caller's credentials are no longer valid.
    pub fn count(view: &View<'_>, realm: &StoredRecord<Realms>, caller: &Caller) -> Result<Self, AbortError> {
        let confirmed = u32::from(RequestStatus::Confirmed.stored());
        let mut registrations = registration::list_pending(view, realm, caller)?;
        registrations.retain(|request| request.row.status == confirmed);
        let group_requests = group_request::list_pending(view, realm, caller)?;
        Ok(Self {
            registrations: registrations.len(),
            group_requests: group_requests.len(),
            deletions: deletion_request::count_pending(view, &realm.key, caller)?,
            certificates: certificate_request::count_pending(view, &realm.key, caller)?,
            oldest_registration_at_ms: registrations.iter().map(|request| request.row.changed_ms).min(),
            oldest_group_request_at_ms: group_requests.iter().map(|request| request.row.created_ms).min(),
            claims: invitation::count_claims(view, &realm.key, caller)?,
        })
    }
}

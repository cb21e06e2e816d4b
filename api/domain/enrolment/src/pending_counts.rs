//! Counts the requests that await a decision.

use raft_store_core::{AbortError, StoredRecord, View};
use woad_identity::access::{self, Caller, Permission};
use woad_identity::realms::realm::Realms;

use crate::{certificate_request, deletion_request, group_request, invitation, registration};

/// The number at which the counts of registration requests and group membership requests stop.
const MAX_COUNTED: usize = 1_000;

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
        // Every caller who may decide any kind of request has one of these.
        let approver_permissions = [Permission::DecideRegistration(None), Permission::ManageAnyGroup];
        if !access::check_permissions(view, &realm.key, caller, &approver_permissions)?.contains(&true) {
            return Ok(Self::default());
        }
        let registrations = registration::list_oldest_confirmed(view, &realm.key, MAX_COUNTED, caller)?;
        let group_requests = group_request::list_oldest_pending(view, &realm.key, MAX_COUNTED, caller)?;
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

#[cfg(test)]
mod tests {
    use std::ops::Range;

    use woad_identity::lifecycle::group_request::{GroupRequest, GroupRequestState, GroupRequests};
    use woad_identity::lifecycle::invitation::{Invitation, Invitations};
    use woad_identity::lifecycle::registration::{RegistrationRequest, RegistrationRequests, RequestStatus};
    use woad_identity::{InvitationId, RequestId, UserId};
    use woad_test_realm::vo;

    use super::*;
    use crate::group_request::testing::{ADA, CMS, Fixture, MAX, MIRA, PAT, PETRA};

    fn add_registrations(fixture: &Fixture, numbers: Range<u128>, status: RequestStatus) {
        let row = RegistrationRequest { status: status.stored().into(), ..RegistrationRequest::default() };
        for number in numbers {
            let key = (vo(), RequestId(number.to_be_bytes()));
            fixture.commit(|tx| tx.put::<RegistrationRequests>(key.clone(), row.clone()).unwrap().unwrap());
        }
    }

    fn add_group_requests(fixture: &Fixture, numbers: Range<u128>) {
        let state = GroupRequestState::Pending.stored();
        let row = GroupRequest { user: MIRA.0.to_vec(), group: CMS.0.to_vec(), state, ..GroupRequest::default() };
        for number in numbers {
            let key = (vo(), RequestId(number.to_be_bytes()));
            fixture.commit(|tx| tx.put::<GroupRequests>(key.clone(), row.clone()).unwrap().unwrap());
        }
    }

    fn add_invitations(fixture: &Fixture, numbers: Range<u128>, claimant: Option<UserId>) {
        let claimant = claimant.map_or_default(|id| id.0.to_vec());
        let row = Invitation { claimant, expires_ms: 2 * woad_test_realm::NOW_MS, ..Invitation::default() };
        for number in numbers {
            let key = (vo(), InvitationId(number.to_be_bytes()));
            fixture.commit(|tx| tx.put::<Invitations>(key.clone(), row.clone()).unwrap().unwrap());
        }
    }

    /// Returns the numbers of registration requests, group requests and claims, and the number of pairs read.
    fn count_for(fixture: &Fixture, caller: &Caller) -> ([usize; 3], u64) {
        let realm = fixture.realm_row();
        let before = fixture.memory_store.pairs_read();
        let counts = fixture.memory_store.with_view(|view| PendingCounts::count(view, &realm, caller)).unwrap();
        ([counts.registrations, counts.group_requests, counts.claims], fixture.memory_store.pairs_read() - before)
    }

    #[test]
    fn user_who_decides_nothing_reads_no_requests() {
        let fixture = Fixture::new();
        let pat = fixture.session_caller(PAT);
        let without_requests = count_for(&fixture, &pat);
        add_registrations(&fixture, 0..30, RequestStatus::Confirmed);
        add_group_requests(&fixture, 0..30);
        add_invitations(&fixture, 0..30, Some(MIRA));
        assert_eq!(count_for(&fixture, &pat), without_requests);
        let counts = [ADA, MAX, PETRA].map(|user| count_for(&fixture, &fixture.session_caller(user)).0);
        assert_eq!(counts, [[30, 30, 30], [0, 30, 0], [0, 0, 0]]);
    }

    #[test]
    fn unconfirmed_registrations_and_unclaimed_invitations_are_not_read() {
        let fixture = Fixture::new();
        let ada = fixture.session_caller(ADA);
        add_registrations(&fixture, 0..2, RequestStatus::Confirmed);
        add_invitations(&fixture, 0..1, Some(MIRA));
        let before = count_for(&fixture, &ada);
        add_registrations(&fixture, 2..50, RequestStatus::New);
        add_invitations(&fixture, 1..50, None);
        assert_eq!(count_for(&fixture, &ada), before);
        assert_eq!(before.0, [2, 0, 1]);
    }
}

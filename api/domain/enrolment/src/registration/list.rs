//! Lists the registration requests that a caller may see.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, StoredRecord, View};
use woad_identity::access::{self, Caller, Permission};
use woad_identity::events::outbox::{Outbox, OutboxMessage};
use woad_identity::lifecycle::registration::{self, RegistrationRequests, RequestStatus};
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked::group;
use woad_identity::{RealmId, RecordKey as _};

use super::permissions::can_decide;

/// The number of records that are read at a time.
const PAGE_SIZE: usize = 500;

/// Lists the requests that this caller may decide, oldest first. Those with the status `new` await the applicant's
/// confirmation, but can also be decided.
///
/// # Errors
/// When the caller is denied for a reason other than permission or rank (such as an expired session), or storage fails.
pub fn list_pending(
    view: &View<'_>,
    realm: &StoredRecord<Realms>,
    caller: &Caller,
) -> Result<Vec<StoredRecord<RegistrationRequests>>, AbortError> {
    let requests = load_by_status(view, realm, &[RequestStatus::New, RequestStatus::Confirmed])?;
    filter_decidable(view, &realm.key, requests, caller)
}

/// Lists the oldest `limit` confirmed requests that this caller may decide.
pub(crate) fn list_oldest_confirmed(
    view: &View<'_>,
    realm: &RealmId,
    limit: usize,
    caller: &Caller,
) -> Result<Vec<StoredRecord<RegistrationRequests>>, AbortError> {
    let mut permitted = Vec::new();
    let mut after = None;
    loop {
        let page = registration::list_page(view, realm, RequestStatus::Confirmed, after.as_ref(), PAGE_SIZE)?;
        after = page.get(PAGE_SIZE - 1).cloned();
        permitted.extend(filter_decidable(view, realm, page, caller)?);
        if after.is_none() || permitted.len() >= limit {
            permitted.truncate(limit);
            return Ok(permitted);
        }
    }
}

fn filter_decidable(
    view: &View<'_>,
    realm: &RealmId,
    requests: Vec<StoredRecord<RegistrationRequests>>,
    caller: &Caller,
) -> Result<Vec<StoredRecord<RegistrationRequests>>, AbortError> {
    // Check each combination of groups only once: there are few combinations, but perhaps a thousand requests.
    let mut permission_cache: BTreeMap<Vec<Vec<u8>>, bool> = BTreeMap::new();
    let mut permitted = Vec::new();
    for request in requests {
        let is_permitted = match permission_cache.get(&request.row.groups) {
            Some(is_permitted) => *is_permitted,
            None => can_decide(view, realm, &request.row, caller)?,
        };
        permission_cache.insert(request.row.groups.clone(), is_permitted);
        if is_permitted {
            permitted.push(request);
        }
    }
    Ok(permitted)
}

/// Lists the requests with one of these statuses, oldest first, for callers who may see all requests.
///
/// # Errors
/// When storage fails, or the caller lacks permission.
pub fn list(
    view: &View<'_>,
    realm: &StoredRecord<Realms>,
    statuses: &[RequestStatus],
    caller: &Caller,
) -> Result<Vec<StoredRecord<RegistrationRequests>>, AbortError> {
    access::authorize(view, &realm.key, caller, Permission::ReadRegistrations)?;
    load_by_status(view, realm, statuses)
}

fn load_by_status(
    view: &View<'_>,
    realm: &StoredRecord<Realms>,
    statuses: &[RequestStatus],
) -> Result<Vec<StoredRecord<RegistrationRequests>>, AbortError> {
    let mut requests = Vec::new();
    for status in statuses {
        requests.extend(registration::list(view, &realm.key, *status)?);
    }
    requests.sort_by_key(|request| (request.row.created_ms, request.id()));
    Ok(requests)
}

/// A registration request with its groups and email resolved.
#[derive(Clone, Debug)]
pub struct ResolvedRegistration {
    /// The stored request.
    pub request: StoredRecord<RegistrationRequests>,
    /// The full names of the groups that the applicant would join.
    pub groups: Vec<String>,
    /// The outbox record of the last email to the applicant, including the mail server's response. `None` if there was
    /// no email or it is no longer stored.
    pub last_email: Option<OutboxMessage>,
}

/// Builds the view of a registration request for a caller who may see it.
///
/// # Errors
/// When storage fails.
pub fn resolve(
    read: &dyn Read,
    request: StoredRecord<RegistrationRequests>,
) -> Result<ResolvedRegistration, AbortError> {
    let realm = &request.key.0;
    let names = request.row.groups()?.into_iter().map(|id| group::full_name(read, realm, id));
    let groups = names.collect::<Result<Vec<_>, _>>()?.into_iter().flatten().collect();
    let last_email = match request.row.message_id()? {
        Some(message) => read.get::<Outbox>(&(realm.to_string(), message))?.map(|message| message.row),
        None => None,
    };
    Ok(ResolvedRegistration { request, groups, last_email })
}

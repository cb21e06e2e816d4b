//! Lists the registration requests that a caller may see.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read, Stored, View};
use woad_identity::access::{self, Caller, Right};
use woad_identity::domain::group;
use woad_identity::outbox::{Message, Outbox};
use woad_identity::realm::Realms;
use woad_identity::registration::{self, RegistrationRequests, RequestStatus};

use super::rights::decides;

/// Lists the requests that this caller may decide, oldest first. Those with the status `new` await the applicant's
/// confirmation, but can also be decided.
///
/// # Errors
/// When storage fails.
pub fn waiting(
    view: &View<'_>,
    realm: &Stored<Realms>,
    caller: &Caller,
) -> Result<Vec<Stored<RegistrationRequests>>, Abort> {
    // Check each combination of groups only once: there are few combinations, but perhaps a thousand requests.
    let mut known: BTreeMap<Vec<Vec<u8>>, bool> = BTreeMap::new();
    let mut kept = Vec::new();
    for request in all(view, realm, &[RequestStatus::New, RequestStatus::Confirmed])? {
        let may = match known.get(&request.row.groups) {
            Some(may) => *may,
            None => decides(view, &realm.key, &request.row, caller)?,
        };
        known.insert(request.row.groups.clone(), may);
        if may {
            kept.push(request);
        }
    }
    Ok(kept)
}

/// Lists the requests with one of these statuses, oldest first, for callers who may see all requests.
///
/// # Errors
/// When storage fails, or the caller lacks permission.
pub fn list(
    view: &View<'_>,
    realm: &Stored<Realms>,
    of: &[RequestStatus],
    caller: &Caller,
) -> Result<Vec<Stored<RegistrationRequests>>, Abort> {
    access::may(view, &realm.key, caller, Right::ReadRegistrations)?;
    all(view, realm, of)
}

fn all(
    view: &View<'_>,
    realm: &Stored<Realms>,
    of: &[RequestStatus],
) -> Result<Vec<Stored<RegistrationRequests>>, Abort> {
    let mut all = Vec::new();
    for status in of {
        all.extend(registration::list(view, &realm.key, *status)?);
    }
    all.sort_by_key(|request| (request.row.created_ms, request.key.1));
    Ok(all)
}

/// A registration request with its groups and email resolved.
#[derive(Clone, Debug)]
pub struct Application {
    /// The stored request.
    pub request: Stored<RegistrationRequests>,
    /// The full names of the groups that the applicant would join.
    pub groups: Vec<String>,
    /// The outbox record of the last email to the applicant, including the mail server's response. `None` if there was
    /// no email or it is no longer stored.
    pub mail: Option<Message>,
}

/// Builds the view of a registration request for a caller who may see it.
///
/// # Errors
/// When storage fails.
pub fn show(read: &impl Read, request: Stored<RegistrationRequests>) -> Result<Application, Abort> {
    let realm = &request.key.0;
    let names = request.row.groups()?.into_iter().map(|id| group::full_name(read, realm, id));
    let groups = names.collect::<Result<Vec<_>, _>>()?.into_iter().flatten().collect();
    let mail = match request.row.message()? {
        Some(message) => read.get::<Outbox>(&(realm.to_string(), message))?.map(|message| message.row),
        None => None,
    };
    Ok(Application { request, groups, mail })
}

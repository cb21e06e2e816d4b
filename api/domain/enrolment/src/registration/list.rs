//! Which applications there are, as far as somebody may see them.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read, Stored, View};
use woad_identity::access::{self, Caller, Right};
use woad_identity::domain::group;
use woad_identity::outbox::{Message, Outbox};
use woad_identity::realm::Realms;
use woad_identity::registration::{self, RegistrationRequests, RequestStatus};

use super::rights::decides;

/// The applications that this caller may decide on, the oldest first. Those with the status `new` wait for the applicant, but can be
/// decided as well.
///
/// # Errors
/// When storage fails.
pub fn waiting(
    view: &View<'_>,
    realm: &Stored<Realms>,
    caller: &Caller,
) -> Result<Vec<Stored<RegistrationRequests>>, Abort> {
    // Each combination of groups is looked at once: there are few of these, and perhaps a thousand applications.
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

/// The applications with one of these statuses, the oldest first, for callers who may see all.
///
/// # Errors
/// When storage fails, or the caller may not.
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

/// An application, with what its record names by ids.
#[derive(Clone, Debug)]
pub struct Application {
    /// The application.
    pub request: Stored<RegistrationRequests>,
    /// The full names of the groups to which it leads.
    pub groups: Vec<String>,
    /// What became of the last mail to the applicant, in the mail server's own words; `None`: there was none, or that is forgotten.
    pub mail: Option<Message>,
}

/// An application as those who may see it are shown it.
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

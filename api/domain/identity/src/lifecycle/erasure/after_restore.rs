//! After a restore, reapplies the erasures that happened after the restore point.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, AuditChain, Read, StoredRecord, Table as _, Tx, View};
use serde_json::Value;

use super::fingerprint::{FingerprintHasher, UserFingerprint};
use super::record::{ErasedUser, ErasedUsers, UserTraces};
use super::restored_emails::RestoredEmails;
use super::start::build_record;
use crate::RecordKey as _;
use crate::access::Caller;
use crate::events::event;
use crate::ids::{RealmId, UserId};
use crate::lifecycle::registration::{self, RequestStatus};
use crate::users::user::{self, User, UserNotBefore, Users};

/// Number of users or registration requests read per batch.
const BATCH_SIZE: usize = 1_000;

/// An erasure that happened after the restore point, and must be reapplied.
#[derive(Clone, Debug)]
pub struct ReappliedErasure {
    /// The erasure's record in the latest state.
    erasure_record: StoredRecord<ErasedUsers>,
    /// The user's ID, if they are known at the restore point.
    user_id: Option<UserId>,
    /// The email addresses in the restore point's records that match the user's fingerprints.
    restored_emails: Vec<String>,
    /// Those of the user's email addresses with which another user was applying at the restore point.
    applicant_emails: Vec<String>,
}

/// Lists the users who are erased in the latest state but not at the restore point. Both states have the same secret,
/// by which the users at the restore point are recognised.
///
/// # Errors
/// When storage fails.
pub fn list_erased_since(
    restore_point: &View<'_>,
    last: &View<'_>,
    realm: &RealmId,
) -> Result<Vec<ReappliedErasure>, AbortError> {
    if last.level() < ErasedUsers::SINCE {
        return Ok(Vec::new());
    }
    let mut pending = BTreeMap::<UserFingerprint, ReappliedErasure>::new();
    for erasure_record in last.scan::<ErasedUsers>(realm, None, usize::MAX)? {
        if restore_point.get::<ErasedUsers>(&erasure_record.key)?.is_none()
            && let Ok(fingerprint) = erasure_record.row.id_fingerprint.as_slice().try_into()
        {
            pending.insert(
                fingerprint,
                ReappliedErasure {
                    erasure_record,
                    user_id: None,
                    restored_emails: Vec::new(),
                    applicant_emails: Vec::new(),
                },
            );
        }
    }
    if pending.is_empty() {
        return Ok(Vec::new());
    }
    let hasher = FingerprintHasher::load(last, realm)?;
    let fingerprints = pending.values().flat_map(|reapplied| &reapplied.erasure_record.row.fingerprints);
    let restored_emails = RestoredEmails::find(restore_point, realm, &hasher, fingerprints)?;
    for reapplied in pending.values_mut() {
        let ErasedUser { fingerprints, traces, .. } = &reapplied.erasure_record.row;
        reapplied.restored_emails = restored_emails.list(fingerprints);
        for address in traces.as_ref().map_or(&reapplied.restored_emails, |unfinished| &unfinished.emails) {
            if has_other_applicant(restore_point, last, realm, address)? {
                reapplied.applicant_emails.push(address.clone());
            }
        }
    }
    let mut after = None;
    let mut match_user = |id: UserId| -> Result<(), AbortError> {
        let Some(reapplied) = pending.get_mut(&hasher.hash_id(id)) else { return Ok(()) };
        // A user who was readmitted, and returned with their previous ID, is kept.
        if user::get(last, realm, id)?.is_none() {
            reapplied.user_id = Some(id);
        }
        Ok(())
    };
    loop {
        let users = restore_point.scan::<Users>(realm, after.as_ref(), BATCH_SIZE)?;
        users.iter().try_for_each(|account| match_user(account.id()))?;
        match users.last().filter(|_| users.len() == BATCH_SIZE) {
            Some(last) => after = Some(last.key.clone()),
            None => break,
        }
    }
    // Users who were deleted before the restore point still appear in the audit log, and have a marker.
    restore_point
        .list_markers::<UserNotBefore>(realm, usize::MAX)?
        .into_iter()
        .try_for_each(|(_, id)| match_user(id))?;
    // An applicant's request already has the ID of the user that its approval creates.
    for status in RequestStatus::ALL.into_iter().filter(|status| status.is_open()) {
        let mut requests = registration::list_page(restore_point, realm, status, None, BATCH_SIZE)?;
        while !requests.is_empty() {
            requests.iter().try_for_each(|request| match_user(request.row.account()?))?;
            requests = registration::list_page(restore_point, realm, status, requests.last(), BATCH_SIZE)?;
        }
    }
    Ok(pending.into_values().collect())
}

/// Whether an open registration request at the restore point has this address, and led to a user who still exists.
fn has_other_applicant(
    restore_point: &View<'_>,
    last: &View<'_>,
    realm: &RealmId,
    address: &str,
) -> Result<bool, AbortError> {
    for request in registration::list_by_email(restore_point, realm, address)? {
        if request.row.status().is_ok_and(RequestStatus::is_open)
            && user::get(last, realm, request.row.account()?)?.is_some()
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Keeps an erasure from removing a name or email address that belonged to another user at the restore point, and that
/// user's registration requests.
fn spare_restored_users(read: &dyn Read, realm: &RealmId, mut traces: UserTraces) -> Result<UserTraces, AbortError> {
    for address in &traces.emails {
        if !traces.shared_emails.contains(address)
            && user::find_by_email(read, realm, address)?.iter().any(|account| traces.id != account.id().0)
        {
            traces.shared_emails.push(address.clone());
        }
    }
    for address in &traces.shared_emails {
        for request in registration::list_by_email(read, realm, address)? {
            if request.row.account != traces.id {
                traces.registration_requests.retain(|request_id| *request_id != request.id().0);
            }
        }
    }
    if user::find_by_name(read, realm, &traces.user_name)?.is_some() {
        traces.user_name.clear();
    }
    traces.later_user_names = list_unused_names(read, realm, traces.later_user_names.iter())?;
    Ok(traces)
}

/// Returns those of the user names that no user has.
fn list_unused_names<'a>(
    read: &dyn Read,
    realm: &RealmId,
    names: impl Iterator<Item = &'a String>,
) -> Result<Vec<String>, AbortError> {
    let mut unused = Vec::new();
    for name in names {
        if user::find_by_name(read, realm, name)?.is_none() {
            unused.push(name.clone());
        }
    }
    Ok(unused)
}

/// Adds the identifiers that the user had at the erasure to those at the restore point. For an email address that the
/// user had at the restore point, that state alone decides whether it is shared.
fn add_later_traces(traces: &mut UserTraces, later: UserTraces) {
    traces.later_user_names = later.user_names().cloned().collect();
    traces.ips = later.ips;
    traces.registration_requests.extend(later.registration_requests);
    for address in later.emails {
        if traces.emails.contains(&address) {
            continue;
        }
        let is_shared = match traces.emails.iter().find(|known| user::email_key(known) == user::email_key(&address)) {
            Some(other_spelling) => traces.shared_emails.contains(other_spelling),
            None => later.shared_emails.contains(&address),
        };
        if is_shared {
            traces.shared_emails.push(address.clone());
        }
        traces.emails.push(address);
    }
}

/// Returns the identifiers that the user had at the erasure, as far as they are known. An unfinished erasure has all of
/// them. Of a completed one, only the email addresses that the restored records have can be recognised.
fn load_later_traces(tx: &Tx<'_>, reapplied: &ReappliedErasure) -> Result<Option<UserTraces>, AbortError> {
    let (realm, pseudonym) = &reapplied.erasure_record.key;
    let mut traces = match &reapplied.erasure_record.row.traces {
        Some(unfinished) => unfinished.clone(),
        None if reapplied.restored_emails.is_empty() => return Ok(None),
        None => {
            // A user who is unknown at the restore point has no ID to search for, so one that appears nowhere is used.
            let id = reapplied.user_id.map_or_else(|| pseudonym.0.map(|byte| !byte), |id| id.0);
            UserTraces { id: id.to_vec(), emails: reapplied.restored_emails.clone(), ..UserTraces::default() }
        }
    };
    traces.shared_emails.extend(reapplied.applicant_emails.iter().cloned());
    let mut traces = spare_restored_users(tx, realm, traces)?;
    for address in traces.emails.iter().filter(|address| !traces.shared_emails.contains(address)) {
        for request in registration::list_by_email(tx, realm, address)? {
            let request_id = request.id().0.to_vec();
            if !traces.registration_requests.contains(&request_id) {
                traces.registration_requests.push(request_id);
            }
        }
    }
    Ok(Some(traces))
}

/// Collects the identifiers of a user who is known at the restore point, and adds those that they had at the erasure.
fn collect_traces(
    tx: &Tx<'_>,
    realm: &RealmId,
    id: UserId,
    account: Option<&User>,
    later: Option<UserTraces>,
) -> Result<Option<UserTraces>, AbortError> {
    let Some(mut traces) = build_record(tx, realm, id, account.unwrap_or(&User::default()))?.traces else {
        return Ok(None);
    };
    if account.is_none() {
        traces
            .emails
            .extend(registration::list_by_account(tx, realm, id)?.into_iter().map(|request| request.row.email));
        traces = spare_restored_users(tx, realm, traces)?;
    }
    if let Some(later) = later {
        add_later_traces(&mut traces, later);
    }
    Ok(Some(traces))
}

/// Erases one of these users from the restored state, in a transaction of the new incarnation. The job does the rest
/// once the cluster is running.
///
/// # Errors
/// When storage fails.
pub fn erase_again(tx: &mut Tx<'_>, reapplied: &ReappliedErasure) -> Result<(), AbortError> {
    let (realm, pseudonym) = &reapplied.erasure_record.key;
    let record = &reapplied.erasure_record.row;
    let account = reapplied.user_id.map(|id| user::get(tx, realm, id)).transpose()?.flatten();
    // A state from before the last upgrade cannot record erasures, so the user is only deleted there.
    if tx.level() >= ErasedUsers::SINCE {
        let later = load_later_traces(tx, reapplied)?;
        let (traces, removed) = match reapplied.user_id {
            // The user's records are back, and are counted again.
            Some(id) => {
                (collect_traces(tx, realm, id, account.as_ref().map(|account| &account.row), later)?, Vec::new())
            }
            // An unfinished erasure continues, because the restore of a single realm keeps the audit log.
            None => (later, record.removed.clone()),
        };
        let done_ms = if traces.is_some() { 0 } else { record.done_ms.max(record.erased_ms) };
        let row = ErasedUser { done_ms, removed, traces, ..record.clone() };
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<ErasedUsers>(reapplied.erasure_record.key.clone(), row)?;
    }
    if let Some(account) = account {
        user::write_tombstone(tx, &account)?;
        let chain = AuditChain::Realm(realm.to_string());
        event::record(tx, &chain, "user.erase", &pseudonym.to_string(), Value::Null, &Caller::system())?;
    }
    Ok(())
}

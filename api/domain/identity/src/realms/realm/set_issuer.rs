//! Changes a realm's issuer, and retires previous issuers.

use raft_store_core::{AbortError, ClusterLevel, DAY_SECS, Read, StoredRecord, Timestamp, Tx, TxDecision, View};
use serde_json::json;

use super::create::MAX_HOSTS;
use super::issuer::Issuer;
use super::record::{PreviousIssuer, Realm, RealmByHost, Realms};
use crate::access::{self, Caller, Permission};
use crate::clients::client::{self, Client, Clients, OriginConflictError, find_origin_conflict};
use crate::clients::workload;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{ClientId, RealmId};
use crate::{TxResult, fail};

/// The maximum number of previous issuers that a realm accepts at the same time.
pub const MAX_PREVIOUS_ISSUERS: usize = 3;
/// The longest period for which an operator can have a previous issuer accepted.
pub const MAX_ACCEPT_SECONDS: u64 = 365 * DAY_SECS;
/// The time that is added to the lifetime of tokens, for the clocks of the services that validate them.
const CLOCK_SKEW_MS: u64 = 60_000;
/// The number of clients that are read at a time.
const PAGE_SIZE: usize = 500;

/// A change of a realm's issuer.
#[derive(Clone, Debug)]
pub struct IssuerChange {
    /// The new issuer.
    pub issuer: Issuer,
    /// How long the current issuer stays accepted. With `None`, it is accepted until its tokens have expired.
    pub accept_seconds: Option<u64>,
}

/// An error from changing a realm's issuer, or from retiring a previous one.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SetIssuerError {
    /// The realm does not exist.
    #[error("no such realm")]
    NotFound,
    /// Nodes of the previous release would reject the tokens of the previous issuer.
    #[error("the issuer can be changed once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    UpgradeNotFinalised,
    /// The new issuer is the current one.
    #[error("the realm already has this issuer")]
    Unchanged,
    /// The period is zero or too long.
    #[error("the previous issuer must be accepted for between 1 second and 365 days")]
    InvalidPeriod,
    /// The realm accepts as many previous issuers as it can.
    #[error(
        "the realm already accepts {MAX_PREVIOUS_ISSUERS} previous issuers: wait, or run `woadctl realm retire-issuer`"
    )]
    TooManyIssuers,
    /// The realm has no room for the new issuer's host.
    #[error("the realm already has {MAX_HOSTS} host names: remove one first")]
    TooManyHosts,
    /// Another realm has the new issuer's host.
    #[error("the realm {0} holds this host name")]
    HostTaken(RealmId),
    /// A deleted realm has the new issuer's host.
    #[error("the deleted realm {0} holds this host name until it is purged")]
    HostHeldByDeletedRealm(RealmId),
    /// An application behind forward authentication runs on the new issuer's host.
    #[error(transparent)]
    HostUsedByClient(OriginConflictError),
    /// A workload issuer or a client has the URL. The realm's own tokens would pass for credentials.
    #[error("a workload issuer or a client of the realm is identified by this URL: delete it first")]
    UrlInUse,
    /// The issuer to retire is not a previous issuer.
    #[error("this is not a previous issuer of the realm; `woadctl realm show` lists them")]
    NotPrevious,
}

impl ClassifiedError for SetIssuerError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-realm"),
            Self::NotPrevious => (ErrorClass::NotFound, "no-such-issuer"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
            Self::Unchanged | Self::UrlInUse => (ErrorClass::AlreadyExists, "issuer-taken"),
            Self::HostTaken(_) | Self::HostHeldByDeletedRealm(_) | Self::HostUsedByClient(_) => {
                (ErrorClass::AlreadyExists, "host-taken")
            }
            Self::TooManyIssuers | Self::TooManyHosts => (ErrorClass::Unprocessable, "invalid-realm"),
            Self::InvalidPeriod => (ErrorClass::Invalid, "invalid-realm"),
        }
    }
}

/// Changes a realm's issuer. The current one stays accepted for a while, and its host stays among the realm's hosts.
///
/// # Errors
/// Returns [`SetIssuerError`] as the inner error, in which case nothing is written.
pub fn set_issuer(
    tx: &mut Tx<'_>,
    id: &RealmId,
    change: &IssuerChange,
    caller: &Caller,
) -> TxResult<Realm, SetIssuerError> {
    let write_access = access::authorize(tx, id, caller, Permission::Operate)?;
    let Some(stored) = super::get(tx, id)? else { return fail(SetIssuerError::NotFound) };
    let row = match build_row(tx, &stored, change, caller)? {
        Ok(row) => row,
        Err(error) => return fail(error),
    };
    // An issuer's host is among its realm's hosts, and no other realm has this host.
    tx.put::<Realms>(id.clone(), row.clone())?.map_err(|_| AbortError::corrupt("realm index"))?;
    let until_ms = row.previous_issuers.first().map(|previous| previous.accepted_until_ms);
    let changes = json!({ "issuer": row.issuer, "previous": stored.row.issuer, "accepted_until_ms": until_ms });
    write_access.record_event(tx, "realm.set_issuer", id.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(row)))
}

/// Stops accepting a previous issuer immediately. Its host stays among the realm's hosts.
///
/// # Errors
/// Returns [`SetIssuerError`] as the inner error, in which case nothing is written.
pub fn retire_issuer(tx: &mut Tx<'_>, id: &RealmId, issuer: &str, caller: &Caller) -> TxResult<(), SetIssuerError> {
    let write_access = access::authorize(tx, id, caller, Permission::Operate)?;
    let Some(StoredRecord { mut row, .. }) = super::get(tx, id)? else { return fail(SetIssuerError::NotFound) };
    let Some(position) = row.previous_issuers.iter().position(|previous| previous.issuer == issuer) else {
        return fail(SetIssuerError::NotPrevious);
    };
    row.previous_issuers.remove(position);
    tx.put::<Realms>(id.clone(), row)?.map_err(|_| AbortError::corrupt("realm index"))?;
    write_access.record_event(tx, "realm.retire_issuer", id.as_str(), json!({ "issuer": issuer }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Validates a change, and returns the realm's record after it. The first previous issuer is the one being replaced.
pub(super) fn build_row(
    read: &dyn Read,
    stored: &StoredRecord<Realms>,
    change: &IssuerChange,
    caller: &Caller,
) -> Result<Result<Realm, SetIssuerError>, AbortError> {
    if let Some(error) = find_error(read, stored, change, caller)? {
        return Ok(Err(error));
    }
    let now = read.now();
    let mut row = stored.row.clone();
    row.previous_issuers.retain(|previous| previous.is_accepted(now) && previous.issuer != change.issuer.as_str());
    if row.previous_issuers.len() >= MAX_PREVIOUS_ISSUERS {
        return Ok(Err(SetIssuerError::TooManyIssuers));
    }
    let accepted_until = match change.accept_seconds {
        Some(seconds) => now.plus_ms(seconds * 1000),
        None => find_last_expiry(read.unguarded(), stored)?,
    };
    let previous = PreviousIssuer { issuer: stored.row.issuer.clone(), accepted_until_ms: accepted_until.0 };
    row.previous_issuers.insert(0, previous);
    change.issuer.as_str().clone_into(&mut row.issuer);
    let host = change.issuer.host().as_str().to_owned();
    if !row.hosts.contains(&host) {
        if row.hosts.len() >= MAX_HOSTS {
            return Ok(Err(SetIssuerError::TooManyHosts));
        }
        if let Some(holder) = read.find::<RealmByHost>(&host)? {
            let is_deleted = holder.row.deletion.is_some();
            let to_error = if is_deleted { SetIssuerError::HostHeldByDeletedRealm } else { SetIssuerError::HostTaken };
            return Ok(Err(to_error(holder.key)));
        }
        if let Some(conflict) = find_origin_conflict(read, std::slice::from_ref(&host))? {
            return Ok(Err(SetIssuerError::HostUsedByClient(conflict)));
        }
        row.hosts.push(host);
    }
    if row.first_issuer_host.is_empty() {
        stored.row.issuer_host().clone_into(&mut row.first_issuer_host);
    }
    Ok(Ok(row))
}

fn find_error(
    read: &dyn Read,
    stored: &StoredRecord<Realms>,
    change: &IssuerChange,
    caller: &Caller,
) -> Result<Option<SetIssuerError>, AbortError> {
    let url = change.issuer.as_str();
    if read.level() < ClusterLevel::RELEASE_0_4 {
        return Ok(Some(SetIssuerError::UpgradeNotFinalised));
    }
    if url == stored.row.issuer {
        return Ok(Some(SetIssuerError::Unchanged));
    }
    if change.accept_seconds.is_some_and(|seconds| !(1..=MAX_ACCEPT_SECONDS).contains(&seconds)) {
        return Ok(Some(SetIssuerError::InvalidPeriod));
    }
    let is_workload_issuer = workload::list(read, &stored.key, caller)?
        .iter()
        .any(|(_, other)| other.issuer.trim_end_matches('/') == url.trim_end_matches('/'));
    let namesake = ClientId::parse(url).ok().map(|id| client::get(read, &stored.key, &id)).transpose()?.flatten();
    Ok((is_workload_issuer || namesake.is_some()).then_some(SetIssuerError::UrlInUse))
}

/// Returns a time by which every access token and ID token of the current issuer has expired.
fn find_last_expiry(view: &View<'_>, realm: &StoredRecord<Realms>) -> Result<Timestamp, AbortError> {
    let mut seconds = realm.row.max_token_seconds();
    // A client's ID token lifetime still applies if the realm's maximum was lowered after it was set.
    for_each_client(view, &realm.key, |client| seconds = seconds.max(client.id_token_validity_seconds))?;
    let last = view.now().plus_ms(u64::from(seconds) * 1000).max(Timestamp(realm.row.earlier_tokens_expire_ms));
    // A node that is cut off issues tokens of the current issuer for the grace period.
    Ok(last.plus_ms(realm.row.grace_ms + CLOCK_SKEW_MS))
}

/// Calls `visit` with each client of a realm.
pub(super) fn for_each_client(
    view: &View<'_>,
    realm: &RealmId,
    mut visit: impl FnMut(&Client),
) -> Result<(), AbortError> {
    let mut after = None;
    loop {
        let page = view.scan::<Clients>(realm, after.as_ref(), PAGE_SIZE)?;
        let Some(last) = page.last() else { return Ok(()) };
        after = Some(last.key.clone());
        for client in &page {
            visit(&client.row);
        }
    }
}

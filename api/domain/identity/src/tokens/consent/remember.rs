//! Stores a user's consent, and merges it with the consent that they gave earlier.

use raft_store_core::{AbortError, Read, Tx};

use super::record::{Consent, ConsentEntry, Consents};
use super::{
    ConsentDuration, ConsentTarget, MAX_AUDIENCE_BYTES, MAX_EARLIER_SCOPE_BYTES, MAX_ENTRIES, ONE_HOUR_MS, covers,
};
use crate::ids::RealmId;
use crate::tokens::scope::{MAX_SCOPES, Scope, ScopeList};

/// Returns the newly consented scopes, followed by as many earlier ones as fit.
pub(super) fn merge_scopes(now: &ScopeList, before: &ScopeList) -> ScopeList {
    let combined: ScopeList = now.iter().chain(before).cloned().collect();
    let mut earlier_bytes = 0;
    let mut fits_limit = |(index, scope): &(usize, &Scope)| {
        if *index >= now.len() {
            earlier_bytes += scope.as_str().len() + 1;
        }
        earlier_bytes <= MAX_EARLIER_SCOPE_BYTES
    };
    combined.iter().take(MAX_SCOPES).enumerate().take_while(&mut fits_limit).map(|(_, scope)| scope.clone()).collect()
}

/// Returns the newly consented audiences and the earlier ones, as far as they fit. The user is prompted again for the
/// rest.
fn merge_audiences(now: &[String], before: &[String]) -> Vec<String> {
    let mut bytes = 0;
    let combined = now.iter().chain(before.iter().filter(|audience| !now.contains(audience)));
    combined
        .take_while(|audience| {
            bytes += audience.len();
            bytes <= MAX_AUDIENCE_BYTES
        })
        .cloned()
        .collect()
}

/// Remembers a user's consent. If both it and the previous consent last until revoked, their scopes are merged;
/// otherwise it replaces the previous one.
pub(crate) fn remember(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    target: &ConsentTarget<'_>,
    scopes: &ScopeList,
    duration: ConsentDuration,
) -> Result<(), AbortError> {
    match duration {
        ConsentDuration::Once => Ok(()),
        ConsentDuration::OneHour => {
            store_entry(tx, realm, target, scopes, tx.now().plus_ms(ONE_HOUR_MS).0, ConsentOrigin::User)
        }
        ConsentDuration::UntilRevoked => store_entry(tx, realm, target, scopes, 0, ConsentOrigin::User),
    }
}

/// Records that a client approved for all users received a user's data without a prompt, so that the user sees it among
/// the clients with access.
pub(crate) fn record_preapproved(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    target: &ConsentTarget<'_>,
    scopes: &ScopeList,
) -> Result<(), AbortError> {
    if covers(tx, realm, target, scopes)? {
        Ok(())
    } else {
        store_entry(tx, realm, target, scopes, 0, ConsentOrigin::Preapproval)
    }
}

/// The reason that a consent entry exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ConsentOrigin {
    /// The user gave their consent.
    User,
    /// The client is approved for all users.
    Preapproval,
}

/// Stores a consent entry. If `expires_ms` is zero, it lasts until revoked.
pub(crate) fn store_entry(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    target: &ConsentTarget<'_>,
    scopes: &ScopeList,
    expires_ms: u64,
    origin: ConsentOrigin,
) -> Result<(), AbortError> {
    let preapproved = origin == ConsentOrigin::Preapproval;
    let now = tx.now();
    let key = (realm.clone(), target.user, target.client.clone());
    let mut row = tx.get::<Consents>(&key)?.map_or_else(Consent::default, |consent| consent.row);
    row.approvals.retain(|entry| entry.is_unexpired(now));
    let is_same_target =
        |entry: &ConsentEntry| entry.redirect_uri == target.redirect_uri && entry.for_all_users == preapproved;
    let before = row.approvals.iter().position(is_same_target);
    let before = before.map(|index| row.approvals.remove(index));
    let before = before.filter(|before| before.expires_ms == 0 && expires_ms == 0);
    let audiences =
        merge_audiences(target.audiences_at(tx.level()), before.as_ref().map_or(&[], |before| &before.audiences));
    let scopes = match before {
        Some(before) => merge_scopes(scopes, &before.scopes()?),
        None => scopes.clone(),
    };
    row.approvals.push(ConsentEntry {
        redirect_uri: target.redirect_uri.to_owned(),
        scope: scopes.to_string(),
        expires_ms,
        given_ms: now.0,
        for_all_users: preapproved,
        audiences,
    });
    let surplus = row.approvals.len().saturating_sub(MAX_ENTRIES);
    row.approvals.drain(..surplus);
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Consents>(key, row)?;
    Ok(())
}

//! The revocation list: everything that invalidates access tokens before they expire, for services that validate tokens
//! offline.
//!
//! An entry is a digest of its target, with a revision. A token that it applies to is revoked if the revision in its
//! `jti` is lower. The list is built from the records that [`active`](super::active) reads, so nothing extra is written
//! for it. Each replica finds the recent ones through its [index by revision](raft_store_core::recent_writes).

use std::collections::BTreeMap;

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{
    AbortError, ClusterLevel, Key, Marker, Read, Revision, StoredRecord, Table, TableId, Timestamp, Tx, View,
    WrittenPage, WrittenSince,
};
use serde_json::json;

use super::active::ConsentNotBefore;
use super::pairwise;
use super::revoked_grant::{RevokedGrant, RevokedGrants};
use super::revoked_token::{RevokedTokens, SKEW_SECONDS};
use crate::RecordKey as _;
use crate::clients::client::{AuthenticatedClient, ClientNotBefore, Clients};
use crate::events::audit;
use crate::ids::{RealmId, UserId};
use crate::realms::realm::{Realm, RealmNotBefore, Realms, Settings};
use crate::restore::PastIncarnations;
use crate::tables;
use crate::tokens::keys::KeyCache;
use crate::users::user::UserNotBefore;

/// The `typ` of a page.
const PAGE_JWT_TYPE: &str = "revocations+jwt";
/// Maximum number of records that one page scans.
const RECORDS_PER_PAGE: usize = 2_000;
/// The time in ms after which every token issued earlier has expired, even one issued from a lagging state.
const RETENTION_MS: u64 = (Settings::MAX_ACCESS_TOKEN_SECONDS as u64 + 60 * SKEW_SECONDS) * 1000;
/// The sector under which the IDs of erased users are encrypted. No client has this sector.
const ERASED_SECTOR: &str = "\0erased";

/// Erased users whose marker was erased with them, by encrypted ID. They are kept as long as one of their tokens may be
/// valid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ErasedSubjects;

impl Table for ErasedSubjects {
    type Key = (RealmId, UserId);
    type Row = RevokedGrant;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::ERASED_SUBJECTS;
    const NAME: &'static str = "subjects of erased people";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;

    fn expires(row: &RevokedGrant) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// Keeps a user on the revocation list when their marker is about to be erased.
pub(crate) fn record_erased_user(tx: &mut Tx<'_>, realm: &RealmId, user: UserId) -> Result<(), AbortError> {
    let subject_key = (realm.clone(), pairwise::to_subject(tx, realm, ERASED_SECTOR, user)?);
    let expires_ms = tx.now().plus_ms(RETENTION_MS).0;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    tx.put::<ErasedSubjects>(subject_key, RevokedGrant { expires_ms }).map(drop)
}

/// The reason a page of the revocation list is not returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RevocationListError {
    /// The client may not introspect.
    #[error("Client is not allowed to perform introspection")]
    NotAllowed,
    /// The cursor is invalid.
    #[error("page must be the value of next from an earlier page")]
    InvalidCursor,
    /// The realm has no active signing key.
    #[error("The revocation list cannot be signed now")]
    SigningUnavailable,
}

/// A page of the list while it is being built.
struct PageBuilder<'a> {
    view: &'a View<'a>,
    realm: &'a RealmId,
    settings: &'a Realm,
    sector: &'a str,
    /// Records written up to this revision are omitted.
    since: Revision,
    /// The key after which the scan of the current kind of record continues.
    after: Option<Vec<u8>>,
    remaining: usize,
    entries: BTreeMap<String, u64>,
}

impl PageBuilder<'_> {
    fn add(&mut self, target: &str, not_before: u64) {
        let hash = digest(&SHA256, target.as_bytes());
        let entry =
            self.entries.entry(BASE64_URL_SAFE_NO_PAD.encode(hash.as_ref().get(..16).unwrap_or_default())).or_default();
        *entry = self.settings.to_token_revision(Revision(not_before)).max(*entry);
    }

    fn subject(&self, user: UserId) -> Result<UserId, AbortError> {
        pairwise::to_subject(self.view, self.realm, self.sector, user)
    }

    fn query(&self) -> WrittenSince<'_, RealmId> {
        WrittenSince { prefix: self.realm, since: self.since, after: self.after.as_deref(), limit: self.remaining }
    }

    /// Accounts for the examined keys and, if they filled the page, remembers where the scan continues.
    fn advance<I>(&mut self, page: WrittenPage<I>) -> Vec<I> {
        self.remaining -= page.examined;
        self.after = page.next;
        page.items
    }

    fn scan_records<T: Table>(&mut self) -> Result<Vec<StoredRecord<T>>, AbortError> {
        let page = self.view.records_written_since::<T>(&self.query())?;
        Ok(self.advance(page))
    }

    fn scan_markers<M: Marker>(&mut self) -> Result<Vec<(M::Key, Revision)>, AbortError> {
        let page = self.view.markers_written_since::<M>(&self.query())?;
        Ok(self.advance(page))
    }

    /// Continues the scan of one kind of record. Returns `false` if there is no such kind.
    fn scan_kind(&mut self, kind: u8) -> Result<bool, AbortError> {
        match kind {
            0 => {
                for token in self.scan_records::<RevokedTokens>()? {
                    self.add(&format!("token {}", token.key.1), token.revision.0 + 1);
                }
            }
            1 => {
                for grant in self.scan_records::<RevokedGrants>()? {
                    self.add(&format!("grant {}", BASE64_URL_SAFE_NO_PAD.encode(grant.id().0)), grant.revision.0);
                }
            }
            2 => {
                for client in self
                    .scan_records::<Clients>()?
                    .iter()
                    .filter(|record| record.row.status_changed_revision != 0 || !record.row.active)
                {
                    // A disabled client's record is written after the revision that it stores.
                    let last = if client.row.active { client.row.status_changed_revision } else { client.revision.0 };
                    self.add(&format!("client {}", client.key.1), last + 1);
                }
            }
            3 => {
                for ((_, client), not_before) in self.scan_markers::<ClientNotBefore>()? {
                    self.add(&format!("client {client}"), not_before.0);
                }
            }
            4 => {
                for ((_, user), not_before) in self.scan_markers::<UserNotBefore>()? {
                    self.add(&format!("subject {}", self.subject(user)?), not_before.0);
                }
            }
            5 => {
                for ((_, user, client), not_before) in self.scan_markers::<ConsentNotBefore>()? {
                    self.add(&format!("consent {} {client}", self.subject(user)?), not_before.0);
                }
            }
            6 if self.view.level() >= ErasedSubjects::SINCE => {
                for erased in self.scan_records::<ErasedSubjects>()? {
                    let user = pairwise::to_user_id(self.view, self.realm, ERASED_SECTOR, erased.user_id())?;
                    self.add(&format!("subject {}", self.subject(user)?), erased.revision.0);
                }
            }
            _ => return Ok(false),
        }
        Ok(true)
    }
}

/// Builds a signed page of the list with the entries written after the position `since`, starting at the cursor `page`.
/// `view` must be linearizable.
///
/// # Errors
/// Inner error: see [`RevocationListError`]. Outer error: when storage fails, or this node is sealed.
pub fn build_revocation_page(
    view: &View<'_>,
    realm: &StoredRecord<Realms>,
    keys: &KeyCache,
    caller: &AuthenticatedClient,
    since: u64,
    page: &str,
) -> Result<Result<String, RevocationListError>, AbortError> {
    if !caller.record().allow_introspection {
        return Ok(Err(RevocationListError::NotAllowed));
    }
    let Ok(cursor) = BASE64_URL_SAFE_NO_PAD.decode(page) else { return Ok(Err(RevocationListError::InvalidCursor)) };
    let (mut kind, after) = cursor.split_first().map_or((0, None), |(kind, key)| (*kind, Some(key.to_vec())));
    if after.as_ref().is_some_and(|key| !is_valid_cursor_key(kind, key, &realm.key)) {
        return Ok(Err(RevocationListError::InvalidCursor));
    }
    let expired = audit::revision_before(view, realm, Timestamp(view.now().0.saturating_sub(RETENTION_MS)))?;
    let sector = caller.record().pairwise_sector.as_str();
    let entries = BTreeMap::new();
    let mut builder = PageBuilder {
        view,
        realm: &realm.key,
        settings: &realm.row,
        sector,
        since: realm.row.to_cluster_revision(since).max(expired),
        after,
        remaining: RECORDS_PER_PAGE,
        entries,
    };
    if let Some(not_before) = view.marker::<RealmNotBefore>(&realm.key)? {
        builder.add("realm", not_before.0);
    }
    while builder.scan_kind(kind)? && builder.after.is_none() {
        kind += 1;
    }
    let next = builder.after.map(|key| BASE64_URL_SAFE_NO_PAD.encode([vec![kind], key].concat()));
    let (position, lost) = (realm.row.to_token_revision(view.revision()), list_lost_revisions(view, &realm.row)?);
    let claims = json!({
        "iss": realm.row.issuer, "aud": caller.id().as_str(), "iat": view.now().seconds(), "sector": sector,
        "since": since, "page": page, "position": position, "next": next, "not_before": builder.entries, "lost": lost,
    });
    let signer = keys.signer(view, &realm.key, realm.row.access_token_alg()?)?.ok();
    Ok(signer
        .and_then(|signer| signer.sign_with_typ(PAGE_JWT_TYPE, claims.to_string().as_bytes()).ok())
        .ok_or(RevocationListError::SigningUnavailable))
}

/// Returns the ranges of token revisions that restores of the cluster or of the realm have revoked.
fn list_lost_revisions(view: &View<'_>, realm: &Realm) -> Result<Vec<[u64; 2]>, AbortError> {
    let mut lost = Vec::from_iter(realm.restore_mark.map(|mark| [0, mark.first_revision.saturating_sub(1)]));
    if view.level() >= PastIncarnations::SINCE {
        for incarnation in 0..crate::restore::incarnation_of(view.revision()) {
            if let Some(past) = view.get::<PastIncarnations>(&incarnation)? {
                let range = crate::restore::lost_revision_range(incarnation, &past.row);
                lost.push(range.map(|revision| realm.to_token_revision(Revision(revision))));
            }
        }
    }
    Ok(lost)
}

/// Returns whether a cursor's key belongs to this kind of record and this realm.
fn is_valid_cursor_key(kind: u8, key: &[u8], realm: &RealmId) -> bool {
    key.starts_with(&realm.to_bytes())
        && match kind {
            0 => <RevokedTokens as Table>::Key::from_bytes(key).is_ok(),
            1 => <RevokedGrants as Table>::Key::from_bytes(key).is_ok(),
            2 | 3 => <Clients as Table>::Key::from_bytes(key).is_ok(),
            4 | 6 => <ErasedSubjects as Table>::Key::from_bytes(key).is_ok(),
            5 => <ConsentNotBefore as Marker>::Key::from_bytes(key).is_ok(),
            _ => false,
        }
}

#[cfg(test)]
#[path = "revocation_list_test.rs"]
mod tests;

//! The revocation list: everything that invalidates access tokens before they expire, for services that validate tokens
//! offline.
//!
//! An entry is a digest of its target, with a revision. A token that it applies to is revoked if the revision in its
//! `jti` is lower. The list is built from the records that [`live`](super::live) reads, so nothing extra is written for
//! it.

use std::collections::BTreeMap;

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{Abort, Key, Level, Marker, Read, Revision, Stored, Table, TableId, Timestamp, Tx, View};
use serde_json::json;

use super::ended_grant::{EndedGrant, EndedGrants};
use super::live::ConsentNotBefore;
use super::pairwise;
use super::revoked::{RevokedTokens, SKEW_SECONDS};
use crate::client::{AuthenticatedClient, ClientNotBefore, Clients};
use crate::ids::{RealmId, UserId};
use crate::keys::KeyCache;
use crate::realm::{RealmNotBefore, Realms, Settings};
use crate::restore::PastLives;
use crate::user::UserNotBefore;
use crate::{audit, tables};

/// The `typ` of a page.
const TYPE: &str = "revocations+jwt";
/// Maximum number of records that one page scans.
const PAGE: usize = 2_000;
/// The time in ms after which every token issued earlier has expired, even one issued from a lagging state.
const LONGEST_MS: u64 = (Settings::MAX_ACCESS_TOKEN as u64 + 60 * SKEW_SECONDS) * 1000;
/// The sector under which the IDs of erased users are encrypted. No client has this sector.
const ERASED: &str = "\0erased";

/// Erased users whose marker was erased with them, by encrypted ID. They are kept as long as one of their tokens may be
/// valid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ErasedSubjects;

impl Table for ErasedSubjects {
    type Key = (RealmId, UserId);
    type Row = EndedGrant;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::ERASED_SUBJECTS;
    const NAME: &'static str = "subjects of erased people";
    const SINCE: Level = Level::PEOPLE;

    fn expires(row: &EndedGrant) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// Keeps a user on the revocation list when their marker is about to be erased.
pub(crate) fn keep_erased(tx: &mut Tx<'_>, realm: &RealmId, person: UserId) -> Result<(), Abort> {
    let (at, expires_ms) =
        ((realm.clone(), pairwise::subject(tx, realm, ERASED, person)?), tx.now().plus_ms(LONGEST_MS).0);
    // Cannot fail with `Taken`: the table has no unique index.
    tx.put::<ErasedSubjects>(at, EndedGrant { expires_ms }).map(drop)
}

/// The reason a page of the revocation list is not returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoRevocations {
    /// The client may not introspect.
    #[error("Client is not allowed to perform introspection")]
    NotAllowed,
    /// The cursor is invalid.
    #[error("page must be the value of next from an earlier page")]
    Page,
    /// The realm has no active signing key.
    #[error("The list can't be signed now")]
    Unsigned,
}

/// A page of the list while it is being built.
struct Reading<'a> {
    view: &'a View<'a>,
    realm: &'a RealmId,
    sector: &'a str,
    /// Records written up to this revision are omitted.
    since: Revision,
    /// The key after which the scan of the current kind of record continues.
    after: Option<Vec<u8>>,
    room: usize,
    entries: BTreeMap<String, u64>,
}

impl Reading<'_> {
    fn add(&mut self, about: &str, not_before: u64) {
        let hash = digest(&SHA256, about.as_bytes());
        let entry =
            self.entries.entry(BASE64_URL_SAFE_NO_PAD.encode(hash.as_ref().get(..16).unwrap_or_default())).or_default();
        *entry = not_before.max(*entry);
    }

    fn subject(&self, person: UserId) -> Result<UserId, Abort> {
        pairwise::subject(self.view, self.realm, self.sector, person)
    }

    /// Accounts for scanned records and, if they filled the page, remembers where the scan continues.
    fn took(&mut self, count: usize, last: Option<&impl Key>) {
        self.room -= count;
        self.after = last.filter(|_| self.room == 0).map(Key::to_bytes);
    }

    fn records<T: Table>(&mut self) -> Result<Vec<Stored<T>>, Abort> {
        let after = self.after.as_deref().map(T::Key::from_bytes).transpose()?;
        let mut all = self.view.scan::<T>(self.realm, after.as_ref(), self.room)?;
        self.took(all.len(), all.last().map(|last| &last.key));
        all.retain(|one| one.revision > self.since);
        Ok(all)
    }

    fn markers<M: Marker>(&mut self) -> Result<Vec<(M::Key, Revision)>, Abort> {
        let mut all = self.view.markers_after::<M>(self.realm, self.after.as_deref(), self.room)?;
        self.took(all.len(), all.last().map(|(key, _)| key));
        all.retain(|(_, at)| *at > self.since);
        Ok(all)
    }

    /// Continues the scan of one kind of record. Returns `false` if there is no such kind.
    fn kind(&mut self, kind: u8) -> Result<bool, Abort> {
        match kind {
            0 => {
                for token in self.records::<RevokedTokens>()? {
                    self.add(&format!("token {}", token.key.1), token.revision.0 + 1);
                }
            }
            1 => {
                for grant in self.records::<EndedGrants>()? {
                    self.add(&format!("grant {}", BASE64_URL_SAFE_NO_PAD.encode(grant.key.1.0)), grant.revision.0);
                }
            }
            2 => {
                for client in self
                    .records::<Clients>()?
                    .iter()
                    .filter(|one| one.row.status_changed_revision != 0 || !one.row.active)
                {
                    // A disabled client's record is written after the revision that it stores.
                    let last = if client.row.active { client.row.status_changed_revision } else { client.revision.0 };
                    self.add(&format!("client {}", client.key.1), last + 1);
                }
            }
            3 => {
                for ((_, client), at) in self.markers::<ClientNotBefore>()? {
                    self.add(&format!("client {client}"), at.0);
                }
            }
            4 => {
                for ((_, person), at) in self.markers::<UserNotBefore>()? {
                    self.add(&format!("subject {}", self.subject(person)?), at.0);
                }
            }
            5 => {
                for ((_, person, client), at) in self.markers::<ConsentNotBefore>()? {
                    self.add(&format!("consent {} {client}", self.subject(person)?), at.0);
                }
            }
            6 if self.view.level() >= ErasedSubjects::SINCE => {
                for erased in self.records::<ErasedSubjects>()? {
                    let person = pairwise::person(self.view, self.realm, ERASED, erased.key.1)?;
                    self.add(&format!("subject {}", self.subject(person)?), erased.revision.0);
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
/// Inner: see [`NoRevocations`]. Outer: when storage fails, or this node is sealed.
pub fn revocations(
    view: &View<'_>,
    realm: &Stored<Realms>,
    keys: &KeyCache,
    caller: &AuthenticatedClient,
    (since, page): (u64, &str),
) -> Result<Result<String, NoRevocations>, Abort> {
    if !caller.record().allow_introspection {
        return Ok(Err(NoRevocations::NotAllowed));
    }
    let Ok(cursor) = BASE64_URL_SAFE_NO_PAD.decode(page) else { return Ok(Err(NoRevocations::Page)) };
    let (mut kind, after) = cursor.split_first().map_or((0, None), |(kind, key)| (*kind, Some(key.to_vec())));
    if after.as_ref().is_some_and(|key| !is_key(kind, key, &realm.key)) {
        return Ok(Err(NoRevocations::Page));
    }
    let expired = audit::revision_before(view, realm.key.as_str(), Timestamp(view.now().0.saturating_sub(LONGEST_MS)))?;
    let (sector, entries) = (caller.record().pairwise_sector.as_str(), BTreeMap::new());
    let mut reading =
        Reading { view, realm: &realm.key, sector, since: Revision(since).max(expired), after, room: PAGE, entries };
    if let Some(at) = view.marker::<RealmNotBefore>(&realm.key)? {
        reading.add("realm", at.0);
    }
    while reading.kind(kind)? && reading.after.is_none() {
        kind += 1;
    }
    let next = reading.after.map(|key| BASE64_URL_SAFE_NO_PAD.encode([vec![kind], key].concat()));
    let mut lost = Vec::new();
    for life in 0..crate::restore::life_of(view.revision()) {
        let past = (view.level() >= PastLives::SINCE).then(|| view.get::<PastLives>(&life)).transpose()?.flatten();
        lost.extend(past.map(|past| crate::restore::lost(life, &past.row)));
    }
    let claims = json!({
        "iss": realm.row.issuer, "aud": caller.id().as_str(), "iat": view.now().seconds(), "sector": sector,
        "since": since, "page": page, "position": view.revision().0, "next": next, "not_before": reading.entries, "lost": lost,
    });
    let signer = keys.signer(view, &realm.key, realm.row.access_token_alg()?)?.ok();
    Ok(signer
        .and_then(|signer| signer.sign_as(TYPE, claims.to_string().as_bytes()).ok())
        .ok_or(NoRevocations::Unsigned))
}

/// Returns whether a cursor's key belongs to this kind of record and this realm.
fn is_key(kind: u8, key: &[u8], realm: &RealmId) -> bool {
    key.starts_with(&realm.to_bytes())
        && match kind {
            0 => <RevokedTokens as Table>::Key::from_bytes(key).is_ok(),
            1 => <EndedGrants as Table>::Key::from_bytes(key).is_ok(),
            2 | 3 => <Clients as Table>::Key::from_bytes(key).is_ok(),
            4 | 6 => <ErasedSubjects as Table>::Key::from_bytes(key).is_ok(),
            5 => <ConsentNotBefore as Marker>::Key::from_bytes(key).is_ok(),
            _ => false,
        }
}

//! Sessions that began at a SAML identity provider, which can terminate them by its own `NameID` and `SessionIndex`.

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::{Abort, Evaluated, Level, Read, Table, TableId, Timestamp, Tx};

use super::end::sign_out;
use super::list::records;
use super::record::{InstituteSession, Session, Sessions};
use crate::access::Caller;
use crate::ids::{RealmId, UserId};
use crate::opaque::TokenHash;
use crate::pending::PendingSignIns;
use crate::tables;

/// Maximum number of users with the same `NameID` at an identity provider whose sessions are terminated. Only a
/// `NameID` that is not a unique identifier has more than one user.
const MAX_NAMESAKES: usize = 4;

/// The record that a user has sessions under a `NameID`.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(crate) struct NameInUse {
    /// When the last of these sessions expires, cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub(crate) ends_ms: u64,
}

/// `NameID`s in use, by realm, the SHA-256 of the entity id and `NameID`, and user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct InstituteNames;

impl Table for InstituteNames {
    type Key = (RealmId, [u8; 32], UserId);
    type Row = NameInUse;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::INSTITUTE_NAMES;
    const NAME: &'static str = "names at institutes";
    const SINCE: Level = Level::PEOPLE;
    fn expires(row: &NameInUse) -> Option<Timestamp> {
        Some(Timestamp(row.ends_ms))
    }
}

fn hashed(institute: &str, name: &str) -> [u8; 32] {
    // An entity id cannot contain a newline.
    digest(&SHA256, format!("{institute}\n{name}").as_bytes()).as_ref().try_into().unwrap_or_default()
}

/// Indexes a session by its `NameID` at its identity provider, if it has one.
pub(super) fn remember(tx: &mut Tx<'_>, realm: &RealmId, session: &Session) -> Result<(), Abort> {
    let Some(there) = &session.institute else { return Ok(()) };
    let key = (realm.clone(), hashed(&there.institute, &there.name), session.user()?);
    let ends_ms = tx.get::<InstituteNames>(&key)?.map_or(0, |old| old.row.ends_ms).max(session.absolute_end_ms);
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<InstituteNames>(key, NameInUse { ends_ms })?;
    Ok(())
}

/// Attaches the identity provider's session to the session or pending sign-in that this transaction has just created
/// under `token`.
///
/// # Errors
/// When storage fails.
pub fn began_at(tx: &mut Tx<'_>, realm: &RealmId, token: &TokenHash, there: &InstituteSession) -> Result<(), Abort> {
    let (key, institute) = ((realm.clone(), *token), Some(Box::new(there.clone())));
    // Cannot fail with `Taken`: neither table has a unique index.
    if let Some(session) = tx.get::<Sessions>(&key)? {
        let row = Session { institute, ..session.row };
        remember(tx, realm, &row)?;
        let _ = tx.put::<Sessions>(key, row)?;
    } else if let Some(mut pending) = tx.get::<PendingSignIns>(&key)? {
        pending.row.institute = institute;
        let _ = tx.put::<PendingSignIns>(key, pending.row)?;
    }
    Ok(())
}

/// Terminates the sessions of a `NameID` at an identity provider: those with the given session indexes, or all of them
/// if no index is given. The caller has verified that the request comes from that provider.
///
/// # Errors
/// When storage fails.
pub fn end_from_institute(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    (institute, name, indexes): (&str, &str, &[String]),
    caller: &Caller,
) -> Result<(), Abort> {
    let prefix = (realm.clone(), hashed(institute, name));
    let is_meant = |there: &InstituteSession| {
        there.institute == institute && there.name == name && (indexes.is_empty() || indexes.contains(&there.index))
    };
    for named in Evaluated::of(tx).before().scan::<InstituteNames>(&prefix, None, MAX_NAMESAKES)? {
        for session in records(tx, realm, named.key.2)? {
            if session.row.institute.as_deref().is_some_and(is_meant) {
                let _ = sign_out(tx, realm, &session.key.1, caller)?;
            }
        }
    }
    Ok(())
}

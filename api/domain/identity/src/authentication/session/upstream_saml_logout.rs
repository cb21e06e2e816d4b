//! Sessions that began at an upstream SAML identity provider, which can terminate them by its own `NameID` and
//! `SessionIndex`.

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::{AbortError, ClusterLevel, EvaluatedTx, Table, TableId, Timestamp, Tx};

use super::list::list_records;
use super::record::{SamlIdpSession, Session, Sessions};
use super::terminate::sign_out;
use crate::RecordKey as _;
use crate::access::Caller;
use crate::authentication::required_action::PendingSignIns;
use crate::ids::{RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::tables;

/// Maximum number of users with the same `NameID` at an identity provider whose sessions are terminated. Only a
/// `NameID` that is not a unique identifier has more than one user.
const MAX_USERS_PER_NAME_ID: usize = 4;

/// The record that a user has sessions under a `NameID`.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(crate) struct NameIdUsage {
    /// When the last of these sessions expires, cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub(crate) expires_ms: u64,
}

/// `NameID`s in use, by realm, the SHA-256 of the entity ID and `NameID`, and user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SamlNameIds;

impl Table for SamlNameIds {
    type Key = (RealmId, [u8; 32], UserId);
    type Row = NameIdUsage;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::SAML_NAME_IDS;
    const NAME: &'static str = "names at institutes";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &NameIdUsage) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

fn hash_name_id(idp: &str, name: &str) -> [u8; 32] {
    // An entity ID cannot contain a newline.
    digest(&SHA256, format!("{idp}\n{name}").as_bytes()).as_ref().try_into().unwrap_or_default()
}

/// Indexes a session by its `NameID` at its identity provider, if it has a `NameID`.
pub(super) fn index_session(tx: &mut Tx<'_>, realm: &RealmId, session: &Session) -> Result<(), AbortError> {
    let Some(idp_session) = &session.idp_session else { return Ok(()) };
    let key = (realm.clone(), hash_name_id(&idp_session.idp_entity_id, &idp_session.name_id), session.user()?);
    let expires_ms = tx.get::<SamlNameIds>(&key)?.map_or(0, |old| old.row.expires_ms).max(session.absolute_expires_ms);
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<SamlNameIds>(key, NameIdUsage { expires_ms })?;
    Ok(())
}

/// Attaches the identity provider's session to the session or pending sign-in that this transaction has just created
/// under `token`.
///
/// # Errors
/// When storage fails.
pub fn set_idp_session(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    token: &TokenHash,
    idp_session: &SamlIdpSession,
) -> Result<(), AbortError> {
    let key = (realm.clone(), *token);
    let idp = Some(Box::new(idp_session.clone()));
    // Cannot fail with `DuplicateKeyError`: neither table has a unique index.
    if let Some(session) = tx.get::<Sessions>(&key)? {
        let row = Session { idp_session: idp, ..session.row };
        index_session(tx, realm, &row)?;
        let _ = tx.put::<Sessions>(key, row)?;
    } else if let Some(mut pending) = tx.get::<PendingSignIns>(&key)? {
        pending.row.idp_session = idp;
        let _ = tx.put::<PendingSignIns>(key, pending.row)?;
    }
    Ok(())
}

/// Terminates the sessions of a `NameID` at an identity provider: those with the given session indexes, or all of them
/// if no index is given. The caller has verified that the request comes from that provider.
///
/// # Errors
/// When storage fails.
pub fn terminate_for_idp(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    idp: &str,
    name: &str,
    indexes: &[String],
    caller: &Caller,
) -> Result<(), AbortError> {
    let prefix = (realm.clone(), hash_name_id(idp, name));
    let is_requested = |idp_session: &SamlIdpSession| {
        idp_session.idp_entity_id == idp
            && idp_session.name_id == name
            && (indexes.is_empty() || indexes.contains(&idp_session.session_index))
    };
    for entry in EvaluatedTx::new(tx).before().scan::<SamlNameIds>(&prefix, None, MAX_USERS_PER_NAME_ID)? {
        for session in list_records(tx, realm, entry.user_id())? {
            if session.row.idp_session.as_deref().is_some_and(is_requested) {
                let _ = sign_out(tx, realm, &session.key.1, caller)?;
            }
        }
    }
    Ok(())
}

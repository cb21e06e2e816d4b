//! Moves users from one identity source to another. A user keeps their ID and everything attached to it.

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Permission};
use woad_identity::unchecked::{self, user as domain_user};
use woad_identity::users::user::{self, Provenance, SourceLink, Users, limits};
use woad_identity::{Caller, ClassifiedError, ErrorClass, RealmId, SourceId, TxResult, UserId, text};

use crate::source::{LOCAL, SourceConfig};

/// An error from moving a user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MoveUserError {
    /// The user does not exist.
    #[error("no such user")]
    UserNotFound,
    /// The identity source does not exist.
    #[error("no such identity source")]
    SourceNotFound,
    /// The external ID is too long or contains control characters.
    #[error("the external id must have at most 256 characters and must not contain a control character")]
    InvalidExternalId,
    /// Another user has this ID or name at the identity source.
    #[error("another user has this id or name at that identity source")]
    IdentityTaken,
}

impl ClassifiedError for MoveUserError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::UserNotFound => (ErrorClass::NotFound, "no-such-user"),
            Self::SourceNotFound => (ErrorClass::Unprocessable, "no-such-identity-manager"),
            Self::InvalidExternalId => (ErrorClass::Invalid, "invalid-user"),
            Self::IdentityTaken => (ErrorClass::AlreadyExists, "identity-taken"),
        }
    }
}

/// Moves a user to an identity source, which identifies them by the given external ID or, if that is empty, by their
/// user name. If `to` is `None`, the user becomes a local user.
///
/// # Errors
/// Inner error: see [`MoveUserError`]; nothing is written in that case.
pub fn move_user(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    to: Option<(&SourceId, &str)>,
    caller: &Caller,
) -> TxResult<(), MoveUserError> {
    let reject = |reason| Ok(TxDecision::NoWrite(Err(reason)));
    access::authorize(tx, realm, caller, Permission::Administer)?;
    let Some(user) = domain_user::get(tx, realm, id)? else { return reject(MoveUserError::UserNotFound) };
    let source = to.map(|(source_id, _)| SourceConfig::load(tx, realm, source_id)).transpose()?.flatten();
    let external_id = to.map_or("", |(_, id)| id.trim());
    if to.is_some() && source.is_none() {
        return reject(MoveUserError::SourceNotFound);
    }
    if text::validate(external_id, 0, limits::TEXT).is_err() {
        return reject(MoveUserError::InvalidExternalId);
    }
    let is_unchanged = match (&user.row.managed, &source) {
        (Some(managed), Some(source)) => {
            user.row.is_from_source(&source.id) && ["", &managed.external_id].contains(&external_id)
        }
        (managed, source) => managed.is_none() && source.is_none(),
    };
    if is_unchanged {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    match reassign_user(tx, &user, source.as_ref().map(|source| (source, external_id)), caller)? {
        Some(_) => Ok(TxDecision::Commit(Ok(()))),
        None => reject(MoveUserError::IdentityTaken),
    }
}

/// Assigns a user to another source and returns the updated record. Returns `None`, and writes nothing, if another user
/// has the external ID. The new source may replace whatever the old one provided. A user whom the old source suspended
/// stays suspended until an administrator resumes them.
pub(crate) fn reassign_user(
    tx: &mut Tx<'_>,
    user: &StoredRecord<Users>,
    to: Option<(&SourceConfig, &str)>,
    actor: &Caller,
) -> Result<Option<StoredRecord<Users>>, AbortError> {
    let (realm, id) = &user.key;
    let old = user.row.managed.as_deref();
    let managed = to.map(|(source, external_id)| SourceLink {
        source_id: source.id.to_string(),
        external_id: external_id.to_owned(),
        login: old.map_or(&user.row.user_name, |old| &old.login).clone(),
        groups: old.map_or_default(|old| old.groups.clone()),
        authenticated_ms: tx.now().0,
        ..SourceLink::default()
    });
    let Ok(mut moved) = domain_user::set_source_link(tx, user, managed)? else { return Ok(None) };
    let privileged_caller = unchecked::elevated_caller(actor);
    for account in user
        .row
        .linked
        .iter()
        .filter(|linked| linked.provenance == Provenance::IdentitySource.to_stored() && to.is_some())
    {
        moved = user::unlink_identity(tx, realm, *id, account, &privileged_caller)?.into_inner().unwrap_or(moved);
    }
    if to.is_some_and(|(source, _)| source.kind.checks_passwords()) {
        domain_user::delete_password(tx, user)?;
    }
    let changes = json!({
        "from_manager": old.map_or(LOCAL, |old| &old.source_id),
        "to_manager": to.map_or(LOCAL, |(source, _)| source.id.as_str()),
    });
    unchecked::record_event(
        tx,
        &unchecked::unchecked_access(realm, actor),
        "user.set_manager",
        &id.to_string(),
        changes,
    )?;
    Ok(Some(moved))
}

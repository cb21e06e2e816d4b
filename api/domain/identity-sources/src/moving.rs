//! Moves users from one identity source to another. A user keeps their ID and everything attached to it.

use raft_store_core::{Abort, Read as _, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Right};
use woad_identity::domain::{self, user as people};
use woad_identity::user::{self, Managed, Provenance, Users, limits};
use woad_identity::{Caller, Class, Decided, ManagerId, RealmId, Refusal, UserId, text};

use crate::source::{LOCAL, Source};

/// An error from moving a user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotMoved {
    /// The user does not exist.
    #[error("no such user")]
    NoSuchUser,
    /// The identity source does not exist.
    #[error("no such identity source")]
    NoSuchManager,
    /// The external ID is too long or contains control characters.
    #[error("the external id must have at most 256 characters and must not contain a control character")]
    Invalid,
    /// Another user has this ID or name at the identity source.
    #[error("another user has this id or name at that identity source")]
    Taken,
}

impl Refusal for NotMoved {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchUser => (Class::NotFound, "no-such-user"),
            Self::NoSuchManager => (Class::Unfit, "no-such-identity-manager"),
            Self::Invalid => (Class::Invalid, "invalid-user"),
            Self::Taken => (Class::Taken, "identity-taken"),
        }
    }
}

/// Moves a user to an identity source, which identifies them by the given external ID or, if that is empty, by their
/// user name. If `to` is `None`, the user becomes a local user.
///
/// # Errors
/// Inner: see [`NotMoved`]; nothing is written in that case.
pub fn move_person(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    to: Option<(&ManagerId, &str)>,
    caller: &Caller,
) -> Decided<(), NotMoved> {
    let refuse = |why| Ok(TxDecision::NoWrite(Err(why)));
    access::may(tx, realm, caller, Right::Administer)?;
    let Some(person) = people::get(tx, realm, id)? else { return refuse(NotMoved::NoSuchUser) };
    let source = to.map(|(manager, _)| Source::get(tx, realm, manager)).transpose()?.flatten();
    let external_id = to.map_or("", |(_, id)| id.trim());
    if to.is_some() && source.is_none() {
        return refuse(NotMoved::NoSuchManager);
    }
    if text::check(external_id, 0, limits::TEXT).is_err() {
        return refuse(NotMoved::Invalid);
    }
    let is_there = match (&person.row.managed, &source) {
        (Some(managed), Some(source)) => {
            person.row.is_of(&source.id) && ["", &managed.external_id].contains(&external_id)
        }
        (managed, source) => managed.is_none() && source.is_none(),
    };
    if is_there {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    match hand_over(tx, &person, source.as_ref().map(|source| (source, external_id)), caller)? {
        Some(_) => Ok(TxDecision::Commit(Ok(()))),
        None => refuse(NotMoved::Taken),
    }
}

/// Assigns a user to another source and returns the updated record. Returns `None`, and writes nothing, if another user
/// has the external ID. The new source may replace whatever the old one provided. A user whom the old source suspended
/// stays suspended until an administrator resumes them.
pub(crate) fn hand_over(
    tx: &mut Tx<'_>,
    person: &Stored<Users>,
    to: Option<(&Source, &str)>,
    by: &Caller,
) -> Result<Option<Stored<Users>>, Abort> {
    let ((realm, id), old) = (&person.key, person.row.managed.as_deref());
    let managed = to.map(|(source, external_id)| Managed {
        manager: source.id.to_string(),
        external_id: external_id.to_owned(),
        login: old.map_or(&person.row.user_name, |old| &old.login).clone(),
        groups: old.map(|old| old.groups.clone()).unwrap_or_default(),
        vouched_ms: tx.now().0,
        ..Managed::default()
    });
    let Ok(mut moved) = people::set_managed(tx, person, managed)? else { return Ok(None) };
    let entrusted = domain::entrusted(by);
    for account in
        person.row.linked.iter().filter(|one| one.provenance == Provenance::Upstream.stored() && to.is_some())
    {
        moved = user::unlink_identity(tx, realm, *id, account, &entrusted)?.into_inner().unwrap_or(moved);
    }
    if to.is_some_and(|(source, _)| source.kind.checks_passwords()) {
        people::forget_password(tx, person)?;
    }
    let changes = json!({
        "from_manager": old.map_or(LOCAL, |old| &old.manager),
        "to_manager": to.map_or(LOCAL, |(source, _)| source.id.as_str()),
    });
    domain::record(tx, &domain::proven(realm, by), "user.set_manager", &id.to_string(), changes)?;
    Ok(Some(moved))
}

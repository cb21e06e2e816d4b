//! Repeats, in the state at the restore point, the revocations that were made after it.

mod app_role;
mod client;
mod group;
mod person;

use raft_store_core::{Abort, Chain, Read, Tx};
use serde_json::json;

use super::kind::Kind;
use super::signing_keys;
use super::withdrawal::{Object, Withdrawal};
use crate::access::Caller;
use crate::app_role::{Assignment, Assignments};
use crate::client::registration;
use crate::consent::Consents;
use crate::group::GroupManagers;
use crate::ids::RealmId;
use crate::invitation::Invitations;
use crate::realm::{self, RealmNotBefore};
use crate::role::{GivenRole, GivenRoles, Holder};
use crate::token::ConsentNotBefore;
use crate::token::revoked::RevokedTokens;
use crate::user::UserNotBefore;
use crate::{audit, event, grant, user};

pub(super) use app_role::{is_deleted as is_role_deleted, lost_includes};
pub(super) use group::left;
pub(super) use person::lost_identity;

/// Repeats one revocation and returns whether it changed anything. It changes nothing if the user, client or realm does
/// not exist at the restore point. New passwords and secrets are copied from `last` unchanged and still sealed, so that
/// the new one works and the old one is rejected.
///
/// A user may lose their role or be suspended even if they are the realm's only administrator at the restore point.
/// Operators then have to appoint another administrator.
///
/// # Errors
/// When storage fails.
pub fn repeat(tx: &mut Tx<'_>, last: &impl Read, withdrawal: &Withdrawal) -> Result<bool, Abort> {
    repeat_with(tx, last, withdrawal, true)
}

/// Like [`repeat`]. If `copies_credentials` is `false`, a replaced password or client credential is removed, and second
/// factors stay as they are at the restore point.
pub(super) fn repeat_with(
    tx: &mut Tx<'_>,
    last: &impl Read,
    withdrawal: &Withdrawal,
    copies_credentials: bool,
) -> Result<bool, Abort> {
    let chain = match &*withdrawal.realm {
        "" => Chain::Cluster,
        realm => Chain::Realm(realm.to_owned()),
    };
    let changed = if let Object::Event(number) = withdrawal.object {
        audit::erase_all(tx, &chain, number)?;
        true
    } else {
        match RealmId::parse(&withdrawal.realm) {
            Ok(realm) if realm::get(tx, &realm)?.is_some() => {
                in_realm(tx, last, &realm, withdrawal, copies_credentials)?
            }
            _ => false,
        }
    };
    if changed {
        let mut changes = json!({
            "kind": withdrawal.kind.name(),
            "author": &*withdrawal.author,
            "at_ms": withdrawal.when.0,
        });
        let end = (withdrawal.end_ms != 0).then(|| ("ends_ms", json!(withdrawal.end_ms)));
        let role = |name: String| [("role", json!(name))].into_iter().chain(end).collect();
        let more = match &withdrawal.object {
            Object::Approval(of) => vec![("client", json!(of.1.as_str()))],
            Object::Role(of) => role(of.1.to_string()),
            Object::AppRole(of) => role(of.1.to_string()),
            Object::Member(of) => {
                let left: Vec<String> = of.1.iter().map(ToString::to_string).collect();
                vec![("user", json!(of.0.to_string())), ("left", json!(left))]
            }
            Object::Manager(of) => vec![("user", json!(of.1.to_string()))],
            Object::Owner(of) => vec![("owner", json!(of.0.to_string()))],
            Object::RoleDefinition(role) if withdrawal.kind == Kind::AppRoleIncludes => {
                let realm = RealmId::parse(&withdrawal.realm).map_err(|_| Abort::corrupt("realm of an audit event"))?;
                vec![("includes", json!(app_role::includes(tx, &realm, role)?))]
            }
            _ if withdrawal.kind == Kind::EndTime => vec![("end_time_ms", json!(withdrawal.end_ms))],
            _ => Vec::new(),
        };
        if let Some(fields) = changes.as_object_mut() {
            fields.extend(more.into_iter().map(|(name, value)| (name.to_owned(), value)));
        }
        event::record(tx, &chain, "restore.repeat", &withdrawal.object.to_string(), changes, &Caller::system())?;
    }
    Ok(changed)
}

fn in_realm(
    tx: &mut Tx<'_>,
    last: &impl Read,
    realm: &RealmId,
    withdrawal: &Withdrawal,
    copies_credentials: bool,
) -> Result<bool, Abort> {
    let trusted = copies_credentials.then_some(last);
    match &withdrawal.object {
        Object::Realm => {
            tx.touch::<RealmNotBefore>(realm);
            Ok(true)
        }
        Object::User(id) => person::repeat(tx, trusted, (realm, *id), withdrawal),
        Object::Client(id) => client::repeat(tx, trusted, (realm, id), withdrawal),
        Object::Grant(id) => {
            grant::end(tx, realm, *id)?;
            Ok(true)
        }
        Object::Token(jti) => {
            let at = (realm.clone(), jti.clone());
            let Some(revoked) = last.get::<RevokedTokens>(&at)? else { return Ok(false) };
            // Cannot fail with `Taken`: the table has no unique index.
            let _ = tx.put::<RevokedTokens>(at, revoked.row)?;
            Ok(true)
        }
        Object::Approval(of) => {
            if user::get(tx, realm, of.0)?.is_none() {
                return Ok(false);
            }
            let at = (realm.clone(), of.0, of.1.clone());
            tx.delete::<Consents>(&at)?;
            tx.touch::<ConsentNotBefore>(&at);
            Ok(true)
        }
        Object::Role(of) => {
            let (at, end_ms) = ((realm.clone(), of.0, of.1), withdrawal.end_ms);
            if end_ms > tx.now().0 {
                let later =
                    tx.get::<GivenRoles>(&at)?.filter(|held| held.row.ends_ms == 0 || end_ms < held.row.ends_ms);
                let Some(held) = later else { return Ok(false) };
                // Cannot fail with `Taken`: the table has no unique index.
                let _ = tx.put::<GivenRoles>(at, GivenRole { ends_ms: end_ms, ..held.row })?;
                return Ok(true);
            }
            let taken = tx.delete::<GivenRoles>(&at)?;
            if let (Holder::Person(person), true) = (of.0, taken) {
                tx.touch::<UserNotBefore>(&(realm.clone(), person));
            }
            Ok(taken)
        }
        Object::AppRole(of) => {
            let (at, ends_ms) = ((realm.clone(), of.0, of.1.clone()), withdrawal.end_ms);
            if ends_ms <= tx.now().0 {
                return tx.delete::<Assignments>(&at);
            }
            let later = tx.get::<Assignments>(&at)?.filter(|held| held.row.ends_ms == 0 || ends_ms < held.row.ends_ms);
            let Some(held) = later else { return Ok(false) };
            // Cannot fail with `Taken`: the table has no unique index.
            let _ = tx.put::<Assignments>(at, Assignment { ends_ms, ..held.row })?;
            Ok(true)
        }
        Object::Member(of) => group::leave(tx, last, realm, of),
        Object::Manager(of) => tx.delete::<GroupManagers>(&(realm.clone(), of.0, of.1)),
        Object::RoleDefinition(role) if withdrawal.kind == Kind::AppRoleDeletion => app_role::delete(tx, realm, role),
        Object::RoleDefinition(role) => app_role::remove_includes(tx, last, realm, role),
        Object::Invitation(id) => tx.delete::<Invitations>(&(realm.clone(), *id)),
        Object::Owner(of) => {
            let is_owner = registration::owners(tx, realm, &of.1)?.contains(&of.0);
            if is_owner {
                registration::release(tx, realm, &of.1, of.0)?;
            }
            Ok(is_owner)
        }
        Object::Key(_) => signing_keys::take(tx, last, realm),
        Object::Event(_) => Ok(false),
    }
}

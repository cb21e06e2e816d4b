//! Reapplies, in the state at the restore point, the revocations that were made after it.

mod account;
mod app_role;
mod client;
mod group;
mod workload_issuer;

use raft_store_core::{AbortError, AuditChain, Read, Tx};
use serde_json::json;

use super::revocation::{Revocation, RevocationTarget};
use super::revocation_kind::RevocationKind;
use super::signing_keys;
use crate::access::Caller;
use crate::clients::client::registration;
use crate::events::{audit, event};
use crate::ids::RealmId;
use crate::lifecycle::invitation::Invitations;
use crate::realms::realm::{self, RealmNotBefore};
use crate::tokens::consent::Consents;
use crate::tokens::grant;
use crate::tokens::token::ConsentNotBefore;
use crate::tokens::token::revoked_token::RevokedTokens;
use crate::users::admin_role::{RoleGrant, RoleGrants, RoleHolder};
use crate::users::app_role::{RoleAssignment, RoleAssignments};
use crate::users::group::GroupManagers;
use crate::users::user;
use crate::users::user::UserNotBefore;

pub(super) use account::has_lost_identity;
pub(super) use app_role::{is_deleted as is_role_deleted, lost_includes};
pub(super) use client::find_credential_conflict;
pub(super) use group::removals_to_reapply;

/// Reapplies one revocation and returns whether it changed anything. It changes nothing if the user, client or realm
/// does not exist at the restore point, except that a client with a metadata document is stored as suspended. New
/// passwords and secrets are copied from `last` unchanged and still sealed, so that the new one works and the old one
/// is rejected.
///
/// A user may lose their role or be suspended even if they are the realm's only administrator at the restore point.
/// Operators then have to appoint another administrator.
///
/// # Errors
/// When storage fails.
pub fn reapply_revocation(tx: &mut Tx<'_>, last: &dyn Read, revocation: &Revocation) -> Result<bool, AbortError> {
    let copies_credentials = true;
    reapply_revocation_with(tx, last, revocation, copies_credentials)
}

/// Like [`reapply_revocation`]. If `copies_credentials` is `false`, a replaced password or client credential is
/// removed, and second factors stay as they are at the restore point.
pub(super) fn reapply_revocation_with(
    tx: &mut Tx<'_>,
    last: &dyn Read,
    revocation: &Revocation,
    copies_credentials: bool,
) -> Result<bool, AbortError> {
    let chain = match &*revocation.realm {
        "" => AuditChain::Cluster,
        realm => AuditChain::Realm(realm.to_owned()),
    };
    let changed = if let RevocationTarget::Event(number) = revocation.target {
        audit::erase_completely(tx, &chain, number)?;
        true
    } else {
        match RealmId::parse(&revocation.realm) {
            Ok(realm) if realm::get_recoverable(tx, &realm)?.is_some() => {
                reapply_in_realm(tx, last, &realm, revocation, copies_credentials)?
            }
            _ => false,
        }
    };
    if changed {
        let mut changes = json!({
            "kind": revocation.kind.name(),
            "author": &*revocation.author,
            "at_ms": revocation.timestamp.0,
        });
        let end = (revocation.end_ms != 0).then(|| ("ends_ms", json!(revocation.end_ms)));
        let role_fields = |name: String| [("role", json!(name))].into_iter().chain(end).collect();
        let extra_fields = match &revocation.target {
            RevocationTarget::Consent(target) => vec![("client", json!(target.1.as_str()))],
            RevocationTarget::Role(target) => role_fields(target.1.to_string()),
            RevocationTarget::AppRole(target) => role_fields(target.1.to_string()),
            RevocationTarget::Member(target) => {
                let left_group_ids: Vec<String> = target.1.iter().map(ToString::to_string).collect();
                vec![("user", json!(target.0.to_string())), ("left", json!(left_group_ids))]
            }
            RevocationTarget::Manager(target) => vec![("user", json!(target.1.to_string()))],
            RevocationTarget::Owner(target) => vec![("owner", json!(target.0.to_string()))],
            RevocationTarget::RoleDefinition(role) if revocation.kind == RevocationKind::AppRoleIncludes => {
                let realm =
                    RealmId::parse(&revocation.realm).map_err(|_| AbortError::corrupt("realm of an audit event"))?;
                vec![("includes", json!(app_role::list_includes(tx, &realm, role)?))]
            }
            _ if revocation.kind == RevocationKind::EndTime => vec![("end_time_ms", json!(revocation.end_ms))],
            _ => Vec::new(),
        };
        if let Some(fields) = changes.as_object_mut() {
            fields.extend(extra_fields.into_iter().map(|(name, value)| (name.to_owned(), value)));
        }
        event::record(tx, &chain, "restore.repeat", &revocation.target.to_string(), changes, &Caller::system())?;
    }
    Ok(changed)
}

fn reapply_in_realm(
    tx: &mut Tx<'_>,
    last: &dyn Read,
    realm: &RealmId,
    revocation: &Revocation,
    copies_credentials: bool,
) -> Result<bool, AbortError> {
    let trusted = copies_credentials.then_some(last);
    match &revocation.target {
        RevocationTarget::Realm => {
            tx.touch::<RealmNotBefore>(realm);
            Ok(true)
        }
        RevocationTarget::User(id) => account::reapply(tx, trusted, realm, *id, revocation),
        RevocationTarget::Client(id) => client::reapply(tx, last, realm, id, revocation, copies_credentials),
        RevocationTarget::Grant(id) => {
            grant::revoke(tx, realm, *id)?;
            Ok(true)
        }
        RevocationTarget::Token(jti) => {
            let key = (realm.clone(), jti.clone());
            let Some(revoked) = last.get::<RevokedTokens>(&key)? else { return Ok(false) };
            // Cannot fail with `DuplicateKeyError`: the table has no unique index.
            let _ = tx.put::<RevokedTokens>(key, revoked.row)?;
            Ok(true)
        }
        RevocationTarget::Consent(target) => {
            if user::get(tx, realm, target.0)?.is_none() {
                return Ok(false);
            }
            let key = (realm.clone(), target.0, target.1.clone());
            tx.delete::<Consents>(&key)?;
            tx.touch::<ConsentNotBefore>(&key);
            Ok(true)
        }
        RevocationTarget::Role(target) => {
            let key = (realm.clone(), target.0, target.1);
            let end_ms = revocation.end_ms;
            if end_ms > tx.now().0 {
                let outlasting_grant =
                    tx.get::<RoleGrants>(&key)?.filter(|held| held.row.expires_ms == 0 || end_ms < held.row.expires_ms);
                let Some(stored_grant) = outlasting_grant else { return Ok(false) };
                // Cannot fail with `DuplicateKeyError`: the table has no unique index.
                let _ = tx.put::<RoleGrants>(key, RoleGrant { expires_ms: end_ms, ..stored_grant.row })?;
                return Ok(true);
            }
            let deleted = tx.delete::<RoleGrants>(&key)?;
            if let (RoleHolder::User(user), true) = (target.0, deleted) {
                tx.touch::<UserNotBefore>(&(realm.clone(), user));
            }
            Ok(deleted)
        }
        RevocationTarget::AppRole(target) => {
            let key = (realm.clone(), target.0, target.1.clone());
            let expires_ms = revocation.end_ms;
            if expires_ms <= tx.now().0 {
                return tx.delete::<RoleAssignments>(&key);
            }
            let outlasting_assignment = tx
                .get::<RoleAssignments>(&key)?
                .filter(|held| held.row.expires_ms == 0 || expires_ms < held.row.expires_ms);
            let Some(stored_assignment) = outlasting_assignment else { return Ok(false) };
            // Cannot fail with `DuplicateKeyError`: the table has no unique index.
            let _ = tx.put::<RoleAssignments>(key, RoleAssignment { expires_ms, ..stored_assignment.row })?;
            Ok(true)
        }
        RevocationTarget::Member(target) => group::remove_memberships(tx, last, realm, target),
        RevocationTarget::Manager(target) => tx.delete::<GroupManagers>(&(realm.clone(), target.0, target.1)),
        RevocationTarget::RoleDefinition(role) if revocation.kind == RevocationKind::AppRoleDeletion => {
            app_role::delete(tx, realm, role)
        }
        RevocationTarget::RoleDefinition(role) => app_role::remove_includes(tx, last, realm, role),
        RevocationTarget::Invitation(id) => tx.delete::<Invitations>(&(realm.clone(), *id)),
        RevocationTarget::Owner(target) => {
            let is_owner = registration::list_owners(tx, realm, &target.1)?.contains(&target.0);
            if is_owner {
                registration::release_ownership(tx, realm, &target.1, target.0)?;
            }
            Ok(is_owner)
        }
        RevocationTarget::WorkloadIssuer(name) => workload_issuer::reapply(tx, trusted, realm, name),
        RevocationTarget::Key(_) => signing_keys::copy_without_audit(tx, last, realm),
        RevocationTarget::Event(_) => Ok(false),
    }
}

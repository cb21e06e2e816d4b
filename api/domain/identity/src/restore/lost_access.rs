//! Finds revocations by comparing the two states, for realms whose audit events have been pruned.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Key, Read as _, StoredRecord, Table, View};

use super::reapply::{has_lost_identity, is_role_deleted, lost_includes};
use super::revocation::RevocationTarget;
use super::revocation_kind::RevocationKind;
use crate::authentication::factor;
use crate::authentication::password::Passwords;
use crate::clients::client;
use crate::clients::client::registration::{ClientOwners, document};
use crate::clients::client::{Client, ClientNotBefore, Clients};
use crate::clients::workload::{self, WorkloadIssuers};
use crate::ids::{ClientId, GroupId, InvitationId, RealmId};
use crate::lifecycle::{erasure, invitation};
use crate::mutant::Mutant;
use crate::protocols::oauth::refresh::RefreshFamilies;
use crate::realms::realm::RealmNotBefore;
use crate::tokens::consent::Consents;
use crate::tokens::token::revoked_token::RevokedTokens;
use crate::tokens::token::{ConsentNotBefore, Jti, RevokedGrants};
use crate::users::admin_role::{RoleGrants, RoleHolder};
use crate::users::app_role::{RoleAssignments, RoleCatalogues, RoleName};
use crate::users::group::{GroupManagers, Groups, MembersOfGroup, Memberships};
use crate::users::user::{self, User, UserNotBefore, UserStatus, Users};

/// The number of rows read at a time.
const PAGE_SIZE: usize = 1_000;

/// Access that exists at the restore point but not in the last state.
pub(super) struct LostAccess {
    pub(super) kind: RevocationKind,
    pub(super) target: RevocationTarget,
    /// The new expiry of an account or role, if it was brought forward.
    pub(super) end_ms: u64,
}

fn lost_access(kind: RevocationKind, object: RevocationTarget) -> LostAccess {
    LostAccess { kind, target: object, end_ms: 0 }
}

/// Calls `visit` with each record under a prefix.
fn for_each_record<T: Table>(
    view: &View<'_>,
    prefix: &impl Key,
    mut visit: impl FnMut(StoredRecord<T>) -> Result<(), AbortError>,
) -> Result<(), AbortError> {
    let mut after = None;
    loop {
        let page = view.scan::<T>(prefix, after.as_ref(), PAGE_SIZE)?;
        let Some(last) = page.last() else { return Ok(()) };
        after = Some(last.key.clone());
        page.into_iter().try_for_each(&mut visit)?;
    }
}

/// Adds the access that a realm's clients have lost.
fn add_client_losses(
    restore_point: &View<'_>,
    last: &View<'_>,
    realm: &RealmId,
    losses: &mut Vec<LostAccess>,
) -> Result<(), AbortError> {
    let point = Some(restore_point.revision());
    for_each_record::<Clients>(last, realm, |StoredRecord { key: (_, id), row, .. }| {
        if !row.active && document::can_register_again(restore_point, last, realm, &id)? {
            losses.push(lost_access(RevocationKind::ClientSuspension, RevocationTarget::Client(id)));
        }
        Ok(())
    })?;
    if restore_point.level() >= WorkloadIssuers::SINCE {
        for_each_record::<WorkloadIssuers>(restore_point, realm, |StoredRecord { key: (_, name), row, .. }| {
            if workload::get(last, realm, &name)?.is_none_or(|now| !now.has_same_keys(&row)) {
                losses.push(lost_access(RevocationKind::WorkloadIssuer, RevocationTarget::WorkloadIssuer(name.into())));
            }
            Ok(())
        })?;
    }
    for_each_record::<Clients>(restore_point, realm, |StoredRecord { key, row: before, .. }| {
        let client_loss = |kind| lost_access(kind, RevocationTarget::Client(key.1.clone()));
        let Some(now) = last.get::<Clients>(&key)? else {
            losses.push(client_loss(RevocationKind::ClientDeletion));
            return Ok(());
        };
        if before.active && !now.row.active {
            losses.push(client_loss(RevocationKind::ClientSuspension));
        }
        if credentials(&before) != credentials(&now.row) {
            losses.push(client_loss(RevocationKind::ClientSecret));
        }
        let was_resumed = now.row.active && now.row.status_changed_revision > before.status_changed_revision;
        if (before.active && was_resumed) || last.marker::<ClientNotBefore>(&key)? > point {
            losses.push(client_loss(RevocationKind::ClientTokens));
        }
        Ok(())
    })
}

/// Returns all access that a realm's users and clients have lost.
pub(super) fn find_losses(
    restore_point: &View<'_>,
    last: &View<'_>,
    realm: &RealmId,
) -> Result<Vec<LostAccess>, AbortError> {
    let point = Some(restore_point.revision());
    let mut losses = find_definition_and_owner_losses(restore_point, last, realm)?;
    if last.marker::<RealmNotBefore>(realm)? > point {
        losses.push(lost_access(RevocationKind::RealmTokens, RevocationTarget::Realm));
    }
    for_each_record::<Users>(restore_point, realm, |StoredRecord { key, row: before, .. }| {
        let user_loss = |kind| lost_access(kind, RevocationTarget::User(key.1));
        let Some(now) = last.get::<Users>(&key)? else {
            // An erased user is not restored at all.
            if !erasure::is_erased(last, realm, key.1)? {
                losses.push(user_loss(RevocationKind::Deletion));
            }
            return Ok(());
        };
        user_loss_kinds(&before, &now.row)?.into_iter().for_each(|kind| losses.push(user_loss(kind)));
        if now.row.end_time_ms > 0 && (before.end_time_ms == 0 || now.row.end_time_ms < before.end_time_ms) {
            losses.push(LostAccess { end_ms: now.row.end_time_ms, ..user_loss(RevocationKind::EndTime) });
        }
        let password = restore_point.get::<Passwords>(&key)?.map(|stored| stored.row);
        if password.is_some() && password != last.get::<Passwords>(&key)?.map(|stored| stored.row) {
            losses.push(user_loss(RevocationKind::Password));
        }
        if !factor::get(restore_point, realm, key.1)?.has_same_credentials(&factor::get(last, realm, key.1)?) {
            losses.push(user_loss(RevocationKind::Factors));
        }
        if last.marker::<UserNotBefore>(&key)? > point {
            losses.push(user_loss(RevocationKind::UserTokens));
        }
        Ok(())
    })?;
    add_client_losses(restore_point, last, realm, &mut losses)?;
    for_each_record::<Consents>(restore_point, realm, |StoredRecord { key, .. }| {
        if last.get::<Consents>(&key)?.is_none() || last.marker::<ConsentNotBefore>(&key)? > point {
            losses.push(lost_access(RevocationKind::Consent, RevocationTarget::Consent(Box::new((key.1, key.2)))));
        }
        Ok(())
    })?;
    let token_revision = crate::realms::realm::token_revision(restore_point, realm)?;
    for_each_record::<RevokedTokens>(last, realm, |StoredRecord { key, .. }| {
        // Tokens issued after the restore point are revoked anyway.
        if restore_point.get::<RevokedTokens>(&key)?.is_none()
            && Jti::parse(&key.1).is_ok_and(|jti| jti.revision.0 <= token_revision)
        {
            losses.push(lost_access(RevocationKind::AccessToken, RevocationTarget::Token(key.1)));
        }
        Ok(())
    })?;
    let mut groups_with_roles = add_app_role_losses(restore_point, last, realm, &mut losses)?;
    for_each_record::<RoleGrants>(
        restore_point,
        realm,
        |StoredRecord { key: (realm, holder, role), row: before, .. }| {
            let kind = match holder {
                RoleHolder::User(_) => RevocationKind::Role,
                RoleHolder::Group(group) => {
                    groups_with_roles.insert(group);
                    RevocationKind::GroupRole
                }
            };
            let now = last.get::<RoleGrants>(&(realm, holder, role))?.map(|now| now.row.expires_ms);
            let is_earlier = |end: u64| end != 0 && (before.expires_ms == 0 || end < before.expires_ms);
            if now.is_none_or(is_earlier) {
                let end_ms = now.unwrap_or_default();
                losses
                    .push(LostAccess { end_ms, ..lost_access(kind, RevocationTarget::Role(Box::new((holder, role)))) });
            }
            Ok(())
        },
    )?;
    for group in groups_with_roles {
        losses.extend(find_membership_losses(restore_point, last, realm, group)?);
    }
    for_each_record::<GroupManagers>(restore_point, realm, |StoredRecord { key, .. }| {
        let exists =
            last.get::<Groups>(&(key.0.clone(), key.1))?.is_some() && user::get(last, &key.0, key.2)?.is_some();
        if exists && last.get::<GroupManagers>(&key)?.is_none() {
            losses.push(lost_access(RevocationKind::Manager, RevocationTarget::Manager(Box::new((key.1, key.2)))));
        }
        Ok(())
    })?;
    for_each_record::<RefreshFamilies>(restore_point, realm, |StoredRecord { key, .. }| {
        if last.get::<RefreshFamilies>(&key)?.is_none() {
            losses.push(lost_access(RevocationKind::Grant, RevocationTarget::Grant(key.1)));
        }
        Ok(())
    })?;
    for_each_record::<RevokedGrants>(last, realm, |StoredRecord { key, revision, .. }| {
        // If the refresh token still exists, only the earlier access tokens were revoked.
        if Some(revision) > point && last.get::<RefreshFamilies>(&key)?.is_none() {
            losses.push(lost_access(RevocationKind::Grant, RevocationTarget::Grant(key.1)));
        }
        Ok(())
    })?;
    Ok(losses)
}

/// Returns the application roles that were deleted or now include fewer roles, and the owners who were removed, for
/// clients that still exist.
fn find_definition_and_owner_losses(
    restore_point: &View<'_>,
    last: &View<'_>,
    realm: &RealmId,
) -> Result<Vec<LostAccess>, AbortError> {
    let mut losses = Vec::new();
    for_each_record::<RoleCatalogues>(restore_point, realm, |StoredRecord { key: (_, application), row, .. }| {
        if let Ok(id) = ClientId::parse(&application)
            && client::get(last, realm, &id)?.is_none()
        {
            return Ok(());
        }
        for role in row.roles.keys().map(|name| RoleName::from_stored(&application, name)) {
            if is_role_deleted(restore_point, last, realm, &role)? {
                losses.push(lost_access(
                    RevocationKind::AppRoleDeletion,
                    RevocationTarget::RoleDefinition(Box::new(role)),
                ));
            } else if !lost_includes(restore_point, last, realm, &role)?.is_empty() {
                losses.push(lost_access(
                    RevocationKind::AppRoleIncludes,
                    RevocationTarget::RoleDefinition(Box::new(role)),
                ));
            }
        }
        Ok(())
    })?;
    for_each_record::<ClientOwners>(restore_point, realm, |StoredRecord { key, .. }| {
        let exists = client::get(last, realm, &key.1)?.is_some() && user::get(last, realm, key.2)?.is_some();
        if exists && last.get::<ClientOwners>(&key)?.is_none() {
            losses.push(lost_access(RevocationKind::ClientOwner, RevocationTarget::Owner(Box::new((key.2, key.1)))));
        }
        Ok(())
    })?;
    Ok(losses)
}

/// Returns whether the link of an invitation that exists at the restore point was revoked, used or replaced. An expired
/// one stays expired anyway.
pub(super) fn is_invitation_invalidated(
    restore_point: &View<'_>,
    last: &View<'_>,
    realm: &RealmId,
    id: InvitationId,
) -> Result<bool, AbortError> {
    if Mutant::RestoreRevivesInvitations.is_active() {
        return Ok(false);
    }
    let Some(before) = invitation::get(restore_point, realm, id)? else { return Ok(false) };
    let has_another_link =
        invitation::get(last, realm, id)?.is_none_or(|now| now.row.token_hash != before.row.token_hash);
    Ok(has_another_link && before.row.expires_ms > last.now().0)
}

/// Returns all invitations of a realm whose links were revoked, used or replaced.
pub(super) fn find_invalidated_invitations(
    restore_point: &View<'_>,
    last: &View<'_>,
    realm: &RealmId,
) -> Result<Vec<LostAccess>, AbortError> {
    let mut losses = Vec::new();
    for StoredRecord { key: (_, id), .. } in invitation::list(restore_point, realm)? {
        if is_invitation_invalidated(restore_point, last, realm, id)? {
            losses.push(lost_access(RevocationKind::Invitation, RevocationTarget::Invitation(id)));
        }
    }
    Ok(losses)
}

/// Adds the application roles that were revoked or expire earlier. Returns the groups that have an application role.
fn add_app_role_losses(
    restore_point: &View<'_>,
    last: &View<'_>,
    realm: &RealmId,
    losses: &mut Vec<LostAccess>,
) -> Result<BTreeSet<GroupId>, AbortError> {
    let mut groups = BTreeSet::new();
    for_each_record::<RoleAssignments>(restore_point, realm, |StoredRecord { key, row: before, .. }| {
        let kind = match key.1 {
            RoleHolder::User(_) => RevocationKind::AppRole,
            RoleHolder::Group(group) => {
                groups.insert(group);
                RevocationKind::GroupAppRole
            }
        };
        let now = last.get::<RoleAssignments>(&key)?.map(|now| now.row.expires_ms);
        if now.is_none_or(|end| end != 0 && (before.expires_ms == 0 || end < before.expires_ms)) {
            losses.push(LostAccess {
                end_ms: now.unwrap_or_default(),
                ..lost_access(kind, RevocationTarget::AppRole(Box::new((key.1, key.2))))
            });
        }
        Ok(())
    })?;
    Ok(groups)
}

/// Returns the memberships that were removed from a group, although the group and the user still exist and the
/// membership has not expired.
fn find_membership_losses(
    restore_point: &View<'_>,
    last: &View<'_>,
    realm: &RealmId,
    group: GroupId,
) -> Result<Vec<LostAccess>, AbortError> {
    let group_key = (realm.clone(), group);
    let mut losses = Vec::new();
    if last.get::<Groups>(&group_key)?.is_none() {
        return Ok(losses);
    }
    for StoredRecord { key, row, .. } in restore_point.all::<MembersOfGroup>(&group_key)? {
        let is_unexpired = row.expires_ms == 0 || row.expires_ms > last.now().0;
        if is_unexpired && last.get::<Memberships>(&key)?.is_none() && user::get(last, realm, key.1)?.is_some() {
            losses.push(lost_access(RevocationKind::Member, RevocationTarget::Member(Box::new((key.1, vec![group])))));
        }
    }
    Ok(losses)
}

fn user_loss_kinds(before: &User, now: &User) -> Result<Vec<RevocationKind>, AbortError> {
    let kinds = [
        (was_suspended(before, now)?, RevocationKind::Suspension),
        (before.administrator && !now.administrator, RevocationKind::Administrator),
        (before.reader && !now.reader, RevocationKind::Reader),
        (has_lost_identity(before, now), RevocationKind::Identity),
    ];
    Ok(kinds.into_iter().filter_map(|(lost, kind)| lost.then_some(kind)).collect())
}

/// Returns whether an active user was suspended, or a local suspension was added to the identity source's suspension.
pub(super) fn was_suspended(before: &User, now: &User) -> Result<bool, AbortError> {
    Ok((before.status()? == UserStatus::Active && now.status()? != UserStatus::Active)
        || (!before.is_suspended_locally() && now.is_suspended_locally()))
}

/// Returns the fields with which a client authenticates.
fn credentials(client: &Client) -> impl PartialEq + use<'_> {
    let certificate = (client.certificate_name_kind, &client.certificate_name);
    let secrets: Vec<_> = client.secrets.iter().map(|secret| (&secret.hash, secret.expires_ms)).collect();
    let workload = (&client.workload_issuer, &client.workload_claims);
    (secrets, workload, &client.jwk, &client.jwks_uri, client.token_endpoint_auth_method, certificate)
}

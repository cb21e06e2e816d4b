//! Finds revocations by comparing the two states, for realms whose audit events have been pruned.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Key, Read as _, Stored, Table, View};

use super::kind::Kind;
use super::repeat::{is_role_deleted, lost_identity, lost_includes};
use super::withdrawal::Object;
use crate::app_role::{Assignments, RoleCatalogues, RoleName};
use crate::client::registration::ClientOwners;
use crate::client::{Client, ClientNotBefore, Clients};
use crate::consent::Consents;
use crate::group::{GroupManagers, Groups, MembersOfGroup, Memberships};
use crate::ids::{ClientId, GroupId, InvitationId, RealmId};
use crate::password::Passwords;
use crate::realm::RealmNotBefore;
use crate::refresh::RefreshFamilies;
use crate::role::{GivenRoles, Holder};
use crate::token::revoked::RevokedTokens;
use crate::token::{ConsentNotBefore, EndedGrants, Jti};
use crate::user::{self, Status, User, UserNotBefore, Users};
use crate::{client, erasure, factor, invitation};

/// The number of rows read at a time.
const PIECE: usize = 1_000;

/// Access that exists at the restore point but not in the last state.
pub(super) struct Loss {
    pub(super) kind: Kind,
    pub(super) object: Object,
    /// The new expiry of an account or role, if it was brought forward.
    pub(super) end_ms: u64,
}

fn loss(kind: Kind, object: Object) -> Loss {
    Loss { kind, object, end_ms: 0 }
}

/// Calls `take` with each record under a prefix.
fn each<T: Table>(
    view: &View<'_>,
    prefix: &impl Key,
    mut take: impl FnMut(Stored<T>) -> Result<(), Abort>,
) -> Result<(), Abort> {
    let mut after = None;
    loop {
        let piece = view.scan::<T>(prefix, after.as_ref(), PIECE)?;
        let Some(last) = piece.last() else { return Ok(()) };
        after = Some(last.key.clone());
        piece.into_iter().try_for_each(&mut take)?;
    }
}

/// Adds the access that a realm's clients have lost.
fn clients_lost(past: &View<'_>, last: &View<'_>, realm: &RealmId, found: &mut Vec<Loss>) -> Result<(), Abort> {
    let point = Some(past.revision());
    each::<Clients>(past, realm, |Stored { key, row: before, .. }| {
        let lost = |kind| loss(kind, Object::Client(key.1.clone()));
        let Some(now) = last.get::<Clients>(&key)? else {
            found.push(lost(Kind::ClientDeletion));
            return Ok(());
        };
        if before.active && !now.row.active {
            found.push(lost(Kind::ClientSuspension));
        }
        if proof(&before) != proof(&now.row) {
            found.push(lost(Kind::ClientSecret));
        }
        let was_resumed = now.row.active && now.row.status_changed_revision > before.status_changed_revision;
        if (before.active && was_resumed) || last.marker::<ClientNotBefore>(&key)? > point {
            found.push(lost(Kind::ClientTokens));
        }
        Ok(())
    })
}

/// Returns all access that a realm's users and clients have lost.
pub(super) fn losses(past: &View<'_>, last: &View<'_>, realm: &RealmId) -> Result<Vec<Loss>, Abort> {
    let point = Some(past.revision());
    let mut found = definitions_and_owners_lost(past, last, realm)?;
    if last.marker::<RealmNotBefore>(realm)? > point {
        found.push(loss(Kind::RealmTokens, Object::Realm));
    }
    each::<Users>(past, realm, |Stored { key, row: before, .. }| {
        let lost = |kind| loss(kind, Object::User(key.1));
        let Some(now) = last.get::<Users>(&key)? else {
            // An erased user is not restored at all.
            if !erasure::is_erased(last, realm, key.1)? {
                found.push(lost(Kind::Deletion));
            }
            return Ok(());
        };
        of_person(&before, &now.row)?.into_iter().for_each(|kind| found.push(lost(kind)));
        if now.row.end_time_ms > 0 && (before.end_time_ms == 0 || now.row.end_time_ms < before.end_time_ms) {
            found.push(Loss { end_ms: now.row.end_time_ms, ..lost(Kind::EndTime) });
        }
        let password = past.get::<Passwords>(&key)?.map(|stored| stored.row);
        if password.is_some() && password != last.get::<Passwords>(&key)?.map(|stored| stored.row) {
            found.push(lost(Kind::Password));
        }
        if !factor::get(past, realm, key.1)?.opens_like(&factor::get(last, realm, key.1)?) {
            found.push(lost(Kind::Factors));
        }
        if last.marker::<UserNotBefore>(&key)? > point {
            found.push(lost(Kind::UserTokens));
        }
        Ok(())
    })?;
    clients_lost(past, last, realm, &mut found)?;
    each::<Consents>(past, realm, |Stored { key, .. }| {
        if last.get::<Consents>(&key)?.is_none() || last.marker::<ConsentNotBefore>(&key)? > point {
            found.push(loss(Kind::Approval, Object::Approval(Box::new((key.1, key.2)))));
        }
        Ok(())
    })?;
    each::<RevokedTokens>(last, realm, |Stored { key, .. }| {
        // Tokens issued after the restore point are revoked anyway.
        if past.get::<RevokedTokens>(&key)?.is_none() && Jti::parse(&key.1).is_ok_and(|jti| Some(jti.revision) <= point)
        {
            found.push(loss(Kind::AccessToken, Object::Token(key.1)));
        }
        Ok(())
    })?;
    let mut with_role = app_roles_lost(past, last, realm, &mut found)?;
    each::<GivenRoles>(past, realm, |Stored { key: (realm, holder, role), row: before, .. }| {
        let kind = match holder {
            Holder::Person(_) => Kind::Role,
            Holder::Group(group) => {
                with_role.insert(group);
                Kind::GroupRole
            }
        };
        let now = last.get::<GivenRoles>(&(realm, holder, role))?.map(|now| now.row.ends_ms);
        let is_earlier = |end: u64| end != 0 && (before.ends_ms == 0 || end < before.ends_ms);
        if now.is_none_or(is_earlier) {
            let end_ms = now.unwrap_or_default();
            found.push(Loss { end_ms, ..loss(kind, Object::Role(Box::new((holder, role)))) });
        }
        Ok(())
    })?;
    for group in with_role {
        found.extend(members_lost(past, last, realm, group)?);
    }
    each::<GroupManagers>(past, realm, |Stored { key, .. }| {
        let is_there =
            last.get::<Groups>(&(key.0.clone(), key.1))?.is_some() && user::get(last, &key.0, key.2)?.is_some();
        if is_there && last.get::<GroupManagers>(&key)?.is_none() {
            found.push(loss(Kind::Manager, Object::Manager(Box::new((key.1, key.2)))));
        }
        Ok(())
    })?;
    each::<RefreshFamilies>(past, realm, |Stored { key, .. }| {
        if last.get::<RefreshFamilies>(&key)?.is_none() {
            found.push(loss(Kind::Grant, Object::Grant(key.1)));
        }
        Ok(())
    })?;
    each::<EndedGrants>(last, realm, |Stored { key, revision, .. }| {
        // If the refresh token still exists, only the earlier access tokens were revoked.
        if Some(revision) > point && last.get::<RefreshFamilies>(&key)?.is_none() {
            found.push(loss(Kind::Grant, Object::Grant(key.1)));
        }
        Ok(())
    })?;
    Ok(found)
}

/// Returns the application roles that were deleted or now include fewer roles, and the owners who were removed, for
/// clients that still exist.
fn definitions_and_owners_lost(past: &View<'_>, last: &View<'_>, realm: &RealmId) -> Result<Vec<Loss>, Abort> {
    let mut found = Vec::new();
    each::<RoleCatalogues>(past, realm, |Stored { key: (_, application), row, .. }| {
        if let Ok(id) = ClientId::parse(&application)
            && client::get(last, realm, &id)?.is_none()
        {
            return Ok(());
        }
        for role in row.roles.keys().map(|name| RoleName::stored(&application, name)) {
            if is_role_deleted(past, last, realm, &role)? {
                found.push(loss(Kind::AppRoleDeletion, Object::RoleDefinition(Box::new(role))));
            } else if !lost_includes(past, last, realm, &role)?.is_empty() {
                found.push(loss(Kind::AppRoleIncludes, Object::RoleDefinition(Box::new(role))));
            }
        }
        Ok(())
    })?;
    each::<ClientOwners>(past, realm, |Stored { key, .. }| {
        let is_there = client::get(last, realm, &key.1)?.is_some() && user::get(last, realm, key.2)?.is_some();
        if is_there && last.get::<ClientOwners>(&key)?.is_none() {
            found.push(loss(Kind::ClientOwner, Object::Owner(Box::new((key.2, key.1)))));
        }
        Ok(())
    })?;
    Ok(found)
}

/// Returns whether the link of an invitation that exists at the restore point was revoked, used or replaced. An expired
/// one stays expired anyway.
pub(super) fn is_invitation_ended(
    past: &View<'_>,
    last: &View<'_>,
    realm: &RealmId,
    id: InvitationId,
) -> Result<bool, Abort> {
    let Some(before) = invitation::get(past, realm, id)? else { return Ok(false) };
    let has_another_link = invitation::get(last, realm, id)?.is_none_or(|now| now.row.token != before.row.token);
    Ok(has_another_link && before.row.ends_ms > last.now().0)
}

/// Returns all invitations of a realm whose links were revoked, used or replaced.
pub(super) fn ended_invitations(past: &View<'_>, last: &View<'_>, realm: &RealmId) -> Result<Vec<Loss>, Abort> {
    let mut found = Vec::new();
    for Stored { key: (_, id), .. } in invitation::list(past, realm)? {
        if is_invitation_ended(past, last, realm, id)? {
            found.push(loss(Kind::Invitation, Object::Invitation(id)));
        }
    }
    Ok(found)
}

/// Adds the application roles that were revoked or expire earlier. Returns the groups that have an application role.
fn app_roles_lost(
    past: &View<'_>,
    last: &View<'_>,
    realm: &RealmId,
    found: &mut Vec<Loss>,
) -> Result<BTreeSet<GroupId>, Abort> {
    let mut groups = BTreeSet::new();
    each::<Assignments>(past, realm, |Stored { key, row: before, .. }| {
        let kind = match key.1 {
            Holder::Person(_) => Kind::AppRole,
            Holder::Group(group) => {
                groups.insert(group);
                Kind::GroupAppRole
            }
        };
        let now = last.get::<Assignments>(&key)?.map(|now| now.row.ends_ms);
        if now.is_none_or(|end| end != 0 && (before.ends_ms == 0 || end < before.ends_ms)) {
            found.push(Loss {
                end_ms: now.unwrap_or_default(),
                ..loss(kind, Object::AppRole(Box::new((key.1, key.2))))
            });
        }
        Ok(())
    })?;
    Ok(groups)
}

/// Returns the memberships that were removed from a group, although the group and the user still exist and the
/// membership has not expired.
fn members_lost(past: &View<'_>, last: &View<'_>, realm: &RealmId, group: GroupId) -> Result<Vec<Loss>, Abort> {
    let at = (realm.clone(), group);
    let mut found = Vec::new();
    if last.get::<Groups>(&at)?.is_none() {
        return Ok(found);
    }
    for Stored { key, row, .. } in past.all::<MembersOfGroup>(&at)? {
        let lasts = row.ends_ms == 0 || row.ends_ms > last.now().0;
        if lasts && last.get::<Memberships>(&key)?.is_none() && user::get(last, realm, key.1)?.is_some() {
            found.push(loss(Kind::Member, Object::Member(Box::new((key.1, vec![group])))));
        }
    }
    Ok(found)
}

fn of_person(before: &User, now: &User) -> Result<Vec<Kind>, Abort> {
    let kinds = [
        (was_suspended(before, now)?, Kind::Suspension),
        (before.administrator && !now.administrator, Kind::Administrator),
        (before.reader && !now.reader, Kind::Reader),
        (lost_identity(before, now), Kind::Identity),
    ];
    Ok(kinds.into_iter().filter_map(|(lost, kind)| lost.then_some(kind)).collect())
}

/// Returns whether an active user was suspended, or a local suspension was added to that of the identity source.
pub(super) fn was_suspended(before: &User, now: &User) -> Result<bool, Abort> {
    Ok((before.status()? == Status::Active && now.status()? != Status::Active)
        || (!before.is_suspended_locally() && now.is_suspended_locally()))
}

/// Returns the fields with which a client authenticates.
fn proof(client: &Client) -> impl PartialEq + use<'_> {
    let certificate = (client.certificate_name_kind, &client.certificate_name);
    (&client.secrets, &client.jwk, &client.jwks_uri, client.token_endpoint_auth_method, certificate)
}

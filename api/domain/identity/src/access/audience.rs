//! The protections of a client that also apply when another client requests a token for it.

use raft_store_core::{AbortError, Read, StoredRecord};

use crate::RecordKey as _;
use crate::authentication::factor;
use crate::clients::client::Clients;
use crate::ids::{ClientId, UserId};
use crate::mutant::Mutant;
use crate::realms::realm::Realms;
use crate::tokens::audience::Audience;
use crate::users::{app_role, user};

/// Whether the tokens of `client` may carry a user's roles in `application`.
pub(crate) fn can_carry_roles(client: &StoredRecord<Clients>, application: &str) -> bool {
    application == client.client_id().as_str()
        || client.row.has_role_audience(application)
        || Mutant::RolesOfAnyAudience.is_active()
}

/// Whether a token is only for the client itself, and for the audiences that an administrator has configured for it.
/// Only then may a custom claim set `roles` in it, because other services would take the values for their own roles.
pub(crate) fn is_own_audience(client: &StoredRecord<Clients>, audience: &Audience) -> bool {
    let is_own = |value: &String| value == client.client_id().as_str() || client.row.has_default_audience(value);
    // Some services accept every token that has no audience.
    !audience.values().is_empty() && audience.values().iter().all(is_own)
}

/// Whether the client, or any client among the audiences, accepts only users who presented a second factor.
pub(crate) fn requires_second_factor(
    read: &dyn Read,
    client: &StoredRecord<Clients>,
    audience: &Audience,
) -> Result<bool, AbortError> {
    if client.row.require_second_factor {
        return Ok(true);
    }
    if Mutant::AudienceMfaIgnored.is_active() {
        return Ok(false);
    }
    let audience = client.row.audience_for_scopes(audience, |_| false);
    for id in audience.values().iter().filter_map(|value| ClientId::parse(value).ok()) {
        if read.get::<Clients>(&(client.realm_id().clone(), id))?.is_some_and(|target| target.row.require_second_factor)
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Whether a user's application roles need a second factor: one of them needs approval, and an MFA rule covers the
/// user.
pub(crate) fn roles_require_second_factor(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    id: UserId,
) -> Result<bool, AbortError> {
    if realm.row.second_factor_for == 0 && realm.row.second_factor_groups.is_empty() {
        return Ok(false);
    }
    let Some(user) = user::get(read, &realm.key, id)? else { return Ok(false) };
    Ok(app_role::effective::has_role_needing_approval(read, &realm.key, id)?
        && factor::is_required(read, &realm.row, &user)?)
}

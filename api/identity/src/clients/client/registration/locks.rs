//! Fields that an administrator has set, and that an owner's update therefore leaves alone.

use super::Metadata;
use crate::client::{AuthMethod, Client, ClientPatch, IdTokenAlg, InvalidClient};

/// While this list is locked, owners can only narrow it.
pub(super) const SCOPE: &str = "scope";
/// As [`SCOPE`].
pub(super) const GRANT_TYPES: &str = "grant_types";

/// A field that has the same name in [`Client`], [`ClientPatch`] and [`Metadata`].
struct Field {
    name: &'static str,
    differs: fn(&Client, &Client) -> bool,
    is_sent: fn(&Metadata) -> bool,
    leave_out: fn(&mut ClientPatch),
}

macro_rules! fields {
    ($($name:ident)+) => {
        &[$(Field {
            name: stringify!($name),
            differs: |one, other| one.$name != other.$name,
            is_sent: |metadata| metadata.$name.is_some() || (stringify!($name) == "jwk" && metadata.jwks.is_some()),
            leave_out: |patch| patch.$name = None,
        }),+]
    };
}

const FIELDS: &[Field] = fields! {
    client_name client_description contacts client_uri tos_uri policy_uri
    redirect_uris post_logout_redirect_uris backchannel_logout_uri
    token_endpoint_auth_method jwk jwks_uri code_challenge_method
    id_token_signed_response_alg userinfo_signed_response_alg
    default_max_age require_auth_time reuse_refresh_token clear_access_tokens_on_refresh
};

/// Whether a field of this name can be locked.
pub(in crate::clients::client) fn is_lockable(name: &str) -> bool {
    [SCOPE, GRANT_TYPES].contains(&name) || FIELDS.iter().any(|field| field.name == name)
}

/// Whether owners cannot change this field.
pub(super) fn is_locked(client: &Client, name: &str) -> bool {
    client.locked_fields.iter().any(|locked| locked == name)
        || (!client.dynamically_registered && is_hardened(client, name))
}

/// Whether a security setting is stricter than its default. In a client that an administrator created, such a setting is
/// taken to be theirs: no lock is stored when the client is created, or while it has no owners.
fn is_hardened(client: &Client, name: &str) -> bool {
    let is_strong = |method: AuthMethod| method.needs_keys() || method.needs_certificate();
    match name {
        "token_endpoint_auth_method" => client.auth_method().is_ok_and(is_strong),
        "code_challenge_method" => client.code_challenge_method != 0,
        "id_token_signed_response_alg" => {
            ![0, IdTokenAlg::Rs256.stored()].contains(&client.id_token_signed_response_alg)
        }
        "userinfo_signed_response_alg" => client.userinfo_signed_response_alg != 0,
        "backchannel_logout_uri" => !client.backchannel_logout_uri.is_empty(),
        "default_max_age" => client.default_max_age != 0,
        "require_auth_time" => client.require_auth_time,
        "clear_access_tokens_on_refresh" => client.clear_access_tokens_on_refresh,
        _ => false,
    }
}

fn locked(client: &Client) -> impl Iterator<Item = &'static Field> {
    FIELDS.iter().filter(|field| is_locked(client, field.name))
}

/// Locks the fields that an administrator has changed. Adding a scope does not keep owners from adding others.
pub(super) fn lock_changes(old: &Client, new: &mut Client) {
    let mut changed: Vec<_> = FIELDS.iter().filter(|field| (field.differs)(old, new)).map(|field| field.name).collect();
    let has_lost_scope =
        old.scope.split_whitespace().any(|scope| !new.scope.split_whitespace().any(|kept| kept == scope));
    changed.extend(has_lost_scope.then_some(SCOPE));
    changed.extend((old.grant_types != new.grant_types).then_some(GRANT_TYPES));
    changed.retain(|name| !new.locked_fields.iter().any(|locked| locked == name));
    new.locked_fields.extend(changed.into_iter().map(str::to_owned));
}

/// Keeps the locked fields that `sent` omits from returning to their defaults.
pub(super) fn keep_omitted(client: &Client, sent: &Metadata, patch: &mut ClientPatch) {
    locked(client).filter(|field| !(field.is_sent)(sent)).for_each(|field| (field.leave_out)(patch));
}

/// Ignores all changes of locked fields, for metadata that a client publishes to a whole federation.
pub(super) fn keep_all(client: &Client, patch: &mut ClientPatch) {
    locked(client).for_each(|field| (field.leave_out)(patch));
    // Setting either of these clears the other.
    if patch.jwk.is_none() || patch.jwks_uri.is_none() {
        (patch.jwk, patch.jwks_uri) = (None, None);
    }
}

/// Checks that no locked field has changed.
pub(super) fn check(old: &Client, new: &Client) -> Result<(), InvalidClient> {
    let changed = locked(old).find(|field| (field.differs)(old, new));
    changed.map_or(Ok(()), |field| Err(InvalidClient { field: field.name, why: InvalidClient::LOCKED }))
}

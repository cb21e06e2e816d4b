//! Fields that an administrator has set, and that owners therefore cannot change.

use std::collections::BTreeSet;

use super::field_enums::{AuthMethod, IdTokenAlg};
use super::record::Client;

/// While this list is locked, owners can only narrow it.
pub(crate) const SCOPE: &str = "scope";
/// As [`SCOPE`].
pub(crate) const GRANT_TYPES: &str = "grant_types";

/// Calls a macro with the other fields that can be locked. They have the same names in the record, the patch and the
/// metadata.
macro_rules! with_lockable_fields {
    ($callback:ident) => {
        $callback! {
            client_name client_description contacts client_uri tos_uri policy_uri
            redirect_uris post_logout_redirect_uris backchannel_logout_uri
            token_endpoint_auth_method jwk jwks_uri code_challenge_method
            id_token_signed_response_alg userinfo_signed_response_alg
            default_max_age require_auth_time reuse_refresh_token clear_access_tokens_on_refresh
        }
    };
}
pub(super) use with_lockable_fields;

macro_rules! declare {
    ($($name:ident)+) => {
        /// Whether a field of this name can be locked.
        pub(super) fn is_lockable(name: &str) -> bool {
            [SCOPE, GRANT_TYPES, $(stringify!($name)),+].contains(&name)
        }

        fn changed_fields(old: &Client, new: &Client) -> Vec<&'static str> {
            [$((old.$name != new.$name).then_some(stringify!($name))),+].into_iter().flatten().collect()
        }
    };
}
with_lockable_fields!(declare);

/// Whether this field is locked against changes by owners.
pub(super) fn is_locked(client: &Client, name: &str) -> bool {
    client.locked_fields.iter().any(|locked| locked == name)
        || (!client.dynamically_registered && is_hardened(client, name))
}

/// Whether a security setting is stricter than its default. In a client that an administrator created, such a setting
/// is assumed to be the administrator's, because no lock is stored when the client is created or while it has no
/// owners.
fn is_hardened(client: &Client, name: &str) -> bool {
    let is_strong = |method: AuthMethod| {
        method.needs_keys() || method.needs_certificate() || method == AuthMethod::WorkloadIdentity
    };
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

/// Locks the fields that an administrator has changed. Adding a scope does not keep owners from adding others.
pub(super) fn lock_changes(old: &Client, new: &mut Client) {
    let mut changed = changed_fields(old, new);
    let has_lost_scope =
        old.scope.split_whitespace().any(|scope| !new.scope.split_whitespace().any(|kept| kept == scope));
    changed.extend(has_lost_scope.then_some(SCOPE));
    let grant_set = |client: &Client| client.grant_types.iter().copied().collect::<BTreeSet<_>>();
    changed.extend((grant_set(old) != grant_set(new)).then_some(GRANT_TYPES));
    changed.retain(|name| !new.locked_fields.iter().any(|locked| locked == name));
    new.locked_fields.extend(changed.into_iter().map(str::to_owned));
}

/// Returns the first locked field that differs.
pub(crate) fn first_violation(old: &Client, new: &Client) -> Option<&'static str> {
    changed_fields(old, new).into_iter().find(|name| is_locked(old, name))
}

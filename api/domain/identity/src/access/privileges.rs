//! The definition of privileged users and clients. MFA rules, rank checks and identity sources all use it.

use raft_store_core::{AbortError, Read, StoredRecord};

use crate::RecordKey as _;
use crate::clients::client::{self, Client, registration};
use crate::users::admin_role::{self, Role};
use crate::users::user::Users;
use crate::users::{app_role, group};

/// Returns the administrative roles that taking over this account would give: the user's own, including those that
/// start later, and the equivalent roles of the clients that they own.
pub(crate) fn user_privileges(read: &dyn Read, user: &StoredRecord<Users>) -> Result<Vec<Role>, AbortError> {
    let realm = user.realm_id();
    let id = user.id();
    let mut roles: Vec<Role> = admin_role::in_user_record(&user.row).collect();
    roles.extend(group::list_managed_by(read, realm, id)?.into_iter().map(Role::Manager));
    roles.extend(admin_role::current_and_future_grants(read, realm, id)?);
    // A role that took two administrators to grant must not be obtainable by a password reset at the help desk.
    roles.extend(app_role::effective::has_role_needing_approval(read, realm, id)?.then_some(Role::Administrator));
    for owned in registration::list_owned_clients(read, realm, id)? {
        if let Some(client) = client::get(read, realm, &owned)? {
            roles.extend(client_privileges(&client.row)?);
        }
    }
    Ok(roles)
}

/// Whether a user has an administrative role or a role that needs approval, or owns a privileged client.
///
/// # Errors
/// When storage fails.
pub fn is_privileged_user(read: &dyn Read, user: &StoredRecord<Users>) -> Result<bool, AbortError> {
    Ok(!user_privileges(read, user)?.is_empty())
}

/// Returns the administrative roles that are equivalent to controlling a client.
pub(super) fn client_privileges(client: &Client) -> Result<Vec<Role>, AbortError> {
    // Only an administrator grants application roles, with which such a client acts at other clients.
    let for_role_audiences = (!client.role_audiences.is_empty()).then_some(Role::Administrator);
    Ok(Role::from_client_scopes(&client.scopes()?).chain(for_role_audiences).collect())
}

/// Whether a client holds a scope for Woad's own APIs, or has a list of role audiences.
pub(crate) fn is_privileged_client(client: &Client) -> Result<bool, AbortError> {
    Ok(!client_privileges(client)?.is_empty())
}

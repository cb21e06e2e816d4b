//! The definition of privileged users and clients. MFA rules, rank checks and identity sources all use it.

use raft_store_core::{Abort, Read, Stored};

use crate::client::{self, Client, registration};
use crate::role::{self, Role};
use crate::user::Users;
use crate::{app_role, group};

/// Returns the administrative roles that taking over this account would give: the user's own, including those that
/// start later, and the equivalent roles of the clients that they own.
pub(crate) fn privileges(read: &impl Read, user: &Stored<Users>) -> Result<Vec<Role>, Abort> {
    let (realm, id) = (&user.key.0, user.key.1);
    let mut roles: Vec<Role> = role::in_record(&user.row).collect();
    roles.extend(group::managed_by(read, realm, id)?.into_iter().map(Role::Manager));
    roles.extend(role::ever_given(read, realm, id)?);
    // A role that took two administrators to grant must not be obtainable by a password reset at the help desk.
    roles.extend(app_role::held::has_approved(read, realm, id)?.then_some(Role::Administrator));
    for owned in registration::clients_of(read, realm, id)? {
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
pub fn is_privileged_user(read: &impl Read, user: &Stored<Users>) -> Result<bool, Abort> {
    Ok(!privileges(read, user)?.is_empty())
}

/// Returns the administrative roles that are equivalent to controlling a client.
pub(super) fn client_privileges(client: &Client) -> Result<Vec<Role>, Abort> {
    // Only an administrator grants application roles, with which such a client acts at other clients.
    let for_role_audiences = (!client.role_audiences.is_empty()).then_some(Role::Administrator);
    Ok(Role::of_client_with_all(&client.scopes()?).chain(for_role_audiences).collect())
}

/// Whether a client holds a scope for Woad's own APIs, or has a list of role audiences.
pub(crate) fn is_privileged_client(client: &Client) -> Result<bool, Abort> {
    Ok(!client_privileges(client)?.is_empty())
}

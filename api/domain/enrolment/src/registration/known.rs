//! Finds the member to whom an email address belongs.

use raft_store_core::{Abort, Read, Stored};
use woad_identity::domain::user;
use woad_identity::realm::Realms;
use woad_identity::user::Users;

/// Finds a member who prevents a new account with this address: it is their user name, or it is their address and the
/// realm requires unique addresses.
pub(super) fn member_at(
    read: &impl Read,
    realm: &Stored<Realms>,
    address: &str,
) -> Result<Option<Stored<Users>>, Abort> {
    if let Some(named) = user::by_name(read, &realm.key, address)? {
        return Ok(Some(named));
    }
    let addressed = if realm.row.email_unique { user::by_email(read, &realm.key, address)? } else { Vec::new() };
    Ok(addressed.into_iter().next())
}

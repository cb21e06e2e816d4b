//! Finds the member to whom an email address belongs.

use raft_store_core::{AbortError, Read, StoredRecord};
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked::user;
use woad_identity::users::user::Users;

/// Finds a member who prevents a new account with this address: it is their user name, or it is their address and the
/// realm requires unique addresses.
pub(super) fn find_conflicting_member(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    address: &str,
) -> Result<Option<StoredRecord<Users>>, AbortError> {
    if let Some(member) = user::find_by_name(read, &realm.key, address)? {
        return Ok(Some(member));
    }
    let with_address =
        if realm.row.email_unique { user::find_by_email(read, &realm.key, address)? } else { Vec::new() };
    Ok(with_address.into_iter().next())
}

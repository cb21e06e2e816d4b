//! Members whom an address belongs to.

use raft_store_core::{Abort, Read, Stored};
use woad_identity::domain::user;
use woad_identity::realm::Realms;
use woad_identity::user::Users;

/// The member for whom nobody else could have an account with this address: it is theirs, and the realm has addresses once, or it is
/// their user name.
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

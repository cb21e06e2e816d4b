//! Clears the enterprise `manager` attribute of users whose manager is erased.

use raft_store_core::{AbortError, Key as _, Tx};

use crate::ids::{RealmId, UserId};
use crate::users::user::{EnterpriseAttributes, Users};

/// Clears a user's manager if that is by now `pseudonym`: the name stored beside the ID would identify the
/// erased user.
pub(super) fn clear_manager(tx: &mut Tx<'_>, user: &[u8], pseudonym: UserId) -> Result<(), AbortError> {
    let Some(user) = tx.get::<Users>(&<(RealmId, UserId)>::from_bytes(user)?)? else { return Ok(()) };
    let mut row = user.row;
    let Some(enterprise) = row.enterprise.as_mut().filter(|details| details.manager == pseudonym.to_string()) else {
        return Ok(());
    };
    enterprise.manager = String::new();
    enterprise.manager_name = String::new();
    row.enterprise = row.enterprise.filter(|details| *details != EnterpriseAttributes::default());
    // Cannot fail with `DuplicateKeyError`: neither a name nor an identity changed.
    let _ = tx.put::<Users>(user.key, row)?;
    Ok(())
}

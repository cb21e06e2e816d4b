//! Clears the enterprise `manager` attribute of users whose manager is erased.

use raft_store_core::{Abort, Key as _, Read as _, Tx};

use crate::ids::{RealmId, UserId};
use crate::user::{Enterprise, Users};

/// Clears a user's manager if that is by now the pseudonym `called`: the name stored beside the id would identify the
/// erased user.
pub(super) fn forget(tx: &mut Tx<'_>, person: &[u8], called: UserId) -> Result<(), Abort> {
    let Some(person) = tx.get::<Users>(&<(RealmId, UserId)>::from_bytes(person)?)? else { return Ok(()) };
    let mut row = person.row;
    let Some(enterprise) = row.enterprise.as_mut().filter(|known| known.manager == called.to_string()) else {
        return Ok(());
    };
    (enterprise.manager, enterprise.manager_name) = (String::new(), String::new());
    row.enterprise = row.enterprise.filter(|known| *known != Enterprise::default());
    // Cannot fail with `Taken`: neither a name nor an identity changed.
    let _ = tx.put::<Users>(person.key, row)?;
    Ok(())
}

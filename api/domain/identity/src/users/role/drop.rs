//! Revokes a role that is stored in a record of its own.

use raft_store_core::{Abort, Read, Table, Tx};
use serde_json::json;

use super::kind::{Holder, Role};
use super::record::GivenRoles;
use crate::access::Allowed;
use crate::ids::RealmId;
use crate::user;

/// Revokes a role that is stored in [`GivenRoles`], and returns whether there was one.
pub(crate) fn drop_given(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    role: Role,
    holder: Holder,
    allowed: &Allowed<'_>,
) -> Result<bool, Abort> {
    if tx.level() < GivenRoles::SINCE || !tx.delete::<GivenRoles>(&(realm.clone(), holder, role))? {
        return Ok(false);
    }
    let what = match holder {
        Holder::Person(person) => {
            user::end_access(tx, &(realm.clone(), person))?;
            "user.withdraw_role"
        }
        Holder::Group(_) => "group.withdraw_role",
    };
    allowed.record(tx, what, &holder.to_string(), json!({ "role": role.to_string() }))?;
    Ok(true)
}

//! Steps shared by all operations that change a group.

use raft_store_core::{Abort, Stored, Tx};
use woad_identity::access::{Allowed, Right};
use woad_identity::group::{self, CreateGroupError, Groups};
use woad_identity::step::{Step, Stop};
use woad_identity::{Caller, DomainError, GroupId};

use super::fields::Fields;
use super::members::{MemberChange, Members};
use crate::call::Call;
use crate::etag::Conditions;
use crate::fault::Fault;

/// Loads the group, if the caller may change it and it meets the conditions in `If-Match` and `If-None-Match`.
pub(super) fn begin<'c>(
    tx: &Tx<'_>,
    call: &'c Call,
    id: GroupId,
    conditions: &Conditions,
) -> Result<(Allowed<'c>, Stored<Groups>), Stop<Fault>> {
    let allowed = call.may(tx, Right::ManageGroup(id))?;
    let seen = allowed.see(tx);
    let stored = seen.group(id)?.ok_or_else(Fault::not_found)?;
    conditions.check(|| seen.group_revision(&stored))?;
    Ok((allowed, stored))
}

/// Returns the caller on whose behalf this group is changed.
pub(super) fn acting(tx: &Tx<'_>, call: &Call, id: GroupId) -> Result<Caller, Abort> {
    call.supplier(tx)?.map_or_else(|| Ok(call.caller.clone()), |supplier| supplier.over_group(tx, id).cloned())
}

/// Sets the parent, the fields and the members, in this order and atomically.
pub(super) fn write(
    tx: &mut Tx<'_>,
    call: &Call,
    (allowed, stored): (Allowed<'_>, &Stored<Groups>),
    fields: &Fields,
    changes: &[MemberChange],
) -> Result<(), Stop<Fault>> {
    let (realm, id) = (&stored.key.0, stored.key.1);
    let (supplier, caller) = (call.supplier(tx)?, acting(tx, call, id)?);
    if stored.row.parent() != fields.parent {
        let parent = supplier.as_ref().map(|supplier| supplier.parent(tx, fields.parent, &id.0).step()).transpose()?;
        group::set_parent(tx, realm, id, parent.unwrap_or(fields.parent), &caller).step()?;
    }
    if let Some(Err(invalid)) = supplier.map(|supplier| supplier.check_name(&fields.patch)) {
        return Err(Fault::from(DomainError::from(CreateGroupError::from(invalid))).into());
    }
    group::update(tx, realm, id, &fields.patch, None, &caller).step()?;
    let mut members = Members::new(call, allowed, id);
    for change in changes {
        members.apply(tx, change)?;
    }
    Ok(())
}

//! Finds the users to whom a role is assigned directly.

use raft_store_core::View;
use woad_identity::access::Right;
use woad_identity::app_role::{Assignments, Catalogues, RoleName};
use woad_identity::role::Holder;
use woad_identity::{Caller, RealmId};

use crate::find;
use crate::refused::Done;

const PAGE: usize = 1000;

/// Returns the number of users to whom a role is assigned directly, and the user names of at most `limit` of them.
/// Assignments have no index by role, so this reads all of the realm's assignments.
pub fn direct_holders(
    view: &View<'_>,
    realm: &RealmId,
    role: &RoleName,
    limit: usize,
    caller: &Caller,
) -> Done<(usize, Vec<String>)> {
    find::may(view, realm, caller, Right::Administer)?;
    let born = Catalogues::new(view, realm).role(role)?.map(|role| role.born);
    let (mut count, mut names, mut after) = (0, Vec::new(), None);
    loop {
        let mut page = view.scan::<Assignments>(realm, after.as_ref(), PAGE)?;
        let of_role = page.iter().filter(|one| one.key.2 == *role && Some(one.row.born) == born);
        for holder in of_role.map(|one| one.key.1).filter(|holder| matches!(holder, Holder::Person(_))) {
            count += 1;
            if names.len() < limit {
                names.extend(find::name_of(view, realm, holder)?);
            }
        }
        after = page.pop().map(|last| last.key);
        if after.is_none() {
            return Ok((count, names));
        }
    }
}

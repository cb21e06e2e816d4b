//! Lists the erasures that are in progress.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Read as _, Table as _, View};

use super::names::Names;
use super::record::{ErasedPeople, ErasuresUnderWay};
use crate::ids::{RealmId, UserId};

/// Lists the incomplete erasures of all realms.
///
/// # Errors
/// When storage fails.
pub fn under_way(view: &View<'_>) -> Result<Vec<(RealmId, UserId)>, Abort> {
    if view.level() < ErasedPeople::SINCE {
        return Ok(Vec::new());
    }
    Ok(view.scan_index::<ErasuresUnderWay>(&())?.into_iter().map(|erased| erased.key).collect())
}

/// Returns the original ids of the users who are being erased.
pub(crate) fn people(view: &View<'_>) -> Result<BTreeSet<(RealmId, UserId)>, Abort> {
    let mut found = BTreeSet::new();
    for at in under_way(view)? {
        let names = view.get::<ErasedPeople>(&at)?.as_ref().map(Names::of).transpose()?.flatten();
        found.extend(names.map(|names| (at.0, names.id)));
    }
    Ok(found)
}

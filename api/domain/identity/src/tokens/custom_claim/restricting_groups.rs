//! Finds the groups whose members might gain something in a claim by leaving them.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read};

use super::binding::list_tested_groups;
use super::condition::has_only_tests;
use super::record::load_all;
use crate::ids::{GroupId, RealmId};

/// Lists the groups that expressions test for, except where leaving a group plainly cannot make the expression true. A
/// conditional is no such exception, because only the application knows which of its values grants more.
pub(crate) fn list_restricting_groups(read: &dyn Read, realm: &RealmId) -> Result<BTreeSet<GroupId>, AbortError> {
    let mut groups = BTreeSet::new();
    for set in load_all(read, realm)? {
        for claim in set.row.claims.values().filter(|claim| !has_only_tests(&claim.expression, &["in"])) {
            groups.extend(list_tested_groups(&claim.expression));
        }
    }
    Ok(groups)
}

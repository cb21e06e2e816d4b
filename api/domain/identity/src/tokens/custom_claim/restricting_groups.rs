//! Finds the groups whose members might gain something in a claim by leaving them.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read};

use super::literals::{find_tests, tokenize};
use super::record::load_all;
use crate::ids::{GroupId, RealmId};

/// Lists the groups that expressions test for, except where the expression is plainly positive.
pub(crate) fn list_restricting_groups(read: &impl Read, realm: &RealmId) -> Result<BTreeSet<GroupId>, AbortError> {
    let mut groups = BTreeSet::new();
    for set in load_all(read, realm)? {
        for claim in set.row.claims.values().filter(|claim| !is_positive(&claim.expression)) {
            let tests = find_tests(&claim.expression, "groups");
            groups.extend(tests.iter().filter_map(|test| GroupId::parse(&test.value()).ok()));
        }
    }
    Ok(groups)
}

/// Whether an expression only joins `in` tests by `and` and `or`, so that leaving a group cannot make it true. A
/// conditional does not qualify, because only the application knows which of its values grants more.
fn is_positive(expression: &str) -> bool {
    let tokens: Vec<&str> =
        tokenize(expression).into_iter().map(|(_, token)| token).filter(|token| !matches!(*token, "(" | ")")).collect();
    tokens
        .split(|token| matches!(*token, "and" | "or"))
        .all(|operand| matches!(operand, [_, "in", "groups" | "roles" | "realm_roles"]))
}

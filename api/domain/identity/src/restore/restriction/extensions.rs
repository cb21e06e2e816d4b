//! Changes of sign-in rules and hooks. Any of them may have denied access.

use super::{AccessReduction, ComparisonResult, StateComparison, change_verb};
use crate::authentication::hook::Hooks;
use crate::authentication::sign_in_rule::RuleLists;
use crate::ids::ClientId;
use crate::restore::diff::RowChange;

pub(crate) fn compare_rule_list(states: &StateComparison<'_>, change: &RowChange<RuleLists>) -> ComparisonResult {
    let (realm, client) = &change.key;
    let owner = match ClientId::parse(client) {
        Ok(id) if !states.has_client(realm, &id)? => return Ok(None),
        Ok(id) => format!("client {id}"),
        Err(_) => "the realm".to_owned(),
    };
    Ok((change.before != change.after).then(|| AccessReduction::new(format!("sign-in rules of {owner}: changed"))))
}

#[expect(clippy::unnecessary_wraps, reason = "every comparator has the same signature")]
pub(crate) fn compare_hook(_: &StateComparison<'_>, change: &RowChange<Hooks>) -> ComparisonResult {
    let verb = change_verb(change.before.as_ref(), change.after.as_ref());
    Ok(verb.map(|verb| AccessReduction::new(format!("hook {}: {verb}", change.key.1))))
}

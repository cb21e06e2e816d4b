//! A rename changes nothing else, a move only adds the new ancestors, and a new object with an old name inherits
//! nothing.
//!
//! These rules are checked on the facts. The model ignores names, so its agreement with the product extends them to
//! the decisions.

use woad_identity::UserId;

use super::{Transition, differences};
use crate::model::{Facts, Object, Rule};
use crate::operations::Effect;
use crate::outcome::{CheckResult, Violation};

pub(super) fn check(transition: &Transition<'_>) -> CheckResult {
    check_inheritance(transition)?;
    let Transition { before, after, .. } = transition;
    let (check, mut expected) = match transition.effect {
        Effect::Rename => ("rename", (*before).clone()),
        Effect::Move => ("move", predict_move(before, after)),
        _ => return Ok(()),
    };
    (expected.now, expected.user_names, expected.group_names) =
        (after.now, after.user_names.clone(), after.group_names.clone());
    // A setting that waited for the new name now refers to the group.
    let is_resolved = |rule: &Rule| matches!(rule, Rule::UnresolvedGroup(_)) && !after.rules.contains(rule);
    if before.rules.iter().any(is_resolved) {
        expected.rules.retain(|rule| !is_resolved(rule));
        expected.rules.extend(after.rules.iter().cloned());
    }
    if expected == **after {
        return Ok(());
    }
    let rules: Vec<_> = expected.rules.symmetric_difference(&after.rules).collect();
    let memberships: Vec<_> = differences(&expected.memberships, &after.memberships).map(|(key, ..)| key).collect();
    Err(Violation::new(check, format!("more changed than expected; rules: {rules:?}, memberships: {memberships:?}")))
}

/// Returns the facts after a move: the members join the new ancestors, and no membership outlasts that in its parent.
fn predict_move(before: &Facts, after: &Facts) -> Facts {
    let mut facts = before.clone();
    let Some((&moved, _, Some(new))) = differences(&before.groups, &after.groups).next() else { return facts };
    facts.groups.get_mut(&moved).unwrap().parent = new.parent;
    for (&(user, _), &period) in before.memberships.iter().filter(|((_, group), _)| *group == moved) {
        let existing = after.ancestry(moved).filter_map(|group| before.memberships.get(&(user, group)));
        let allowed = existing.fold(period, |allowed, period| allowed.intersect(*period));
        for ancestor in after.ancestry(moved) {
            facts.memberships.entry((user, ancestor)).or_insert(allowed);
        }
        for (_, period) in facts
            .memberships
            .iter_mut()
            .filter(|((member, group), _)| *member == user && after.is_within(*group, moved))
        {
            *period = period.intersect(allowed);
        }
    }
    facts.memberships.retain(|_, period| period.start < period.end);
    facts
}

fn check_inheritance(Transition { before, after, authority, .. }: &Transition<'_>) -> CheckResult {
    let fail = |message| Err(Violation::new("re-creation", message));
    let is_new = |object: &Object| after.exists(object) && !before.exists(object);
    for rule in &after.rules {
        if let Some(object) = rule.targets().into_iter().find(is_new)
            && (before.rules.contains(rule) || !matches!(object, Object::Group(_)))
        {
            return fail(format!("the new {object:?} inherited {rule:?}"));
        }
    }
    if let Some((holder, role)) =
        after.assignments.keys().find(|(holder, role)| Object::list_for_assignment(*holder, role).iter().any(is_new))
    {
        return fail(format!("a new object inherited the assignment of {role} to {holder:?}"));
    }
    for (id, client) in after.clients.iter().filter(|(id, _)| !before.clients.contains_key(*id)) {
        if let Some(owner) = client.owners.iter().find(|owner| Some(**owner) != authority.user) {
            return fail(format!("the new client {id} inherited the owner {owner:?}"));
        }
    }
    // Applications can ask for a decision by name or by ID.
    match after.user_names.values().find_map(|name| UserId::parse(name).ok().filter(|id| after.users.contains_key(id)))
    {
        Some(id) => fail(format!("a new user has the ID of {id:?} as their name")),
        None => Ok(()),
    }
}

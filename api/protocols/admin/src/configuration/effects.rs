//! Describes the access that users lose through a plan step.

use raft_store_core::{Read as _, Tx, View};
use serde_json::Value;
use woad_admin_api::configuration::{Action, Difference, Section, Step};
use woad_authorization::role;
use woad_identity::group::GroupWords;
use woad_identity::references::{OnDelete, ReferrerKind, Referrers, Target};
use woad_identity::{GroupId, rules};

use super::item::{Asking, Item, Outcome};
use super::section::GROUP_NAME;

/// Maximum number of group members to count.
const MAX_COUNTED: usize = 1000;
/// Maximum number of role holders to list by name.
const MAX_NAMED: usize = 10;
const DAY_MS: u64 = 86_400_000;

/// Returns the entries of a list, or the words of a string.
fn entries(value: &Value) -> Vec<&str> {
    let listed = value.as_array().into_iter().flatten().filter_map(Value::as_str);
    listed.chain(value.as_str().unwrap_or_default().split_whitespace()).collect()
}

fn members(view: &View<'_>, asking: &Asking, group: &str) -> Outcome<String> {
    let seen = asking.see(view)?;
    let members =
        seen.group_by_full_name(group)?.map(|group| seen.members(group.key.1, None, MAX_COUNTED + 1)).transpose()?;
    Ok(match members.map_or(0, |members| members.len()) {
        count @ 0..=MAX_COUNTED => format!("the members of {group} ({count})"),
        _ => format!("the members of {group} (over {MAX_COUNTED})"),
    })
}

fn describe_deletion(view: &View<'_>, asking: &Asking, step: &Step, old: &Item) -> Outcome<Vec<String>> {
    let mut effects = Vec::new();
    let target = match step.section {
        Section::Groups => GroupId::parse(&old.object).ok().map(Target::Group),
        Section::IdentityManagers => Some(Target::IdentitySource(step.name.clone())),
        Section::Scopes => Some(Target::Scope(step.name.clone())),
        Section::Clients => {
            effects.push("its tokens are revoked, and users lose their sign-in to it and all its roles".to_owned());
            Some(Target::Client(step.name.clone()))
        }
        Section::ApplicationPolicies => return Ok(vec!["every decision of this client becomes a denial".to_owned()]),
        Section::Roles => {
            let role = role::named(&step.name)?;
            let (count, names) = role::direct_holders(view, &asking.realm, &role, MAX_NAMED, &asking.caller)?;
            let more = if count > names.len() { format!(" and {} more", count - names.len()) } else { String::new() };
            effects.extend((count != 0).then(|| format!("these users lose the role: {}{more}", names.join(", "))));
            Some(Target::Role(role))
        }
        _ => None,
    };
    let (mut removed, mut kept) = (Vec::new(), Vec::new());
    for reference in
        target.map(|target| Outcome::Ok(asking.see(view)?.referrers(&target)?)).transpose()?.into_iter().flatten()
    {
        match (step.section, reference.kind, reference.on_delete()) {
            (Section::Roles, ReferrerKind::RoleAssignment, _) => {
                effects.push(format!("{} lose the role", members(view, asking, &reference.field)?));
            }
            (_, _, OnDelete::Keep) => kept.push(reference),
            _ => removed.push(reference),
        }
    }
    for (verb, references) in [("also removes", removed), ("still used by", kept)] {
        effects.extend((!references.is_empty()).then(|| format!("{verb}: {}", Referrers(references))));
    }
    Ok(effects)
}

/// Describes the effect of adding or removing a scope policy.
fn describe_scope_policy(view: &View<'_>, asking: &Asking, change: &Difference) -> Outcome<Option<String>> {
    let is_added = change.from.is_null();
    let policy = if is_added { &change.to } else { &change.from };
    let field = |name| policy.get(name).and_then(Value::as_str);
    let verb = match (field("rule") == Some("DENY"), is_added) {
        (true, true) | (false, false) => "may lose",
        (true, false) => "may regain",
        (false, true) => return Ok(None),
    };
    let users = match (field("group"), field("user")) {
        (Some(group), _) => members(view, asking, group)?,
        (None, user) => user.unwrap_or("all users").to_owned(),
    };
    let scopes = policy.get("scopes").filter(|scopes| !scopes.is_null()).map(|scopes| entries(scopes).join(" "));
    Ok(Some(format!("{users} {verb}: {}", scopes.as_deref().unwrap_or("all scopes"))))
}

fn describe_change(view: &View<'_>, asking: &Asking, section: Section, change: &Difference) -> Outcome<Option<String>> {
    let Difference { field, from, to } = change;
    let (mut removed, remaining) = (entries(from), entries(to));
    removed.retain(|entry| !remaining.contains(entry));
    let rule = |policy: &Value, rule: &str| policy.get("rule").is_some_and(|own| own == rule);
    Ok(Some(match (section, field.as_str()) {
        (Section::ScopePolicies, _) => return describe_scope_policy(view, asking, change),
        (Section::ExchangePolicies, _) if rule(from, "PERMIT") || rule(to, "DENY") => {
            "token exchanges that are permitted now may be denied".to_owned()
        }
        (Section::ApplicationPolicies, _) => {
            "decisions may change: woadctl app-policy save --dry-run lists the users".to_owned()
        }
        (Section::Groups, GROUP_NAME) => {
            let [former, name] = [from, to].map(|name| name.as_str().unwrap_or_default());
            let [old_parent, parent] = [former, name].map(|name| name.rsplit_once('/').map(|(parent, _)| parent));
            let joins = parent
                .filter(|_| parent != old_parent)
                .map(|parent| format!(", and join {parent} with its roles and denials"));
            format!("{} get the new name in their tokens{}", members(view, asking, former)?, joins.unwrap_or_default())
        }
        (Section::IdentityManagers, "group_parent") => {
            "its users move to new groups, without the roles and policies of their current ones".to_owned()
        }
        (Section::Settings, "default_groups" | "registration_groups") => {
            let Ok(groups) = GroupWords::parse(to.as_str().unwrap_or_default()) else { return Ok(None) };
            let missing = groups.find(view, &asking.realm)?.1;
            return Ok((!missing.is_empty())
                .then(|| format!("{field}: no effect for groups that do not exist: {}", missing.join(", "))));
        }
        (Section::Settings, "second_factor_for" | "second_factor_groups")
        | (Section::Clients, "require_second_factor")
            if !(to.is_null() || to == "" || to == "nobody" || *to == false) =>
        {
            "affected users who have no second factor must add one before they can sign in".to_owned()
        }
        (Section::Settings, "passwords_for_administrators_only") if *to == true => {
            "users other than administrators can no longer sign in with a password".to_owned()
        }
        (Section::Clients, "disabled") | (Section::IdentityManagers, "enabled") if *to == true || to == "false" => {
            "its users can no longer sign in".to_owned()
        }
        _ if removed.is_empty() => return Ok(None),
        (Section::Roles, "groups") => {
            let groups = removed.iter().map(|group| members(view, asking, group)).collect::<Outcome<Vec<_>>>()?;
            format!("{} lose the role", groups.join(" and "))
        }
        (Section::Roles, "includes") => format!("its holders lose: {}", removed.join(", ")),
        (Section::Clients, "scope") => format!("its tokens lose the scopes: {}", removed.join(" ")),
        (Section::Clients, "role_audiences") => format!("its tokens lose the roles of: {}", removed.join(", ")),
        (Section::IdentityManagers, "group_map") => "its users leave the groups that are no longer mapped".to_owned(),
        _ => return Ok(None),
    }))
}

fn describe_aup(tx: &Tx<'_>, asking: &Asking) -> Outcome<Option<String>> {
    let before = rules::get(tx.unguarded(), &asking.realm)?.map(|rules| rules.terms);
    let Some(after) = rules::get(tx, &asking.realm)?.map(|rules| rules.terms) else { return Ok(None) };
    let users = match before {
        None => "all users must sign",
        Some(before) if before.since_ms != after.since_ms => "all users must sign again",
        Some(before) if after.validity_days != 0 && !(1..=after.validity_days).contains(&before.validity_days) => {
            "users with an older signature must sign again"
        }
        Some(_) => return Ok(None),
    };
    Ok(Some(match after.until_ms.saturating_sub(tx.now().0).div_ceil(DAY_MS) {
        0 => format!("{users} before they get tokens"),
        days => format!("{users} within {days} days, or get no more tokens"),
    }))
}

/// Describes the effects of a step that `tx` has just written. `old` is the item before the step.
pub(super) fn describe(tx: &Tx<'_>, asking: &Asking, step: &Step, old: Option<&Item>) -> Outcome<Vec<String>> {
    match (step.action, old) {
        _ if step.section == Section::RulesOfUse => Ok(Vec::from_iter(describe_aup(tx, asking)?)),
        (Action::Delete, Some(old)) => describe_deletion(tx.unguarded(), asking, step, old),
        (Action::Update, _) => {
            let all = step
                .changes
                .iter()
                .filter_map(|change| describe_change(tx.unguarded(), asking, step.section, change).transpose());
            let mut effects = all.collect::<Outcome<Vec<_>>>()?;
            effects.dedup();
            Ok(effects)
        }
        _ => Ok(Vec::new()),
    }
}

//! Describes the access that users lose through a plan step.

use raft_store_core::{DAY_MS, Read as _, Tx, View};
use serde_json::Value;
use woad_admin_api::configuration::{ConfigSection, FieldDifference, PlanAction, PlanStep};
use woad_admin_api::realm::{ALGORITHM_SETTINGS, find_algorithm_warning};
use woad_authorization::role;
use woad_identity::clients::client::registration::document::find_source;
use woad_identity::lifecycle::aup;
use woad_identity::references::{OnDelete, ReferenceTarget, ReferrerKind, Referrers};
use woad_identity::users::group::GroupList;
use woad_identity::{GroupId, RecordKey as _};

use super::item::{ConfigContext, ConfigResult, StoredItem};
use super::section::{self, GROUP_NAME};

/// Maximum number of group members to count.
const MAX_COUNTED: usize = 1000;
/// Maximum number of role holders to list by name.
const MAX_NAMED: usize = 10;

/// Returns the entries of a list, or the words of a string.
fn split_entries(value: &Value) -> Vec<&str> {
    let listed = value.as_array().into_iter().flatten().filter_map(Value::as_str);
    listed.chain(value.as_str().unwrap_or_default().split_whitespace()).collect()
}

fn describe_members(view: &View<'_>, context: &ConfigContext, group: &str) -> ConfigResult<String> {
    let access = context.authorize_read(view)?;
    let members =
        access.group_by_full_name(group)?.map(|group| access.members(group.id(), None, MAX_COUNTED + 1)).transpose()?;
    Ok(match members.map_or(0, |members| members.len()) {
        count @ 0..=MAX_COUNTED => format!("the members of {group} ({count})"),
        _ => format!("the members of {group} (over {MAX_COUNTED})"),
    })
}

fn describe_deletion(
    view: &View<'_>,
    context: &ConfigContext,
    step: &PlanStep,
    old: &StoredItem,
) -> ConfigResult<Vec<String>> {
    let mut effects = Vec::new();
    let target = match step.section {
        ConfigSection::Groups => GroupId::parse(&old.audit_object).ok().map(ReferenceTarget::Group),
        ConfigSection::IdentitySources => Some(ReferenceTarget::IdentitySource(step.name.clone())),
        ConfigSection::Scopes => Some(ReferenceTarget::Scope(step.name.clone())),
        ConfigSection::Clients => {
            effects.push("its tokens are revoked, and users lose their sign-in to it and all its roles".to_owned());
            if find_source(&context.load_realm(view)?.row, &step.name).is_ok() {
                let effect = "client_document_sources allow its ID, so it returns unrestricted at the next consent";
                effects.push(format!("{effect}; to block it, set disabled: true instead"));
            }
            Some(ReferenceTarget::Client(step.name.clone()))
        }
        ConfigSection::ApplicationPolicies => {
            return Ok(vec!["every authorization decision for this client becomes a denial".to_owned()]);
        }
        ConfigSection::ClientClaims | ConfigSection::ScopeClaims => {
            return Ok(vec!["new tokens no longer have these claims".to_owned()]);
        }
        ConfigSection::SignInRules | ConfigSection::ClientSignInRules | ConfigSection::Hooks => {
            return Ok(vec!["the users whom it denies get access".to_owned()]);
        }
        ConfigSection::Roles => {
            let role = role::parse_name(&step.name)?;
            let (count, names) = role::list_direct_holders(view, &context.realm, &role, MAX_NAMED, &context.caller)?;
            let overflow_suffix =
                if count > names.len() { format!(" and {} more", count - names.len()) } else { String::new() };
            effects.extend(
                (count != 0).then(|| format!("these users lose the role: {}{overflow_suffix}", names.join(", "))),
            );
            Some(ReferenceTarget::Role(role))
        }
        _ => None,
    };
    let mut removed = Vec::new();
    let mut kept = Vec::new();
    for reference in target
        .map(|target| ConfigResult::Ok(context.authorize_read(view)?.referrers(&target)?))
        .transpose()?
        .into_iter()
        .flatten()
    {
        match (step.section, reference.kind, reference.on_delete()) {
            (ConfigSection::Roles, ReferrerKind::RoleAssignment, _) => {
                effects.push(format!("{} lose the role", describe_members(view, context, &reference.field)?));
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
fn describe_scope_policy(
    view: &View<'_>,
    context: &ConfigContext,
    change: &FieldDifference,
) -> ConfigResult<Option<String>> {
    let is_added = change.from.is_null();
    let policy = if is_added { &change.to } else { &change.from };
    let policy_field = |name| policy.get(name).and_then(Value::as_str);
    let verb = match (policy_field("rule") == Some("DENY"), is_added) {
        (true, true) | (false, false) => "may lose",
        (true, false) => "may regain",
        (false, true) => return Ok(None),
    };
    let users = match (policy_field("group"), policy_field("user")) {
        (Some(group), _) => describe_members(view, context, group)?,
        (None, user) => user.unwrap_or("all users").to_owned(),
    };
    let scopes = policy.get("scopes").filter(|scopes| !scopes.is_null()).map(|scopes| split_entries(scopes).join(" "));
    Ok(Some(format!("{users} {verb}: {}", scopes.as_deref().unwrap_or("all scopes"))))
}

fn describe_change(
    view: &View<'_>,
    context: &ConfigContext,
    section: ConfigSection,
    change: &FieldDifference,
) -> ConfigResult<Option<String>> {
    let FieldDifference { field, from, to } = change;
    let mut removed = split_entries(from);
    let remaining = split_entries(to);
    removed.retain(|entry| !remaining.contains(entry));
    let has_rule = |policy: &Value, rule: &str| policy.get("rule").is_some_and(|actual| actual == rule);
    Ok(Some(match (section, field.as_str()) {
        (ConfigSection::ScopePolicies, _) => return describe_scope_policy(view, context, change),
        (ConfigSection::ExchangePolicies, _) if has_rule(from, "PERMIT") || has_rule(to, "DENY") => {
            "token exchanges that are permitted now may be denied".to_owned()
        }
        (ConfigSection::ApplicationPolicies, _) => {
            "decisions may change: woadctl app-policy update --dry-run lists the users".to_owned()
        }
        (ConfigSection::SignInRules | ConfigSection::ClientSignInRules, _) => {
            "users may gain or lose access: woadctl sign-in-rule try shows the result for one".to_owned()
        }
        (ConfigSection::Groups, GROUP_NAME) => {
            let [old_name, name] = [from, to].map(|name| name.as_str().unwrap_or_default());
            let [old_parent, parent] = [old_name, name].map(|name| name.rsplit_once('/').map(|(parent, _)| parent));
            let new_parent_clause = parent
                .filter(|_| parent != old_parent)
                .map(|parent| format!(", and join {parent} with its roles and denials"));
            format!(
                "{} get the new name in their tokens{}",
                describe_members(view, context, old_name)?,
                new_parent_clause.unwrap_or_default()
            )
        }
        (ConfigSection::IdentitySources, "group_parent") => {
            "its users move to new groups, without the roles and policies of their current ones".to_owned()
        }
        (ConfigSection::Settings, "default_groups" | "registration_groups") => {
            let Ok(groups) = GroupList::parse(to.as_str().unwrap_or_default()) else { return Ok(None) };
            let missing = groups.resolve(view, &context.realm)?.1;
            return Ok((!missing.is_empty())
                .then(|| format!("{field}: no effect for groups that do not exist: {}", missing.join(", "))));
        }
        (ConfigSection::Settings, "second_factor_for" | "second_factor_groups")
        | (ConfigSection::Clients, "require_second_factor")
            if !(to.is_null() || to == "" || to == "nobody" || *to == false) =>
        {
            "affected users who have no second factor must add one before they can sign in".to_owned()
        }
        (ConfigSection::Settings, "passwords_for_administrators_only") if *to == true => {
            "users other than administrators can no longer sign in with a password".to_owned()
        }
        (ConfigSection::Clients, "disabled") | (ConfigSection::IdentitySources, "enabled")
            if *to == true || to == "false" =>
        {
            "its users can no longer sign in".to_owned()
        }
        (ConfigSection::Clients, "restrict_access") if *to == true => {
            "users without one of its access groups or roles lose access".to_owned()
        }
        (ConfigSection::Clients, "restrict_access") => "all users get access".to_owned(),
        _ if removed.is_empty() => return Ok(None),
        (ConfigSection::Settings, "client_document_sources") => {
            format!("clients that only these sources allow stop, and their tokens are revoked: {}", removed.join(", "))
        }
        (ConfigSection::Clients, "access_groups" | "access_roles") => {
            format!("these no longer admit users while it is restricted: {}", removed.join(", "))
        }
        (ConfigSection::Clients, "forward_auth_origins") => format!("all users lose access to: {}", removed.join(", ")),
        (ConfigSection::Roles, "groups") => {
            let groups =
                removed.iter().map(|group| describe_members(view, context, group)).collect::<ConfigResult<Vec<_>>>()?;
            format!("{} lose the role", groups.join(" and "))
        }
        (ConfigSection::Roles, "includes") => format!("its holders lose: {}", removed.join(", ")),
        (ConfigSection::Clients, "scope") => format!("its tokens lose the scopes: {}", removed.join(" ")),
        (ConfigSection::Clients, "role_audiences") => format!("its tokens lose the roles of: {}", removed.join(", ")),
        (ConfigSection::IdentitySources, "group_map") => {
            "its users leave the groups that are no longer mapped".to_owned()
        }
        _ => return Ok(None),
    }))
}

fn describe_aup(tx: &Tx<'_>, context: &ConfigContext) -> ConfigResult<Option<String>> {
    let before = aup::get(tx.unguarded(), &context.realm)?.map(|rules| rules.terms);
    let Some(after) = aup::get(tx, &context.realm)?.map(|rules| rules.terms) else { return Ok(None) };
    let users = match before {
        None => "all users must sign",
        Some(before) if before.effective_at_ms != after.effective_at_ms => "all users must sign again",
        Some(before) if after.validity_days != 0 && !(1..=after.validity_days).contains(&before.validity_days) => {
            "users with an older signature must sign again"
        }
        Some(_) => return Ok(None),
    };
    Ok(Some(match after.grace_until_ms.saturating_sub(tx.now().0).div_ceil(DAY_MS) {
        0 => format!("{users} before they get tokens"),
        days => format!("{users} within {days} days, or get no more tokens"),
    }))
}

/// Warns if a step changes the token profile or the signing algorithm to a combination that some services reject.
fn describe_algorithm(tx: &Tx<'_>, context: &ConfigContext, step: &PlanStep) -> ConfigResult<Option<String>> {
    let affects_signing = step.changes.iter().any(|change| ALGORITHM_SETTINGS.contains(&change.field.as_str()));
    if step.section != ConfigSection::Settings || !affects_signing {
        return Ok(None);
    }
    let settings = section::read(tx, context, step.section, &step.name)?;
    let warning = settings.and_then(|settings| find_algorithm_warning(&settings.fields));
    Ok(warning.map(|warning| format!("{warning}; to switch, set access_token_alg to RS256")))
}

/// Describes the effects of a step that `tx` has just written. `old` is the item before the step.
pub(super) fn describe(
    tx: &Tx<'_>,
    context: &ConfigContext,
    step: &PlanStep,
    old: Option<&StoredItem>,
) -> ConfigResult<Vec<String>> {
    match (step.action, old) {
        _ if step.section == ConfigSection::Aup => Ok(Vec::from_iter(describe_aup(tx, context)?)),
        (PlanAction::Delete, Some(old)) => describe_deletion(tx.unguarded(), context, step, old),
        (PlanAction::Update, _) => {
            let descriptions = step
                .changes
                .iter()
                .filter_map(|change| describe_change(tx.unguarded(), context, step.section, change).transpose());
            let mut effects = descriptions.collect::<ConfigResult<Vec<_>>>()?;
            effects.dedup();
            effects.extend(describe_algorithm(tx, context, step)?);
            Ok(effects)
        }
        _ => Ok(Vec::new()),
    }
}

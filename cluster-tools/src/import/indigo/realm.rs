//! Imports scopes, the acceptable use policy (AUP), groups and policies.

use serde_json::{Value, json};
use woad_admin_api::exchange::{ExchangePolicy, ScopeRule};
use woad_admin_api::import::{FormerGroup, Thing};
use woad_admin_api::policy::Policy;
use woad_admin_api::rules::SetRules;
use woad_admin_api::scope::RealmScope;

use super::super::dump::{Index, Row};
use super::super::plan::typed;
use super::super::{Plan, Verdict};
use super::{Site, group_key, person_key};

/// The maximum time between the first schema migration and the creation of the first account, in ms.
const SAME_MOMENT: u64 = 20 * 60_000;

/// Maps the labels of a user, group or registration request. INDIGO IAM distinguishes a missing prefix from an empty
/// one; Woad does not.
pub(super) fn labels(all: &Index<'_>, owner: &str) -> Value {
    let label =
        |row: &Row<'_>| json!({ "prefix": row.text("prefix"), "name": row.text("name"), "value": row.text("val") });
    all.all(owner).iter().map(label).collect()
}

pub(super) fn attributes(all: &Index<'_>, owner: &str) -> Value {
    all.all(owner).iter().map(|row| json!({ "name": row.text("name"), "value": row.text("val") })).collect()
}

/// Warns if the time zone looks wrong. Every installation records its setup time in both a `TIMESTAMP` and a `DATETIME`
/// column, and the two must agree.
fn check_zone(plan: &mut Plan, site: &Site<'_>) {
    let migration = site.dump.rows("schema_version").find(|row| row.text("version") == "3");
    let first = site.dump.rows("iam_account").find(|row| row.text("uuid") == super::people::FIRST_ADMINISTRATOR);
    let Some((migration, first)) = migration.zip(first) else { return };
    let apart = migration.time("installed_on").abs_diff(first.time("creationtime"));
    if (SAME_MOMENT..=15 * 3_600_000).contains(&apart) {
        let why = format!(
            "two tables that record the same event differ by {} minutes: is this the old server's time zone?",
            (apart + 30_000) / 60_000
        );
        plan.say(Verdict::Urgent, ("--zone", ""), why);
    }
}

fn groups(plan: &mut Plan, site: &Site<'_>) {
    let (all_labels, all_attributes) =
        (site.dump.by("iam_group_labels", "group_id"), site.dump.by("iam_group_attrs", "group_id"));
    for row in site.dump.rows("iam_group") {
        let (place, name) = (row.place("id"), row.text("name"));
        let parent = site.groups.one(row.text("parent_group_id"));
        let leaf = parent.and_then(|parent| name.strip_prefix(parent.text("name"))?.strip_prefix('/')).unwrap_or(name);
        let group = json!({
            "id": row.text("uuid"), "parent": parent.map(group_key), "name": leaf, "description": row.text("description"),
            "labels": labels(&all_labels, row.text("id")), "attributes": attributes(&all_attributes, row.text("id")),
        });
        match typed::<FormerGroup>(group) {
            Ok(mut group) => {
                group.labels.sort_by_key(|label| (label.0.prefix.clone(), label.0.name.clone()));
                let before = group.labels.len();
                group.labels.dedup_by_key(|label| (label.0.prefix.clone(), label.0.name.clone()));
                if group.labels.len() != before {
                    plan.say(Verdict::Altered, (&place, name), "only the first of two labels with the same name is imported");
                }
                let depth = std::iter::successors(parent, |above| site.groups.one(above.text("parent_group_id")))
                    .take(64)
                    .count();
                plan.add_below(depth, (&place, name), group_key(row), Thing::Group(group));
            }
            Err(why) => plan.refuse((&place, name), why),
        }
        if row.is("default_group") {
            plan.say(
                Verdict::Altered,
                (&place, name),
                "new users join it only if it is listed in woadctl realm update --default-groups",
            );
        }
    }
}

fn rules(plan: &mut Plan, site: &Site<'_>) {
    for row in site.dump.rows("iam_aup") {
        let days = row.number("sig_validity_days").and_then(|days| u32::try_from(days).ok()).unwrap_or_default();
        let reminders = row.text("aup_reminders_days").split(',').filter_map(|day| day.trim().parse().ok());
        let rules = SetRules {
            url: Some(row.text("url").to_owned()),
            text: Some(row.text("text").to_owned()),
            description: Some(row.text("description").to_owned()),
            validity_days: Some(days),
            reminder_days: Some(reminders.filter(|day| (1..days).contains(day)).collect()),
            ..SetRules::default()
        };
        plan.add(
            (&row.place("id"), "the acceptable use policy"),
            "rules".to_owned(),
            Thing::Rules { rules, since_ms: row.time("last_update_time") },
        );
    }
}

fn scope_policies(plan: &mut Plan, site: &Site<'_>) {
    let (scopes, mut permits_all) = (site.dump.by("iam_scope_policy_scope", "policy_id"), false);
    for row in site.dump.rows("iam_scope_policy") {
        let named = |column, all: &Index<'_>, key: fn(Row<'_>) -> String, kind: &str| {
            Some(row.text(column))
                .filter(|id| !id.is_empty())
                .map(|id| all.one(id).map_or_else(|| format!("{kind}:"), key))
        };
        let mut own: Vec<String> = scopes.texts(row.text("id"), "scope").into_iter().map(str::to_owned).collect();
        own.sort();
        let policy = Policy {
            attribute: None,
            block_parents: false,
            description: row.text("description").to_owned(),
            rule: row.text("rule").to_owned(),
            matching: Some(row.text("matching_policy")).filter(|text| !text.is_empty()).unwrap_or("EQ").to_owned(),
            user: named("account_id", &site.accounts, person_key, "person"),
            group: named("group_id", &site.groups, group_key, "group"),
            scopes: Some(own).filter(|own| !own.is_empty()),
        };
        permits_all |=
            policy.rule == "PERMIT" && policy.user.is_none() && policy.group.is_none() && policy.scopes.is_none();
        // The key is derived from the content, so a policy that is changed at the source becomes a new policy.
        let key =
            format!("scope-policy:{}", json!([policy.rule, policy.matching, policy.user, policy.group, policy.scopes]));
        plan.add(
            (&row.place("id"), &format!("{} {}", policy.rule, policy.description)),
            key,
            Thing::ScopePolicy(policy),
        );
    }
    if !permits_all {
        plan.add(("iam_scope_policy", "no policy permits everything"), "no-permit-all".to_owned(), Thing::NoPermitAll);
    }
}

fn exchange_policies(plan: &mut Plan, site: &Site<'_>) {
    let scopes = site.dump.by("iam_exchange_scope_policies", "exchange_policy_id");
    for row in site.dump.rows("iam_exchange_policy") {
        let (place, what) = (row.place("id"), format!("{} {}", row.text("rule"), row.text("description")));
        if ["origin_m_type", "dest_m_type"]
            .iter()
            .any(|column| !["ANY", "BY_ID", "BY_SCOPE"].contains(&row.text(column)))
        {
            plan.refuse((&place, &what), "it matches clients in an unsupported way");
            continue;
        }
        let side = |side: &str, kind| {
            (row.text(&format!("{side}_m_type")) == kind).then(|| row.text(&format!("{side}_m_param")).to_owned())
        };
        let rule = |one: &Row<'_>| ScopeRule {
            rule: one.text("rule").to_owned(),
            matching: one.text("type").to_owned(),
            scope: one.text("param").to_owned(),
        };
        let policy = ExchangePolicy {
            description: row.text("description").to_owned(),
            rule: row.text("rule").to_owned(),
            from: side("origin", "BY_ID"),
            from_scope: side("origin", "BY_SCOPE"),
            to: side("dest", "BY_ID"),
            to_scope: side("dest", "BY_SCOPE"),
            // A policy that denies applies to all scopes.
            scopes: scopes.all(row.text("id")).iter().filter(|_| row.text("rule") == "PERMIT").map(rule).collect(),
        };
        plan.add((&place, &what), format!("exchange-policy:{}", json!(policy)), Thing::ExchangePolicy(policy));
    }
}

pub(super) fn add(plan: &mut Plan, site: &Site<'_>) {
    check_zone(plan, site);
    for row in site.dump.rows("system_scope") {
        let scope = RealmScope {
            scope: row.text("scope").to_owned(),
            description: row.text("description").to_owned(),
            restricted: row.is("restricted"),
            default: row.is("default_scope"),
            path: false,
        };
        plan.add((&row.place("id"), row.text("scope")), format!("scope:{}", scope.scope), Thing::Scope(scope));
    }
    rules(plan, site);
    groups(plan, site);
    scope_policies(plan, site);
    exchange_policies(plan, site);
}

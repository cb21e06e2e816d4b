//! Imports scopes, the acceptable use policy (AUP), groups and policies.

use serde_json::{Value, json};
use woad_admin_api::aup::SetAupRequest;
use woad_admin_api::exchange::{ExchangePolicy, ExchangeScopeRule};
use woad_admin_api::import::{ImportRecordKind, ImportedGroup};
use woad_admin_api::scope::RealmScope;
use woad_admin_api::scope_policy::ScopePolicyRequest;

use super::super::dump::{DumpRow, RowIndex};
use super::super::plan::parse_typed;
use super::super::{ImportPlan, RowVerdict};
use super::{IndigoDatabase, group_key, user_key};

/// The maximum time between the first schema migration and the creation of the first account, in ms.
const MAX_SETUP_GAP_MS: u64 = 20 * 60_000;

/// Maps the labels of a user, group or registration request. INDIGO IAM distinguishes a missing prefix from an empty
/// one; Woad does not.
pub(super) fn map_labels(index: &RowIndex<'_>, owner: &str) -> Value {
    let to_label =
        |row: &DumpRow<'_>| json!({ "prefix": row.text("prefix"), "name": row.text("name"), "value": row.text("val") });
    index.find_all(owner).iter().map(to_label).collect()
}

pub(super) fn map_attributes(index: &RowIndex<'_>, owner: &str) -> Value {
    index.find_all(owner).iter().map(|row| json!({ "name": row.text("name"), "value": row.text("val") })).collect()
}

/// Warns if the time zone looks wrong. Every installation records its setup time in both a `TIMESTAMP` and a `DATETIME`
/// column, and the two must agree.
fn check_time_zone(plan: &mut ImportPlan, database: &IndigoDatabase<'_>) {
    let migration = database.dump.rows("schema_version").find(|row| row.text("version") == "3");
    let default_admin =
        database.dump.rows("iam_account").find(|row| row.text("uuid") == super::users::DEFAULT_ADMIN_ID);
    let Some((migration, default_admin)) = migration.zip(default_admin) else { return };
    let gap_ms = migration.timestamp_ms("installed_on").abs_diff(default_admin.timestamp_ms("creationtime"));
    if (MAX_SETUP_GAP_MS..=15 * 3_600_000).contains(&gap_ms) {
        let reason = format!(
            "two tables that record the same event differ by {} minutes: is this the old server's time zone?",
            (gap_ms + 30_000) / 60_000
        );
        plan.report_row(RowVerdict::Urgent, ("--zone", ""), reason);
    }
}

fn add_groups(plan: &mut ImportPlan, database: &IndigoDatabase<'_>) {
    let all_labels = database.dump.index_by("iam_group_labels", "group_id");
    let all_attributes = database.dump.index_by("iam_group_attrs", "group_id");
    for row in database.dump.rows("iam_group") {
        let location = row.location("id");
        let name = row.text("name");
        let parent = database.groups.find_first(row.text("parent_group_id"));
        let leaf = parent.and_then(|parent| name.strip_prefix(parent.text("name"))?.strip_prefix('/')).unwrap_or(name);
        let group = json!({
            "id": row.text("uuid"), "parent": parent.map(group_key), "name": leaf, "description": row.text("description"),
            "labels": map_labels(&all_labels, row.text("id")), "attributes": map_attributes(&all_attributes, row.text("id")),
        });
        match parse_typed::<ImportedGroup>(group) {
            Ok(mut group) => {
                group.labels.sort_by_key(|label| (label.0.prefix.clone(), label.0.name.clone()));
                let before = group.labels.len();
                group.labels.dedup_by_key(|label| (label.0.prefix.clone(), label.0.name.clone()));
                if group.labels.len() != before {
                    plan.report_row(
                        RowVerdict::Altered,
                        (&location, name),
                        "only the first of two labels with the same name is imported",
                    );
                }
                let depth = std::iter::successors(parent, |ancestor| {
                    database.groups.find_first(ancestor.text("parent_group_id"))
                })
                .take(64)
                .count();
                plan.add_at_depth(depth, (&location, name), group_key(row), ImportRecordKind::Group(group));
            }
            Err(reason) => plan.reject((&location, name), reason),
        }
        if row.is_true("default_group") {
            plan.report_row(
                RowVerdict::Altered,
                (&location, name),
                "new users join it only if it is listed in woadctl realm update --default-groups",
            );
        }
    }
}

fn add_aup(plan: &mut ImportPlan, database: &IndigoDatabase<'_>) {
    for row in database.dump.rows("iam_aup") {
        let days = row.number("sig_validity_days").and_then(|days| u32::try_from(days).ok()).unwrap_or_default();
        let reminders = row.text("aup_reminders_days").split(',').filter_map(|day| day.trim().parse().ok());
        let aup = SetAupRequest {
            url: Some(row.text("url").to_owned()),
            text: Some(row.text("text").to_owned()),
            description: Some(row.text("description").to_owned()),
            validity_days: Some(days),
            reminder_days: Some(reminders.filter(|day| (1..days).contains(day)).collect()),
            ..SetAupRequest::default()
        };
        plan.add_record(
            (&row.location("id"), "the acceptable use policy"),
            "rules".to_owned(),
            ImportRecordKind::Aup { rules: aup, since_ms: row.timestamp_ms("last_update_time") },
        );
    }
}

fn add_scope_policies(plan: &mut ImportPlan, database: &IndigoDatabase<'_>) {
    let scopes = database.dump.index_by("iam_scope_policy_scope", "policy_id");
    let mut permits_all = false;
    for row in database.dump.rows("iam_scope_policy") {
        let resolve = |column, index: &RowIndex<'_>, key: fn(DumpRow<'_>) -> String, kind: &str| {
            Some(row.text(column))
                .filter(|id| !id.is_empty())
                .map(|id| index.find_first(id).map_or_else(|| format!("{kind}:"), key))
        };
        let mut policy_scopes: Vec<String> =
            scopes.column_values(row.text("id"), "scope").into_iter().map(str::to_owned).collect();
        policy_scopes.sort();
        let policy = ScopePolicyRequest {
            attribute: None,
            block_parents: false,
            description: row.text("description").to_owned(),
            rule: row.text("rule").to_owned(),
            matching: Some(row.text("matching_policy")).filter(|text| !text.is_empty()).unwrap_or("EQ").to_owned(),
            user: resolve("account_id", &database.accounts, user_key, "person"),
            group: resolve("group_id", &database.groups, group_key, "group"),
            scopes: Some(policy_scopes).filter(|policy_scopes| !policy_scopes.is_empty()),
        };
        permits_all |=
            policy.rule == "PERMIT" && policy.user.is_none() && policy.group.is_none() && policy.scopes.is_none();
        // The key is derived from the content, so a policy that is changed at the source becomes a new policy.
        let key =
            format!("scope-policy:{}", json!([policy.rule, policy.matching, policy.user, policy.group, policy.scopes]));
        plan.add_record(
            (&row.location("id"), &format!("{} {}", policy.rule, policy.description)),
            key,
            ImportRecordKind::ScopePolicy(policy),
        );
    }
    if !permits_all {
        plan.add_record(
            ("iam_scope_policy", "no policy permits everything"),
            "no-permit-all".to_owned(),
            ImportRecordKind::NoPermitAll,
        );
    }
}

fn add_exchange_policies(plan: &mut ImportPlan, database: &IndigoDatabase<'_>) {
    let scopes = database.dump.index_by("iam_exchange_scope_policies", "exchange_policy_id");
    for row in database.dump.rows("iam_exchange_policy") {
        let location = row.location("id");
        let label = format!("{} {}", row.text("rule"), row.text("description"));
        if ["origin_m_type", "dest_m_type"]
            .iter()
            .any(|column| !["ANY", "BY_ID", "BY_SCOPE"].contains(&row.text(column)))
        {
            plan.reject((&location, &label), "it matches clients in an unsupported way");
            continue;
        }
        let selector_param = |side: &str, kind| {
            (row.text(&format!("{side}_m_type")) == kind).then(|| row.text(&format!("{side}_m_param")).to_owned())
        };
        let to_rule = |scope_row: &DumpRow<'_>| ExchangeScopeRule {
            rule: scope_row.text("rule").to_owned(),
            matching: scope_row.text("type").to_owned(),
            scope: scope_row.text("param").to_owned(),
        };
        let policy = ExchangePolicy {
            description: row.text("description").to_owned(),
            rule: row.text("rule").to_owned(),
            from: selector_param("origin", "BY_ID"),
            from_scope: selector_param("origin", "BY_SCOPE"),
            to: selector_param("dest", "BY_ID"),
            to_scope: selector_param("dest", "BY_SCOPE"),
            // A policy that denies applies to all scopes.
            scopes: scopes
                .find_all(row.text("id"))
                .iter()
                .filter(|_| row.text("rule") == "PERMIT")
                .map(to_rule)
                .collect(),
        };
        plan.add_record(
            (&location, &label),
            format!("exchange-policy:{}", json!(policy)),
            ImportRecordKind::ExchangePolicy(policy),
        );
    }
}

pub(super) fn add_to_plan(plan: &mut ImportPlan, database: &IndigoDatabase<'_>) {
    check_time_zone(plan, database);
    for row in database.dump.rows("system_scope") {
        let scope = RealmScope {
            scope: row.text("scope").to_owned(),
            description: row.text("description").to_owned(),
            restricted: row.is_true("restricted"),
            default: row.is_true("default_scope"),
            path: false,
        };
        plan.add_record(
            (&row.location("id"), row.text("scope")),
            format!("scope:{}", scope.scope),
            ImportRecordKind::Scope(scope),
        );
    }
    add_aup(plan, database);
    add_groups(plan, database);
    add_scope_policies(plan, database);
    add_exchange_policies(plan, database);
}

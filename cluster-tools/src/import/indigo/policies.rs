//! Imports scope policies and token exchange policies.

use serde_json::json;
use woad_admin_api::exchange::{ExchangePolicy, ExchangeScopeRule};
use woad_admin_api::import::ImportRecordKind;
use woad_admin_api::scope_policy::ScopePolicyRequest;

use super::super::ImportPlan;
use super::super::dump::{DumpRow, RowIndex};
use super::{IndigoDatabase, group_key, user_key};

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
    add_scope_policies(plan, database);
    add_exchange_policies(plan, database);
}

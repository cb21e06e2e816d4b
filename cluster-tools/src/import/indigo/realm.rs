//! Imports scopes and the acceptable use policy (AUP), and checks the dump's time zone.

use woad_admin_api::aup::SetAupRequest;
use woad_admin_api::import::ImportRecordKind;
use woad_admin_api::scope::RealmScope;

use super::super::{ImportPlan, RowVerdict};
use super::IndigoDatabase;

/// The maximum time between the first schema migration and the creation of the first account, in ms.
const MAX_SETUP_GAP_MS: u64 = 20 * 60_000;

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
}

//! `woadctl cluster status`: shows the cluster's health, members, backups and key rotations.

use serde_json::Value;
use woad_admin_api::backup::BackupStatus;
use woad_admin_api::cluster::{PROGRAMS, STATUS};

use super::{OperatorContext, warn_about_even_voters};
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::table::{array_field, format_cell, render_columns, render_key_values};
use crate::units;

/// The fields about the responding node. `-o wide` shows more.
const FIELDS: [(&str, &str); 5] = [
    ("cluster", "cluster_id"),
    ("reported by node", "node"),
    ("node state", "state"),
    ("free disk", "disk_free"),
    ("node error", "fault"),
];
const WIDE_FIELDS: [(&str, &str); 12] = [
    ("leader", "leader"),
    ("term", "term"),
    ("log", "last_log"),
    ("applied", "applied"),
    ("snapshot", "snapshot"),
    ("incarnation", "incarnation"),
    ("level", "level"),
    ("clock", "clock_ms"),
    ("sealed", "sealed"),
    ("replicas equal at", "verified_index"),
    ("compared", "verified_ms"),
    ("out of service", "quarantined"),
];
const MEMBER_FIELDS: [&str; 3] = ["peer_address", "voter", "version"];

/// Renders the cluster's health with its findings, then the members, then the state of the responding node.
fn render_status(status: &Value, is_wide: bool) -> String {
    let members = array_field(status, "members").iter().map(|member| {
        let cells = MEMBER_FIELDS.iter().map(|name| format_cell(member, name));
        let log = if is_wide { format_cell(member, "matched") } else { format_log_progress(status, member) };
        [format_cell(member, "id"), format_member_state(status, member)]
            .into_iter()
            .chain(cells)
            .chain([log, format_cell(member, "disk")])
            .collect()
    });
    let members = render_columns(
        &["NODE", "STATE", "PEER ADDRESS", "VOTES", "VERSION", "LOG COPIED", "DISK"],
        &members.collect::<Vec<Vec<String>>>(),
    );
    // These fields are 0 until the replicas have been compared once.
    let compared = status.get("agreement").and_then(Value::as_object).into_iter().flatten();
    let compared = compared.filter(|(_, value)| !value.is_null() && value.as_u64() != Some(0));
    let node_fields = status.as_object().into_iter().flatten().chain(compared);
    let node_fields = Value::Object(node_fields.map(|(name, value)| (name.clone(), value.clone())).collect());
    let extra_fields = if is_wide { WIDE_FIELDS.as_slice() } else { &[] };
    let rendered = render_key_values(&node_fields, &[FIELDS.as_slice(), extra_fields].concat());
    format!(
        "{}\n{members}{}\n{rendered}{}{}",
        render_health(status),
        render_pending_binaries(status),
        render_backups(status),
        render_rotations(status)
    )
}

/// Formats how much of the log a member has. Only the leader knows this for the other members.
fn format_log_progress(status: &Value, member: &Value) -> String {
    let number_field = |value: &Value, name: &str| value.get(name).and_then(Value::as_u64);
    let Some((last, matched)) = number_field(status, "last_log").zip(number_field(member, "matched")) else {
        return format_cell(member, "matched");
    };
    match last.saturating_sub(matched) {
        0 => "up to date".to_owned(),
        behind => format!("{behind} behind"),
    }
}

/// Renders the health summary of the cluster, followed by each finding and its remedy.
pub(super) fn render_health(status: &Value) -> String {
    let Some(health) = status.get("health") else {
        return "this node's version does not report cluster health; query an upgraded node\n".to_owned();
    };
    let findings = array_field(health, "findings").iter();
    let findings =
        findings.map(|finding| format!("- {}\n    {}\n", format_cell(finding, "what"), format_cell(finding, "remedy")));
    format!("{}\n{}", format_cell(health, "summary"), findings.collect::<String>())
}

/// Returns a short label for a member's state.
pub(in crate::commands) fn format_member_state(status: &Value, member: &Value) -> String {
    let findings = status.get("health").map_or_default(|health| array_field(health, "findings"));
    let concerns_member = |finding: &&Value| finding.get("node") == member.get("id");
    let worst = findings.iter().filter(concerns_member).find_map(|finding| match finding.get("code")?.as_str()? {
        "silent" => {
            finding.get("seconds")?.as_u64().map(|seconds| format!("silent {seconds} s")).or(Some("silent".into()))
        }
        "unanswered" => Some("misses requests".into()),
        "cut-off" => Some("cut off".into()),
        "fault" => Some("not serving".into()),
        _ => None,
    });
    let has_flag = |name: &str| member.get(name) == Some(&Value::Bool(true));
    worst.unwrap_or_else(|| {
        let state = match (has_flag("behind"), has_flag("leader"), has_flag("voter")) {
            (true, _, _) => "lost data",
            (_, true, _) => "leader",
            (_, _, true) => "up",
            _ if has_flag("reader") => "read replica",
            _ => "catching up",
        };
        state.to_owned()
    })
}

/// Renders the nodes whose installed binary is not the running one, with the remedy. Empty if there are none.
fn render_pending_binaries(status: &Value) -> String {
    let is_replaced = |member: &&Value| member.pointer("/program/replaced") == Some(&Value::Bool(true));
    let format_node = |member: &Value| {
        let installed = member.pointer("/program/installed").and_then(Value::as_str);
        format!("  node {}: {}\n", format_cell(member, "id"), installed.unwrap_or("a binary that cannot be started"))
    };
    let nodes: String = array_field(status, "members").iter().filter(is_replaced).map(format_node).collect();
    if nodes.is_empty() {
        return nodes;
    }
    format!("\nINSTALLED, BUT NOT RUNNING YET (woadctl upgrade run)\n{nodes}")
}

/// Adds to each member the binary that is installed on its host, where known.
fn add_installed_binaries(status: &mut Value, programs: &Value) {
    let Some(members) = status.get_mut("members").and_then(Value::as_array_mut) else { return };
    for member in members {
        let node = array_field(programs, "nodes").iter().find(|node| node.get("node") == member.get("id"));
        if let (Some(program), Some(member)) = (node.and_then(|node| node.get("program")), member.as_object_mut()) {
            member.insert("program".to_owned(), program.clone());
        }
    }
}

/// Renders the status of the backup schedule. Empty if there is no schedule.
fn render_backups(status: &Value) -> String {
    let backup_status = status
        .get("backups")
        .cloned()
        .and_then(|backup_status| serde_json::from_value::<BackupStatus>(backup_status).ok());
    let Some(backup_status) = backup_status else { return String::new() };
    let verified = backup_status
        .verified_ms
        .and_then(|ms| Some(format!("{}, {}", units::format_timestamp(ms)?, units::format_relative_time(ms)?)));
    let saved = backup_status.saved_ms.and_then(units::format_timestamp);
    let drilled = backup_status
        .drilled_ms
        .and_then(|ms| Some(format!("{}, {}", units::format_timestamp(ms)?, units::format_relative_time(ms)?)));
    let drilled = drilled.map_or_default(|time| format!("  last restore drill {time}\n"));
    let none_label = || "none yet".to_owned();
    format!(
        "\nBACKUPS in {}\n  last verified      {}\n  can be restored to {}\n{drilled}",
        backup_status.target,
        verified.unwrap_or_else(none_label),
        saved.unwrap_or_else(none_label)
    )
}

/// Returns the description of a rotation's `stage` value. Unknown values are shown as they are.
fn describe_stage(stage: &str) -> &str {
    match stage {
        "every node keeps the new key" => "distributing the new key to all nodes",
        "every node trusts both" => "adding the new CA to the trusted CAs of all nodes",
        "every node gets a certificate of the new one" => "issuing certificates from the new CA to all nodes",
        other => other,
    }
}

/// Renders the rotations in progress, and the nodes that they wait for.
fn render_rotations(status: &Value) -> String {
    let format_rotation = |rotation: &Value| {
        let waiting: Vec<String> = array_field(rotation, "waiting_for").iter().map(ToString::to_string).collect();
        format!(
            "  {}: {}; waiting for node {}\n",
            super::rotate::key_label(&format_cell(rotation, "what")),
            describe_stage(&format_cell(rotation, "stage")),
            waiting.join(", ")
        )
    };
    let rows: String = array_field(status, "rotations").iter().map(format_rotation).collect();
    if rows.is_empty() { rows } else { format!("\nROTATIONS\n{rows}") }
}

pub(crate) async fn run(operator: &OperatorContext) -> Result<(), CliError> {
    let mut status = operator.call(ApiCall::new(&STATUS, &[])).await?;
    // Nodes of the first release do not have this endpoint.
    if let Ok(programs) = operator.call(ApiCall::new(&PROGRAMS, &[])).await {
        add_installed_binaries(&mut status, &programs);
    }
    operator.output.print(&status, |status| render_status(status, operator.output.is_wide()))?;
    warn_about_even_voters(&status);
    let condition = status.pointer("/health/condition").and_then(Value::as_str);
    if condition == Some("no quorum") { Err(CliError::NoQuorum) } else { Ok(()) }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn backups_show_their_age_and_the_latest_restore_point() {
        assert_eq!(render_backups(&json!({ "backups": null })), "");
        let backup_status = json!({ "backups": { "place": "/srv/backups", "verified_ms": 1000, "saved_ms": 61_000 } });
        let backup_status = render_backups(&backup_status);
        assert!(
            backup_status.contains("BACKUPS in /srv/backups")
                && backup_status.contains("days ago")
                && backup_status.contains(":01:01"),
            "{backup_status}"
        );
        let rendered = render_backups(&json!({ "backups": { "place": "/srv/backups" } }));
        assert!(rendered.matches("none yet").count() == 2 && !rendered.contains("drill"), "{rendered}");
        let drilled = render_backups(&json!({ "backups": { "place": "/srv/backups", "drilled_ms": 1000 } }));
        assert!(drilled.contains("last restore drill 1970"), "{drilled}");
    }

    #[test]
    fn installed_binary_that_is_not_running_yet_is_listed() {
        let mut status = json!({ "members": [{ "id": 1 }, { "id": 2 }, { "id": 3 }] });
        let programs = [
            json!({ "node": 2, "program": { "running": "1.0.0", "installed": "1.1.0", "replaced": true } }),
            json!({ "node": 3, "program": { "running": "1.0.0", "installed": "1.1.0", "replaced": false } }),
        ];
        add_installed_binaries(&mut status, &json!({ "nodes": programs }));
        let backup_status = render_pending_binaries(&status);
        assert!(
            backup_status.contains("woadctl upgrade run") && backup_status.ends_with(")\n  node 2: 1.1.0\n"),
            "{backup_status}"
        );
        assert_eq!(render_pending_binaries(&json!({ "members": [{ "id": 1 }] })), "");
    }

    #[test]
    fn health_comes_first_and_each_member_has_a_state() {
        let member = |id: u64| json!({ "id": id, "voter": true, "leader": id == 1, "peer_address": "n:1" });
        let finding = json!({
            "code": "silent", "node": 3, "seconds": 25, "what": "node 3 has been silent for 25 s", "remedy": "start it",
        });
        let status = json!({
            "health": { "condition": "degraded", "summary": "degraded: node 3 …", "findings": [finding] },
            "members": [member(1), member(2), member(3)],
        });
        let is_wide = false;
        let rendered = render_status(&status, is_wide);
        assert!(
            rendered.starts_with("degraded: node 3 …\n- node 3 has been silent for 25 s\n    start it\n"),
            "{rendered}"
        );
        assert_eq!(format_log_progress(&json!({ "last_log": 9 }), &json!({ "matched": 9 })), "up to date");
        assert_eq!(format_log_progress(&json!({ "last_log": 9 }), &json!({ "matched": 2 })), "7 behind");
        assert_eq!(format_log_progress(&json!({ "last_log": 9 }), &json!({})), "-");
        let states: Vec<String> =
            array_field(&status, "members").iter().map(|member| format_member_state(&status, member)).collect();
        assert_eq!(states, ["leader", "up", "silent 25 s"]);
    }
}

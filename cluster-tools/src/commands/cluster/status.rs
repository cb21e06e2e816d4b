//! `woadctl cluster status`: shows the cluster's health, members, backups and key rotations.

use serde_json::Value;
use woad_admin_api::backup::BackupStatus;
use woad_admin_api::cluster::{PROGRAMS, STATUS};

use super::{Operator, warn_of_even};
use crate::admin::Call;
use crate::failure::Failure;
use crate::table::{cell, columns, fields, list};
use crate::units;

/// The fields about the responding node. `-o wide` shows more.
const FIELDS: [(&str, &str); 5] = [
    ("cluster", "cluster_id"),
    ("reported by node", "node"),
    ("node state", "state"),
    ("free disk", "disk_free"),
    ("node error", "fault"),
];
const MORE_FIELDS: [(&str, &str); 12] = [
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
const MEMBERS: [&str; 3] = ["peer_address", "voter", "version"];

/// Renders the cluster's health with its findings, then the members, then the state of the responding node.
fn table(status: &Value, is_wide: bool) -> String {
    let members = list(status, "members").iter().map(|member| {
        let cells = MEMBERS.iter().map(|name| cell(member, name));
        let log = if is_wide { cell(member, "matched") } else { copied(status, member) };
        [cell(member, "id"), state(status, member)]
            .into_iter()
            .chain(cells)
            .chain([log, cell(member, "disk")])
            .collect()
    });
    let members = columns(
        &["NODE", "STATE", "PEER ADDRESS", "VOTES", "VERSION", "LOG COPIED", "DISK"],
        &members.collect::<Vec<Vec<String>>>(),
    );
    // These fields are 0 until the replicas have been compared once.
    let compared = status.get("agreement").and_then(Value::as_object).into_iter().flatten();
    let compared = compared.filter(|(_, value)| !value.is_null() && value.as_u64() != Some(0));
    let own = status.as_object().into_iter().flatten().chain(compared);
    let own = Value::Object(own.map(|(name, value)| (name.clone(), value.clone())).collect());
    let more = if is_wide { MORE_FIELDS.as_slice() } else { &[] };
    let shown = fields(&own, &[FIELDS.as_slice(), more].concat());
    format!("{}\n{members}{}\n{shown}{}{}", verdict(status), replaced(status), backups(status), rotations(status))
}

/// Formats how much of the log a member has. Only the leader knows this for the other members.
fn copied(status: &Value, member: &Value) -> String {
    let number = |of: &Value, name: &str| of.get(name).and_then(Value::as_u64);
    let Some((last, matched)) = number(status, "last_log").zip(number(member, "matched")) else {
        return cell(member, "matched");
    };
    match last.saturating_sub(matched) {
        0 => "up to date".to_owned(),
        behind => format!("{behind} behind"),
    }
}

/// Renders the health summary of the cluster, followed by each finding and its remedy.
pub(super) fn verdict(status: &Value) -> String {
    let Some(health) = status.get("health") else {
        return "this node's version does not report cluster health; query an upgraded node\n".to_owned();
    };
    let findings = list(health, "findings").iter();
    let findings = findings.map(|finding| format!("- {}\n    {}\n", cell(finding, "what"), cell(finding, "remedy")));
    format!("{}\n{}", cell(health, "summary"), findings.collect::<String>())
}

/// Returns a short label for a member's state.
pub(in crate::commands) fn state(status: &Value, member: &Value) -> String {
    let findings = status.get("health").map(|health| list(health, "findings")).unwrap_or_default();
    let of_member = |finding: &&Value| finding.get("node") == member.get("id");
    let worst = findings.iter().filter(of_member).find_map(|finding| match finding.get("code")?.as_str()? {
        "silent" => {
            finding.get("seconds")?.as_u64().map(|seconds| format!("silent {seconds} s")).or(Some("silent".into()))
        }
        "unanswered" => Some("misses requests".into()),
        "cut-off" => Some("cut off".into()),
        "fault" => Some("not serving".into()),
        _ => None,
    });
    let yes = |name: &str| member.get(name) == Some(&Value::Bool(true));
    worst.unwrap_or_else(|| {
        let state = match (yes("behind"), yes("leader"), yes("voter")) {
            (true, _, _) => "lost data",
            (_, true, _) => "leads",
            (_, _, true) => "up",
            _ if yes("reader") => "reads",
            _ => "catching up",
        };
        state.to_owned()
    })
}

/// Renders the nodes whose installed binary is not the running one, with the remedy. Empty if there are none.
fn replaced(status: &Value) -> String {
    let is_replaced = |member: &&Value| member.pointer("/program/replaced") == Some(&Value::Bool(true));
    let node = |member: &Value| {
        let installed = member.pointer("/program/installed").and_then(Value::as_str);
        format!("  node {}: {}\n", cell(member, "id"), installed.unwrap_or("a binary that cannot be started"))
    };
    let nodes: String = list(status, "members").iter().filter(is_replaced).map(node).collect();
    if nodes.is_empty() {
        return nodes;
    }
    format!("\nINSTALLED, BUT NOT RUNNING YET (woadctl upgrade run)\n{nodes}")
}

/// Adds to each member the binary that is installed on its host, where known.
fn add_programs(status: &mut Value, programs: &Value) {
    let Some(members) = status.get_mut("members").and_then(Value::as_array_mut) else { return };
    for member in members {
        let node = list(programs, "nodes").iter().find(|node| node.get("node") == member.get("id"));
        if let (Some(program), Some(member)) = (node.and_then(|node| node.get("program")), member.as_object_mut()) {
            member.insert("program".to_owned(), program.clone());
        }
    }
}

/// Renders the status of the backup schedule. Empty if there is no schedule.
fn backups(status: &Value) -> String {
    let told = status.get("backups").cloned().and_then(|told| serde_json::from_value::<BackupStatus>(told).ok());
    let Some(told) = told else { return String::new() };
    let verified = told.verified_ms.and_then(|ms| Some(format!("{}, {}", units::moment(ms)?, units::from_now(ms)?)));
    let saved = told.saved_ms.and_then(units::moment);
    let drilled = told.drilled_ms.and_then(|ms| Some(format!("{}, {}", units::moment(ms)?, units::from_now(ms)?)));
    let drilled = drilled.map(|when| format!("  last restore drill {when}\n")).unwrap_or_default();
    let none = || "none yet".to_owned();
    format!(
        "\nBACKUPS in {}\n  last verified      {}\n  can be restored to {}\n{drilled}",
        told.place,
        verified.unwrap_or_else(none),
        saved.unwrap_or_else(none)
    )
}

/// Renders the rotations in progress, and the nodes that they wait for.
fn rotations(status: &Value) -> String {
    let row = |rotation: &Value| {
        let waiting: Vec<String> = list(rotation, "waiting_for").iter().map(ToString::to_string).collect();
        format!("  {}: {}; waiting for node {}\n", cell(rotation, "what"), cell(rotation, "stage"), waiting.join(", "))
    };
    let rows: String = list(status, "rotations").iter().map(row).collect();
    if rows.is_empty() { rows } else { format!("\nROTATIONS\n{rows}") }
}

pub(crate) async fn run(operator: &Operator) -> Result<(), Failure> {
    let mut status = operator.call(Call::ask(&STATUS, &[])).await?;
    // Nodes of the first release do not have this endpoint.
    if let Ok(programs) = operator.call(Call::ask(&PROGRAMS, &[])).await {
        add_programs(&mut status, &programs);
    }
    operator.output.show(&status, |status| table(status, operator.output.is_wide()))?;
    warn_of_even(&status);
    let condition = status.pointer("/health/condition").and_then(Value::as_str);
    if condition == Some("no quorum") { Err(Failure::NoQuorum) } else { Ok(()) }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn backups_are_told_with_their_age_and_the_last_moment_that_can_be_restored() {
        assert_eq!(backups(&json!({ "backups": null })), "");
        let told = json!({ "backups": { "place": "/srv/backups", "verified_ms": 1000, "saved_ms": 61_000 } });
        let told = backups(&told);
        assert!(
            told.contains("BACKUPS in /srv/backups") && told.contains("days ago") && told.contains(":01:01"),
            "{told}"
        );
        let none = backups(&json!({ "backups": { "place": "/srv/backups" } }));
        assert!(none.matches("none yet").count() == 2 && !none.contains("drill"), "{none}");
        let drilled = backups(&json!({ "backups": { "place": "/srv/backups", "drilled_ms": 1000 } }));
        assert!(drilled.contains("last restore drill 1970"), "{drilled}");
    }

    #[test]
    fn an_installed_program_that_does_not_run_yet_is_named() {
        let mut status = json!({ "members": [{ "id": 1 }, { "id": 2 }, { "id": 3 }] });
        let program = |replaced: bool| json!({ "running": "1.0.0", "installed": "1.1.0", "replaced": replaced });
        let programs =
            [json!({ "node": 2, "program": program(true) }), json!({ "node": 3, "program": program(false) })];
        add_programs(&mut status, &json!({ "nodes": programs }));
        let told = replaced(&status);
        assert!(told.contains("woadctl upgrade run") && told.ends_with(")\n  node 2: 1.1.0\n"), "{told}");
        assert_eq!(replaced(&json!({ "members": [{ "id": 1 }] })), "");
    }

    #[test]
    fn the_verdict_comes_first_and_each_member_has_a_state() {
        let member =
            |id: u64, leader: bool| json!({ "id": id, "voter": true, "leader": leader, "peer_address": "n:1" });
        let finding = json!({
            "code": "silent", "node": 3, "seconds": 25, "what": "node 3 has been silent for 25 s", "remedy": "start it",
        });
        let status = json!({
            "health": { "condition": "degraded", "summary": "degraded: node 3 …", "findings": [finding] },
            "members": [member(1, true), member(2, false), member(3, false)],
        });
        let shown = table(&status, false);
        assert!(shown.starts_with("degraded: node 3 …\n- node 3 has been silent for 25 s\n    start it\n"), "{shown}");
        assert_eq!(copied(&json!({ "last_log": 9 }), &json!({ "matched": 9 })), "up to date");
        assert_eq!(copied(&json!({ "last_log": 9 }), &json!({ "matched": 2 })), "7 behind");
        assert_eq!(copied(&json!({ "last_log": 9 }), &json!({})), "-");
        let states: Vec<String> = list(&status, "members").iter().map(|member| state(&status, member)).collect();
        assert_eq!(states, ["leads", "up", "silent 25 s"]);
    }
}

//! Collects the cluster's part of a support bundle, from the nodes that respond.

use futures::StreamExt as _;
use futures::future::join_all;
use serde_json::Value;
use woad_admin_api::cluster::{AGREEMENT, LOG_LEVELS, PLAN_UPGRADE, STATUS, SUPPORT};
use woad_admin_api::{realm, settings, voms};

use super::mask::Masks;
use super::{Gathered, Operator};
use crate::admin::Call;
use crate::commands::cluster::doctor::{findings, wall_ms};
use crate::table::{cell, list};

fn written(value: &Value) -> String {
    format!("{value:#}\n")
}

/// Collects the nodes' responses, and returns them with the masker that replaced the personal data in them.
pub(super) async fn cluster(operator: &Operator) -> (Gathered, Masks) {
    let ask = async |call: Call| operator.call(call).await.map_err(|failure| failure.to_string());
    let (status, nodes, realms) =
        tokio::join!(ask(Call::ask(&STATUS, &[])), ask(Call::ask(&SUPPORT, &[])), ask(Call::ask(&realm::LIST, &[])));
    let mut masks = Masks::of(status.as_ref().unwrap_or(&Value::Null));
    let mut gathered = Gathered::default();

    let found = status.as_ref().map_err(Clone::clone).map(|status| findings(status, wall_ms()));
    gathered.add("status.json", status.map(|status| written(&masks.answer(&status))));
    let line = |finding: &String| format!("- {}\n", masks.text(finding));
    gathered.add("doctor.txt", found.map(|found| found.iter().map(line).collect()));

    let calls = [
        ("upgrade.json", Call::ask(&PLAN_UPGRADE, &[])),
        ("replicas.json", Call::ask(&AGREEMENT, &[])),
        ("log-levels.json", Call::ask(&LOG_LEVELS, &[])),
        ("settings.json", Call::ask(&settings::SHOW, &[])),
    ];
    let mut calls: Vec<(String, Call)> = calls.into_iter().map(|(name, call)| (name.to_owned(), call)).collect();
    match &realms {
        Ok(realms) => {
            for id in list(realms, "realms").iter().map(|realm| cell(realm, "id")) {
                calls.push((format!("realms/{id}.json"), Call::ask(&realm::SHOW, &[&id])));
                calls.push((format!("realms/{id}-keys.json"), Call::ask(&realm::KEYS, &[&id])));
                calls.push((format!("realms/{id}-vos.json"), Call::ask(&voms::LIST, &[&id])));
            }
        }
        Err(why) => gathered.add("realms", Err(why.clone())),
    }
    let answers = join_all(calls.into_iter().map(async |(name, call)| (name, ask(call).await))).await;
    for (name, answer) in answers {
        gathered.add(&name, answer.map(|answer| written(&masks.answer(&answer))));
    }

    match nodes {
        Ok(nodes) => list(&nodes, "nodes").iter().for_each(|node| of_node(node, &mut gathered, &mut masks)),
        Err(why) => {
            gathered.add("nodes", Err(why));
            // The node may not belong to a cluster, or may run an older version.
            gathered.add("metrics.txt", metrics(operator).await);
        }
    }
    (gathered, masks)
}

/// Adds the files of one node.
fn of_node(node: &Value, gathered: &mut Gathered, masks: &mut Masks) {
    let folder = format!("nodes/{}", cell(node, "node"));
    let Some(report) = node.get("report").filter(|report| report.is_object()) else {
        gathered.add(&folder, Err("the node did not respond, or its version does not support this".to_owned()));
        return;
    };
    let text = |name: &str| report.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
    let machine = report.get("machine").cloned().unwrap_or_default();
    let machine = serde_json::json!({ "version": text("version"), "machine": machine });
    gathered.add(&format!("{folder}/machine.json"), Ok(written(&machine)));
    gathered.add(&format!("{folder}/woad.toml"), Ok(text("configuration")));
    let failed = list(report, "failed_requests").iter().map(|request| {
        let mut request = request.clone();
        for reason in request.get_mut("reasons").and_then(Value::as_array_mut).into_iter().flatten() {
            *reason = masks.reason(reason.as_str().unwrap_or_default()).into();
        }
        format!("{request}\n")
    });
    gathered.add(&format!("{folder}/failed-requests.jsonl"), Ok(failed.collect()));
    let metrics = node.get("metrics").and_then(Value::as_str).unwrap_or_default();
    gathered.add(&format!("{folder}/metrics.txt"), Ok(metrics.to_owned()));
}

/// Fetches the metrics of the queried node.
async fn metrics(operator: &Operator) -> Result<String, String> {
    let mut pieces = operator.admin.stream(Call::get("/metrics")).await.map_err(|failure| failure.to_string())?;
    let mut text = Vec::new();
    while let Some(piece) = pieces.next().await {
        text.extend_from_slice(&piece?);
    }
    Ok(String::from_utf8_lossy(&text).into_owned())
}

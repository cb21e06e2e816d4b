//! Collects the cluster's part of a support bundle, from the nodes that respond.

use futures::StreamExt as _;
use futures::future::join_all;
use serde_json::Value;
use woad_admin_api::cluster::{CONSISTENCY, LOG_LEVELS, PLAN_UPGRADE, STATUS, SUPPORT};
use woad_admin_api::{realm, settings, signing_key, voms};

use super::mask::Masker;
use super::{BundleContents, OperatorContext};
use crate::admin::ApiCall;
use crate::commands::cluster::doctor::{collect_findings, wall_clock_ms};
use crate::table::{array_field, format_cell};

fn to_pretty_json(value: &Value) -> String {
    format!("{value:#}\n")
}

/// Collects the nodes' responses, and returns them with the masker that replaced the personal data in them.
pub(super) async fn collect(operator: &OperatorContext) -> (BundleContents, Masker) {
    let fetch = async |call: ApiCall| operator.call(call).await.map_err(|failure| failure.to_string());
    let (status, nodes, realms) = tokio::join!(
        fetch(ApiCall::new(&STATUS, &[])),
        fetch(ApiCall::new(&SUPPORT, &[])),
        fetch(ApiCall::new(&realm::LIST, &[]))
    );
    let mut masker = Masker::from_status(status.as_ref().unwrap_or(&Value::Null));
    let mut contents = BundleContents::default();

    let problems = status.as_ref().map_err(Clone::clone).map(|status| collect_findings(status, wall_clock_ms()));
    contents.add("status.json", status.map(|status| to_pretty_json(&masker.mask_response(&status))));
    let format_finding = |finding: &String| format!("- {}\n", masker.mask_text(finding));
    contents.add("doctor.txt", problems.map(|problems| problems.iter().map(format_finding).collect()));

    let calls = [
        ("upgrade.json", ApiCall::new(&PLAN_UPGRADE, &[])),
        ("replicas.json", ApiCall::new(&CONSISTENCY, &[])),
        ("log-levels.json", ApiCall::new(&LOG_LEVELS, &[])),
        ("settings.json", ApiCall::new(&settings::SHOW, &[])),
    ];
    let mut calls: Vec<(String, ApiCall)> = calls.into_iter().map(|(name, call)| (name.to_owned(), call)).collect();
    match &realms {
        Ok(realms) => {
            for id in array_field(realms, "realms").iter().map(|realm| format_cell(realm, "id")) {
                calls.push((format!("realms/{id}.json"), ApiCall::new(&realm::SHOW, &[&id])));
                calls.push((format!("realms/{id}-keys.json"), ApiCall::new(&signing_key::KEYS, &[&id])));
                calls.push((format!("realms/{id}-vos.json"), ApiCall::new(&voms::LIST, &[&id])));
            }
        }
        Err(reason) => contents.add("realms", Err(reason.clone())),
    }
    let responses = join_all(calls.into_iter().map(async |(name, call)| (name, fetch(call).await))).await;
    for (name, response) in responses {
        contents.add(&name, response.map(|response| to_pretty_json(&masker.mask_response(&response))));
    }

    match nodes {
        Ok(nodes) => {
            for node in array_field(&nodes, "nodes") {
                add_node_files(node, &mut contents, &mut masker);
            }
        }
        Err(reason) => {
            contents.add("nodes", Err(reason));
            // The node may not belong to a cluster, or may run an older version.
            contents.add("metrics.txt", fetch_metrics(operator).await);
        }
    }
    (contents, masker)
}

/// Adds the files of one node.
fn add_node_files(node: &Value, contents: &mut BundleContents, masker: &mut Masker) {
    let dir = format!("nodes/{}", format_cell(node, "node"));
    let Some(report) = node.get("report").filter(|report| report.is_object()) else {
        contents.add(&dir, Err("the node did not respond, or its version does not support this".to_owned()));
        return;
    };
    let report_field = |name: &str| report.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
    let machine = report.get("machine").cloned().unwrap_or_default();
    let machine = serde_json::json!({ "version": report_field("version"), "machine": machine });
    contents.add(&format!("{dir}/machine.json"), Ok(to_pretty_json(&machine)));
    contents.add(&format!("{dir}/woad.toml"), Ok(report_field("configuration")));
    let failed = array_field(report, "failed_requests").iter().map(|request| {
        let mut request = request.clone();
        for reason in request.get_mut("reasons").and_then(Value::as_array_mut).into_iter().flatten() {
            *reason = masker.mask_reason(reason.as_str().unwrap_or_default()).into();
        }
        format!("{request}\n")
    });
    contents.add(&format!("{dir}/failed-requests.jsonl"), Ok(failed.collect()));
    let metrics = node.get("metrics").and_then(Value::as_str).unwrap_or_default();
    contents.add(&format!("{dir}/metrics.txt"), Ok(metrics.to_owned()));
}

/// Fetches the metrics of the queried node.
async fn fetch_metrics(operator: &OperatorContext) -> Result<String, String> {
    let mut chunks = operator.admin.stream(ApiCall::get("/metrics")).await.map_err(|failure| failure.to_string())?;
    let mut text = Vec::new();
    while let Some(chunk) = chunks.next().await {
        text.extend_from_slice(&chunk?);
    }
    Ok(String::from_utf8_lossy(&text).into_owned())
}

//! `woadctl cluster verify`: compares the entire state of all replicas, and exits with code 1 unless they are all
//! equal.

use std::time::{Duration, Instant};

use clap::Args;
use serde_json::Value;
use woad_admin_api::cluster::{CONSISTENCY, VERIFY};
use woad_admin_api::duration::parse_duration;

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::table::{array_field, extract_rows, render_columns, render_key_values};

/// The interval at which the node is polled for the result.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

#[derive(Args)]
pub(crate) struct VerifyReplicasArgs {
    /// Time to wait for the replicas' results. A large state takes minutes to read.
    #[arg(long, value_name = "DURATION", default_value = "5m", value_parser = parse_duration)]
    within: Duration,
}

const FIELDS: [(&str, &str); 3] = [("index", "index"), ("verdict", "agreement"), ("reason", "reason")];
const NODE_FIELDS: [&str; 6] = ["node", "voter", "standing", "milliseconds", "digest", "error"];

/// Renders one comparison of the replicas (a round) as a table.
pub(super) fn render_round(round: &Value) -> String {
    let nodes = render_columns(
        &["NODE", "VOTES", "STATUS", "MILLISECONDS", "DIGEST", "ERROR"],
        &extract_rows(round, "nodes", &NODE_FIELDS),
    );
    let mut round = round.clone();
    // JSON output keeps the API's wording.
    if let Some(reason) = round.get_mut("reason").filter(|reason| reason.as_str() == Some("asked for")) {
        *reason = "requested by an operator".into();
    }
    format!("{}\n{nodes}", render_key_values(&round, &FIELDS))
}

fn str_field<'a>(value: &'a Value, name: &str) -> &'a str {
    value.get(name).and_then(Value::as_str).unwrap_or_default()
}

/// Describes why the replicas are not known to be equal; `None` if they are equal.
pub(super) fn describe_disagreement(round: &Value) -> Option<String> {
    let nodes_with_standing = |standing: &str| {
        let nodes = array_field(round, "nodes").iter().filter(|node| str_field(node, "standing") == standing);
        nodes.filter_map(|node| node.get("node")).map(Value::to_string).collect::<Vec<_>>().join(", ")
    };
    match str_field(round, "agreement") {
        "agreed" => None,
        "minority" => {
            let problems = [
                ("differs", nodes_with_standing("differs")),
                ("cannot read its state", nodes_with_standing("damaged")),
            ];
            let problems = problems.iter().filter(|(_, nodes)| !nodes.is_empty());
            let problems: Vec<String> = problems.map(|(problem, nodes)| format!("node {nodes} {problem}")).collect();
            Some(format!(
                "{}: it leaves service; remove it with `woadctl cluster remove`, empty its data directory and \
                 join it again",
                problems.join("; ")
            ))
        }
        "no majority" => {
            Some("the replicas differ and no digest has a majority, so it is not known which is correct".to_owned())
        }
        _ => Some(format!("node {} has not responded", nodes_with_standing("silent"))),
    }
}

pub(crate) async fn run(operator: &OperatorContext, args: VerifyReplicasArgs) -> Result<(), CliError> {
    let started = operator.call(ApiCall::new(&VERIFY, &[])).await?;
    let index = started.get("index").and_then(Value::as_u64).ok_or(CliError::InvalidResponse)?;
    let deadline = Instant::now() + args.within;
    let round = loop {
        let response = operator.call(ApiCall::new(&CONSISTENCY, &[])).await?;
        let round = response.get("round").cloned().unwrap_or_default();
        let round_index = round.get("index").and_then(Value::as_u64).unwrap_or_default();
        // Wait for all results even if a difference is already known, because the table shows every node. If a newer
        // round has replaced ours, its result is as good.
        let silent = array_field(&round, "nodes").iter().any(|node| str_field(node, "standing") == "silent");
        if round_index >= index && !silent || Instant::now() >= deadline {
            break round;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    };
    operator.output.print(&round, render_round)?;
    describe_disagreement(&round).map_or(Ok(()), |reason| Err(CliError::VerificationFailed(reason)))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn build_round(agreement: &str, standings: [&str; 3]) -> Value {
        let nodes: Vec<Value> = (1..)
            .zip(standings)
            .map(|(node, standing)| json!({ "node": node, "voter": true, "standing": standing, "milliseconds": 3 }))
            .collect();
        json!({ "index": 9, "agreement": agreement, "nodes": nodes })
    }

    #[test]
    fn every_outcome_but_agreement_is_reported_with_its_nodes() {
        assert_eq!(describe_disagreement(&build_round("agreed", ["agrees"; 3])), None);
        let reason = describe_disagreement(&build_round("minority", ["agrees", "agrees", "differs"])).unwrap();
        assert!(reason.starts_with("node 3 differs: it leaves service"), "{reason}");
        let reason = describe_disagreement(&build_round("minority", ["agrees", "damaged", "agrees"])).unwrap();
        assert!(reason.starts_with("node 2 cannot read its state"), "{reason}");
        assert!(describe_disagreement(&build_round("no majority", ["unjudged"; 3])).is_some());
        assert_eq!(
            describe_disagreement(&build_round("pending", ["agrees", "agrees", "silent"])).unwrap(),
            "node 3 has not responded"
        );
    }

    #[test]
    fn the_table_shows_every_node() {
        let rendered = render_round(&build_round("agreed", ["agrees"; 3]));
        assert!(rendered.contains("verdict  agreed") && rendered.lines().count() == 7, "{rendered}");
    }
}

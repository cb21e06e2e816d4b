//! `woadctl subscription test` and `woadctl subscription delivery`.

use std::time::Duration;

use serde_json::Value;
use tokio::time::{Instant, sleep};
use woad_admin_api::subscription::{DELIVERIES, TEST_SUBSCRIPTION};

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::table::{array_field, extract_rows, format_cell, render_columns};

/// Longer than the time that a node gives an endpoint to respond.
const TEST_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

pub(super) async fn list(operator: &OperatorContext, realm: &str, id: &str) -> Result<(), CliError> {
    let render = |response: &Value| {
        let rows = extract_rows(
            response,
            "deliveries",
            &["sent_ms", "position", "event", "result", "milliseconds", "response"],
        );
        if rows.is_empty() {
            return "no deliveries; only webhooks and Shared Signals streams have this log\n".to_owned();
        }
        render_columns(&["SENT", "POSITION", "EVENT", "RESULT", "DURATION (MS)", "RESPONSE"], &rows)
    };
    operator.call_and_show(ApiCall::new(&DELIVERIES, &[realm, id]), render).await
}

/// Requests a test event, and waits until it is sent or an earlier event fails.
pub(super) async fn test(operator: &OperatorContext, realm: &str, id: &str) -> Result<(), CliError> {
    let fetch = || operator.call(ApiCall::new(&DELIVERIES, &[realm, id]));
    let number = |delivery: &Value| delivery.get("number").and_then(Value::as_u64);
    let last_before = array_field(&fetch().await?, "deliveries").first().and_then(number);
    operator.call(ApiCall::new(&TEST_SUBSCRIPTION, &[realm, id])).await?;
    let started = Instant::now();
    while started.elapsed() < TEST_TIMEOUT {
        sleep(POLL_INTERVAL).await;
        let log = fetch().await?;
        for delivery in array_field(&log, "deliveries").iter().rev().filter(|delivery| number(delivery) > last_before) {
            let [event, result, response] = ["event", "result", "response"].map(|name| format_cell(delivery, name));
            let problem = match (event.as_str(), result.as_str()) {
                ("receiver.test", "accepted") => {
                    return operator
                        .output
                        .print(delivery, |_| format!("the endpoint accepted the test event: {response}\n"));
                }
                ("receiver.test", _) => "the endpoint did not accept the test event",
                (_, "failed") => "the test event is waiting behind an event that cannot be delivered",
                _ => continue,
            };
            return Err(CliError::Aborted(format!("{problem}: {response}")));
        }
    }
    Err(CliError::Aborted(format!(
        "the test event is still waiting behind earlier events; see `woadctl subscription delivery list {realm} {id}`"
    )))
}

//! The outbox operations that `woadctl email` and `woadctl webhook` share.

use std::time::{Duration, Instant};

use clap::{Args, ValueEnum};
use serde_json::{Value, json};
use tokio::time::sleep;
use woad_admin_api::outbox::{DROP, LIST, RETRY, SHOW, SendTestMessageRequest, TEST};

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{extract_rows, format_cell, render_columns, render_key_values, sanitise_text};

/// The time to wait for the outcome of a test. It is longer than a mail server may take to become ready for a message.
const TEST_TIMEOUT: Duration = Duration::from_secs(40);
/// The interval at which a test message is polled.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

#[derive(Args)]
pub(crate) struct ListMessagesArgs {
    /// Only the messages with this status.
    #[arg(long = "status", alias = "state", value_enum, value_name = "STATUS")]
    state: Option<MessageState>,
    /// Number of latest messages to list, at most 100.
    #[arg(long, value_name = "NUMBER", default_value_t = 20, value_parser = clap::value_parser!(u64).range(1..=100))]
    limit: u64,
}

#[derive(Clone, Copy, ValueEnum)]
enum MessageState {
    Waiting,
    UnderWay,
    InDoubt,
    Sent,
    Failed,
    Dropped,
    Replaced,
}

#[derive(Args)]
pub(crate) struct MessageArgs {
    /// Message ID.
    id: String,
}

#[derive(Args)]
pub(crate) struct ConfirmMessageArgs {
    /// Message ID.
    id: String,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

/// Returns the noun for a kind of message in the API, which is also the name of its command.
fn noun_for(kind: &str) -> &str {
    if kind == "mail" { "email" } else { kind }
}

/// Sends a test message, waits for its first delivery attempt, and reports whether it arrived.
pub(super) async fn send_test(operator: &OperatorContext, test: &SendTestMessageRequest) -> Result<(), CliError> {
    let mut message = operator.call(ApiCall::with_body(&TEST, &[], test)).await?;
    let id = format_cell(&message, "id");
    let started = Instant::now();
    while is_first_attempt_pending(&message) && started.elapsed() < TEST_TIMEOUT {
        sleep(POLL_INTERVAL).await;
        message = operator.call(ApiCall::new(&SHOW, &[&id])).await?;
    }
    let state = format_cell(&message, "state");
    let response = format_cell(&message, "answer");
    let kind = noun_for(&test.kind);
    if state == "sent" {
        return operator.output.print(&message, |message| {
            let response = if response == "-" { String::new() } else { format!(": {response}") };
            format!("{} accepted the {kind}{response}\n", format_cell(message, "to"))
        });
    }
    Err(CliError::Aborted(describe_undelivered(kind, &id, &state, &response)))
}

/// Describes a test message that is not known to have arrived.
fn describe_undelivered(kind: &str, id: &str, state: &str, response: &str) -> String {
    match state {
        "under-way" => format!("the receiver has the {kind} but has not responded yet; see `woadctl {kind} show {id}`"),
        "waiting" => {
            format!("the {kind} did not arrive: {response}; it will be retried; see `woadctl {kind} show {id}`")
        }
        _ => format!("the {kind} did not arrive: {response}; `woadctl {kind} retry {id}` sends it again"),
    }
}

/// Returns whether the first delivery attempt of a test message has no outcome yet.
fn is_first_attempt_pending(message: &Value) -> bool {
    match format_cell(message, "state").as_str() {
        "waiting" => format_cell(message, "answer") == "-",
        "under-way" => true,
        _ => false,
    }
}

pub(super) async fn list(operator: &OperatorContext, kind: &str, args: &ListMessagesArgs) -> Result<(), CliError> {
    let mut call = ApiCall::new(&LIST, &[]).query("kind", kind).query("count", &args.limit.to_string());
    if let Some(state) = args.state.and_then(|state| state.to_possible_value()) {
        call = call.query("state", state.get_name());
    }
    operator
        .call_and_show(call, |response| {
            let keys = ["id", "state", "to", "about", "created_ms", "attempts", "answer"];
            render_columns(
                &["ID", "STATE", "TO", "ABOUT", "CREATED", "ATTEMPTS", "RESPONSE"],
                &extract_rows(response, "messages", &keys),
            )
        })
        .await
}

fn render_message(message: &Value) -> String {
    let names = [
        ("id", "id"),
        ("realm", "realm"),
        ("state", "state"),
        ("since", "since_ms"),
        ("to", "to"),
        ("about", "about"),
        ("priority", "priority"),
        ("created", "created_ms"),
        ("next attempt", "next_ms"),
        ("attempts", "attempts"),
        ("response", "answer"),
        ("node", "node"),
    ];
    let mut out = render_key_values(message, &names);
    let text_at = |path: &str| message.pointer(path).and_then(Value::as_str).unwrap_or_default().to_owned();
    for (label, text) in [
        ("subject", text_at("/mail/subject")),
        ("url", text_at("/webhook/url")),
        ("", text_at("/mail/text")),
        ("", text_at("/webhook/body")),
    ] {
        if !text.is_empty() {
            out.push_str(if label.is_empty() { "\n" } else { label });
            out.push_str(if label.is_empty() { "" } else { "  " });
            // Print line by line, replacing other control characters, which could move the terminal's cursor.
            out.extend(text.lines().map(|line| sanitise_text(line) + "\n"));
        }
    }
    out
}

pub(super) async fn show(operator: &OperatorContext, MessageArgs { id }: MessageArgs) -> Result<(), CliError> {
    operator.call_and_show(ApiCall::new(&SHOW, &[&id]), render_message).await
}

pub(super) async fn retry(operator: &OperatorContext, kind: &str, args: ConfirmMessageArgs) -> Result<(), CliError> {
    let ConfirmMessageArgs { id, confirmation } = args;
    let kind = noun_for(kind);
    let message = operator.call(ApiCall::new(&SHOW, &[&id])).await?;
    if format_cell(&message, "state") == "in-doubt" {
        let to = format_cell(&message, "to");
        confirmation.confirm(&format!(
            "Send the {kind} again? {to} may have received it already: {}.",
            format_cell(&message, "answer")
        ))?;
    }
    operator.call_and_show(ApiCall::new(&RETRY, &[&id]), |_| format!("the {kind} {id} is being sent now\n")).await
}

pub(super) async fn discard(operator: &OperatorContext, kind: &str, args: ConfirmMessageArgs) -> Result<(), CliError> {
    let ConfirmMessageArgs { id, confirmation } = args;
    let kind = noun_for(kind);
    let question = format!("Drop the {kind} {id}? It will never be sent, and its content will be deleted.");
    operator.confirm(&confirmation, ApiCall::new(&SHOW, &[&id]), &question).await?;
    operator.call(ApiCall::new(&DROP, &[&id])).await?;
    operator.output.print(&json!({ "dropped": id }), |_| format!("the {kind} {id} is dropped\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn email_being_accepted_is_not_reported_as_failed() {
        let describe = |state, response| describe_undelivered(noun_for("mail"), "1-2", state, response);
        assert_eq!(
            describe("under-way", "-"),
            "the receiver has the email but has not responded yet; see `woadctl email show 1-2`"
        );
        assert!(
            describe("waiting", "451 later").starts_with("the email did not arrive: 451 later; it will be retried")
        );
        assert!(describe("in-doubt", "no response").ends_with("`woadctl email retry 1-2` sends it again"));
    }
}

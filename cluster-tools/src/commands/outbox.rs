//! The outbox operations that `woadctl mail` and `woadctl webhook` share.

use std::time::{Duration, Instant};

use clap::{Args, ValueEnum};
use serde_json::{Value, json};
use tokio::time::sleep;
use woad_admin_api::outbox::{DROP, LIST, RETRY, SHOW, TEST, TestMessage};

use super::Operator;
use crate::admin::Call;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::table::{cell, columns, fields, printable, rows};

/// The time to wait for the outcome of a test. It is longer than a mail server may take to become ready for a message.
const PATIENCE: Duration = Duration::from_secs(40);
/// The interval at which a test message is polled.
const LOOK: Duration = Duration::from_millis(200);

#[derive(Args)]
pub(crate) struct ListArgs {
    /// Only the messages in this state.
    #[arg(long, value_enum, value_name = "STATE")]
    state: Option<State>,
    /// Number of latest messages to list, at most 100.
    #[arg(long, value_name = "NUMBER", default_value_t = 20, value_parser = clap::value_parser!(u64).range(1..=100))]
    limit: u64,
}

#[derive(Clone, Copy, ValueEnum)]
enum State {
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
pub(crate) struct DropArgs {
    /// Message ID.
    id: String,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Sends a test message, waits for its first delivery attempt, and reports whether it arrived.
pub(super) async fn test(operator: &Operator, test: &TestMessage) -> Result<(), Failure> {
    let mut message = operator.call(Call::send(&TEST, &[], test)).await?;
    let (id, begun) = (cell(&message, "id"), Instant::now());
    while is_open(&message) && begun.elapsed() < PATIENCE {
        sleep(LOOK).await;
        message = operator.call(Call::ask(&SHOW, &[&id])).await?;
    }
    let (state, answer, kind) = (cell(&message, "state"), cell(&message, "answer"), &test.kind);
    if state == "sent" {
        return operator.output.show(&message, |message| {
            let answer = if answer == "-" { String::new() } else { format!(": {answer}") };
            format!("{} accepted the {kind}{answer}\n", cell(message, "to"))
        });
    }
    Err(Failure::Stopped(not_there(kind, &id, &state, &answer)))
}

/// Describes a test message that is not known to have arrived.
fn not_there(kind: &str, id: &str, state: &str, answer: &str) -> String {
    match state {
        "under-way" => format!("the receiver has the {kind} but has not responded yet; see `woadctl {kind} show {id}`"),
        "waiting" => format!("the {kind} did not arrive: {answer}; it will be retried; see `woadctl {kind} show {id}`"),
        _ => format!("the {kind} did not arrive: {answer}; `woadctl {kind} retry {id}` sends it again"),
    }
}

/// Returns whether the first delivery attempt of a test message has no outcome yet.
fn is_open(message: &Value) -> bool {
    match cell(message, "state").as_str() {
        "waiting" => cell(message, "answer") == "-",
        "under-way" => true,
        _ => false,
    }
}

pub(super) async fn list(operator: &Operator, kind: &str, args: &ListArgs) -> Result<(), Failure> {
    let mut call = Call::ask(&LIST, &[]).with("kind", kind).with("count", &args.limit.to_string());
    if let Some(state) = args.state.and_then(|state| state.to_possible_value()) {
        call = call.with("state", state.get_name());
    }
    operator
        .tell(call, |answer| {
            let members = ["id", "state", "to", "about", "created_ms", "attempts", "answer"];
            columns(&["ID", "STATE", "TO", "ABOUT", "WRITTEN", "TRIES", "ANSWER"], &rows(answer, "messages", &members))
        })
        .await
}

fn whole(message: &Value) -> String {
    let names = [
        ("id", "id"),
        ("realm", "realm"),
        ("state", "state"),
        ("since", "since_ms"),
        ("to", "to"),
        ("about", "about"),
        ("priority", "priority"),
        ("written", "created_ms"),
        ("next attempt", "next_ms"),
        ("tries", "attempts"),
        ("answer", "answer"),
        ("node", "node"),
    ];
    let mut out = fields(message, &names);
    let text = |path: &str| message.pointer(path).and_then(Value::as_str).unwrap_or_default().to_owned();
    for (label, text) in [
        ("subject", text("/mail/subject")),
        ("url", text("/webhook/url")),
        ("", text("/mail/text")),
        ("", text("/webhook/body")),
    ] {
        if !text.is_empty() {
            out.push_str(if label.is_empty() { "\n" } else { label });
            out.push_str(if label.is_empty() { "" } else { "  " });
            // Print line by line, replacing other control characters, which could move the terminal's cursor.
            out.extend(text.lines().map(|line| printable(line) + "\n"));
        }
    }
    out
}

pub(super) async fn show(operator: &Operator, MessageArgs { id }: MessageArgs) -> Result<(), Failure> {
    operator.tell(Call::ask(&SHOW, &[&id]), whole).await
}

pub(super) async fn retry(operator: &Operator, kind: &str, args: DropArgs) -> Result<(), Failure> {
    let DropArgs { id, confirmation } = args;
    let message = operator.call(Call::ask(&SHOW, &[&id])).await?;
    if cell(&message, "state") == "in-doubt" {
        let to = cell(&message, "to");
        confirmation
            .ask(&format!("Send the {kind} again? {to} may have received it already: {}.", cell(&message, "answer")))?;
    }
    operator.tell(Call::ask(&RETRY, &[&id]), |_| format!("the {kind} {id} is being sent now\n")).await
}

pub(super) async fn discard(operator: &Operator, kind: &str, args: DropArgs) -> Result<(), Failure> {
    let DropArgs { id, confirmation } = args;
    let question = format!("Drop the {kind} {id}? It will never be sent, and its content will be deleted.");
    operator.confirm(&confirmation, Call::ask(&SHOW, &[&id]), &question).await?;
    operator.call(Call::ask(&DROP, &[&id])).await?;
    operator.output.show(&json!({ "dropped": id }), |_| format!("the {kind} {id} is dropped\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mail_that_is_being_accepted_is_not_said_to_have_failed() {
        let told = |state, answer| not_there("mail", "1-2", state, answer);
        assert_eq!(
            told("under-way", "-"),
            "the receiver has the mail, and has not answered yet; see `woadctl mail show 1-2`"
        );
        assert!(told("waiting", "451 later").starts_with("the mail did not arrive: 451 later; it is tried again"));
        assert!(told("in-doubt", "no answer").ends_with("`woadctl mail retry 1-2` sends it once more"));
    }
}

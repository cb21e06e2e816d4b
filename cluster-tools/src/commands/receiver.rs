//! `woadctl receiver …`

use std::path::PathBuf;

use clap::{Args, Subcommand, ValueEnum};
use serde::Serialize;
use serde_json::{Value, json};
use woad_admin_api::authorisation::{DELETE_RECEIVER, RECEIVERS, REPORT, SET_RECEIVER, SWITCH_OFF, SWITCH_ON};

use super::Operator;
use super::report::{self, Form};
use crate::admin::Call;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::input;
use crate::table::{columns, rows};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Make a receiver, which gets what happens from now on, or replace its settings. Its secret stays unless another is given.
    Set(SetArgs),
    /// List the receivers, how far each has come, and its last answer if it fails.
    List(RealmArgs),
    /// Go on sending at once: where it stopped, or from another position.
    On(OnArgs),
    /// Send nothing more. What happens meanwhile is sent once it is on again.
    Off(ReceiverArgs),
    /// List the people whom a SCIM service has refused, with its answer.
    Refused(ReceiverArgs),
    /// Delete a receiver. A SCIM service keeps the people that it has.
    Delete(DeleteArgs),
}

#[derive(Clone, Copy, Serialize, ValueEnum)]
#[serde(rename_all = "snake_case")]
enum Kind {
    /// Each event, signed as Standard Webhooks says.
    Webhook,
    /// Ended sessions and changed credentials, as Shared Signals.
    Ssf,
    /// People as they are now.
    Scim,
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// The realm's id.
    realm: String,
}

#[derive(Args)]
pub(crate) struct ReceiverArgs {
    /// The realm's id.
    realm: String,
    /// The receiver's id.
    id: String,
}

#[derive(Args)]
pub(crate) struct SetArgs {
    #[command(flatten)]
    receiver: ReceiverArgs,
    /// How it is told.
    #[arg(long, value_enum, default_value_t = Kind::Webhook)]
    kind: Kind,
    /// Its https address; of a SCIM service, the one below which /Users is.
    #[arg(long, value_name = "URL")]
    to: String,
    /// For a webhook: an event's name, or its beginning with the dot; may repeat. Default: all.
    #[arg(long = "event", value_name = "EVENT")]
    events: Vec<String>,
    /// The client for which Shared Signals are; a SCIM service gets everybody with a role there.
    #[arg(long, value_name = "CLIENT")]
    application: Option<String>,
    /// A SCIM service gets the members of this group; may repeat.
    #[arg(long = "group", value_name = "GROUP")]
    groups: Vec<String>,
    /// File with a webhook's key (whsec_…), or with the bearer token for the others; - is standard input.
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// Make a new key for a webhook. The former one signs as well for a day.
    #[arg(long, conflicts_with = "secret_file")]
    new_key: bool,
}

#[derive(Args)]
pub(crate) struct OnArgs {
    #[command(flatten)]
    receiver: ReceiverArgs,
    /// Go on with the event after this position, to replay or to skip. Positions are the numbers of woadctl audit list.
    #[arg(long, value_name = "POSITION")]
    after: Option<u64>,
    /// Send a SCIM service everybody anew.
    #[arg(long)]
    reconcile: bool,
}

#[derive(Args)]
pub(crate) struct DeleteArgs {
    #[command(flatten)]
    receiver: ReceiverArgs,
    #[command(flatten)]
    confirmation: Confirmation,
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Set(SetArgs {
            receiver: ReceiverArgs { realm, id },
            kind,
            to,
            events,
            application,
            groups,
            secret_file,
            new_key,
        }) => {
            let secret = secret_file.as_deref().map(input::text).transpose()?;
            let body = json!({
                "kind": kind, "url": to, "events": events, "application": application, "groups": groups, "secret": secret.as_deref(),
                "new_key": new_key,
            });
            let told = |answer: &Value| match answer.get("key").and_then(Value::as_str) {
                Some(key) => format!("the receiver {id} is set. Its key is not shown again:\n{key}\n"),
                None => format!("the receiver {id} is set\n"),
            };
            operator.tell(Call::send(&SET_RECEIVER, &[&realm, &id], &body), told).await
        }
        Command::List(RealmArgs { realm }) => {
            let table = |answer: &_| {
                let rows = rows(
                    answer,
                    "receivers",
                    &["id", "kind", "state", "position", "behind", "delivered_ms", "url", "answer"],
                );
                columns(&["ID", "KIND", "STATE", "POSITION", "BEHIND", "DELIVERED", "TO", "ANSWER"], &rows)
            };
            operator.tell(Call::ask(&RECEIVERS, &[&realm]), table).await
        }
        Command::On(OnArgs { receiver: ReceiverArgs { realm, id }, after, reconcile }) => {
            let call = Call::send(&SWITCH_ON, &[&realm, &id], &json!({ "after": after, "reconcile": reconcile }));
            operator.order(call, format!("the receiver {id} is on")).await
        }
        Command::Off(ReceiverArgs { realm, id }) => {
            operator.order(Call::ask(&SWITCH_OFF, &[&realm, &id]), format!("the receiver {id} is off")).await
        }
        Command::Refused(ReceiverArgs { realm, id }) => {
            report::show(operator, Form::default(), || {
                Call::ask(&REPORT, &[&realm, "refused-people"]).with("receiver", &id)
            })
            .await
        }
        Command::Delete(DeleteArgs { receiver: ReceiverArgs { realm, id }, confirmation }) => {
            confirmation
                .ask(&format!("Delete the receiver {id} of realm {realm}? What it has not got yet is not sent."))?;
            operator.delete(Call::ask(&DELETE_RECEIVER, &[&realm, &id]), "receiver", id).await
        }
    }
}

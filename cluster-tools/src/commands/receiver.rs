//! `woadctl receiver`: manages event subscriptions.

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
    /// Create a subscription, which receives events from now on, or replace its settings. The secret is kept unless
    /// another is given.
    Set(SetArgs),
    /// List the subscriptions, with the position of each and its last response if delivery is failing.
    List(RealmArgs),
    /// Resume delivery immediately, from where it stopped or from another position.
    On(OnArgs),
    /// Pause delivery. Events that occur meanwhile are sent when it is resumed.
    Off(ReceiverArgs),
    /// List the users that a SCIM target has rejected, with its responses.
    Refused(ReceiverArgs),
    /// Delete a subscription. A SCIM target keeps the users that it has.
    Delete(DeleteArgs),
}

#[derive(Clone, Copy, Serialize, ValueEnum)]
#[serde(rename_all = "snake_case")]
enum Kind {
    /// Every event, signed according to Standard Webhooks.
    Webhook,
    /// Terminated sessions and changed credentials, as Shared Signals.
    Ssf,
    /// The current state of users, provisioned over SCIM.
    Scim,
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct ReceiverArgs {
    /// Realm ID.
    realm: String,
    /// Subscription ID.
    id: String,
}

#[derive(Args)]
pub(crate) struct SetArgs {
    #[command(flatten)]
    receiver: ReceiverArgs,
    /// Type of subscription.
    #[arg(long, value_enum, default_value_t = Kind::Webhook)]
    kind: Kind,
    /// HTTPS URL to deliver to. For a SCIM target, the base URL above /Users.
    #[arg(long, value_name = "URL")]
    to: String,
    /// For a webhook: an event name, or a prefix that ends with a dot; can be repeated. Default: all events.
    #[arg(long = "event", value_name = "EVENT")]
    events: Vec<String>,
    /// For Shared Signals: the client that they are addressed to. For a SCIM target: send all users with a role in this
    /// client.
    #[arg(long, value_name = "CLIENT")]
    application: Option<String>,
    /// For a SCIM target: send the members of this group; can be repeated.
    #[arg(long = "group", value_name = "GROUP")]
    groups: Vec<String>,
    /// File with a webhook's signing key (whsec_…), or with the bearer token for the other types; - for standard input.
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// Generate a new signing key for a webhook. The previous key also signs for one more day.
    #[arg(long, conflicts_with = "secret_file")]
    new_key: bool,
}

#[derive(Args)]
pub(crate) struct OnArgs {
    #[command(flatten)]
    receiver: ReceiverArgs,
    /// Resume with the event after this position, to replay or skip events. Positions are the numbers in woadctl audit
    /// list.
    #[arg(long, value_name = "POSITION")]
    after: Option<u64>,
    /// Send all users to a SCIM target again.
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
                Some(key) => format!("subscription {id} saved. Its key is shown only once:\n{key}\n"),
                None => format!("subscription {id} saved\n"),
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
            operator.order(call, format!("subscription {id} is enabled")).await
        }
        Command::Off(ReceiverArgs { realm, id }) => {
            operator.order(Call::ask(&SWITCH_OFF, &[&realm, &id]), format!("subscription {id} is disabled")).await
        }
        Command::Refused(ReceiverArgs { realm, id }) => {
            report::show(operator, Form::default(), || {
                Call::ask(&REPORT, &[&realm, "refused-people"]).with("receiver", &id)
            })
            .await
        }
        Command::Delete(DeleteArgs { receiver: ReceiverArgs { realm, id }, confirmation }) => {
            confirmation
                .ask(&format!("Delete subscription {id} of realm {realm}? Undelivered events will not be sent."))?;
            operator.delete(Call::ask(&DELETE_RECEIVER, &[&realm, &id]), "receiver", id).await
        }
    }
}

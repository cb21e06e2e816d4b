//! `woadctl receiver`: manages event subscriptions.

use std::path::PathBuf;

use clap::{Args, Subcommand, ValueEnum};
use serde::Serialize;
use serde_json::{Value, json};
use woad_admin_api::authorization::{DELETE_SUBSCRIPTION, SUBSCRIPTIONS, REPORT, SET_SUBSCRIPTION, DISABLE_SUBSCRIPTION, ENABLE_SUBSCRIPTION};

use super::OperatorContext;
use super::report::{self, ReportFormatArgs};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::input;
use crate::table::{render_columns, extract_rows};

#[derive(Subcommand)]
pub(crate) enum SubscriptionCommand {
    /// Create a subscription, which receives events from now on, or replace its settings. The secret is kept unless
    /// another is given.
    Set(SetSubscriptionArgs),
    /// List the subscriptions, with the position of each and its last response if delivery is failing.
    List(ListSubscriptionsArgs),
    /// Resume delivery immediately, from where it stopped or from another position.
    On(EnableSubscriptionArgs),
    /// Pause delivery. Events that occur meanwhile are sent when it is resumed.
    Off(SubscriptionArgs),
    /// List the users that a SCIM target has rejected, with its responses.
    Refused(SubscriptionArgs),
    /// Delete a subscription. A SCIM target keeps the users that it has.
    Delete(DeleteSubscriptionArgs),
}

#[derive(Clone, Copy, Serialize, ValueEnum)]
#[serde(rename_all = "snake_case")]
enum SubscriptionKind {
    /// Every event, signed according to Standard Webhooks.
    Webhook,
    /// Terminated sessions and changed credentials, as Shared Signals.
    Ssf,
    /// The current state of users, provisioned over SCIM.
    Scim,
}

#[derive(Args)]
pub(crate) struct ListSubscriptionsArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct SubscriptionArgs {
    /// Realm ID.
    realm: String,
    /// Subscription ID.
    id: String,
}

#[derive(Args)]
pub(crate) struct SetSubscriptionArgs {
    #[command(flatten)]
    receiver: SubscriptionArgs,
    /// Type of subscription.
    #[arg(long, value_enum, default_value_t = SubscriptionKind::Webhook)]
    kind: SubscriptionKind,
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
pub(crate) struct EnableSubscriptionArgs {
    #[command(flatten)]
    receiver: SubscriptionArgs,
    /// Resume with the event after this position, to replay or skip events. Positions are the numbers in woadctl audit
    /// list.
    #[arg(long, value_name = "POSITION")]
    after: Option<u64>,
    /// Send all users to a SCIM target again.
    #[arg(long)]
    reconcile: bool,
}

#[derive(Args)]
pub(crate) struct DeleteSubscriptionArgs {
    #[command(flatten)]
    receiver: SubscriptionArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

pub(crate) async fn run(operator: &OperatorContext, command: SubscriptionCommand) -> Result<(), CliError> {
    match command {
        SubscriptionCommand::Set(SetSubscriptionArgs {
            receiver: SubscriptionArgs { realm, id },
            kind,
            to,
            events,
            application,
            groups,
            secret_file,
            new_key,
        }) => {
            let secret = secret_file.as_deref().map(input::read_text).transpose()?;
            let body = json!({
                "kind": kind, "url": to, "events": events, "application": application, "groups": groups, "secret": secret.as_deref(),
                "new_key": new_key,
            });
            let render = |response: &Value| match response.get("key").and_then(Value::as_str) {
                Some(key) => format!("subscription {id} saved. Its key is shown only once:\n{key}\n"),
                None => format!("subscription {id} saved\n"),
            };
            operator.call_and_show(ApiCall::with_body(&SET_SUBSCRIPTION, &[&realm, &id], &body), render).await
        }
        SubscriptionCommand::List(ListSubscriptionsArgs { realm }) => {
            let table = |response: &_| {
                let rows = extract_rows(
                    response,
                    "receivers",
                    &["id", "kind", "state", "position", "behind", "delivered_ms", "url", "answer"],
                );
                render_columns(&["ID", "KIND", "STATE", "POSITION", "BEHIND", "DELIVERED", "TO", "ANSWER"], &rows)
            };
            operator.call_and_show(ApiCall::new(&SUBSCRIPTIONS, &[&realm]), table).await
        }
        SubscriptionCommand::On(EnableSubscriptionArgs { receiver: SubscriptionArgs { realm, id }, after, reconcile }) => {
            let call = ApiCall::with_body(&ENABLE_SUBSCRIPTION, &[&realm, &id], &json!({ "after": after, "reconcile": reconcile }));
            operator.call_and_report(call, format!("subscription {id} is enabled")).await
        }
        SubscriptionCommand::Off(SubscriptionArgs { realm, id }) => {
            operator.call_and_report(ApiCall::new(&DISABLE_SUBSCRIPTION, &[&realm, &id]), format!("subscription {id} is disabled")).await
        }
        SubscriptionCommand::Refused(SubscriptionArgs { realm, id }) => {
            report::show(operator, ReportFormatArgs::default(), || {
                ApiCall::new(&REPORT, &[&realm, "refused-people"]).query("receiver", &id)
            })
            .await
        }
        SubscriptionCommand::Delete(DeleteSubscriptionArgs { receiver: SubscriptionArgs { realm, id }, confirmation }) => {
            confirmation
                .confirm(&format!("Delete subscription {id} of realm {realm}? Undelivered events will not be sent."))?;
            operator.delete(ApiCall::new(&DELETE_SUBSCRIPTION, &[&realm, &id]), "receiver", id).await
        }
    }
}

//! `woadctl subscription`: manages event subscriptions.

use std::path::PathBuf;

use clap::{Args, Subcommand, ValueEnum};
use serde::Serialize;
use serde_json::{Value, json};
use woad_admin_api::report::REPORT;
use woad_admin_api::subscription::{
    DELETE_SUBSCRIPTION, DISABLE_SUBSCRIPTION, ENABLE_SUBSCRIPTION, SET_SUBSCRIPTION, SUBSCRIPTIONS,
};

use super::report::{self, ReportFormatArgs};
use super::{
    OperatorContext, already_exists_error, empty_update_error, not_found_error, subscription_delivery, updated_list,
    updated_text,
};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::input;
use crate::table::{extract_rows, format_cell, render_columns, render_key_values};

#[derive(Subcommand)]
pub(crate) enum SubscriptionCommand {
    /// Create a subscription, which receives events from now on.
    Create(CreateSubscriptionArgs),
    /// Create a subscription, or replace all its settings except the secret. Superseded by `create` and `update`.
    #[command(hide = true)]
    Set(CreateSubscriptionArgs),
    /// List the subscriptions, with the position of each and its last response if delivery is failing.
    List(ListSubscriptionsArgs),
    /// Show the settings and the delivery status of a subscription. Its secret is never shown.
    Show(SubscriptionArgs),
    /// Update the given settings of a subscription. Its type, and the URL of a SCIM target, cannot be changed.
    Update(UpdateSubscriptionArgs),
    /// Resume delivery immediately, from where it stopped or from another position.
    #[command(alias = "on")]
    Enable(EnableSubscriptionArgs),
    /// Pause delivery. Events that occur meanwhile are sent when it is resumed.
    #[command(alias = "off")]
    Disable(SubscriptionArgs),
    /// Send a test event to a webhook, and show its response.
    Test(SubscriptionArgs),
    /// Inspect the recent deliveries to a webhook or Shared Signals stream.
    #[command(subcommand)]
    Delivery(DeliveryCommand),
    /// Inspect the users, groups and events that an endpoint has rejected.
    #[command(subcommand)]
    Rejection(RejectionCommand),
    /// Superseded by `subscription rejection list`.
    #[command(hide = true, alias = "refused")]
    Rejections(SubscriptionArgs),
    /// Delete a subscription. A SCIM target keeps the users that it has.
    Delete(DeleteSubscriptionArgs),
}

#[derive(Subcommand)]
pub(crate) enum RejectionCommand {
    /// List the users, groups and events that an endpoint has rejected, with its responses.
    List(SubscriptionArgs),
}

#[derive(Subcommand)]
pub(crate) enum DeliveryCommand {
    /// List the last 100 requests with their responses, newest first.
    List(SubscriptionArgs),
}

#[derive(Args, Default, PartialEq, Serialize)]
struct ScimArgs {
    /// SCIM: send the selected groups and their members. Default for a new subscription: true.
    #[arg(long, value_name = "BOOL")]
    send_groups: Option<bool>,
    /// SCIM: update users with PATCH instead of PUT. Default for a new subscription: true.
    #[arg(long, value_name = "BOOL")]
    patch: Option<bool>,
    /// SCIM: take over an active account, or a group, that the target already has under the same name.
    #[arg(long, value_name = "BOOL")]
    adopt: Option<bool>,
    /// SCIM: delete nothing at the target: deactivate a deleted user, and empty a group that is no longer selected.
    #[arg(long, value_name = "BOOL")]
    keep_deleted: Option<bool>,
    /// SCIM: send a user's verified email address as their user name.
    #[arg(long, value_name = "BOOL")]
    email_as_user_name: Option<bool>,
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
pub(crate) struct CreateSubscriptionArgs {
    #[command(flatten)]
    subscription: SubscriptionArgs,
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
    #[arg(long, alias = "application", value_name = "CLIENT")]
    client: Option<String>,
    /// For a SCIM target: send the members of this group; can be repeated.
    #[arg(long = "group", value_name = "GROUP")]
    groups: Vec<String>,
    #[command(flatten)]
    scim: ScimArgs,
    #[command(flatten)]
    secret: SecretArgs,
}

#[derive(Args)]
struct SecretArgs {
    /// File with a webhook's signing key (whsec_…), or with the bearer token for the other types; - for standard input.
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// Generate a new signing key for a webhook. The previous key also signs for one more day.
    #[arg(long, conflicts_with = "secret_file")]
    new_key: bool,
}

#[derive(Args)]
pub(crate) struct UpdateSubscriptionArgs {
    #[command(flatten)]
    subscription: SubscriptionArgs,
    /// HTTPS URL to deliver to.
    #[arg(long, value_name = "URL")]
    to: Option<String>,
    /// For a webhook: an event name, or a prefix that ends with a dot; can be repeated. Replaces the current list; an
    /// empty value selects all events.
    #[arg(long = "event", value_name = "EVENT")]
    events: Vec<String>,
    /// For Shared Signals: the client that they are addressed to. For a SCIM target: send all users with a role in this
    /// client; an empty value removes it.
    #[arg(long, alias = "application", value_name = "CLIENT")]
    client: Option<String>,
    /// For a SCIM target: send the members of this group; can be repeated. Replaces the current list; an empty value
    /// clears it.
    #[arg(long = "group", value_name = "GROUP")]
    groups: Vec<String>,
    #[command(flatten)]
    scim: ScimArgs,
    #[command(flatten)]
    secret: SecretArgs,
}

#[derive(Args)]
pub(crate) struct EnableSubscriptionArgs {
    #[command(flatten)]
    subscription: SubscriptionArgs,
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
    subscription: SubscriptionArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

const FIELDS: [(&str, &str); 14] = [
    ("id", "id"),
    ("kind", "kind"),
    ("URL", "url"),
    ("events", "events"),
    ("client", "application"),
    ("groups", "groups"),
    ("state", "state"),
    ("position", "position"),
    ("events behind", "behind"),
    ("deliveries", "delivered"),
    ("last delivery", "delivered_ms"),
    ("last error", "answer"),
    ("next attempt", "next_ms"),
    ("last full sync", "reconciled_ms"),
];

const SCIM_FIELDS: [(&str, &str); 5] = [
    ("send groups", "send_groups"),
    ("patch", "patch"),
    ("adopt", "adopt"),
    ("keep deleted", "keep_deleted"),
    ("email as user name", "email_as_user_name"),
];

fn render_subscription(subscription: &Value) -> String {
    let Some(options) = subscription.get("scim").and_then(Value::as_object) else {
        return render_key_values(subscription, &FIELDS);
    };
    let mut fields = subscription.as_object().cloned().unwrap_or_default();
    fields.extend(options.clone());
    render_key_values(&fields.into(), &[&FIELDS[..], &SCIM_FIELDS].concat())
}

impl SubscriptionArgs {
    fn label(&self) -> String {
        format!("subscription {} in realm {}", self.id, self.realm)
    }

    async fn find(&self, operator: &OperatorContext) -> Result<Option<Value>, CliError> {
        let list = ApiCall::new(&SUBSCRIPTIONS, &[&self.realm]);
        operator.find_listed(list, "receivers", |entry| format_cell(entry, "id") == self.id).await
    }

    async fn fetch(&self, operator: &OperatorContext) -> Result<Value, CliError> {
        self.find(operator).await?.ok_or_else(|| not_found_error(&self.label(), "subscription list"))
    }

    /// Stores all the settings, and reports it with `verb`. The node keeps its secret unless `secret` specifies a new
    /// one.
    async fn save(
        &self,
        operator: &OperatorContext,
        mut body: Value,
        scim: &ScimArgs,
        secret: &SecretArgs,
        verb: &str,
    ) -> Result<(), CliError> {
        let Self { realm, id } = self;
        let text = secret.secret_file.as_deref().map(input::read_text).transpose()?;
        if let Some(fields) = body.as_object_mut() {
            fields.insert("secret".to_owned(), json!(text.as_deref()));
            fields.insert("new_key".to_owned(), secret.new_key.into());
            // A node of an earlier release rejects this field.
            fields.extend((*scim != ScimArgs::default()).then(|| ("scim".to_owned(), json!(scim))));
        }
        let render = |response: &Value| match response.get("key").and_then(Value::as_str) {
            Some(key) => format!("subscription {id} {verb}. Its key is shown only once:\n{key}\n"),
            None => format!("subscription {id} {verb}\n"),
        };
        operator.call_and_show(ApiCall::with_body(&SET_SUBSCRIPTION, &[realm, id], &body), render).await
    }
}

async fn create_or_replace(
    operator: &OperatorContext,
    args: CreateSubscriptionArgs,
    verb: &str,
) -> Result<(), CliError> {
    let CreateSubscriptionArgs { subscription, kind, to, events, client, groups, scim, secret } = args;
    let body = json!({ "kind": kind, "url": to, "events": events, "application": client, "groups": groups });
    subscription.save(operator, body, &scim, &secret, verb).await
}

async fn update(operator: &OperatorContext, args: UpdateSubscriptionArgs) -> Result<(), CliError> {
    let UpdateSubscriptionArgs { subscription, to, events, client, groups, scim, secret } = args;
    let changes_secret = secret.secret_file.is_some() || secret.new_key;
    if to.is_none()
        && events.is_empty()
        && client.is_none()
        && groups.is_empty()
        && !changes_secret
        && scim == ScimArgs::default()
    {
        return Err(empty_update_error("subscription update"));
    }
    let current = subscription.fetch(operator).await?;
    let body = json!({
        "kind": current.get("kind"),
        "url": to.as_deref().or_else(|| current.get("url")?.as_str()),
        "events": updated_list(&events, &current, "events"),
        "application": updated_text(client.as_deref(), &current, "application"),
        "groups": updated_list(&groups, &current, "groups"),
    });
    subscription.save(operator, body, &scim, &secret, "updated").await
}

pub(crate) async fn run(operator: &OperatorContext, command: SubscriptionCommand) -> Result<(), CliError> {
    match command {
        SubscriptionCommand::Create(args) => {
            if args.subscription.find(operator).await?.is_some() {
                return Err(already_exists_error(&args.subscription.label(), "subscription"));
            }
            create_or_replace(operator, args, "created").await
        }
        SubscriptionCommand::Set(args) => create_or_replace(operator, args, "saved").await,
        SubscriptionCommand::Test(args) => subscription_delivery::test(operator, &args.realm, &args.id).await,
        SubscriptionCommand::Delivery(DeliveryCommand::List(args)) => {
            subscription_delivery::list(operator, &args.realm, &args.id).await
        }
        SubscriptionCommand::Update(args) => update(operator, args).await,
        SubscriptionCommand::Show(args) => operator.output.print(&args.fetch(operator).await?, render_subscription),
        SubscriptionCommand::List(ListSubscriptionsArgs { realm }) => {
            let render_table = |response: &_| {
                let rows = extract_rows(
                    response,
                    "receivers",
                    &["id", "kind", "state", "position", "behind", "delivered_ms", "url", "answer"],
                );
                render_columns(&["ID", "KIND", "STATE", "POSITION", "BEHIND", "DELIVERED", "URL", "LAST ERROR"], &rows)
            };
            operator.call_and_show(ApiCall::new(&SUBSCRIPTIONS, &[&realm]), render_table).await
        }
        SubscriptionCommand::Enable(EnableSubscriptionArgs {
            subscription: SubscriptionArgs { realm, id },
            after,
            reconcile,
        }) => {
            let call = ApiCall::with_body(
                &ENABLE_SUBSCRIPTION,
                &[&realm, &id],
                &json!({ "after": after, "reconcile": reconcile }),
            );
            operator.call_and_report(call, format!("subscription {id} is enabled")).await
        }
        SubscriptionCommand::Disable(SubscriptionArgs { realm, id }) => {
            operator
                .call_and_report(
                    ApiCall::new(&DISABLE_SUBSCRIPTION, &[&realm, &id]),
                    format!("subscription {id} is disabled"),
                )
                .await
        }
        SubscriptionCommand::Rejection(RejectionCommand::List(args)) | SubscriptionCommand::Rejections(args) => {
            let SubscriptionArgs { realm, id } = args;
            report::show(operator, ReportFormatArgs::default(), || {
                ApiCall::new(&REPORT, &[&realm, "refused-people"]).query("receiver", &id)
            })
            .await
        }
        SubscriptionCommand::Delete(DeleteSubscriptionArgs {
            subscription: SubscriptionArgs { realm, id },
            confirmation,
        }) => {
            confirmation
                .confirm(&format!("Delete subscription {id} of realm {realm}? Undelivered events will not be sent."))?;
            operator.delete(ApiCall::new(&DELETE_SUBSCRIPTION, &[&realm, &id]), "subscription", id).await
        }
    }
}

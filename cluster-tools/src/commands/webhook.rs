//! `woadctl webhook`: tests delivery and manages the webhook messages in the outbox.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use woad_admin_api::Secret;
use woad_admin_api::outbox::SendTestMessageRequest;

use super::OperatorContext;
use super::outbox::{ConfirmMessageArgs, ListMessagesArgs, MessageArgs, discard, list, retry, send_test, show};
use crate::error::CliError;
use crate::input;
use crate::output::print_note;

const WEBHOOK_KIND: &str = "webhook";

#[derive(Subcommand)]
pub(crate) enum WebhookCommand {
    /// Send a test webhook, and show whether the receiver accepted it.
    Test(TestWebhookArgs),
    /// List the latest webhook messages in the outbox and their delivery state.
    List(ListMessagesArgs),
    /// Show a webhook message. Its body is kept until it is delivered.
    Show(MessageArgs),
    /// Retry a webhook message that is waiting, failed or in doubt, immediately.
    Retry(ConfirmMessageArgs),
    /// Drop a webhook message that is waiting, failed or in doubt.
    Drop(ConfirmMessageArgs),
    /// Webhooks are created with `woadctl subscription create`.
    #[command(hide = true)]
    Create(IgnoredArgs),
    /// Webhooks are changed with `woadctl subscription update`.
    #[command(hide = true)]
    Update(IgnoredArgs),
    /// Webhooks are deleted with `woadctl subscription delete`.
    #[command(hide = true)]
    Delete(IgnoredArgs),
}

/// Accepts any arguments, so that a command can point to the right one instead of failing to parse.
#[derive(Args)]
pub(crate) struct IgnoredArgs {
    #[arg(trailing_var_arg = true, allow_hyphen_values = true, hide = true)]
    ignored: Vec<String>,
}

#[derive(Args)]
pub(crate) struct TestWebhookArgs {
    /// HTTPS URL of the receiver.
    #[arg(long, value_name = "URL")]
    to: String,
    /// File with the signing secret that the receiver verifies (`whsec_…`); - for standard input. Without it, the test
    /// is not signed.
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
}

pub(crate) async fn run(operator: &OperatorContext, command: WebhookCommand) -> Result<(), CliError> {
    match command {
        WebhookCommand::Test(TestWebhookArgs { to, secret_file }) => {
            let secret = secret_file.as_deref().map(input::read_text).transpose()?.map(Secret);
            send_test(operator, &SendTestMessageRequest { kind: WEBHOOK_KIND.to_owned(), to, secret }).await
        }
        WebhookCommand::List(args) => {
            list(operator, WEBHOOK_KIND, &args).await?;
            if operator.output.is_table() {
                print_note("for the events sent to a realm's webhooks, run `woadctl subscription delivery list`");
            }
            Ok(())
        }
        WebhookCommand::Show(args) => show(operator, args).await,
        WebhookCommand::Retry(args) => retry(operator, WEBHOOK_KIND, args).await,
        WebhookCommand::Drop(args) => discard(operator, WEBHOOK_KIND, args).await,
        WebhookCommand::Create(_) => Err(use_subscription_error("create")),
        WebhookCommand::Update(_) => Err(use_subscription_error("update")),
        WebhookCommand::Delete(_) => Err(use_subscription_error("delete")),
    }
}

fn use_subscription_error(verb: &str) -> CliError {
    CliError::Usage(format!(
        "a webhook is an event subscription: use `woadctl subscription {verb}`. `woadctl webhook` only tests delivery \
         and manages the messages in the outbox"
    ))
}

//! `woadctl mail` and `woadctl webhook`: test delivery and manage the messages in the outbox.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use woad_admin_api::Secret;
use woad_admin_api::outbox::TestMessage;

use super::Operator;
use super::outbox::{DropArgs, ListArgs, MessageArgs, discard, list, retry, show, test};
use crate::failure::Failure;
use crate::input;

const MAIL: &str = "mail";
const WEBHOOK: &str = "webhook";

#[derive(Subcommand)]
pub(crate) enum MailCommand {
    /// Send a test email, and show the mail server's response.
    Test(MailTestArgs),
    /// List the latest emails and their delivery state.
    List(ListArgs),
    /// Show an email. Its text is kept until it is delivered.
    Show(MessageArgs),
    /// Retry an email that is waiting, failed or in doubt, immediately.
    Retry(DropArgs),
    /// Drop an email that is waiting, failed or in doubt.
    Drop(DropArgs),
}

#[derive(Subcommand)]
pub(crate) enum WebhookCommand {
    /// Send a test webhook, and show whether the receiver accepted it.
    Test(WebhookTestArgs),
    /// List the latest webhooks and their delivery state.
    List(ListArgs),
    /// Show a webhook. Its body is kept until it is delivered.
    Show(MessageArgs),
    /// Retry a webhook that is waiting, failed or in doubt, immediately.
    Retry(DropArgs),
    /// Drop a webhook that is waiting, failed or in doubt.
    Drop(DropArgs),
}

#[derive(Args)]
pub(crate) struct MailTestArgs {
    /// Email address of the recipient.
    #[arg(long, value_name = "ADDRESS")]
    to: String,
}

#[derive(Args)]
pub(crate) struct WebhookTestArgs {
    /// HTTPS URL of the receiver.
    #[arg(long, value_name = "URL")]
    to: String,
    /// File with the signing secret that the receiver verifies (`whsec_…`); - for standard input. Without it, the test
    /// is not signed.
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
}

pub(crate) async fn run_mail(operator: &Operator, command: MailCommand) -> Result<(), Failure> {
    match command {
        MailCommand::Test(MailTestArgs { to }) => {
            test(operator, &TestMessage { kind: MAIL.to_owned(), to, secret: None }).await
        }
        MailCommand::List(args) => list(operator, MAIL, &args).await,
        MailCommand::Show(args) => show(operator, args).await,
        MailCommand::Retry(args) => retry(operator, MAIL, args).await,
        MailCommand::Drop(args) => discard(operator, MAIL, args).await,
    }
}

pub(crate) async fn run_webhook(operator: &Operator, command: WebhookCommand) -> Result<(), Failure> {
    match command {
        WebhookCommand::Test(WebhookTestArgs { to, secret_file }) => {
            let secret = secret_file.as_deref().map(input::text).transpose()?.map(Secret);
            test(operator, &TestMessage { kind: WEBHOOK.to_owned(), to, secret }).await
        }
        WebhookCommand::List(args) => list(operator, WEBHOOK, &args).await,
        WebhookCommand::Show(args) => show(operator, args).await,
        WebhookCommand::Retry(args) => retry(operator, WEBHOOK, args).await,
        WebhookCommand::Drop(args) => discard(operator, WEBHOOK, args).await,
    }
}

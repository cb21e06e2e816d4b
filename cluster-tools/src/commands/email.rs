//! `woadctl email`: tests delivery and manages the emails in the outbox.

use clap::{Args, Subcommand};
use woad_admin_api::outbox::SendTestMessageRequest;

use super::OperatorContext;
use super::outbox::{ConfirmMessageArgs, ListMessagesArgs, MessageArgs, discard, list, retry, send_test, show};
use crate::error::CliError;

const EMAIL_KIND: &str = "mail";

#[derive(Subcommand)]
pub(crate) enum EmailCommand {
    /// Send a test email, and show the mail server's response.
    Test(TestEmailArgs),
    /// List the latest emails and their delivery state.
    List(ListMessagesArgs),
    /// Show an email. Its text is kept until it is delivered.
    Show(MessageArgs),
    /// Retry an email that is waiting, failed or in doubt, immediately.
    Retry(ConfirmMessageArgs),
    /// Drop an email that is waiting, failed or in doubt.
    Drop(ConfirmMessageArgs),
}

#[derive(Args)]
pub(crate) struct TestEmailArgs {
    /// Email address of the recipient.
    #[arg(long, value_name = "ADDRESS")]
    to: String,
}

pub(crate) async fn run(operator: &OperatorContext, command: EmailCommand) -> Result<(), CliError> {
    match command {
        EmailCommand::Test(TestEmailArgs { to }) => {
            send_test(operator, &SendTestMessageRequest { kind: EMAIL_KIND.to_owned(), to, secret: None }).await
        }
        EmailCommand::List(args) => list(operator, EMAIL_KIND, &args).await,
        EmailCommand::Show(args) => show(operator, args).await,
        EmailCommand::Retry(args) => retry(operator, EMAIL_KIND, args).await,
        EmailCommand::Drop(args) => discard(operator, EMAIL_KIND, args).await,
    }
}

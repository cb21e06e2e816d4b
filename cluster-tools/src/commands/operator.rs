//! The context that every command runs in: a connection to a node and the output format.

use serde_json::{Value, json};

use crate::admin::{AdminClient, ApiCall};
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::output::OutputFormat;
use crate::table::{format_cell, array_field};

/// The context of every command: the admin API client and the output format.
pub(crate) struct OperatorContext {
    pub(crate) admin: AdminClient,
    pub(crate) output: OutputFormat,
}

impl OperatorContext {
    pub(super) async fn call(&self, call: ApiCall) -> Result<Value, CliError> {
        self.admin.call(call).await
    }

    /// Asks for confirmation of a destructive action, after the request `look` has shown that its object exists. With
    /// `--yes` the lookup is skipped, because the action itself reports a missing object.
    pub(super) async fn confirm(&self, confirmation: &ConfirmationArgs, look: ApiCall, question: &str) -> Result<(), CliError> {
        if !confirmation.yes {
            self.call(look).await?;
        }
        confirmation.confirm(question)
    }

    /// Asks for confirmation for an object that can only be found in a list. `is_it` identifies it among the entries of
    /// `member`. If it is missing, the error names it by `what` and suggests the command `all`.
    pub(super) async fn confirm_listed(
        &self,
        confirmation: &ConfirmationArgs,
        (look, member): (ApiCall, &str),
        is_it: impl Fn(&Value) -> bool,
        (what, all): (&str, &str),
        question: &str,
    ) -> Result<(), CliError> {
        if !confirmation.yes && !array_field(&self.call(look).await?, member).iter().any(is_it) {
            return Err(CliError::NotFound(format!("there is no {what}; woadctl {all} shows all")));
        }
        confirmation.confirm(question)
    }

    /// Sends a delete request, and reports `name` as deleted.
    pub(super) async fn delete(&self, call: ApiCall, what: &str, name: impl Into<Value>) -> Result<(), CliError> {
        self.call(call).await?;
        self.report_deleted(what, name)
    }

    /// Reports `name` as deleted.
    pub(super) fn report_deleted(&self, what: &str, name: impl Into<Value>) -> Result<(), CliError> {
        let deleted = json!({ "deleted": name.into() });
        self.output.print(&deleted, |deleted| format!("{what} {} is deleted\n", format_cell(deleted, "deleted")))
    }

    /// Sends a request that has no response body, and prints the message `done`.
    pub(super) async fn call_and_report(&self, call: ApiCall, done: String) -> Result<(), CliError> {
        self.call(call).await?;
        self.output.print(&json!({ "done": done }), |response| format!("{}\n", format_cell(response, "done")))
    }

    /// Sends a request and prints the response.
    pub(super) async fn call_and_show(&self, call: ApiCall, table: impl FnOnce(&Value) -> String) -> Result<(), CliError> {
        self.output.print(&self.call(call).await?, table)
    }
}

/// Returns the error for an update command that specifies no change.
pub(super) fn empty_update_error(command: &str) -> CliError {
    CliError::Usage(format!("no changes specified; woadctl {command} --help lists the options"))
}

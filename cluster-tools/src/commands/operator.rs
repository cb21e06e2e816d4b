//! The context that every command runs in: a connection to a node and the output format.

use serde_json::{Value, json};

use crate::admin::{Admin, Call};
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::output::Format;
use crate::table::{cell, list};

/// The context of every command: the admin API client and the output format.
pub(crate) struct Operator {
    pub(crate) admin: Admin,
    pub(crate) output: Format,
}

impl Operator {
    pub(super) async fn call(&self, call: Call) -> Result<Value, Failure> {
        self.admin.call(call).await
    }

    /// Asks for confirmation of a destructive action, after the request `look` has shown that its object exists. With
    /// `--yes` the lookup is skipped, because the action itself reports a missing object.
    pub(super) async fn confirm(&self, confirmation: &Confirmation, look: Call, question: &str) -> Result<(), Failure> {
        if !confirmation.yes {
            self.call(look).await?;
        }
        confirmation.ask(question)
    }

    /// Asks for confirmation for an object that can only be found in a list. `is_it` identifies it among the entries of
    /// `member`. If it is missing, the error names it by `what` and suggests the command `all`.
    pub(super) async fn confirm_listed(
        &self,
        confirmation: &Confirmation,
        (look, member): (Call, &str),
        is_it: impl Fn(&Value) -> bool,
        (what, all): (&str, &str),
        question: &str,
    ) -> Result<(), Failure> {
        if !confirmation.yes && !list(&self.call(look).await?, member).iter().any(is_it) {
            return Err(Failure::Missing(format!("there is no {what}; woadctl {all} shows all")));
        }
        confirmation.ask(question)
    }

    /// Sends a delete request, and reports `name` as deleted.
    pub(super) async fn delete(&self, call: Call, what: &str, name: impl Into<Value>) -> Result<(), Failure> {
        self.call(call).await?;
        self.deleted(what, name)
    }

    /// Reports `name` as deleted.
    pub(super) fn deleted(&self, what: &str, name: impl Into<Value>) -> Result<(), Failure> {
        let deleted = json!({ "deleted": name.into() });
        self.output.show(&deleted, |deleted| format!("{what} {} is deleted\n", cell(deleted, "deleted")))
    }

    /// Sends a request that has no response body, and prints the message `done`.
    pub(super) async fn order(&self, call: Call, done: String) -> Result<(), Failure> {
        self.call(call).await?;
        self.output.show(&json!({ "done": done }), |answer| format!("{}\n", cell(answer, "done")))
    }

    /// Sends a request and prints the response.
    pub(super) async fn tell(&self, call: Call, table: impl FnOnce(&Value) -> String) -> Result<(), Failure> {
        self.output.show(&self.call(call).await?, table)
    }
}

/// Returns the error for an update command that specifies no change.
pub(super) fn idle(command: &str) -> Failure {
    Failure::Usage(format!("no changes specified; woadctl {command} --help lists the options"))
}

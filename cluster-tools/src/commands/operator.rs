//! The context that every command runs in: a connection to a node and the output format.

use serde_json::{Value, json};

use crate::admin::{Admin, Call};
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::output::Format;
use crate::table::{cell, list};

/// What every command needs: access to a node, and the output format.
pub(crate) struct Operator {
    pub(crate) admin: Admin,
    pub(crate) output: Format,
}

impl Operator {
    pub(super) async fn call(&self, call: Call) -> Result<Value, Failure> {
        self.admin.call(call).await
    }

    /// Asks the operator before something is taken away, once `look` has shown that it is there. Where nobody is asked, the
    /// request itself tells.
    pub(super) async fn confirm(&self, confirmation: &Confirmation, look: Call, question: &str) -> Result<(), Failure> {
        if !confirmation.yes {
            self.call(look).await?;
        }
        confirmation.ask(question)
    }

    /// The same for something that only a list shows. `is_it` tells it from the other entries of `member`; `what` names it
    /// with the command that lists all.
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

    /// Sends a request that deletes something, and reports `name` as deleted.
    pub(super) async fn delete(&self, call: Call, what: &str, name: impl Into<Value>) -> Result<(), Failure> {
        self.call(call).await?;
        self.deleted(what, name)
    }

    /// Reports `name` as deleted.
    pub(super) fn deleted(&self, what: &str, name: impl Into<Value>) -> Result<(), Failure> {
        let deleted = json!({ "deleted": name.into() });
        self.output.show(&deleted, |deleted| format!("{what} {} is deleted\n", cell(deleted, "deleted")))
    }

    /// Sends a request that has no answer, and says what was done.
    pub(super) async fn order(&self, call: Call, done: String) -> Result<(), Failure> {
        self.call(call).await?;
        self.output.show(&json!({ "done": done }), |answer| format!("{}\n", cell(answer, "done")))
    }

    /// Sends a request and shows the answer.
    pub(super) async fn tell(&self, call: Call, table: impl FnOnce(&Value) -> String) -> Result<(), Failure> {
        self.output.show(&self.call(call).await?, table)
    }
}

/// An update that names nothing to change.
pub(super) fn idle(command: &str) -> Failure {
    Failure::Usage(format!("nothing to change is named; woadctl {command} --help lists what can be"))
}

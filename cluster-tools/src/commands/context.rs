//! The context that every command runs in: a connection to a node and the output format.

use serde_json::{Value, json};

use crate::admin::{AdminClient, ApiCall};
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::output::OutputFormat;
use crate::table::{array_field, format_cell};

/// The context of every command: the admin API client and the output format.
pub(crate) struct OperatorContext {
    pub(crate) admin: AdminClient,
    pub(crate) output: OutputFormat,
}

impl OperatorContext {
    pub(super) async fn call(&self, call: ApiCall) -> Result<Value, CliError> {
        self.admin.call(call).await
    }

    /// Asks for confirmation of a destructive action, after the request `lookup` has shown that its object exists. With
    /// `--yes` the lookup is skipped, because the action itself reports a missing object.
    pub(super) async fn confirm(
        &self,
        confirmation: &ConfirmationArgs,
        lookup: ApiCall,
        question: &str,
    ) -> Result<(), CliError> {
        if !confirmation.yes {
            self.call(lookup).await?;
        }
        confirmation.confirm(question)
    }

    /// Asks for confirmation for an object that the API only returns in lists. `is_target` identifies it among the
    /// entries of `field`. If there is no such entry, the result is the error `not_found`.
    pub(super) async fn confirm_listed(
        &self,
        confirmation: &ConfirmationArgs,
        list: ApiCall,
        field: &str,
        is_target: impl Fn(&Value) -> bool,
        not_found: CliError,
        question: &str,
    ) -> Result<(), CliError> {
        if !confirmation.yes && self.find_listed(list, field, is_target).await?.is_none() {
            return Err(not_found);
        }
        confirmation.confirm(question)
    }

    /// Returns the entry of the list `field` that `is_target` identifies, for objects that the API only returns in
    /// lists.
    pub(super) async fn find_listed(
        &self,
        list: ApiCall,
        field: &str,
        is_target: impl Fn(&Value) -> bool,
    ) -> Result<Option<Value>, CliError> {
        Ok(array_field(&self.call(list).await?, field).iter().find(|entry| is_target(entry)).cloned())
    }

    /// Sends a delete request, and reports `name` as deleted.
    pub(super) async fn delete(&self, call: ApiCall, noun: &str, name: impl Into<Value>) -> Result<(), CliError> {
        self.call(call).await?;
        self.report_deleted(noun, name)
    }

    /// Reports `name` as deleted.
    pub(super) fn report_deleted(&self, noun: &str, name: impl Into<Value>) -> Result<(), CliError> {
        let deleted = json!({ "deleted": name.into() });
        self.output.print(&deleted, |deleted| format!("{noun} {} is deleted\n", format_cell(deleted, "deleted")))
    }

    /// Sends a request that has no response body, and prints `message`.
    pub(super) async fn call_and_report(&self, call: ApiCall, message: String) -> Result<(), CliError> {
        self.call(call).await?;
        self.output.print(&json!({ "done": message }), |response| format!("{}\n", format_cell(response, "done")))
    }

    /// Sends a request and prints the response.
    pub(super) async fn call_and_show(
        &self,
        call: ApiCall,
        table: impl FnOnce(&Value) -> String,
    ) -> Result<(), CliError> {
        self.output.print(&self.call(call).await?, table)
    }
}

/// Returns the error for an update command that specifies no change.
pub(super) fn empty_update_error(command: &str) -> CliError {
    CliError::Usage(format!("no changes specified; woadctl {command} --help lists the options"))
}

/// Returns the error for an object that is missing from the list that `list_command` shows.
pub(super) fn not_found_error(label: &str, list_command: &str) -> CliError {
    CliError::NotFound(format!("there is no {label}; woadctl {list_command} shows all"))
}

/// Returns the error for a `create` command of `noun` whose object exists already.
pub(super) fn already_exists_error(label: &str, noun: &str) -> CliError {
    CliError::AlreadyExists(format!("{label} already exists; woadctl {noun} update changes it"))
}

/// Returns the new value of a list field: the current one if no values are given. An empty value clears the list.
pub(super) fn updated_list(values: &[String], current: &Value, field: &str) -> Value {
    if values.is_empty() {
        return array_field(current, field).into();
    }
    values.iter().map(String::as_str).filter(|value| !value.is_empty()).collect()
}

/// Returns the new value of an optional text field: the current one if no value is given. An empty value clears it.
pub(super) fn updated_text(new_text: Option<&str>, current: &Value, field: &str) -> Value {
    new_text.or_else(|| current.get(field)?.as_str()).filter(|value| !value.is_empty()).into()
}
